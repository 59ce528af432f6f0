/**
 * Finds the grams of a text for the substring index. text-index/grams.ts defines them and is the reference implementation.
 *
 * A query may see a record with its escapes decoded and its color codes removed, any number of times and in any order. An
 * escape or code that stays in place ends a gram, so all those views together have the grams that start anywhere in the
 * written text and continue through the fully decoded text. `addJoinedGrams` adds these.
 */

import { BACKSLASH, ESCAPE, hexValue, isKeyByte, OPEN_BRACKET } from "./ascii";
import { within } from "./bytes";

/** A column under construction has one byte per bit, so that setting one needs no load. */
const COLUMN_BITS: usize = 1 << 18;
const HASH_SHIFT: u32 = 32 - 18;
const LONGEST_GRAM: usize = 10;
/** Each block of 64 bytes contains all grams that start in this many. */
const STRIDE: usize = 48;
const FOLD: u32 = 0x20202020;

/** The escapes and color codes within one gram may take this many bytes. */
const MAX_JOIN_BYTES: usize = 1024;
/** Set in the result of `takeDecoded` if some views have a backslash before the character. */
const AFTER_BACKSLASH: u32 = 0x100;
const JOINED = memory.data(96);

@inline
function mix(state: u32, word: u32): u32 {
  const product = state * 0x9e3779b1;
  return ((product ^ (product >> 15)) + word) * 0x85ebca6b;
}

@inline
function setTwice(column: usize, hash: u32): void {
  store<u8>(column + (hash >> HASH_SHIFT), 0xff);
  store<u8>(column + (mix(hash, 1) >> HASH_SHIFT), 0xff);
}

/** Reads up to 64 bytes past `end`. */
function addWrittenGrams(from: usize, end: usize, column: usize): void {
  for (let block = from; block < end; block += STRIDE) {
    let letters: u64 = 0;
    let numeric: u64 = 0;
    let others: u64 = 0;
    for (let offset: usize = 0; offset < 64; offset += 16) {
      const bytes = v128.load(block + offset);
      const isNumeric = v128.or(within(bytes, 0x30, 10), i8x16.eq(bytes, i8x16.splat(0x2e)));
      const isSign = v128.or(i8x16.eq(bytes, i8x16.splat(0x2d)), i8x16.eq(bytes, i8x16.splat(0x40)));
      letters |= u64(i8x16.bitmask(within(v128.or(bytes, i8x16.splat(0x20)), 0x61, 26))) << offset;
      numeric |= u64(i8x16.bitmask(isNumeric)) << offset;
      others |= u64(i8x16.bitmask(v128.or(isSign, i8x16.eq(bytes, i8x16.splat(0x5f))))) << offset;
    }
    const inText: u64 = end - block >= 64 ? u64.MAX_VALUE : (u64(1) << u64(end - block)) - 1;
    const starts: u64 = (u64(1) << STRIDE) - 1;
    const indexedPairs = pairsOf((letters | numeric | others) & inText);
    for (let hits = indexedPairs & (indexedPairs >> 2) & (indexedPairs >> 4) & starts; hits != 0; hits &= hits - 1) {
      const at = block + usize(ctz(hits));
      store<u8>(column + (mix(load<u32>(at) | FOLD, load<u32>(at, 2) | FOLD) >> HASH_SHIFT), 0xff);
    }
    const letterPairs = pairsOf(letters & inText);
    for (let hits = letterPairs & (letterPairs >> 2) & starts; hits != 0; hits &= hits - 1) {
      setTwice(column, mix(load<u32>(block + usize(ctz(hits))) | FOLD, 0));
    }
    const pairs = pairsOf(numeric & inText);
    const fours = pairs & (pairs >> 2);
    for (let hits = fours & (fours >> 4) & (pairs >> 8) & starts; hits != 0; hits &= hits - 1) {
      const at = block + usize(ctz(hits));
      setTwice(column, mix(mix(load<u32>(at), load<u32>(at, 4)), load<u32>(at, 6)));
    }
  }
}

@inline
function pairsOf(bits: u64): u64 {
  return bits & (bits >> 1);
}

@inline
function isMark(byte: u32): bool {
  return byte == BACKSLASH || byte == ESCAPE;
}

/** Returns the number of hexadecimal digits that follow the letter of an escape, or 0 for any other byte. */
@inline
function digitsAfter(letter: u32): usize {
  return letter == 0x75 ? 4 : letter == 0x78 ? 2 : 0;
}

/**
 * Takes a byte, or an escape such as `\u0041` or `\x41` whose backslash may itself be escaped. Returns the length in the high
 * half, and the character in the low byte: 0xff if it is not ASCII, and a backslash if the escape is incomplete or of another kind.
 */
function takeDecoded(at: usize, end: usize): u32 {
  let character = u32(load<u8>(at));
  let next = at + 1;
  let flags: u32 = 0;
  while (character == BACKSLASH && next < end) {
    const letter = u32(load<u8>(next));
    if (letter == BACKSLASH) {
      next++;
    } else {
      const last = next + digitsAfter(letter);
      if (last == next) break;
      let value: u32 = 0;
      for (next++; next <= last && next < end && hexValue(load<u8>(next)) < 16; next++) {
        value = (value << 4) | hexValue(load<u8>(next));
      }
      if (next <= last) break;
      character = value < 0x80 ? value : 0xff;
    }
    if (character == BACKSLASH) flags = AFTER_BACKSLASH;
  }
  return (u32(next - at) << 16) | flags | character;
}

