/**
 * Links side-table rows to their groups. The index consists of {u64 order, u32 row, u32 group row} entries, sorted by the
 * address of the group row and then by the extra key.
 */

import { copyBytes, equalKeys } from "./bytes";
import { GroupTable, Probe, rowBytes, rowKey } from "./group-table";
import { hashKey, hashOf } from "./hash";
import { SIGN_BIT } from "./order-rows";
import { sortByDigits, sortByRank } from "./sort-ranks";
import { compareRows } from "./sort-rows";
import { spanAddress, spanLength, spanOf } from "./vector";

/** Offset of the group row's address in an entry. */
const ENTRY_GROUP: u32 = 12;
const LINK_BATCH: usize = 256;

/**
 * Appends an entry for each row in [from, end) whose group is in the hash bucket, and returns the address after the last
 * entry. Its group row is 0 if there is none. `entries` must have space for all rows.
 *
 * The group key has `fixedCount` fixed-width columns and `stringCount` strings. The side table's extra key is its last
 * string if `isString` is set, and otherwise its last fixed-width column. `scratch` must hold the longest key.
 */
export function linkEntries(
  groups: GroupTable,
  side: GroupTable,
  from: usize,
  end: usize,
  entries: usize,
  bucket: u32,
  bucketCount: u32,
  fixedCount: u32,
  stringCount: u32,
  isString: u32,
  scratch: usize,
): usize {
  const nullMask: u32 = (<u32>1 << (fixedCount + stringCount)) - 1;
  let entry = entries;
  for (let row = from; row < end; ) {
    // List a few entries with their hashes first, so that the cache misses of their lookups overlap.
    const first = entry;
    for (; row < end && entry < first + LINK_BATCH * 16; row += rowBytes(side, load<u32>(row, 8))) {
      const key = groupKeyOf(side, row, fixedCount, stringCount, isString, scratch);
      const hash = hashOf(spanAddress(key), spanLength(key), load<u32>(row, 12) & nullMask);
      store<u64>(entry, hash);
      store<u32>(entry, u32(row), 8);
      entry += usize(u32(((hash >> 32) * u64(bucketCount)) >> 32) == bucket) << 4;
    }
    prefetchGroups(groups, first, entry);
    for (let at = first; at < entry; at += 16) {
      const sideRow = usize(load<u32>(at, 8));
      const key = groupKeyOf(side, sideRow, fixedCount, stringCount, isString, scratch);
      const group = findRow(groups, load<u64>(at), spanAddress(key), spanLength(key), load<u32>(sideRow, 12) & nullMask);
      store<u64>(at, load<u64>(rowKey(side, sideRow) + (fixedCount << 3)) ^ SIGN_BIT);
      store<u32>(at, u32(group), ENTRY_GROUP);
    }
  }
  return entry;
}

/** Prefetches the first slot for the hash in each entry of [from, end), and the row in that slot. */
function prefetchGroups(groups: GroupTable, from: usize, end: usize): void {
  let touched: u32 = 0;
  for (let at = from; at < end; at += 16) {
    const index = u32((load<u64>(at) * groups.seed) >> 32) >> groups.slotShift;
    touched += load<u32>(usize(load<u32>(groups.slots + (index << 3))));
  }
  groups.touched = touched;
}

/** Sorts entries by group and, if `byValue` is set, by their fixed-width extra key. `scratch` must be as large as the entries. */
export function sortLinkedEntries(entries: usize, count: u32, scratch: usize, byValue: u32): void {
  sortByDigits(entries, count, scratch, ENTRY_GROUP << 3);
  if (byValue == 0) return;
  const end = entries + (usize(count) << 4);
  for (let from = entries; from < end; ) {
    let runEnd = from + 16;
    while (runEnd < end && load<u32>(runEnd, ENTRY_GROUP) == load<u32>(from, ENTRY_GROUP)) runEnd += 16;
    sortByRank(from, u32((runEnd - from) >> 4), scratch);
    from = runEnd;
  }
}

/**
 * Appends {u64 group hash, u64 row} to `entries` for each side-table row in [from, end), and returns the address after
 * the last entry. See {@link linkEntries} for the other parameters.
 */
