/** SQL three-valued logic, conditional expressions and row selection. */

import { boolAt, bytesAt, copyNulls, i64At, isNull, nullsAt, pairAt, setBool, setNull, truthsAt, Vector } from "./vector";

export function andBools(left: Vector, right: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row += 16) {
    const leftNull = nullsAt(left, row);
    const rightNull = nullsAt(right, row);
    const a = truthsAt(left, row);
    const b = truthsAt(right, row);
    const isNotFalse = v128.and(v128.or(a, leftNull), v128.or(b, rightNull));
    v128.store(out.values + row, v128.and(a, b));
    v128.store(out.nulls + row, v128.and(v128.or(leftNull, rightNull), isNotFalse));
  }
}

export function orBools(left: Vector, right: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row += 16) {
    const eitherNull = v128.or(nullsAt(left, row), nullsAt(right, row));
    const isTrue = v128.or(truthsAt(left, row), truthsAt(right, row));
    v128.store(out.values + row, isTrue);
    v128.store(out.nulls + row, v128.andnot(eitherNull, isTrue));
  }
}

export function notBools(column: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row += 16) {
    v128.store(out.values + row, v128.xor(bytesAt(column.values, column.stride, row), i8x16.splat(1)));
    v128.store(out.nulls + row, nullsAt(column, row));
  }
}

/**
 * Marks the live rows in which `condition` is true, with `before` and `after` live rows around each. The rows just outside the
 * batch are unknown, and so count as true.
 */
export function markNearRows(condition: Vector, before: Vector, after: Vector, live: usize, out: Vector, rows: u32): void {
  let remaining = i64At(after, 0);
  for (let row: u32 = 0; row < rows; row++) {
    const isLive = load<u8>(live + row) != 0;
    const isTrue = isLive && isNull(condition, row) == 0 && boolAt(condition, row) != 0;
    setBool(out, row, u32(isTrue || remaining > 0));
    setNull(out, row, 0);
    remaining = isTrue ? i64At(after, 0) : remaining - i64(isLive);
  }
  remaining = i64At(before, 0);
  for (let row = rows; row-- > 0; ) {
    if (load<u8>(live + row) == 0) continue;
    if (remaining > 0) setBool(out, row, 1);
    remaining = isNull(condition, row) == 0 && boolAt(condition, row) != 0 ? i64At(before, 0) : remaining - 1;
  }
}

/** Masks for a pair of 8-byte rows, indexed by two bits. */
const PAIR_MASKS = memory.data<i64>([0, 0, -1, 0, 0, -1, -1, -1], 16);

/**
 * Writes 16 8-byte rows starting at `first`: from `value` where the byte in `choices` is 1, and from `otherwise`
 * elsewhere.
 */
@inline
function chooseSixteen(choices: v128, value: Vector, otherwise: Vector, out: Vector, first: u32): void {
  const mask = i8x16.ne(choices, i8x16.splat(0));
  const a = value.values;
  const aStride = value.stride;
  const b = otherwise.values;
  const bStride = otherwise.stride;
  const chosen = out.values;
  v128.store(out.nulls + first, v128.bitselect(nullsAt(value, first), nullsAt(otherwise, first), mask));
  let bits = u32(i8x16.bitmask(mask));
  for (let row = first; row < first + 16; row += 2) {
    const pairMask = v128.load(PAIR_MASKS + ((bits & 3) << 4));
    v128.store(chosen + (row << 3), v128.bitselect(pairAt(a, aStride, row), pairAt(b, bStride, row), pairMask));
    bits >>= 2;
  }
}

/** COALESCE of two 8-byte columns. */
export function coalesceWide(left: Vector, right: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row += 16) chooseSixteen(nullsAt(left, row), right, left, out, row);
}

export function coalesceBools(left: Vector, right: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const leftNull = isNull(left, row);
    setBool(out, row, leftNull != 0 ? boolAt(right, row) : boolAt(left, row));
    setNull(out, row, leftNull & isNull(right, row));
  }
}

