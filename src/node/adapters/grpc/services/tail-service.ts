/** The `logmr.v1.Tail` service: checks requests and rights, and connects a tail to the nodes that read its feeds. */

import { type EventEmitter, setMaxListeners } from "node:events";
import { Metadata, type ServiceError, status } from "@grpc/grpc-js";
import { messageOf } from "../../../../base/message-of.js";
import type { Member } from "../../../../cluster/member.js";
import { isFull } from "../../../../cluster/member.js";
import { workViewOf } from "../../../../cluster/work-view.js";
import { checkSearch, parseSearch } from "../../../../engine/front/search.js";
import {
  type FeedBatch,
  type FollowFeedResponse,
  type FollowRequest,
  type FollowResponse,
  TailClient,
  type TailQuery,
  type TailServer,
} from "../../../../generated/logmr/v1/tail.js";
import { includesPartOf } from "../../../../job/source-rights.js";
import { forbiddenMessage, type Submitter } from "../../../../job/submitter.js";
import { sourceNames } from "../../../../planner/finding/source-files.js";
import { sourceGlobsOf } from "../../../../planner/source-glob.js";
import { ClusterTail, type ClusterTailRequest, NO_RESPONSE } from "../../../../tail/cluster-tail.js";
import { Cursors } from "../../../../tail/cursors.js";
import type { FeedRequest } from "../../../../tail/feed.js";
import { FeedError, type NodeFeeds } from "../../../../tail/node-feeds.js";
import { guarded } from "../../../../transport/grpc/guarded-server.js";
import { type Refusal, refusal } from "../../../../wire/error-details.js";
import { submitterFromWire, submitterToWire } from "../../../../wire/wire-submitter.js";
import type { NodeService } from "../../../node-service.js";
import type { Trust } from "../../../security/trust.js";
import type { Dialer } from "../peers/dialer.js";
import type { Gate } from "./gate.js";
import { denied, invalid } from "./job-refusals.js";
import { hidePositions, restorePositions } from "./opaque-positions.js";

export interface ServedTails {
  readonly feeds: NodeFeeds;
  readonly trust: Trust | undefined;
  readonly dialer: Dialer;
  /** Aborted when the node shuts down. */
  readonly stopping: AbortSignal;
  readonly memory?: { readonly isExceeded: boolean };
}

/** Maximum number of clients that one listener serves at a time. */
const MAX_TAILS = 64;
/** Limits on the request of one client. */
const MAX_SEARCH_BYTES = 64 * 1024;
const MAX_POSITIONS = 500_000;
/** How often a tail checks that the caller's certificate is still valid. */
const RIGHTS_CHECK_MS = 1_000;
/** A frozen machine accepts connections but never responds. */
const CONNECT_TIMEOUT_MS = { healthy: 4_000, degraded: 20_000 };

/**
 * Each feed has its own connection. A client that stops reading must not use up the flow control window of the calls that
 * queries make, and a restarted node must not wait for a reconnect backoff.
 */
const FEED_CHANNEL = { "grpc-node.flow_control_window": 1 << 20 };

const LEAVING = (): Refusal => refusal(status.UNAVAILABLE, "the node is shutting down", { reason: "LEAVING" });

type FollowCall = Parameters<TailServer["follow"]>[0];