export function listGroupHashes(
  side: GroupTable,
  from: usize,
  end: usize,
  fixedCount: u32,
  stringCount: u32,
  isString: u32,
  scratch: usize,
  entries: usize,
): usize {
  const nullMask: u32 = (<u32>1 << (fixedCount + stringCount)) - 1;
  let row = from;
  let entry = entries;
  while (row < end) {
    const key = groupKeyOf(side, row, fixedCount, stringCount, isString, scratch);
    store<u64>(entry, hashKey(spanAddress(key), spanLength(key), load<u32>(row, 12) & nullMask));
    store<u64>(entry, row, 8);
    entry += 16;
    row += rowBytes(side, load<u32>(row, 8));
  }
  return entry;
}

/**
 * Prepares a lookup of the groups of the side-table rows in [from, end). Writes each group key to `scratch`, with an
 * i64 0 inserted after its fixed-width columns. Stops after `maxRows` rows or about `capacity` bytes; `scratch` must
 * hold one more key beyond that. Stores the row count at `countOut`, and returns the address after the last row read.
 */
export function probeSideRowGroups(
  side: GroupTable,
  from: usize,
  end: usize,
  maxRows: u32,
  fixedCount: u32,
  stringCount: u32,
  isString: u32,
  scratch: usize,
  capacity: u32,
  probe: Probe,
  countOut: usize,
): usize {
  const nullMask: u32 = (<u32>1 << (fixedCount + stringCount)) - 1;
  const fixedBytes = fixedCount << 3;
  let row = from;
  let top = scratch;
  let count: u32 = 0;
  while (row < end && count < maxRows && u32(top - scratch) < capacity) {
    const length = groupKey(side, row, fixedCount, stringCount, isString, top);
    memory.copy(top + fixedBytes + 8, top + fixedBytes, length - fixedBytes);
    store<i64>(top + fixedBytes, 0);
    const nulls = load<u32>(row, 12) & nullMask;
    store<u64>(probe.hashes + (count << 3), hashKey(top, length + 8, nulls));
    store<u64>(probe.keys + (count << 3), u64(top) | (u64(length + 8) << 32));
    store<u32>(probe.nullMasks + (count << 2), nulls);
    top += length + 8;
    count++;
    row += rowBytes(side, load<u32>(row, 8));
  }
  store<u32>(countOut, count);
  return row;
}

/**
 * Like `probeRows`, for a side table. A row belongs to the same hash bucket as its group. See {@link linkEntries} for
 * the other parameters.
 */
export function probeSideRows(
  side: GroupTable,
  probe: Probe,
  sources: usize,
  from: usize,
  end: usize,
  maxRows: u32,
  bucket: u32,
  bucketCount: u32,
  fixedCount: u32,
  stringCount: u32,
  isString: u32,
  scratch: usize,
): u32 {
  const nullMask: u32 = (<u32>1 << (fixedCount + stringCount)) - 1;
  let row = from;
  let count: u32 = 0;
  while (count < maxRows && end - row >= 16) {
    const keyLength = load<u32>(row, 8);
    const size = rowBytes(side, keyLength);
    if (end - row < size) break;
    store<u64>(probe.hashes + (count << 3), load<u64>(row));
    store<u64>(probe.keys + (count << 3), u64(rowKey(side, row)) | (u64(keyLength) << 32));
    store<u32>(probe.nullMasks + (count << 2), load<u32>(row, 12));
    store<u32>(sources + (count << 2), u32(row));
    const key = groupKeyOf(side, row, fixedCount, stringCount, isString, scratch);
    const hash = hashKey(spanAddress(key), spanLength(key), load<u32>(row, 12) & nullMask);
    count += u32(u32(((hash >> 32) * u64(bucketCount)) >> 32) == bucket);
    row += size;
  }
  side.probedTo = row;
  return count;
}

/**
 * Number of leading bits of the sort key that come from the group's hash. Matches the granularity of the marks in a
 * partial's tables.
 */
const GROUP_HASH_BITS: u64 = 6;

/** Returns the sort key of a side-table row. It keeps the rows of each range of groups contiguous. */
function sortKeyOf(
  side: GroupTable,
  row: usize,
  fixedCount: u32,
  stringCount: u32,
  isString: u32,
  scratch: usize,
): u64 {
  const nullMask: u32 = (<u32>1 << (fixedCount + stringCount)) - 1;
  const key = groupKeyOf(side, row, fixedCount, stringCount, isString, scratch);
  const group = hashKey(spanAddress(key), spanLength(key), load<u32>(row, 12) & nullMask);
  return ((group >> (64 - GROUP_HASH_BITS)) << (64 - GROUP_HASH_BITS)) | (load<u64>(row) >> GROUP_HASH_BITS);
}

