/** Uses the kernels to read group keys and aggregates as batch columns. */

import { assert } from "../../base/assert.js";
import type { Value } from "../../job/result.js";
import { fittingRows } from "../batches/batch-texts.js";
import type { ReadColumn } from "../batches/row-batches.js";
import type { GroupTable } from "../kernels/group-table.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { BATCH_ROWS, OUTPUT_TYPE } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import type { ValueType } from "../plan.js";
import type { GroupColumn } from "./group-rows.js";
import { storeOrder } from "./kernel-order.js";
import type { PartialSchema, ResultPlace } from "./partial-schema.js";
import type { RowSchema } from "./row-schema.js";
import type { SideIndex } from "./side-index.js";

/** A key column of the group table, or of the side table from which an aggregate selects one row per group. */
interface KeySource {
  /** A `RowOrder` with the layout of the table's keys. */
  readonly layout: Address;
  readonly table: Address;
  readonly key: number;
  readonly place: RowSchema["keys"][number];
  /** Returns the list of rows that have the values of the listed groups. It is valid until the next call. */
  rowsOf(groups: Address, count: number): Address;
}

export class GroupColumns {
  readonly #kernels: Kernels;
  readonly #schema: PartialSchema;
  readonly #sides: readonly SideIndex[];
  readonly #keys: readonly KeySource[];
  /** By aggregate. */
  readonly #selected: readonly (KeySource | undefined)[];
  readonly #sideRows: Region;
  readonly #values: Region;
  readonly #nulls: Region;
  #texts: Region | undefined;
  #textBytes = 0;

  /** `sides` are the built indexes of the side tables, if their aggregates are read. */
  constructor(kernels: Kernels, schema: PartialSchema, table: GroupTable, sides: readonly SideIndex[] = []) {
    this.#sides = sides;
    this.#kernels = kernels;
    this.#schema = schema;
    const layout = storeOrder(kernels, schema, []) ?? 0;
    const rowsOf = (groups: Address): Address => groups;
    this.#keys = schema.groups.keys.map((place, key) => ({ layout, table: table.address, key, place, rowsOf }));
    this.#selected = schema.results.map((result) => this.#selectedKeyOf(result));
    this.#sideRows = kernels.memory.enlarge(undefined, BATCH_ROWS * 4);
    this.#values = kernels.memory.enlarge(undefined, BATCH_ROWS * 8);
    this.#nulls = kernels.memory.enlarge(undefined, BATCH_ROWS);
  }

  /** Whether the kernels can read a column. */
  static canRead({ results }: PartialSchema, { kind, index }: GroupColumn, sides: readonly SideIndex[] = []): boolean {
    if (kind === "key") return true;
    const result = results[index];
    if (result?.kind === "listed")
      return (
        (result.aggregate.sideValue ?? result.aggregate.bestSideRow) !== undefined &&
        sides[result.side]?.hasValues === true
      );
    if (result === undefined || result.place.argumentType === "bool") return false;
    return result.place.aggregate.rankKind(result.place.argumentType) !== undefined;
  }

