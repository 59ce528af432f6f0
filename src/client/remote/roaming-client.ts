/**
 * A client that fails over: it fetches the member list from the first node, and switches to another member when that
 * node stops responding. Every call is safe to retry, because a submission carries an idempotency key.
 */

import { setTimeout } from "node:timers/promises";
import { AlertsService } from "../../generated/logmr/v1/alerts.js";
import {
  type ClearCacheResponse,
  ClusterService,
  type ForgetQuery,
  type ForgetResponse,
  type RevokeResponse,
} from "../../generated/logmr/v1/cluster.js";
import type { FollowRequest, FollowResponse } from "../../generated/logmr/v1/tail.js";
import type { JobRequest } from "../../job/request.js";
import type { JobStatus } from "../../job/status.js";
import { type Method, type RequestOf, type ResponseOf, type Stub, stubOf } from "../../transport/grpc/call-method.js";
import type { ListedMember } from "../../wire/wire-cluster.js";
import { findNode, noNodeRespondsError } from "./find-node.js";
import {
  type ListedCluster,
  type ListedSources,
  NodeClient,
  NodeClientError,
  type ResultEvents,
  type ResultOfJob,
  type SmallAnswer,
  type SmallCall,
  type SmallCallEvents,
  type SubmitOptions,
  type SubmittedJob,
} from "./node-client.js";

/** Delay and number of retries when no node responds. */
const RETRY_MS = 500;
const RETRIES = 2;

export type NodeCalls = Omit<NodeClient, "connect">;

/** Opens connections to nodes. */
export interface NodeAccess {
  /** Connects on the first call. Throws a RangeError unless the address is `HOST:PORT`. */
  readonly open: (address: string) => NodeCalls;
  readonly find: typeof findNode;
  /** Called with every member list that a node returns. */
  readonly learn?: (members: readonly ListedMember[]) => void;
}

const OVER_GRPC: NodeAccess = { open: (address) => new NodeClient(address), find: findNode };

export class RoamingClient {
  readonly alerts: Stub<AlertsService> = stubOf(AlertsService, (method, request) => this.call(method, request));
  readonly #access: NodeAccess;
  /** Fallback addresses. Nodes that have failed come last. */
  #others: readonly string[] = [];
  #current: NodeCalls;
  #hasResponded = false;
  #discovery: Promise<void> | undefined;
  /** The calls that fail together switch to another node only once. */
  #switching: Promise<void> | undefined;

  /** Connects on the first call. Throws a RangeError unless the address is `HOST:PORT`. */
  constructor(address: string, others: readonly string[] = [], access: NodeAccess = OVER_GRPC) {
    this.#access = access;
    this.#others = others;
    this.#current = access.open(address);
  }

  /** `HOST:PORT` of the current node. */
  get address(): string {
    return this.#current.address;
  }

  get clockSkewMs(): number | undefined {
    return this.#current.clockSkewMs;
  }

  submit(clientKey: string, request: JobRequest, options?: SubmitOptions): Promise<SubmittedJob> {
    this.#discover().catch(() => undefined);
    return this.#call((node) => node.submit(clientKey, request, options));
  }

  query(call: SmallCall, events?: SmallCallEvents): Promise<SmallAnswer> {
    this.#discover().catch(() => undefined);
    return this.#call((node) => node.query(call, events));
  }

  status(jobId: string): Promise<JobStatus> {
    return this.#call((node) => node.status(jobId));
  }

  cancel(jobId: string): Promise<JobStatus> {
    return this.#call((node) => node.cancel(jobId));
  }

  jobs(): Promise<readonly JobStatus[]> {
    return this.#call((node) => node.jobs());
  }

  async members(): Promise<readonly ListedMember[]> {
    const members = await this.#call((node) => node.members());
    this.#access.learn?.(members);
    return members;
  }

  async cluster(all = false): Promise<ListedCluster> {
    const cluster = await this.#call((node) => node.cluster(all));
    this.#access.learn?.(cluster.members);
    return cluster;
  }

  retire(id: string): Promise<number> {
    return this.#call((node) => node.retire(id));
  }

  /** Revokes all certificates of a user or program. */
  revoke(name: string): Promise<RevokeResponse> {
    return this.call(ClusterService.revoke, { name });
  }

