/**
 * Simulates a whole cluster in one process from one seed: production drivers and cores over simulated time, network,
 * disks, processes and files. Clients use random nodes while faults are injected. Afterward, every acknowledged job
 * must have the oracle's result, all views must agree, and nothing may remain open.
 */

import { Clients } from "./clients.js";
import { ClusterWatch } from "./cluster-watch.js";
import { Failpoints } from "./failpoints.js";
import { planFaults } from "./fault-plan.js";
import { InvariantError, Invariants } from "./invariants.js";
import type { Mutation } from "./mutation.js";
import { isCalm, optionsOf, type SimOptions } from "./sim-options.js";
import { SimulatedCluster } from "./simulated-cluster.js";
import { SimulatedTime } from "./simulated-time.js";
import { Tally } from "./tally.js";
import { Trace } from "./trace.js";

export interface SimReport {
  readonly seed: number;
  readonly options: SimOptions;
  /** Undefined when every invariant held. */
  readonly failure: string | undefined;
  readonly traceHash: number;
  readonly simulatedMs: number;
  readonly tally: Tally;
  /** Time from the last fault to the result, for each acknowledged job that completed. 0 if it completed earlier. */
  readonly finishMs: readonly number[];
  /** Leaves scanned in total, and distinct leaves. */
  readonly scannedLeaves: number;
  readonly distinctLeaves: number;
}

/** Time for acknowledged jobs to finish after the last fault. Views get a fraction of it. */
const JOB_GRACE_MS = 60_000;
const VIEW_GRACE_MS = 30_000;
/**
 * With persistently slow messages, any node may be suspected at any time. The suspicion is refuted within this time.
 */
const REFUTED_MS = 5000;
/**
 * Unneeded pulls and tasks end when the job's outcome arrives or the requester's connection is lost. A slow node's last
 * preview takes longest.
 */
const QUIET_GRACE_MS = 30_000;
const OBSERVE_MS = 250;
/** Two nodes scan the same span if their views differ briefly, as when they have just met. */
const CALM_WORK = 1.25;

/** Calls `play` with the mutation in place, and returns what it has thrown. */
export function failureOf(mutation: Mutation, play: () => void): string | undefined {
  const restore = mutation.patch?.();
  try {
    play();
    return undefined;
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    return error instanceof InvariantError ? error.message : (error.stack ?? error.message);
  } finally {
    restore?.();
  }
}

export class ClusterSimulation {
  readonly #time = new SimulatedTime();
  readonly #tally = new Tally();
  readonly #trace: Trace;
  readonly #watch: ClusterWatch;
  readonly #cluster: SimulatedCluster;
  readonly #clients: Clients;

