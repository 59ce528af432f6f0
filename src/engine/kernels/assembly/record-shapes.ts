/** Tests whether a line starts a record. formats/lines/record-shapes.ts has the shapes and the rules. */

import { ESCAPE, isDigitAt, isLetter, isWordByte } from "./ascii";
import { findByte } from "./bytes";
import { cleanText, COLORS } from "./clean-text";
import { monthOf } from "./timestamps";
import { isHeader } from "./unread-values";
import { lowBytes } from "./vector";

/**
 * Patterns for lines that start a record. Followed by:
 * - {u16 first, u16 end} for each first byte of a line: the range of the shapes that allow it. Then the same for the shapes of stack traces;
 * - `count` shapes of {v128 lowest, v128 width, u32 length}, aligned to 16 bytes;
 * - the shapes of stack traces, and those of each list from {@link OPENERS} to {@link TRAILERS}.
 */
@unmanaged
export class RecordShapes {
  count: u32;
  reach: u32;
  /** For each list, a byte with its number of shapes. */
  listCounts: u32;
  /** Flags for `RULES` in formats/lines/record-shapes.ts. */
  rules: u32;
}

export const TEXT_BEGINS: u32 = 1;
const EXCEPTIONS_BEGIN: u32 = 2;
const ONLY_SHAPES: u32 = 4;
export const CRASHES: u32 = 8;
export const CRASH_STARTS: u32 = 16;
export const LINES_BEGIN: u32 = 32;
export const MESSAGES: u32 = 64;
export const PADDED: u32 = 128;
const CLOCKS_BEGIN: u32 = 256;

/** The lists of shapes. Keep in sync with formats/lines/record-rule.ts. */
export const OPENERS: u32 = 1;
export const LINKS: u32 = 2;
export const TRAILERS: u32 = 3;

const START_RANGES_AT: usize = 16;
const TRACE_RANGES_AT: usize = START_RANGES_AT + 256 * 4;
const SHAPES_AT: usize = TRACE_RANGES_AT + 256 * 4;
const SHAPE_BYTES: usize = 48;
/** Only this many bytes of a line determine whether it starts a record. Keep in sync with formats/lines/record-shapes.ts. */
export const START_BYTES: usize = 256;
/** The first colon of a time of day must be within this many bytes. */
const CLOCK_REACH: usize = 128;
const UNCOLORED = memory.data(256 + 16);
/** `Tracebac` as a little-endian word. */
const TRACEBACK: u64 = 0x6361626563617254;

@inline
export function startsRecord(start: usize, end: usize, shapes: RecordShapes): bool {
  return hasShape(start, end, shapes) || beginsOtherwise(start, min(end, start + START_BYTES), shapes);
}

/** {@link startsRecord} for the host, which cannot call an inlined function. */
export function isRecordStart(start: usize, end: usize, shapes: RecordShapes): bool {
  return startsRecord(start, end, shapes);
}

/** {@link hasShape} for the host. */
export function hasStartShape(start: usize, end: usize, shapes: RecordShapes): bool {
  return hasShape(start, end, shapes);
}

/** Whether a line is empty, is indented, or belongs to a stack trace. */
export function mayBeInTrace(start: usize, end: usize, shapes: RecordShapes): bool {
  return start == end || load<u8>(start) <= 0x20 || isException(start, end) || isTraceLine(start, end, shapes);
}

export function beginsOtherwise(start: usize, end: usize, shapes: RecordShapes): bool {
  const first = load<u8>(start);
  if (start >= end || first == 0x09) return false;
  if (first == 0x20) return (shapes.rules & PADDED) != 0 && isPaddedHeader(start, end);
  if (first == 0) return true;
  if ((shapes.rules & ONLY_SHAPES) != 0) return false;
  if ((shapes.rules & TEXT_BEGINS) != 0 && isOrdinaryText(start, end, shapes)) return true;
  if (findByte(start, end, ESCAPE) == end) return beginsByRule(start, end, shapes) || isOtherRecord(start, end, shapes);
  const cleanEnd = cleanText(start, end, COLORS, UNCOLORED);
  return hasShape(UNCOLORED, cleanEnd, shapes) || isOtherRecord(UNCOLORED, cleanEnd, shapes) || beginsByRule(UNCOLORED, cleanEnd, shapes);
}

/** A space, `.`, `:`, `i` and ESC. Loaded from memory, because V8 rebuilds a v128 constant on every use. */
const MARKS = memory.data<u8>([0x20, 0x2e, 0x3a, 0x69, 0x1b]);

/**
 * Returns true for most lines that {@link beginsByRule} accepts, in one pass, and for no others. Their first word is short and has
 * no dot or colon, no bracket follows it, and the line has neither color codes nor the `:i` of a Ruby frame.
 */
