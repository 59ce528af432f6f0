/**
 * Holds the sorted rows of a window stage in the pages of assembly/windows/pages.ts. A page is filled when a function first
 * reads it, and freed once no function needs it. Pages that exceed the budget move to disk, so a partition can have any size.
 */

import { assert } from "../../base/assert.js";
import type { ReadColumn, SortedBatches } from "../batches/row-batches.js";
import { overflowError } from "../errors/scalar-error.js";
import { PAGE_FLAGS_AT, PAGE_ROWS } from "../kernels/kernel-constants.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { BATCH_TEXT_BYTES, OUTPUT_TYPE } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import { storeWords } from "../kernels/store-words.js";
import type { RowColumn, ValueType } from "../plan.js";
import type { MemoryBudget } from "../spill-space.js";

export { PAGE_ROWS } from "../kernels/kernel-constants.js";

const COLUMNS_AT = PAGE_FLAGS_AT + PAGE_ROWS;
const NULLS_AT = PAGE_ROWS * 8;
const COLUMN_BYTES = NULLS_AT + PAGE_ROWS;
const STARTS_PEERS = 1;
const STARTS_PARTITION = 3;
const MIN_RESIDENT_PAGES = 4;

export const widthOf = (type: ValueType): number => (type === "bool" ? 1 : 8);

/** Columns are identified by their indexes in the sorted rows. */
export interface PageLayout {
  readonly columns: readonly RowColumn[];
  /** The columns that pages hold, including those below. */
  readonly stored: readonly number[];
  readonly partition: readonly number[];
  /** Empty if no function depends on which rows are peers. */
  readonly order: readonly number[];
}

interface Page {
  readonly values: Region;
  texts: Region;
  textBytes: number;
}

export class RowPages {
  /** The table of page addresses. */
  readonly address: Address;
  readonly total: number;
  readonly #kernels: Kernels;
  readonly #budget: MemoryBudget;
  readonly #source: SortedBatches;
  readonly #layout: PageLayout;
  readonly #pageBytes: number;
  /** The `PagedColumn` of each stored column. */
  readonly #descriptors: ReadonlyMap<number, Address>;
  /** In the order in which they were loaded. */
  readonly #resident = new Map<number, Page>();
  readonly #spilled = new Map<number, { readonly position: number; readonly textBytes: number }>();
  #residentBytes = 0;
  #filledPages = 0;
  #freedPages = 0;

  constructor(kernels: Kernels, budget: MemoryBudget, source: SortedBatches, total: number, layout: PageLayout) {
    this.#kernels = kernels;
    this.#budget = budget;
    this.#source = source;
    this.#layout = layout;
    this.total = total;
    this.#pageBytes = COLUMNS_AT + layout.stored.length * COLUMN_BYTES;
    this.address = storeWords(kernels, [], Math.ceil(total / PAGE_ROWS) * 4);
    this.#descriptors = new Map(
      layout.stored.map((column) => {
        const words = [this.address, this.#offsetOf(column), OUTPUT_TYPE[this.typeOf(column)]];
        return [column, storeWords(kernels, words)];
      }),
    );
  }

  /** Returns the `PagedColumn` of a stored column, or 0 without one. */
  descriptorOf(column: number | undefined): Address {
    return this.#descriptors.get(column ?? -1) ?? 0;
  }

  typeOf(column: number): ValueType {
    return this.#layout.columns[column]?.type ?? "i64";
  }

  /** Returns rows of one page, for a column that is not a string. The views are valid until another page is loaded. */
  read(column: number, from: number, count: number): ReadColumn {
    const start = this.load(Math.floor(from / PAGE_ROWS)) + this.#offsetOf(column);
    const [first, width] = [from % PAGE_ROWS, widthOf(this.typeOf(column))];
    const { bytes } = this.#kernels.memory;
    return {
      values: bytes.subarray(start + first * width, start + (first + count) * width),
      nulls: bytes.subarray(start + NULLS_AT + first, start + NULLS_AT + first + count),
    };
  }

