/**
 * Lets the threads of a scan stop early once the first rows in input order are known. When a prefix of the chunks
 * contains enough rows, no later chunk can contribute to the result. This affects how many lines are read, but not
 * which rows are returned.
 */

import { inputOrderLimit, type MapPlan } from "../engine/plan.js";

/**
 * Layout: the index of the last chunk needed, then one slot per chunk that holds 0 until it is done and 1 + its row
 * count afterward.
 */
const LAST_CHUNK = 0;
const FIRST_COUNT = 1;
const MAX_COUNT = 2 ** 31 - 2;

/** See `quotaOf`. */
export class RowQuota {
  readonly #limit: number;
  readonly #shared: Int32Array;

  /** `shared` comes from {@link makeQuota} and is the same array in all threads. */
  constructor(limit: number, shared: Int32Array) {
    this.#limit = limit;
    this.#shared = shared;
  }

  /** Whether the scan of a chunk that has produced `rows` so far can stop. */
  isEnough(chunk: number, rows: number): boolean {
    return rows >= this.#limit || this.isBeyond(chunk);
  }

  isBeyond(chunk: number): boolean {
    return chunk > Atomics.load(this.#shared, LAST_CHUNK);
  }

  /** Records the row count of a finished chunk. */
  note(chunk: number, rows: number): void {
    Atomics.store(this.#shared, FIRST_COUNT + chunk, 1 + Math.min(rows, MAX_COUNT));
    let total = 0;
    for (let index = 0; FIRST_COUNT + index < this.#shared.length; index += 1) {
      const noted = Atomics.load(this.#shared, FIRST_COUNT + index);
      if (noted === 0) return;
      total += noted - 1;
      if (total >= this.#limit) {
        Atomics.store(this.#shared, LAST_CHUNK, index);
        return;
      }
    }
  }
}

/** Returns the quota for a plan whose scan may stop early, or undefined for other plans. */
export function quotaOf(map: MapPlan, shared: Int32Array): RowQuota | undefined {
  const limit = inputOrderLimit(map);
  return limit === undefined ? undefined : new RowQuota(limit, shared);
}

/** Allocates the shared memory for a quota. */
export function makeQuota(chunks: number): Int32Array {
  const shared = new Int32Array(new SharedArrayBuffer((FIRST_COUNT + chunks) * Int32Array.BYTES_PER_ELEMENT));
  shared[LAST_CHUNK] = chunks;
  return shared;
}
