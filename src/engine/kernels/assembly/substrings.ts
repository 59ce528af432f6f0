/**
 * Kernels that trim, split, slice and rewrite strings. Positions count code points. Substrings point into the input,
 * and are not copied.
 */

import { copyBytes } from "./bytes";
import { findBytes } from "./strings";
import { isIllFormed, pointLength, pointOf, REPLACEMENT, takePoint, writePoint } from "./utf8";
import { copyNulls, i64At, isNull, setI64, setSpan, spanAddress, spanLength, spanOf, Vector } from "./vector";

const AT_START: u32 = 1;
const AT_END: u32 = 2;
const ASCII: u32 = 0x80;

@inline
function isContinuation(byte: u32): bool {
  return (byte & 0xc0) == 0x80;
}

/** Whether a code point is in the Unicode category Zs. */
@inline
function isSpace(point: u32): bool {
  if (point < ASCII) return point == 0x20;
  return (
    point == 0xa0 ||
    point == 0x1680 ||
    point - 0x2000 <= 0x0a ||
    point == 0x202f ||
    point == 0x205f ||
    point == 0x3000
  );
}

/**
 * `characters` points to 128 bytes, with 1 for each ASCII character to strip. If it is 0, all Unicode spaces are
 * stripped.
 */
@inline
function isStripped(point: u32, characters: usize): bool {
  return characters == 0 ? isSpace(point) : point < ASCII && load<u8>(characters + point) != 0;
}

/** Strips characters from the start (`ends` 1), the end (2) or both (3). */
export function trimStrings(text: Vector, characters: usize, ends: u32, out: Vector, rows: u32): void {
  copyNulls(text, out, rows);
  for (let row: u32 = 0; row < rows; row++) {
    if (isNull(text, row) != 0) continue;
    const span = u64(i64At(text, row));
    let start = spanAddress(span);
    let end = start + spanLength(span);
    while ((ends & AT_START) != 0 && start < end) {
      const taken = takePoint(start, end);
      if (!isStripped(pointOf(taken), characters)) break;
      start += pointLength(taken);
    }
    while ((ends & AT_END) != 0 && start < end) {
      let last = end - 1;
      while (last > start && isContinuation(load<u8>(last))) last--;
      const taken = takePoint(last, end);
      if (last + pointLength(taken) != end || !isStripped(pointOf(taken), characters)) break;
      end = last;
    }
    setI64(out, row, spanOf(start, u32(end - start)));
  }
}

/** Computes the raw byte length of each string, even if it is not valid UTF-8. */
export function countBytes(text: Vector, out: Vector, rows: u32): void {
  copyNulls(text, out, rows);
  for (let row: u32 = 0; row < rows; row++) setI64(out, row, spanLength(u64(i64At(text, row))));
}

/**
 * Extracts part `number` of each string split at the separator. 1 is the first part and -1 is the last. A missing part
 * is empty.
 */
export function splitStrings(
  text: Vector,
  separator: usize,
  length: u32,
  number: i32,
  out: Vector,
  rows: u32,
): void {
  copyNulls(text, out, rows);
  for (let row: u32 = 0; row < rows; row++) {
    if (isNull(text, row) != 0) continue;
    const span = u64(i64At(text, row));
    const start = spanAddress(span);
    const end = start + spanLength(span);
    let partNumber = number;
    if (number < 0) {
      partNumber = 2 + number;
      for (let at = findBytes(start, end, separator, length); at != 0; at = findBytes(at + length, end, separator, length)) partNumber++;
    }
    setI64(out, row, partNumber < 1 ? 0 : partOf(start, end, separator, length, partNumber));
  }
}

function partOf(start: usize, end: usize, separator: usize, length: u32, number: i32): i64 {
  let from = start;
  for (let part = 1; part < number; part++) {
    const at = findBytes(from, end, separator, length);
    if (at == 0) return 0;
    from = at + length;
  }
  const at = findBytes(from, end, separator, length);
  return spanOf(from, u32((at == 0 ? end : at) - from));
}

/** Extracts the code points in [from, to), counting from 0. Negative positions count from the end. */
export function sliceStrings(text: Vector, from: i32, to: i32, out: Vector, rows: u32): void {
  copyNulls(text, out, rows);
  for (let row: u32 = 0; row < rows; row++) {
    if (isNull(text, row) != 0) continue;
    const span = u64(i64At(text, row));
    const start = spanAddress(span);
    const end = start + spanLength(span);
    const first = from < 0 ? skipBackward(start, end, -from) : skipForward(start, end, from);
    const sliceEnd = to < 0 ? skipBackward(start, end, -to) : to == i32.MAX_VALUE ? end : skipForward(start, end, to);
    setI64(out, row, sliceEnd <= first ? 0 : spanOf(first, u32(sliceEnd - first)));
  }
}