  /** Returns the address of a page. Throws a SpillError, or any error from computing the sorted rows. */
  load(index: number): Address {
    assert(index >= this.#freedPages, "a freed page is not needed again");
    while (this.#filledPages <= index) this.#fill();
    return (this.#resident.get(index) ?? this.#reload(index)).values.address;
  }

  /** Frees the pages before that of `row`. */
  freeBefore(row: number): void {
    for (; this.#freedPages < Math.floor(row / PAGE_ROWS); this.#freedPages += 1) {
      this.#remove(this.#freedPages);
      this.#spilled.delete(this.#freedPages);
    }
  }

  #offsetOf(column: number): number {
    return COLUMNS_AT + this.#layout.stored.indexOf(column) * COLUMN_BYTES;
  }

  #newPage(textBytes: number): Page {
    const { memory } = this.#kernels;
    return { values: memory.allocate(this.#pageBytes), texts: memory.enlarge(undefined, textBytes), textBytes };
  }

  #fill(): void {
    const { call, memory } = this.#kernels;
    const index = this.#filledPages;
    const from = index * PAGE_ROWS;
    const count = Math.min(PAGE_ROWS, this.total - from);
    const page = this.#newPage(0);
    for (let filled = 0; filled < count; ) filled += this.#append(page, filled, count - filled);
    const flags = page.values.address + PAGE_FLAGS_AT;
    memory.bytes.fill(0, flags, flags + count);
    if (index === 0) memory.bytes[flags] = STARTS_PARTITION;
    this.#filledPages += 1;
    this.#add(index, page);
    for (const key of this.#layout.partition) call.markChanges(this.descriptorOf(key), STARTS_PARTITION, from, count);
    for (const key of this.#layout.order) call.markChanges(this.descriptorOf(key), STARTS_PEERS, from, count);
  }

  /** Copies the next batch of the sorted rows to a page that has `filled` rows. Returns the size of the batch. */
  #append(page: Page, filled: number, maxRows: number): number {
    const { memory } = this.#kernels;
    const { stored, columns } = this.#layout;
    const { rows } = this.#source.advance(stored, BATCH_TEXT_BYTES, maxRows);
    assert(rows > 0, "the sorted rows are as many as announced");
    for (const column of stored) {
      const { values, nulls, tooWide } = this.#source.column(column, page.textBytes);
      if (tooWide !== undefined) throw overflowError(tooWide, columns[column]?.name ?? "");
      const start = page.values.address + this.#offsetOf(column);
      memory.write(values, start + filled * widthOf(this.typeOf(column)));
      memory.write(nulls, start + NULLS_AT + filled);
    }
    const { texts } = this.#source;
    const previous = page.texts.address;
    page.texts = memory.enlarge(page.texts, page.textBytes + texts.length);
    if (page.texts.address !== previous)
      memory.bytes.copyWithin(page.texts.address, previous, previous + page.textBytes);
    memory.write(texts, page.texts.address + page.textBytes);
    page.textBytes += texts.length;
    return rows;
  }

  #reload(index: number): Page {
    const spilled = this.#spilled.get(index);
    assert(spilled !== undefined, "a page is in memory or on disk");
    const { space } = this.#budget;
    const page = this.#newPage(spilled.textBytes);
    const [values, texts] = this.#bytesOf(page);
    space.read(space.handle, values, spilled.position);
    space.read(space.handle, texts, spilled.position + values.length);
    this.#add(index, page);
    return page;
  }

  #bytesOf({ values, texts, textBytes }: Page): readonly [values: Uint8Array, texts: Uint8Array] {
    const { bytes } = this.#kernels.memory;
    return [
      bytes.subarray(values.address, values.address + this.#pageBytes),
      bytes.subarray(texts.address, texts.address + textBytes),
    ];
  }

  /** Makes a page available to the kernels, and evicts the oldest pages that exceed the budget. */
  #add(index: number, page: Page): void {
    const { view } = this.#kernels.memory;
    view.setUint32(page.values.address, page.texts.address, true);
    view.setUint32(this.address + index * 4, page.values.address, true);
    this.#resident.set(index, page);
    this.#residentBytes += this.#pageBytes + page.texts.sizeBytes;
    for (const [oldest, evicted] of this.#resident) {
      if (this.#residentBytes <= this.#budget.bytes || this.#resident.size <= MIN_RESIDENT_PAGES) return;
      if (!this.#spilled.has(oldest)) {
        const [position = 0] = this.#bytesOf(evicted).map((bytes) => this.#budget.space.append(bytes));
        this.#spilled.set(oldest, { position, textBytes: evicted.textBytes });
      }
      this.#remove(oldest);
    }
  }

  #remove(index: number): void {
    const { memory } = this.#kernels;
    const page = this.#resident.get(index);
    if (page === undefined) return;
    this.#resident.delete(index);
    this.#residentBytes -= this.#pageBytes + page.texts.sizeBytes;
    memory.view.setUint32(this.address + index * 4, 0, true);
    memory.release(page.values);
    memory.release(page.texts);
  }
}
