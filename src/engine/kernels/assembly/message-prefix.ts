/** What applications and systems write before a message, with the contract of tokenizer.ts. */

import { failLine } from "./tokens";
import { setNoToken, setToken, spanAddress, spanLength, Vector } from "./vector";

const FAILED: u32 = 0xffffffff;

/** Fills the field with [from, to), or NULL if that is empty, and goes on at `next`. */
@inline
function take(line: usize, row: u32, from: usize, to: usize, next: usize, out: usize): void {
  store<u32>(line, u32(next));
  if (out == 0) return;
  if (from < to) setToken(changetype<Vector>(out), row, from, to);
  else setNoToken(changetype<Vector>(out), row);
}

@inline
function isDigit(byte: u32): bool {
  return byte - 0x30 < 10;
}

/** Takes a level: one of `count` names (spans, in lower case) in any case, or 3 to 12 capitals and digits. */
export function takeLevel(lines: usize, rows: u32, names: usize, count: u32, isOptional: u32, out: usize): u32 {
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    const start = usize(load<u32>(line));
    const end = usize(load<u32>(line, 4));
    let at = start;
    let isUpper = true;
    while (at < end) {
      const byte = u32(load<u8>(at));
      const isLower = byte - 0x61 < 26;
      if (!isLower && byte - 0x41 >= 26 && (at == start || !isDigit(byte))) break;
      if (isLower) isUpper = false;
      at++;
    }
    const length = u32(at - start);
    const isLevel = start < end && ((isUpper && length > 2 && length < 13) || isLevelName(start, length, names, count));
    if (isLevel) take(line, row, start, at, at, out);
    else failed += failLine(line, row, isOptional, out);
  }
  return failed;
}

/** Whether a word is one of `count` names (spans, in lower case), in any case. */
export function isLevelName(at: usize, length: u32, names: usize, count: u32): bool {
  if (length == 0) return false;
  for (let index: u32 = 0; index < count; index++) {
    const name = load<u64>(names + (usize(index) << 3));
    if (spanLength(name) != length) continue;
    let same: u32 = 0;
    // Neither letters nor digits change what they are by this bit alone.
    while (same < length && (load<u8>(at + same) | 0x20) == load<u8>(spanAddress(name) + same)) same++;
    if (same == length) return true;
  }
  return false;
}

/**
 * Takes `[text]` with the blanks behind it; those around the text are left out. Where it does not stand, or `follower` (unless
 * that is 0) is not behind it, a line fails, or has NULL if it `mayLack`.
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
    } else if (mayBeMissing != 0) {
      if (out != 0) setNoToken(changetype<Vector>(out), row);
    } else {
      failed += failLine(line, row, isOptional, out);
    }
  }
  return failed;
}

/** Where the bracket before `at` is closed; `end` if it is not. */
function closingBracket(at: usize, end: usize): usize {
  let depth = 1;
  for (; at < end; at++) {
    const byte = load<u8>(at);
    if (byte == 0x5b) depth++;
    else if (byte == 0x5d && --depth == 0) return at;
  }
  return end;
}

// In memory, because a constant of 16 bytes is made anew in each round of a loop.
const WORD_ENDS = memory.data<u8>([0x20, 0x3a, 0x5b]);

/** Where a word ends: at a blank, a colon, an opening bracket or the end. */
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

/** Behind a process in brackets, `[17]`, that begins at `at`; `at` if there is none. */
function endOfPid(at: usize, end: usize): usize {
  if (at >= end || load<u8>(at) != 0x5b) return at;
  let next = at + 1;
  while (next < end && isDigit(load<u8>(next))) next++;
  return next > at + 1 && next < end && load<u8>(next) == 0x5d ? next + 1 : at;
}

/** Takes the host of a line of syslog; NULL, and nothing, where a program with a colon stands in its place. */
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
    if (start < to && to < end) take(line, row, start, to, next, out);
    else failed += failLine(line, row, isOptional, out);
  }
  return failed;
}

/** Takes the program of a line of syslog: a word, or several with one blank between them before a process in brackets. */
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
    if (start >= word) failed += failLine(line, row, isOptional, out);
    else {
      const to = endOfPid(name, end) > name ? name : word;
      take(line, row, start, to, to, out);
    }
  }
  return failed;
}
