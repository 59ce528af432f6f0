/**
 * Measures a current rate in bytes per millisecond. Progress arrives in steps, so the window starts at a step at least
 * `minMs` old. Without new reports, the window grows and the rate falls.
 */
export class RateWindow {
  readonly #minMs: number;
  #older: Sample;
  #newer: Sample;

  /** Starts measuring now. */
  constructor(nowMs: number, minMs: number, doneBytes = 0) {
    this.#minMs = minMs;
    this.#older = { atMs: nowMs, doneBytes };
    this.#newer = this.#older;
  }

  record(nowMs: number, doneBytes: number): void {
    if (doneBytes <= this.#newer.doneBytes || nowMs - this.#newer.atMs < this.#minMs) return;
    this.#older = this.#newer;
    this.#newer = { atMs: nowMs, doneBytes };
  }

  /** Returns the rate given the current total, or undefined while the window is too short. */
  rate(nowMs: number, doneBytes: number): number | undefined {
    const elapsedMs = nowMs - this.#older.atMs;
    return elapsedMs < this.#minMs ? undefined : (doneBytes - this.#older.doneBytes) / elapsedMs;
  }
}

interface Sample {
  readonly atMs: number;
  readonly doneBytes: number;
}
