/**
 * Fills a column with the first usable value among several sources; see formats/model/pick.ts. The column starts as
 * all NULL. For each source, the host lists the rows that are still NULL, and one of the pick kernels tries to fill them.
 */

import { MASKS } from "./bytes";
import { parseDigitWord } from "./integers";
import { ABSENT, NESTED, NULL_VALUE, TEXT } from "./records";
import { NO_TIME, parseTime, timeEnd, UTC_MILLIS_BYTES, utcMillisAt } from "./time-layouts";
import { i64At, isNull, lowBytes, setI64, setNull, spanAddress, spanLength, spanOf, Vector } from "./vector";

const LANES = memory.data<u32>([0, 1, 2, 3]);

export function clearPicks(out: Vector, marks: usize, rows: u32): void {
  memory.fill(out.nulls, 1, rows);
  memory.fill(out.values, 0, usize(rows) << 3);
  memory.fill(marks, 0, rows);
}

/**
 * Lists the live rows that are NULL in `out` and have a token in each of the `count` arrays of token kinds whose
 * addresses are at `kindLists`. Returns their number.
 */
export function listPending(out: Vector, live: usize, kindLists: usize, count: u32, selection: usize, rows: u32): u32 {
  const nulls = out.nulls;
  let top = selection;
  for (let row: u32 = 0; row < rows; row += 16) {
    let bits = u32(i8x16.bitmask(i8x16.shl(v128.and(v128.load(nulls + row), v128.load(live + row)), 7)));
    if (rows - row < 16) bits &= (1 << (rows - row)) - 1;
    for (let index: u32 = 0; index < count && bits != 0; index++) {
      const kinds = v128.load(load<u32>(kindLists + (index << 2)) + row);
      bits &= ~u32(i8x16.bitmask(v128.or(i8x16.eq(kinds, i8x16.splat(i8(ABSENT))), i8x16.eq(kinds, i8x16.splat(i8(NULL_VALUE))))));
    }
    if (bits == 0xffff) {
      for (let lane: u32 = 0; lane < 16; lane += 4, top += 16) v128.store(top, i32x4.add(i32x4.splat(row + lane), v128.load(LANES)));
      continue;
    }
    for (; bits != 0; bits &= bits - 1) {
      store<u32>(top, row + ctz(bits));
      top += 4;
    }
  }
  return u32(top - selection) >> 2;
}

/** Copies the listed rows of an 8-byte column, and marks them as text. */
export function pickValues(column: Vector, selection: usize, count: u32, out: Vector, marks: usize): void {
  for (let at: u32 = 0; at < count; at++) {
    const row = load<u32>(selection + (at << 2));
    if (isNull(column, row) != 0) continue;
    setI64(out, row, i64At(column, row));
    setNull(out, row, 0);
    store<u8>(marks + row, u8(TEXT));
  }
}

/**
 * Copies the listed tokens other than objects, empty strings and `-`, and writes their kinds to `marks`. `kinds` is 0
 * for a string column.
 */
export function pickTexts(tokens: Vector, kinds: usize, selection: usize, count: u32, out: Vector, marks: usize): void {
  for (let at: u32 = 0; at < count; at++) {
    const row = load<u32>(selection + (at << 2));
    if (kinds == 0 && isNull(tokens, row) != 0) continue;
    const kind = kinds == 0 ? TEXT : u32(load<u8>(kinds + row));
    const span = u64(i64At(tokens, row));
    const length = spanLength(span);
    const first = load<u8>(spanAddress(span));
    if (length == 0 || (length == 1 && first == 0x2d) || (kind == NESTED && first == 0x7b)) continue;
    setI64(out, row, i64(span));
    setNull(out, row, 0);
    store<u8>(marks + row, u8(kind));
  }
}

/** `ANY` in time-layouts.ts. */
const ANY_LAYOUT: u32 = 8;
const ZEROS: u64 = 0x3030303030303030;

/**
 * Converts the listed tokens to timestamps, and marks the rows whose token is not one. Rows that may have a rare form
 * are moved to the start of `selection` for the host to convert. Returns their number.
 */
