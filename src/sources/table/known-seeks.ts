/**
 * The latest seeks in a file that has only grown since. Records that were too old for one time are too old for a later one, so a
 * query that repeats with a sliding range reuses the offset, and reads a little more.
 */

import type { SeekResult } from "../sampling/seek-time.js";

const MAX_SEEKS = 4;
const MAX_LATER_MS = 60_000;
/** New lines may show that the file is not in time order. */
const MAX_GROWTH_BYTES = 256 * 1024;

export class KnownSeeks {
  #seeks: readonly { readonly sinceMs: number; readonly size: number; readonly result: SeekResult }[] = [];

  get(sinceMs: number, size: number): SeekResult | undefined {
    return this.#seeks.findLast(
      (seek) =>
        sinceMs >= seek.sinceMs &&
        sinceMs - seek.sinceMs <= MAX_LATER_MS &&
        size >= seek.size &&
        size - seek.size <= MAX_GROWTH_BYTES,
    )?.result;
  }

  /** Returns `result`. */
  add(sinceMs: number, size: number, result: SeekResult): SeekResult {
    this.#seeks = [...this.#seeks, { sinceMs, size, result }].slice(-MAX_SEEKS);
    return result;
  }
}
