/**
 * Records of several lines, such as a message with its stack trace. A line begins a record if its first bytes have one of a
 * format's shapes, or a zero byte is in front. Any other line goes on with the record before it, if that began at most
 * `reach` bytes before the line; else it stands alone, and so do those behind it. Nothing here depends on where a range of
 * the file begins, so that every split of a file gives the same records.
 */

import { findNewline, LineSplit, splitLines } from "./lines";
import { Vector } from "./vector";

/** What the lines look like that begin records. `count` shapes follow, each {v128 lowest, v128 width, u32 length}, aligned to 16. */
@unmanaged
export class RecordShapes {
  count: u32;
  reach: u32;
}

const SHAPES_AT: usize = 16;
const SHAPE_BYTES: usize = 48;
const NO_END: usize = 0xffffffff;

/** Whether each of the first 16 bytes of a line lies in its class. Short lines are followed by others: their length is compared. */
@inline
export function beginsRecord(start: usize, end: usize, shapes: RecordShapes): bool {
  const text = v128.load(start);
  let shape = changetype<usize>(shapes) + SHAPES_AT;
  for (let left = shapes.count; left > 0; left--) {
    const distance = i8x16.sub(text, v128.load(shape));
    if (i8x16.all_true(i8x16.le_u(distance, v128.load(shape, 16))) && end - start >= load<u32>(shape, 32)) return true;
    shape += SHAPE_BYTES;
  }
  return start < end && load<u8>(start) == 0;
}

/**
 * As `splitLines`, but a row is the first line of a record. Writes {u32 end, u32 lines} of each record to `records`: its end
 * is that of its last line that is not empty. A record that may go on behind the text is left for the next call.
 */
export function splitRecords(
  split: LineSplit,
  lines: usize,
  records: usize,
  maxLines: u32,
  batchBytes: u32,
  shapes: RecordShapes,
): u32 {
  const rangeEnd = split.rangeEnd;
  const textEnd = split.textEnd;
  const isLastText = split.isLastText;
  const batchEnd = split.lineStart + batchBytes;
  let rows: u32 = 0;
  let joined: u32 = 0;
  let isOpen = false;
  let isComplete = false;
  split.rangeEnd = NO_END;
  // Of a record that was left, the lines are split again; the last one is searched only where it was not.
  const searched = split.searchFrom;
  const lastLine = split.lastLine;
  if (lastLine > split.lineStart) {
    split.searchFrom = split.lineStart;
    split.textEnd = lastLine;
    split.isLastText = 0;
  }
  while (true) {
    const found = splitLines(split, lines + (usize(rows) << 3), maxLines - rows, batchBytes);
    const foundEnd = rows + found;
    for (let row = rows; row < foundEnd; row++) {
      const line = load<u64>(lines + (usize(row) << 3));
      const start = usize(u32(line));
      const end = usize(line >> 32);
      const isFirst = beginsRecord(start, end, shapes);
      if (isFirst || !isOpen || start - usize(load<u32>(lines + (usize(rows - 1) << 3))) > usize(shapes.reach)) {
        if (start >= rangeEnd) {
          split.lineStart = start;
          isComplete = true;
          break;
        }
        isOpen = isFirst;
        store<u64>(lines + (usize(rows) << 3), line);
        store<u64>(records + (usize(rows) << 3), u64(end) | (u64(1) << 32));
        rows++;
      } else {
        const record = records + (usize(rows - 1) << 3);
        if (end > start) store<u32>(record, u32(end));
        store<u32>(record, load<u32>(record, 4) + 1, 4);
        joined++;
      }
    }
    if (isComplete) break;
    if (split.textEnd != textEnd && split.lineStart == split.textEnd) {
      split.textEnd = textEnd;
      split.isLastText = isLastText;
      split.searchFrom = searched;
    } else if (found == 0 || split.lineStart == textEnd) {
      isComplete = isLastText != 0;
      break;
    }
    if (rows > 1 && (rows == maxLines || split.lineStart >= batchEnd)) break;
  }
  split.rangeEnd = rangeEnd;
  split.textEnd = textEnd;
  split.isLastText = isLastText;
  split.lastLine = split.lineStart;
  if (isComplete) {
    split.searchFrom = split.lineStart;
  } else if (isOpen) {
    rows--;
    joined -= load<u32>(records + (usize(rows) << 3), 4) - 1;
    split.lineStart = usize(load<u32>(lines + (usize(rows) << 3)));
  }
  split.skipped = joined;
  return rows;
}

/**
 * Steps over lines that go on with a record that began before the range: those up to `until`, before the first that begins
 * one. Returns 0 while that is not known, since the text ends within a line.
 */
export function skipRecord(split: LineSplit, until: usize, shapes: RecordShapes): u32 {
  while (split.lineStart <= until && split.lineStart < split.rangeEnd && split.lineStart < split.textEnd) {
    const newline = findNewline(split.searchFrom, split.textEnd);
    if (newline == split.textEnd && split.isLastText == 0) {
      split.searchFrom = newline;
      return 0;
    }
    if (beginsRecord(split.lineStart, withoutReturn(split.lineStart, newline), shapes)) {
      split.searchFrom = split.lineStart;
      return 1;
    }
    split.lineStart = newline < split.textEnd ? newline + 1 : newline;
    split.searchFrom = split.lineStart;
  }
  return split.lineStart < split.textEnd || split.isLastText != 0 ? 1 : 0;
}

/** Start of the last line in [from, to) that begins a record, or 0. `from` is the start of a line; text goes on to `textEnd`. */
export function lastRecordStart(from: usize, to: usize, textEnd: usize, shapes: RecordShapes): usize {
  let start = to;
  while (start > from) {
    start--;
    if (start > from && load<u8>(start - 1) != 0x0a) continue;
    if (beginsRecord(start, withoutReturn(start, findNewline(start, min(start + 32, textEnd))), shapes)) return start;
  }
  return 0;
}

@inline
function withoutReturn(start: usize, end: usize): usize {
  return end - usize(u32(end > start) & u32(load<u8>(end - 1) == 0x0d));
}

/** Lines behind the first of the records that are no rows. */
export function countUnparsedContinuations(records: usize, live: usize, rows: u32): u32 {
  let count: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    if (load<u8>(live + row) == 0) count += load<u32>(records + (usize(row) << 3), 4) - 1;
  }
  return count;
}

/** As `copyLines`, for whole records. */
export function copyRecords(lines: usize, records: usize, rows: u32, values: usize): void {
  for (let row: u32 = 0; row < rows; row++) {
    const start = load<u32>(lines + (usize(row) << 3));
    const end = load<u32>(records + (usize(row) << 3));
    store<u64>(values + (usize(row) << 3), u64(start) | (u64(end - start) << 32));
  }
}

/** Lengthens the strings of a column to the ends of their records; one that is NULL begins where the first line ends. */
export function extendToRecords(lines: usize, records: usize, live: usize, rows: u32, out: Vector): void {
  const values = out.values;
  const nulls = out.nulls;
  for (let row: u32 = 0; row < rows; row++) {
    const end = load<u32>(lines + (usize(row) << 3), 4);
    const recordEnd = load<u32>(records + (usize(row) << 3));
    if (recordEnd <= end || load<u8>(live + row) == 0) continue;
    const start = load<u8>(nulls + row) != 0 ? end : load<u32>(values + (usize(row) << 3));
    store<u64>(values + (usize(row) << 3), u64(start) | (u64(recordEnd - start) << 32));
    store<u8>(nulls + row, 0);
  }
}
