/** Reads lists of groups as column batches. */

import { assert } from "../../base/assert.js";
import type { Value } from "../../job/result.js";
import type { ReadColumn, SortedBatches } from "../batches/row-batches.js";
import type { GroupTable } from "../kernels/group-table.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { GroupColumns } from "./group-columns.js";
import type { BatchColumn, BatchColumns, GroupColumn, GroupRowList } from "./group-rows.js";
import type { PartialSchema } from "./partial-schema.js";
import type { SideIndex } from "./side-index.js";

/** Yields arrays of at most a batch of row addresses. The rows are valid until the next step. */
export type RowLists = Iterator<{ readonly rows: Address; readonly count: number }>;

/** Rows per list of sorted rows. They are scattered, and more would leave the caches before all of their columns are read. */
export const LIST_ROWS = 1024;
/** Maximum UTF-8 size of one UTF-16 code unit. */
const MAX_CHARACTER_BYTES = 3;

/** Copies sorted rows to the kernels' memory, one list at a time. */
export function* listsOf({ call, memory }: Kernels, table: GroupTable, rows: GroupRowList): RowLists {
  const list = memory.allocate(LIST_ROWS * 4);
  const words = new Uint32Array(memory.bytes.buffer, list.address, LIST_ROWS);
  for (let from = 0; from < rows.length; from += LIST_ROWS) {
    const count = Math.min(LIST_ROWS, rows.length - from);
    for (let index = 0; index < count; index += 1) words[index] = rows[from + index] ?? 0;
    call.prefetchListedRows(table.address, list.address, count);
    yield { rows: list.address, count };
  }
  memory.release(list);
}

export class ListedRows implements SortedBatches {
  readonly #kernels: Kernels;
  readonly #groupColumns: GroupColumns;
  readonly #columns: BatchColumns;
  /** The columns that the kernels can read. */
  readonly #stored: readonly (GroupColumn | undefined)[];
  readonly #lists: RowLists;
  /** The values of the other columns in the current batch. A constant has only one. */
  readonly #computed = new Map<number, Value[]>();
  /** Points to the row addresses of the current batch. `#listed` is the number of addresses that remain from there. */
  #rows: Address = 0;
  #listed = 0;
  #count = 0;

  /** `sides` are the built indexes of the side tables. */
  constructor(
    kernels: Kernels,
    schema: PartialSchema,
    table: GroupTable,
    sides: readonly SideIndex[],
    columns: BatchColumns,
    lists: RowLists,
  ) {
    this.#kernels = kernels;
    this.#groupColumns = new GroupColumns(kernels, schema, table, sides);
    this.#columns = columns;
    this.#stored = columns.map((column) =>
      column?.stored !== undefined && GroupColumns.canRead(schema, column.stored, sides) ? column.stored : undefined,
    );
    this.#lists = lists;
  }

  advance(
    places: readonly number[],
    maxTextBytes: number,
    maxRows = Number.POSITIVE_INFINITY,
  ): { readonly rows: number; readonly textBytes: number } {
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
    const stored = places.flatMap((place) => this.#stored[place] ?? []);
    const others = places.filter((place) => this.#stored[place] === undefined);
    const storedLimit = others.length === 0 ? maxTextBytes : maxTextBytes / 2;
    const fitting = this.#groupColumns.fitTexts(stored, this.#rows, Math.min(this.#listed, maxRows), storedLimit);
    const computed = this.#compute(others, fitting.rows, maxTextBytes - storedLimit);
    const textBytes = fitting.textBytes + computed.textBytes;
    this.#groupColumns.reserveTexts(textBytes);
    this.#count = computed.rows;
    return { rows: this.#count, textBytes };
  }

  column(place: number, textsAt: Address): ReadColumn {
    const stored = this.#stored[place];
    if (stored !== undefined) return this.#groupColumns.read(stored, this.#rows, this.#count, textsAt);
    return this.#groupColumns.write(this.#columnAt(place).type, this.#computed.get(place) ?? [], this.#count, textsAt);
  }

  get texts(): Uint8Array {
    return this.#groupColumns.texts;
  }

  /** Computes columns for up to `count` rows, and stops once their strings may have `maxTextBytes`. */
  #compute(places: readonly number[], count: number, maxTextBytes: number): { rows: number; textBytes: number } {
    const addresses = new Uint32Array(this.#kernels.memory.bytes.buffer, this.#rows, count);
    let pending = places.map((place) => ({ place, column: this.#columnAt(place), values: [] as Value[] }));
    for (const { place, values } of pending) this.#computed.set(place, values);
    let textBytes = 0;
    for (let row = 0; row < count && pending.length > 0; row += 1) {
      if (textBytes > maxTextBytes) return { rows: row, textBytes };
      for (const { column, values } of pending) {
        const value = column.read(addresses[row] ?? 0);
        values.push(value);
        if (typeof value === "string") textBytes += value.length * MAX_CHARACTER_BYTES;
      }
      if (row === 0) pending = pending.filter(({ column }) => !column.isConstant);
    }
    return { rows: count, textBytes };
  }

  #columnAt(place: number): BatchColumn {
    const column = this.#columns[place];
    assert(column !== undefined, `column ${place} was declared as read`);
    return column;
  }
}