  constructor(
    seed: number,
    mutation: Mutation = {},
    changes: Partial<SimOptions> = {},
    onTrace?: (line: string) => void,
  ) {
    const options = { ...optionsOf(seed), ...changes };
    this.#trace = new Trace(this.#time, onTrace);
    this.#watch = new ClusterWatch(this.#tally);
    this.#cluster = new SimulatedCluster(seed, options, mutation, this.#time, this.#trace, this.#tally, this.#watch);
    const failpoints = new Failpoints(this.#cluster);
    const invariants = new Invariants(this.#watch.oracle, this.#tally);
    this.#clients = new Clients(this.#cluster, invariants, failpoints);
    const nodeOf = (id: string) => this.#cluster.nodes.find((node) => node.id === id);
    this.#watch.sightings = {
      copySent: (self, id) => {
        const node = nodeOf(self);
        if (node !== undefined && (this.#clients.find(id)?.copies ?? 0) > 0) failpoints.reached("midRepair", node);
      },
      ended: (self) => {
        const node = nodeOf(self);
        if (node !== undefined) failpoints.reached("afterFinish", node);
      },
      letGo: (id) => {
        const job = this.#clients.find(id);
        if (job !== undefined) job.isLetGo = true;
        invariants.forgetStates(id);
      },
    };
  }

  /** Runs to completion. Failures are in the report, and reproduce from its seed. */
  run(): SimReport {
    const failure = failureOf(this.#cluster.mutation, () => this.#play());
    const { options, seed } = this.#cluster;
    const completed = this.#clients.promised.filter((job) => job.state === "COMPLETED");
    return {
      seed,
      options,
      failure,
      traceHash: this.#trace.hash,
      simulatedMs: this.#time.nowMs,
      tally: this.#tally,
      finishMs: completed.map((job) => Math.max(0, (job.answeredAtMs ?? 0) - options.faultsEndMs)),
      scannedLeaves: this.#watch.scannedLeaves,
      distinctLeaves: this.#watch.distinctLeaves,
    };
  }

  #play(): void {
    const { faultsEndMs } = this.#cluster.options;
    this.#cluster.start();
    planFaults(this.#cluster);
    this.#clients.start();
    this.#run(faultsEndMs);
    this.#checkVersions();
    this.#cluster.endFaults();
    this.#settleViews();
    this.#run(faultsEndMs + JOB_GRACE_MS, () => this.#clients.isOver);
    // A job waits for lost input until its deadline, and then collects what is available.
    this.#run(faultsEndMs + JOB_GRACE_MS + this.#clients.lostDeadlineMs, () => this.#clients.isOver);
    this.#checkPromises();
    this.#run(this.#time.nowMs + QUIET_GRACE_MS, () => this.#watch.describeLeaks(this.#cluster) === undefined);
    const leaks = this.#watch.describeLeaks(this.#cluster);
    if (leaks !== undefined) throw new InvariantError(`the cluster is idle, but these are still open: ${leaks}`);
    this.#run(this.#time.nowMs + QUIET_GRACE_MS, () => this.#watch.describeDispute(this.#cluster) === undefined);
    const dispute = this.#watch.describeDispute(this.#cluster);
    if (dispute !== undefined) throw new InvariantError(`nodes do not agree on ${dispute}`);
    this.#checkWork();
  }

  /** Until the upgrade at the end of the faults, a node has only the jobs of its own version. */
  #checkVersions(): void {
    if (this.#cluster.mutation.saysAnyVersion === true) return;
    for (const { id, driver, semantics } of this.#cluster.nodes) {
      const foreign = driver?.jobs().find((job) => driver.manifestOf(job)?.semanticsVersion !== semantics);
      if (foreign !== undefined) throw new InvariantError(`${id} has job ${foreign.id} of another version`);
    }
  }

  /** Views must converge and stay converged. A later suspicion must be resolved quickly. */
  #settleViews(): void {
    let agreedAtMs = Number.NEGATIVE_INFINITY;
    const agree = (): boolean => {
      if (!this.#cluster.viewsAgree()) return false;
      agreedAtMs = this.#time.nowMs;
      return true;
    };
    this.#run(this.#cluster.options.faultsEndMs + VIEW_GRACE_MS, () => agree() && this.#clients.isOver);
    if (agree() || this.#time.nowMs - agreedAtMs < REFUTED_MS) return;
    throw new InvariantError(`views disagree 30 s after the last fault: ${this.#cluster.describeViews()}`);
  }

  /** A healthy cluster does not keep repeating work. */
  #checkWork(): void {
    const { scannedLeaves, distinctLeaves } = this.#watch;
    if (!isCalm(this.#cluster.options) || scannedLeaves <= CALM_WORK * distinctLeaves) return;
    throw new InvariantError(`no fault occurred, but ${distinctLeaves} leaves were scanned ${scannedLeaves} times`);
  }

  /** Advances time, checking the invariants periodically. */
  #run(endMs: number, isOver: () => boolean = () => false): void {
    while (this.#time.nowMs < endMs && !isOver()) {
      this.#time.runUntil(Math.min(endMs, this.#time.nowMs + OBSERVE_MS));
      this.#watch.observe(this.#cluster);
      this.#clients.checkCopies();
    }
  }

  #checkPromises(): void {
    for (const job of this.#clients.promised) {
      const promise = `job ${job.id}, acknowledged with ${job.copies} copies,`;
      const { answeredAtMs = Number.POSITIVE_INFINITY, state } = job;
      const graceMs = JOB_GRACE_MS + (state === "COMPLETED" ? 0 : this.#clients.lostDeadlineMs);
      if (answeredAtMs - this.#cluster.options.faultsEndMs > graceMs) {
        throw new InvariantError(`${promise} has no result ${graceMs} ms after the last fault`);
      }
      const copies = this.#cluster.copiesOf(job.id);
      if (copies < this.#clients.wantedCopies)
        throw new InvariantError(`${promise} has ${copies} durable replicas at the end`);
    }
  }
}
