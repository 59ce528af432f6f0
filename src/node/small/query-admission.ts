/** Decides whether a node takes on a client's small query or job. See docs/internals/protocol.md#overload. */

import type { JobId } from "../../base/ids.js";
import type { Lifetime } from "../../base/lifetime.js";
import { isAlerting } from "../../job/submitter.js";
import { Admission, type Applicant, type RunningWork } from "../../runtime/admission/admission.js";
import type { HolderTree } from "./holder-tree.js";
import type { LateHolders } from "./late-holders.js";
import { BURST_MS, MAX_BACKLOG, MAX_STALLED, QUERY_LIMITS, UNDER_STRAIN, WHILE_SLOW } from "./limits.js";
import type { RunningQueries } from "./running-queries.js";
import type { SmallPorts } from "./small-ports.js";
import type { Strain } from "./strain.js";
import type { Turns } from "./turns.js";

interface Parts extends Pick<SmallPorts, "clock" | "driver" | "isShortOfMemory"> {
  readonly tree: Pick<HolderTree, "backlog">;
  readonly lateHolders: Pick<LateHolders, "has">;
  readonly running: Pick<RunningQueries, "admitted">;
  readonly strain: Strain;
  readonly turns: Turns;
}

export class QueryAdmission {
  readonly #parts: Parts;
  readonly queue: Admission;
  /** The number of queries that have given up their slots. */
  #stalled = 0;
  /** When each running job first kept new work waiting. */
  #jobsSeenAtMs = new Map<JobId, number>();
  /** When new work last found a query or job running. */
  #busyAtMs = Number.NEGATIVE_INFINITY;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.queue = new Admission(parts.clock, QUERY_LIMITS, {
      hasRoom: (running) => this.#hasRoom(running),
      expectsRoom: () => this.isStrained && this.#idleMs() > 0,
      maxWaitMs: () => (this.isStrained ? UNDER_STRAIN.maxWaitMs : QUERY_LIMITS.maxWaitMs),
    });
  }

  get isStrained(): boolean {
    return this.#parts.strain.holds(this.#parts.running.admitted().longestMs);
  }

  /** The work keeps its slot until `slot` ends. */
  enter(applicant: Applicant, slot: Lifetime): void {
    const onAdmitted = (): void => {
      if (this.isStrained) this.#parts.turns.take(slot);
      applicant.onAdmitted();
    };
    this.queue.enter({ ...applicant, onAdmitted }, slot.own);
  }

  /**
   * Jobs have limits of their own, and queue with the searches only while the cluster is strained or this node is short of memory.
   * A user then has one job at a time. A job that exists is never refused, even if an earlier call has started it during the wait.
   */
  enterJob(id: JobId, applicant: Omit<Applicant, "priority" | "burstMs">, slot: Lifetime): void {
    const { driver, isShortOfMemory } = this.#parts;
    if ((!this.isStrained && isShortOfMemory?.() !== true) || driver.hasJob(id)) {
      applicant.onAdmitted();
      return;
    }
    const hasJob = (): boolean => driver.runningJobs().some(({ user = "" }) => user === applicant.user);
    const onRefused = (): void => (driver.hasJob(id) ? applicant.onAdmitted() : applicant.onRefused());
    const onAdmitted = (): void => (hasJob() ? onRefused() : applicant.onAdmitted());
    if (hasJob()) applicant.onRefused();
    else this.enter({ ...applicant, priority: "new", burstMs: BURST_MS.command, onAdmitted, onRefused }, slot);
  }

  /** A query that waits for a few slow holders is no longer a load on the others, so it must not keep their logs from being searched. */
  stall(slot: Lifetime, query: Lifetime): void {
    if (slot.isOver || this.#stalled >= MAX_STALLED) return;
    this.#stalled += 1;
    query.own(() => {
      this.#stalled -= 1;
    });
    slot.end();
  }

  #hasTurn(): boolean {
    return this.#idleMs() >= UNDER_STRAIN.pauseMs + this.#parts.turns.delayMs;
  }

  /** The time since any node last ran a query or job, or 0 while one does. */
  #idleMs(): number {
    const { clock, strain, turns } = this.#parts;
    if (!this.#isClusterIdle()) this.#busyAtMs = clock.nowMs();
    return Math.min(clock.nowMs() - this.#busyAtMs, strain.sinceLastEndMs, turns.sinceLastEndMs);
  }

  /** It overlooks one long query, and all long jobs. */
  #isClusterIdle(): boolean {
    const { clock, driver, running } = this.#parts;
    const [nowMs, queries] = [clock.nowMs(), running.admitted()];
    const jobs = driver.runningJobs().filter(({ user }) => !isAlerting(user));
    this.#jobsSeenAtMs = new Map(jobs.map(({ id }) => [id, this.#jobsSeenAtMs.get(id) ?? nowMs]));
    return (
      queries.count <= Number(queries.longestMs > UNDER_STRAIN.longMs) &&
      [...this.#jobsSeenAtMs.values()].every((atMs) => nowMs - atMs > UNDER_STRAIN.longMs)
    );
  }

  #hasRoom({ count, longestMs }: RunningWork): boolean {
    const { tree, lateHolders, driver, isShortOfMemory } = this.#parts;
    if (count > 0 && isShortOfMemory?.() === true) return false;
    if (this.isStrained) return count < WHILE_SLOW.slots && this.#hasTurn();
    // If this node is late itself, its backlog says nothing about the cluster.
    if (lateHolders.has(driver.self.id)) return true;
    if (longestMs > WHILE_SLOW.ms && count >= WHILE_SLOW.slots) return false;
    return tree.backlog < (count === 0 ? MAX_BACKLOG.idle : MAX_BACKLOG.running);
  }
}
