/** Tracks one query as a client would, from its first submission to the end of its job. */

import type { JobId } from "../../../src/base/ids.js";
import { NodeClientError } from "../../../src/client/remote/node-client.js";
import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES, type JobRequest, jobIdOf } from "../../../src/job/request.js";
import { isTerminal, type JobStatus } from "../../../src/job/status.js";
import type { Arena } from "./arena.js";
import type { ChaosNode } from "./chaos-node.js";
import { textOf } from "./oracle.js";
import { clusterSql } from "./queries.js";
import type { PlannedQuery } from "./schedule.js";
import type { JobEnd } from "./verdict.js";

/** Deadline for queries whose files may be unavailable. */
const WAITING_DEADLINE_MS = 12_000;

/** Rejections that are expected during or shortly after a fault. */
const REFUSALS: ReadonlySet<string> = new Set([
  "NOT_JOINED",
  "LEAVING",
  "TOO_FEW_COPIES",
  "HOLDERS_MISSING",
  "REACHED_ELSEWHERE",
  "FULL",
]);
/** Expected while the live log is being rotated. */
const NO_FILES = "NO_FILES";

/** Deadline for a query to be accepted after the last fault, and again for its job to end. */
export const END_MS = 60_000;

/** While a firewall stays closed, a job ends within its deadline plus this time after its last progress. */
const GRACE_MS = 15_000;

export class SubmittedQuery {
  readonly planned: PlannedQuery;
  readonly id: JobId;
  /** Time of the first submission. Uses the same clock as the live log. */
  submittedAtMs = Number.POSITIVE_INFINITY;
  copies = 0;
  isCancelled = false;
  /** True if no node has the job and as many disks were lost as it had replicas. */
  isLost = false;
  /** The reasons for expected rejections. */
  readonly refusals: string[] = [];
  readonly problems: string[] = [];
  readonly #arena: Arena;
  readonly #key: string;
  readonly #request: JobRequest;
  /** Number of submissions in flight. */
  #unanswered = 0;
  #answeredAtMs = 0;

  constructor(arena: Arena, planned: PlannedQuery, key: string, liveName: string) {
    const { query, allowIncomplete, durability } = planned;
    this.#arena = arena;
    this.planned = planned;
    this.#key = key;
    this.id = jobIdOf(key, arena.submitter);
    this.#request = {
      sql: clusterSql(query, liveName),
      allowIncomplete,
      deadlineMs: query.source === "web" ? DEFAULT_DEADLINE_MS : WAITING_DEADLINE_MS,
      maxResultBytes: DEFAULT_MAX_RESULT_BYTES,
      ...(durability === undefined ? {} : { durability }),
    };
  }

  get isAcknowledged(): boolean {
    return this.copies > 0;
  }

  /** The latest time at which a node may have planned the query. */
  get plannedUntilMs(): number {
    return this.#unanswered > 0 ? performance.now() : this.#answeredAtMs;
  }

  /** Returns whether the node accepted the query. Unexpected rejections are recorded as problems. */
  async submit(node: ChaosNode | undefined): Promise<boolean> {
    if (node === undefined) return false;
    this.submittedAtMs = Math.min(this.submittedAtMs, performance.now());
    this.#unanswered += 1;
    try {
      const { copies } = await this.#arena.clientOf(node).submit(this.#key, this.#request);
      this.copies = Math.max(this.copies, copies);
      return true;
    } catch (error) {
      this.#refused(error);
      return false;
    } finally {
      this.#unanswered -= 1;
      this.#answeredAtMs = performance.now();
    }
  }

  #refused(error: unknown): void {
    const reason = error instanceof NodeClientError ? (error.reason ?? error.code) : String(error);
    const isExpected =
      REFUSALS.has(reason) || reason === "unreachable" || (reason === NO_FILES && this.planned.query.source === "live");
    if (isExpected) this.refusals.push(reason);
    else this.problems.push(`its submission was rejected: ${error instanceof Error ? error.message : String(error)}`);
  }

  async cancel(node: ChaosNode | undefined): Promise<void> {
    if (node === undefined) return;
    this.isCancelled = true;
    // If the node does not respond, the job keeps running. Either outcome is valid.
    await this.#arena
      .clientOf(node)
      .cancel(this.id)
      .catch(() => undefined);
  }

  /** Returns undefined if the node does not respond or does not have the job. */
  async status(node: ChaosNode | undefined): Promise<JobStatus | undefined> {
    if (node === undefined) return undefined;
    return await this.#arena
      .clientOf(node)
      .status(this.id)
      .catch(() => undefined);
  }

  /** Follows the query on its node, which keeps running, and records a problem unless it is refused or ends in time. */
  async followBehindFirewall(node: ChaosNode | undefined): Promise<void> {
    const { clock } = this.#arena;
    const limitMs = Math.min(this.#request.deadlineMs + GRACE_MS, END_MS);
    const isAnswered = await clock.until(async () => this.#unanswered === 0 || undefined, limitMs);
    if (isAnswered === undefined) this.problems.push("its submission got no response behind a firewall");
    for (let bytesDone = 0; this.isAcknowledged; ) {
      const status = await clock.until(async () => {
        const now = await this.status(node);
        return now !== undefined && (isTerminal(now.state) || now.bytesDone > bytesDone) ? now : undefined;
      }, limitMs);
      if (status === undefined)
        this.problems.push(
          `it has made no progress for ${limitMs / 1000} s behind a firewall: ${await this.describeStatus()}`,
        );
      if (status === undefined || isTerminal(status.state)) return;
      ({ bytesDone } = status);
    }
  }

  /** Retries on each node in turn until one accepts the query. Returns false on timeout. */
  async submitWithRetries(): Promise<boolean> {
    const { nodes, clock } = this.#arena;
    let turn = this.planned.via;
    const taken = await clock.until(async () => {
      turn += 1;
      return (await this.submit(nodes[turn % nodes.length])) ? true : undefined;
    }, END_MS);
    return taken === true;
  }

  /** Polls until all nodes report the same final state. Returns undefined on timeout. */
  async end(): Promise<JobStatus | undefined> {
    const { nodes, clock } = this.#arena;
    return await clock.until(async () => {
      const [first, ...others] = await Promise.all(nodes.map((node) => this.status(node)));
      if (first === undefined || !isTerminal(first.state)) return undefined;
      return others.every((other) => other?.state === first.state) ? first : undefined;
    }, END_MS);
  }

  /** Describes the job's status on every node, for a violation report. */
  async describeStatus(): Promise<string> {
    const { nodes } = this.#arena;
    const descriptions = await Promise.all(nodes.map((node) => this.#describeOn(node)));
    return nodes.map(({ name }, index) => `${name}: ${descriptions[index]}`).join("; ");
  }

  async #describeOn(node: ChaosNode): Promise<string> {
    try {
      const { state, coverage, copies, missing } = await this.#arena.clientOf(node).status(this.id);
      return `${state} ${coverage.toFixed(3)}, ${copies} copies, lacks [${missing.join(", ")}]`;
    } catch (error) {
      return error instanceof Error ? error.message : String(error);
    }
  }

  /** Fetches the final status and the result from one node. */
  async result(node: ChaosNode): Promise<JobEnd> {
    const status = await this.#arena.clientOf(node).status(this.id);
    if (status.state !== "COMPLETED" && status.state !== "INCOMPLETE") return { status, text: undefined };
    const result = await this.#arena.clientOf(node).result(this.id);
    return { status: result.status, text: textOf(result.table, this.planned.query) };
  }
}