export function tailService(node: NodeService, served: ServedTails, gate: Gate): TailServer {
  let tails = 0;
  // Every open call listens for the shutdown.
  setMaxListeners(0, served.stopping);
  return {
    follow: (call) => {
      tails += 1;
      void serveStream<FollowResponse>(call, served.stopping, (stream) => {
        const limit = served.memory?.isExceeded ? 1 : MAX_TAILS;
        const cause = limit < MAX_TAILS ? "is short of memory" : `already serves ${MAX_TAILS} tails`;
        const [isFull, problem] = [tails > limit, `this node ${cause}; use another node`];
        if (isFull) return Promise.resolve(refusal(status.RESOURCE_EXHAUSTED, problem, { reason: "FULL" }));
        return serveTail(call, stream, { node, served, gate });
      }).finally(() => {
        tails -= 1;
      });
    },
    followFeed: (call) =>
      void serveStream<FollowFeedResponse>(call, served.stopping, async ({ signal, send }) => {
        const { query, source, submitter: wire, ...rest } = call.request;
        const { submitter } = submitterFromWire(wire);
        if (query === undefined) return invalid("the request has no query");
        if (submitter !== undefined && !includesPartOf(submitter.sources, source))
          return denied(forbiddenMessage(submitter, source));
        call.sendMetadata(new Metadata());
        const batches = served.feeds.follow({ ...rest, query, source }, submitter?.sources ?? "all", signal);
        for await (const batch of batches) await send({ batch });
        return undefined;
      }),
  };
}

interface ResponseStream<Response> {
  /** Aborted when the call has ended. */
  readonly signal: AbortSignal;
  /** Resolves when the message has been passed to the network, or the call has ended. */
  send(response: Response): Promise<void>;
  end(refused: Refusal): void;
}

/** Runs `serve` until it returns a refusal, the caller disconnects, or the node shuts down. Never rejects. */
async function serveStream<Response>(
  call: EventEmitter & { write(response: Response, onWritten: () => void): boolean },
  stopping: AbortSignal,
  serve: (stream: ResponseStream<Response>) => Promise<Refusal | undefined>,
): Promise<void> {
  const ended = new AbortController();
  const sending = new Set<() => void>();
  const end = (refused?: Refusal): void => {
    if (refused !== undefined && !ended.signal.aborted) call.emit("error", refused);
    ended.abort();
    for (const resolve of sending) resolve();
  };
  const send = (response: Response): Promise<void> =>
    new Promise<void>((resolve) => {
      if (ended.signal.aborted) return resolve();
      sending.add(resolve);
      call.write(response, () => sending.delete(resolve) && resolve());
    });
  const leave = (): void => end(LEAVING());
  call.on("cancelled", () => end());
  stopping.addEventListener("abort", leave);
  try {
    end(stopping.aborted ? LEAVING() : await serve({ signal: ended.signal, send, end }));
  } catch (error) {
    const message = messageOf(error);
    end(refusal(error instanceof FeedError ? status.ABORTED : status.INTERNAL, message, { reason: "FEED_FAILED" }));
  } finally {
    stopping.removeEventListener("abort", leave);
  }
}

async function serveTail(
  call: FollowCall,
  { signal, send, end }: ResponseStream<FollowResponse>,
  { node, served, gate }: { node: NodeService; served: ServedTails; gate: Gate },
): Promise<Refusal | undefined> {
  const permit = gate.permit(call);
  const { submitter } = permit;
  const secret = permit.mask === undefined ? undefined : served.trust?.file.issuerKey;
  const request = await readRequest(call, signal, secret);
  if ("details" in request) return request;
  const refused = checkRequest(request, node, submitter);
  if (refused !== undefined) return refused;
  const tail = new ClusterTail(request, {
    view: () => workViewOf(node.view()),
    allowsSource: (source) => permit.allowsSource(source),
    send: secret === undefined ? send : (response) => send(hidePositions(response, secret)),
    follow: (holder, feed, stop) =>
      holder.id === node.view().self
        ? served.feeds.follow(feed, submitter?.sources ?? "all", stop)
        : followAt(holder, feed, { submitter, dialer: served.dialer }, stop),
  });
  const checkRights = (): void => {
    const lapsed = gate.refusalOf(call);
    if (lapsed !== undefined) end(lapsed);
  };
  const rightsCheck = setInterval(guarded(call, checkRights), RIGHTS_CHECK_MS);
  await tail.run(signal).finally(() => clearInterval(rightsCheck));
  return undefined;
}