/** Copies an 8-byte column. */
export function copyWide(column: Vector, out: Vector, rows: u32): void {
  const values = column.values;
  const stride = column.stride;
  const copies = out.values;
  for (let row: u32 = 0; row < rows; row += 2) v128.store(copies + (row << 3), pairAt(values, stride, row));
  copyNulls(column, out, rows);
}

/**
 * Copies an 8-byte column, with NULL wherever the condition is not true. Implements `FILTER (WHERE …)` for aggregates.
 */
export function nullUnless(condition: Vector, column: Vector, out: Vector, rows: u32): void {
  copyWide(column, out, rows);
  for (let row: u32 = 0; row < rows; row += 16) {
    v128.store(out.nulls + row, v128.or(nullsAt(column, row), v128.xor(truthsAt(condition, row), i8x16.splat(1))));
  }
}

/** Clears `live` wherever the condition is not true. */
export function keepTrue(condition: Vector, live: usize, rows: u32): void {
  for (let row: u32 = 0; row < rows; row += 16) {
    v128.store(live + row, v128.and(v128.load(live + row), truthsAt(condition, row)));
  }
}

/** Makes only the unparsed lines live, excluding those marked in `ignored`. */
export function invertLive(live: usize, ignored: usize, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    store<u8>(live + row, 1 - (load<u8>(live + row) | load<u8>(ignored + row)));
  }
}

/** Writes the row numbers of the live rows to `selection`, and returns their count. */
export function selectLive(live: usize, rows: u32, selection: usize): u32 {
  let out = selection;
  let row: u32 = 0;
  while (row + 16 <= rows) {
    if (i8x16.all_true(v128.load(live + row))) {
      const first = i32x4.add(i32x4.splat(row), i32x4(0, 1, 2, 3));
      v128.store(out, first);
      v128.store(out, i32x4.add(first, i32x4.splat(4)), 16);
      v128.store(out, i32x4.add(first, i32x4.splat(8)), 32);
      v128.store(out, i32x4.add(first, i32x4.splat(12)), 48);
      out += 64;
      row += 16;
    } else {
      for (let bits = i8x16.bitmask(i8x16.neg(v128.load(live + row))); bits != 0; bits &= bits - 1) {
        store<u32>(out, row + ctz(bits));
        out += 4;
      }
      row += 16;
    }
  }
  for (; row < rows; row++) {
    store<u32>(out, row);
    out += usize(load<u8>(live + row)) << 2;
  }
  return u32(out - selection) >> 2;
}

/** Extends {i64 min, i64 max} at `bounds` to cover the non-NULL values of the live rows. Returns the number of live rows that are NULL. */
export function widenBounds(column: Vector, live: usize, bounds: usize, rows: u32): u32 {
  let lowest = load<i64>(bounds);
  let highest = load<i64>(bounds, 8);
  const values = column.values;
  const stride = column.stride;
  const nulls = column.nulls;
  const nullStride = column.nullStride;
  let liveNulls: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const isLive = load<u8>(live + row);
    if (isLive <= load<u8>(nulls + row * nullStride)) {
      liveNulls += isLive;
      continue;
    }
    const value = load<i64>(values + row * stride);
    lowest = min(lowest, value);
    highest = max(highest, value);
  }
  store<i64>(bounds, lowest);
  store<i64>(bounds, highest, 8);
  return liveNulls;
}

/** One CASE branch over 8-byte columns: `value` where the condition is true, and `otherwise` elsewhere. */
export function chooseWide(condition: Vector, value: Vector, otherwise: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row += 16) chooseSixteen(truthsAt(condition, row), value, otherwise, out, row);
}

export function chooseBools(condition: Vector, value: Vector, otherwise: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const isTrue = boolAt(condition, row) & (1 - isNull(condition, row));
    setBool(out, row, isTrue != 0 ? boolAt(value, row) : boolAt(otherwise, row));
    setNull(out, row, isTrue != 0 ? isNull(value, row) : isNull(otherwise, row));
  }
}
