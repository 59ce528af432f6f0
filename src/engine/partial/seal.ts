/** Writes a table's rows in canonical order, so that equal rows produce identical bytes. */

import { partitionPoint } from "../../base/binary-search.js";
import type { GroupTable } from "../kernels/group-table.js";
import type { Kernels } from "../kernels/kernels.js";
import { ROW, SORT_COUNTER_BYTES, SORT_ENTRY_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import type { GroupRow } from "./group-rows.js";
import { MARKED_BUCKETS } from "./row-marks.js";
import type { SideRowGroups } from "./side-row-groups.js";
import { longestBlockBytes } from "./side-row-groups.js";
import type { ListEntries } from "./spilled-table.js";

const GATHER_BYTES = 512 * 1024;
const PART_SHIFT = 32 - Math.log2(MARKED_BUCKETS);

/** Receives the next bytes, which are valid only during the call. */
export type Append = (bytes: Uint8Array) => void;

/** Like {@link Append}, for one or more rows whose groups are in hash bucket number `bucket` of {@link MARKED_BUCKETS}. */
export type AppendRows = (bytes: Uint8Array, bucket: number) => void;

/** Returns an {@link Append} that fills `target` from its start. */
export function fillFromStart(target: Uint8Array): Append {
  let offset = 0;
  return (bytes) => {
    target.set(bytes, offset);
    offset += bytes.length;
  };
}

/** Sorts and writes rows. Its working memory is reused across vertices. */
export class Sealer {
  readonly #kernels: Kernels;
  readonly #table: GroupTable;
  readonly #sideRows: SideRowGroups | undefined;
  readonly #counters: number;
  readonly #written: number;
  #entries: Region;
  #scratch: Region;
  #gathered: Region;

  /** `sideRows` is set for a side table, whose rows are ordered by group first. */
  constructor(kernels: Kernels, table: GroupTable, sideRows?: SideRowGroups) {
    this.#sideRows = sideRows;
    this.#kernels = kernels;
    this.#table = table;
    const { memory } = kernels;
    this.#counters = memory.allocate(SORT_COUNTER_BYTES).address;
    this.#written = memory.allocate(4).address;
    this.#entries = memory.allocate(SORT_ENTRY_BYTES);
    this.#scratch = memory.allocate(SORT_ENTRY_BYTES);
    this.#gathered = memory.allocate(GATHER_BYTES);
  }

  /** Passes all rows to `append` in order, in blocks that are each valid until the next. */
  appendRows(append: AppendRows): void {
    const { rowCount } = this.#table;
    this.#enlarge(rowCount);
    let top = this.#entries.address;
    const list = this.lister();
    for (const { start, end } of this.#table.blocks()) top = list(start, end, top);
    this.#writeListed(rowCount, append);
  }

  /** Returns a function that lists rows with their canonical sort keys. It is valid until the table changes. */
  lister(): ListEntries {
    const { call } = this.#kernels;
    const { address } = this.#table;
    if (this.#sideRows === undefined) return (start, end, entries) => call.listRows(address, start, end, entries) >>> 0;
    const groupKeys = this.#sideRows.keysWithin(longestBlockBytes(this.#table));
    return (start, end, entries) => call.listSideRows(address, start, end, entries, ...groupKeys) >>> 0;
  }

  /** Returns the total size of the rows at the given addresses. */
  bytesOf(chosen: readonly GroupRow[]): number {
    return chosen.reduce((sum, row) => sum + this.#table.bytesOfRow(row), 0);
  }

  /** Writes the rows at the given addresses to `rows`, which must be exactly large enough. */
  writeSelected(chosen: readonly GroupRow[], rows: Uint8Array): void {
    this.#enlarge(chosen.length);
    let top = this.#entries.address;
    const list = this.lister();
    for (const row of chosen) top = list(row, row + this.#table.bytesOfRow(row), top);
    this.#writeListed(chosen.length, fillFromStart(rows));
  }

  #writeListed(rowCount: number, append: AppendRows): void {
    const { call, memory } = this.#kernels;
    call.sortEntries(this.#table.address, this.#entries.address, rowCount, this.#scratch.address, this.#counters);
    let from = 0;
    for (let bucket = 0; bucket < MARKED_BUCKETS; bucket += 1) {
      const end = this.#endOfPart(bucket, from, rowCount);
      while (from < end) {
        const { address, sizeBytes } = this.#gathered;
        const [table, entries] = [this.#table.address, this.#entries.address];
        const next = call.gatherRows(table, entries, from, end, address, sizeBytes, this.#written);
        if (next === from) this.#gathered = memory.allocate(sizeBytes * 2);
        else append(memory.bytes.subarray(address, address + memory.view.getUint32(this.#written, true)), bucket);
        from = next;
      }
    }
  }

  /** Returns the index of the first sorted entry, at or after `from`, that is past the given bucket. */
  #endOfPart(part: number, from: number, count: number): number {
    const { view } = this.#kernels.memory;
    const partAt = (index: number): number =>
      view.getUint32(this.#entries.address + index * SORT_ENTRY_BYTES + ROW.hashHigh, true) >>> PART_SHIFT;
    return from + partitionPoint(count - from, (index) => partAt(from + index) <= part);
  }

  #enlarge(rowCount: number): void {
    const sizeBytes = Math.max(1, rowCount) * SORT_ENTRY_BYTES;
    this.#entries = this.#kernels.memory.enlarge(this.#entries, sizeBytes);
    this.#scratch = this.#kernels.memory.enlarge(this.#scratch, sizeBytes);
  }
}
