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
 * The cell of a string is {u32 offset from the first cell, u32 length}. Doubles are stored like group keys. `lookup`
 * ignores a row whose first value is NULL.
 */

import { CONTENT_DIGEST } from "../../../base/canonical-json.js";
import { digestOf } from "../../../base/digest.js";
import { getOrCreate } from "../../../base/get-or-create.js";
import type { Value } from "../../../job/result.js";
import { CELL_BYTES, type ConstantColumn } from "../../constant-table.js";
import { doubleOfOrdered } from "../../kernels/layout.js";
import type { LiteralExpression, ValueType } from "../../plan.js";
import type { ScalarFunction } from "../scalar-function.js";
import { exactly, kernelFunction, sameType } from "./define-function.js";

export const LOOKUP_HEADER_BYTES = 8;

/** Returns the constant for columns of equal length. A row is NULL in all columns if its byte in `skipped` is 1. */
export function lookupTable(columns: readonly ConstantColumn[], skipped?: Uint8Array): LiteralExpression {
  const rowCount = columns[0]?.nulls.length ?? 0;
  const count = rowCount * columns.length;
  let end = count * (CELL_BYTES + 1);
  const bytes = Buffer.alloc(columns.reduce((sum, { texts }) => sum + texts.length, LOOKUP_HEADER_BYTES + end));
  bytes.writeUInt32LE(rowCount);
  const allCells = new Int32Array(bytes.buffer, bytes.byteOffset + LOOKUP_HEADER_BYTES, 2 * count);
  const allNulls = bytes.subarray(LOOKUP_HEADER_BYTES + count * CELL_BYTES);
  for (const [column, { type, cells, nulls, texts }] of columns.entries()) {
    const offset = type === "string" ? end : 0;
    const missing = skipped ?? nulls;
    for (let row = 0, index = column; row < rowCount; row += 1, index += columns.length) {
      allCells[2 * index] = (cells[2 * row] ?? 0) + offset;
      allCells[2 * index + 1] = cells[2 * row + 1] ?? 0;
      allNulls[index] = missing[row] ?? 0;
    }
    end += texts.copy(bytes, LOOKUP_HEADER_BYTES + end);
  }
  return { kind: "literal", type: "string", value: bytes.toString("base64"), [CONTENT_DIGEST]: digestOf(bytes) };
}

/** Returns a value by which a Map or Set finds equal keys. */
const keyOfLookup = (keys: readonly Value[]): Value =>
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
    if (this.#numbers === undefined) {
      this.#numbers = new Map();
      for (let row = 0; row < this.#rowCount; row += 1) {
        const values = types.map((type, column) => this.value(row * types.length + column, type, types.length));
        if (values[0] !== null) this.#numbers.set(keyOfLookup(values), BigInt(row));
      }
    }
    return this.#numbers.get(keyOfLookup(keys)) ?? null;
  }

  value(index: number, type: ValueType, columnCount = 1): Value {
    const bytes = this.#bytes;
    if (bytes[LOOKUP_HEADER_BYTES + this.#rowCount * columnCount * CELL_BYTES + index] === 1) return null;
    const cell = LOOKUP_HEADER_BYTES + index * CELL_BYTES;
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
  const tables = getOrCreate(cache, text, () => {
    const characters = [...cache.keys()].reduce((sum, { length }) => sum + length, 0);
    if (cache.size >= MAX_CACHED || characters > MAX_CACHED_CHARACTERS) cache.clear();
    return new Map();
  });
  return getOrCreate(tables, types.join(), () => new DecodedTable(text));
}

export const LOOKUPS: readonly ScalarFunction[] = [
  kernelFunction("lookup", sameType(2), "i64", ([text, ...keys], { arguments: [, ...types] }) =>
    typeof text !== "string" || keys.includes(null) ? null : tableOf(text, types).find(keys, types),
  ),
  kernelFunction("lookup_value", exactly("string", "i64"), "string", ([text, number], { result }) =>
    typeof text === "string" && typeof number === "bigint" ? tableOf(text, []).value(Number(number), result) : null,
  ),
];
