/**
 * Clients of a simulated cluster. They submit through random nodes until one acknowledges, sometimes twice. They poll
 * all nodes for status and results, cancel some jobs, and check every guarantee that they received.
 */

import type { JobId } from "../../src/base/ids.js";
import { decodeRecord } from "../../src/cluster/job/record-codec.js";
import { PROTOCOL_SETTINGS } from "../../src/cluster/protocol.js";
import { DEFAULT_MAX_RESULT_BYTES, type JobRequest, jobIdOf } from "../../src/job/request.js";
import { isTerminal, type JobStatus } from "../../src/job/status.js";
import type { NodeDriver } from "../../src/node/driver/node-driver.js";
import type { RandomStream } from "../support/random-stream.js";
import type { Failpoints } from "./failpoints.js";
import { InvariantError, type Invariants } from "./invariants.js";
import type { SimulatedCluster } from "./simulated-cluster.js";
import { DIAL_TIMEOUT_MS } from "./simulated-network.js";
import type { SimulatedNode } from "./simulated-node.js";
import { nameOf } from "./toy-sources.js";

const CALL_TIMEOUT_MS = 4000;
/**
 * How long after the last fault jobs wait for lost input. By then, everything readable has been read. An isolated node
 * may have started a dial just before the links were restored, which fails and is retried after a backoff.
 */
const LOST_GRACE_MS = DIAL_TIMEOUT_MS + PROTOCOL_SETTINGS.redialMinMs.default + 4000;
/** The fraction of requests about unsubmitted jobs that are actually sent, since each is looked up on every node. */
const EARLY_SHARE = 0.1;
const LONG_DEADLINE_MS = 600_000;

export interface SimJob {
  readonly key: string;
  readonly id: JobId;
  readonly request: JobRequest;
  readonly random: RandomStream;
  readonly submitAtMs: number;
  isSubmitted: boolean;
  /** Durable replicas at the time of the acknowledgment, or 0 before it. */
  copies: number;
  isCancelled: boolean;
  isLetGo: boolean;
  /** When a client first saw its outcome. */
  answeredAtMs: number | undefined;
  /** That outcome. */
  state: JobStatus["state"];
}

export class Clients {
  readonly jobs: readonly SimJob[];
  readonly #cluster: SimulatedCluster;
  readonly #invariants: Invariants;
  readonly #failpoints: Failpoints;
  readonly #polls: RandomStream;
  readonly #waiting = new Set<string>();

