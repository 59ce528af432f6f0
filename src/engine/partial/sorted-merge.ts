/** Merges rows that are already in canonical order, in one pass and without a hash table. See assembly/merge-sorted.ts. */

import type { Batch } from "../batches/batch.js";
import { MERGE_OUTCOME, SORTED_MERGE } from "../kernels/kernel-constants.js";
import { BATCH_ROWS } from "../kernels/layout.js";
import type { GroupBucket } from "./group-bucket.js";
import { RowWindow, type TableInput, type TableLayout } from "./row-window.js";

/** Receives `count` merged rows in the kernels' memory, which are valid only during the call. Returns false to give up. */
export type TakeRows = (start: number, end: number, count: number) => boolean;

export const MAX_SORTED_INPUTS = 255;

/** The windows of all inputs should stay in the cache together, but each read costs a system call. */
const WINDOWS_BYTES = 1024 * 1024;
const MIN_WINDOW_BYTES = 32 * 1024;
const MAX_WINDOW_BYTES = 256 * 1024;
const OUTPUT_BYTES = 120 * 1024;

type Field = Exclude<keyof typeof SORTED_MERGE, "sizeBytes">;

const STATE_BYTES = 64;
const NODE_BYTES = 8;
const CURSOR = { row: 0, end: 4, isLast: 8, sizeBytes: 16 } as const;

export class SortedMerge {
  readonly #table: TableLayout;
  readonly #batch: Batch;
  readonly #windows: readonly RowWindow[];
  readonly #leaves: number;
  readonly #windowBytes: number;
  #state = 0;

  constructor(table: TableLayout, batch: Batch, inputs: readonly TableInput[]) {
    this.#table = table;
    this.#batch = batch;
    this.#windows = inputs.map((input) => new RowWindow(table, input));
    this.#leaves = 2 ** Math.ceil(Math.log2(Math.max(2, inputs.length)));
    this.#windowBytes = Math.max(MIN_WINDOW_BYTES, Math.min(MAX_WINDOW_BYTES, WINDOWS_BYTES / this.#leaves));
  }

  /**
   * Passes the groups of a hash bucket to `take`, in order. Returns false if it gave up, in which case a hash table must do the
   * merge: there are too many inputs, a row does not fit in a window, or rows are out of order. Even valid rows can be, if
   * their hashes share the top 56 bits. Throws a `PartialError` for an invalid row.
   */
  run(share: GroupBucket, take: TakeRows): boolean {
    if (this.#windows.length > MAX_SORTED_INPUTS) return false;
    const { memory } = this.#table.kernels;
    // The last row of the output may be as large as a window.
    const region = memory.allocate(this.#windowAt(this.#leaves + 1) - this.#state + OUTPUT_BYTES);
    this.#state = region.address;
    try {
      return this.#begin(share) && this.#merge(take);
    } finally {
      memory.release(region);
    }
  }

  #cursorAt(input: number): number {
    return this.#state + STATE_BYTES + this.#leaves * NODE_BYTES + input * CURSOR.sizeBytes;
  }

  /** The output follows the last window. */
  #windowAt(input: number): number {
    return this.#cursorAt(this.#leaves) + input * this.#windowBytes;
  }

  #begin({ index: bucket, of: bucketCount }: GroupBucket): boolean {
    const [leaves, top] = [this.#leaves, this.#windowAt(this.#leaves)];
    const { groups, sources } = this.#batch;
    this.#set({ leaves, tree: this.#state + STATE_BYTES, cursors: this.#cursorAt(0), groups, sources });
    this.#set({ top, limit: top + OUTPUT_BYTES, last: 0, rows: 0, bucket, bucketCount });
    for (let input = 0; input < leaves; input += 1) if (!this.#refill(input)) return false;
    this.#table.kernels.call.beginSortedMerge(this.#state);
    return true;
  }

  #merge(take: TakeRows): boolean {
    const { kernels, groups: table, schema } = this.#table;
    const { groups, sources } = this.#batch;
    const output = this.#windowAt(this.#leaves);
    for (;;) {
      const outcome = kernels.call.mergeSorted(table.address, this.#state, BATCH_ROWS);
      if (outcome === MERGE_OUTCOME.unordered) return false;
      const pairs = this.#get("pairs");
      for (const { aggregate, offset } of schema.accumulators)
        aggregate.mergeKernel(kernels.call)(groups, sources, pairs, offset);
      if (outcome >= 0) {
        if (!this.#refill(outcome)) return false;
        continue;
      }
      const [top, last, rows] = [this.#get("top"), this.#get("last"), this.#get("rows")];
      if (outcome === MERGE_OUTCOME.done) return rows === 0 || take(output, top, rows);
      if (rows === 1 && top > output + OUTPUT_BYTES) return false;
      if (rows === 1) continue;
      // Another input may still add to the last row.
      if (!take(output, last, rows - 1)) return false;
      kernels.memory.bytes.copyWithin(output, last, top);
      this.#set({ last: output, top: output + top - last, rows: 1 });
    }
  }

  /** Returns false if the input's next row does not fit. A leaf without an input has ended. */
  #refill(input: number): boolean {
    const window = this.#windows[input];
    const { start = 0, end = 0 } = window?.read({ address: this.#windowAt(input), sizeBytes: this.#windowBytes }) ?? {};
    const isLast = window?.isAtEnd ?? true;
    const [{ view }, cursor] = [this.#table.kernels.memory, this.#cursorAt(input)];
    view.setUint32(cursor + CURSOR.row, start, true);
    view.setUint32(cursor + CURSOR.end, end, true);
    view.setUint32(cursor + CURSOR.isLast, Number(isLast), true);
    return isLast || end > start;
  }

  #get(field: Field): number {
    return this.#table.kernels.memory.view.getUint32(this.#state + SORTED_MERGE[field], true);
  }

  #set(values: Partial<Record<Field, number>>): void {
    const { view } = this.#table.kernels.memory;
    for (const [field, value] of Object.entries(values)) {
      view.setUint32(this.#state + SORTED_MERGE[field as Field], value, true);
    }
  }
}
