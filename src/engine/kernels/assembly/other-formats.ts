/** Lets other formats parse some rows of a batch again. Row sets have one byte per row, which is 0 or 1. */

import { hasUncoloredShape, RecordShapes } from "./record-shapes";
import { i64At, isNull, setI64, setNull, Vector } from "./vector";

/** Empties the lines and records of the rows that are not in `pending`, so that parsing them takes no time. */
export function keepPendingLines(lines: usize, records: usize, pending: usize, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    if (load<u8>(pending + row) != 0) continue;
    const start = load<u32>(lines + (row << 3));
    store<u32>(lines + (row << 3), start, 4);
    store<u32>(records + (row << 3), start);
  }
}

/**
 * Restricts `live` to the pending rows, and moves those from `pending` to `parsed`. Returns their number of lines.
 * `records` is 0 if each row is one line.
 */
export function takePendingRows(live: usize, pending: usize, parsed: usize, records: usize, rows: u32): u32 {
  let lines: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const isTaken = load<u8>(live + row) & load<u8>(pending + row);
    store<u8>(live + row, isTaken);
    if (isTaken == 0) continue;
    store<u8>(pending + row, 0);
    store<u8>(parsed + row, 1);
    lines += records == 0 ? 1 : load<u32>(records + (row << 3), 4);
  }
  return lines;
}

/**
 * Writes to `chosen` the rows in `list` that are still pending, and whose line has one of the shapes. Returns their number.
 * If that is 0, `chosen` is unspecified.
 */
export function chooseShaped(lines: usize, shapes: RecordShapes, list: usize, listed: u32, pending: usize, chosen: usize, rows: u32): u32 {
  let count: u32 = 0;
  for (let index: u32 = 0; index < listed; index++) {
    const row = load<u32>(list + (index << 2));
    const start = load<u32>(lines + (row << 3));
    const end = load<u32>(lines + (row << 3), 4);
    if (load<u8>(pending + row) == 0 || start >= end || !hasUncoloredShape(start, end, shapes)) continue;
    if (count++ == 0) memory.fill(chosen, 0, rows);
    store<u8>(chosen + row, 1);
  }
  return count;
}

/** Copies the live rows of an 8-byte column, except NULLs. */
export function copyLiveValues(column: Vector, live: usize, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    if (load<u8>(live + row) == 0 || isNull(column, row) != 0) continue;
    setI64(out, row, i64At(column, row));
    setNull(out, row, 0);
  }
}
