/** Comparisons and NULL tests. Each produces a boolean column; comparing with NULL yields NULL. */

import { compareBytes, equalBytes } from "./bytes";
import { boolAt, f64At, i64At, isNull, joinNulls, pairAt, setBool, setNull, spanAddress, spanLength, Vector } from "./vector";

const EQUAL: u32 = 0;
const NOT_EQUAL: u32 = 1;
const LESS: u32 = 2;
const LESS_OR_EQUAL: u32 = 3;
const GREATER: u32 = 4;

@inline
function matchesOrder(operator: u32, order: i32): u32 {
  if (operator == EQUAL) return u32(order == 0);
  if (operator == NOT_EQUAL) return u32(order != 0);
  if (operator == LESS) return u32(order < 0);
  if (operator == LESS_OR_EQUAL) return u32(order <= 0);
  if (operator == GREATER) return u32(order > 0);
  return u32(order >= 0);
}

/** Reduces every operator to `=` or `>` by swapping the operands or negating the result. */
export function compareIntegers(operator: u32, left: Vector, right: Vector, out: Vector, rows: u32): void {
  const isEquality = operator <= NOT_EQUAL;
  const isSwapped = operator != GREATER && operator != LESS_OR_EQUAL;
  const isNegated = operator != EQUAL && operator != LESS && operator != GREATER;
  const negation = i8x16.splat(i8(isNegated));
  const values = out.values;
  const a = isSwapped ? right.values : left.values;
  const b = isSwapped ? left.values : right.values;
  const aStride = isSwapped ? right.stride : left.stride;
  const bStride = isSwapped ? left.stride : right.stride;
  for (let row: u32 = 0; row < rows; row += 8) {
    const eight = i16x8.narrow_i32x4_s(
      compareFour(isEquality, a, aStride, b, bStride, row),
      compareFour(isEquality, a, aStride, b, bStride, row + 4),
    );
    const bools = v128.xor(i8x16.abs(i8x16.narrow_i16x8_s(eight, eight)), negation);
    store<i64>(values + row, i64x2.extract_lane(bools, 0));
  }
  joinNulls(left, right, out, rows);
}

/** Compares four rows. Each 32-bit lane is all ones if a = b (with `isEquality`) or a > b (without). */
@inline
function compareFour(isEquality: bool, a: usize, aStride: usize, b: usize, bStride: usize, row: u32): v128 {
  const x = pairAt(a, aStride, row);
  const y = pairAt(b, bStride, row);
  const nextX = pairAt(a, aStride, row + 2);
  const nextY = pairAt(b, bStride, row + 2);
  return isEquality
    ? i16x8.narrow_i32x4_s(i64x2.eq(x, y), i64x2.eq(nextX, nextY))
    : i16x8.narrow_i32x4_s(i64x2.gt_s(x, y), i64x2.gt_s(nextX, nextY));
}

/** NaN equals itself and is greater than every other value, as in DuckDB. */
export function compareDoubles(operator: u32, left: Vector, right: Vector, out: Vector, rows: u32): void {
  // The results for the orders -1, 0 and 1, as bits.
  const results = matchesOrder(operator, -1) | (matchesOrder(operator, 0) << 1) | (matchesOrder(operator, 1) << 2);
  for (let row: u32 = 0; row < rows; row++) {
    const a = f64At(left, row);
    const b = f64At(right, row);
    const order = i32(a > b) - i32(a < b) + i32(a != a) - i32(b != b);
    setBool(out, row, (results >> (order + 1)) & 1);
  }
  joinNulls(left, right, out, rows);
}

export function compareBools(operator: u32, left: Vector, right: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    setBool(out, row, matchesOrder(operator, i32(boolAt(left, row)) - i32(boolAt(right, row))));
    setNull(out, row, isNull(left, row) | isNull(right, row));
  }
}

/** Compares bytewise, which for UTF-8 equals code point order. */
export function compareStrings(operator: u32, left: Vector, right: Vector, out: Vector, rows: u32): void {
  joinNulls(left, right, out, rows);
  if (operator <= NOT_EQUAL) compareForEquality(operator, left, right, out.values, out.nulls, rows);
  else {
    for (let row: u32 = 0; row < rows; row++) {
      if ((isNull(left, row) | isNull(right, row)) != 0) {
        setBool(out, row, 0);
        continue;
      }
      const a = u64(i64At(left, row));
      const b = u64(i64At(right, row));
      setBool(out, row, matchesOrder(operator, compareBytes(spanAddress(a), spanLength(a), spanAddress(b), spanLength(b))));
    }
  }
}

/** Reads only strings of equal length, and branches only for long ones that start alike. */
function compareForEquality(operator: u32, left: Vector, right: Vector, out: usize, nulls: usize, rows: u32): void {
  const leftStride = left.stride;
  const rightStride = right.stride;
  let leftAt = left.values;
  let rightAt = right.values;
  for (let row: u32 = 0; row < rows; row++, leftAt += leftStride, rightAt += rightStride) {
    const missing = u32(load<u8>(nulls + row));
    const length = load<u32>(leftAt, 4);
    const mayEqual = u32(((length ^ load<u32>(rightAt, 4)) | missing) == 0);
    const a = load<u32>(leftAt) & (0 - mayEqual);
    const b = load<u32>(rightAt) & (0 - mayEqual);
    const same = u32(ctz(~i8x16.bitmask(i8x16.eq(v128.load(a), v128.load(b)))));
    let isEqual = mayEqual & u32(same >= min(length, 16));
    if (length * isEqual > 16) isEqual = u32(equalBytes(a, b, length));
    store<u8>(out + row, u8((isEqual ^ operator) & (missing ^ 1)));
  }
}

export function testNull(column: Vector, out: Vector, rows: u32): void {
  if (column.nullStride != 0) memory.copy(out.values, column.nulls, rows);
  else memory.fill(out.values, load<u8>(column.nulls), rows);
  memory.fill(out.nulls, 0, rows);
}