@inline
function isOrdinaryText(start: usize, end: usize, shapes: RecordShapes): bool {
  const colon = v128.load_splat<u8>(MARKS, 2);
  const head = v128.load(start);
  const isStop = v128.or(i8x16.le_u(head, v128.load_splat<u8>(MARKS)), i8x16.eq(head, v128.load_splat<u8>(MARKS, 1)));
  const wordEnd = start + usize(ctz(i8x16.bitmask(v128.or(isStop, i8x16.eq(head, colon))) | 0x10000));
  if (wordEnd == start || wordEnd + 1 >= end || load<u8>(wordEnd) != 0x20 || load<u64>(start) == TRACEBACK) return false;
  if (load<u8>(wordEnd, 1) == 0x5b || load<u8>(wordEnd, 1) == 0x28 || hasTraceShape(start, end, shapes)) return false;
  const letter = v128.load_splat<u8>(MARKS, 3);
  const escape = v128.load_splat<u8>(MARKS, 4);
  // This also reads up to 16 bytes of the next line, which can only make it return false.
  let hits = i8x16.eq(head, escape);
  for (let at = wordEnd; at < end; at += 16) {
    const bytes = v128.load(at);
    hits = v128.or(hits, v128.or(i8x16.eq(bytes, escape), v128.and(i8x16.eq(bytes, colon), i8x16.eq(v128.load(at, 1), letter))));
  }
  return !v128.any_true(hits);
}

/** Like {@link hasShape}, but ignores the color codes at the start of a line. */
@inline
export function hasUncoloredShape(start: usize, end: usize, shapes: RecordShapes): bool {
  if (hasShape(start, end, shapes)) return true;
  const escapes = i8x16.bitmask(i8x16.eq(v128.load(start), v128.load_splat<u8>(MARKS, 4)));
  if (escapes == 0 || start + usize(ctz(escapes)) >= end) return false;
  return hasShape(UNCOLORED, cleanText(start, min(end, start + START_BYTES), COLORS, UNCOLORED), shapes);
}

/** Whether the text has a frame of Ruby, as in `7:in `. */
function hasRubyFrame(start: usize, end: usize): bool {
  for (let block = start; block + 5 <= end; block += 16) {
    const isColon = i8x16.eq(v128.load(block, 1), i8x16.splat(0x3a));
    let hits = i8x16.bitmask(v128.and(isColon, i8x16.eq(v128.load(block, 2), i8x16.splat(0x69))));
    for (; hits != 0; hits &= hits - 1) {
      const at = block + usize(ctz(hits));
      if (at + 5 <= end && load<u32>(at, 1) == 0x206e693a && u32(load<u8>(at)) - 0x30 < 10) return true;
    }
  }
  return false;
}

/** Whether the first or second word of an indented line starts a timestamp. */
function isPaddedHeader(start: usize, end: usize): bool {
  let at = start;
  while (at < end && load<u8>(at) == 0x20) at++;
  return startsTimestamp(at, end) || startsTimestamp(findByte(at, end, 0x20) + 1, end);
}

/** Matches `2026-03-02 10:15` and `[02.03.2026T10:15`. */
function startsTimestamp(start: usize, end: usize): bool {
  const date = start + usize(start < end && load<u8>(start) == 0x5b);
  let at = date;
  // Digits, `-`, `.` and `/`
  while (at < end && u32(load<u8>(at)) - 0x2d < 13) at++;
  if (at < date + 2 || at + 6 > end || !isDigitAt(date) || (load<u8>(at) != 0x20 && load<u8>(at) != 0x54)) return false;
  return isDigitAt(at + 1) && isDigitAt(at + 2) && load<u8>(at + 3) == 0x3a && isDigitAt(at + 4) && isDigitAt(at + 5);
}

/** Whether a comparison such as ` > ` or ` >= ` is in the text. */
function hasComparison(start: usize, end: usize): bool {
  for (let at = start + 1; at + 1 < end; at++) {
    const isOperator = u32(load<u8>(at)) - 0x3c < 3; // <, = and >
    if (isOperator && load<u8>(at, 1) == 0x20 && (load<u8>(at - 1) == 0x20 || load<u8>(at) == 0x3d)) return true;
  }
  return false;
}

/** Whether a time of day such as `9:15:30` precedes any apostrophe or comparison. After one, it is a value in a statement. */
function hasClock(start: usize, end: usize): bool {
  const limit = findByte(start, min(end, start + CLOCK_REACH), 0x27);
  for (let at = findByte(start + 1, limit, 0x3a); at < limit && at + 6 <= end; at = findByte(at + 1, limit, 0x3a)) {
    const hasMinutes = isDigitAt(at - 1) && isDigitAt(at + 1) && isDigitAt(at + 2);
    if (hasMinutes && load<u8>(at, 3) == 0x3a && isDigitAt(at + 4) && isDigitAt(at + 5)) return !hasComparison(start, at);
  }
  return false;
}

function beginsByRule(start: usize, end: usize, shapes: RecordShapes): bool {
  if ((shapes.rules & CLOCKS_BEGIN) != 0 && hasClock(start, end) && !isException(start, end)) return true;
  if ((shapes.rules & TEXT_BEGINS) == 0 || start >= end || load<u8>(start) <= 0x20) return false;
  if (isException(start, end)) return (shapes.rules & EXCEPTIONS_BEGIN) != 0;
  return !isTraceLine(start, end, shapes);
}