export function pickTimes(tokens: Vector, kinds: usize, selection: usize, count: u32, out: Vector, marks: usize): u32 {
  const values = out.values;
  const nulls = out.nulls;
  let left: u32 = 0;
  for (let at: u32 = 0; at < count; at++) {
    const row = load<u32>(selection + (at << 2));
    if (kinds == 0 && isNull(tokens, row) != 0) continue;
    const span = u64(i64At(tokens, row));
    const start = spanAddress(span);
    const length = spanLength(span);
    let time = NO_TIME;
    if (areDigits(load<u64>(start))) {
      time = epochOf(start, length);
    } else if (length >= 19) {
      time = parseTime(ANY_LAYOUT, start, start + length, 0);
      // The layout also accepts any short number with a fraction.
      if (timeEnd != start + length || (load<u8>(start, 13) != 0x3a && load<u8>(start, 14) != 0x3a)) time = NO_TIME;
    }
    if (time != NO_TIME) {
      store<i64>(values + (row << 3), time);
      store<u8>(nulls + row, 0);
      // The next tokens probably have the same form.
      if (length == UTC_MILLIS_BYTES) at = pickUtcMillis(tokens, kinds, selection, at + 1, count, out) - 1;
    } else if (length > 1) {
      store<u8>(marks + row, 1);
      // A value that ends in `s` is a duration.
      if (length >= 8 && load<u8>(start + length - 1) != 0x73) store<u32>(selection + (left++ << 2), row);
    }
  }
  return left;
}

/** Fast path of {@link pickTimes} for what `utcMillisAt` parses. Returns the first other position from `from` on, or `count`. */
function pickUtcMillis(tokens: Vector, kinds: usize, selection: usize, from: u32, count: u32, out: Vector): u32 {
  const values = out.values;
  const nulls = out.nulls;
  let at = from;
  for (; at < count; at++) {
    const row = load<u32>(selection + (at << 2));
    if (kinds == 0 && isNull(tokens, row) != 0) break;
    const span = u64(i64At(tokens, row));
    if (spanLength(span) != UTC_MILLIS_BYTES) break;
    const time = utcMillisAt(spanAddress(span));
    if (time == NO_TIME) break;
    store<i64>(values + (row << 3), time);
    store<u8>(nulls + row, 0);
  }
  return at;
}

@inline
function areDigits(word: u64): bool {
  const digits = word ^ ZEROS;
  return (((digits + 0x7676767676767676) | digits) & 0x8080808080808080) == 0;
}

/**
 * Parses a Unix time that starts with eight digits: 10, 13, 16 or 19 digits, or 10 and a fraction. In every unit, the
 * first 16 digits are the microseconds.
 */
@inline
function epochOf(start: usize, length: u32): i64 {
  const hasPoint = length > 11 && load<u8>(start, 10) == 0x2e;
  if (!hasPoint && length != 10 && length != 13 && length != 16 && length != 19) return NO_TIME;
  if (u32(load<u8>(start)) - 0x31 > 3) return NO_TIME;
  let low = load<u64>(start, 8);
  if (hasPoint) low = (low & 0xffff) | (load<u64>(start, 9) & ~u64(0xffff));
  const kept = lowBytes(min<u32>(length - u32(hasPoint) - 8, 8));
  low = (low & kept) | (ZEROS & ~kept);
  if (!areDigits(low)) return NO_TIME;
  for (let at = start + 16; at < start + length; at++) if (u32(load<u8>(at)) - 0x30 > 9) return NO_TIME;
  return i64(parseDigitWord(load<u64>(start) ^ ZEROS) * 100000000 + parseDigitWord(low ^ ZEROS));
}

/** Copies the tokens, other than objects, that are later in their record than those in `out`. */
export function keepLaterTokens(tokens: Vector, kinds: usize, out: Vector, outKinds: usize, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const kind = u32(load<u8>(kinds + row));
    const start = spanAddress(u64(i64At(tokens, row)));
    if (kind == ABSENT || (kind == NESTED && load<u8>(start) == 0x7b)) continue;
    if (u32(load<u8>(outKinds + row)) != ABSENT && spanAddress(u64(i64At(out, row))) > start) continue;
    setI64(out, row, i64At(tokens, row));
    store<u8>(outKinds + row, u8(kind));
  }
}