  constructor(cluster: SimulatedCluster, invariants: Invariants, failpoints: Failpoints) {
    this.#cluster = cluster;
    this.#invariants = invariants;
    this.#failpoints = failpoints;
    this.#polls = cluster.stream("polls");
    this.jobs = Array.from({ length: cluster.options.jobs }, (_, index) => this.#makeJob(index));
  }

  start(): void {
    const { time, options } = this.#cluster;
    this.jobs.forEach((job, index) => {
      time.schedule(job.submitAtMs, () => this.#submit(job));
      if (index < options.cancels) time.schedule(job.submitAtMs + job.random.between(0, 3000), () => this.#cancel(job));
    });
    this.#poll();
  }

  /** The longest that a job waits for lost input after its last progress. 0 if nothing can be lost permanently. */
  get lostDeadlineMs(): number {
    const { gone, truncations, rotations, faultsEndMs } = this.#cluster.options;
    return gone + truncations + rotations > 0 ? faultsEndMs + LOST_GRACE_MS : 0;
  }

  find(id: JobId): SimJob | undefined {
    return this.jobs.find((job) => job.id === id);
  }

  /** N replicas survive the loss of N - 1 disks. */
  get promised(): readonly SimJob[] {
    return this.jobs.filter((job) => job.copies > this.#lostDisks() && !job.isLetGo);
  }

  /** Every acknowledged job finishes and has its replicas. */
  get isOver(): boolean {
    return this.promised.every(
      (job) => job.answeredAtMs !== undefined && this.#cluster.copiesOf(job.id) >= this.wantedCopies,
    );
  }

  get wantedCopies(): number {
    const { remaining, tally } = this.#cluster;
    // A damaged replica goes unnoticed until its node rereads it.
    return Math.min(PROTOCOL_SETTINGS.recordCopies.default, remaining.length) - tally.of("corrupt records");
  }

  /** There are never fewer durable replicas than were acknowledged, apart from lost disks. */
  checkCopies(): void {
    for (const job of this.jobs) {
      if (job.copies === 0 || job.isLetGo) continue;
      const copies = this.#cluster.copiesOf(job.id);
      const min = job.copies - this.#lostDisks();
      if (copies >= min) continue;
      throw new InvariantError(
        `job ${job.id}, acknowledged with ${job.copies} copies, has ${copies} after the loss of ${this.#lostDisks()}`,
      );
    }
  }

  #lostDisks(): number {
    const { tally } = this.#cluster;
    return tally.of("diskLosses") + tally.of("gone") + tally.of("corrupt records");
  }

  #makeJob(index: number): SimJob {
    const { seed, options } = this.#cluster;
    const key = `key ${seed} ${index}`;
    const random = this.#cluster.stream(`client ${index}`);
    const submitAtMs = random.between(100, options.faultsEndMs);
    const { lostDeadlineMs } = this;
    const canLose = lostDeadlineMs > 0;
    const request: JobRequest = {
      sql: "SELECT key, count(*)",
      allowIncomplete: canLose && index % 2 === 0,
      deadlineMs: canLose ? Math.ceil(lostDeadlineMs - submitAtMs) : LONG_DEADLINE_MS,
      maxResultBytes: DEFAULT_MAX_RESULT_BYTES,
    };
    const unknown = { isSubmitted: false, copies: 0, isCancelled: false, isLetGo: false, answeredAtMs: undefined };
    return { key, id: jobIdOf(key), request, random, submitAtMs, ...unknown, state: "RUNNING" };
  }

  /** Submits through random nodes until one acknowledges. */
  #submit(job: SimJob): void {
    const { nodes, time, trace } = this.#cluster;
    const node = job.random.pick(nodes);
    job.isSubmitted = true;
    trace.event(`submit ${job.id} ${node.id}`);
    if (node.isReachable) {
      node.driver?.submit(job.key, job.request, (outcome) => {
        trace.event(`submitted ${job.id} ${node.id} ${"code" in outcome ? outcome.code : outcome.copies}`);
        if ("code" in outcome) {
          if (outcome.code === "key-conflict")
            throw new InvariantError(`job ${job.id} conflicts with another job's key`);
          return;
        }
        this.#acknowledged(job, node, outcome.copies);
      });
    }
    const isTwice = job.random.chance(0.2);
    time.schedule(isTwice ? 5 : CALL_TIMEOUT_MS, () => {
      if (job.copies === 0 && this.#cluster.isFaulty) this.#submit(job);
    });
  }

  #acknowledged(job: SimJob, node: SimulatedNode, copies: number): void {
    if (copies < 1) {
      // Only if every disk that was tried refuses, starting with the node's own.
      if (node.disk.refusedRecordOf(job.id) === undefined)
        throw new InvariantError(`job ${job.id} was acknowledged without a durable copy`);
      this.#cluster.tally.add("acknowledgments without a replica");
      return;
    }
    if (job.copies === 0) this.#cluster.tally.add("acknowledgements");
    job.copies = Math.max(job.copies, copies);
    this.#failpoints.reached("afterAcknowledge", node);
  }

  #cancel(job: SimJob): void {
    const node = job.random.pick(this.#cluster.nodes);
    if (!node.isReachable) return;
    this.#cluster.trace.event(`cancel ${job.id} ${node.id}`);
    job.isCancelled = true;
    node.driver?.cancel(job.id, () => undefined);
  }

  /** Continuously polls random nodes for status and results. */
  #poll(): void {
    const { time, nodes } = this.#cluster;
    time.schedule(this.#polls.between(50, 950), () => {
      const node = this.#polls.pick(nodes);
      const job = this.#polls.pick(this.jobs);
      const { lives: generations, driver } = node;
      const isAsked = job.isSubmitted || this.#polls.chance(EARLY_SHARE);
      if (isAsked && driver !== undefined && node.isReachable) {
        driver.status(job.id, (status) => {
          if (status !== undefined) this.#invariants.checkState(node.id, generations, job.id, status.state);
        });
        driver.preview(job.id, (preview) => {
          if (preview !== undefined) this.#invariants.checkPreview(node.id, job.id, preview);
        });
        const waiter = `${node.id}/${generations}/${job.id}`;
        if (!this.#waiting.has(waiter)) this.#await(node, driver, job, waiter);
      }
      this.#poll();
    });
  }

