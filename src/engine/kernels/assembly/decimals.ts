/** Parses short decimal numbers with SIMD, all digits at once. */

import { spanOf, Vector } from "./vector";

/** Longer numbers are parsed digit by digit. */
const MAX_DECIMAL_BYTES: u32 = 16;
/** A double represents any integer with this many digits exactly. */
const MAX_DIGITS: u32 = 15;

/** The powers of ten that a double represents exactly. */
export const POWERS = memory.data<f64>([
  1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18, 1e19, 1e20,
  1e21, 1e22,
]);

// Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration.
const ZEROS = memory.data<u8>([0x30]);
const POINTS = memory.data<u8>([0x2e]);
const NINES = memory.data<u8>([9]);
const TENS = memory.data<u16>([10]);
const LOW_BYTES = memory.data<u16>([0xff]);
const HUNDREDS = memory.data<u16>([100, 1, 100, 1, 100, 1, 100, 1]);
const TEN_THOUSANDS = memory.data<u16>([10000, 1, 10000, 1, 10000, 1, 10000, 1]);
/** A load at offset n yields the shuffle that right-aligns n digits in 16 bytes. Out-of-range indexes produce zeros. */
const SHUFFLE = memory.data<i8>([
  -16, -15, -14, -13, -12, -11, -10, -9, -8, -7, -6, -5, -4, -3, -2, -1, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13,
  14, 15,
]);
/** A load at offset n yields -1 in the last n lanes, which hold the digits after the decimal point. */
const AFTER_POINT = memory.data<i8>([
  0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1,
]);

/**
 * Converts tokens starting at row `from`, and returns the first row that is not a short number of type T. A short
 * number has an optional minus sign followed by at most 16 bytes: up to 15 digits and, for doubles, at most one decimal
 * point. Only rows whose byte in `flags` equals `flag` qualify, and those with `nullFlag` become NULL. The loop makes no
 * calls, so its variables stay in registers.
 *
 * The digits are right-aligned in a vector without the point, and then combined into groups of two, four and eight.
 */
export function takeDecimals<T>(
  tokens: Vector,
  flags: usize,
  flagStride: usize,
  flag: u32,
  nullFlag: u32,
  divisor: f64,
  out: Vector,
  from: u32,
  rows: u32,
): u32 {
  const spans = tokens.values;
  const spanStride = tokens.stride;
  const values = out.values;
  const valueStride = out.stride;
  const nulls = out.nulls;
  const nullStride = out.nullStride;
  const zeros = v128.load_splat<u8>(ZEROS);
  const pointBytes = v128.load_splat<u8>(POINTS);
  const nines = v128.load_splat<u8>(NINES);
  const tens = v128.load_splat<u16>(TENS);
  const lowBytes = v128.load_splat<u16>(LOW_BYTES);
  const hundreds = v128.load(HUNDREDS);
  const tenThousands = v128.load(TEN_THOUSANDS);
  let row = from;
  for (; row < rows; row++) {
    const rowFlag = u32(load<u8>(flags + row * flagStride));
    // A missing value is converted as "0", because a branch would be mispredicted for optional keys.
    const span = select<u64>(spanOf(ZEROS, 1), load<u64>(spans + row * spanStride), rowFlag == nullFlag);
    const token = usize(u32(span));
    const isNegative = u32(load<u8>(token) == 0x2d);
    const length = u32(span >> 32) - isNegative;
    // Also rejects a lone minus sign, whose length is 0.
    if ((rowFlag - flag) * (rowFlag - nullFlag) != 0 || length - 1 >= MAX_DECIMAL_BYTES) break;
    const bytes = v128.load(token + isNegative);
    const within: u32 = (1 << length) - 1;
    const digits = i8x16.sub(bytes, zeros);
    const isDigit = u32(i8x16.bitmask(i8x16.le_u(digits, nines))) & within;
    let count = length;
    let fraction: u32 = 0;
    if (isFloat<T>()) {
      // The point must be between digits.
      const points = u32(i8x16.bitmask(i8x16.eq(bytes, pointBytes))) & (within >> 1) & ~1;
      if ((isDigit | points) != within || (points & (points - 1)) != 0) break;
      count -= u32(points != 0);
      fraction = u32(max(i32(length) - 1 - i32(ctz(points)), 0));
    } else if (isDigit != within) break;
    // A leading zero usually indicates a code rather than a number; see `isIrregularNumber` in values.ts.
    if (count > MAX_DIGITS || (u32(load<u8>(token + isNegative) == 0x30) & (isDigit >> 1)) != 0) break;
    const shuffle = i8x16.sub(v128.load(SHUFFLE + count), v128.load(AFTER_POINT + fraction));
    const right = i8x16.swizzle(digits, shuffle);
    const pairs = i16x8.add(i16x8.mul(v128.and(right, lowBytes), tens), i16x8.shr_u(right, 8));
    const fours = i32x4.dot_i16x8_s(pairs, hundreds);
    const eights = i32x4.dot_i16x8_s(i16x8.narrow_i32x4_u(fours, fours), tenThousands);
    const magnitude = i64(i32x4.extract_lane(eights, 0)) * 100000000 + i64(i32x4.extract_lane(eights, 1));
    if (isFloat<T>()) {
      const value = f64(magnitude) / load<f64>(POWERS + (usize(fraction) << 3));
      const signed = isNegative != 0 ? -value : value;
      store<f64>(values + row * valueStride, divisor == 1 ? signed : signed / divisor);
    } else {
      store<i64>(values + row * valueStride, isNegative != 0 ? 0 - magnitude : magnitude);
    }
    store<u8>(nulls + row * nullStride, u8(rowFlag == nullFlag));
  }
  return row;
}
