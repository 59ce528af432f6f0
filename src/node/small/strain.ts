/**
 * Recognizes a cluster that is short of CPU time: most members lag, and it takes seconds to finish each query. Neither sign is enough.
 * Members lag for a moment after they start, and a query can be slow because it has much to read.
 */

import type { NodeId } from "../../base/ids.js";
import { isFull, type View } from "../../cluster/member.js";
import type { Clock } from "../../ports/clock.js";

/** A member's mark comes and goes, so it counts for this long. */
const LAG_MEMORY_MS = 15_000;
/** The mean time between the ends of queries, while any is running. */
const SLOW_PACE_MS = 1_500;
/** The weight of the latest of those times. */
const SMOOTHING = 1 / 4;
/** Once queries have run for this long without an end, the pace is known to be slow. */
const NO_END_MS = 4_000;
/** The pace is forgotten after this long without a query. */
const FORGET_MS = 30_000;

export class Strain {
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #view: () => View;
  readonly #laggedAtMs = new Map<NodeId, number>();
  #paceMs = 0;
  #endedAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Pick<Clock, "nowMs">, view: () => View) {
    this.#clock = clock;
    this.#view = view;
  }

  get sinceLastEndMs(): number {
    return this.#clock.nowMs() - this.#endedAtMs;
  }

  /** Records the end of a query on any node. */
  countEnd(elapsedMs: number): void {
    const nowMs = this.#clock.nowMs();
    const sinceMs = nowMs - this.#endedAtMs;
    if (sinceMs - elapsedMs > FORGET_MS) this.#paceMs = 0;
    this.#paceMs += SMOOTHING * (Math.min(sinceMs, elapsedMs) - this.#paceMs);
    this.#endedAtMs = nowMs;
  }

  /** `longestMs` is the age of the oldest query that runs on any node, or 0 if there is none. Call it every few seconds. */
  holds(longestMs: number): boolean {
    const sinceMs = this.sinceLastEndMs;
    const isSlow =
      Math.min(sinceMs, longestMs) > NO_END_MS || (this.#paceMs > SLOW_PACE_MS && sinceMs - longestMs < FORGET_MS);
    return this.#areMostLagging() && isSlow;
  }

  #areMostLagging(): boolean {
    const nowMs = this.#clock.nowMs();
    const running = this.#view().members.filter(
      (member) => isFull(member) && (member.state === "alive" || member.state === "suspect"),
    );
    for (const { id, demoted } of running) if (demoted === true) this.#laggedAtMs.set(id, nowMs);
    for (const [id, atMs] of this.#laggedAtMs) if (nowMs - atMs > LAG_MEMORY_MS) this.#laggedAtMs.delete(id);
    return 2 * running.filter(({ id }) => this.#laggedAtMs.has(id)).length > running.length;
  }
}