  /** Waits for the outcome on one node. A client has one open call per job there. */
  #await(node: SimulatedNode, driver: NodeDriver, job: SimJob, waiter: string): void {
    const { lives: generations } = node;
    this.#waiting.add(waiter);
    driver.result(job.id, (finished) => {
      this.#waiting.delete(waiter);
      if (finished === undefined) return;
      this.#cluster.trace.event(`result ${job.id} ${node.id} ${finished.status.state}`);
      this.#invariants.checkResult(node.id, job.id, finished);
      this.#invariants.checkState(node.id, generations, job.id, finished.status.state);
      this.#checkEnd(job, finished.status);
      this.#checkDurable(node, job, finished.status);
      this.#answered(job, finished.status);
    });
  }

  /**
   * An outcome shown to a client is on some disk, unless disks were lost since. If all disks refused it, nodes still
   * show it, but report zero replicas.
   */
  #checkDurable(node: SimulatedNode, job: SimJob, { copies }: JobStatus): void {
    if (this.#lostDisks() > 0 || job.isLetGo || job.answeredAtMs !== undefined) return;
    const { remaining, nodes } = this.#cluster;
    const isEnd = (bytes: Uint8Array | undefined): boolean =>
      isTerminal((bytes && decodeRecord(bytes)?.state) ?? "RUNNING");
    if (remaining.some(({ disk }) => isEnd(disk.recordOf(job.id)))) return;
    const end = `${node.id} reported the outcome of job ${job.id}`;
    if (copies > 0) throw new InvariantError(`${end} with ${copies} replicas, but it is not on any disk`);
    const isRefused = nodes.some(({ disk }) => isEnd(disk.refusedRecordOf(job.id)));
    if (!isRefused) throw new InvariantError(`${end}, but it is not on any disk`);
    this.#cluster.tally.add("outcomes without a replica");
  }

  #answered(job: SimJob, { state }: JobStatus): void {
    if (job.answeredAtMs !== undefined || !isTerminal(state)) return;
    job.answeredAtMs = this.#cluster.time.nowMs;
    job.state = state;
    if (state === "FAILED") this.#cluster.tally.add("failed jobs");
    if (state === "CANCELLED") this.#cluster.tally.add("canceled jobs");
  }

  /**
   * A job may end short of COMPLETED only if it was canceled, an upgrade interrupted it, a file changed, or a file's only
   * holder was lost. It must then follow the submitter's options and name what is missing.
   */
  #checkEnd(job: SimJob, { state, error, missing, manifestDigest }: JobStatus): void {
    if (state === "COMPLETED") return;
    const ended = `job ${job.id} ended ${state}: ${error}`;
    if (state === "CANCELLED") {
      if (!job.isCancelled) throw new InvariantError(`${ended}, but it was never canceled`);
      return;
    }
    const { nodes, sources, options } = this.#cluster;
    if (options.otherVersions > 0 && error?.includes("planned by another version") && !this.#cluster.isFaulty) return;
    const { allowIncomplete } = job.request;
    const gone = nodes.filter((node) => node.isGone).map((node) => node.id);
    const lost = sources.files.filter(({ node }) => node !== null && gone.includes(node)).map(nameOf);
    const changed = sources.files.map(nameOf).filter((name) => sources.changedAtMs(name) > 0);
    const isNamed = (name: string): boolean => missing.includes(name) || error?.includes(name) === true;
    if (state === "INCOMPLETE") {
      if (!allowIncomplete) throw new InvariantError(`${ended}, but incomplete results were not allowed`);
      const shared = sources.files.filter(({ node }) => node === null).map(nameOf);
      const readable = missing.filter((name) => shared.includes(name) && !changed.includes(name));
      if (readable.length > 0) throw new InvariantError(`${ended}, but every node could read ${readable}`);
      // An earlier job may have read a file whose node is gone. Its rows showed that it covers the planned input.
      const silent = lost.filter((name) => !isNamed(name) && !this.#invariants.isPlanned(manifestDigest, name));
      if (silent.length > 0) throw new InvariantError(`${ended}; it silently omits ${silent}`);
      return;
    }
    if (changed.length > 0) {
      if (![...changed, ...lost].some(isNamed)) {
        throw new InvariantError(`${ended}; it does not mention any of ${[...changed, ...lost]}`);
      }
      return;
    }
    const hasAnswer = new Set([...lost, ...missing]).size < sources.files.length;
    if (lost.length === 0 || (allowIncomplete && hasAnswer)) {
      throw new InvariantError(`${ended}, but a result was available`);
    }
    // Data that a holder returned before it was lost is not missing.
    if (!lost.some(isNamed)) throw new InvariantError(`${ended}; it does not mention any of ${lost}`);
  }
}