  /**
   * Returns how many of the `count` rows fit within the limit on string bytes (at least one), and the size of their strings.
   * `rows` points to an array of row addresses.
   */
  fitTexts(columns: readonly GroupColumn[], rows: Address, count: number, maxBytes: number) {
    const { call } = this.#kernels;
    const texts = columns.flatMap((column) => this.#keyOf(column) ?? []).filter(({ place }) => place.type === "string");
    const bytesOf = (rowCount: number): number =>
      texts.reduce((sum, { layout, table, key, place, rowsOf }) => {
        return sum + call.keyStringBytes(layout, table, rowsOf(rows, rowCount), rowCount, place.index, key);
      }, 0);
    return fittingRows(count, maxBytes, bytesOf);
  }

  /** Starts a batch whose strings have at most this size. */
  reserveTexts(bytes: number): void {
    this.#texts = this.#kernels.memory.enlarge(this.#texts, bytes);
    this.#textBytes = 0;
  }

  /** Like {@link read}, for values that JavaScript has computed. A single value is repeated for all `count` rows. */
  write(type: ValueType, computed: readonly Value[], count: number, textsAt: Address): ReadColumn {
    const { bytes, view, texts } = this.#kernels.memory;
    const [start, width] = [this.#values.address, type === "bool" ? 1 : 8];
    const values = bytes.subarray(start, start + count * width);
    const nulls = bytes.subarray(this.#nulls.address, this.#nulls.address + count);
    for (let row = 0; row < computed.length; row += 1) {
      const value = computed[row] ?? null;
      const at = start + row * width;
      nulls[row] = Number(value === null);
      if (type === "string") {
        const length = texts.write(String(value ?? ""), (this.#texts?.address ?? 0) + this.#textBytes, "utf8");
        view.setUint32(at, textsAt + this.#textBytes, true);
        view.setUint32(at + 4, length, true);
        this.#textBytes += length;
      } else if (type === "bool") values[row] = Number(value === true);
      else if (type === "f64") view.setFloat64(at, Number(value ?? 0), true);
      else {
        const integer = BigInt(value ?? 0);
        if (BigInt.asIntN(64, integer) !== integer) return { values, nulls, tooWide: integer };
        view.setBigInt64(at, integer, true);
      }
    }
    for (let filled = computed.length; filled < count; filled *= 2) {
      values.copyWithin(filled * width, 0, filled * width);
      nulls.copyWithin(filled, 0, filled);
    }
    return { values, nulls };
  }

  /**
   * Reads a column of the first `count` rows at `rows`. {@link texts} will be placed at `textsAt`. Row address 0 yields
   * NULL.
   */
  read(column: GroupColumn, rows: Address, count: number, textsAt: Address): ReadColumn {
    const { memory } = this.#kernels;
    const key = this.#keyOf(column);
    const width = key === undefined ? 8 : this.#readKey(key, rows, count, textsAt);
    const tooWide = key === undefined ? this.#readAggregate(column.index, rows, count) : undefined;
    const [values, nulls] = [this.#values.address, this.#nulls.address];
    return {
      values: memory.bytes.subarray(values, values + count * width),
      nulls: memory.bytes.subarray(nulls, nulls + count),
      ...(tooWide === undefined ? {} : { tooWide }),
    };
  }

  /** The string bytes of all columns read since the last `reserveTexts`. */
  get texts(): Uint8Array {
    const start = this.#texts?.address ?? 0;
    return this.#kernels.memory.bytes.subarray(start, start + this.#textBytes);
  }

  /** Frees the buffers, because the same plan may be evaluated repeatedly in this memory. */
  release(): void {
    const { memory } = this.#kernels;
    for (const region of [this.#values, this.#nulls, this.#sideRows]) memory.release(region);
    if (this.#texts !== undefined) memory.release(this.#texts);
    this.#texts = undefined;
  }

  #readKey({ layout, table, key, place, rowsOf }: KeySource, rows: Address, count: number, textsAt: Address): number {
    const { type, index } = place;
    const texts = (this.#texts?.address ?? 0) + this.#textBytes;
    const end = this.#kernels.call.readKeys(
      layout,
      table,
      rowsOf(rows, count),
      count,
      OUTPUT_TYPE[type],
      index,
      key,
      this.#values.address,
      this.#nulls.address,
      texts,
      textsAt + this.#textBytes,
    );
    this.#textBytes += (end >>> 0) - texts;
    return type === "bool" ? 1 : 8;
  }

  /** Returns the first sum that overflows 64 bits, if any. */
  #readAggregate(aggregate: number, rows: Address, count: number): Value | undefined {
    const { call, memory } = this.#kernels;
    const result = this.#schema.results[aggregate];
    if (result === undefined) throw new RangeError(`the plan has no aggregate ${aggregate}`);
    const [values, nulls] = [this.#values.address, this.#nulls.address];
    if (result.kind === "listed") {
      const [side, { sideValue: kind }, [q = 0.5]] = [this.#sides[result.side], result.aggregate, result.parameters];
      assert(side?.hasValues === true && kind !== undefined, "the kernels can read the aggregate");
      side.readValues({ kind, q, isDouble: result.type === "f64" }, rows, count, values, nulls);
      return undefined;
    }
    const { aggregate: kind, argumentType, offset } = result.place;
    const read = call.readAccumulators(rows, count, kind.rankKind(argumentType) ?? 0, offset, values, nulls);
    if (read === count) return undefined;
    return kind.value(memory.view, memory.view.getUint32(rows + read * 4, true) + offset, argumentType);
  }

  /** Returns undefined for an aggregate that is computed. */
  #keyOf({ kind, index }: GroupColumn): KeySource | undefined {
    if (kind === "aggregate") return this.#selected[index];
    const key = this.#keys[index];
    if (key === undefined) throw new RangeError(`the table has no key ${index}`);
    return key;
  }

  #selectedKeyOf(result: ResultPlace): KeySource | undefined {
    if (result.kind !== "listed") return undefined;
    const [index, rule] = [this.#sides[result.side], result.aggregate.bestSideRow];
    const place = index?.side.schema.keys.at(-1);
    if (index === undefined || rule === undefined || place === undefined) return undefined;
    const { schema, groups } = index.side;
    return {
      layout: storeOrder(this.#kernels, { groups: schema, results: [] }, []) ?? 0,
      table: groups.address,
      key: schema.keys.length - 1,
      place,
      rowsOf: (rows, count) => {
        index.findBest(rule, rows, count, this.#sideRows.address);
        return this.#sideRows.address;
      },
    };
  }
}
