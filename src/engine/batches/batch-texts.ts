/** The string bytes of a batch that kernels read one column at a time. */

import type { Address } from "../kernels/kernel-exports.js";
import type { LinearMemory, Region } from "../kernels/linear-memory.js";

/** Halves a batch of `count` rows until its strings fit in `maxBytes`, or one row remains. */
export function fittingRows(
  count: number,
  maxBytes: number,
  bytesOf: (rows: number) => number,
): { readonly rows: number; readonly textBytes: number } {
  let rows = count;
  let textBytes = bytesOf(rows);
  while (textBytes > maxBytes && rows > 1) {
    rows = Math.ceil(rows / 2);
    textBytes = bytesOf(rows);
  }
  return { rows, textBytes };
}

export class BatchTexts {
  readonly #memory: LinearMemory;
  #region: Region | undefined;
  #length = 0;

  constructor(memory: LinearMemory) {
    this.#memory = memory;
  }

  /** The strings that were appended since {@link begin}. */
  get bytes(): Uint8Array {
    const start = this.#region?.address ?? 0;
    return this.#memory.bytes.subarray(start, start + this.#length);
  }

  /** Starts a batch whose strings have at most this size. */
  begin(maxBytes: number): void {
    this.#region = this.#memory.enlarge(this.#region, maxBytes);
    this.#length = 0;
  }

  /**
   * `write` stores strings at `target`, and returns the address after them. Their spans must be relative to `base`, which is where
   * they will be once the caller has copied {@link bytes} to `textsAt`.
   */
  append(textsAt: Address, write: (target: Address, base: Address) => Address): void {
    const target = (this.#region?.address ?? 0) + this.#length;
    this.#length += (write(target, textsAt + this.#length) >>> 0) - target;
  }
}
