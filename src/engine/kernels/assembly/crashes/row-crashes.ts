/** Determines the roles of the wrapped lines in a batch. See join-texts.ts. */

import { findNewline } from "../lines";
import { startOfLine } from "../prefilter-lines";
import { RecordShapes } from "../record-shapes";
import { MAX_ROWS } from "../text-join";
import { startsWith } from "../traces/text";
import { kindAt, nextLine, positionOf, previousLine, reachBytes, StreamRows, useRows, windowBytes } from "./crash-text";
import { FIRST, headOf, INSIDE, lastLineOf, OUTSIDE } from "./find-crashes";
import { isBoundary, isFrame, mayBeFrame, startsWithPair, STRUCTURED } from "./line-kinds";

/** In PREVIOUS, marks a row that does not start a line of a stream. */
export const NO_LINE: u32 = 0xffff;

const ROWS = changetype<StreamRows>(memory.data(16, 16));
const PREVIOUS = memory.data(MAX_ROWS * 2, 16);
const NEXT = memory.data(MAX_ROWS * 2, 16);
/** Per row (u16): the last line of its stream's latest trace, and the first row that its role depends on. */
const TAKEN = memory.data(MAX_ROWS * 2, 16);
const NEEDED = memory.data(MAX_ROWS * 2, 16);
const ROLES = memory.data(MAX_ROWS, 16);

/** `raw` and `inner` are those of a `TextJoin`. */
export function beginRows(raw: usize, inner: usize, shapes: RecordShapes): void {
  ROWS.raw = raw;
  ROWS.inner = inner;
  ROWS.previous = PREVIOUS;
  ROWS.next = NEXT;
  useRows(ROWS, shapes);
}

/** `line` is the previous line of the row's stream, 0 or NO_LINE. */
@inline
export function setPreviousLine(row: u32, line: u32): void {
  store<u16>(PREVIOUS + (usize(row) << 1), u16(line));
}

@inline
export function roleOfRow(row: u32): u32 {
  return load<u8>(ROLES + row);
}

/** Returns the first row without which a row would have another role. */
@inline
export function rowNeededBy(row: u32): u32 {
  return load<u16>(NEEDED + (usize(row) << 1));
}

@inline
function isFrameRow(row: u32): bool {
  const inner = ROWS.inner + (usize(row) << 3);
  return previousLine(row + 1) != NO_LINE && mayBeFrame(load<u32>(inner), load<u32>(inner, 4)) && isFrame(kindAt(row + 1));
}

function markCrash(first: usize, last: usize): void {
  const before = previousLine(first);
  const isNeeded = kindAt(before) == STRUCTURED && positionOf(first) - positionOf(before) <= windowBytes();
  for (let line = first; line != 0 && line <= last && positionOf(line) - positionOf(first) <= reachBytes(); line = nextLine(line)) {
    store<u8>(ROLES + line - 1, line == first ? FIRST : INSIDE);
    store<u16>(NEEDED + ((line - 1) << 1), u16((isNeeded ? before : first) - 1));
  }
}

/** The lines of a trace that are outside a crash would start one if a batch began after their frame. */
function keepWithFrames(firstFrame: usize, last: usize): void {
  let frame = firstFrame;
  for (let line = frame; line != 0 && line <= last; line = nextLine(line)) {
    if (roleOfRow(u32(line) - 1) != OUTSIDE) {
      frame = line;
      continue;
    }
    if (isFrame(kindAt(line))) frame = line;
    if (positionOf(line) - positionOf(frame) <= 2 * windowBytes()) store<u16>(NEEDED + ((line - 1) << 1), u16(frame - 1));
  }
}

/** Call it after {@link setPreviousLine} for each row. Returns false, without setting any role, if no row is a frame. */
export function markCrashes(rows: u32): bool {
  let firstFrame: u32 = 0;
  while (firstFrame < rows && !isFrameRow(firstFrame)) firstFrame++;
  if (firstFrame == rows) return false;
  memory.fill(ROLES, u8(OUTSIDE), rows);
  memory.fill(NEXT, 0, rows << 1);
  memory.fill(TAKEN, 0, rows << 1);
  for (let line: usize = 1; line <= rows; line++) {
    const previous = previousLine(line);
    store<u16>(NEEDED + ((line - 1) << 1), u16(line - 1));
    if (previous != 0 && previous != NO_LINE) store<u16>(NEXT + ((previous - 1) << 1), u16(line));
  }
  for (let row = firstFrame; row < rows; row++) {
    const previous = previousLine(row + 1);
    let taken: usize = previous == 0 || previous == NO_LINE ? 0 : load<u16>(TAKEN + ((previous - 1) << 1));
    if (taken <= row && isFrameRow(row)) {
      const first = headOf(row + 1, taken == 0 ? 0 : positionOf(taken));
      taken = lastLineOf(row + 1);
      if (first != 0) markCrash(first, taken);
      keepWithFrames(row + 1, taken);
    }
    store<u16>(TAKEN + (usize(row) << 1), u16(taken));
  }
  return true;
}

/** Returns the first row of a stream that a frame at or after the address `next` can affect, or else `rows`. */
export function firstUnsettledRow(lastLine: usize, next: usize, rows: u32): u32 {
  let row = rows;
  for (let line = lastLine; line != 0 && next - positionOf(line) <= windowBytes(); line = previousLine(line)) {
    row = u32(line) - 1;
    if (isBoundary(kindAt(line))) break;
  }
  return row;
}

/** Returns the address of the text in a line of Docker or CRI, or 0. The timestamp of CRI has 20 to 35 bytes. */
@inline
export function innerStartOf(line: usize): usize {
  if (load<u64>(line) == 0x223a22676f6c227b) return line + 8; // {"log":"
  const stream = line + 21 + usize(ctz(i8x16.bitmask(i8x16.eq(v128.load(line, 20), i8x16.splat(0x20))) | 0x8000));
  return (load<u32>(stream) & 0xffffff) == 0x647473 && load<u8>(stream, 8) == 0x20 ? stream + 9 : 0; // std
}

/**
 * Returns the start of the first line of a container whose raw bytes do not show a JSON or logfmt record, or else `end`.
 * The search starts with the line that contains `at`. `floor` starts a line.
 */
export function findUnstructuredLine(floor: usize, at: usize, end: usize): usize {
  for (let line = startOfLine(floor, at); line < end; ) {
    const lineEnd = findNewline(line, end);
    const inner = innerStartOf(line);
    if (inner == 0 || inner >= lineEnd) return line;
    const isObject = startsWith(inner, lineEnd, inner == line + 8 ? '{\\"' : '{"');
    if (!isObject && !startsWithPair(inner, min(lineEnd, inner + 256))) return line;
    line = lineEnd + 1;
  }
  return end;
}
