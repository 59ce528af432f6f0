/** Determines the roles of lines in a text without a wrapper. Only the text around the lines that are asked for is examined. */

import { findNewline, LineSplit } from "../lines";
import { startOfLine } from "../prefilter-lines";
import { RecordShapes, START_BYTES } from "../record-shapes";
import { evidentKindAt, floor, kindAt, nextLine, previousLine, reachBytes, useText, windowBytes } from "./crash-text";
import { FIRST, headOf, INSIDE, lastLineOf, OUTSIDE } from "./find-crashes";
import { FATAL, isFrame, mayBeFrame, mayStartFrame, NO_KIND, STRUCTURED } from "./line-kinds";

const NO_MORE: usize = 0xffffffff;
const HEADER_REACH_BYTES: usize = 2048;

/** The next line to test for a frame. */
let cursor: usize = 0;
/** The first and the last line of the latest trace. `first` is 0 if it has no head. */
let first: usize = 0;
let last: usize = 0;

/** The line whose role was last asked for. */
let asked: usize = 0;

function restart(): void {
  cursor = floor;
  first = 0;
  last = 0;
  asked = 0;
}

/** Selects the text for {@link roleOf}. `start` starts a line. */
export function beginCrashes(start: usize, end: usize, shapes: RecordShapes): void {
  useText(start, end, shapes);
  restart();
}

/** Selects the text of the last {@link beginCrashes} again. The search continues, so a batch does not look back into the previous ones. */
export function resumeCrashes(start: usize, end: usize, shapes: RecordShapes): void {
  useText(start, end, shapes);
}

/** Returns a line from which a search finds the role of `line`, but none before the cursor. */
function searchStartOf(line: usize): usize {
  const limit = reachBytes() + 2 * windowBytes();
  let at = line;
  while (at > cursor && line - at <= limit && evidentKindAt(at) == NO_KIND) at = previousLine(at);
  return at;
}

/** `next` is the line after `line`, or 0. */
@inline
function isFrameBefore(line: usize, next: usize): bool {
  return (next == 0 || mayBeFrame(line, next - 1)) && isFrame(kindAt(line));
}

/** Returns the next frame if its crash can contain `line`, or else 0. */
function nextFrameFor(line: usize): usize {
  while (cursor <= line + windowBytes()) {
    // No crash continues past a header. That only saves work, and a log without one nearby probably has none.
    if (cursor > line && cursor - line < HEADER_REACH_BYTES && evidentKindAt(cursor) != NO_KIND) break;
    const next = nextLine(cursor);
    if (isFrameBefore(cursor, next)) return cursor;
    cursor = next == 0 ? NO_MORE : next;
  }
  return 0;
}

/** It is fastest for lines in order. The text must include two windows and the reach before a line, and a window after it. */
export function roleOf(line: usize): u32 {
  if (line < asked) restart();
  asked = line;
  if (line > cursor) cursor = searchStartOf(line);
  while (last < line) {
    const frame = nextFrameFor(line);
    if (frame == 0) return OUTSIDE;
    first = headOf(frame, last);
    last = lastLineOf(frame);
    const next = nextLine(last);
    cursor = next == 0 ? NO_MORE : next;
  }
  if (first == 0 || line < first || line - first > reachBytes()) return OUTSIDE;
  return line == first ? FIRST : INSIDE;
}

/** Returns the address up to which the roles of lines do not depend on the text after `end`, which is not the end of the input. */
export function endOfSettledLines(end: usize): usize {
  const margin = windowBytes() + START_BYTES + 2;
  const limit = end - floor > margin ? end - margin : floor;
  for (let lineEnd = startOfLine(limit, end); lineEnd > limit; ) {
    const line = startOfLine(limit, lineEnd - 1);
    if (line > limit && evidentKindAt(line) != NO_KIND) return lineEnd;
    lineEnd = line;
  }
  return limit;
}

/** Whether the roles of a line and those after it are independent of the text before it. `end` is the end of the text. */
export function isCrashBoundary(line: usize, end: usize): bool {
  return line < end && findNewline(line, end) < end && evidentKindAt(line) != NO_KIND;
}

/**
 * Whether any of the lines that were just split may be in a crash, or the next one is. With `areAll`, no line was left out,
 * so one of them is then a frame.
 */
export function mayHaveCrashes(split: LineSplit, lines: usize, rows: u32, areAll: bool, textEnd: usize): bool {
  const end = lines + (usize(rows) << 3);
  if (areAll) {
    const isUniform = split.commonStart != 0 && !mayStartFrame(split.commonStart);
    // A failed assertion starts with the name of any program, and may be alone in its batch.
    const tested = isUniform ? min(end, lines + 8) : end;
    for (let entry = lines; entry < tested; entry += 8) if (mayBeFrame(load<u32>(entry), load<u32>(entry, 4)) && isFrame(kindAt(load<u32>(entry)))) return true;
  } else {
    for (let entry = lines; entry < end; entry += 8) {
      const line = usize(load<u32>(entry));
      if (load<u16>(line) != 0x227b && evidentKindAt(line) != STRUCTURED && roleOf(line) != OUTSIDE) return true;
    }
  }
  return split.lineStart < textEnd && roleOf(split.lineStart) == INSIDE;
}

/** Whether the text that {@link beginCrashes} has selected has a frame. */
export function hasFrame(): bool {
  for (let line = floor, next: usize = 0; line != 0; line = next) {
    next = nextLine(line);
    if (isFrameBefore(line, next)) return true;
  }
  return false;
}

/** Writes the entries of `splitRecords` for lines that are records by themselves. */
export function recordsOfLines(lines: usize, records: usize, rows: u32): void {
  for (let offset: usize = 0; offset < usize(rows) << 3; offset += 8) {
    store<u64>(records + offset, u64(load<u32>(lines + offset, 4)) | (u64(1) << 32));
  }
}

/**
 * Sets `out` to 1 for the records that have a frame and, unless it is a fatal report, another line, and to 0 for the others. `joined` has the texts of wrapped records, or is 0.
 * Call it before the tokenizer advances the cursors.
 */
export function markTraces(lines: usize, records: usize, joined: usize, rows: u32, shapes: RecordShapes, out: usize): void {
  for (let row: u32 = 0; row < rows; row++) {
    const offset = usize(row) << 3;
    const firstLine = (joined == 0 ? lines : joined) + offset;
    const start = load<u32>(firstLine);
    const isLine = load<u32>(records + offset, 4) == 1;
    const end = isLine ? load<u32>(firstLine, 4) : load<u32>(records + offset);
    useText(start, end, shapes);
    store<u8>(out + row, u8(start < end && (isLine ? mayBeFrame(start, end) && kindAt(start) == FATAL : hasFrame())));
  }
}
