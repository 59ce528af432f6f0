/** Converts the rows of a result to the objects that the library returns. */

import { isAscii } from "node:buffer";
import { isoTimestamp } from "../../engine/front/time.js";
import type { ColumnBatch, ColumnValues, Value as EngineValue, ResultColumn } from "../../job/result.js";
import type { Column, Row, Value } from "./types.js";

/** A timestamp becomes ISO 8601 text, and an integer becomes a number if that is exact. */
export function publicValue(value: EngineValue, type: ResultColumn["type"]): Value {
  if (typeof value !== "bigint") return value;
  if (type === "timestamp") return isoTimestamp(value);
  return Number.isSafeInteger(Number(value)) ? Number(value) : value;
}

/** Returns an object for each row. Of columns with the same name, the last one wins. */
export function objectsOfRows(columns: readonly Column[], rows: readonly (readonly Value[])[]): Row[] {
  return objectsOf(columns, rows.length, (column) => (row) => rows[row]?.[column] ?? null);
}

/** Like {@link objectsOfRows}. Each string is a copy, so that a row which the caller keeps does not retain its batch. */
export function objectsOfBatch<Item = Row>(columns: readonly Column[], batch: ColumnBatch): Item[] {
  const { texts, length } = batch;
  const encoding = isAscii(texts) ? "latin1" : "utf8";
  const readers = batch.columns.map((column) => readerOf(column, texts, encoding));
  return objectsOf(columns, length, (column) => readers[column] ?? (() => null)) as Item[];
}

type Reader = (row: number) => Value;

function objectsOf(columns: readonly Column[], count: number, readerAt: (column: number) => Reader): Row[] {
  // A copy has the own properties of the template, so that a column named __proto__ is assigned like any other.
  const template: Record<string, Value> = Object.fromEntries(columns.map(({ name }) => [name, null]));
  const objects = Array.from({ length: count }, () => ({ ...template }));
  for (const [column, { name }] of columns.entries()) {
    const read = readerAt(column);
    objects.forEach((object, row) => {
      object[name] = read(row);
    });
  }
  return objects;
}

function readerOf({ type, values, nulls }: ColumnValues, texts: Buffer, encoding: BufferEncoding): Reader {
  if (type === "string") {
    const spans = new Uint32Array(values);
    return (row) => {
      const start = spans[2 * row] ?? 0;
      return nulls[row] === 0 ? texts.toString(encoding, start, start + (spans[2 * row + 1] ?? 0)) : null;
    };
  }
  if (type === "bool") {
    const flags = new Uint8Array(values);
    return (row) => (nulls[row] === 0 ? flags[row] !== 0 : null);
  }
  const numbers = type === "f64" ? new Float64Array(values) : new BigInt64Array(values);
  return (row) => (nulls[row] === 0 ? publicValue(numbers[row] ?? null, type) : null);
}
