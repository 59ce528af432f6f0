/**
 * Paces the replication of finished jobs while clients wait for results. A node that fails or restarts makes the cluster resend
 * thousands of records, which would otherwise delay queries just when they are needed. An idle node is not paced.
 */

/** A node counts as idle this long after it started, sent an urgent replica, received a running job, or served a small query. */
const BUSY_MS = 10_000;
/** At this rate, a full table of finished jobs takes about eight minutes. */
const INTERVAL_MS = 250;
const BURST = 64;

export class RepairPace {
  #busyUntilMs = Number.NEGATIVE_INFINITY;
  #nextAtMs = Number.NEGATIVE_INFINITY;

  /** Records that clients may be waiting for results. */
  noteWork(nowMs: number): void {
    this.#busyUntilMs = nowMs + BUSY_MS;
  }

  /** Records a replica. It `isUrgent` if a client waits for it. */
  sent(nowMs: number, isUrgent: boolean): void {
    if (isUrgent) this.noteWork(nowMs);
    else if (nowMs < this.#busyUntilMs)
      this.#nextAtMs = Math.max(this.#nextAtMs, nowMs - BURST * INTERVAL_MS) + INTERVAL_MS;
  }

  allows(nowMs: number): boolean {
    return nowMs >= Math.min(this.#busyUntilMs, this.#nextAtMs);
  }
}
