/** Throttles writes of the member list to disk. */

export class PersistThrottle {
  readonly #pauseMs: number;
  #writtenAtMs = Number.NEGATIVE_INFINITY;
  #isDirty = false;

  /** `pauseMs` is the minimum time between writes, so that a flapping member does not cause constant disk I/O. */
  constructor(pauseMs: number) {
    this.#pauseMs = pauseMs;
  }

  changed(): void {
    this.#isDirty = true;
  }

  /** Lets the next write happen at once. */
  skipPause(): void {
    this.#writtenAtMs = Number.NEGATIVE_INFINITY;
  }

  /** Returns true if the list must be written now, and marks it as written. */
  isDue(nowMs: number): boolean {
    if (!this.#isDirty || nowMs - this.#writtenAtMs < this.#pauseMs) return false;
    this.#isDirty = false;
    this.#writtenAtMs = nowMs;
    return true;
  }
}
