/**
 * Variable-size aggregates keep their state in a side table, keyed by the group key plus one extra column. These
 * kernels compute that extra key, and the value to accumulate, for each row of a batch.
 */

import { hashKey } from "./hash";
import { copyNulls, i64At, isNull, setI64, setNull, spanAddress, spanLength, Vector } from "./vector";

/** Writes the rows of `selection` where the column is not NULL to `out`, and returns their count. */
export function selectNonNull(column: Vector, selection: usize, count: u32, out: usize): u32 {
  const nulls = column.nulls;
  const nullStride = column.nullStride;
  let top = out;
  for (let at: usize = 0; at < usize(count); at++) {
    const row = load<u32>(selection + (at << 2));
    store<u32>(top, row);
    top += usize(1 - u32(load<u8>(nulls + row * nullStride))) << 2;
  }
  return u32(top - out) >> 2;
}

/** Number of low bits of a double that do not affect its bin. This leaves 64 bins per power of two. @shared */
const BIN_SHIFT: u32 = 46;

/**
 * Computes the bin of an ordered double (see `orderDoubles`): its sign, its exponent and the top six bits of its
 * fraction.
 */
export function binDoubles(ordered: Vector, out: Vector, rows: u32): void {
  const values = ordered.values;
  const stride = ordered.stride;
  const bins = out.values;
  for (let row: usize = 0; row < usize(rows); row++) {
    store<i64>(bins + (row << 3), load<i64>(values + row * stride) >> BIN_SHIFT);
  }
  copyNulls(ordered, out, rows);
}

/**
 * Computes the HyperLogLog register (the top `bits` bits of the hash) and rank (the number of leading zeros in the
 * remaining bits, plus one).
 */
export function rankValues(column: Vector, isString: u32, bits: u32, register: Vector, rank: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(column, row);
    setNull(register, row, missing);
    setNull(rank, row, missing);
    if (missing != 0) continue;
    const address = column.values + row * column.stride;
    const span = load<u64>(address);
    const hash = isString != 0 ? hashKey(spanAddress(span), spanLength(span), 0) : hashKey(address, 8, 0);
    setI64(register, row, i64(hash >> (64 - bits)));
    const rest = hash << bits;
    setI64(rank, row, i64(rest == 0 ? 64 - bits : clz(rest)) + 1);
  }
}

const EXPONENT_MASK: u64 = 0x7ff;
const FRACTION_MASK: u64 = 0x000fffffffffffff;
const IMPLIED_BIT: u64 = 0x0010000000000000;
/**
 * Number of binary exponents that share a key. A 53-bit significand shifted by up to this much still fits in an i64.
 */
const EXPONENTS_PER_KEY: u32 = 10;
/** Keys for non-finite values. functions/aggregates/exact-parts.ts decodes them. @shared */
const KEY_NAN: i64 = 210;
/** @shared */
const KEY_INFINITY: i64 = 211;
/** @shared */
const KEY_MINUS_INFINITY: i64 = 212;
/** First key used for sums of squares. */
const KEY_SQUARES: i64 = 300;

/**
 * Splits doubles into integers that can be summed exactly in any order. The value equals `part` × 2^(10 × key - 1075).
 * Non-finite values get dedicated keys and a `part` of 1.
 */
export function splitDoubles(column: Vector, key: Vector, part: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const bits = u64(i64At(column, row));
    const exponent = u32((bits >> 52) & EXPONENT_MASK);
    const missing = isNull(column, row);
    setNull(key, row, missing);
    setNull(part, row, missing);
    if (exponent == 2047) {
      const isNan = (bits & FRACTION_MASK) != 0;
      setI64(key, row, isNan ? KEY_NAN : i64(bits) < 0 ? KEY_MINUS_INFINITY : KEY_INFINITY);
      setI64(part, row, 1);
      continue;
    }
    const order = exponent == 0 ? 1 : exponent;
    const fraction = (bits & FRACTION_MASK) | (exponent == 0 ? 0 : IMPLIED_BIT);
    const shifted = i64(fraction << (order % EXPONENTS_PER_KEY));
    setI64(key, row, order / EXPONENTS_PER_KEY);
    setI64(part, row, i64(bits) < 0 ? -shifted : shifted);
  }
}

/**
 * Splits the squares of doubles in the same way. `half` selects the low (0) or high (1) 53 bits of the squared
 * significand, which contribute `part` × 2^(10 × (key - 300) - 2150). Non-finite values are handled by {@link
 * splitDoubles}.
 */
export function splitSquares(column: Vector, half: u32, key: Vector, part: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const bits = u64(i64At(column, row));
    const exponent = u32((bits >> 52) & EXPONENT_MASK);
    const missing = isNull(column, row) | u32(exponent == 2047);
    setNull(key, row, missing);
    setNull(part, row, missing);
    const fraction = (bits & FRACTION_MASK) | (exponent == 0 ? 0 : IMPLIED_BIT);
    const low = fraction * fraction;
    const bitsOfHalf = half == 0 ? low & (FRACTION_MASK | IMPLIED_BIT) : (low >> 53) | (highOfSquare(fraction) << 11);
    const order = 2 * (exponent == 0 ? 1 : exponent) + 53 * half;
    setI64(key, row, KEY_SQUARES + i64(order / EXPONENTS_PER_KEY));
    setI64(part, row, i64(bitsOfHalf << (order % EXPONENTS_PER_KEY)));
  }
}

/** Returns the high 64 bits of the square of a number below 2^53. */
@inline
function highOfSquare(value: u64): u64 {
  const low = value & 0xffffffff;
  const high = value >> 32;
  const middle = low * high;
  // The square is high² × 2^64 + middle × 2^33 + low². The bits of the middle term below 2^64 may carry.
  const carried = ((low * low) >> 32) + ((middle & 0x7fffffff) << 1);
  return high * high + (middle >> 31) + (carried >> 32);
}
