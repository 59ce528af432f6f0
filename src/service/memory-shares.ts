/** Divides one `--memory` budget among the requests that run at the same time. The others wait for their turn. */

const MIN_SHARE_BYTES = 128 * 2 ** 20;

export interface Share {
  readonly bytes: number;
  /** Passes the share on to the request that has waited longest. */
  release(): void;
}

export class MemoryShares {
  /** In bytes. */
  readonly #free: number[];
  readonly #waiting = new Set<(bytes: number) => void>();

  /** One share is half of the budget, so that a request that runs alone gets that much. */
  constructor(budgetBytes: number, maxShares: number) {
    const small = Math.min(maxShares - 1, Math.floor(budgetBytes / 2 / MIN_SHARE_BYTES));
    const half = Math.floor(budgetBytes / 2);
    this.#free = small === 0 ? [budgetBytes] : [half, ...Array.from({ length: small }, () => Math.floor(half / small))];
  }

  get waiting(): number {
    return this.#waiting.size;
  }

  /** Resolves to the largest free share. Rejects with the reason of `signal` if that is aborted first. */
  async take(signal: AbortSignal): Promise<Share> {
    signal.throwIfAborted();
    const bytes = this.#free.shift() ?? (await this.#wait(signal));
    return { bytes, release: () => this.#release(bytes) };
  }

  #wait(signal: AbortSignal): Promise<number> {
    return new Promise((resolve, reject) => {
      const giveUp = (): void => {
        this.#waiting.delete(grant);
        reject(signal.reason);
      };
      const grant = (bytes: number): void => {
        signal.removeEventListener("abort", giveUp);
        resolve(bytes);
      };
      signal.addEventListener("abort", giveUp, { once: true });
      this.#waiting.add(grant);
    });
  }

  #release(bytes: number): void {
    const [next] = this.#waiting;
    if (next === undefined) {
      this.#free.push(bytes);
      this.#free.sort((left, right) => right - left);
      return;
    }
    this.#waiting.delete(next);
    next(bytes);
  }
}
