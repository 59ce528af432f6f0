/**
 * Finds a group's rows in a side table. The index lists all rows once, sorted by the address of their group's row and
 * then by value if it has a fixed width, so that each group's rows are contiguous. If only counts are needed, the sort
 * by value is skipped, and a query without group keys needs no list at all.
 */

import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { LOAD_SLACK_BYTES, SORT_ENTRY_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import type { GroupBucket } from "./group-bucket.js";
import type { GroupRow } from "./group-rows.js";
import type { PartialTable } from "./partial-table.js";
import { longestBlockBytes } from "./side-row-groups.js";

const ENTRY_WORDS = SORT_ENTRY_BYTES / 4;
const ROW_WORD = 2;
const GROUP_WORD = 3;

/** A range of the sorted list of side-table rows. */
export interface SideRowRange {
  readonly start: number;
  readonly end: number;
}

/** Describes what a side table's rows hold and how they are used. */
export interface SideUse {
  /** Whether each row holds a count of values instead of a single value. */
  readonly isCounted: boolean;
  /** Whether only the number of rows per group is needed. */
  readonly isOnlyCounted: boolean;
  /** Whether the order of the rows is irrelevant, as for the registers of a sketch. */
  readonly isUnordered?: boolean;
}

export class SideIndex {
  readonly side: PartialTable;
  readonly use: SideUse;
  readonly #kernels: Kernels;
  readonly #groups: PartialTable;
  #entries: Region;
  #scratch: Region;
  #key: Region;
  #words: Uint32Array = new Uint32Array();
  #count = 0;
  /** The end of the most recently returned range. */
  #lastEnd = 0;

  /** The working memory is reused across vertices. */
  constructor(kernels: Kernels, groups: PartialTable, side: PartialTable, use: SideUse) {
    this.side = side;
    this.use = use;
    this.#kernels = kernels;
    this.#groups = groups;
    const { memory } = kernels;
    this.#entries = memory.allocate(SORT_ENTRY_BYTES);
    this.#scratch = memory.allocate(SORT_ENTRY_BYTES);
    this.#key = memory.allocate(LOAD_SLACK_BYTES);
  }

  /** Indexes the side table's current rows whose groups are in a hash bucket. */
  build({ index, of }: GroupBucket): void {
    const { memory, call } = this.#kernels;
    const { groups: table, schema } = this.side;
    this.#count = table.rowCount;
    this.#lastEnd = 0;
    if (this.#isOfOneNumber) return;
    const sizeBytes = this.#count * SORT_ENTRY_BYTES;
    this.#entries = memory.enlarge(this.#entries, sizeBytes);
    this.#scratch = memory.enlarge(this.#scratch, sizeBytes);
    this.#key = memory.enlarge(this.#key, longestBlockBytes(table) + LOAD_SLACK_BYTES);
    const entries = this.#entries.address;
    const { fixedKeys, stringKeys } = this.#groups.schema;
    const isText = schema.stringKeys > stringKeys;
    const groupKeys = [fixedKeys, stringKeys, Number(isText), this.#key.address] as const;
    let top = entries;
    for (const { start, end } of table.blocks()) {
      top =
        call.linkEntries(this.#groups.groups.address, table.address, start, end, top, index, of, ...groupKeys) >>> 0;
    }
    this.#count = (top - entries) / SORT_ENTRY_BYTES;
    const byValue = !isText && !this.use.isOnlyCounted && this.use.isUnordered !== true;
    call.sortLinkedEntries(entries, this.#count, this.#scratch.address, Number(byValue));
    this.#words = new Uint32Array(memory.bytes.buffer, entries, this.#count * ENTRY_WORDS);
  }

  /** Returns the range of a group's side-table rows. */
  sideRowsOf(group: GroupRow): SideRowRange {
    if (this.#isOfOneNumber) return { start: 0, end: this.#count };
    // Groups are usually read in storage order, so a range tends to start where the previous one ended.
    const isNext = this.#lastEnd < this.#count && this.#groupAt(this.#lastEnd) === group;
    const start = isNext ? this.#lastEnd : this.#firstFrom(group, 0, this.#count);
    let reach = 1;
    while (start + reach < this.#count && this.#groupAt(start + reach) === group) reach *= 2;
    this.#lastEnd = this.#firstFrom(group + 1, start + (reach >>> 1), Math.min(start + reach, this.#count));
    return { start, end: this.#lastEnd };
  }

  /** The list for `readSideValues`. Undefined if there is none, or if its rows do not stand for single values. */
  get entries(): { readonly address: Address; readonly count: number } | undefined {
    return this.#isOfOneNumber || this.use.isCounted
      ? undefined
      : { address: this.#entries.address, count: this.#count };
  }

  /** Returns the address of the side-table row at `index`. */
  rowAt(index: number): number {
    return this.#words[index * ENTRY_WORDS + ROW_WORD] ?? 0;
  }

  /** Whether there is a single group and only its count is needed. */
  get #isOfOneNumber(): boolean {
    return this.use.isOnlyCounted && this.#groups.schema.keys.length === 0;
  }

  #groupAt(index: number): GroupRow {
    return this.#words[index * ENTRY_WORDS + GROUP_WORD] ?? 0;
  }

  /** Returns the first entry in [from, end) whose group address is at least `group`, or `end`. */
  #firstFrom(group: number, from: number, end: number): number {
    let low = from;
    let high = end;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#groupAt(middle) < group) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
