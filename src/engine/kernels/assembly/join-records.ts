/**
 * Joins multiline records, such as a message and its stack trace. A line starts a record if its first bytes match one
 * of the shapes, if it starts with a NUL byte, if it is a JSON log record or an access log line, or if one of the
 * format's rules applies. Color codes are ignored. Any other line continues the previous record, provided that
 * the record started at most `reach` bytes earlier. Otherwise the line stands alone, as do the continuation lines after
 * it.
 *
 * These rules do not depend on where a range starts, so any split of a file yields the same records.
 */

import { withoutReturn } from "./bytes";
import { endsRecord, startsWithRole } from "./crashes/crash-starts";
import { INSIDE } from "./crashes/find-crashes";
import { isBoundary, kindOf } from "./crashes/line-kinds";
import { roleOf } from "./crashes/text-crashes";
import { findNewline, LineSplit, splitLines } from "./lines";
import { startOfLine } from "./prefilter-lines";
import { beginsOtherwise, CRASH_STARTS, CRASHES, hasShape, LINES_BEGIN, PADDED, RecordShapes, START_BYTES, startsRecord } from "./record-shapes";
import { Vector } from "./vector";

const NO_END: usize = 0xffffffff;
/** After this many starts that a crash may contain, it is faster to split all the text that can matter. */
const MAX_DOUBTS = 64;

/** `open` is the entry of the first line of the record that may continue, or 0. Unless crashes start records, the line has no shape. */
function startsAmongCrashes(start: usize, end: usize, open: u64, shapes: RecordShapes): bool {
  if ((shapes.rules & CRASH_STARTS) == 0) {
    if (beginsOtherwise(start, min(end, start + START_BYTES), shapes)) return roleOf(start) != INSIDE;
    if (open != 0 && !endsRecord(start, end, open, shapes)) return false;
  }
  return startsWithRole(start, end, roleOf(start), open, shapes);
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
  const hasCrashes = (shapes.rules & CRASHES) != 0;
  const haveCrashesPriority = (shapes.rules & CRASH_STARTS) != 0;
  const checksIndented = (shapes.rules & (CRASH_STARTS | PADDED)) != 0;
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
      const previous = lines + (usize(rows - 1) << 3);
      const mayContinue = isOpen && start - usize(load<u32>(previous)) <= usize(shapes.reach);
      let isFirst = !haveCrashesPriority && hasShape(start, end, shapes);
      // Most other lines are indented, and continue a record whether or not they are in a crash.
      if (!isFirst && (checksIndented || !mayContinue || (load<u8>(start) != 0x20 && load<u8>(start) != 0x09))) {
        isFirst = hasCrashes
          ? startsAmongCrashes(start, end, mayContinue ? load<u64>(previous) : 0, shapes)
          : beginsOtherwise(start, min(end, start + START_BYTES), shapes);
      }
      if (isFirst || !mayContinue) {
        if (start >= rangeEnd) {
          split.lineStart = start;
          isComplete = true;
          break;
        }
        isOpen = isFirst;
        store<u64>(lines + (usize(rows) << 3), line);
        store<u64>(records + (usize(rows) << 3), u64(end) | (u64(1) << 32));
        rows++;
        if (isFirst && !haveCrashesPriority) {
          const shaped = takeShapedLines(lines, records, row + 1, foundEnd, rows, rangeEnd, shapes);
          row += shaped;
          rows += shaped;
        }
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
 * Fast path of {@link splitRecords} for the lines from `from` on that have a shape, and thus start a record. Appends them to the
 * first `rows` records, and returns their number. The loop makes no calls, so its variables stay in registers.
 */
function takeShapedLines(lines: usize, records: usize, from: u32, to: u32, rows: u32, rangeEnd: usize, shapes: RecordShapes): u32 {
  let offset = usize(rows) << 3;
  let row = from;
  for (; row < to; row++, offset += 8) {
    const line = load<u64>(lines + (usize(row) << 3));
    const start = usize(u32(line));
    const end = usize(line >> 32);
    if (start >= rangeEnd || !hasShape(start, end, shapes)) break;
    store<u64>(lines + offset, line);
    store<u64>(records + offset, u64(end) | (u64(1) << 32));
  }
  return row - from;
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

/** Like {@link lastRecordStart}, for a line that is also outside any crash that starts before it. It must end before `to`. */
export function lastSureStart(from: usize, to: usize, shapes: RecordShapes): usize {
  let lineEnd = startOfLine(from, to);
  for (let doubts = 0; lineEnd > from && doubts < MAX_DOUBTS; ) {
    const start = startOfLine(from, lineEnd - 1);
    const end = withoutReturn(start, lineEnd - 1);
    if ((shapes.rules & LINES_BEGIN) != 0 || startsRecord(start, end, shapes)) {
      if (isBoundary(kindOf(start, end, shapes))) return start;
      doubts++;
    }
    lineEnd = start;
  }
  return 0;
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
