/** Ends a join with `keepsRows`, as for syslog: each line stays a row, and the first one of a crash gets its text. */

import { findNeedles, NeedleSet } from "../needles";
import { RecordShapes, startsRecord } from "../record-shapes";
import { FIRST_ROWS, firstRowOf, MAX_ROWS, NEEDED_ROWS, nextRowOf, startOf, TextJoin } from "../text-join";
import { i64At, spanOf, Vector } from "../vector";

/** Per row (u8): whether it is the first of several lines of a crash. */
const STARTS_CRASH = memory.data(MAX_ROWS, 16);

/** Sets the first row of each line to the row that it is part of. */
export function linkRawLines(join: TextJoin, rows: u32): void {
  let open = rows;
  for (let row: u32 = 0; row < rows; row++) {
    const end = load<u32>(join.raw + (usize(row) << 3), 4);
    if (join.rowShapes == 0 || startsRecord(startOf(join, row), end, changetype<RecordShapes>(join.rowShapes))) open = row;
    store<u8>(STARTS_CRASH + row, u8(firstRowOf(row) == row && nextRowOf(row) != 0));
    store<u16>(FIRST_ROWS + (usize(row) << 1), u16(min(open, row)));
    store<u16>(NEEDED_ROWS + (usize(row) << 1), u16(min<u32>(open, load<u16>(NEEDED_ROWS + (usize(row) << 1)))));
  }
}

/** Like `writeRecords` in join-texts.ts. */
export function writeLineRows(join: TextJoin, rows: u32, cut: u32): u32 {
  let count: u32 = 0;
  let buffer = join.buffer;
  join.lineCount = 0;
  join.byteCount = 0;
  for (let row: u32 = 0, next: u32 = 0; row < cut; row = next) {
    const raw = load<u64>(join.raw + (usize(row) << 3));
    let end = u32(raw >> 32);
    for (next = row + 1; next < cut && firstRowOf(next) == row; next++) {
      if (load<u32>(join.raw + (usize(next) << 3), 4) > u32(startOf(join, next))) end = load<u32>(join.raw + (usize(next) << 3), 4);
    }
    if (startOf(join, row) < join.rangeStart || startOf(join, row) >= join.rangeEnd) continue;
    join.lineCount += next - row;
    join.byteCount += u32((next < rows ? startOf(join, next) : join.next) - startOf(join, row));
    if (join.needles != 0 && findNeedles(startOf(join, row), end, changetype<NeedleSet>(join.needles)) == 0) continue;
    const offset = usize(count++) << 3;
    const text = buffer;
    if (load<u8>(STARTS_CRASH + row) != 0) buffer = writeCrash(join, row, buffer);
    store<u64>(join.texts + offset, buffer == text ? 0 : spanOf(text, u32(buffer - text)));
    store<u64>(join.records + offset, u64(end) | (u64(next - row) << 32));
    store<u64>(join.lines + offset, raw);
  }
  return count;
}

/** Concatenates the messages of a crash, with tabs for rsyslog's `#011`. Returns the address after them. */
function writeCrash(join: TextJoin, first: u32, buffer: usize): usize {
  let top = buffer;
  for (let row = first; top == buffer || row != 0; row = nextRowOf(row)) {
    let at = usize(load<u32>(join.inner + (usize(row) << 3)));
    const end = usize(load<u32>(join.inner + (usize(row) << 3), 4));
    for (; at + 4 <= end && load<u32>(at) == 0x31313023; at += 4) store<u8>(top++, 0x09);
    memory.copy(top, at, end - at);
    top += end - at;
    store<u8>(top++, 0x0a);
  }
  return top - 1;
}

/** Writes the text of each row's crash to `out` or, if it starts none, its span in `texts`. */
export function preferCrashTexts(crashes: usize, texts: Vector, out: usize, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const crash = load<i64>(crashes + (usize(row) << 3));
    store<i64>(out + (usize(row) << 3), crash != 0 ? crash : i64At(texts, row));
  }
}
