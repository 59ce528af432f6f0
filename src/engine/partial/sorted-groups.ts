/** Groups spilled in sort order, as runs of finished rows that are read back block by block. */

import type { SortedBatches } from "../batches/row-batches.js";
import type { GroupTable } from "../kernels/group-table.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { ROW, SORT_ENTRY_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import type { SortKey } from "../plan.js";
import type { SpillHandle, SpillSpace } from "../spill-space.js";
import { FinishedReader, type FinishedSchema, finishedRow } from "./finished-rows.js";
import type { BatchColumns, GroupReader, GroupRow, GroupRowList } from "./group-rows.js";
import { storeOrder } from "./kernel-order.js";
import { ListedRows } from "./listed-rows.js";
import { mergedLists, type RowRange } from "./merged-lists.js";

/** Rows per write. */
const WRITTEN_ROWS = 4096;
const WRITTEN_BYTES = 512 * 1024;
/** Total read buffer size for all runs. Exceeded if there are very many runs. */
const READ_BYTES = 16 * 1024 * 1024;
const MIN_READ_BYTES = 16 * 1024;
const MAX_READ_BYTES = 1024 * 1024;
/** Index of the word that holds the row address in a sort entry. */
const ROW_WORD = 2;

/** The location of a sorted run in the spill space. */
interface StoredRun {
  readonly handle: SpillHandle;
  readonly position: number;
  readonly bytes: number;
}

export class SortedGroups {
  readonly #kernels: Kernels;
  readonly #space: SpillSpace;
  readonly #schema: FinishedSchema;
  /** The group table. Finished rows have the same header and accumulators as its rows. */
  readonly #groups: GroupTable;
  readonly #runs: StoredRun[] = [];
  #longestRowBytes = 0;
  #entries: Region | undefined;
  #written: Region | undefined;

  constructor(kernels: Kernels, space: SpillSpace, schema: FinishedSchema, groups: GroupTable) {
    this.#kernels = kernels;
    this.#space = space;
    this.#schema = schema;
    this.#groups = groups;
  }

