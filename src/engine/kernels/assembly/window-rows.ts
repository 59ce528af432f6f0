/**
 * Kernels for window functions over sorted table rows: ranks within partitions, values from preceding and following
 * rows, and running aggregates. `rows` holds u32 row addresses in sort order.
 */

import { copyBytes } from "./bytes";
import { GroupTable, rowKey } from "./group-table";
import { compareInOrder, RowOrder, stringOf, tieInOrder } from "./order-rows";
import { spanOf, spanLength } from "./vector";

const STRING: u32 = 0;
const BOOL: u32 = 3;
const DOUBLE: u32 = 4;

/** Accumulator kinds, as in rank-rows.ts. */
const COUNT: u32 = 0;
const SUM: u32 = 1;
const EXTREME_DOUBLE: u32 = 3;

/** The rows of a whole batch would leave the cache and the TLB before they are compared. */
const PREFETCH_STEP: u32 = 256;

/** Prefetches scattered rows with independent loads, so that their cache misses overlap. */
function prefetchRows(table: GroupTable, rows: usize, count: u32): void {
  let touched: u32 = 0;
  for (let index: usize = 0; index < usize(count); index++) {
    const row = usize(load<u32>(rows + (index << 2)));
    touched += load<u32>(row) + load<u8>(row, 64);
  }
  table.touched = touched;
}

/**
 * Computes row_number(), rank() and dense_rank() for rows [from, from + count) into `numbers`, `ranks` and `groups`.
 * Element 0 of each i64 array holds the previous row's value, and the results follow it.
 */
export function numberRows(
  partition: RowOrder,
  order: RowOrder,
  table: GroupTable,
  rows: usize,
  from: u32,
  count: u32,
  numbers: usize,
  ranks: usize,
  groups: usize,
): void {
  let previous = from == 0 ? 0 : usize(load<u32>(rows + (usize(from - 1) << 2)));
  let number = load<i64>(numbers);
  let rank = load<i64>(ranks);
  let group = load<i64>(groups);
  for (let index: usize = 0; index < usize(count); index++) {
    const entry = rows + ((usize(from) + index) << 2);
    if (index % PREFETCH_STEP == 0) prefetchRows(table, entry, min(PREFETCH_STEP, count - u32(index)));
    const row = usize(load<u32>(entry));
    if (previous == 0 || !tieInOrder(partition, table, previous, row)) {
      number = 1;
      rank = 1;
      group = 1;
    } else {
      number++;
      if (!tieInOrder(order, table, previous, row)) {
        rank = number;
        group++;
      }
    }
    store<i64>(numbers + (index << 3), number, 8);
    store<i64>(ranks + (index << 3), rank, 8);
    store<i64>(groups + (index << 3), group, 8);
    previous = row;
  }
}

/**
 * For each row in [from, from + count), finds the row `distance` positions later in the same partition, or earlier if
 * `distance` is negative. Writes 0 if there is none. `total` is the overall row count, and `numbers` comes from {@link
 * numberRows}.
 */
export function rowsAtOffset(
  partition: RowOrder,
  table: GroupTable,
  rows: usize,
  from: u32,
  count: u32,
  total: u32,
  distance: i32,
  numbers: usize,
  out: usize,
): void {
  for (let index: usize = 0; index < usize(count); index++) {
    const current = i64(from) + i64(index);
    const other = current + i64(distance);
    let found: u32 = 0;
    if (distance <= 0) {
      if (load<i64>(numbers + (index << 3), 8) + i64(distance) > 0) found = load<u32>(rows + (usize(other) << 2));
    } else if (other < i64(total)) {
      const row = load<u32>(rows + (usize(current) << 2));
      found = load<u32>(rows + (usize(other) << 2));
      if (compareInOrder(partition, table, usize(row), usize(found)) != 0) found = 0;
    }
    store<u32>(out + (index << 2), found);
  }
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
    if (type == STRING) {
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

/** Must match layout.ts. */
const FRAME_COUNT: u32 = 0;
const FRAME_SUM: u32 = 1;
const FRAME_MIN: u32 = 2;
const TO_ROW: u32 = 0;
const TO_LAST_PEER: u32 = 1;
/** In place of a null-mask bit: the argument is a constant that is not NULL. */
const NO_KEY: u32 = 0xffffffff;

/** An aggregate over a frame that starts with its partition. The host sets the first five fields, and zeroes the rest. */
@unmanaged
export class RunningFrame {
  /** 0 count, 1 sum, 2 min, 3 max. */
  operator: u32;
  /** Where the frame ends: 0 the current row, 1 its last peer, 2 the end of the partition. */
  end: u32;
  /** The argument's type, its index among the fixed-width keys, and its null-mask bit. */
  type: u32;
  keyIndex: u32;
  bit: u32;
  /** The first row that has not been added. */
  next: u32;
  count: i64;
  value: i64;
  /** The upper half of a 128-bit sum. */
  carry: i64;
}

function addToFrame(frame: RunningFrame, table: GroupTable, row: usize): void {
  if (frame.bit != NO_KEY && isMissing(row, frame.bit)) return;
  frame.count++;
  if (frame.operator == FRAME_COUNT) return;
  const value = load<i64>(rowKey(table, row) + (frame.keyIndex << 3));
  if (frame.operator == FRAME_SUM) {
    frame.value += value;
    frame.carry += (value >> 63) + i64(u64(frame.value) < u64(value));
  } else if (frame.count == 1 || (frame.operator == FRAME_MIN ? value < frame.value : value > frame.value)) {
    frame.value = value;
  }
}

/**
 * Writes a frame's value for rows [from, from + count) in batch layout. Batches must be passed in order, and `numbers`
 * comes from {@link numberRows}. Returns the index of the first sum that exceeds 64 bits, or `count`.
 */
export function aggregateFrames(
  frame: RunningFrame,
  partition: RowOrder,
  order: RowOrder,
  table: GroupTable,
  rows: usize,
  from: u32,
  count: u32,
  total: u32,
  numbers: usize,
  values: usize,
  nulls: usize,
): u32 {
  for (let index: u32 = 0; index < count; index++) {
    if (load<i64>(numbers + (index << 3), 8) == 1) frame.count = frame.value = frame.carry = 0;
    if (frame.next == from + index) {
      const row = usize(load<u32>(rows + (frame.next++ << 2)));
      addToFrame(frame, table, row);
      for (; frame.end != TO_ROW && frame.next < total; frame.next++) {
        const later = usize(load<u32>(rows + (frame.next << 2)));
        if (frame.end == TO_LAST_PEER && compareInOrder(order, table, row, later) != 0) break;
        if (compareInOrder(partition, table, row, later) != 0) break;
        addToFrame(frame, table, later);
      }
    }
    const value = frame.operator == FRAME_COUNT ? frame.count : frame.value;
    if (frame.operator == FRAME_SUM && frame.carry != value >> 63) return index;
    store<i64>(values + (index << 3), frame.type == DOUBLE ? value ^ ((value >> 63) & i64.MAX_VALUE) : value);
    store<u8>(nulls + index, u8(frame.operator != FRAME_COUNT && frame.count == 0));
  }
  return count;
}
