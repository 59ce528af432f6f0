/**
 * Splits text into lines, keeping only those that contain a needle. The whole buffer is searched at once for two of the
 * needle's bytes. Lines without a match are counted but never split.
 */

import { equalBytes, MASKS } from "./bytes";
import { findNewline, LineSplit, storeLine } from "./lines";

/** The string to search for. It is nonempty and contains no newline. */
@unmanaged
class Needle {
  text: usize;
  length: u32;
  /** Offsets of the needle's two rarest bytes. Both are below 32. */
  first: u32;
  second: u32;
}

const NEWLINE: i8 = 0x0a;
/** Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration. */
const NEWLINES = memory.data<u8>([0x0a]);
/** Number of 64-byte blocks after which the 8-bit newline counters could overflow. */
const COUNTED_BLOCKS: usize = 63;

/**
 * Like `splitLines`, but emits only lines that contain the needle, and sets `skipped` to the number of others. Stops
 * after about `batchBytes` of matching lines. If both counts are 0, there was no complete line.
 */
export function prefilterLines(split: LineSplit, lines: usize, maxLines: u32, batchBytes: u32, needle: Needle): u32 {
  const limit = endOfLines(split);
  const out = lines + (usize(maxLines) << 3);
  let line = lines;
  let taken: usize = 0;
  let skipped: u32 = 0;
  // All lines before `at` have been counted.
  let at = split.lineStart;
  while (at < limit) {
    const match = findNeedle(at, limit, needle);
    skipped += newlinesPassed;
    if (match == 0) {
      skipped += u32(load<u8>(limit - 1) != u8(NEWLINE));
      at = limit;
      break;
    }
    const start = startOfLine(at, match);
    const end = findNewline(match + needle.length, limit);
    storeLine(line, start, end);
    line += 8;
    taken += end - start;
    at = end < limit ? end + 1 : limit;
    if (line == out || taken >= batchBytes) break;
  }
  split.lineStart = at;
  split.searchFrom = max(at, split.searchFrom);
  split.skipped = skipped;
  return u32(line - lines) >> 3;
}

/** Returns the address after the last complete line that starts within the range. */
function endOfLines(split: LineSplit): usize {
  const textEnd = split.textEnd;
  let before = textEnd;
  if (split.rangeEnd <= textEnd) {
    before = max(split.rangeEnd - 1, split.searchFrom);
    const newline = findNewline(before, textEnd);
    if (newline < textEnd) return newline + 1;
  }
  if (split.isLastText != 0) return textEnd;
  const last = lastNewline(split.searchFrom, before);
  return last == 0 ? split.lineStart : last + 1;
}

/** Number of newlines that the last search passed before its match or its end. */
let newlinesPassed: u32 = 0;

/** Returns the address of the needle's first occurrence in [from, end), or 0. */
function findNeedle(from: usize, end: usize, needle: Needle): usize {
  newlinesPassed = 0;
  let at = from;
  while (true) {
    const match = findPrefix(at, end, needle);
    if (match == 0 || needle.length <= 16) return match;
    if (equalBytes(match + 16, needle.text + 16, needle.length - 16)) return match;
    // A needle contains no newline, so this skips none.
    at = match + 1;
  }
}

/**
 * Returns the first address in [from, end) where the needle fits and its first 16 bytes match, or 0. Counts newlines in
 * the vectors that are already loaded for the search, which are {@link Needle.first} bytes ahead.
 */