  /** Spills groups as one run, in the order of `rows`. Throws a SpillError. */
  add(groups: GroupReader, rows: GroupRowList): void {
    if (rows.length === 0) return;
    const run = { position: -1, bytes: 0 };
    const append = (bytes: Uint8Array): void => {
      const position = this.#space.append(bytes);
      if (run.position < 0) run.position = position;
      run.bytes += bytes.length;
    };
    for (let from = 0; from < rows.length; from += WRITTEN_ROWS) {
      const part = rows.slice(from, from + WRITTEN_ROWS);
      if (this.#schema.listed.length === 0) this.#copyRows(part, append);
      else this.#composeRows(groups, part, append);
    }
    this.#runs.push({ ...run, handle: this.#space.handle });
  }

  /** Returns a reader for each run, and allocates their buffers. */
  open(): readonly RunReader[] {
    const { memory } = this.#kernels;
    const shareBytes = Math.floor(READ_BYTES / Math.max(1, this.#runs.length));
    const blockBytes = Math.min(MAX_READ_BYTES, Math.max(MIN_READ_BYTES, shareBytes));
    const sizeBytes = Math.max(blockBytes, this.#longestRowBytes);
    return this.#runs.map(
      (run) => new RunReader(this.#kernels, this.#space, this.#groups, run, memory.allocate(sizeBytes)),
    );
  }

  /** Returns a reader for the rows of all runs. Call this after `open`. */
  reader(): GroupReader {
    return new FinishedReader(this.#kernels, this.#schema);
  }

  /** Whether {@link batches} supports these keys. */
  hasBatches(sortKeys: readonly SortKey[]): boolean {
    const { partial, listed } = this.#schema;
    return listed.length === 0 && storeOrder(this.#kernels, partial, sortKeys) !== undefined;
  }

  /**
   * Merges the runs in the kernels, and returns columns of `length` rows after the first `offset`. Returns undefined if the
   * kernels cannot compare the rows, or if those have listed aggregates.
   */
  batches(
    readers: readonly RunReader[],
    sortKeys: readonly SortKey[],
    range: RowRange,
    columns: BatchColumns,
  ): SortedBatches | undefined {
    const { partial, listed } = this.#schema;
    const order = listed.length === 0 ? storeOrder(this.#kernels, partial, sortKeys) : undefined;
    if (order === undefined) return undefined;
    const lists = mergedLists(this.#kernels, this.#groups, order, readers, range);
    return new ListedRows(this.#kernels, partial, this.#groups, [], columns, lists);
  }

  /** Copies the rows unchanged, using the kernels. */
  #copyRows(rows: GroupRowList, append: (bytes: Uint8Array) => void): void {
    const { call, memory } = this.#kernels;
    this.#entries ??= memory.allocate(WRITTEN_ROWS * SORT_ENTRY_BYTES + 4);
    this.#written ??= memory.allocate(WRITTEN_BYTES);
    const { view } = memory;
    const entries = this.#entries.address;
    const written = entries + WRITTEN_ROWS * SORT_ENTRY_BYTES;
    rows.forEach((row, index) => {
      view.setUint32(entries + index * SORT_ENTRY_BYTES + ROW_WORD * 4, row, true);
      this.#note(this.#groups.rowBytes(view.getUint32(row + ROW.keyLength, true)));
    });
    let from = 0;
    while (from < rows.length) {
      const { address, sizeBytes } = this.#written;
      const next = call.gatherRows(this.#groups.address, entries, from, rows.length, address, sizeBytes, written) >>> 0;
      if (next === from) {
        this.#written = memory.allocate(this.#longestRowBytes);
        continue;
      }
      append(memory.bytes.subarray(address, address + memory.view.getUint32(written, true)));
      from = next;
    }
  }

  #composeRows(groups: GroupReader, rows: GroupRowList, append: (bytes: Uint8Array) => void): void {
    const composed = Array.from(rows, (row) => finishedRow(this.#kernels, this.#schema, groups, row));
    for (const { length } of composed) this.#note(length);
    append(Buffer.concat(composed));
  }

  #note(rowBytes: number): void {
    if (rowBytes > this.#longestRowBytes) this.#longestRowBytes = rowBytes;
  }
}

/** Reads a run block by block. The current row stays in memory until the reader advances. */
export class RunReader {
  readonly #kernels: Kernels;
  readonly #space: SpillSpace;
  readonly #groups: GroupTable;
  readonly #run: StoredRun;
  readonly #block: Region;
  #head: GroupRow | undefined;
  /** The address just past the last complete row in the block. */
  #end: Address = 0;
  /** Bytes of the run read up to `#end`. */
  #readBytes = 0;

  /** `block` must be large enough for the longest row. */
  constructor(kernels: Kernels, space: SpillSpace, groups: GroupTable, run: StoredRun, block: Region) {
    this.#kernels = kernels;
    this.#space = space;
    this.#groups = groups;
    this.#run = run;
    this.#block = block;
  }

  get head(): GroupRow | undefined {
    return this.#head;
  }

  /** The address after the last row in memory. */
  get blockEnd(): Address {
    return this.#end;
  }

  rewind(): void {
    this.#readBytes = 0;
    this.nextBlock();
  }

  advance(): void {
    if (this.#head === undefined) return;
    const next = this.#head + this.#groups.bytesOfRow(this.#head);
    if (next < this.#end) this.#head = next;
    else this.nextBlock();
  }

  /** Replaces the rows in memory with the following ones. */
  nextBlock(): void {
    const { call, memory } = this.#kernels;
    const { address, sizeBytes } = this.#block;
    const length = Math.min(sizeBytes, this.#run.bytes - this.#readBytes);
    if (length === 0) {
      this.#head = undefined;
      return;
    }
    const target = memory.bytes.subarray(address, address + length);
    this.#space.read(this.#run.handle, target, this.#run.position + this.#readBytes);
    this.#end = call.endOfWholeRows(this.#groups.address, address, address + length) >>> 0;
    this.#readBytes += this.#end - address;
    this.#head = address;
  }
}
