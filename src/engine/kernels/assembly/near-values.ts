/** Finds the strings that almost equal one of a few constants. `constants` is an array of `count` spans. */

import { COMMA, isLetter, SPACE } from "./ascii";
import { equalBytes, findByte } from "./bytes";
import { spanAddress, spanLength, Vector } from "./vector";

/** Returns one of 64 bits, which is the same for strings that differ only in case. */
@inline
function bitOf(span: u64): u64 {
  return u64(1) << (spanLength(span) * 11 + (load<u8>(spanAddress(span)) & 0x1f));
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
  let bits: u64 = 0;
  for (let index: u32 = 0; index < count; index++) bits |= bitOf(load<u64>(constants + (index << 3)));
  const values = column.values;
  const stride = column.stride;
  const nulls = column.nulls;
  const nullStride = column.nullStride;
  for (let row: u32 = 0; row < rows; row++) {
    if (load<u8>(live + row) == 0) continue;
    store<u8>(live + row, 0);
    const span = load<u64>(values + row * stride);
    if (load<u8>(nulls + row * nullStride) != 0 || (bits & bitOf(span)) == 0) continue;
    if (isOtherCase(spanAddress(span), spanLength(span), constants, count)) store<u8>(live + row, 1);
  }
}

function isOtherCase(start: usize, length: u32, constants: usize, count: u32): bool {
  return !isConstant(start, length, constants, count, false) && isConstant(start, length, constants, count, true);
}

/** Whether a byte may surround an element: a space, a quote or a bracket. */
function isPadding(byte: u32): bool {
  return byte == SPACE || byte == 0x22 || byte == 0x5b || byte == 0x5d;
}

/** Whether a text such as `504, 200` or `["a","b"]` has a constant as an element. Elements with spaces make it a sentence. */
function listsConstant(start: usize, end: usize, constants: usize, count: u32): bool {
  let isFound = false;
  for (let from = start; from < end; ) {
    const comma = findByte(from, end, COMMA);
    let to = comma;
    while (from < to && isPadding(load<u8>(from))) from++;
    while (from < to && isPadding(load<u8>(to - 1))) to--;
    if (isConstant(from, u32(to - from), constants, count, false)) isFound = true;
    else for (let at = from; at < to; at++) if (load<u8>(at) == SPACE) return false;
    from = comma + 1;
  }
  return isFound;
}

/** Keeps the rows live whose value is a list that has one of the constants, none of which has a comma or a bracket. */
export function keepListing(column: Vector, constants: usize, count: u32, live: usize, rows: u32): void {
  let shortest = u32.MAX_VALUE;
  for (let index: u32 = 0; index < count; index++) shortest = min(shortest, spanLength(load<u64>(constants + (index << 3))));
  const values = column.values;
  const stride = column.stride;
  const nulls = column.nulls;
  const nullStride = column.nullStride;
  for (let row: u32 = 0; row < rows; row++) {
    if (load<u8>(live + row) == 0) continue;
    store<u8>(live + row, 0);
    const span = load<u64>(values + row * stride);
    if (spanLength(span) < shortest + 2 || load<u8>(nulls + row * nullStride) != 0) continue;
    const start = spanAddress(span);
    const end = start + spanLength(span);
    if (load<u8>(start) != 0x5b && findByte(start, end, COMMA) == end) continue; // [
    if (listsConstant(start, end, constants, count)) store<u8>(live + row, 1);
  }
}

/** Keeps the rows live whose value starts with the first 8 bytes of one of two constants. */
export function keepPrefixed(column: Vector, constants: usize, count: u32, live: usize, rows: u32): void {
  const first = load<u64>(spanAddress(load<u64>(constants)));
  const last = load<u64>(spanAddress(load<u64>(constants + ((count - 1) << 3))));
  const values = column.values;
  const stride = column.stride;
  const nulls = column.nulls;
  const nullStride = column.nullStride;
  for (let row: u32 = 0; row < rows; row++) {
    if (load<u8>(live + row) == 0) continue;
    const span = load<u64>(values + row * stride);
    const word = spanLength(span) < 8 || load<u8>(nulls + row * nullStride) != 0 ? 0 : load<u64>(spanAddress(span));
    store<u8>(live + row, u8(word == first || word == last));
  }
}