function findPrefix(from: usize, end: usize, needle: Needle): usize {
  const length = needle.length;
  const firstOffset = usize(needle.first);
  const secondOffset = usize(needle.second);
  const first = v128.load_splat<u8>(needle.text + firstOffset);
  const second = v128.load_splat<u8>(needle.text + secondOffset);
  const text = needle.text;
  const mask = MASKS + 16 - usize(min(length, 16));
  const newline = v128.load_splat<u8>(NEWLINES);
  let at = from;
  let found: usize = 0;
  let passed: u32 = 0;
  while (at < end && found == 0) {
    const stop = at + min((end - at + 63) >> 6, COUNTED_BLOCKS) * 64;
    let counts = i8x16.splat(0);
    while (at < stop) {
      const left = at + firstOffset;
      const right = at + secondOffset;
      const bytes0 = v128.load(left);
      const bytes1 = v128.load(left, 16);
      const bytes2 = v128.load(left, 32);
      const bytes3 = v128.load(left, 48);
      const hits0 = v128.and(i8x16.eq(bytes0, first), i8x16.eq(v128.load(right), second));
      const hits1 = v128.and(i8x16.eq(bytes1, first), i8x16.eq(v128.load(right, 16), second));
      const hits2 = v128.and(i8x16.eq(bytes2, first), i8x16.eq(v128.load(right, 32), second));
      const hits3 = v128.and(i8x16.eq(bytes3, first), i8x16.eq(v128.load(right, 48), second));
      if (v128.any_true(v128.or(v128.or(hits0, hits1), v128.or(hits2, hits3)))) {
        let hits = bitsOf(hits0, hits1) | (bitsOf(hits2, hits3) << 32);
        while (hits != 0) {
          const match = at + usize(ctz(hits));
          if (isSame(match, text, mask) && match + length <= end) {
            found = match;
            break;
          }
          hits &= hits - 1;
        }
        if (found != 0) break;
      }
      const lines = i8x16.add(
        i8x16.add(i8x16.eq(bytes0, newline), i8x16.eq(bytes1, newline)),
        i8x16.add(i8x16.eq(bytes2, newline), i8x16.eq(bytes3, newline)),
      );
      counts = i8x16.sub(counts, lines);
      at += 64;
    }
    passed += sumOfBytes(counts);
  }
  const counted = at + firstOffset;
  const stop = found == 0 ? end : found;
  newlinesPassed += passed + countNewlines(from, from + firstOffset);
  newlinesPassed += stop < counted ? 0 - countNewlines(stop, counted) : countNewlines(counted, stop);
  return found;
}

@inline
function isSame(match: usize, text: usize, mask: usize): bool {
  return !v128.any_true(v128.and(v128.xor(v128.load(match), v128.load(text)), v128.load(mask)));
}

/** Combines two comparison results into a 32-bit mask. */
@inline
function bitsOf(low: v128, high: v128): u64 {
  return u64(u32(i8x16.bitmask(low)) | (u32(i8x16.bitmask(high)) << 16));
}

/** Counts the newlines in the short range [from, end). */
function countNewlines(from: usize, end: usize): u32 {
  let count: u32 = 0;
  for (let at = from; at < end; at += 16) {
    const within: u32 = end - at < 16 ? (1 << u32(end - at)) - 1 : 0xffff;
    count += popcnt(newlinesAt(at) & within);
  }
  return count;
}

@inline
function newlinesAt(at: usize): u32 {
  return u32(i8x16.bitmask(i8x16.eq(v128.load(at), i8x16.splat(NEWLINE))));
}

@inline
function sumOfBytes(bytes: v128): u32 {
  const sums = i32x4.extadd_pairwise_i16x8_u(i16x8.extadd_pairwise_i8x16_u(bytes));
  return u32(
    i32x4.extract_lane(sums, 0) +
      i32x4.extract_lane(sums, 1) +
      i32x4.extract_lane(sums, 2) +
      i32x4.extract_lane(sums, 3),
  );
}

/** Returns the start of the line that contains `match`, searching back no further than `floor`. */
function startOfLine(floor: usize, match: usize): usize {
  const last = lastNewline(floor, match);
  return last == 0 ? floor : last + 1;
}

/** Returns the address of the last newline in [from, end), or 0. */
function lastNewline(from: usize, end: usize): usize {
  let at = end;
  while (at >= from + 16) {
    at -= 16;
    const hits = newlinesAt(at);
    if (hits != 0) return at + 31 - usize(clz(hits));
  }
  while (at > from) {
    at--;
    if (load<u8>(at) == u8(NEWLINE)) return at;
  }
  return 0;
}
