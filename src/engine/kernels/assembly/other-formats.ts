/** Lets other formats parse some rows of a batch again. Row sets have one byte per row, which is 0 or 1. */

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

/** Copies the live rows of an 8-byte column, except NULLs. */
export function copyLiveValues(column: Vector, live: usize, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    if (load<u8>(live + row) == 0 || isNull(column, row) != 0) continue;
    setI64(out, row, i64At(column, row));
    setNull(out, row, 0);
  }
}
