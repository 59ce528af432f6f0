/** Answers the calls that reach a restricted node over its links, with the handlers that a full node has for its peers. */

import { assert } from "../../../../base/assert.js";
import { deflateJson, inflateJson } from "../../../../base/deflated-json.js";
import { encodeJson } from "../../../../base/json-bytes.js";
import { messageOf } from "../../../../base/message-of.js";
import { withBoundedFindings } from "../../../../engine/front/partials.js";
import { ForgetResponse } from "../../../../generated/logmr/v1/cluster.js";
import type { LinkCall } from "../../../../generated/logmr/v1/link.js";
import { FeedBatch } from "../../../../generated/logmr/v1/tail.js";
import type { ExchangeHandlers, PullRequest, PullResponder } from "../../../../ports/exchange.js";
import type { HolderReply } from "../../../../ports/holder-requests.js";
import type { CatalogRequest } from "../../../../ports/source-catalog.js";
import { lengthOf } from "../../../../ports/stored-partial.js";
import { readSealedFile } from "../../../../runtime/sealed-file.js";
import { holderRequestFromBytes } from "../../../../wire/holder-messages.js";
import { submitterFromWire } from "../../../../wire/wire-submitter.js";
import { Permit } from "../../../security/rights.js";
import type { ServedNode } from "../../grpc/services/cluster-service.js";
import { MAX_HEAD_BYTES, MAX_SKIPPED_RANGES, OUTCOME, type PullReply } from "../link-protocol.js";
import { boundedBatches, boundedSentence, encodeHealth, encodeListings } from "./bounded-replies.js";

export interface Answering extends Pick<ServedNode, "tails" | "health" | "forget" | "clearCache"> {
  readonly exchange: ExchangeHandlers;
}

export interface Replying {
  /** Aborted when the caller has withdrawn. */
  readonly signal: AbortSignal;
  /** Sends one message. Resolves when more can be sent, or the caller has withdrawn. */
  readonly send: (message: Uint8Array) => Promise<void>;
}

/** Rejects if the call is malformed. */
export async function answerCall(
  node: Answering,
  { request, maxPartialBytes }: LinkCall,
  reply: Replying,
): Promise<void> {
  if (request?.$case === "describe") {
    const question = inflateJson(request.value) as CatalogRequest;
    node.exchange.onDescribe(question, (listing) =>
      reply.send(encodeListings(listing === "forbidden" ? {} : { listings: [listing] }, [question]).message),
    );
  } else if (request?.$case === "ask") ask(node, request.value, maxPartialBytes, reply);
  else if (request?.$case === "pull") pull(node, request.value, maxPartialBytes, reply);
  else {
    try {
      for await (const result of resultsOf(node, request, reply.signal))
        await reply.send(Buffer.concat([Uint8Array.of(OUTCOME.result), result]));
    } catch (error) {
      await reply.send(Buffer.concat([Uint8Array.of(OUTCOME.problem), Buffer.from(boundedSentence(messageOf(error)))]));
    }
  }
}

async function* resultsOf(
  node: Answering,
  request: LinkCall["request"],
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void> {
  if (request?.$case === "follow") {
    const { query, submitter, ...rest } = request.value;
    assert(query !== undefined, "a feed has a query");
    const sources = submitterFromWire(submitter).submitter?.sources ?? "all";
    for await (const batch of node.tails.feeds.follow({ ...rest, query }, sources, signal))
      for (const part of boundedBatches(batch)) yield FeedBatch.encode(part).finish();
  } else if (request?.$case === "health") {
    const [own] = (await node.health(request.value, new Permit({ kind: "local" }, new Set(["all"])))).nodes;
    if (own === undefined) throw new Error("cannot read its data directory");
    yield encodeHealth(own);
  } else if (request?.$case === "forget") yield ForgetResponse.encode(await node.forget(request.value)).finish();
  else if (request?.$case === "clear") {
    const [failure] = (await node.clearCache(request.value)).uncleared;
    if (failure !== undefined) throw new Error(failure.reason);
    yield new Uint8Array();
  } else throw new Error("does not know this call; upgrade it");
}

function ask({ exchange }: Answering, bytes: Uint8Array, maxBytes: number, { signal, send }: Replying): void {
  const request = holderRequestFromBytes(bytes);
  assert(request !== undefined, "the request is well formed");
  const reply = ({ holders: [own], scan }: HolderReply): void => {
    const partials = typeof scan === "string" ? [] : scan.partials.map(withBoundedFindings);
    const isTooLarge = scan === "too-large" || partials.reduce((sum, { length }) => sum + length, 0) > maxBytes;
    const scanned = typeof scan === "string" || isTooLarge ? undefined : { ...scan, partials: partials.length };
    const { message, hasScan } = encodeListings({ listings: own?.listings, scanned, isTooLarge }, request.questions);
    for (const part of [message, ...(hasScan ? partials : [])]) void send(part);
  };
  signal.addEventListener("abort", exchange.onAsk(request, { heartbeat: () => void send(new Uint8Array()), reply }));
}

function pull({ exchange }: Answering, bytes: Uint8Array, maxBytes: number, { signal, send }: Replying): void {
  const { excerpt, ...request } = inflateJson(bytes) as Omit<PullRequest, "excerpt"> & { readonly excerpt: string };
  const tell = (reply: PullReply): void => void send(deflateJson(reply));
  const responder: PullResponder = {
    progress: ({ doneBytes, activity, isWaiting }) => tell({ progress: { doneBytes, activity, isWaiting } }),
    fail: (kind, detail) => tell({ failure: { kind, detail: boundedSentence(detail) } }),
    places: () => responder.fail("failed", "the partial is in pieces"),
    partial: (source, { coveredBytes = 0, skipped = [] }, onLost) => {
      const value = { bytes: lengthOf(source), coveredBytes, skipped };
      if (skipped.length > MAX_SKIPPED_RANGES || encodeJson({ value }).length > MAX_HEAD_BYTES)
        return responder.fail("failed", `${skipped.length} ranges of its logs crash the reader`);
      if (value.bytes > maxBytes) return tell({ value });
      const partial = source instanceof Uint8Array ? source : readSealedFile(source.key, source.path);
      if (partial === undefined) {
        onLost?.();
        return responder.fail("failed", "the partial's file is missing or damaged");
      }
      const bounded = withBoundedFindings(partial);
      tell({ value: { ...value, bytes: bounded.length } });
      void send(bounded);
    },
  };
  signal.addEventListener("abort", exchange.onPull({ ...request, excerpt: Buffer.from(excerpt, "base64") }, responder));
}
