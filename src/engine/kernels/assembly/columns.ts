/**
 * Encodes parsed columns for storage, and decodes them into a batch. Every value becomes a code, which is 0 for NULL. Codes are
 * stored as byte planes, which compress well: the lowest bytes of all rows, then the next ones.
 */

import { copyBytes, equalBytes } from "./bytes";
import { hashOf } from "./hash";
import { boolAt, i64At, isNull, spanAddress, spanLength, spanOf, Vector } from "./vector";

/** Marks NULL among staged integers. A column that has this value cannot be stored. */
const STAGED_NULL: i64 = i64.MIN_VALUE;

/** The distinct values of a column. @shared VALUE_DICTIONARY */
@unmanaged
class ValueDictionary {
  /** A hash table of u16 codes. */
  slots: usize;
  mask: u32;
  count: u32;
  /** `count + 1` addresses. The value with code n is between entries n - 1 and n. */
  bounds: usize;
  textEnd: usize;
}

/** Copies integers or booleans. Rows that are not live become NULL, unless `live` is 0. Returns 0 if a value cannot be stored. */
export function stageIntegers(column: Vector, isBool: u32, live: usize, out: usize, rows: u32): u32 {
  for (let row: u32 = 0; row < rows; row++) {
    let value = STAGED_NULL;
    if (isNull(column, row) == 0 && (live == 0 || load<u8>(live + row) != 0)) {
      value = isBool != 0 ? i64(boolAt(column, row)) : i64At(column, row);
      if (value == STAGED_NULL) return 0;
    }
    store<i64>(out + (row << 3), value);
  }
  return 1;
}

/** Gives each distinct string or double a code. Returns 0 if the dictionary is full. */
export function stageCodes(dictionary: ValueDictionary, column: Vector, isText: u32, live: usize, out: usize, rows: u32): u32 {
  const slots = dictionary.slots;
  const bounds = dictionary.bounds;
  const mask = dictionary.mask;
  for (let row: u32 = 0; row < rows; row++) {
    let code: u32 = 0;
    if (isNull(column, row) == 0 && load<u8>(live + row) != 0) {
      const span = isText != 0 ? u64(i64At(column, row)) : spanOf(column.values + row * column.stride, 8);
      const text = spanAddress(span);
      const length = spanLength(span);
      let slot = u32(hashOf(text, length, 0) >> 32) & mask;
      while (true) {
        code = load<u16>(slots + (slot << 1));
        if (code == 0) {
          const top = load<usize>(bounds + (dictionary.count << 2));
          if (length > dictionary.textEnd - top || dictionary.count * 2 >= mask) return 0;
          code = ++dictionary.count;
          copyBytes(top, text, length);
          store<usize>(bounds + (code << 2), top + length);
          store<u16>(slots + (slot << 1), code);
          break;
        }
        const start = load<usize>(bounds + (code << 2) - 4);
        if (load<usize>(bounds + (code << 2)) - start == length && equalBytes(start, text, length)) break;
        slot = (slot + 1) & mask;
      }
    }
    store<u64>(out + (row << 3), code);
  }
  return 1;
}

/**
 * Replaces staged integers with codes: their distance from the minimum or, with `isDelta`, from the previous value. Writes
 * {i64 base, i64 unit} to `out`. Returns 0 if they span too wide a range.
 */
export function codeIntegers(values: usize, rows: u32, isDelta: u32, out: usize): u32 {
  let low = i64.MAX_VALUE;
  let high = i64.MIN_VALUE;
  let unit: i64 = isDelta != 0 ? 1_000_000 : 1;
  for (let row: u32 = 0; row < rows; row++) {
    const value = load<i64>(values + (row << 3));
    if (value == STAGED_NULL) continue;
    low = min(low, value);
    high = max(high, value);
    while (unit > 1 && value % unit != 0) unit /= 1000;
  }
  if (low > high) low = high = 0;
  if (u64(high - low) >> 62 != 0) return 0;
  let previous = low;
  for (let row: u32 = 0; row < rows; row++) {
    const value = load<i64>(values + (row << 3));
    let code = value == STAGED_NULL ? 0 : value - low + 1;
    if (code != 0 && isDelta != 0) {
      const delta = (value - previous) / unit;
      code = ((delta << 1) ^ (delta >> 63)) + 1;
      previous = value;
    }
    store<i64>(values + (row << 3), code);
  }
  store<i64>(out, low);
  store<i64>(out, unit, 8);
  return 1;
}

