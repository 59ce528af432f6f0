/** A promise-based client for the services of one node. */

import { type ClientReadableStream, status as code, type ServiceError } from "@grpc/grpc-js";
import type { Credential } from "../../credentials/certificates.js";
import { ClusterService, type NodeUsage, type SourceFile } from "../../generated/logmr/v1/cluster.js";
import { JobsClient, JobsService, type JobStatus as WireStatus } from "../../generated/logmr/v1/jobs.js";
import { type FollowRequest, type FollowResponse, TailClient } from "../../generated/logmr/v1/tail.js";
import type { AbsentMember } from "../../job/absent-member.js";
import type { QueryErrorDetails } from "../../job/query-error-details.js";
import type { JobRequest } from "../../job/request.js";
import type { ResultTable } from "../../job/result.js";
import type { JobStatus } from "../../job/status.js";
import type { OpenedSnapshot } from "../../planner/snapshot-facts.js";
import { callMethod, type Method, type RequestOf, type ResponseOf } from "../../transport/grpc/call-method.js";
import { CLIENT_CHANNEL_OPTIONS } from "../../transport/grpc/channel.js";
import { grpcTarget } from "../../transport/grpc/node-address.js";
import { readStream } from "../../transport/grpc/read-stream.js";
import { channelSecurity } from "../../transport/grpc/secure-channel.js";
import { errorInfoOf } from "../../wire/error-details.js";
import { waitingOf } from "../../wire/waiting-metadata.js";
import { type ListedMember, memberFromWire } from "../../wire/wire-cluster.js";
import { requestToWire, statusFromWire } from "../../wire/wire-jobs.js";
import { queryErrorFromMetadata } from "../../wire/wire-query-error.js";
import { openedFromWire } from "../../wire/wire-snapshot.js";
import { provenSkewMs } from "./client-clock.js";
import { ResultCollector } from "./result-collector.js";

/** The kind of failure, derived from the gRPC status code. `unreachable` means that the node did not respond, and `busy` that it is overloaded. */
export type NodeRefusal =
  | "unreachable"
  | "unavailable"
  | "invalid"
  | "unknown"
  | "conflict"
  | "precondition"
  | "limit"
  | "busy"
  | "forbidden"
  | "internal";

export class NodeClientError extends Error {
  readonly code: NodeRefusal;
  /** `HOST:PORT` of the node. */
  readonly node: string;
  /** The node's error reason, such as `LEAVING`; see proto/logmr/v1/jobs.proto. */
  readonly reason: string | undefined;
  /** A cause that is more specific than `reason`, such as `INPUT_CHANGED`. */
  readonly causeCode: string | undefined;
  /** Set if the query has a mistake. Read it with `queryErrorOf`, which also accepts local errors. */
  readonly queryError: QueryErrorDetails | undefined;

  constructor(refusal: NodeRefusal, node: string, message: string, cause?: unknown) {
    const info = cause instanceof Error ? errorInfoOf((cause as Partial<ServiceError>).metadata) : undefined;
    super(message, { cause });
    this.reason = info?.reason;
    this.causeCode = info?.metadata?.cause;
    this.queryError = queryErrorFromMetadata(info?.metadata);
    this.name = "NodeClientError";
    this.code = refusal;
    this.node = node;
  }
}

const REFUSALS: Partial<Record<code, NodeRefusal>> = {
  [code.INVALID_ARGUMENT]: "invalid",
  [code.NOT_FOUND]: "unknown",
  [code.ALREADY_EXISTS]: "conflict",
  [code.FAILED_PRECONDITION]: "precondition",
  [code.RESOURCE_EXHAUSTED]: "limit",
  [code.OUT_OF_RANGE]: "limit",
  [code.PERMISSION_DENIED]: "forbidden",
  [code.UNAUTHENTICATED]: "forbidden",
};

/** CANCELLED is included because a node that shuts down cuts off its calls with that code. */
const NO_RESPONSE: readonly code[] = [code.UNAVAILABLE, code.DEADLINE_EXCEEDED, code.CANCELLED];

