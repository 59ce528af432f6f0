/**
 * Arithmetic and casts. Integer kernels return the number of live rows that overflowed, which the host reports as an
 * error. Dividing an integer by zero yields NULL. Doubles follow IEEE 754.
 */

import { isDigit, isSpace } from "./ascii";
import { boolAt, copyNulls, f64At, i64At, isNull, joinNulls, pairAt, setF64, setI64, setNull, spanAddress, spanLength, Vector } from "./vector";

const ADD: u32 = 0;
const SUBTRACT: u32 = 1;
const MULTIPLY: u32 = 2;
const DIVIDE: u32 = 3;

/** `operator`: 0 add, 1 subtract, 2 multiply, 3 divide toward zero, 4 remainder. */
export function calculateIntegers(
  operator: u32,
  left: Vector,
  right: Vector,
  live: usize,
  out: Vector,
  rows: u32,
): u32 {
  if (operator <= MULTIPLY && calculateSmall(operator, left, right, out, rows)) return 0;
  let overflows: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const a = i64At(left, row);
    const b = i64At(right, row);
    let missing = isNull(left, row) | isNull(right, row);
    let value: i64 = 0;
    let overflow: u32 = 0;
    if (operator == ADD) {
      value = a + b;
      overflow = u32(((a ^ value) & (b ^ value)) < 0);
    } else if (operator == SUBTRACT) {
      value = a - b;
      overflow = u32(((a ^ b) & (a ^ value)) < 0);
    } else if (operator == MULTIPLY) {
      value = a * b;
      if (a == -1) overflow = u32(b == i64.MIN_VALUE);
      else if (a != 0) overflow = u32(value / a != b);
    } else if (b == 0) {
      missing = 1;
    } else if (operator == DIVIDE) {
      value = b == -1 ? 0 - a : a / b;
      overflow = u32(b == -1 && a == i64.MIN_VALUE);
    } else {
      value = b == -1 ? 0 : a % b;
    }
    overflows += overflow & (1 - missing) & u32(load<u8>(live + row));
    setI64(out, row, value);
    setNull(out, row, missing);
  }
  return overflows;
}

/**
 * Adds, subtracts or multiplies two rows at a time. Returns false if any operand is large enough to risk an overflow:
 * more than 62 bits plus sign for a sum, or more than 31 bits plus sign for a product.
 */
function calculateSmall(operator: u32, left: Vector, right: Vector, out: Vector, rows: u32): bool {
  const bits = operator == MULTIPLY ? 31 : 62;
  const bias = i64x2.splat((<i64>1) << bits);
  const a = left.values;
  const aStride = left.stride;
  const b = right.values;
  const bStride = right.stride;
  const results = out.values;
  let biased = i64x2.splat(0);
  for (let row: u32 = 0; row < rows; row += 2) {
    const x = pairAt(a, aStride, row);
    const y = pairAt(b, bStride, row);
    biased = v128.or(biased, v128.or(i64x2.add(x, bias), i64x2.add(y, bias)));
    const result = operator == ADD ? i64x2.add(x, y) : operator == SUBTRACT ? i64x2.sub(x, y) : i64x2.mul(x, y);
    v128.store(results + (row << 3), result);
  }
  joinNulls(left, right, out, rows);
  return !v128.any_true(i64x2.shr_u(biased, bits + 1));
}

/** `operator`: 0 add, 1 subtract, 2 multiply, 3 divide, 4 remainder with the sign of the dividend. */
export function calculateDoubles(operator: u32, left: Vector, right: Vector, out: Vector, rows: u32): void {
  joinNulls(left, right, out, rows);
  if (operator > DIVIDE) {
    for (let row: u32 = 0; row < rows; row++) setF64(out, row, f64At(left, row) % f64At(right, row));
    return;
  }
  for (let row: u32 = 0; row < rows; row += 2) {
    const a = pairAt(left.values, left.stride, row);
    const b = pairAt(right.values, right.stride, row);
    let values: v128;
    if (operator == ADD) values = f64x2.add(a, b);
    else if (operator == SUBTRACT) values = f64x2.sub(a, b);
    else if (operator == MULTIPLY) values = f64x2.mul(a, b);
    else values = f64x2.div(a, b);
    v128.store(out.values + (row << 3), values);
  }
}

export function integersToDoubles(column: Vector, out: Vector, rows: u32): void {
  const values = column.values;
  const stride = column.stride;
  const doubles = out.values;
  for (let row: usize = 0; row < usize(rows); row++) {
    store<f64>(doubles + (row << 3), f64(load<i64>(values + row * stride)));
  }
  copyNulls(column, out, rows);
}

/**
 * Rounds half to even, like DuckDB. Values outside the i64 range become NULL. Returns the number of live rows that
 * failed.
 */
