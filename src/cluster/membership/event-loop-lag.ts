/** Accumulates event loop lag in a leaky bucket. Sustained lag degrades a node; a single pause does not. */

import type { Protocol } from "../protocol.js";

/** Leak rate. A loop that lags less than half of the time stays healthy. */
const LEAK_RATE = 0.5;

/**
 * Maximum contribution of one pause, as a fraction of the threshold. With little CPU, one GC or large write can take
 * that long.
 */
const MAX_PAUSE_FRACTION = 0.75;

/**
 * Every member processes each change of the mark, so marks that flap can keep a large cluster overloaded. Above this many
 * members, recovery takes longer in proportion.
 */
const RECOVERY = { members: 8, maxStretch: 15 };

export class EventLoopLag {
  readonly #protocol: Protocol;
  #atMs = Number.NEGATIVE_INFINITY;
  /** Accumulated lag. */
  #lateMs = 0;

  constructor(protocol: Protocol) {
    this.#protocol = protocol;
  }

  /** Adds lag, and returns true if the node is now degraded. */
  add(nowMs: number, lateMs: number): boolean {
    const countedMs = Math.min(lateMs, MAX_PAUSE_FRACTION * this.#protocol.degradedLagMs);
    // The leak shrinks by the same factor as the pause. Otherwise, a series of long pauses would never add up.
    const leakedMs = this.#lateMs === 0 ? 0 : LEAK_RATE * (nowMs - this.#atMs) * (countedMs / lateMs);
    this.#lateMs = Math.max(0, this.#lateMs - leakedMs) + countedMs;
    this.#atMs = nowMs;
    return this.#lateMs >= this.#protocol.degradedLagMs;
  }

  /** Tests whether enough time has passed without lag for the node to recover. */
  hasRecovered(nowMs: number, members: number): boolean {
    const stretch = Math.min(RECOVERY.maxStretch, Math.max(1, members / RECOVERY.members));
    return nowMs - this.#atMs >= stretch * this.#protocol.demotionMs;
  }
}
