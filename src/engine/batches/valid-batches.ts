/** Reads any result by column, for a binary output that has no fallback for single rows. */

import { isAscii, isUtf8 } from "node:buffer";
import type { ColumnBatch, ColumnValues, LazyResultTable, ResultColumn, Value } from "../../job/result.js";
import { overflowError } from "../errors/scalar-error.js";
import { rowsOfBatches, withStrings } from "./column-batches.js";

/** Rows are converted until their values have about this size. */
const BATCH_BYTES = 256 * 1024;
const CELL_BYTES = 8;

/**
 * Yields batches whose strings are valid UTF-8, with U+FFFD for invalid bytes. Each is valid until the next. Throws a ScalarError
 * for an integer of more than 64 bits.
 */
export function* validBatches({ columns, rows }: Pick<LazyResultTable, "columns" | "rows">): Iterable<ColumnBatch> {
  if (rows.batches === undefined) return yield* batchesOfRows(columns, rows);
  for (const batch of rows.batches()) {
    if (hasValidStrings(batch)) yield batch;
    else yield* batchesOfRows(columns, rowsOfBatches([batch]));
  }
}

function hasValidStrings({ columns, texts }: ColumnBatch): boolean {
  if (isAscii(texts)) return true;
  // The invalid ends of two adjacent strings can form a valid character.
  const splitsCharacter = (offset: number): boolean => ((texts[offset] ?? 0) & 0xc0) === 0x80;
  const isWhole = ({ values, nulls }: ColumnValues): boolean => {
    const spans = new Uint32Array(values);
    return nulls.every((isNull, row) => {
      const start = spans[2 * row] ?? 0;
      return isNull !== 0 || !(splitsCharacter(start) || splitsCharacter(start + (spans[2 * row + 1] ?? 0)));
    });
  };
  return isUtf8(texts) && columns.every((column) => column.type !== "string" || isWhole(column));
}

function* batchesOfRows(columns: readonly ResultColumn[], rows: Iterable<readonly Value[]>): Iterable<ColumnBatch> {
  let [held, bytes]: [(readonly Value[])[], number] = [[], 0];
  for (const row of rows) {
    held.push([...row]);
    for (const value of row) bytes += CELL_BYTES + (typeof value === "string" ? value.length : 0);
    if (bytes < BATCH_BYTES) continue;
    yield batchOf(columns, held);
    [held, bytes] = [[], 0];
  }
  if (held.length > 0) yield batchOf(columns, held);
}

function batchOf(columns: readonly ResultColumn[], rows: readonly (readonly Value[])[]): ColumnBatch {
  const valuesAt = (index: number): readonly Value[] => rows.map((row) => row[index] ?? null);
  const cells = columns.map(({ name, type }, index): ColumnValues => {
    const values = type === "string" ? [] : valuesAt(index);
    return {
      type,
      values: cellsOf({ name, type }, values),
      nulls: Uint8Array.from(values, (value) => Number(value === null)),
    };
  });
  let batch: ColumnBatch = { length: rows.length, columns: cells, texts: Buffer.alloc(0) };
  for (const [index, { type }] of columns.entries()) {
    // Two lone surrogates must not become one character when their strings are joined.
    const wellFormed = (value: Value): string | null =>
      value === null ? null : String(value).replace(LONE_SURROGATE, "\ufffd");
    if (type === "string") batch = withStrings(batch, index, valuesAt(index).map(wellFormed));
  }
  return batch;
}

const LONE_SURROGATE = /\p{Surrogate}/gu;

function cellsOf({ name, type }: Pick<ResultColumn, "name" | "type">, values: readonly Value[]): ArrayBuffer {
  if (type === "bool") return Uint8Array.from(values, Number).buffer;
  if (type === "f64") return Float64Array.from(values, Number).buffer;
  return BigInt64Array.from(values, (value) => {
    const integer = BigInt(value ?? 0);
    if (BigInt.asIntN(64, integer) !== integer) throw overflowError(integer, name);
    return integer;
  }).buffer;
}
