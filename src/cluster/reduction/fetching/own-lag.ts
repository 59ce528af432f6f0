/**
 * Makes a node that lags more patient, as Lifeguard does for probes. Its peers only seem silent if it reads their reports late,
 * and in an overloaded cluster every repeated request adds to the load.
 */

import type { Protocol } from "../../protocol.js";

/** A request and its report wait for several turns of the event loops at both ends. */
const PATIENCE_PER_LAG = 10;
const WINDOW_MS = 10_000;

export class OwnLag {
  readonly #protocol: Protocol;
  /** The largest recent lag. */
  #peak = { lagMs: 0, atMs: Number.NEGATIVE_INFINITY };

  constructor(protocol: Protocol) {
    this.#protocol = protocol;
  }

  record(nowMs: number, lagMs: number): void {
    const isPeak = lagMs >= this.#peak.lagMs || nowMs - this.#peak.atMs >= WINDOW_MS / 2;
    if (lagMs >= this.#protocol.lagMs && isPeak) this.#peak = { lagMs, atMs: nowMs };
  }

  /** Returns the time to add to the timeouts of pulls. It is 0 on a healthy node. */
  patienceMs(nowMs: number): number {
    const { lagMs, atMs } = this.#peak;
    return nowMs - atMs < WINDOW_MS ? Math.min(this.#protocol.pullStallMs, PATIENCE_PER_LAG * lagMs) : 0;
  }
}
