/**
 * Measures a current rate in bytes per millisecond. Progress arrives in steps, so the window starts at a step at least
 * `minMs` old. Without new reports, the window grows and the rate falls.
 */
export class PaceWindow {
  readonly #leastMs: number;
  #older: Jump;
  #newer: Jump;

  /** Starts measuring now. */
  constructor(nowMs: number, leastMs: number, doneBytes = 0) {
    this.#leastMs = leastMs;
    this.#older = { atMs: nowMs, doneBytes };
    this.#newer = this.#older;
  }

  heard(nowMs: number, doneBytes: number): void {
    if (doneBytes <= this.#newer.doneBytes || nowMs - this.#newer.atMs < this.#leastMs) return;
    this.#older = this.#newer;
    this.#newer = { atMs: nowMs, doneBytes };
  }

  /** Returns the rate given the current total, or undefined while the window is too short. */
  pace(nowMs: number, doneBytes: number): number | undefined {
    const elapsedMs = nowMs - this.#older.atMs;
    return elapsedMs < this.#leastMs ? undefined : (doneBytes - this.#older.doneBytes) / elapsedMs;
  }
}

interface Jump {
  readonly atMs: number;
  readonly doneBytes: number;
}