export function doublesToIntegers(column: Vector, live: usize, out: Vector, rows: u32): u32 {
  let failures: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const value = nearest(f64At(column, row));
    const missing = isNull(column, row);
    const fits = value >= -9223372036854775808.0 && value < 9223372036854775808.0;
    failures += u32(!fits) & (1 - missing) & u32(load<u8>(live + row));
    setI64(out, row, fits ? i64(value) : 0);
    setNull(out, row, missing | u32(!fits));
  }
  return failures;
}

/**
 * Parses numbers such as `12`, `-3.50` and `1e5`, ignoring surrounding whitespace. Rounds half away from zero, like
 * DuckDB. Invalid and out-of-range values become NULL. Returns the number of live rows that failed.
 */
export function stringsToIntegers(column: Vector, live: usize, out: Vector, rows: u32): u32 {
  let failures: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(column, row);
    const span = missing != 0 ? 0 : u64(i64At(column, row));
    const isValid = readInteger(spanAddress(span), spanAddress(span) + spanLength(span));
    failures += u32(!isValid) & (1 - missing) & u32(load<u8>(live + row));
    setI64(out, row, readValue);
    setNull(out, row, missing | u32(!isValid));
  }
  return failures;
}

/** Result of the last {@link readInteger} call. */
let readValue: i64 = 0;

const MAX_BEFORE_DIGIT: u64 = 922337203685477580;

/** Returns true if [start, stop) holds exactly one number and it fits in an i64. */
function readInteger(start: usize, stop: usize): bool {
  let at = start;
  let end = stop;
  while (at < end && isSpace(load<u8>(at))) at++;
  while (at < end && isSpace(load<u8>(end - 1))) end--;
  const isNegative = at < end && load<u8>(at) == 0x2d;
  if (at < end && (isNegative || load<u8>(at) == 0x2b)) at++;
  const integer = at;
  while (at < end && isDigit(load<u8>(at))) at++;
  const point = at;
  if (at < end && load<u8>(at) == 0x2e) at++;
  const fraction = at;
  while (at < end && isDigit(load<u8>(at))) at++;
  const digitsEnd = at;
  if (point - integer + (digitsEnd - fraction) == 0) return false;
  if (at < end) {
    if ((load<u8>(at) | 0x20) != 0x65) return false;
    at = readExponent(at + 1, end);
    if (at == 0) return false;
  } else {
    exponent = 0;
  }
  return roundDigits(integer, point, fraction, digitsEnd, isNegative);
}

/** With a larger exponent, every nonzero number either overflows or rounds to 0. */
const MAX_EXPONENT: i32 = 100_000_000;
let exponent: i32 = 0;

/** Parses an optional sign and digits up to `end` into {@link exponent}. Returns 0 if they are invalid. */
function readExponent(start: usize, end: usize): usize {
  let at = start;
  const isNegative = at < end && load<u8>(at) == 0x2d;
  if (at < end && (isNegative || load<u8>(at) == 0x2b)) at++;
  if (at == end) return 0;
  let value: i32 = 0;
  while (at < end) {
    if (!isDigit(load<u8>(at))) return 0;
    if (value < MAX_EXPONENT) value = value * 10 + i32(load<u8>(at) - 0x30);
    at++;
  }
  exponent = isNegative ? -value : value;
  return at;
}

/** Combines the integer and fraction digits, shifts the decimal point by {@link exponent}, and rounds. */
function roundDigits(integer: usize, point: usize, fraction: usize, end: usize, isNegative: bool): bool {
  const integerDigits = i64(point - integer);
  const digits = integerDigits + i64(end - fraction);
  const kept = integerDigits + i64(exponent);
  let value: u64 = 0;
  for (let index: i64 = 0; index < kept; index++) {
    if (index >= digits && value == 0) break;
    const digit = index < digits ? digitAt(integer, integerDigits, fraction, index) : 0;
    if (value > MAX_BEFORE_DIGIT) return false;
    value = value * 10 + digit;
  }
  if (kept >= 0 && kept < digits) value += u64(digitAt(integer, integerDigits, fraction, kept) >= 5);
  if (value > <u64>i64.MAX_VALUE + u64(isNegative)) return false;
  readValue = isNegative ? 0 - i64(value) : i64(value);
  return true;
}

function digitAt(integer: usize, integerDigits: i64, fraction: usize, index: i64): u64 {
  const at = index < integerDigits ? integer + usize(index) : fraction + usize(index - integerDigits);
  return u64(load<u8>(at) - 0x30);
}

export function boolsToIntegers(column: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    setI64(out, row, boolAt(column, row));
    setNull(out, row, isNull(column, row));
  }
}
