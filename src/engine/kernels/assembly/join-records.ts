/**
 * Joins multiline records, such as a message and its stack trace. A line starts a record if its first bytes match one
 * of the shapes, if it starts with a NUL byte, if it is a JSON log record or an access log line, or if one of the
 * format's rules applies. Color codes are ignored. Any other line continues the previous record, provided that
 * the record started at most `reach` bytes earlier. Otherwise the line stands alone, as do the continuation lines after
 * it.
 *
 * These rules do not depend on where a range starts, so any split of a file yields the same records.
 */

import { cleanText, COLORS, ESCAPE } from "./clean-text";
import { findNewline, LineSplit, splitLines } from "./lines";
import { monthOf } from "./timestamps";
import { isWordByte, lowBytes, Vector } from "./vector";

/**
 * Patterns for lines that start a record. Followed by:
 * - a u32 for each first byte of a line: the number of shapes up to the last one that allows it;
 * - `count` shapes of {v128 lowest, v128 width, u32 length}, aligned to 16 bytes;
 * - `traceCount` shapes of lines in stack traces.
 */
@unmanaged
export class RecordShapes {
  count: u32;
  reach: u32;
  traceCount: u32;
  /** Flags for `RULES` in record-shapes.ts. */
  rules: u32;
}

const TEXT_BEGINS: u32 = 1;
const EXCEPTIONS_BEGIN: u32 = 2;
const ONLY_SHAPES: u32 = 4;
const COUNTS_AT: usize = 16;
const SHAPES_AT: usize = COUNTS_AT + 256 * 4;
const SHAPE_BYTES: usize = 48;
const NO_END: usize = 0xffffffff;
/** Only this many bytes of a line determine whether it starts a record. Keep in sync with record-shapes.ts. */
const START_BYTES: usize = 256;
const UNCOLORED = memory.data(256 + 16);

@inline
export function startsRecord(start: usize, end: usize, shapes: RecordShapes): bool {
  return hasShape(start, end, shapes) || beginsOtherwise(start, min(end, start + START_BYTES), shapes);
}

function beginsOtherwise(start: usize, end: usize, shapes: RecordShapes): bool {
  const first = load<u8>(start);
  if (start >= end || first == 0x20 || first == 0x09) return false;
  if (first == 0) return true;
  if ((shapes.rules & ONLY_SHAPES) != 0) return false;
  let at = start;
  while (at < end && load<u8>(at) != ESCAPE) at++;
  if (at == end) return isOtherRecord(start, end) || beginsByRule(start, end, shapes);
  const cleanEnd = cleanText(start, end, COLORS, UNCOLORED);
  return hasShape(UNCOLORED, cleanEnd, shapes) || isOtherRecord(UNCOLORED, cleanEnd) || beginsByRule(UNCOLORED, cleanEnd, shapes);
}

function beginsByRule(start: usize, end: usize, shapes: RecordShapes): bool {
  if ((shapes.rules & TEXT_BEGINS) == 0 || start >= end || load<u8>(start) <= 0x20) return false;
  if (isException(start, end)) return (shapes.rules & EXCEPTIONS_BEGIN) != 0;
  const traces = changetype<usize>(shapes) + SHAPES_AT + usize(shapes.count) * SHAPE_BYTES;
  return !matchesAny(start, end, traces, shapes.traceCount) && !isFrame(start, end);
}

/** See `EXCEPTION` in record-shapes.ts. */
export function isException(start: usize, end: usize): bool {
  let at = start;
  let lastName = start;
  for (; at < end; at++) {
    const byte = load<u8>(at);
    if (byte == 0x2e) lastName = at + 1;
    if (!isWordByte(byte) && byte != 0x5f && byte != 0x2e && byte != 0x24 && byte != 0x5c) break;
  }
  const length = at - start;
  const next = at < end ? load<u8>(at) : 0;
  if (length == 9 && next == 0x20 && load<u64>(start) == 0x6361626563617254 && load<u8>(at - 1) == 0x6b) return true; // Traceback
  if (next == 0x3a && u32(load<u8>(start)) - 0x61 < 26 && u32(load<u8>(lastName)) - 0x41 < 26) return true; // `shop.Gone:`
  const isNamed =
    (length >= 5 && load<u8>(at - 5) == 0x45 && load<u32>(at - 4) == 0x726f7272) || // Error
    (length >= 9 && load<u8>(at - 9) == 0x45 && load<u64>(at - 8) == 0x6e6f697470656378); // Exception
  const hasBracket = next == 0x20 && at + 1 < end && (load<u8>(at + 1) == 0x5b || load<u8>(at + 1) == 0x28);
  return isNamed && (at == end || next == 0x3a || hasBracket);
}

/** See `FRAME` in record-shapes.ts. */
function isFrame(start: usize, end: usize): bool {
  for (let at = start; at + 5 <= end; at++) {
    if (load<u32>(at, 1) == 0x206e693a && u32(load<u8>(at)) - 0x30 < 10) return true; // `7:in `
  }
  const first = u32(load<u8>(start));
  if (first == 0x2f) return isGoFile(start, end);
  if (first - 0x61 >= 26) return end - start == 1 && (first == 0x7b || first == 0x5b);
  let hasDot = false;
  let at = start;
  for (; at < end && load<u8>(at) != 0x20 && load<u8>(at) != 0x28; at++) if (load<u8>(at) == 0x2e) hasDot = true;
  return hasDot && (at == end || (load<u8>(at) == 0x28 && (at + 1 == end || u32(load<u8>(at + 1)) - 0x31 >= 9)));
}