/** Adds a fraction of up to `digits` digits to those of the listed rows that have a time in whole seconds. */
export function addFractions(tokens: Vector, digits: u32, selection: usize, count: u32, out: Vector): void {
  for (let at: u32 = 0; at < count; at++) {
    const row = load<u32>(selection + (at << 2));
    const span = u64(i64At(tokens, row));
    const length = spanLength(span);
    if (isNull(out, row) != 0 || length > digits || i64At(out, row) % 1000000 != 0) continue;
    let nanos: i64 = 0;
    let read: u32 = 0;
    for (; read < length; read++) {
      const digit = u32(load<u8>(spanAddress(span) + read)) - 0x30;
      if (digit > 9) break;
      nanos = nanos * 10 + digit;
    }
    for (let scale = digits; scale < 9; scale++) nanos *= 10;
    if (read == length) setI64(out, row, i64At(out, row) + nanos / 1000);
  }
}

/** Counts the rows that are marked and still NULL. */
export function countUnpicked(out: Vector, marks: usize, rows: u32): u32 {
  let count: u32 = 0;
  for (let row: u32 = 0; row < rows; row += 16) {
    let bits = u32(i8x16.bitmask(i8x16.shl(v128.and(v128.load(out.nulls + row), v128.load(marks + row)), 7)));
    if (rows - row < 16) bits &= (1 << (rows - row)) - 1;
    count += popcnt(bits);
  }
  return count;
}

/**
 * A level cache maps tokens to levels, which the host computes once per distinct token. It is a hash table with linear
 * probing whose entries are {v128 head, u32 length + 1, u32 token, u64 level}. A level of 0 is NULL.
 */
const LEVEL_ENTRY_BYTES: usize = 32;
/** @shared */
const LEVEL_CACHE_BYTES: usize = 1024 * LEVEL_ENTRY_BYTES;

/** Returns the entry for a token, or else the free entry where it belongs. */
@inline
function levelEntry(cache: usize, text: usize, length: u32): usize {
  const head = v128.and(v128.load(text), v128.load(MASKS + 16 - min(length, 16)));
  const word = u64(i64x2.extract_lane(head, 0) ^ rotl(i64x2.extract_lane(head, 1), 29));
  let offset = usize((word * 0x9e3779b97f4a7c15) >> 54) * LEVEL_ENTRY_BYTES;
  while (true) {
    const entry = cache + offset;
    const stored = load<u32>(entry, 16);
    if (stored == 0) return entry;
    if (stored == length + 1 && !v128.any_true(v128.xor(head, v128.load(entry)))) {
      let at: u32 = 16;
      while (at < length && load<u8>(text + at) == load<u8>(load<u32>(entry, 20) + at)) at++;
      if (at >= length) return entry;
    }
    offset = (offset + LEVEL_ENTRY_BYTES) & (LEVEL_CACHE_BYTES - 1);
  }
}

/** Adds a token to a level cache that has a free entry. The `length` bytes at `text` must remain valid. */
export function cacheLevel(cache: usize, text: usize, length: u32, level: u64): void {
  const entry = levelEntry(cache, text, length);
  v128.store(entry, v128.and(v128.load(text), v128.load(MASKS + 16 - min(length, 16))));
  store<u32>(entry, length + 1, 16);
  store<u32>(entry, u32(text), 20);
  store<u64>(entry, level, 24);
}

/**
 * Looks up the levels of the listed rows, starting at position `from`. Returns the position of the first token that is
 * not cached, or `count`. With `isInteger`, the token of a row is the eight bytes of its value.
 */
export function pickLevels(
  tokens: Vector,
  kinds: usize,
  isInteger: u32,
  cache: usize,
  selection: usize,
  from: u32,
  count: u32,
  out: Vector,
): u32 {
  const inputs = tokens.values;
  const stride = tokens.stride;
  const values = out.values;
  const nulls = out.nulls;
  for (let at = from; at < count; at++) {
    const row = load<u32>(selection + (at << 2));
    if (kinds == 0 && isNull(tokens, row) != 0) continue;
    const input = inputs + row * stride;
    const span = isInteger != 0 ? spanOf(input, 8) : load<u64>(input);
    const entry = levelEntry(cache, spanAddress(span), spanLength(span));
    if (load<u32>(entry, 16) == 0) return at;
    const level = load<u64>(entry, 24);
    store<u64>(values + (row << 3), level);
    store<u8>(nulls + row, u8(level == 0));
  }
  return count;
}
