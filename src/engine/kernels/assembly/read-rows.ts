/** Reads the keys and accumulators of table rows as batch columns. `rows` holds u32 row addresses. */

import { copyBytes } from "./bytes";
import { GroupTable, rowBytes, rowKey } from "./group-table";
import { RowOrder, stringOf } from "./order-rows";
import { spanOf, spanLength } from "./vector";
import { BOOL, DOUBLE, TEXT } from "./write-values";

/** Accumulator kinds, as in rank-rows.ts. */
const COUNT: u32 = 0;
const SUM: u32 = 1;
const EXTREME_DOUBLE: u32 = 3;

/** Prefetches scattered rows with independent loads, so that their cache misses overlap. */
export function prefetchListedRows(table: GroupTable, rows: usize, count: u32): void {
  let touched: u32 = 0;
  for (let index: usize = 0; index < usize(count); index++) {
    touched += touchRow(table, load<u32>(rows + (index << 2)));
  }
  table.touched = touched;
}

@inline
function isMissing(row: usize, bit: u32): bool {
  return row == 0 || ((load<u32>(row, 12) >> bit) & 1) != 0;
}

/**
 * Returns the total length of one string key column. `keyIndex` is its index among the strings, and `bit` is its
 * null-mask bit.
 */
export function keyStringBytes(order: RowOrder, table: GroupTable, rows: usize, count: u32, keyIndex: u32, bit: u32): f64 {
  let total: u64 = 0;
  for (let index: usize = 0; index < usize(count); index++) {
    const row = usize(load<u32>(rows + (index << 2)));
    if (!isMissing(row, bit)) total += u64(spanLength(stringOf(order, table, row, keyIndex)));
  }
  return f64(total);
}

/**
 * Writes a key column's values and null flags in batch layout. A row address of 0 yields NULL. Strings are copied to
 * `texts`, but their spans are relative to `base`, where the caller will move them. Returns the address after the last
 * string.
 */
export function readKeys(
  order: RowOrder,
  table: GroupTable,
  rows: usize,
  count: u32,
  type: u32,
  keyIndex: u32,
  bit: u32,
  values: usize,
  nulls: usize,
  texts: usize,
  base: usize,
): usize {
  let top = texts;
  for (let index: usize = 0; index < usize(count); index++) {
    const row = usize(load<u32>(rows + (index << 2)));
    const missing = isMissing(row, bit);
    store<u8>(nulls + index, u8(missing));
    if (type == TEXT) {
      const text = missing ? 0 : stringOf(order, table, row, keyIndex);
      const length = spanLength(text);
      store<u64>(values + (index << 3), spanOf(base + (top - texts), length));
      copyBytes(top, usize(u32(text)), length);
      top += length;
      continue;
    }
    const value = missing ? 0 : load<i64>(rowKey(table, row) + (keyIndex << 3));
    if (type == BOOL) store<u8>(values + index, u8(value != 0));
    // The inverse of `orderDoubles`.
    else store<i64>(values + (index << 3), type == DOUBLE ? value ^ ((value >> 63) & i64.MAX_VALUE) : value);
  }
  return top;
}

/**
 * Like {@link readKeys}, for the accumulators at `offset`. Returns the index of the first sum that exceeds 64 bits, or
 * `count`.
 */
export function readAccumulators(rows: usize, count: u32, kind: u32, offset: u32, values: usize, nulls: usize): u32 {
  for (let index: u32 = 0; index < count; index++) {
    const row = usize(load<u32>(rows + (index << 2)));
    const missing = row == 0 || (kind != COUNT && (load<u32>(row + offset, 8) & 1) == 0);
    const value = missing ? 0 : load<i64>(row + offset);
    if (kind == SUM && !missing && load<i64>(row + offset, 8) >> 1 != value >> 63) return index;
    store<u8>(nulls + index, u8(missing));
    store<i64>(values + (index << 3), kind == EXTREME_DOUBLE ? value ^ ((value >> 63) & i64.MAX_VALUE) : value);
  }
  return count;
}

/** Loads from the first two cache lines of a row, without reading beyond it. Add the results to `GroupTable.touched`. */
@inline
export function touchRow(table: GroupTable, row: usize): u32 {
  return load<u8>(row + min(rowBytes(table, load<u32>(row, 8)) - 1, 64));
}
