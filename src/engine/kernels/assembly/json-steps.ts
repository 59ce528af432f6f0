/**
 * Applies one JSON shape step (see json-shapes.ts) to a list of lines: matches the text before a value, and then the
 * value. The cursor of each matching line advances past both.
 */

import { bitsOf, bitsOfEither, equalBytes, MASKS } from "./bytes";
import { takeStepSlow } from "./json-runs";
import {
  BACKSLASH,
  BACKSLASHES,
  CLOSE,
  END,
  MAX_FAST_TEXT,
  NO_QUOTE,
  OPEN,
  QUOTE,
  QUOTES,
  Step,
  textOf,
} from "./json-step";
import { BARE, NESTED, NONE, RecordProgram, setSlot, slotAt, TEXT } from "./records";
import { i64At, setI64, spanAddress, spanOf } from "./vector";

/** Number of lines that go through all steps together, so that their text stays in the L1 cache. */
export const BLOCK_LINES: u32 = 64;
/** Row numbers that a fast loop deferred to the slow path, at most {@link BLOCK_LINES}. */
const deferred = memory.data(256);

/** The host allocates this zeroed; see record-steps.ts. */
@unmanaged
export class ShapeTable {
  /** Two lists of row numbers, and the saved line starts. Each has capacity for a batch. */
  active: usize;
  left: usize;
  starts: usize;
  learningPause: u32;
  // SHAPES shapes follow.
}

/** Rewinds a line that does not match, and appends it to the `left` list. */
@inline
function rejectLine(table: ShapeTable, lines: usize, row: u32, left: u32): void {
  store<u32>(lines + (usize(row) << 3), load<u32>(table.starts + (usize(row) << 2)));
  store<u32>(table.left + (usize(left) << 2), row);
}

/**
 * Applies a value step to the active lines starting at index `from`, and returns the number that still match. A fast
 * loop without calls handles the expected kind of value, and the slow path handles the rest.
 */
export function takeValues(
  table: ShapeTable,
  step: Step,
  lines: usize,
  active: usize,
  count: u32,
  from: u32,
  left: u32,
  program: RecordProgram,
): u32 {
  if (step.textLength >= MAX_FAST_TEXT) return takeValuesSlow(table, step, lines, active, count, from, left, program);
  const rest = active + (usize(from) << 2);
  // Deferred lines go after the matching ones, in their original order.
  const matching =
    from +
    (step.first == QUOTE
      ? step.slot == NONE
        ? skipStrings(step, lines, rest, count - from)
        : takeNeededStrings(step, lines, rest, count - from, program)
      : takeNumbers(step, lines, rest, count - from, program));
  const deferredCount = count - matching;
  if (deferredCount == 0) return matching;
  memory.copy(active + (usize(matching) << 2), deferred, usize(deferredCount) << 2);
  return takeValuesSlow(table, step, lines, active, count, matching, left, program);
}

/** Slow path for the lines [from, count) of `active`. Accepts any value, and compacts the matching lines. */
function takeValuesSlow(
  table: ShapeTable,
  step: Step,
  lines: usize,
  active: usize,
  count: u32,
  from: u32,
  left: u32,
  program: RecordProgram,
): u32 {
  let rejected = left;
  let matching = from;
  for (let at = from; at < count; at++) {
    const row = load<u32>(active + (usize(at) << 2));
    if (takeStepSlow(step, lines, row, program)) {
      store<u32>(active + (usize(matching) << 2), row);
      matching++;
    } else {
      rejectLine(table, lines, row, rejected);
      rejected++;
    }
  }
  // If most lines took the slow path, switch the expected kind of value.
  if (matching - from > (count >> 1)) {
    step.first = step.first == QUOTE ? NO_QUOTE : QUOTE;
  }
  return matching;
}

/**
 * Matches quoted strings without significant backslashes. Keeps the matching lines in `active`, moves the others to
 * {@link deferred}, and returns the number of matches.
 */
@inline
function takeStrings(
  step: Step,
  lines: usize,
  active: usize,
  count: u32,
  isNeeded: bool,
  kinds: usize,
  spans: usize,
): u32 {
  const text = textOf(step);
  const length = step.textLength;
  const isShort = length < 16;
  // Compare the string's opening quote along with the text.
  store<u8>(text + length, QUOTE);
  const first = v128.load(text);
  const mask = v128.load(MASKS + 16 - usize(min(length + 1, 16)));
  const lastOffset = isShort ? 0 : length - 15;
  const last = v128.load(text + lastOffset);
  const quote = v128.load(QUOTES);
  const backslash = v128.load(BACKSLASHES);
  let matching = active;
  let out = deferred;
  const limit = active + (usize(count) << 2);
  for (let entry = active; entry < limit; entry += 4) {
    const row = load<u32>(entry);
    const line = lines + (usize(row) << 3);
    const start = usize(load<u32>(line));
    const end = usize(load<u32>(line, 4));
    if (
      !v128.any_true(v128.and(v128.xor(v128.load(start), first), mask)) &&
      (isShort || !v128.any_true(v128.xor(v128.load(start + lastOffset), last)))
    ) {
      const value = start + length + 1;
      let close = value;
      let hits = isNeeded ? bitsOfEither(close, quote, backslash) : bitsOf(close, quote);
      while (hits == 0 && close < end) {
        close += 32;
        hits = isNeeded ? bitsOfEither(close, quote, backslash) : bitsOf(close, quote);
      }
      close += ctz(hits);
      // In a skipped string, a backslash matters only if it may escape the closing quote.
      const isEnd = isNeeded ? load<u8>(close) == QUOTE : load<u8>(close - 1) != BACKSLASH;
      if (isEnd && close < end) {
        if (isNeeded) {
          store<u8>(kinds + row, u8(TEXT));
          store<u64>(spans + (usize(row) << 3), spanOf(value, u32(close - value)));
        }
        store<u32>(line, u32(close + 1));
        store<u32>(matching, row);
        matching += 4;
        continue;
      }
    }
    store<u32>(out, row);
    out += 4;
  }
  return u32(matching - active) >> 2;
}

