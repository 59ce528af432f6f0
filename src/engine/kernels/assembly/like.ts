/**
 * LIKE and ILIKE. A pattern is a list of segments separated by `%`, in which `_` matches one code point. Segments are
 * matched from left to right, each at its earliest position. This never requires backtracking, so the time is bounded
 * by text length × pattern length.
 */

import { nextCharacter } from "./bytes";
import { findBytes } from "./strings";
import { i64At, isNull, setBool, setNull, spanAddress, spanLength, Vector } from "./vector";

/** Represents `_` in a segment. This byte never occurs in UTF-8, so it cannot conflict with a literal. */
const ANY_CHARACTER: u32 = 0xff;

@unmanaged
class LikePattern {
  /** Spans of the segments, in order. */
  segments: usize;
  count: u32;
  /** 1 if the pattern has no leading `%`. */
  isAnchoredAtStart: u32;
  /** 1 if the pattern has no trailing `%`. */
  isAnchoredAtEnd: u32;
  /** 1 for ILIKE, in which case the segments are lowercase. */
  ignoresCase: u32;
  /** 1 if the pattern is case-sensitive and has no `_`, so that a plain substring search works. */
  isPlain: u32;
}

export function likeStrings(text: Vector, pattern: LikePattern, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(text, row);
    const span = u64(i64At(text, row));
    setBool(out, row, missing != 0 ? 0 : u32(isLike(spanAddress(span), spanLength(span), pattern)));
    setNull(out, row, missing);
  }
}

function isLike(text: usize, length: u32, pattern: LikePattern): bool {
  const end = text + length;
  let at = text;
  for (let index: u32 = 0; index < pattern.count; index++) {
    const segment = load<u64>(pattern.segments + (index << 3));
    const isFirst = index == 0 && pattern.isAnchoredAtStart != 0;
    const isLast = index + 1 == pattern.count && pattern.isAnchoredAtEnd != 0;
    let matchEnd: usize;
    if (isFirst) {
      matchEnd = matchAt(at, end, segment, pattern);
      if (matchEnd == 0 || (isLast && matchEnd != end)) return false;
    } else if (isLast) {
      matchEnd = matchAtEnd(at, end, segment, pattern);
      if (matchEnd == 0) return false;
    } else {
      matchEnd = matchFirst(at, end, segment, pattern);
      if (matchEnd == 0) return false;
    }
    at = matchEnd;
  }
  return true;
}

/** Matches a segment at `at`. Returns the address after the match, or 0. */
function matchAt(at: usize, end: usize, segment: u64, pattern: LikePattern): usize {
  const patternEnd = spanAddress(segment) + spanLength(segment);
  let cursor = at;
  for (let patternAt = spanAddress(segment); patternAt < patternEnd; patternAt++) {
    if (cursor >= end) return 0;
    const expected = u32(load<u8>(patternAt));
    if (expected == ANY_CHARACTER) {
      cursor = nextCharacter(cursor, end);
      continue;
    }
    let byte = u32(load<u8>(cursor));
    if (pattern.ignoresCase != 0 && byte - 0x41 < 26) byte |= 0x20;
    if (byte != expected) return 0;
    cursor++;
  }
  return cursor;
}

function matchFirst(from: usize, end: usize, segment: u64, pattern: LikePattern): usize {
  const length = spanLength(segment);
  if (end - from < length) return 0;
  if (pattern.isPlain != 0) {
    const cursor = findBytes(from, end, spanAddress(segment), length);
    return cursor == 0 ? 0 : cursor + length;
  }
  let at = from;
  if (length > 1 && (load<u16>(spanAddress(segment)) & 0x8080) == 0) {
    // The segment starts with two ASCII characters. Setting the case bit of every byte yields a superset of their positions.
    const caseBit = i8x16.splat(0x20);
    const first = v128.or(v128.load8_splat(spanAddress(segment)), caseBit);
    const second = v128.or(v128.load8_splat(spanAddress(segment) + 1), caseBit);
    for (; at + 16 < end; at += 16) {
      const firsts = i8x16.eq(v128.or(v128.load(at), caseBit), first);
      const seconds = i8x16.eq(v128.or(v128.load(at + 1), caseBit), second);
      for (let found = i8x16.bitmask(v128.and(firsts, seconds)); found != 0; found &= found - 1) {
        const matchEnd = matchAt(at + ctz(found), end, segment, pattern);
        if (matchEnd != 0) return matchEnd;
      }
    }
  }
  while (at <= end) {
    const matchEnd = matchAt(at, end, segment, pattern);
    if (matchEnd != 0) return matchEnd;
    at = at < end ? nextCharacter(at, end) : at + 1;
  }
  return 0;
}

/** Returns `end` if the segment matches a suffix of [from, end), otherwise 0. */
function matchAtEnd(from: usize, end: usize, segment: u64, pattern: LikePattern): usize {
  const segmentStart = spanAddress(segment);
  let patternAt = segmentStart + spanLength(segment);
  let cursor = end;
  while (patternAt > segmentStart) {
    patternAt--;
    if (cursor <= from) return 0;
    cursor--;
    const expected = u32(load<u8>(patternAt));
    let byte = u32(load<u8>(cursor));
    if (expected == ANY_CHARACTER) {
      while (cursor > from && (load<u8>(cursor) & 0xc0) == 0x80) cursor--;
      continue;
    }
    if (pattern.ignoresCase != 0 && byte - 0x41 < 26) byte |= 0x20;
    if (byte != expected) return 0;
  }
  return end;
}
