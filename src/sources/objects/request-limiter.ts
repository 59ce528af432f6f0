/** Limits a thread's concurrent requests to one server. As in TCP, throttling halves the limit, and success raises it slowly. */
export class RequestLimiter {
  /** There is no limit until the server throttles. */
  #limit = Number.POSITIVE_INFINITY;
  #running = 0;
  /** Counts the reductions, so that requests that were sent together cause only one. */
  #round = 0;
  readonly #waiting: (() => void)[] = [];

  /** Waits for a free slot. The caller passes the result to {@link release}. */
  async acquire(): Promise<number> {
    if (this.#running + 1 <= this.#limit) this.#running += 1;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    return this.#round;
  }

  release(round: number, wasThrottled: boolean): void {
    if (!wasThrottled) this.#limit += 1 / this.#limit;
    else if (round === this.#round) {
      this.#round += 1;
      this.#limit = Math.max(1, Math.floor(this.#running / 2));
    }
    this.#running -= 1;
    while (this.#waiting.length > 0 && this.#running + 1 <= this.#limit) {
      this.#running += 1;
      this.#waiting.shift()?.();
    }
  }
}
