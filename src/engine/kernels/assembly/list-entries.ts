/**
 * Builds the side-table keys of the `list` aggregate. A key is the row's location, encoded as text that sorts in the
 * same order, followed by the value. `ENTRY` in layout.ts has the offsets.
 */

import { copyBytes } from "./bytes";
import { i64At, isNull, setSpan, spanAddress, spanLength, Vector } from "./vector";

export const LOCATION_BYTES: u32 = 43;
const OFFSET_DIGITS: u32 = 11;
export const IS_NULL: u32 = 0x4e;
const IS_VALUE: u32 = 0x56;
/** Sorts after all hexadecimal digits. */
const NO_ORDER: u32 = 0x67;

/** Returns the bytes that a batch's entries need in addition to their values. */
export function entryBytes(rows: u32): u32 {
  return rows * (LOCATION_BYTES + 1);
}

/** `locations` points to the addresses of three columns: sort key, file and position. */
export function composeEntries(locations: usize, values: Vector, target: usize, out: Vector, rows: u32): void {
  const orders = changetype<Vector>(usize(load<u32>(locations)));
  const files = changetype<Vector>(usize(load<u32>(locations, 4)));
  const positions = changetype<Vector>(usize(load<u32>(locations, 8)));
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    const start = top;
    if (isNull(orders, row) != 0) v128.store(top, i8x16.splat(i8(NO_ORDER)));
    else v128.store(top, hexDigitsOf(u64(i64At(orders, row)) ^ 0x8000000000000000));
    v128.store(top + 16, hexDigitsOf(u64(i64At(files, row))));
    const offset = hexDigitsOf(u64(i64At(positions, row)) << (64 - 4 * OFFSET_DIGITS));
    v128.store64_lane(top + 32, offset, 0);
    v128.store32_lane(top + 40, offset, 2);
    top += LOCATION_BYTES;
    const isMissing = isNull(values, row);
    store<u8>(top, u8(isMissing != 0 ? IS_NULL : IS_VALUE));
    top += 1;
    if (isMissing == 0) {
      const value = u64(i64At(values, row));
      copyBytes(top, spanAddress(value), spanLength(value));
      top += spanLength(value);
    }
    setSpan(out, row, start, top, 0);
  }
}

/** Returns 16 lowercase digits, the most significant first. */
@inline
function hexDigitsOf(value: u64): v128 {
  const bytes = i16x8.extend_low_i8x16_u(i64x2.splat(bswap<u64>(value)));
  const nibbles = v128.and(v128.or(i16x8.shr_u(bytes, 4), i16x8.shl(bytes, 8)), i8x16.splat(15));
  const letters = v128.and(i8x16.gt_s(nibbles, i8x16.splat(9)), i8x16.splat(0x27));
  return i8x16.add(i8x16.add(nibbles, i8x16.splat(0x30)), letters);
}
