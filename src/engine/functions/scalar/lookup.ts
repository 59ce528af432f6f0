/**
 * Functions over a constant table, which the binder generates for JOIN and for long IN lists. Queries cannot call them.
 *
 * - `lookup(keys, key, …)` returns the number of the row of `keys` that equals the other arguments, or NULL.
 * - `lookup_value(column, number)` returns the value in that row of a table with one column.
 *
 * A table is a string constant: the base64 of these bytes, which the kernels use as they are (assembly/lookup.ts).
 *
 *   u64 row count | an i64 cell for each value, row by row | a byte for each value, 1 for NULL | the strings in UTF-8
 *
 * The cell of a string is {u32 offset from the first cell, u32 length}. Doubles are stored like group keys.
 */

import { CONTENT_DIGEST } from "../../../base/canonical-json.js";
import { digestOf } from "../../../base/digest.js";
import type { Value } from "../../../job/result.js";
import { doubleOfOrdered, orderedOfDouble } from "../../kernels/layout.js";
import type { LiteralExpression, ValueType } from "../../plan.js";
import type { ScalarFunction } from "../scalar-function.js";

export const LOOKUP_HEADER_BYTES = 8;
export const LOOKUP_CELL_BYTES = 8;
/** Beyond this many distinct strings, looking for repeated ones costs more than it saves. */
const MAX_SHARED_STRINGS = 4096;
/** Maximum UTF-8 size of one UTF-16 code unit. */
const MAX_CHARACTER_BYTES = 3;

/** Returns the constant for a table, given its values row by row. */
export function lookupTable(values: readonly Value[], columnCount = 1): LiteralExpression {
  const nulls = LOOKUP_HEADER_BYTES + values.length * LOOKUP_CELL_BYTES;
  const characters = values.reduce<number>((sum, value) => sum + (typeof value === "string" ? value.length : 0), 0);
  let end = nulls + values.length;
  const bytes = Buffer.alloc(end + characters * MAX_CHARACTER_BYTES);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  view.setUint32(0, values.length / columnCount, true);
  /** The first cell of each string, so that a column with few distinct values stays in the CPU's caches. */
  const known = new Map<string, number>();
  for (let index = 0; index < values.length; index += 1) {
    const value = values[index] ?? null;
    const cell = LOOKUP_HEADER_BYTES + index * LOOKUP_CELL_BYTES;
    if (value === null) bytes[nulls + index] = 1;
    else if (typeof value === "string") {
      const same = known.size < MAX_SHARED_STRINGS ? known.get(value) : undefined;
      const length = same === undefined ? bytes.write(value, end) : view.getUint32(same + 4, true);
      view.setUint32(cell, same === undefined ? end - LOOKUP_HEADER_BYTES : view.getUint32(same, true), true);
      view.setUint32(cell + 4, length, true);
      if (same !== undefined) continue;
      if (known.size < MAX_SHARED_STRINGS) known.set(value, cell);
      end += length;
    } else view.setBigInt64(cell, typeof value === "number" ? orderedOfDouble(value) : BigInt(value), true);
  }
  const value = bytes.toString("base64", 0, end);
  return { kind: "literal", type: "string", value, [CONTENT_DIGEST]: digestOf(bytes.subarray(0, end)) };
}

/** Returns a value by which a Map or Set finds equal keys. */
export const keyOfLookup = (keys: readonly Value[]): Value =>
  keys.length === 1 ? (keys[0] ?? null) : JSON.stringify(keys.map(String));

/** A table as JavaScript reads it, in the finish phase. */
class DecodedTable {
  readonly #bytes: Buffer;
  readonly #rowCount: number;
  #numbers: Map<Value, bigint> | undefined;

  constructor(text: string) {
    this.#bytes = Buffer.from(text, "base64");
    this.#rowCount = this.#bytes.readUInt32LE(0);
  }

  find(keys: readonly Value[], types: readonly ValueType[]): bigint | null {
    this.#numbers ??= new Map(
      Array.from({ length: this.#rowCount }, (_, row) => {
        const values = types.map((type, column) => this.value(row * types.length + column, type, types.length));
        return [keyOfLookup(values), BigInt(row)];
      }),
    );
    return this.#numbers.get(keyOfLookup(keys)) ?? null;
  }

  value(index: number, type: ValueType, columnCount = 1): Value {
    const bytes = this.#bytes;
    if (bytes[LOOKUP_HEADER_BYTES + this.#rowCount * columnCount * LOOKUP_CELL_BYTES + index] === 1) return null;
    const cell = LOOKUP_HEADER_BYTES + index * LOOKUP_CELL_BYTES;
    if (type === "string") {
      const start = LOOKUP_HEADER_BYTES + bytes.readUInt32LE(cell);
      return bytes.toString("utf8", start, start + bytes.readUInt32LE(cell + 4));
    }
    const integer = bytes.readBigInt64LE(cell);
    return type === "f64" ? doubleOfOrdered(integer) : type === "bool" ? integer !== 0n : integer;
  }
}

/** By text, and then by the types of the arguments, because tables of different types can have the same bytes. */
const cache = new Map<string, Map<string, DecodedTable>>();
/** A query has a table for its keys, and one for each column that it reads. */
const MAX_CACHED = 256;
const MAX_CACHED_CHARACTERS = 64 * 2 ** 20;

function tableOf(text: string, types: readonly ValueType[]): DecodedTable {
  let tables = cache.get(text);
  if (tables === undefined) {
    const characters = [...cache.keys()].reduce((sum, { length }) => sum + length, 0);
    if (cache.size >= MAX_CACHED || characters > MAX_CACHED_CHARACTERS) cache.clear();
    tables = new Map();
    cache.set(text, tables);
  }
  const table = tables.get(types.join()) ?? new DecodedTable(text);
  tables.set(types.join(), table);
  return table;
}

export const LOOKUPS: readonly ScalarFunction[] = [
  {
    name: "lookup",
    rule: { kind: "same", min: 2, max: Number.POSITIVE_INFINITY },
    resultType: () => "i64",
    evaluate: ([text, ...keys], { arguments: [, ...types] }) =>
      typeof text !== "string" || keys.includes(null) ? null : tableOf(text, types).find(keys, types),
    inKernels: true,
  },
  {
    name: "lookup_value",
    rule: { kind: "exactly", types: ["string", "i64"] },
    resultType: () => "string",
    evaluate: ([text, number], { result }) =>
      typeof text === "string" && typeof number === "bigint" ? tableOf(text, []).value(Number(number), result) : null,
    inKernels: true,
  },
];