  /** Clears the cache of every reachable node. With `results`, also deletes finished jobs. */
  clearCache(results: boolean): Promise<ClearCacheResponse> {
    return this.call(ClusterService.clearCache, { results, thisNodeOnly: false, keepIndexes: false });
  }

  /** Counts or removes kept records. */
  forget(query: ForgetQuery): Promise<ForgetResponse> {
    const request = { query, thisNodeOnly: false, standsInFor: [], members: [], selection: undefined };
    return this.call(ClusterService.forget, request);
  }

  /** Calls a method of any service. */
  call<Called extends Method>(method: Called, request: RequestOf<Called>): Promise<ResponseOf<Called>> {
    return this.#call((node) => node.call(method, request));
  }

  sources(format?: string, name?: string): Promise<ListedSources> {
    return this.#call((node) => node.sources(format, name));
  }

  /** Calls `onStatus` immediately and on every change. Resolves when the job ends. */
  async watch(jobId: string, onStatus: (status: JobStatus) => void): Promise<void> {
    await this.#discover();
    await this.#call((node) => node.watch(jobId, onStatus));
  }

  /** Waits for a running job, or with `preview` returns its partial result immediately. */
  async result(jobId: string, preview = false, events?: ResultEvents): Promise<ResultOfJob> {
    await this.#discover();
    return await this.#call((node) => node.result(jobId, preview, events));
  }

  /** Like `NodeClient.tail`. `requests` is called for each node that is tried, so that it can resume. */
  async tail(
    requests: () => readonly FollowRequest[],
    onResponse: (response: FollowResponse) => Promise<void>,
  ): Promise<void> {
    await this.#discover();
    const take = (response: FollowResponse): Promise<void> => {
      // A tail can outlive all members that it started with.
      if (response.part?.$case === "feeds") {
        this.#discovery = undefined;
        void this.#discover();
      }
      return onResponse(response);
    };
    await this.#call((node) => node.tail(requests(), take));
  }

  /** Opens a client for another node of the cluster. The caller must close it. */
  openAt(address: string): NodeCalls {
    return this.#access.open(address);
  }

  close(): void {
    this.#current.close();
  }

  /** If the only known node has never responded, its address is probably wrong, so the call is not retried. */
  async #call<Result>(call: (node: NodeCalls) => Promise<Result>): Promise<Result> {
    for (let failures = 0; ; failures += 1) {
      const node = this.#current;
      try {
        const result = await call(node);
        this.#hasResponded = true;
        return result;
      } catch (error) {
        const canRetry = this.#hasResponded || this.#others.length > 0;
        if (!shouldFailOver(error) || !canRetry || failures >= this.#others.length + RETRIES) throw error;
        await this.#discovery;
        if (this.#current !== node) continue;
        this.#switching ??= this.#failOver().finally(() => {
          this.#switching = undefined;
        });
        await this.#switching;
      }
    }
  }

  /** Switches to a node that responds. Throws if there is none. */
  async #failOver(): Promise<void> {
    const known = [...this.#others, this.#current.address];
    for (let tries = 0; ; tries += 1) {
      const next = await this.#access.find(known);
      if (typeof next === "string") {
        if (next === this.#current.address) await setTimeout(RETRY_MS);
        this.#others = known.filter((address) => address !== next);
        this.#current.close();
        this.#current = this.#access.open(next);
        return;
      }
      if (tries === RETRIES) throw new NodeClientError("unreachable", this.#current.address, noNodeRespondsError(next));
      await setTimeout(RETRY_MS);
    }
  }

  /** Fetches the member list once. A failure is ignored, because the node may still serve the query. */
  async #discover(): Promise<void> {
    this.#discovery ??= this.#current.members().then(
      (members) => {
        this.#hasResponded = true;
        this.#access.learn?.(members);
        const alive = members.filter(
          (member) => member.state === "alive" && !member.restricted && member.grpc !== this.#current.address,
        );
        this.#others = [...new Set([...alive.map((member) => member.grpc), ...this.#others])];
      },
      () => undefined,
    );
    await this.#discovery;
  }
}

/**
 * Error reasons for which another node may succeed: this one is joining or leaving, or cannot reach the nodes it needs.
 */
const FAILOVER_REASONS: readonly (string | undefined)[] = ["LEAVING", "NOT_JOINED", "JOB_UNANSWERED"];

const shouldFailOver = (error: unknown): boolean =>
  error instanceof NodeClientError && (error.code === "unreachable" || FAILOVER_REASONS.includes(error.reason));