/**
 * Like `listRows`, for a side table, with entries keyed by {@link sortKeyOf}. See {@link linkEntries} for the other
 * parameters.
 */
export function listSideRows(
  side: GroupTable,
  from: usize,
  end: usize,
  entries: usize,
  fixedCount: u32,
  stringCount: u32,
  isString: u32,
  scratch: usize,
): usize {
  let row = from;
  let entry = entries;
  while (row < end) {
    store<u64>(entry, sortKeyOf(side, row, fixedCount, stringCount, isString, scratch));
    store<u64>(entry, row, 8);
    entry += 16;
    row += rowBytes(side, load<u32>(row, 8));
  }
  return entry;
}

/** Whether side-table rows strictly ascend by {@link sortKeyOf}, with ties broken by `compareRows`. */
export function areSideRowsSorted(
  side: GroupTable,
  from: usize,
  end: usize,
  fixedCount: u32,
  stringCount: u32,
  isString: u32,
  scratch: usize,
): bool {
  let previous: usize = 0;
  let previousOrder: u64 = 0;
  for (let row = from; row < end; row += rowBytes(side, load<u32>(row, 8))) {
    const order = sortKeyOf(side, row, fixedCount, stringCount, isString, scratch);
    if (previous != 0 && (order < previousOrder || (order == previousOrder && compareRows(side, previous, row) >= 0))) {
      return false;
    }
    previous = row;
    previousOrder = order;
  }
  return true;
}

/**
 * Returns the span of a side-table row's group key. It points into the row if the key is contiguous there, and
 * otherwise to a copy in `scratch`.
 */
@inline
function groupKeyOf(
  side: GroupTable,
  row: usize,
  fixedCount: u32,
  stringCount: u32,
  isString: u32,
  scratch: usize,
): u64 {
  const key = rowKey(side, row);
  if (isString != 0 && stringCount == 0) return spanOf(key, fixedCount << 3);
  if (fixedCount == 0 && stringCount == 1) {
    return isString != 0 ? spanOf(key + 4, load<u32>(key)) : spanOf(key + 8, load<u32>(row, 8) - 8);
  }
  return spanOf(scratch, groupKey(side, row, fixedCount, stringCount, isString, scratch));
}

/** Copies the group key of a side-table row to `target`, and returns its length. */
function groupKey(
  side: GroupTable,
  row: usize,
  fixedCount: u32,
  stringCount: u32,
  isString: u32,
  target: usize,
): u32 {
  const key = rowKey(side, row);
  const fixedBytes = fixedCount << 3;
  if (isString == 0) {
    const rest = load<u32>(row, 8) - fixedBytes - 8;
    copyBytes(target, key, fixedBytes);
    copyBytes(target + fixedBytes, key + fixedBytes + 8, rest);
    return fixedBytes + rest;
  }
  if (stringCount == 0) {
    copyBytes(target, key, fixedBytes);
    return fixedBytes;
  }
  // The side-table key stores the length of the group's last string, but the group key does not.
  const head = fixedBytes + ((stringCount - 1) << 2);
  let textBytes: u32 = 0;
  for (let index: u32 = 0; index < stringCount; index++) textBytes += load<u32>(key + fixedBytes + (index << 2));
  copyBytes(target, key, head);
  copyBytes(target + head, key + head + 4, textBytes);
  return head + textBytes;
}

/** Returns the row for a key, or 0. */
function findRow(table: GroupTable, hash: u64, key: usize, length: u32, nullMask: u32): usize {
  const tag = u32((hash * table.seed) >> 32);
  let index = tag >> table.slotShift;
  while (true) {
    const slot = load<u64>(table.slots + (index << 3));
    const row = usize(u32(slot));
    if (slot == 0) return 0;
    const isFound =
      u32(slot >> 32) == tag &&
      load<u64>(row) == hash &&
      load<u32>(row, 8) == length &&
      load<u32>(row, 12) == nullMask &&
      equalKeys(rowKey(table, row), key, length);
    if (isFound) return row;
    index = (index + 1) & (table.slotCount - 1);
  }
}
