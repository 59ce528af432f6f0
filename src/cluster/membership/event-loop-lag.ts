/** Accumulates event loop lag in a leaky bucket. Sustained lag degrades a node; a single pause does not. */

import type { Protocol } from "../protocol.js";

/** Leak rate. A loop that lags less than half of the time stays healthy. */
const FORGIVEN_SHARE = 0.5;

/**
 * Maximum contribution of one pause, as a fraction of the threshold. With little CPU, one GC or large write can take
 * that long.
 */
const MAX_OF_ONE_PAUSE = 0.75;

export class EventLoopLag {
  readonly #protocol: Protocol;
  #atMs = Number.NEGATIVE_INFINITY;
  /** Accumulated lag. */
  #lateMs = 0;

  constructor(protocol: Protocol) {
    this.#protocol = protocol;
  }

  /** Adds lag, and returns true if the node is now degraded. */
  noted(nowMs: number, lateMs: number): boolean {
    const countedMs = Math.min(lateMs, MAX_OF_ONE_PAUSE * this.#protocol.illMs);
    this.#lateMs = Math.max(0, this.#lateMs - FORGIVEN_SHARE * (nowMs - this.#atMs)) + countedMs;
    this.#atMs = nowMs;
    return this.#lateMs >= this.#protocol.illMs;
  }

  /** Tests whether enough time has passed without lag for the node to recover. */
  isOver(nowMs: number): boolean {
    return nowMs - this.#atMs >= this.#protocol.demotionMs;
  }
}
