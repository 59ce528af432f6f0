/**
 * A client that outlives the node it was given: it learns the other members from the first answer, and goes on with one
 * of them when a node stops answering. Every call may be repeated: a submit carries its client key, the rest only ask.
 */

import { setTimeout } from "node:timers/promises";
import type { JobRequest } from "../../job/request.js";
import type { JobStatus } from "../../job/status.js";
import type { ListedMember } from "../../node/adapters/grpc/wire-cluster.js";
import { findNode, noNodeAnswers } from "./find-node.js";
import {
  type ListedCluster,
  type ListedSources,
  NodeClient,
  NodeClientError,
  type ResultOfJob,
  type SubmitOptions,
  type SubmittedJob,
} from "./node-client.js";

/** A pause before nodes are tried again of which none answers, and how often. */
const RETRY_MS = 500;
const RETRIES = 2;

/** What it needs of a client of one node. */
export type NodeCalls = Pick<
  NodeClient,
  | "address"
  | "submit"
  | "status"
  | "cancel"
  | "jobs"
  | "cluster"
  | "members"
  | "retire"
  | "revoke"
  | "clearCache"
  | "sources"
  | "watch"
  | "result"
  | "close"
>;

/** How nodes are reached. */
export interface NodeAccess {
  /** Throws a RangeError unless the address is `HOST:PORT`. Nothing is connected before the first call. */
  readonly open: (address: string) => NodeCalls;
  readonly find: typeof findNode;
  /** Hears who belongs to the cluster, each time that a node has said it. */
  readonly learn?: (members: readonly ListedMember[]) => void;
}

const OVER_GRPC: NodeAccess = { open: (address) => new NodeClient(address), find: findNode };

export class RoamingClient {
  readonly #access: NodeAccess;
  /** Where to go when the current node is gone; the nodes given up are at the end. */
  #others: readonly string[] = [];
  #current: NodeCalls;
  #hasAnswered = false;
  #learning: Promise<void> | undefined;

  /** Throws a RangeError unless the address is `HOST:PORT`. Nothing is connected before the first call. */
  constructor(address: string, others: readonly string[] = [], access: NodeAccess = OVER_GRPC) {
    this.#access = access;
    this.#others = others;
    this.#current = access.open(address);
  }

  /** `HOST:PORT` of the node that is asked now. */
  get address(): string {
    return this.#current.address;
  }

  submit(clientKey: string, request: JobRequest, options?: SubmitOptions): Promise<SubmittedJob> {
    this.#learn().catch(() => undefined);
    return this.#ask((node) => node.submit(clientKey, request, options));
  }

  status(jobId: string): Promise<JobStatus> {
    return this.#ask((node) => node.status(jobId));
  }

  cancel(jobId: string): Promise<JobStatus> {
    return this.#ask((node) => node.cancel(jobId));
  }

  jobs(): Promise<readonly JobStatus[]> {
    return this.#ask((node) => node.jobs());
  }

  async members(): Promise<readonly ListedMember[]> {
    const members = await this.#ask((node) => node.members());
    this.#access.learn?.(members);
    return members;
  }

  async cluster(all = false): Promise<ListedCluster> {
    const cluster = await this.#ask((node) => node.cluster(all));
    this.#access.learn?.(cluster.members);
    return cluster;
  }

  retire(id: string): Promise<number> {
    return this.#ask((node) => node.retire(id));
  }

  revoke(name: string): ReturnType<NodeClient["revoke"]> {
    return this.#ask((node) => node.revoke(name));
  }

  clearCache(results: boolean): ReturnType<NodeClient["clearCache"]> {
    return this.#ask((node) => node.clearCache(results));
  }

  sources(): Promise<ListedSources> {
    return this.#ask((node) => node.sources());
  }

  /** Calls `onStatus` now and at every change; resolves after the terminal state. */
  async watch(jobId: string, onStatus: (status: JobStatus) => void): Promise<void> {
    await this.#learn();
    await this.#ask((node) => node.watch(jobId, onStatus));
  }

  /** Waits for a running job; as a preview, gives what there is of its answer now. */
  async result(jobId: string, preview = false): Promise<ResultOfJob> {
    await this.#learn();
    return await this.#ask((node) => node.result(jobId, preview));
  }

  /** A client of another node of the cluster; the caller's to close. */
  openAt(address: string): NodeCalls {
    return this.#access.open(address);
  }

  close(): void {
    this.#current.close();
  }

  /** A node that is the only one known must answer once: if it never did, its address is the caller's mistake. */
  async #ask<Answer>(call: (node: NodeCalls) => Promise<Answer>): Promise<Answer> {
    for (let failures = 0; ; failures += 1) {
      try {
        const answer = await call(this.#current);
        this.#hasAnswered = true;
        return answer;
      } catch (error) {
        const mayGoOn = this.#hasAnswered || this.#others.length > 0;
        if (!isGone(error) || !mayGoOn || failures >= this.#others.length + RETRIES) throw error;
        await this.#learning;
        const elsewhere = error instanceof NodeClientError ? error.elsewhere : undefined;
        // Of the nodes that it knows: nobody leads it anywhere else.
        if (elsewhere !== undefined && this.#others.includes(elsewhere))
          this.#others = [...new Set([elsewhere, ...this.#others])];
        await this.#moveOn();
      }
    }
  }

  /** Throws when no node answers any more. */
  async #moveOn(): Promise<void> {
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
      if (tries === RETRIES) throw new NodeClientError("unreachable", this.#current.address, noNodeAnswers(next));
      await setTimeout(RETRY_MS);
    }
  }

  /** Asks for the members once. A node that cannot say them can still answer. */
  async #learn(): Promise<void> {
    this.#learning ??= this.#current.members().then(
      (members) => {
        this.#hasAnswered = true;
        this.#access.learn?.(members);
        const alive = members.filter((member) => member.state === "alive" && member.grpc !== this.#current.address);
        this.#others = [...new Set([...alive.map((member) => member.grpc), ...this.#others])];
      },
      () => undefined,
    );
    await this.#learning;
  }
}

/** It comes or goes, or those who may know do not answer it: another one may reach them. */
const ELSEWHERE: readonly (string | undefined)[] = ["LEAVING", "NOT_JOINED", "REACHED_ELSEWHERE", "JOB_UNANSWERED"];

const isGone = (error: unknown): boolean =>
  error instanceof NodeClientError && (error.code === "unreachable" || ELSEWHERE.includes(error.reason));