/** Whether decoding what is at `at` can complete an escape or a color code that precedes it. */
function mayComplete(at: usize, end: usize): bool {
  if (at >= end || !isMark(load<u8>(at))) return false;
  const character = takeDecoded(at, end) & 0xff;
  return isKeyByte(character) || character == ESCAPE || character == OPEN_BRACKET;
}

/**
 * Adds the grams that continue through the backslash or ESC at `mark`. Returns false if they are unknown, because an escape or a
 * color code is made of other ones.
 */
function addJoinedGrams(from: usize, mark: usize, textEnd: usize, column: usize): bool {
  const end = min(textEnd, mark + MAX_JOIN_BYTES);
  let before: usize = 0;
  while (before < LONGEST_GRAM - 1 && mark - before > from && isKeyByte(load<u8>(mark - before - 1))) before++;
  for (let offset: usize = 0; offset < before; offset++) store<u8>(JOINED + offset, load<u8>(mark - before + offset));
  const first = JOINED + before;
  let top = first;
  let at = mark;
  while (at < end && top < first + LONGEST_GRAM) {
    const taken = takeDecoded(at, end);
    const character = taken & 0xff;
    at += taken >> 16;
    if (isKeyByte(character)) {
      store<u8>(top++, character);
      continue;
    }
    if (character != ESCAPE || at >= end || load<u8>(at) != OPEN_BRACKET) {
      if (isMark(character) && mayComplete(at, end)) return false;
      break;
    }
    // A control sequence (ECMA-48, 5.4).
    for (at++; at < end && u32(load<u8>(at)) - 0x20 < 32; ) at++;
    if (at < end && isMark(load<u8>(at))) return false;
    if (at == end || u32(load<u8>(at)) - 0x40 >= 63) break;
    at++;
  }
  if (at >= end && end < textEnd) return false;
  if (top == first) return true;
  addWrittenGrams(JOINED, top, column);
  const startsEscape = digitsAfter(load<u8>(first)) != 0 && top >= first + 3 && hexValue(load<u8>(first, 1)) < 16 && hexValue(load<u8>(first, 2)) < 16;
  return !startsEscape || (takeDecoded(mark, end) & AFTER_BACKSLASH) == 0;
}

/** Adds the grams of whole lines to a column. Returns 0 if the column may still lack some. Reads up to 64 bytes past `end`. */
export function addGrams(from: usize, end: usize, column: usize): u32 {
  addWrittenGrams(from, end, column);
  let isComplete = true;
  for (let block = from; block < end; block += 16) {
    const bytes = v128.load(block);
    const marks = v128.or(i8x16.eq(bytes, i8x16.splat(u8(BACKSLASH))), i8x16.eq(bytes, i8x16.splat(u8(ESCAPE))));
    for (let hits = i8x16.bitmask(marks); hits != 0; hits &= hits - 1) {
      const mark = block + usize(ctz(hits));
      if (mark >= end) break;
      if (load<u8>(mark) == BACKSLASH) {
        // Most backslashes precede a quote or an `n`. Of several in a row, the first stands for all.
        const next = u32(load<u8>(mark, 1));
        if ((digitsAfter(next) == 0 && !isMark(next)) || (mark > from && load<u8>(mark - 1) == BACKSLASH)) continue;
      }
      if (!addJoinedGrams(from, mark, end, column)) isComplete = false;
    }
  }
  return u32(isComplete);
}

/** Writes a column as a bitmap to `target`, and returns the number of bits that are set. */
export function packColumn(column: usize, target: usize): u32 {
  let count: u32 = 0;
  for (let offset: usize = 0; offset < COLUMN_BITS; offset += 32) {
    const bits = u32(i8x16.bitmask(v128.load(column + offset))) | (u32(i8x16.bitmask(v128.load(column + offset, 16))) << 16);
    store<u32>(target + (offset >> 3), bits);
    count += popcnt(bits);
  }
  return count;
}

/**
 * Adds a column to a bitmap of `bytes`, which is a power of two, and clears it. Bit n of the column is bit n modulo the size of the
 * bitmap. Returns the number of the bitmap's bits that are set.
 */
export function foldColumn(column: usize, bitmap: usize, bytes: usize): u32 {
  for (let offset: usize = 0; offset < COLUMN_BITS; offset += 64) {
    const at = column + offset;
    const first = v128.load(at);
    const second = v128.load(at, 16);
    const third = v128.load(at, 32);
    const fourth = v128.load(at, 48);
    if (!v128.any_true(v128.or(v128.or(first, second), v128.or(third, fourth)))) continue;
    const low = u64(i8x16.bitmask(first)) | (u64(i8x16.bitmask(second)) << 16);
    const high = u64(i8x16.bitmask(third)) | (u64(i8x16.bitmask(fourth)) << 16);
    const word = bitmap + ((offset >> 3) & (bytes - 1));
    store<u64>(word, load<u64>(word) | low | (high << 32));
    for (let part: usize = 0; part < 64; part += 16) v128.store(at + part, i8x16.splat(0));
  }
  let count: u64 = 0;
  for (let offset: usize = 0; offset < bytes; offset += 8) count += popcnt(load<u64>(bitmap + offset));
  return u32(count);
}
