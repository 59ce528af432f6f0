/**
 * Schedules checks that the files of a long scan still match the manifest, so that a slow node does not keep reading a
 * truncated file.
 */

import type { Clock } from "../../ports/clock.js";

/** Delay before the first check. It doubles after each one. */
const FIRST_CHECK_MS = 1000;

export class FileCheckSchedule {
  readonly #clock: Clock;
  #delayMs = FIRST_CHECK_MS;
  #nextAtMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#nextAtMs = clock.nowMs() + this.#delayMs;
  }

  /** Returns true if a check is due. Call it as the scan progresses. */
  isDue(): boolean {
    const nowMs = this.#clock.nowMs();
    if (nowMs < this.#nextAtMs) return false;
    this.#delayMs *= 2;
    this.#nextAtMs = nowMs + this.#delayMs;
    return true;
  }
}
