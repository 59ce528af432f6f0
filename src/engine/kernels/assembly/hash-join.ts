/**
 * The hash join of two tables of rows. A `RowOrder` lists the join keys of each table. The rows are private copies, so their
 * hash is replaced: its high half becomes the hash of the join keys, and its low half links the rows of one slot. Rows are
 * aligned to 8 bytes, which leaves the low bits of a link for flags.
 */

import { equalBytes } from "./bytes";
import { GroupTable, rowBytes, rowKey } from "./group-table";
import { hasNullKey, KEY_BYTES, RowOrder, STRING_KEY, stringOf } from "./order-rows";
import { partitionHash } from "./partitions";
import { boolAt, isNull, spanAddress, spanLength, Vector } from "./vector";

const MATCHED: u32 = 1;
const HAS_NULL_KEY: u32 = 2;
const FLAGS: u32 = 7;
const MULTIPLIER: u32 = 0x9e3779b1;

@unmanaged
export class JoinCursor {
  /** The next row to read. */
  row: usize;
  /** The next row of the index to compare with it, or 0 to start at its slot. */
  candidate: usize;
  /** The first row of each slot, or 0. */
  slots: usize;
  slotCount: u32;
  /** Receives the sum of the prefetch loads, so that the compiler does not eliminate them. */
  touched: u32;
}

@inline
function nextRow(table: GroupTable, row: usize): usize {
  return row + rowBytes(table, load<u32>(row, 8));
}

/** The rows of a spill partition share the top bits of their hash, so the bits are mixed again. */
@inline
function slotOf(cursor: JoinCursor, row: usize): usize {
  const mixed: u32 = load<u32>(row, 4) * MULTIPLIER;
  return cursor.slots + (usize((u64(mixed) * u64(cursor.slotCount)) >> 32) << 2);
}

/** Hashes the rows in [start, end). A row with a NULL key matches nothing, and keeps its hash so that such rows spread out. */
export function hashJoinKeys(keys: RowOrder, table: GroupTable, start: usize, end: usize): void {
  for (let row = start; row < end; row = nextRow(table, row)) {
    const hasNull = hasNullKey(keys, row);
    store<u32>(row, hasNull ? HAS_NULL_KEY : 0);
    if (!hasNull) store<u32>(row, u32(partitionHash(keys, table, row) >> 32), 4);
  }
}

/** Adds the rows in [start, end) to the index. */
export function indexJoinRows(cursor: JoinCursor, table: GroupTable, start: usize, end: usize): void {
  for (let row = start; row < end; row = nextRow(table, row)) {
    if ((load<u32>(row) & HAS_NULL_KEY) != 0) continue;
    const slot = slotOf(cursor, row);
    store<u32>(row, load<u32>(slot));
    store<u32>(slot, row);
  }
}

function haveEqualKeys(keys: RowOrder, otherKeys: RowOrder, table: GroupTable, row: usize, other: usize): bool {
  for (let offset: usize = 0; offset < keys.count * KEY_BYTES; offset += KEY_BYTES) {
    const index = load<u32>(keys.keys + offset, 4);
    const otherIndex = load<u32>(otherKeys.keys + offset, 4);
    if (load<u32>(keys.keys + offset) == STRING_KEY) {
      const text = stringOf(keys, table, row, index);
      const otherText = stringOf(otherKeys, table, other, otherIndex);
      if (spanLength(text) != spanLength(otherText)) return false;
      if (!equalBytes(spanAddress(text), spanAddress(otherText), spanLength(text))) return false;
    } else if (load<u64>(rowKey(table, row) + (index << 3)) != load<u64>(rowKey(table, other) + (otherIndex << 3))) {
      return false;
    }
  }
  return true;
}

/** Prefetches the first candidates of the rows in [start, end) with independent loads, so that their cache misses overlap. */
export function prefetchJoinRows(cursor: JoinCursor, table: GroupTable, start: usize, end: usize): void {
  let touched: u32 = 0;
  for (let row = start; row < end; row = nextRow(table, row)) touched += load<u32>(load<u32>(slotOf(cursor, row)));
  cursor.touched = touched;
}

/**
 * Lists the pairs with equal keys, from the cursor up to `end`: the rows read in `probed`, and those of the index in `found`.
 * Stops after `capacity` pairs, and returns their count. Neither table has accumulators, so `table` may be either.
 */
export function findJoinPairs(
  cursor: JoinCursor,
  keys: RowOrder,
  indexKeys: RowOrder,
  table: GroupTable,
  end: usize,
  probed: usize,
  found: usize,
  capacity: u32,
): u32 {
  let count: u32 = 0;
  let row = cursor.row;
  let candidate = cursor.candidate;
  while (row < end && count < capacity) {
    if (candidate == 0 && (load<u32>(row) & HAS_NULL_KEY) == 0) candidate = load<u32>(slotOf(cursor, row));
    for (; candidate != 0 && count < capacity; candidate = load<u32>(candidate) & ~FLAGS) {
      if (load<u32>(candidate, 4) != load<u32>(row, 4) || !haveEqualKeys(keys, indexKeys, table, row, candidate)) continue;
      store<u32>(probed + (count << 2), row);
      store<u32>(found + (count << 2), candidate);
      count++;
    }
    if (candidate == 0) row = nextRow(table, row);
  }
  cursor.row = row;
  cursor.candidate = candidate;
  return count;
}

/**
 * Of the `count` pairs at `from`, keeps those for which `condition` is true, and marks their rows as matched. They move to
 * position `to` and on. Returns the position after the last one.
 */
export function keepJoinPairs(condition: Vector, left: usize, right: usize, from: u32, count: u32, to: u32): u32 {
  let kept = to;
  for (let at: u32 = 0; at < count; at++) {
    if (isNull(condition, at) != 0 || boolAt(condition, at) == 0) continue;
    const leftRow = load<u32>(left + ((from + at) << 2));
    const rightRow = load<u32>(right + ((from + at) << 2));
    store<u32>(leftRow, load<u32>(leftRow) | MATCHED);
    store<u32>(rightRow, load<u32>(rightRow) | MATCHED);
    store<u32>(left + (kept << 2), leftRow);
    store<u32>(right + (kept << 2), rightRow);
    kept++;
  }
  return kept;
}

/** Lists up to `capacity` rows whose mark equals `isMatched`, from the cursor up to `end`. Returns their count. */
export function listJoinRows(cursor: JoinCursor, table: GroupTable, isMatched: u32, end: usize, out: usize, capacity: u32): u32 {
  let count: u32 = 0;
  let row = cursor.row;
  for (; row < end && count < capacity; row = nextRow(table, row)) {
    store<u32>(out + (count << 2), row);
    count += u32((load<u32>(row) & MATCHED) == isMatched);
  }
  cursor.row = row;
  return count;
}
