/**
 * Reads sorted groups as column batches for window functions: their values, the values of neighboring groups, their
 * positions, and running aggregates.
 */

import type { ReadColumn, RowBatches } from "../batches/row-batches.js";
import type { GroupTable } from "../kernels/group-table.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { FRAME, FRAME_END, FRAME_OPERATOR, OUTPUT_TYPE } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import { GroupColumns } from "./group-columns.js";
import type { FrameColumn, GroupRow, OrderedColumn, OrderedColumns } from "./group-rows.js";
import { storeOrder } from "./kernel-order.js";
import type { PartialSchema } from "./partial-schema.js";

/** Rows per step. They are scattered, and more would leave the caches before all of their columns are read. */
const STEP_ROWS = 1024;
/** Size of one array of numbers for a step, including a leading slot for the previous row. */
const NUMBERS_BYTES = (STEP_ROWS + 1) * 8;
const NUMBERED = { number: 0, rank: 1, group: 2 } as const;
const FARTHEST = 2 ** 31 - 1;

export class RowsInOrder implements RowBatches {
  readonly #kernels: Kernels;
  readonly #groupColumns: GroupColumns;
  readonly #table: Address;
  readonly #columns: OrderedColumns["columns"];
  readonly #partition: Address;
  readonly #order: Address;
  /** Points to the array of row addresses. */
  readonly #rows: Address;
  readonly #total: number;
  /** Three consecutive arrays, in the order of {@link NUMBERED}. */
  readonly #numbers: Address;
  readonly #noNulls: Address;
  /** For each distance, the addresses of the rows at that distance from the batch's rows. */
  readonly #aside = new Map<number, Address>();
  /** For each running aggregate, its `RunningFrame`, followed by the values and the null flags of a batch. */
  readonly #frames = new Map<FrameColumn, Address>();
  /** Freed after the last batch. */
  readonly #regions: Region[] = [];
  #from = 0;
  #count = 0;

