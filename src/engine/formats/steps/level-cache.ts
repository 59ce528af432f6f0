/** Memoizes `levelOfText` in kernel memory, so that JavaScript runs once per distinct token instead of once per row. */

import type { Batch } from "../../batches/batch.js";
import { LEVEL_CACHE_BYTES } from "../../kernels/kernel-constants.js";
import type { Address } from "../../kernels/kernel-exports.js";
import type { Level } from "../model/levels.js";

/** Half of the table's entries. A full cache is emptied. */
const MAX_TOKENS = 512;
/** Longer tokens are not cached. */
const MAX_TOKEN_BYTES = 64;

/** Returns the string span of a level. It is the same for every row, so a column of levels is interned. */
export const levelSpan = (batch: Batch, level: Level): bigint =>
  batch.shared(`level ${level}`, () => BigInt(batch.storeBytes(Buffer.from(level))) | (BigInt(level.length) << 32n));

export class LevelCache {
  readonly address: Address;
  readonly #batch: Batch;
  readonly #tokens: Address;
  #count = 0;

  constructor(batch: Batch) {
    const { memory, call } = batch.kernels;
    this.#batch = batch;
    this.address = memory.allocate(LEVEL_CACHE_BYTES).address;
    this.#tokens = memory.allocate(MAX_TOKENS * MAX_TOKEN_BYTES).address;
    call.clearMemory(this.address, LEVEL_CACHE_BYTES);
  }

  /** Caches the level of a token, and returns the level as a string span, or 0 for null. */
  add(token: Uint8Array, level: Level | null): bigint {
    const { memory, call } = this.#batch.kernels;
    const span = level === null ? 0n : levelSpan(this.#batch, level);
    if (token.length > MAX_TOKEN_BYTES) return span;
    if (this.#count === MAX_TOKENS) {
      call.clearMemory(this.address, LEVEL_CACHE_BYTES);
      this.#count = 0;
    }
    const copy = this.#tokens + this.#count * MAX_TOKEN_BYTES;
    this.#count += 1;
    memory.bytes.set(token, copy);
    call.cacheLevel(this.address, copy, token.length, span);
    return span;
  }
}
