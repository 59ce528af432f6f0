/**
 * Merges external rows into a table: copies them into this thread's memory, looks up their keys, and merges each
 * aggregate.
 */

import type { Batch } from "../batches/batch.js";
import { PartialError } from "../errors/partial-error.js";
import type { GroupTable } from "../kernels/group-table.js";
import type { Kernels } from "../kernels/kernels.js";
import { BATCH_ROWS, LOAD_SLACK_BYTES, ROW } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import { ALL_GROUPS, type GroupBucket } from "./group-bucket.js";
import { PartitionBucket } from "./partition-bucket.js";
import type { RowSchema } from "./row-schema.js";
import { type RowSource, sourceOf } from "./row-source.js";
import { RowWindow, type TableInput, wrongRow, wrongRowCount } from "./row-window.js";
import type { GroupKeyArguments, SideRowGroups } from "./side-row-groups.js";

const COPY_BYTES = 512 * 1024;

export class RowMerger {
  readonly #kernels: Kernels;
  readonly #table: GroupTable;
  readonly #schema: RowSchema;
  readonly #batch: Batch;
  readonly #sideRows: SideRowGroups | undefined;
  #copied: Region;
  /** The hash bucket of the most recent merge. */
  #share = ALL_GROUPS;
  #partitions: PartitionBucket | undefined;

  /** `sideRows` is set for a side table, whose rows are ordered and bucketed by their group. */
  constructor(kernels: Kernels, table: GroupTable, schema: RowSchema, batch: Batch, sideRows?: SideRowGroups) {
    this.#sideRows = sideRows;
    this.#kernels = kernels;
    this.#table = table;
    this.#schema = schema;
    this.#batch = batch;
    this.#copied = kernels.memory.allocate(COPY_BYTES);
  }

  /**
   * Merges the rows that are in a hash bucket and returns their count. The rows are not validated, because this process
   * produced them. Calls `onMerged` after each block.
   */
  mergeTrusted(rows: Uint8Array, onMerged?: () => void, share = ALL_GROUPS): number {
    return this.mergeFrom({ rows: sourceOf(rows) }, onMerged, share);
  }

  /** Like {@link mergeTrusted}, for rows that are not in memory. Throws a {@link PartialError} if a packed row is invalid. */
  mergeFrom(input: TableInput, onMerged?: () => void, share = ALL_GROUPS): number {
    const window = new RowWindow({ kernels: this.#kernels, groups: this.#table, schema: this.#schema }, input);
    let merged = 0;
    do {
      const { start, end } = window.read(this.#copied);
      if (end > start) {
        merged += this.#merge(start, end, share);
        onMerged?.();
      } else if (!window.isAtEnd) {
        this.#copied = this.#kernels.memory.allocate(this.#copied.sizeBytes * 2);
      }
    } while (!window.isAtEnd);
    return merged;
  }

  /**
   * Validates every row in one table of a partial, without merging. Throws a {@link PartialError} if a row is invalid.
   */
  check(rows: RowSource, rowCount: number): void {
    let offset = 0;
    let counted = 0;
    // Each copy starts with the last row of the previous one, so that the order is also checked across copies.
    let previousOffset = -1;
    while (offset < rows.length) {
      const from = previousOffset < 0 ? offset : previousOffset;
      const { address, length } = this.#copy(rows, from);
      const { last, end, count } = this.#checkCopy(address, address + length, previousOffset >= 0);
      const checkedTo = from + (end - address);
      if (checkedTo === offset) {
        const isWhole = from + length === rows.length;
        if (isWhole || this.#isWrong(end, address + length)) throw wrongRow(offset);
        this.#enlarge(rows, from, length);
        continue;
      }
      counted += count;
      previousOffset = from + (last - address);
      offset = checkedTo;
    }
    if (counted !== rowCount) throw wrongRowCount(counted, rowCount);
  }

  /** Validates the rows in [start, end). If `isFirstKnown`, the first row has already been validated. */
  #checkCopy(start: number, end: number, isFirstKnown: boolean): { last: number; end: number; count: number } {
    const { call, memory } = this.#kernels;
    const { fixedKeys, stringKeys } = this.#schema;
    const isOrdered = this.#sideRows === undefined ? 1 : 0;
    const checkedTo = call.checkRows(this.#table.address, isOrdered, start, end, fixedKeys, stringKeys) >>> 0;
    const groupKeys = this.#groupKeys();
    if (groupKeys !== undefined && call.areSideRowsSorted(this.#table.address, start, checkedTo, ...groupKeys) === 0) {
      throw new PartialError("malformed", "A partial's side-table rows are not in group order; run the query again");
    }
    let count = isFirstKnown ? -1 : 0;
    let last = start;
    for (let row = start; row < checkedTo; count += 1) {
      last = row;
      row += this.#table.rowBytes(memory.view.getUint32(row + ROW.keyLength, true));
    }
    return { last, end: checkedTo, count };
  }

  /** Whether a rejected row fits in the copy, which means that it is invalid rather than truncated. */
  #isWrong(row: number, end: number): boolean {
    if (end - row < ROW.accumulators) return false;
    return row + this.#table.rowBytes(this.#kernels.memory.view.getUint32(row + ROW.keyLength, true)) <= end;
  }

  #copy(rows: RowSource, offset: number): { readonly address: number; readonly length: number } {
    const { address, sizeBytes } = this.#copied;
    const length = Math.min(rows.length - offset, sizeBytes - LOAD_SLACK_BYTES);
    rows.copyTo(this.#kernels.memory.bytes.subarray(address, address + length), offset);
    return { address, length };
  }

  /** Doubles the copy buffer after a row did not fit. */
  #enlarge(rows: RowSource, offset: number, length: number): void {
    if (offset + length === rows.length) throw wrongRow(offset);
    this.#copied = this.#kernels.memory.allocate(this.#copied.sizeBytes * 2);
  }

  #merge(from: number, end: number, share: GroupBucket): number {
    const { call } = this.#kernels;
    const { probe, sources, groups } = this.#batch;
    const table = this.#table;
    // With a single bucket, every side-table row belongs to it, so the group keys are not needed.
    const groupKeys = share.of === 1 ? undefined : this.#groupKeys();
    const partitions = this.#partitionsOf(share);
    const { index, of } = partitions === undefined ? share : ALL_GROUPS;
    let merged = 0;
    for (let row = from; row < end; row = table.probedTo) {
      const rows = [table.address, probe, sources, row, end, BATCH_ROWS, index, of] as const;
      const probed = groupKeys === undefined ? call.probeRows(...rows) : call.probeSideRows(...rows, ...groupKeys);
      const count = partitions?.keepProbed(probe, sources, probed) ?? probed;
      table.lookup(probe, count);
      for (const { aggregate, offset } of this.#schema.accumulators) {
        aggregate.mergeKernel(call)(groups, sources, count, offset);
      }
      merged += count;
    }
    return merged;
  }

  /** Returns undefined if the bucket is defined by group hash rather than by partition. */
  #partitionsOf(share: GroupBucket): PartitionBucket | undefined {
    if (share !== this.#share) this.#partitions = PartitionBucket.of(this.#kernels, this.#schema, this.#table, share);
    this.#share = share;
    return this.#partitions;
  }

  /**
   * Returns the arguments that `probeSideRows` needs to extract a row's group key, or undefined for the group table.
   */
  #groupKeys(): GroupKeyArguments | undefined {
    return this.#sideRows?.keysWithin(this.#copied.sizeBytes);
  }
}