function skipForward(start: usize, end: usize, points: i32): usize {
  let at = start;
  for (let left = points; left > 0 && at < end; left--) at += load<u8>(at) < ASCII ? 1 : pointLength(takePoint(at, end));
  return at;
}

function skipBackward(start: usize, end: usize, points: i32): usize {
  let at = end;
  for (let left = points; left > 0 && at > start; left--) {
    at--;
    while (at > start && isContinuation(load<u8>(at))) at--;
  }
  return at;
}

/** Reverses strings by code point. `target` must hold three times {@link stringBytes}. */
export function reverseStrings(text: Vector, target: usize, out: Vector, rows: u32): void {
  copyNulls(text, out, rows);
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    if (isNull(text, row) != 0) continue;
    const span = u64(i64At(text, row));
    const end = spanAddress(span) + spanLength(span);
    const last = top + usize(spanLength(span)) * 3;
    let first = last;
    for (let at = spanAddress(span); at < end; ) {
      const byte = u32(load<u8>(at));
      if (byte < ASCII) {
        store<u8>(--first, byte);
        at++;
        continue;
      }
      const taken = takePoint(at, end);
      // Replace invalid bytes, because reversing them could form a valid sequence.
      first -= pointOf(taken) == REPLACEMENT ? 3 : pointLength(taken);
      copyPoint(first, at, taken);
      at += pointLength(taken);
    }
    setI64(out, row, spanOf(first, u32(last - first)));
    top = last;
  }
}

/** Returns the total length of the strings that are not valid UTF-8. */
export function illFormedBytes(text: Vector, rows: u32): u64 {
  let total: u64 = 0;
  for (let row = skipShortAscii(text, rows); row < rows; row++) {
    if (isNull(text, row) != 0) continue;
    const span = u64(i64At(text, row));
    if (isIllFormed(spanAddress(span), spanAddress(span) + spanLength(span))) total += spanLength(span);
  }
  return total;
}

/**
 * Replaces invalid UTF-8 with U+FFFD. Only ill-formed strings are copied to `target`, which must hold three times
 * {@link illFormedBytes}.
 */
export function repairStrings(text: Vector, target: usize, out: Vector, rows: u32): void {
  copyNulls(text, out, rows);
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    const span = u64(i64At(text, row));
    setI64(out, row, span);
    const end = spanAddress(span) + spanLength(span);
    if (isNull(text, row) != 0 || !isIllFormed(spanAddress(span), end)) continue;
    const start = top;
    for (let at = spanAddress(span); at < end; ) {
      const taken = takePoint(at, end);
      top = copyPoint(top, at, taken);
      at += pointLength(taken);
    }
    setI64(out, row, spanOf(start, u32(top - start)));
  }
}

/** Copies one decoded code point, and returns the address after it. */
function copyPoint(target: usize, at: usize, taken: u32): usize {
  if (pointOf(taken) == REPLACEMENT) return writePoint(target, REPLACEMENT);
  copyBytes(target, at, pointLength(taken));
  return target + pointLength(taken);
}

/** Marks a character that is deleted. */
const DROPPED: u32 = 0xff;

/**
 * Maps each ASCII character through `map`, which holds its replacement or DROPPED. The input must be valid UTF-8, and
 * `target` must be as large as the input.
 */
export function translateStrings(text: Vector, map: usize, target: usize, out: Vector, rows: u32): void {
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(text, row);
    const span = missing != 0 ? 0 : u64(i64At(text, row));
    const end = spanAddress(span) + spanLength(span);
    const start = top;
    for (let at = spanAddress(span); at < end; at++) {
      const byte = u32(load<u8>(at));
      const other = byte < 0x80 ? u32(load<u8>(map + byte)) : byte;
      store<u8>(top, other);
      top += usize(byte >= 0x80 || other != DROPPED);
    }
    setSpan(out, row, start, top, missing);
  }
}

/** Returns the first row whose string is longer than 16 bytes or may not be ASCII. The loop makes no calls. */
function skipShortAscii(text: Vector, rows: u32): u32 {
  const values = text.values;
  const stride = text.stride;
  const nulls = text.nulls;
  const nullStride = text.nullStride;
  let row: u32 = 0;
  for (; row < rows; row++) {
    const span = select<u64>(0, load<u64>(values + row * stride), load<u8>(nulls + row * nullStride));
    if (spanLength(span) > u32(ctz(i8x16.bitmask(v128.load(spanAddress(span))) | 0x10000))) break;
  }
  return row;
}
