/** Finds the strings that almost equal one of a few constants. `constants` is an array of `count` spans. */

import { isLetter } from "./ascii";
import { equalBytes } from "./bytes";
import { i64At, isNull, spanAddress, spanLength, Vector } from "./vector";

const COMMA: u8 = 0x2c;
const SPACE: u8 = 0x20;

/** Returns a set of the lengths, modulo 64. */
function lengthsOf(constants: usize, count: u32): u64 {
  let lengths: u64 = 0;
  for (let index: u32 = 0; index < count; index++) lengths |= u64(1) << spanLength(load<u64>(constants + (index << 3)));
  return lengths;
}

function equalsInAnyCase(left: usize, right: usize, length: u32): bool {
  for (let index: u32 = 0; index < length; index++) {
    const byte = u32(load<u8>(left + index));
    const difference = byte ^ load<u8>(right + index);
    if (difference != 0 && (difference != 0x20 || !isLetter(byte))) return false;
  }
  return true;
}

@inline
function isConstant(start: usize, length: u32, constants: usize, count: u32, ignoresCase: bool): bool {
  let isFound = false;
  for (let index: u32 = 0; index < count && !isFound; index++) {
    const span = load<u64>(constants + (index << 3));
    if (spanLength(span) != length) continue;
    isFound = ignoresCase ? equalsInAnyCase(start, spanAddress(span), length) : equalBytes(start, spanAddress(span), length);
  }
  return isFound;
}

/** Keeps the rows live whose value is none of the constants, but equals one if the case of ASCII letters is ignored. */
export function keepOtherCase(column: Vector, constants: usize, count: u32, live: usize, rows: u32): void {
  const lengths = lengthsOf(constants, count);
  for (let row: u32 = 0; row < rows; row++) {
    const span = u64(i64At(column, row));
    const length = spanLength(span);
    const isCandidate = ((lengths >> length) & load<u8>(live + row)) != 0 && isNull(column, row) == 0;
    const isNear =
      isCandidate &&
      !isConstant(spanAddress(span), length, constants, count, false) &&
      isConstant(spanAddress(span), length, constants, count, true);
    store<u8>(live + row, u8(isNear));
  }
}

@inline
function findComma(from: usize, end: usize): usize {
  let at = from;
  let bits = 0;
  for (; at < end; at += 16) {
    bits = i8x16.bitmask(i8x16.eq(v128.load(at), i8x16.splat(i8(COMMA))));
    if (bits != 0) break;
  }
  return bits == 0 ? end : min(at + ctz(bits), end);
}

/** Whether a byte may surround an element: a space, a quote or a bracket. */
function isPadding(byte: u32): bool {
  return byte == SPACE || byte == 0x22 || byte == 0x5b || byte == 0x5d;
}

/** Whether a text such as `504, 200` or `["a","b"]` has a constant as an element. Elements with spaces make it a sentence. */
function listsConstant(start: usize, end: usize, constants: usize, count: u32): bool {
  let isFound = false;
  for (let from = start; from < end; ) {
    const comma = findComma(from, end);
    let to = comma;
    while (from < to && isPadding(load<u8>(from))) from++;
    while (from < to && isPadding(load<u8>(to - 1))) to--;
    if (isConstant(from, u32(to - from), constants, count, false)) isFound = true;
    else for (let at = from; at < to; at++) if (load<u8>(at) == SPACE) return false;
    from = comma + 1;
  }
  return isFound;
}

/** Keeps the rows live whose value is none of the constants, but is a list that has one. */
export function keepListing(column: Vector, constants: usize, count: u32, live: usize, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    if (load<u8>(live + row) == 0) continue;
    const span = u64(i64At(column, row));
    const start = spanAddress(span);
    const end = isNull(column, row) != 0 ? start : start + spanLength(span);
    const isList = findComma(start, end) < end || (start < end && load<u8>(start) == 0x5b); // [
    const isNear =
      isList && listsConstant(start, end, constants, count) && !isConstant(start, spanLength(span), constants, count, false);
    store<u8>(live + row, u8(isNear));
  }
}
