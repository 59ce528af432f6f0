/** A token bucket. */

export class Allowance {
  readonly #burst: number;
  readonly #refillMs: number;
  /** When the bucket will be full again, on the monotonic clock. */
  #fullAtMs = 0;

  constructor({ burst, refillMs }: { readonly burst: number; readonly refillMs: number }) {
    this.#burst = burst;
    this.#refillMs = refillMs;
  }

  /** Returns false if no token is left. */
  take(nowMs: number): boolean {
    const fullAtMs = Math.max(nowMs, this.#fullAtMs) + this.#refillMs;
    if (fullAtMs - nowMs > this.#burst * this.#refillMs) return false;
    this.#fullAtMs = fullAtMs;
    return true;
  }
}