  private constructor(
    kernels: Kernels,
    schema: PartialSchema,
    table: GroupTable,
    rows: readonly GroupRow[],
    { columns }: OrderedColumns,
    orders: { readonly partition: Address; readonly order: Address },
  ) {
    const { memory } = kernels;
    this.#kernels = kernels;
    this.#table = table.address;
    this.#columns = columns;
    this.#partition = orders.partition;
    this.#order = orders.order;
    this.#total = rows.length;
    const allocate = (sizeBytes: number): Address => {
      const region = memory.enlarge(undefined, sizeBytes);
      this.#regions.push(region);
      return region.address;
    };
    this.#rows = allocate(rows.length * 4);
    this.#numbers = allocate(3 * NUMBERS_BYTES);
    this.#noNulls = allocate(STEP_ROWS);
    memory.bytes.fill(0, this.#noNulls, this.#noNulls + STEP_ROWS);
    this.#groupColumns = new GroupColumns(kernels, schema, table);
    for (const column of columns) {
      if (column?.kind === "frame") {
        const frame = allocate(FRAME.sizeBytes + STEP_ROWS * 9);
        new Uint32Array(memory.bytes.buffer, frame, FRAME.sizeBytes / 4).fill(0).set(frameWords(column, schema));
        this.#frames.set(column, frame);
      }
      if (column === undefined || !("distance" in column) || column.distance === 0) continue;
      if (!this.#aside.has(column.distance)) this.#aside.set(column.distance, allocate(STEP_ROWS * 4));
    }
    new Uint32Array(memory.bytes.buffer, this.#rows, rows.length).set(rows);
  }

  /** Returns undefined if the kernels cannot read a column, or if a sort key is neither a key nor an accumulator. */
  static of(
    kernels: Kernels,
    schema: PartialSchema,
    table: GroupTable,
    rows: readonly GroupRow[],
    columns: OrderedColumns,
  ): RowsInOrder | undefined {
    const canRead = (column: OrderedColumn | undefined): boolean =>
      column === undefined || !("distance" in column) || GroupColumns.canRead(schema, column);
    if (!columns.columns.every(canRead)) return undefined;
    const partition = storeOrder(kernels, schema, columns.partition);
    const order = storeOrder(kernels, schema, columns.order);
    if (partition === undefined || order === undefined) return undefined;
    return new RowsInOrder(kernels, schema, table, rows, columns, { partition, order });
  }

  advance(places: readonly number[], maxTextBytes: number): { readonly rows: number; readonly textBytes: number } {
    const { call, memory } = this.#kernels;
    // Carry the numbers of the previous batch's last row into the leading slots.
    for (let at = this.#numbers; at < this.#numbers + 3 * NUMBERS_BYTES; at += NUMBERS_BYTES) {
      memory.bytes.copyWithin(at, at + this.#count * 8, at + this.#count * 8 + 8);
    }
    this.#from += this.#count;
    this.#count = Math.min(STEP_ROWS, this.#total - this.#from);
    if (this.#count === 0) {
      this.#release();
      return { rows: 0, textBytes: 0 };
    }
    const numbers = this.#numbers;
    const [ranks, groups] = [numbers + NUMBERS_BYTES, numbers + 2 * NUMBERS_BYTES];
    const [table, rows, partition, from] = [this.#table, this.#rows, this.#partition, this.#from];
    call.numberRows(partition, this.#order, table, rows, from, this.#count, numbers, ranks, groups);
    for (const [distance, out] of this.#aside) {
      call.rowsAtOffset(partition, table, rows, from, this.#count, this.#total, distance, numbers, out);
    }
    const reads = places.flatMap((place) => {
      const column = this.#columnAt(place);
      return "distance" in column ? [{ column, rows: this.#rowsOf(column.distance) }] : [];
    });
    const fitting = this.#groupColumns.fitTexts(reads, this.#count, maxTextBytes);
    this.#count = fitting.rows;
    return fitting;
  }

  /** Frees the buffers, because the same plan may be evaluated repeatedly in this memory. */
  #release(): void {
    for (const region of this.#regions.splice(0)) this.#kernels.memory.release(region);
    this.#groupColumns.release();
  }

  column(place: number, textsAt: Address): ReadColumn {
    const column = this.#columnAt(place);
    if ("distance" in column) {
      return this.#groupColumns.read(column, this.#rowsOf(column.distance), this.#count, textsAt);
    }
    if (column.kind === "frame") return this.#aggregate(this.#frames.get(column) ?? 0);
    const { bytes } = this.#kernels.memory;
    const values = this.#numbers + NUMBERED[column.kind] * NUMBERS_BYTES + 8;
    return {
      values: bytes.subarray(values, values + this.#count * 8),
      nulls: bytes.subarray(this.#noNulls, this.#noNulls + this.#count),
    };
  }

  /** Advances a running aggregate, so it must be called exactly once per batch. */
  #aggregate(frame: Address): ReadColumn {
    const { call, memory } = this.#kernels;
    const [partition, order, table, rows] = [this.#partition, this.#order, this.#table, this.#rows];
    const [from, count, total, numbers] = [this.#from, this.#count, this.#total, this.#numbers];
    const values = frame + FRAME.sizeBytes;
    const nulls = values + STEP_ROWS * 8;
    const done = call.aggregateFrames(frame, partition, order, table, rows, from, count, total, numbers, values, nulls);
    const { view, bytes } = memory;
    const column = { values: bytes.subarray(values, values + count * 8), nulls: bytes.subarray(nulls, nulls + count) };
    if (done === count) return column;
    const upper = view.getBigInt64(frame + FRAME.carry, true) << 64n;
    return { ...column, tooWide: upper + view.getBigUint64(frame + FRAME.value, true) };
  }

  get texts(): Uint8Array {
    return this.#groupColumns.texts;
  }

  #rowsOf(distance: number): Address {
    return this.#aside.get(distance) ?? this.#rows + this.#from * 4;
  }

  #columnAt(place: number): OrderedColumn {
    const column = this.#columns[place];
    if (column === undefined) throw new RangeError(`column ${place} was declared as read`);
    return column;
  }
}

/** Returns the fields of a `RunningFrame` (assembly/window-rows.ts) that describe the aggregate. */
function frameWords({ operator, end, key }: FrameColumn, { groups }: PartialSchema): readonly number[] {
  const place = key === undefined ? undefined : groups.keys[key];
  const type = OUTPUT_TYPE[place === undefined || operator === "count" ? "i64" : place.type];
  return [FRAME_OPERATOR[operator], FRAME_END[end], type, place?.index ?? 0, key ?? FRAME.noKey];
}

/** Clamps a distance to the range that the kernels accept. No table has more rows than that. */
export const clampDistance = (distance: number): number => Math.max(-FARTHEST, Math.min(FARTHEST, distance));
