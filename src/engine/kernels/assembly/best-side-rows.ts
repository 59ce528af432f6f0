/**
 * Finds the side-table rows that determine a group's result, such as its minimum string or its first location. A
 * separate table tracks the best rows so far as {u64 row, u64 row} per group. Each of the two is selected by one of the
 * rules below.
 */

import { compareBytes } from "./bytes";
import { compareRows } from "./sort-rows";
import { GroupTable, ROW_HEADER_BYTES, rowBytes, rowKey } from "./group-table";

const MIN_STRING: u32 = 1;
const MAX_STRING: u32 = 2;
const FIRST_LOCATION: u32 = 3;
/** The first location whose value is not NULL. */
const FIRST_NON_NULL_LOCATION: u32 = 4;
const LAST_LOCATION: u32 = 5;

/**
 * Updates the best rows from `count` side-table rows starting at `from`. `found` holds the tracking row of each row's
 * group. `first` and `second` are rules; `second` may be 0. `fixedCount` and `stringCount` describe the side table's
 * key, and `sideKey` is the null-mask bit of its extra key column.
 */
export function updateBestSideRows(
  side: GroupTable,
  from: usize,
  count: u32,
  found: usize,
  first: u32,
  second: u32,
  fixedCount: u32,
  stringCount: u32,
  sideKey: u32,
): void {
  let row = from;
  for (let at: u32 = 0; at < count; at++) {
    const best = usize(load<u32>(found + (at << 2))) + ROW_HEADER_BYTES;
    updateBest(side, row, best, first, fixedCount, stringCount, sideKey);
    if (second != 0) updateBest(side, row, best + 8, second, fixedCount, stringCount, sideKey);
    row += rowBytes(side, load<u32>(row, 8));
  }
}

/** Stores `row` in the u64 at `best` if that is 0, or if the rule prefers `row`. */
export function updateBest(
  side: GroupTable,
  row: usize,
  best: usize,
  rule: u32,
  fixedCount: u32,
  stringCount: u32,
  sideKey: u32,
): void {
  if (rule == FIRST_NON_NULL_LOCATION && ((load<u32>(row, 12) >> sideKey) & 1) != 0) return;
  const current = usize(load<u64>(best));
  if (current == 0 || isBetter(side, row, current, rule, fixedCount, stringCount)) store<u64>(best, row);
}

function isBetter(side: GroupTable, row: usize, other: usize, rule: u32, fixedCount: u32, stringCount: u32): bool {
  if (rule == MIN_STRING) return compareStrings(side, row, other, fixedCount, stringCount) < 0;
  if (rule == MAX_STRING) return compareStrings(side, row, other, fixedCount, stringCount) > 0;
  const order = compareLocations(row, other);
  // Files with the same name on different nodes can share a location. Break the tie deterministically by row order.
  if (order == 0) return compareRows(side, row, other) < 0;
  return rule == LAST_LOCATION ? order > 0 : order < 0;
}

function compareStrings(side: GroupTable, left: usize, right: usize, fixedCount: u32, stringCount: u32): i32 {
  const leftStart = lastStringStart(rowKey(side, left), fixedCount, stringCount);
  const rightStart = lastStringStart(rowKey(side, right), fixedCount, stringCount);
  return compareBytes(
    rowKey(side, left) + leftStart,
    load<u32>(left, 8) - leftStart,
    rowKey(side, right) + rightStart,
    load<u32>(right, 8) - rightStart,
  );
}

/** Returns the offset of the last string within a key. That string extends to the end of the key. */
function lastStringStart(key: usize, fixedCount: u32, stringCount: u32): u32 {
  const lengths = fixedCount << 3;
  let start = lengths + ((stringCount - 1) << 2);
  for (let index: u32 = 0; index + 1 < stringCount; index++) start += load<u32>(key + lengths + (index << 2));
  return start;
}

/** Compares the accumulators of locations.ts: {i64 time, u64 file, u64 offset}. */
function compareLocations(left: usize, right: usize): i32 {
  if (load<i64>(left, 16) != load<i64>(right, 16)) return load<i64>(left, 16) < load<i64>(right, 16) ? -1 : 1;
  if (load<u64>(left, 24) != load<u64>(right, 24)) return load<u64>(left, 24) < load<u64>(right, 24) ? -1 : 1;
  if (load<u64>(left, 32) != load<u64>(right, 32)) return load<u64>(left, 32) < load<u64>(right, 32) ? -1 : 1;
  return 0;
}

/**
 * Appends {u64 0, u64 row} to `entries` for each distinct best row tracked in [from, end). Returns the address after
 * the last entry.
 */
export function listBestSideRows(groups: GroupTable, from: usize, end: usize, entries: usize): usize {
  let row = from;
  let entry = entries;
  while (row < end) {
    const first = load<u64>(row, 16);
    const second = load<u64>(row, 24);
    if (first != 0) {
      store<u64>(entry, 0);
      store<u64>(entry, first, 8);
      entry += 16;
    }
    if (second != 0 && second != first) {
      store<u64>(entry, 0);
      store<u64>(entry, second, 8);
      entry += 16;
    }
    row += rowBytes(groups, load<u32>(row, 8));
  }
  return entry;
}
