/** Divides one `--memory` budget among the requests that run at the same time. */

import { assert } from "../base/assert.js";

const MIN_SHARE_BYTES = 128 * 2 ** 20;

export interface Share {
  readonly bytes: number;
  release(): void;
}

export class MemoryShares {
  /** The number of requests that can run at the same time. */
  readonly count: number;
  /** In bytes, largest first. */
  readonly #free: number[];

  /** One share is half of the budget, so that a request that runs alone gets that much. */
  constructor(budgetBytes: number, maxShares: number) {
    const small = Math.min(maxShares - 1, Math.floor(budgetBytes / 2 / MIN_SHARE_BYTES));
    const half = Math.floor(budgetBytes / 2);
    this.#free = small === 0 ? [budgetBytes] : [half, ...Array.from({ length: small }, () => Math.floor(half / small))];
    this.count = this.#free.length;
  }

  /** Returns the largest free share. There must be one. */
  take(): Share {
    const bytes = this.#free.shift();
    assert(bytes !== undefined, "a request that has a slot gets a share");
    const release = (): void => {
      this.#free.push(bytes);
      this.#free.sort((left, right) => right - left);
    };
    return { bytes, release };
  }
}
