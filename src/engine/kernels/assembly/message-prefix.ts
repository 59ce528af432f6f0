/**
 * Parses the fields that precede a log message, such as level, host and program. Follows the contract in tokenizer.ts.
 */

import { partialWord } from "./hash";
import { afterDigits, isWordByte } from "./ascii";
import { bitsOfEither } from "./bytes";
import { failLine } from "./tokens";
import { FAILED, setNoToken, setToken, spanAddress, spanLength, spanOf, Vector } from "./vector";

/** Stores [from, to), or NULL if that is empty, and advances the cursor to `next`. */
@inline
function take(line: usize, row: u32, from: usize, to: usize, next: usize, out: usize): void {
  store<u32>(line, u32(next));
  if (out == 0) return;
  if (from < to) setToken(changetype<Vector>(out), row, from, to);
  else setNoToken(changetype<Vector>(out), row);
}

/** The first byte of a range, and the distance to its last. */
const LOWER_CASE = memory.data<u8>([0x61, 25]);
const UPPER_CASE = memory.data<u8>([0x41, 25]);
const DIGITS = memory.data<u8>([0x30, 9]);

@inline
function bitsInRange(bytes: v128, range: usize): u32 {
  return i8x16.bitmask(i8x16.le_u(i8x16.sub(bytes, v128.load_splat<u8>(range)), v128.load_splat<u8>(range, 1)));
}

/** Consumes a level: one of `count` lowercase name spans in any case, or 3 to 12 capital letters and digits. */
export function takeLevel(lines: usize, rows: u32, names: usize, count: u32, isOptional: u32, out: usize): u32 {
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    row = takeCapitalLevels(lines, row, rows, out);
    if (row == rows) break;
    const line = lines + (row << 3);
    const start = usize(load<u32>(line));
    const end = usize(load<u32>(line, 4));
    const bytes = v128.load(start < end ? start : 0);
    const lower = bitsInRange(bytes, LOWER_CASE);
    // A word starts with a letter. One of 16 bytes or more is not a level.
    const word = lower | bitsInRange(bytes, UPPER_CASE) | (bitsInRange(bytes, DIGITS) & ~1);
    const length = min(ctz(~word), u32(end - start));
    const isUpper = ctz(lower) >= length;
    const at = start + length;
    const isLevel = start < end && ((isUpper && length > 2 && length < 13) || isLevelName(start, length, names, count));
    if (isLevel) take(line, row, start, at, at, out);
    else failed += failLine(line, row, isOptional, out);
  }
  return failed;
}

/** Fast path of {@link takeLevel} for capital letters. Returns the first other row from `from` on, or `rows`. */
function takeCapitalLevels(lines: usize, from: u32, rows: u32, out: usize): u32 {
  const first = v128.load_splat<u8>(UPPER_CASE);
  const width = v128.load_splat<u8>(UPPER_CASE, 1);
  const values = out == 0 ? 0 : changetype<Vector>(out).values;
  const nulls = out == 0 ? 0 : changetype<Vector>(out).nulls;
  let row = from;
  for (; row < rows; row++) {
    const line = lines + (row << 3);
    const start = load<u32>(line);
    const end = load<u32>(line, 4);
    if (start >= end) break;
    const length = u32(ctz(~i8x16.bitmask(i8x16.le_u(i8x16.sub(v128.load(start), first), width))));
    if (length - 3 >= 10) break;
    if (start + length > end) break;
    if (isWordByte(load<u8>(start + length))) break;
    store<u32>(line, start + length);
    if (out == 0) continue;
    store<u64>(values + (row << 3), spanOf(start, length));
    store<u8>(nulls + row, 0);
  }
  return row;
}

/** Whether a word equals one of `count` lowercase name spans, ignoring case. */
export function isLevelName(at: usize, length: u32, names: usize, count: u32): bool {
  if (length == 0) return false;
  // Setting this bit lowercases letters and leaves digits unchanged.
  const start = partialWord(at, length) | (0x2020202020202020 >> (64 - (u64(min(length, 8)) << 3)));
  for (let index: u32 = 0; index < count; index++) {
    const name = load<u64>(names + (usize(index) << 3));
    if (spanLength(name) != length) continue;
    if (partialWord(spanAddress(name), length) != start) continue;
    let same = min(length, 8);
    while (same < length && (load<u8>(at + same) | 0x20) == load<u8>(spanAddress(name) + same)) same++;
    if (same == length) return true;
  }
  return false;
}

/**
 * Consumes `[text]` and any following spaces, and trims the text. If `follower` is not 0, that byte must come next. A
 * line that does not match fails, or yields NULL if `mayBeMissing` is set.
 */
export function takeBracketed(
  lines: usize,
  rows: u32,
  mayBeMissing: u32,
  follower: u32,
  isOptional: u32,
  out: usize,
): u32 {
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    const start = usize(load<u32>(line));
    const end = usize(load<u32>(line, 4));
    const close = start < end && load<u8>(start) == 0x5b ? closingBracket(start + 1, end) : end;
    let next = close + 1;
    while (next < end && load<u8>(next) == 0x20) next++;
    if (close < end && (follower == 0 || (next < end && load<u8>(next) == u8(follower)))) {
      let from = start + 1;
      let to = close;
      while (from < to && load<u8>(from) == 0x20) from++;
      while (from < to && load<u8>(to - 1) == 0x20) to--;
      take(line, row, from, to, next, out);
      row = takeShortBracketed(lines, row + 1, rows, follower, out) - 1;
    } else if (mayBeMissing != 0) {
      if (out != 0) setNoToken(changetype<Vector>(out), row);
    } else {
      failed += failLine(line, row, isOptional, out);
    }
  }
  return failed;
}

// Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration.
const BRACKETS = memory.data<u8>([0x5b, 0x5d]);

/**
 * Fast path of {@link takeBracketed} for up to 32 bytes without nesting or padding. Returns the first other row from `from` on, or
 * `rows`. It does not branch on the length of the text, which is unpredictable.
 */
function takeShortBracketed(lines: usize, from: u32, rows: u32, follower: u32, out: usize): u32 {
  const opening = v128.load_splat<u8>(BRACKETS);
  const closing = v128.load_splat<u8>(BRACKETS, 1);
  let row = from;
  for (; row < rows; row++) {
    const line = lines + (row << 3);
    const start = usize(load<u32>(line));
    const end = usize(load<u32>(line, 4));
    if (start >= end || load<u8>(start) != 0x5b) break;
    const close = start + 1 + ctz(bitsOfEither(start + 1, opening, closing));
    const next = close + 1 + usize(load<u8>(close, 1) == 0x20);
    if (next >= end || load<u8>(close) != 0x5d || load<u8>(next) == 0x20) break;
    if (follower != 0 && load<u8>(next) != u8(follower)) break;
    if (out != 0 && (load<u8>(start, 1) == 0x20 || load<u8>(close - 1) == 0x20)) break;
    take(line, row, start + 1, close, next, out);
  }
  return row;
}

/** Returns the address of the bracket that matches the one before `at`, or `end`. */
function closingBracket(at: usize, end: usize): usize {
  let depth = 1;
  for (; at < end; at++) {
    const byte = load<u8>(at);
    if (byte == 0x5b) depth++;
    else if (byte == 0x5d && --depth == 0) return at;
  }
  return end;
}

// Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration.
const WORD_ENDS = memory.data<u8>([0x20, 0x3a, 0x5b]);

/** Returns the address of the next space, colon or opening bracket, or `end`. */
@inline
function endOfWord(from: usize, end: usize): usize {
  const space = v128.load_splat<u8>(WORD_ENDS);
  const colon = v128.load_splat<u8>(WORD_ENDS, 1);
  const bracket = v128.load_splat<u8>(WORD_ENDS, 2);
  for (let at = from; at < end; at += 16) {
    const bytes = v128.load(at);
    const isEnd = v128.or(v128.or(i8x16.eq(bytes, space), i8x16.eq(bytes, colon)), i8x16.eq(bytes, bracket));
    if (v128.any_true(isEnd)) return min(at + usize(ctz(i8x16.bitmask(isEnd))), end);
  }
  return max(from, end);
}

/** Returns the address after a bracketed process ID such as `[17]`, or `at` if there is none. */
function endOfPid(at: usize, end: usize): usize {
  if (at >= end || load<u8>(at) != 0x5b) return at;
  const next = afterDigits(at + 1, end);
  return next > at + 1 && next < end && load<u8>(next) == 0x5d ? next + 1 : at;
}

/** Consumes a syslog host. If a program name and colon appear instead, yields NULL and consumes nothing. */
export function takeHost(lines: usize, rows: u32, isOptional: u32, out: usize): u32 {
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    const start = usize(load<u32>(line));
    const end = usize(load<u32>(line, 4));
    const word = endOfWord(start, end);
    const colon = endOfPid(word, end);
    const isProgram =
      start < word && colon < end && load<u8>(colon) == 0x3a && (colon + 1 == end || load<u8>(colon, 1) == 0x20);
    if (isProgram) {
      if (out != 0) setNoToken(changetype<Vector>(out), row);
      continue;
    }
    let to = word;
    while (to < end && load<u8>(to) != 0x20) to++;
    let next = to;
    while (next < end && load<u8>(next) == 0x20) next++;
    if (start < to) take(line, row, start, to, next, out);
    else failed += failLine(line, row, isOptional, out);
  }
  return failed;
}

/** Consumes a syslog program name: one word, or several words separated by single spaces if a process ID follows. */
export function takeProgram(lines: usize, rows: u32, isOptional: u32, out: usize): u32 {
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    const start = usize(load<u32>(line));
    const end = usize(load<u32>(line, 4));
    const word = endOfWord(start, end);
    let name = word;
    while (name < end && load<u8>(name) == 0x20) {
      const next = endOfWord(name + 1, end);
      if (next == name + 1) break;
      name = next;
    }
    if (start >= word && u32(start) != FAILED) {
      const startsMessage = start < end && load<u8>(start) == 0x5b && endOfPid(start, end) == start;
      take(line, row, start, start, start - usize(startsMessage), out);
    } else if (start >= word) failed += failLine(line, row, isOptional, out);
    else {
      const to = name > word && endOfPid(name, end) > name ? name : word;
      take(line, row, start, to, to, out);
    }
  }
  return failed;
}
