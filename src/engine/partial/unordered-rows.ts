/** Reads all groups of a hash bucket as column batches, in storage order, without building a full list or sorting. */

import type { ReadColumn, RowBatches } from "../batches/row-batches.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import type { GroupBucket } from "./group-bucket.js";
import { GroupColumns } from "./group-columns.js";
import type { GroupColumn } from "./group-rows.js";
import type { PartialSchema } from "./partial-schema.js";
import type { PartialTable } from "./partial-table.js";
import type { SideIndex } from "./side-index.js";

export class UnorderedRows implements RowBatches {
  readonly #groupColumns: GroupColumns;
  /** Indexed by position in the row. Unused columns are undefined. */
  readonly #columns: readonly (GroupColumn | undefined)[];
  readonly #lists: Iterator<{ readonly rows: Address; readonly count: number }>;
  /** Points to the row addresses of the current batch. `#listed` is the number of addresses that remain from there. */
  #rows: Address = 0;
  #listed = 0;
  #count = 0;

  constructor(
    kernels: Kernels,
    schema: PartialSchema,
    table: PartialTable,
    sides: readonly SideIndex[],
    columns: readonly (GroupColumn | undefined)[],
    share: GroupBucket,
  ) {
    this.#groupColumns = new GroupColumns(kernels, schema, table.groups, sides);
    this.#columns = columns;
    this.#lists = table.lists(share);
  }

  advance(places: readonly number[], maxTextBytes: number): { readonly rows: number; readonly textBytes: number } {
    this.#rows += this.#count * 4;
    this.#listed -= this.#count;
    while (this.#listed === 0) {
      const next = this.#lists.next();
      if (next.done === true) {
        this.#groupColumns.release();
        return { rows: 0, textBytes: 0 };
      }
      this.#rows = next.value.rows;
      this.#listed = next.value.count;
    }
    const reads = places.map((place) => ({ column: this.#columnAt(place), rows: this.#rows }));
    const fitting = this.#groupColumns.fitTexts(reads, this.#listed, maxTextBytes);
    this.#count = fitting.rows;
    return fitting;
  }

  column(place: number, textsAt: Address): ReadColumn {
    return this.#groupColumns.read(this.#columnAt(place), this.#rows, this.#count, textsAt);
  }

  get texts(): Uint8Array {
    return this.#groupColumns.texts;
  }

  #columnAt(place: number): GroupColumn {
    const column = this.#columns[place];
    if (column === undefined) throw new RangeError(`column ${place} was declared as read`);
    return column;
  }
}
