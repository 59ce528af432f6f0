/**
 * Recognizes a cluster that is short of CPU time: most members lag, and it takes seconds to finish each query. Neither sign is enough.
 * Members lag for a moment after they start, and a query can be slow because it has much to read.
 * Admitting less work hides both signs. A strain therefore lasts until queries are quick again, or until most members have long stopped
 * lagging and this node no longer waits for a CPU.
 */

import type { NodeId } from "../../base/ids.js";
import { isFull, type View } from "../../cluster/member.js";
import type { Clock } from "../../ports/clock.js";

/** A member's mark comes and goes, so it counts for this long toward the start of a strain, and against its end. */
const LAG_MEMORY_MS = { start: 15_000, end: 45_000 };
/** The mean time between the ends of queries, while any is running. */
const SLOW_PACE_MS = 1_500;
/** The weight of the latest of those times. */
const SMOOTHING = 1 / 4;
/** A strain ends after this many consecutive queries that each took less than {@link SLOW_PACE_MS}. */
const QUICK_QUERIES = 3;
/** Once queries have run for this long without an end, the pace is known to be slow. */
const NO_END_MS = 4_000;
/** The pace is forgotten after this long without a query. */
const FORGET_MS = 30_000;

export class Strain {
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #view: () => View;
  readonly #isShortOfCpu: () => boolean;
  readonly #laggedAtMs = new Map<NodeId, number>();
  #paceMs = 0;
  #quickQueries = 0;
  #hasHeld = false;
  #endedAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Pick<Clock, "nowMs">, view: () => View, isShortOfCpu: () => boolean = () => false) {
    this.#isShortOfCpu = isShortOfCpu;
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
    this.#quickQueries = elapsedMs < SLOW_PACE_MS ? this.#quickQueries + 1 : 0;
  }

  /** `longestMs` is the age of the oldest query that runs on any node, or 0 if there is none. Call it every few seconds. */
  holds(longestMs: number): boolean {
    const sinceMs = this.sinceLastEndMs;
    const isSlow =
      Math.min(sinceMs, longestMs) > NO_END_MS || (this.#paceMs > SLOW_PACE_MS && sinceMs - longestMs < FORGET_MS);
    const lagAgeMs = this.#lagAgeMs();
    const lasts =
      this.#hasHeld && this.#quickQueries < QUICK_QUERIES && (this.#isShortOfCpu() || lagAgeMs <= LAG_MEMORY_MS.end);
    this.#hasHeld = lasts || (isSlow && lagAgeMs <= LAG_MEMORY_MS.start);
    return this.#hasHeld;
  }

  /** Returns the shortest recent period in which over half of the members have lagged, or infinity. */
  #lagAgeMs(): number {
    const nowMs = this.#clock.nowMs();
    const running = this.#view().members.filter(
      (member) => isFull(member) && (member.state === "alive" || member.state === "suspect"),
    );
    for (const { id, demoted } of running) if (demoted === true) this.#laggedAtMs.set(id, nowMs);
    for (const [id, atMs] of this.#laggedAtMs) if (nowMs - atMs > LAG_MEMORY_MS.end) this.#laggedAtMs.delete(id);
    const agesMs = running.flatMap(({ id }) => this.#laggedAtMs.get(id) ?? []).map((atMs) => nowMs - atMs);
    return agesMs.sort((left, right) => left - right)[Math.floor(running.length / 2)] ?? Number.POSITIVE_INFINITY;
  }
}