/** Timeout for calls that should return immediately. */
const CALL_TIMEOUT_MS = 30_000;
/** The calls without a deadline: the nodes read all their segments, or the node waits for the receiver. */
const UNLIMITED_CALLS: readonly string[] = ["/logmr.v1.Cluster/Forget", "/logmr.v1.Alerts/TestReceiver"];
/** A node samples each new file before it lists it, and waits two minutes for another node that does so. */
const LISTING_TIMEOUT_MS = 180_000;

/** The job ID, and the number of durable replicas when the job was acknowledged. */
export interface SubmittedJob {
  readonly jobId: string;
  readonly copies: number;
  /** Number of zones that have those replicas. Undefined unless the cluster spans zones. */
  readonly zones?: number | undefined;
}

export interface SubmitOptions {
  /** How long to wait for any missing node. By default, only restarting nodes are waited for. */
  readonly waitMs?: number;
  /** Called when the node reports which members it is waiting for. */
  readonly onWaiting?: (members: readonly AbsentMember[]) => void;
}

export interface ResultOfJob {
  readonly status: JobStatus;
  readonly table: ResultTable;
}

/** See `QueryRequest` in proto/logmr/v1/jobs.proto. */
export interface SmallCall {
  readonly clientKey: string;
  readonly request?: JobRequest | undefined;
  readonly isFollowUp?: boolean | undefined;
  readonly omitsLateNodes?: boolean | undefined;
  readonly isInSurge?: boolean | undefined;
  readonly snapshot?:
    | {
        readonly key: string;
        readonly request: JobRequest;
        readonly state: Uint8Array | undefined;
        readonly isForJobs: boolean;
        readonly mayGuess: boolean;
      }
    | undefined;
}

export interface ResultEvents {
  readonly signal?: AbortSignal | undefined;
  /** See `Caller.onReceived`. */
  readonly onReceived?: ((bytes: number) => void) | undefined;
}

export interface SmallCallEvents extends ResultEvents {
  /** Receives the names of the nodes for which the query has long been waiting. */
  readonly onStalled?: ((nodes: readonly string[]) => void) | undefined;
  readonly onSnapshot?: (part: { readonly opened: OpenedSnapshot } | { readonly state: Uint8Array }) => void;
}

/** `opened` answers a call without a request. `declined` means that the node cannot run a small query now. */
export type SmallAnswer = ResultOfJob | "opened" | "job" | "declined";

export interface ListedCluster {
  /** ID of the node that responded. */
  readonly self: string;
  readonly members: readonly ListedMember[];
  readonly usage?: NodeUsage | undefined;
  /** Whether that node has yet to reach its cluster. */
  readonly isJoining?: boolean;
}

export interface ListedSources {
  readonly files: readonly SourceFile[];
  /** Sources with an unreachable holder. */
  readonly unreachable: readonly string[];
  /** Number of files that did not fit in the response. */
  readonly omitted: number;
  /** Warnings, such as a node that is missing files that others have. */
  readonly notes: readonly string[];
}

export class NodeClient {
  readonly address: string;
  /** How far this machine's clock is ahead of the node's. Set by the first list of members. */
  clockSkewMs?: number;
  readonly #jobs: JobsClient;
  readonly #tail: TailClient;

  /**
   * Uses plaintext if there is no credential. Connects on the first call. Throws a RangeError for an invalid address.
   */
  constructor(address: string, credential?: Credential) {
    this.address = grpcTarget(address);
    const { credentials, options } = channelSecurity(credential);
    const clientOptions = { ...CLIENT_CHANNEL_OPTIONS, ...options };
    this.#jobs = new JobsClient(this.address, credentials, clientOptions);
    this.#tail = new TailClient(this.address, credentials, clientOptions);
  }

  /** Starts to connect before the first call. */
  connect(): void {
    this.#jobs.getChannel().getConnectivityState(true);
  }

