/** A promise-based client for the services of one node. */

import { type ChannelCredentials, type Client, status as code, Metadata, type ServiceError } from "@grpc/grpc-js";
import type { Credential } from "../../credentials/certificates.js";
import {
  type ClearCacheResponse,
  ClusterClient,
  type ForgetQuery,
  type ForgetResponse,
  type ListMembersResponse,
  type NodeUsage,
  type RevokeResponse,
  type SourceFile,
} from "../../generated/logmr/v1/cluster.js";
import { JobsClient, type JobStatus as WireStatus } from "../../generated/logmr/v1/jobs.js";
import { type FollowRequest, type FollowResponse, TailClient } from "../../generated/logmr/v1/tail.js";
import type { AbsentMember } from "../../job/absent-member.js";
import type { QueryErrorDetails } from "../../job/query-error-details.js";
import type { JobRequest } from "../../job/request.js";
import type { ResultTable } from "../../job/result.js";
import type { JobStatus } from "../../job/status.js";
import type { OpenedSnapshot } from "../../planner/snapshot-facts.js";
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
import type { RunCall, ServiceClass } from "./service-call.js";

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
  readonly #cluster: ClusterClient;
  readonly #tail: TailClient;
  readonly #credentials: ChannelCredentials;

  /**
   * Uses plaintext if there is no credential. Connects on the first call. Throws a RangeError for an invalid address.
   */
  constructor(address: string, credential?: Credential) {
    this.address = grpcTarget(address);
    const { credentials, options } = channelSecurity(credential);
    const clientOptions = { ...CLIENT_CHANNEL_OPTIONS, ...options };
    this.#jobs = new JobsClient(this.address, credentials, clientOptions);
    this.#tail = new TailClient(this.address, credentials, clientOptions);
    this.#credentials = credentials;
    this.#cluster = new ClusterClient(this.address, credentials, clientOptions);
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
    return this.#call((done) => {
      const call = this.#jobs.submit(message, (error, response) => {
        clearTimeout(timer);
        done(error, response);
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
  query(
    { request, snapshot, ...terms }: SmallCall,
    { signal, onSnapshot, onStalled, onReceived }: SmallCallEvents = {},
  ): Promise<SmallAnswer> {
    if (signal?.aborted) return Promise.reject(signal.reason);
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
    const cancel = (): void => call.cancel();
    signal?.addEventListener("abort", cancel);
    const collected = new ResultCollector(onReceived);
    let answer: SmallAnswer = "opened";
    return new Promise((resolve, reject) => {
      readStream(
        call,
        ({ part }) => {
          if (part?.$case === "opened") onSnapshot?.({ opened: openedFromWire(part.value) });
          if (part?.$case === "state") onSnapshot?.({ state: part.value });
          if (part?.$case === "stalled") onStalled?.(part.value.nodes);
          if (part?.$case === "result") collected.push(part.value);
          if (part?.$case === "needsJob") answer = part.value.isDeclined ? "declined" : "job";
        },
        (error) => {
          signal?.removeEventListener("abort", cancel);
          if (error === null) resolve(collected.result ?? answer);
          else if (signal?.aborted) reject(signal.reason);
          else if (errorInfoOf(error.metadata)?.reason === "FULL") reject(this.#error("busy", error.details, error));
          else reject(this.#errorOf(error));
        },
      );
    });
  }

  async status(jobId: string): Promise<JobStatus> {
    const response = await this.#call<{ status: WireStatus | undefined }>((done) =>
      this.#jobs.getStatus({ jobId }, new Metadata(), withTimeout(), done),
    );
    return this.#statusOf(response.status);
  }

  async cancel(jobId: string): Promise<JobStatus> {
    const response = await this.#call<{ status: WireStatus | undefined }>((done) =>
      this.#jobs.cancel({ jobId }, new Metadata(), withTimeout(), done),
    );
    return this.#statusOf(response.status);
  }

  async jobs(): Promise<readonly JobStatus[]> {
    const response = await this.#call<{ jobs: WireStatus[] }>((done) =>
      this.#jobs.list({}, new Metadata(), withTimeout(), done),
    );
    return response.jobs.map(statusFromWire);
  }

  /** Calls `onStatus` immediately and on every change. Resolves when the job ends. */
  watch(jobId: string, onStatus: (status: JobStatus) => void): Promise<void> {
    return new Promise((resolve, reject) => {
      readStream(
        this.#jobs.watchStatus({ jobId }),
        (message) => onStatus(this.#statusOf(message.status)),
        (error) => (error === null ? resolve() : reject(this.#errorOf(error))),
      );
    });
  }

  /** Waits for a running job, or with `preview` returns its partial result immediately. */
  result(jobId: string, preview = false, { signal, onReceived }: ResultEvents = {}): Promise<ResultOfJob> {
    if (signal?.aborted) return Promise.reject(signal.reason);
    const collected = new ResultCollector(onReceived);
    const call = this.#jobs.getResult({ jobId, preview, also: true });
    const cancel = (): void => call.cancel();
    signal?.addEventListener("abort", cancel);
    return new Promise((resolve, reject) => {
      readStream(
        call,
        (message) => collected.push(message),
        (error) => {
          signal?.removeEventListener("abort", cancel);
          const result = collected.result;
          if (error !== null) reject(signal?.aborted ? signal.reason : this.#errorOf(error));
          else if (result === undefined) reject(this.#error("internal", "the node sent a result without a header"));
          else resolve(result);
        },
      );
    });
  }

  /** Returns the node's ID and its view of the members. `all` includes retired members. */
  async cluster(all = false): Promise<ListedCluster> {
    const sentMs = Date.now();
    const { nowMs, ...response } = await this.#call<ListMembersResponse>((done) =>
      this.#cluster.listMembers({ all }, new Metadata(), withTimeout(), done),
    );
    if (nowMs !== undefined) this.clockSkewMs ??= provenSkewMs(sentMs, nowMs, Date.now());
    return { ...response, members: response.members.map(memberFromWire) };
  }

  async members(): Promise<readonly ListedMember[]> {
    return (await this.cluster()).members;
  }

  /** Retires a member permanently. Returns the number of nodes that have stored the retirement. */
  async retire(id: string): Promise<number> {
    const response = await this.#call<{ copies: number }>((done) =>
      this.#cluster.retireMember({ id }, new Metadata(), withTimeout(), done),
    );
    return response.copies;
  }

  /** Revokes all certificates of a user or program. */
  async revoke(name: string): Promise<RevokeResponse> {
    return await this.#call<RevokeResponse>((done) =>
      this.#cluster.revoke({ name }, new Metadata(), withTimeout(), done),
    );
  }

  /** Clears the cache of every reachable node. With `results`, also deletes finished jobs. */
  async clearCache(results: boolean): Promise<ClearCacheResponse> {
    return await this.#call<ClearCacheResponse>((done) =>
      this.#cluster.clearCache(
        { results, thisNodeOnly: false, keepIndexes: false },
        new Metadata(),
        withTimeout(),
        done,
      ),
    );
  }

  /** Counts or removes kept records. There is no deadline, because the nodes read all their segments. */
  async forget(query: ForgetQuery): Promise<ForgetResponse> {
    const request = { query, thisNodeOnly: false, standsInFor: [], members: [], selection: undefined };
    return await this.#call<ForgetResponse>((done) => this.#cluster.forget(request, new Metadata(), done));
  }

  /** `format` is the value of `--format`. A file that it does not fit is listed with an empty format. */
  async sources(format = "", name = ""): Promise<ListedSources> {
    const pageAt = (pageToken: string): Promise<ListedSources & { readonly nextPageToken: string }> =>
      this.#call((done) => this.#cluster.listSources({ name, format, pageToken }, new Metadata(), withTimeout(), done));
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

  /** Calls another service over the same connection. */
  service<Service extends Client, Result>(
    Service: ServiceClass<Service>,
    use: (client: Service, run: RunCall) => Promise<Result>,
  ): Promise<Result> {
    // Closing the other client closes this channel too.
    const client = new Service(this.address, this.#credentials, { channelOverride: this.#cluster.getChannel() });
    return use(client, (start) => this.#call((done) => start(withTimeout(), done)));
  }

  close(): void {
    this.#tail.close();
    this.#jobs.close();
    this.#cluster.close();
  }

  #call<Response>(
    start: (done: (error: ServiceError | null, response: Response) => void) => unknown,
  ): Promise<Response> {
    return new Promise((resolve, reject) => {
      start((error, response) => (error === null ? resolve(response) : reject(this.#errorOf(error))));
    });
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

const withTimeout = () => ({ deadline: Date.now() + CALL_TIMEOUT_MS });