function takeNeededStrings(step: Step, lines: usize, active: usize, count: u32, program: RecordProgram): u32 {
  const slot = slotAt(program, step.slot);
  return takeStrings(step, lines, active, count, true, slot.kinds, slot.spans.values);
}

function skipStrings(step: Step, lines: usize, active: usize, count: u32): u32 {
  return takeStrings(step, lines, active, count, false, 0, 0);
}

/**
 * Matches numbers of up to 15 characters. Keeps the matching lines in `active`, moves the others to {@link deferred},
 * and returns the number of matches.
 */
function takeNumbers(step: Step, lines: usize, active: usize, count: u32, program: RecordProgram): u32 {
  const text = textOf(step);
  const length = step.textLength;
  const isShort = length <= 16;
  const first = v128.load(text);
  const mask = v128.load(MASKS + 16 - usize(min(length, 16)));
  const lastOffset = isShort ? 0 : length - 16;
  const last = v128.load(text + lastOffset);
  const isNeeded = step.slot != NONE;
  const kinds = isNeeded ? slotAt(program, step.slot).kinds : 0;
  const spans = isNeeded ? slotAt(program, step.slot).spans.values : 0;
  let matching = active;
  let out = deferred;
  const limit = active + (usize(count) << 2);
  for (let entry = active; entry < limit; entry += 4) {
    const row = load<u32>(entry);
    const line = lines + (usize(row) << 3);
    const start = usize(load<u32>(line));
    const end = usize(load<u32>(line, 4));
    const value = start + length;
    if (
      value < end &&
      !v128.any_true(v128.and(v128.xor(v128.load(start), first), mask)) &&
      (isShort || !v128.any_true(v128.xor(v128.load(start + lastOffset), last)))
    ) {
      const size = numberLength(value);
      const letter = u32(load<u8>(value));
      if (size < 16 && value + size <= end && (letter - 0x30 < 10 || letter == 0x2d)) {
        if (isNeeded) {
          store<u8>(kinds + row, u8(BARE));
          store<u64>(spans + (usize(row) << 3), spanOf(value, u32(size)));
        }
        store<u32>(line, u32(value + size));
        store<u32>(matching, row);
        matching += 4;
        continue;
      }
    }
    store<u32>(out, row);
    out += 4;
  }
  return u32(matching - active) >> 2;
}

/** Returns the length, up to 16, of the run of digits, `+`, `-`, `.`, `e` and `E` at `at`. */
@inline
function numberLength(at: usize): usize {
  const bytes = v128.load(at);
  // The range from `+` to `9` covers everything but the exponent, and also includes the comma and the slash.
  const isInRange = i8x16.le_u(i8x16.sub(bytes, i8x16.splat(0x2b)), i8x16.splat(0x0e));
  const isExcluded = v128.or(i8x16.eq(bytes, i8x16.splat(0x2c)), i8x16.eq(bytes, i8x16.splat(0x2f)));
  const isExponent = i8x16.eq(v128.or(bytes, i8x16.splat(0x20)), i8x16.splat(0x65));
  const isNumberByte = v128.or(v128.andnot(isInRange, isExcluded), isExponent);
  return usize(ctz(~u32(i8x16.bitmask(isNumberByte))));
}

/**
 * Applies an OPEN, CLOSE or END step to the active lines starting at index `from`. Returns the number that still match.
 */
export function takeMarks(
  table: ShapeTable,
  step: Step,
  lines: usize,
  active: usize,
  count: u32,
  from: u32,
  left: u32,
  program: RecordProgram,
): u32 {
  const length = step.textLength;
  const isShort = length <= 16;
  const first = v128.load(textOf(step));
  const mask = v128.load(MASKS + 16 - usize(min(length, 16)));
  let rejected = left;
  let matching = from;
  for (let at = from; at < count; at++) {
    const row = load<u32>(active + (usize(at) << 2));
    const line = lines + (usize(row) << 3);
    const start = usize(load<u32>(line));
    const next = start + length;
    const end = usize(load<u32>(line, 4));
    const isInBounds = step.kind == END ? next == end : next <= end;
    const isSame =
      isInBounds &&
      !v128.any_true(v128.and(v128.xor(v128.load(start), first), mask)) &&
      (isShort || equalBytes(start, textOf(step), length));
    if (isSame) {
      if (step.kind == OPEN) setSlot(program, step.slot, row, NESTED, next, next);
      else if (step.kind == CLOSE) closeSlot(program, step.slot, row, next);
      store<u32>(line, u32(next));
      store<u32>(active + (usize(matching) << 2), row);
      matching++;
    } else {
      rejectLine(table, lines, row, rejected);
      rejected++;
    }
  }
  return matching;
}

function closeSlot(program: RecordProgram, slot: u32, row: u32, end: usize): void {
  const spans = slotAt(program, slot).spans;
  const start = spanAddress(u64(i64At(spans, row)));
  setI64(spans, row, spanOf(start, u32(end - start)));
}
