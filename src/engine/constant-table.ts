/**
 * The right side of a JOIN as constants, stored by column in the layout that the kernels read. A table that comes from a scan
 * is copied in batches, so its values never become JavaScript strings or BigInts.
 */

import { isUtf8 } from "node:buffer";
import type { RowSequence, Value } from "../job/result.js";
import type { RowBatches } from "./batches/row-batches.js";
import { BATCH_TEXT_BYTES, doubleOfOrdered, orderedOfDouble } from "./kernels/layout.js";
import type { ValueType } from "./plan.js";

export const CELL_BYTES = 8;
/** Maximum UTF-8 size of one UTF-16 code unit. */
const MAX_CHARACTER_BYTES = 3;

export interface ConstantColumn {
  readonly type: ValueType;
  /** Two words for each value: an i64, or the offset and length of a string in `texts`. Doubles are stored like group keys. */
  readonly cells: Int32Array;
  /** A byte for each value, 1 for NULL. */
  readonly nulls: Uint8Array;
  readonly texts: Buffer;
}

export function columnOfValues(type: ValueType, values: readonly Value[]): ConstantColumn {
  const characters = values.reduce<number>((sum, value) => sum + (typeof value === "string" ? value.length : 0), 0);
  const texts = Buffer.allocUnsafe(characters * MAX_CHARACTER_BYTES);
  const integers = new BigInt64Array(values.length);
  const [cells, nulls] = [new Int32Array(integers.buffer), new Uint8Array(values.length)];
  let end = 0;
  values.forEach((value, row) => {
    if (value === null) nulls[row] = 1;
    else if (typeof value === "string") {
      const length = texts.write(value, end);
      cells[2 * row] = end;
      cells[2 * row + 1] = length;
      end += length;
    } else integers[row] = typeof value === "number" ? orderedOfDouble(value) : BigInt(value);
  });
  return { type, cells, nulls, texts: texts.subarray(0, end) };
}

/** Copies the only column of `batches`. Returns undefined if its strings exceed `maxTextBytes`. */
function columnOfBatches(
  type: ValueType,
  rowCount: number,
  batches: RowBatches,
  maxTextBytes: number,
): ConstantColumn | undefined {
  const [cells, nulls] = [new Int32Array(2 * rowCount), new Uint8Array(rowCount)];
  const texts: Buffer[] = [];
  let textBytes = 0;
  for (let first = 0; ; ) {
    const { rows } = batches.advance([0], BATCH_TEXT_BYTES);
    if (rows === 0) break;
    const batch = batches.column(0, textBytes);
    nulls.set(batch.nulls, first);
    if (type === "bool") for (let row = 0; row < rows; row += 1) cells[2 * (first + row)] = batch.values[row] ?? 0;
    else new Uint8Array(cells.buffer).set(batch.values, first * CELL_BYTES);
    textBytes += batches.texts.length;
    if (textBytes > maxTextBytes) return undefined;
    texts.push(Buffer.from(batches.texts));
    first += rows;
  }
  if (type === "f64") orderDoubles(cells);
  return { type, cells, nulls, texts: Buffer.concat(texts) };
}

/** Applies {@link orderedOfDouble} in place, to doubles that were read from group keys. */
function orderDoubles(cells: Int32Array): void {
  for (let low = 0; low < cells.length; low += 2) {
    const high = cells[low + 1] ?? 0;
    if (high >= 0) continue;
    cells[low] = ~(cells[low] ?? 0);
    cells[low + 1] = high ^ 0x7fffffff;
  }
}

/** Whether each string is valid UTF-8 by itself, so that it survives conversion to JavaScript. */
function hasValidTexts({ type, cells, texts }: ConstantColumn): boolean {
  if (type !== "string") return true;
  for (let cell = 0; cell < cells.length; cell += 2) {
    const startsInCharacter = ((texts[cells[cell] ?? 0] ?? 0) & 0xc0) === 0x80;
    if (startsInCharacter) return false;
  }
  return isUtf8(texts);
}

export function valueAt({ type, cells, nulls, texts }: ConstantColumn, row: number): Value {
  if (nulls[row] !== 0) return null;
  const [low = 0, high = 0] = [cells[2 * row], cells[2 * row + 1]];
  if (type === "string") return texts.toString("utf8", low, low + high);
  if (type === "bool") return low !== 0;
  const integer = (BigInt(high) << 32n) | BigInt(low >>> 0);
  return type === "f64" ? doubleOfOrdered(integer) : integer;
}

export class ConstantTable implements RowSequence {
  readonly length: number;
  readonly columns: readonly ConstantColumn[];

  private constructor(length: number, columns: readonly ConstantColumn[]) {
    this.length = length;
    this.columns = columns;
  }

  /** Converts rows, unless they are a table already. `types` may list more columns than the rows have. */
  static of(rows: RowSequence, types: readonly ValueType[]): ConstantTable {
    if (rows instanceof ConstantTable) return rows;
    const all = [...rows];
    const columns = types.slice(0, all[0]?.length).map((type, index) =>
      columnOfValues(
        type,
        all.map((row) => row[index] ?? null),
      ),
    );
    return new ConstantTable(all.length, columns);
  }

  /**
   * Copies the columns that `open` returns cursors for. Returns undefined if the cells and strings exceed `maxBytes`, or if a
   * string is not UTF-8.
   */
  static copy(
    length: number,
    types: readonly ValueType[],
    open: (column: number) => RowBatches | undefined,
    maxBytes: number,
  ): ConstantTable | undefined {
    let freeBytes = maxBytes - length * types.length * CELL_BYTES;
    const columns: ConstantColumn[] = [];
    for (const [index, type] of types.entries()) {
      const batches = freeBytes < 0 ? undefined : open(index);
      const column = batches && columnOfBatches(type, length, batches, freeBytes);
      if (column === undefined || !hasValidTexts(column)) return undefined;
      freeBytes -= column.texts.length;
      columns.push(column);
    }
    return new ConstantTable(length, columns);
  }

  *[Symbol.iterator](): Iterator<readonly Value[]> {
    for (let row = 0; row < this.length; row += 1) yield this.columns.map((column) => valueAt(column, row));
  }
}
