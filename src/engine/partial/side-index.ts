/**
 * Finds a group's rows in a side table. The index lists all rows once, sorted by the address of their group's row and
 * then by value if it has a fixed width, so that each group's rows are contiguous. If few groups need only counts, the rows
 * are counted instead, and listed only on demand.
 */

import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { LOAD_SLACK_BYTES, SORT_ENTRY_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import { ALL_GROUPS, type GroupBucket } from "./group-bucket.js";
import type { GroupRow } from "./group-rows.js";
import { ListWriter } from "./list-writer.js";
import type { PartialTable } from "./partial-table.js";
import { longestBlockBytes } from "./side-row-groups.js";

const ENTRY_WORDS = SORT_ENTRY_BYTES / 4;
const ROW_WORD = 2;
const GROUP_WORD = 3;
/** See assembly/side-counts.ts. */
const COUNTER_BYTES = 8;
/** With more groups, the first ones are often sealed separately, which needs the list anyway. */
const MAX_COUNTED_GROUPS = 1024;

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

/** An aggregate that the kernels compute. `kind` is one of `SIDE_VALUE`, and `q` is a quantile from 0 to 1. */
interface SideValue {
  readonly kind: number;
  readonly q: number;
  readonly isDouble: boolean;
}

export class SideIndex {
  readonly side: PartialTable;
  readonly use: SideUse;
  readonly #kernels: Kernels;
  readonly #groups: PartialTable;
  #entries: Region;
  #scratch: Region;
  #key: Region;
  #counters: Region;
  #lists: ListWriter | undefined;
  #counterBits = 1;
  #bucket = ALL_GROUPS;
  #isListed = false;
  #hasCounts = false;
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
    this.#counters = memory.allocate(2 * COUNTER_BYTES);
  }

  /** Indexes the side table's current rows whose groups are in a hash bucket. */
  build(bucket: GroupBucket): void {
    this.#bucket = bucket;
    this.#isListed = false;
    this.#count = this.side.groups.rowCount;
    this.#hasCounts = this.use.isOnlyCounted && this.#groups.groups.rowCount <= MAX_COUNTED_GROUPS;
    if (!this.#hasCounts) this.#listRows();
    else if (!this.#isOfOneNumber) this.#countRows();
  }

  /** Returns the range of a group's side-table rows. If they are only counted, only its length is meaningful. */
  sideRowsOf(group: GroupRow): SideRowRange {
    if (!this.#hasCounts) return this.#rangeOf(group);
    if (this.#isOfOneNumber) return { start: 0, end: this.#count };
    return { start: 0, end: this.#kernels.call.sideCountOf(this.#counters.address, this.#counterBits, group) };
  }

  /** Returns the addresses of a group's side-table rows. */
  addressesOf(group: GroupRow): readonly Address[] {
    if (!this.#isListed) this.#listRows();
    const { start, end } = this.#rangeOf(group);
    return Array.from({ length: end - start }, (_, index) => this.rowAt(start + index));
  }

  /** Whether {@link readValues} can be called. */
  get hasValues(): boolean {
    return !this.#isOfOneNumber && !this.use.isCounted;
  }

  /** Writes an aggregate's value for the `count` group rows whose addresses are at `rows`. */
  readValues({ kind, q, isDouble }: SideValue, rows: Address, count: number, values: Address, nulls: Address): void {
    const { call } = this.#kernels;
    if (this.#hasCounts) call.readSideCounts(this.#counters.address, this.#counterBits, rows, count, values, nulls);
    else call.readSideValues(this.#entries.address, this.#count, kind, q, Number(isDouble), rows, count, values, nulls);
  }

  /** Like {@link readValues}. Writes the address of the side-table row that a rule of `BEST_SIDE_ROW` selects, or 0. */
  findBest(rule: number, rows: Address, count: number, found: Address): void {
    const { groups, schema } = this.side;
    const index = [groups.address, this.#entries.address, this.#count] as const;
    this.#kernels.call.findBestSideRows(...index, rule, schema.fixedKeys, schema.stringKeys, rows, count, found);
  }

  /** See `SideRows.listJson`. */
  listJson({ start, end }: SideRowRange, isQuoted: boolean): string | undefined {
    this.#lists ??= new ListWriter(this.side);
    return this.#lists.write(this.#entries.address + start * SORT_ENTRY_BYTES, end - start, isQuoted);
  }

  /** Returns the address of the side-table row at `index`. */
  rowAt(index: number): number {
    return this.#words[index * ENTRY_WORDS + ROW_WORD] ?? 0;
  }

  #countRows(): void {
    const { memory, call } = this.#kernels;
    const { groups: table } = this.side;
    this.#counterBits = Math.ceil(Math.log2(8 * (1 + this.#groups.groups.rowCount)));
    const sizeBytes = 2 ** this.#counterBits * COUNTER_BYTES;
    this.#counters = memory.enlarge(this.#counters, sizeBytes);
    call.clearMemory(this.#counters.address, sizeBytes);
    // No row is smaller than its entry.
    this.#entries = memory.enlarge(this.#entries, longestBlockBytes(table));
    const entries = this.#entries.address;
    this.#linkBlocks((end) => {
      call.countLinkedEntries(this.#counters.address, this.#counterBits, entries, end);
      return entries;
    });
  }

  #listRows(): void {
    const { memory, call } = this.#kernels;
    const sizeBytes = this.side.groups.rowCount * SORT_ENTRY_BYTES;
    this.#entries = memory.enlarge(this.#entries, sizeBytes);
    this.#scratch = memory.enlarge(this.#scratch, sizeBytes);
    const entries = this.#entries.address;
    this.#count = (this.#linkBlocks((end) => end) - entries) / SORT_ENTRY_BYTES;
    const byValue = !this.#isText && !this.use.isOnlyCounted && this.use.isUnordered !== true;
    call.sortLinkedEntries(entries, this.#count, this.#scratch.address, Number(byValue));
    this.#words = new Uint32Array(memory.bytes.buffer, entries, this.#count * ENTRY_WORDS);
    this.#lastEnd = 0;
    this.#isListed = true;
  }

  /** Writes the entries of each block. `next` receives their end, and returns where to continue. Returns its last result. */
  #linkBlocks(next: (end: Address) => Address): Address {
    const { memory, call } = this.#kernels;
    const [groups, table, { index, of }] = [this.#groups.groups, this.side.groups, this.#bucket];
    this.#key = memory.enlarge(this.#key, longestBlockBytes(table) + LOAD_SLACK_BYTES);
    const { fixedKeys, stringKeys } = this.#groups.schema;
    const groupKeys = [fixedKeys, stringKeys, Number(this.#isText), this.#key.address] as const;
    let top = this.#entries.address;
    for (const { start, end } of table.blocks())
      top = next(call.linkEntries(groups.address, table.address, start, end, top, index, of, ...groupKeys) >>> 0);
    return top;
  }

  #rangeOf(group: GroupRow): SideRowRange {
    // Groups are usually read in storage order, so a range tends to start where the previous one ended.
    const isNext = this.#lastEnd < this.#count && this.#groupAt(this.#lastEnd) === group;
    const start = isNext ? this.#lastEnd : this.#firstFrom(group, 0, this.#count);
    let reach = 1;
    while (start + reach < this.#count && this.#groupAt(start + reach) === group) reach *= 2;
    this.#lastEnd = this.#firstFrom(group + 1, start + (reach >>> 1), Math.min(start + reach, this.#count));
    return { start, end: this.#lastEnd };
  }

  get #isText(): boolean {
    return this.side.schema.stringKeys > this.#groups.schema.stringKeys;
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