/** Whether an unindented line that is not an exception belongs to a stack trace. */
export function isTraceLine(start: usize, end: usize, shapes: RecordShapes): bool {
  return hasTraceShape(start, end, shapes) || isFrame(start, end);
}

@inline
function hasTraceShape(start: usize, end: usize, shapes: RecordShapes): bool {
  const address = changetype<usize>(shapes);
  return matchesInRange(start, end, address + TRACE_RANGES_AT, address + SHAPES_AT + usize(shapes.count) * SHAPE_BYTES);
}

export function hasShapeOf(list: u32, start: usize, end: usize, shapes: RecordShapes): bool {
  let index = shapes.count;
  for (let before: u32 = 0; before < list; before++) index += (shapes.listCounts >> (8 * before)) & 0xff;
  return matchesAny(start, end, changetype<usize>(shapes) + SHAPES_AT + usize(index) * SHAPE_BYTES, (shapes.listCounts >> (8 * list)) & 0xff);
}

/**
 * Whether a line is the first of a stack trace or, in Python, also the last: `Traceback `, `TypeError: no cart`, or a class with a
 * package and any suffix, as in `shop.Gone: no cart`.
 */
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
  if (length == 9 && next == 0x20 && load<u64>(start) == TRACEBACK && load<u8>(at - 1) == 0x6b) return true; // Traceback
  if (next == 0x3a && u32(load<u8>(start)) - 0x61 < 26 && u32(load<u8>(lastName)) - 0x41 < 26) return true; // `shop.Gone:`
  const isNamed =
    (length >= 5 && load<u8>(at - 5) == 0x45 && load<u32>(at - 4) == 0x726f7272) || // Error
    (length >= 9 && load<u8>(at - 9) == 0x45 && load<u64>(at - 8) == 0x6e6f697470656378); // Exception
  const hasBracket = next == 0x20 && at + 1 < end && (load<u8>(at + 1) == 0x5b || load<u8>(at + 1) == 0x28);
  return isNamed && (at == end || next == 0x3a || hasBracket);
}

/** Tests for an unindented frame of Ruby or Go, or a lone `{` or `[`. */
function isFrame(start: usize, end: usize): bool {
  if (hasRubyFrame(start, end)) return true;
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

/**
 * Recognizes the records of other programs that have no fixed start: a JSON object with a key that logs have, a line with an access
 * log's timestamp, and a line with an early timestamp and a level. Other JSON, such as the body of a response, may be part of a message.
 */
function isOtherRecord(start: usize, end: usize, shapes: RecordShapes): bool {
  const isObject = load<u8>(start) == 0x7b;
  const opener: u8 = isObject ? 0x22 : 0x5b;
  for (let at = findByte(start, end, opener); at < end; at = findByte(at + 1, end, opener)) {
    if (isObject ? isLogKey(at + 1, end) : isAccessTime(at + 1, end)) return true;
  }
  if (isObject || !hasEarlyTimestamp(start, end)) return false;
  return (isHeader(start, end) || isLabeledDate(start, end)) && !isException(start, end) && !isTraceLine(start, end, shapes);
}

/** Matches `[mysql] 2026/03/02 10:16`, which needs no level to be a record. */
function isLabeledDate(start: usize, end: usize): bool {
  if (load<u8>(start) != 0x5b || !isLetter(load<u8>(start, 1))) return false;
  const date = findByte(start, end, 0x20) + 1;
  if (date + 10 > end || load<u8>(date - 2) != 0x5d) return false;
  return isDigitAt(date + 3) && (load<u8>(date, 4) == 0x2d || load<u8>(date, 4) == 0x2f) && startsTimestamp(date, end);
}

/** Whether at most two words precede a timestamp, as in `[7] 2026/03/02 10:16` and `main Mar 2, 2026 10:16`. */
function hasEarlyTimestamp(start: usize, end: usize): bool {
  let at = start;
  for (let words = 0; words <= 4 && at < end; words++) {
    const followsDay = words > 0 && load<u8>(at - 2) == 0x2c; // ,
    if ((words <= 2 || followsDay) && startsTimestamp(at, end)) return true;
    at = findByte(at, end, 0x20);
    while (at < end && load<u8>(at) == 0x20) at++;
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
export function hasShape(start: usize, end: usize, shapes: RecordShapes): bool {
  return matchesInRange(start, end, changetype<usize>(shapes) + START_RANGES_AT, changetype<usize>(shapes) + SHAPES_AT);
}

@inline
function matchesInRange(start: usize, end: usize, ranges: usize, shapes: usize): bool {
  const range = load<u32>(ranges + (usize(load<u8>(start)) << 2));
  const first = range & 0xffff;
  return matchesAny(start, end, shapes + usize(first) * SHAPE_BYTES, (range >> 16) - first);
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