  /** Times out, unless the node reports that it is waiting for other nodes. */
  submit(clientKey: string, request: JobRequest, { waitMs, onWaiting }: SubmitOptions = {}): Promise<SubmittedJob> {
    const message = {
      clientKey,
      request: requestToWire(request),
      waitMs: waitMs === undefined ? undefined : BigInt(waitMs),
    };
    return new Promise((resolve, reject) => {
      const call = this.#jobs.submit(message, (error, response) => {
        clearTimeout(timer);
        if (error === null) resolve(response);
        else reject(this.#errorOf(error));
      });
      const timer = setTimeout(() => call.cancel(), CALL_TIMEOUT_MS);
      call.on("metadata", (metadata) => {
        const members = waitingOf(metadata);
        if (members === undefined) return;
        clearTimeout(timer);
        onWaiting?.(members);
      });
    });
  }

  /** Runs a small query. `onSnapshot` is called first if the call opens its snapshot, even if the query then fails. */
  async query(
    { request, snapshot, ...terms }: SmallCall,
    { signal, onSnapshot, onStalled, onReceived }: SmallCallEvents = {},
  ): Promise<SmallAnswer> {
    signal?.throwIfAborted();
    const call = this.#jobs.query({
      ...terms,
      reportsStalls: onStalled && true,
      request: request && requestToWire(request),
      snapshot: snapshot && {
        ...snapshot,
        request: requestToWire(snapshot.request),
        state: Buffer.from(snapshot.state ?? []),
      },
    });
    const collected = new ResultCollector(onReceived);
    let answer: SmallAnswer = "opened";
    const error = await readUntilEnd(call, signal, ({ part }) => {
      if (part?.$case === "opened") onSnapshot?.({ opened: openedFromWire(part.value) });
      if (part?.$case === "state") onSnapshot?.({ state: part.value });
      if (part?.$case === "stalled") onStalled?.(part.value.nodes);
      if (part?.$case === "result") collected.push(part.value);
      if (part?.$case === "needsJob") answer = part.value.isDeclined ? "declined" : "job";
    });
    if (error === null) return collected.result ?? answer;
    throw errorInfoOf(error.metadata)?.reason === "FULL"
      ? this.#error("busy", error.details, error)
      : this.#errorOf(error);
  }

  async status(jobId: string): Promise<JobStatus> {
    return this.#statusOf((await this.call(JobsService.getStatus, { jobId })).status);
  }

  async cancel(jobId: string): Promise<JobStatus> {
    return this.#statusOf((await this.call(JobsService.cancel, { jobId })).status);
  }

  async jobs(): Promise<readonly JobStatus[]> {
    return (await this.call(JobsService.list, {})).jobs.map(statusFromWire);
  }

  /** Calls `onStatus` immediately and on every change. Resolves when the job ends. */
  async watch(jobId: string, onStatus: (status: JobStatus) => void): Promise<void> {
    const call = this.#jobs.watchStatus({ jobId });
    const error = await readUntilEnd(call, undefined, (message) => onStatus(this.#statusOf(message.status)));
    if (error !== null) throw this.#errorOf(error);
  }

  /** Waits for a running job, or with `preview` returns its partial result immediately. */
  async result(jobId: string, preview = false, { signal, onReceived }: ResultEvents = {}): Promise<ResultOfJob> {
    signal?.throwIfAborted();
    const collected = new ResultCollector(onReceived);
    const call = this.#jobs.getResult({ jobId, preview, also: true });
    const error = await readUntilEnd(call, signal, (message) => collected.push(message));
    if (error !== null) throw this.#errorOf(error);
    const { result } = collected;
    if (result === undefined) throw this.#error("internal", "the node sent a result without a header");
    return result;
  }

  /** Returns the node's ID and its view of the members. `all` includes retired members. */
  async cluster(all = false): Promise<ListedCluster> {
    const sentMs = Date.now();
    const { nowMs, ...response } = await this.call(ClusterService.listMembers, { all });
    if (nowMs !== undefined) this.clockSkewMs ??= provenSkewMs(sentMs, nowMs, Date.now());
    return { ...response, members: response.members.map(memberFromWire) };
  }

  async members(): Promise<readonly ListedMember[]> {
    return (await this.cluster()).members;
  }

  /** Retires a member permanently. Returns the number of nodes that have stored the retirement. */
  async retire(id: string): Promise<number> {
    return (await this.call(ClusterService.retireMember, { id })).copies;
  }

  /** `format` is the value of `--format`. A file that it does not fit is listed with an empty format. */
  async sources(format = "", name = ""): Promise<ListedSources> {
    const pageAt = (pageToken: string): Promise<ListedSources & { readonly nextPageToken: string }> =>
      this.call(ClusterService.listSources, { name, format, pageToken });
    let page = await pageAt("");
    const [{ unreachable, notes }, files] = [page, [page.files]];
    while (page.nextPageToken !== "") {
      page = await pageAt(page.nextPageToken);
      files.push(page.files);
    }
    return { files: files.flat(), unreachable, omitted: page.omitted, notes };
  }

  /** Runs one `Tail.Follow` call until it fails. Receives only as fast as `onResponse` finishes. */
  async tail(
    requests: readonly FollowRequest[],
    onResponse: (response: FollowResponse) => Promise<void>,
  ): Promise<void> {
    const call = this.#tail.follow();
    let failure: ServiceError | undefined;
    call.on("error", (error: ServiceError) => {
      failure = error;
    });
    for (const request of requests) call.write(request);
    call.end();
    try {
      for await (const response of call) await onResponse(response);
    } catch (error) {
      if (failure === undefined || error !== failure) throw error;
      throw this.#errorOf(failure);
    } finally {
      call.cancel();
    }
  }

  /** Calls a method of any of the node's services. */
  async call<Called extends Method>(method: Called, request: RequestOf<Called>): Promise<ResponseOf<Called>> {
    const limitMs = method.path === ClusterService.listSources.path ? LISTING_TIMEOUT_MS : CALL_TIMEOUT_MS;
    const timeoutMs = UNLIMITED_CALLS.includes(method.path) ? undefined : limitMs;
    return await callMethod(this.#jobs, method, request, timeoutMs).catch((error: ServiceError) =>
      Promise.reject(this.#errorOf(error)),
    );
  }

  close(): void {
    this.#tail.close();
    this.#jobs.close();
  }

  #statusOf(wire: WireStatus | undefined): JobStatus {
    if (wire === undefined) throw this.#error("internal", "the node sent no status");
    return statusFromWire(wire);
  }

  #error(refusal: NodeRefusal, message: string, cause?: unknown): NodeClientError {
    return new NodeClientError(refusal, this.address, message, cause);
  }

  /**
   * UNAVAILABLE with a reason comes from a node. Without one, it comes from gRPC and means that the connection failed.
   */
  #errorOf(error: ServiceError): NodeClientError {
    const refusal = REFUSALS[error.code];
    if (refusal !== undefined) return this.#error(refusal, error.details, error);
    if (error.code === code.UNIMPLEMENTED) {
      const message = `the server at ${this.address} is not a logmr node, or is still starting; check that --node names its gRPC address`;
      return this.#error("unreachable", message, error);
    }
    if (error.code === code.UNAVAILABLE && errorInfoOf(error.metadata) !== undefined) {
      return this.#error("unavailable", error.details, error);
    }
    // A node that exits during a call may close its stream without a status, which grpc-js reports only in this text.
    const isCutOff = error.code === code.INTERNAL && error.details.startsWith("Received RST_STREAM");
    if (NO_RESPONSE.includes(error.code) || isCutOff) {
      const message = `no node answers at ${this.address}; check that it is running and that --node names its gRPC address`;
      return this.#error("unreachable", message, error);
    }
    return this.#error("internal", `the node at ${this.address} failed: ${error.details}`, error);
  }
}

/** Resolves with the error of a stream, or null. `signal` cancels the call, which then rejects with the signal's reason. */
async function readUntilEnd<Message>(
  call: ClientReadableStream<Message>,
  signal: AbortSignal | undefined,
  onMessage: (message: Message) => void,
): Promise<ServiceError | null> {
  const cancel = (): void => call.cancel();
  signal?.addEventListener("abort", cancel);
  const error = await new Promise<ServiceError | null>((resolve) => readStream(call, onMessage, resolve));
  signal?.removeEventListener("abort", cancel);
  if (error !== null) signal?.throwIfAborted();
  return error;
}
