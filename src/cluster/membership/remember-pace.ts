/** Throttles writes of the member list to disk. */

export class RememberPace {
  readonly #pauseMs: number;
  #writtenAtMs = Number.NEGATIVE_INFINITY;
  #isUnwritten = false;

  /** `pauseMs` is the minimum time between writes, so that a flapping member does not cause constant disk I/O. */
  constructor(pauseMs: number) {
    this.#pauseMs = pauseMs;
  }

  changed(): void {
    this.#isUnwritten = true;
  }

  /** Returns true if the list must be written now, and marks it as written. */
  isDue(nowMs: number): boolean {
    if (!this.#isUnwritten || nowMs - this.#writtenAtMs < this.#pauseMs) return false;
    this.#isUnwritten = false;
    this.#writtenAtMs = nowMs;
    return true;
  }
}