/** `secret` is set if the positions are encrypted. */
function readRequest(
  call: FollowCall,
  ended: AbortSignal,
  secret: string | undefined,
): Promise<ClusterTailRequest | Refusal> {
  const cursors = new Cursors();
  let first: FollowRequest | undefined;
  let positions = 0;
  return new Promise((resolve) => {
    call.on("data", (message: FollowRequest) => {
      first ??= message;
      positions += 1 + (message.cursor?.positions.length ?? 0);
      if (positions > MAX_POSITIONS) resolve(invalid(`a tail can resume at most ${MAX_POSITIONS} files`));
      else if (message.cursor !== undefined) {
        const cursor = secret === undefined ? message.cursor : restorePositions(message.cursor, secret);
        if (cursor === undefined) resolve(invalid("a position is not from this tail; start the tail again"));
        else cursors.apply(cursor);
      }
    });
    const finish = (): void =>
      resolve(first?.query ? { query: first.query, ageMs: first.ageMs, cursors } : invalid("the request has no query"));
    call.on("end", finish);
    ended.addEventListener("abort", finish);
  });
}

function checkRequest(
  { query, ageMs }: ClusterTailRequest,
  node: NodeService,
  submitter: Submitter | undefined,
): Refusal | undefined {
  if (!node.isReady()) {
    return refusal(status.UNAVAILABLE, "the node has not joined its cluster yet", { reason: "NOT_JOINED" });
  }
  const problem = searchProblem(query);
  if (problem !== undefined) return invalid(problem);
  // The only node with a source may have left since a resumed tail started.
  const known = ageMs === undefined ? sourceNames(node.view()) : query.inputs.map((input) => input.replace(/:.*/s, ""));
  const globs = sourceGlobsOf({ sql: "SELECT * FROM logs", inputs: query.inputs, submitter }, known);
  if (!("code" in globs)) return undefined;
  const isUnknown = globs.code === "source-unknown";
  return isUnknown ? refusal(status.NOT_FOUND, globs.message, { reason: "SOURCE_UNKNOWN" }) : invalid(globs.message);
}

function searchProblem({ search }: TailQuery): string | undefined {
  if (Buffer.byteLength(search) > MAX_SEARCH_BYTES) return `the search is longer than ${MAX_SEARCH_BYTES} bytes`;
  try {
    checkSearch(parseSearch(search));
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

/** Reads a feed from another node. Throws a {@link FeedError}. */
async function* followAt(
  holder: Member,
  { source = "", cursor, ...request }: FeedRequest,
  { submitter, dialer }: { readonly submitter: Submitter | undefined; readonly dialer: Dialer },
  signal: AbortSignal,
): AsyncGenerator<FeedBatch, void> {
  const wire = { ...request, source, cursor, submitter: submitterToWire(submitter) };
  if (!isFull(holder)) return yield* dialer.restricted.follow(holder, wire, signal);
  const problem = dialer.problemWith(holder);
  if (problem !== undefined) throw new FeedError(problem);
  const client = dialer.open(TailClient, holder, FEED_CHANNEL);
  const call = client.followFeed(wire);
  const cancel = (): void => call.cancel();
  const timeout = setTimeout(cancel, CONNECT_TIMEOUT_MS[holder.demoted ? "degraded" : "healthy"]);
  call.on("metadata", () => clearTimeout(timeout)).on("error", () => undefined);
  signal.addEventListener("abort", cancel);
  try {
    for await (const { batch } of call) yield batch;
  } catch (error) {
    const { code, details } = error as Partial<ServiceError>;
    if (code === status.UNIMPLEMENTED) throw new FeedError("is starting");
    throw new FeedError(code === status.ABORTED ? details : NO_RESPONSE);
  } finally {
    clearTimeout(timeout);
    signal.removeEventListener("abort", cancel);
    cancel();
    client.close();
  }
}