/** Whether the first word has `.go:` and a digit. */
function isGoFile(start: usize, end: usize): bool {
  for (let at = start; at + 5 <= end && load<u8>(at) != 0x20; at++) {
    if (load<u32>(at) == 0x3a6f672e && u32(load<u8>(at, 4)) - 0x30 < 10) return true;
  }
  return false;
}

/** See `OTHER_RECORD` in record-shapes.ts. */
function isOtherRecord(start: usize, end: usize): bool {
  const isObject = load<u8>(start) == 0x7b;
  for (let at = start; at < end; at++) {
    const byte = load<u8>(at);
    if (isObject ? byte == 0x22 && isLogKey(at + 1, end) : byte == 0x5b && isAccessTime(at + 1, end)) return true;
  }
  return false;
}

function isLogKey(at: usize, end: usize): bool {
  const word = (load<u64>(at) | 0x2020202020202020) & lowBytes(u32(min(end - at, 8)));
  return (
    (word & lowBytes(4)) == 0x656d6974 || // time
    (word & lowBytes(5)) == 0x6c6576656c || // level
    (word & lowBytes(4)) == 0x2267736d || // msg"
    (word & lowBytes(3)) == 0x227374 || // ts"
    (word & lowBytes(2)) == 0x7460 || // @t
    (word & lowBytes(5)) == 0x6574616424 || // $date
    word == 0x7974697265766573 // severity
  );
}

/** Matches `02/Mar/2026:`. */
function isAccessTime(at: usize, end: usize): bool {
  return at + 12 <= end && load<u8>(at, 2) == 0x2f && load<u8>(at, 6) == 0x2f && load<u8>(at, 11) == 0x3a && monthOf(at + 3) != 0;
}

@inline
function hasShape(start: usize, end: usize, shapes: RecordShapes): bool {
  const count = load<u32>(changetype<usize>(shapes) + (usize(load<u8>(start)) << 2), COUNTS_AT);
  return matchesAny(start, end, changetype<usize>(shapes) + SHAPES_AT, count);
}

/**
 * Whether each of a line's first 16 bytes is within the byte range of some shape. Also checks the length, because the
 * load may extend into the next line.
 */
@inline
function matchesAny(start: usize, end: usize, first: usize, count: u32): bool {
  const text = v128.load(start);
  let shape = first;
  for (let left = count; left > 0; left--) {
    const distance = i8x16.sub(text, v128.load(shape));
    if (i8x16.all_true(i8x16.le_u(distance, v128.load(shape, 16))) && end - start >= load<u32>(shape, 32)) return true;
    shape += SHAPE_BYTES;
  }
  return false;
}

/**
 * Like `splitLines`, but emits only the first line of each record. Writes {u32 end, u32 lines} per record to `records`,
 * where `end` is the end of its last nonempty line. A record that may continue past the buffered text is deferred to
 * the next call.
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
  // Split the lines of a deferred record again, but resume the newline search in its last line where it left off.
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
      const isFirst = startsRecord(start, end, shapes);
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
 * Skips the continuation lines of a record that started before the range. Stops after `until`, or at the first line
 * that starts a record. Returns 0 if the text ends mid-line and more is needed.
 */
export function skipRecord(split: LineSplit, until: usize, shapes: RecordShapes): u32 {
  while (split.lineStart <= until && split.lineStart < split.rangeEnd && split.lineStart < split.textEnd) {
    const newline = findNewline(split.searchFrom, split.textEnd);
    if (newline == split.textEnd && split.isLastText == 0) {
      split.searchFrom = newline;
      return 0;
    }
    if (startsRecord(split.lineStart, withoutReturn(split.lineStart, newline), shapes)) {
      split.searchFrom = split.lineStart;
      return 1;
    }
    split.lineStart = newline < split.textEnd ? newline + 1 : newline;
    split.searchFrom = split.lineStart;
  }
  return split.lineStart < split.textEnd || split.isLastText != 0 ? 1 : 0;
}

/**
 * Returns the start of the last line in [from, to) that starts a record, or 0. `from` must be a line start. Text is
 * available up to `textEnd`.
 */
export function lastRecordStart(from: usize, to: usize, textEnd: usize, shapes: RecordShapes): usize {
  let start = to;
  while (start > from) {
    start--;
    if (start > from && load<u8>(start - 1) != 0x0a) continue;
    if (startsRecord(start, withoutReturn(start, findNewline(start, min(start + START_BYTES + 2, textEnd))), shapes)) return start;
  }
  return 0;
}

@inline
function withoutReturn(start: usize, end: usize): usize {
  return end - usize(u32(end > start) & u32(load<u8>(end - 1) == 0x0d));
}

/** Counts the continuation lines of records that did not parse. */
export function countUnparsedContinuations(records: usize, live: usize, rows: u32): u32 {
  let count: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    if (load<u8>(live + row) == 0) count += load<u32>(records + (usize(row) << 3), 4) - 1;
  }
  return count;
}

/** Like `copyLines`, for whole records. */
export function copyRecords(lines: usize, records: usize, rows: u32, values: usize): void {
  for (let row: u32 = 0; row < rows; row++) {
    const start = load<u32>(lines + (usize(row) << 3));
    const end = load<u32>(records + (usize(row) << 3));
    store<u64>(values + (usize(row) << 3), u64(start) | (u64(end - start) << 32));
  }
}

/** Extends each string to the end of its record. A NULL becomes the text that follows the record's first line. */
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
