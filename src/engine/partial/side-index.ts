/**
 * Finds a group's rows in a side table. The index lists all rows once, sorted by the address of their group's row and
 * then by value if it has a fixed width, so that each group's rows are contiguous. If only counts are needed, the sort
 * by value is skipped, and a query without group keys needs no list at all.
 */

import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { LOAD_SLACK_BYTES, SORT_COUNTER_BYTES, SORT_ENTRY_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import type { GroupRow } from "./group-rows.js";
import type { PartialTable } from "./partial-table.js";
import type { RowSchema } from "./row-schema.js";
import { longestBlockBytes } from "./side-row-groups.js";

/** Number of 11-bit radix digits in an i64 and in an address, rounded up to an even number. */
const VALUE_DIGITS = 6;
const ADDRESS_DIGITS = 4;
const ENTRY_WORDS = SORT_ENTRY_BYTES / 4;
const ROW_WORD = 2;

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
  readonly #counters: Address;
  #entries: Region;
  #scratch: Region;
  #key: Region;
  #words: Uint32Array = new Uint32Array();
  #count = 0;

  /** The working memory is reused across vertices. */
  constructor(kernels: Kernels, groups: PartialTable, side: PartialTable, use: SideUse) {
    this.side = side;
    this.use = use;
    this.#kernels = kernels;
    this.#groups = groups;
    const { memory } = kernels;
    this.#counters = memory.allocate(SORT_COUNTER_BYTES).address;
    this.#entries = memory.allocate(SORT_ENTRY_BYTES);
    this.#scratch = memory.allocate(SORT_ENTRY_BYTES);
    this.#key = memory.allocate(LOAD_SLACK_BYTES);
  }

  /** Indexes the side table's current rows. */
  build(): void {
    const { memory, call } = this.#kernels;
    const { groups: table, schema } = this.side;
    this.#count = table.rowCount;
    if (this.#isOfOneNumber) return;
    const sizeBytes = this.#count * SORT_ENTRY_BYTES;
    this.#entries = memory.enlarge(this.#entries, sizeBytes);
    this.#scratch = memory.enlarge(this.#scratch, sizeBytes);
    this.#key = memory.enlarge(this.#key, longestBlockBytes(table) + LOAD_SLACK_BYTES);
    const [entries, scratch] = [this.#entries.address, this.#scratch.address];
    const { fixedKeys, stringKeys } = this.#groups.schema;
    const isText = schema.stringKeys > stringKeys ? 1 : 0;
    let top = entries;
    for (const { start, end } of table.blocks()) {
      top = call.listSideRowsByValue(table.address, start, end, valueOffset(schema, isText), top) >>> 0;
    }
    // The rows are still in memory order, which saves a cache miss for each.
    const groups = this.#groups.groups.address;
    call.linkEntries(groups, table.address, entries, this.#count, fixedKeys, stringKeys, isText, this.#key.address);
    if (isText === 0 && !this.use.isOnlyCounted && this.use.isUnordered !== true) {
      call.sortByOrder(entries, this.#count, scratch, this.#counters, VALUE_DIGITS);
    }
    call.orderByGroup(entries, this.#count);
    call.sortByOrder(entries, this.#count, scratch, this.#counters, ADDRESS_DIGITS);
    this.#words = new Uint32Array(memory.bytes.buffer, entries, this.#count * ENTRY_WORDS);
  }

  /** Returns the range of a group's side-table rows. */
  sideRowsOf(group: GroupRow): SideRowRange {
    if (this.#isOfOneNumber) return { start: 0, end: this.#count };
    return { start: this.#firstFrom(group), end: this.#firstFrom(group + 1) };
  }

  /** Returns the address of the side-table row at `index`. */
  rowAt(index: number): number {
    return this.#words[index * ENTRY_WORDS + ROW_WORD] ?? 0;
  }

  /** Whether there is a single group and only its count is needed. */
  get #isOfOneNumber(): boolean {
    return this.use.isOnlyCounted && this.#groups.schema.keys.length === 0;
  }

  /** Returns the first entry whose group address is at least `group`. */
  #firstFrom(group: number): number {
    let low = 0;
    let high = this.#count;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#words[middle * ENTRY_WORDS] ?? 0) < group) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/**
 * Returns the offset of a fixed-width value in the key bytes. For strings the offset is arbitrary, because they are not
 * sorted.
 */
const valueOffset = (schema: RowSchema, isText: number): number => (isText === 0 ? (schema.fixedKeys - 1) * 8 : 0);
