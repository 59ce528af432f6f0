/** Reads a result by column, and converts its columns to JavaScript values. */

import { isAscii } from "node:buffer";
import type { ColumnBatch, ColumnValues, ResultColumn, Value } from "../../job/result.js";
import type { RowBatches } from "./row-batches.js";

const MAX_TEXT_BYTES = 256 * 1024;

/** Reads all `columns` of the cursor. Their integers must fit in 64 bits. */
export function* columnBatches(cursor: RowBatches, columns: readonly ResultColumn[]): Iterable<ColumnBatch> {
  const indexes = [...columns.keys()];
  const advance = (): number => cursor.advance(indexes, MAX_TEXT_BYTES).rows;
  for (let length = advance(); length > 0; length = advance()) {
    const copies = columns.map(({ type }, index): ColumnValues => {
      const { values, nulls } = cursor.column(index, 0);
      return { type, values: values.slice().buffer, nulls: nulls.slice() };
    });
    const { buffer, byteOffset, byteLength } = cursor.texts;
    yield { length, columns: copies, texts: Buffer.from(buffer, byteOffset, byteLength) };
  }
}

/** Returns one array for each column. A string may keep the text of its whole batch in memory. */
export function valuesOfBatch({ length, columns, texts }: ColumnBatch): Value[][] {
  // Slicing one string is several times faster than decoding each value.
  const ascii = isAscii(texts) ? texts.toString("latin1") : undefined;
  return columns.map(({ type, values, nulls }) => {
    const column = new Array<Value>(length).fill(null);
    if (type === "string") {
      const spans = new Uint32Array(values);
      for (let row = 0; row < length; row += 1) {
        const start = spans[2 * row] ?? 0;
        const end = start + (spans[2 * row + 1] ?? 0);
        if (nulls[row] === 0) column[row] = ascii?.slice(start, end) ?? texts.toString("utf8", start, end);
      }
    } else if (type === "bool") {
      const flags = new Uint8Array(values);
      for (let row = 0; row < length; row += 1) if (nulls[row] === 0) column[row] = flags[row] !== 0;
    } else {
      const numbers = type === "f64" ? new Float64Array(values) : new BigInt64Array(values);
      for (let row = 0; row < length; row += 1) if (nulls[row] === 0) column[row] = numbers[row] ?? null;
    }
    return column;
  });
}

export function* rowsOfBatches(batches: Iterable<ColumnBatch>): Generator<readonly Value[]> {
  for (const batch of batches) {
    const columns = valuesOfBatch(batch);
    for (let row = 0; row < batch.length; row += 1) {
      const values = new Array<Value>(columns.length);
      for (let index = 0; index < columns.length; index += 1) values[index] = columns[index]?.[row] ?? null;
      yield values;
    }
  }
}

/** Returns the batch with these strings in place of a column. */
export function withStrings(batch: ColumnBatch, index: number, strings: readonly (string | null)[]): ColumnBatch {
  const spans = new Uint32Array(2 * batch.length);
  let end = batch.texts.length;
  for (const [row, text] of strings.entries()) {
    const length = Buffer.byteLength(text ?? "");
    spans[2 * row] = end;
    spans[2 * row + 1] = length;
    end += length;
  }
  const nulls = new Uint8Array(strings.map((text) => Number(text === null)));
  return {
    length: batch.length,
    columns: batch.columns.with(index, { type: "string", values: spans.buffer, nulls }),
    texts: Buffer.concat([batch.texts, Buffer.from(strings.join(""))]),
  };
}
