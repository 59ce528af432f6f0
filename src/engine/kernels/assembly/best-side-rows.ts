/**
 * Of the details of a group, the ones that decide: the lowest text, the first place. A group has a row {u64 row, u64 row}
 * in a table of its own, that of the best details so far; what each of the two is for, one of the constants below says.
 */

import { compareBytes } from "./bytes";
import { compareRows } from "./sort-rows";
import { GroupTable, ROW_HEADER_BYTES, rowBytes, rowKey } from "./group-table";

const MIN_STRING: u32 = 1;
const MAX_STRING: u32 = 2;
const FIRST_LOCATION: u32 = 3;
/** Of a value that is not NULL. */
const FIRST_NON_NULL_LOCATION: u32 = 4;
const LAST_LOCATION: u32 = 5;

/**
 * Notes the best of `count` rows of a side table from `from` on at the rows `found` of their groups, by one (`second` 0) or
 * two rules. `fixedCount` and `stringCount` are those of the side table; bit `detailKey` of a null mask is the detail's.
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

function updateBest(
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
  // Files of one name on several nodes may have values at one place: then the lower row decides, as good as any.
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

/** Where in the key bytes the last text begins; it reaches up to their end. */
function lastStringStart(key: usize, fixedCount: u32, stringCount: u32): u32 {
  const lengths = fixedCount << 3;
  let start = lengths + ((stringCount - 1) << 2);
  for (let index: u32 = 0; index + 1 < stringCount; index++) start += load<u32>(key + lengths + (index << 2));
  return start;
}

/** The order of the accumulators of places.ts: {i64 time, u64 file, u64 offset}. */
function compareLocations(left: usize, right: usize): i32 {
  if (load<i64>(left, 16) != load<i64>(right, 16)) return load<i64>(left, 16) < load<i64>(right, 16) ? -1 : 1;
  if (load<u64>(left, 24) != load<u64>(right, 24)) return load<u64>(left, 24) < load<u64>(right, 24) ? -1 : 1;
  if (load<u64>(left, 32) != load<u64>(right, 32)) return load<u64>(left, 32) < load<u64>(right, 32) ? -1 : 1;
  return 0;
}

/**
 * Appends {u64 0, u64 row} of the best details that stand in the rows [from, end) of the groups' table at `entries`, each
 * once; returns the address behind the last.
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