/** Returns the number of planes, which is at least 1. */
export function splitPlanes(codes: usize, rows: u32, out: usize): u32 {
  let all: u64 = 1;
  for (let row: u32 = 0; row < rows; row++) all |= load<u64>(codes + (row << 3));
  const width = u32((71 - clz(all)) >> 3);
  for (let plane: u32 = 0; plane < width; plane++) {
    for (let row: u32 = 0; row < rows; row++) store<u8>(out + plane * rows + row, load<u8>(codes + (row << 3) + plane));
  }
  return width;
}

@inline
function codeAt(at: usize, planeBytes: u32, width: u32): u64 {
  let code = u64(load<u8>(at));
  if (width > 1) code |= u64(load<u8>(at + planeBytes)) << 8;
  if (width > 2) {
    for (let plane: u32 = 2; plane < width; plane++) code |= u64(load<u8>(at + plane * planeBytes)) << (u64(plane) << 3);
  }
  return code;
}

/** Turns the u32 lengths of `count` consecutive strings into spans. */
export function spansOfLengths(lengths: usize, count: u32, text: usize, out: usize): void {
  for (let at: u32 = 0; at < count; at++) {
    const length = load<u32>(lengths + (at << 2));
    store<u64>(out + (at << 3), spanOf(text, length));
    text += length;
  }
}

/** Sets the flag of the rows whose code is 0, for a multiple of 16 rows. */
function markNulls(planes: usize, planeBytes: u32, width: u32, nulls: usize, rows: u32): void {
  for (let row: u32 = 0; row < rows; row += 16) {
    let bits = v128.load(planes + row);
    for (let plane: u32 = 1; plane < width; plane++) bits = v128.or(bits, v128.load(planes + plane * planeBytes + row));
    v128.store(nulls + row, i8x16.neg(i8x16.eq(bits, i8x16.splat(0))));
  }
}

// The following kernels have a copy of their loop for each common width.

/** `table` has the 8-byte value of each code. */
export function loadCodes(planes: usize, planeBytes: u32, width: u32, table: usize, out: Vector, rows: u32): void {
  markNulls(planes, planeBytes, width, out.nulls, rows);
  if (width == 1) decodeCodes(planes, planeBytes, 1, table, out, rows);
  else if (width == 2) decodeCodes(planes, planeBytes, 2, table, out, rows);
  else decodeCodes(planes, planeBytes, width, table, out, rows);
}

@inline
function decodeCodes(planes: usize, planeBytes: u32, width: u32, table: usize, out: Vector, rows: u32): void {
  const values = out.values;
  for (let row: u32 = 0; row < rows; row++) {
    const code = usize(codeAt(planes + row, planeBytes, width));
    store<u64>(values + (row << 3), load<u64>(table + (code << 3)));
  }
}

/** `state` is {i64 base}. */
export function loadIntegers(planes: usize, planeBytes: u32, width: u32, state: usize, out: Vector, rows: u32): void {
  markNulls(planes, planeBytes, width, out.nulls, rows);
  if (width == 1) decodeIntegers(planes, planeBytes, 1, state, out, rows);
  else if (width == 2) decodeIntegers(planes, planeBytes, 2, state, out, rows);
  else decodeIntegers(planes, planeBytes, width, state, out, rows);
}

@inline
function decodeIntegers(planes: usize, planeBytes: u32, width: u32, state: usize, out: Vector, rows: u32): void {
  const values = out.values;
  const base = load<i64>(state) - 1;
  const isBool = out.stride == 1;
  for (let row: u32 = 0; row < rows; row++) {
    const code = codeAt(planes + row, planeBytes, width);
    const value = select<i64>(base + code, 0, code != 0);
    if (isBool) store<u8>(values + row, u8(value));
    else store<i64>(values + (row << 3), value);
  }
}

/** `state` is {i64 previous, i64 unit}, and carries over to the next call. */
export function loadDeltas(planes: usize, planeBytes: u32, width: u32, state: usize, out: Vector, rows: u32): void {
  markNulls(planes, planeBytes, width, out.nulls, rows);
  if (width == 1) decodeDeltas(planes, planeBytes, 1, state, out, rows);
  else if (width == 2) decodeDeltas(planes, planeBytes, 2, state, out, rows);
  else decodeDeltas(planes, planeBytes, width, state, out, rows);
}

@inline
function decodeDeltas(planes: usize, planeBytes: u32, width: u32, state: usize, out: Vector, rows: u32): void {
  const values = out.values;
  const unit = load<i64>(state, 8);
  let value = load<i64>(state);
  for (let row: u32 = 0; row < rows; row++) {
    const code = codeAt(planes + row, planeBytes, width);
    const zigzag = code - u64(code != 0);
    value += (i64(zigzag >> 1) ^ -i64(zigzag & 1)) * unit;
    store<i64>(values + (row << 3), value);
  }
  store<i64>(state, value);
}
