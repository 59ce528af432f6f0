/**
 * Sorts table rows for ORDER BY, by keys and accumulators. A `RowOrder` lists the sort keys, most significant first.
 * The sort operates on {u64 rank, u64 row} entries. The rank is an abbreviation of the first sort key, so most
 * comparisons never read the row.
 */

import { compareBytes, equalKeys, sharedBytes } from "./bytes";
import { GroupTable, rowBytes, rowKey } from "./group-table";
import { sortByRank } from "./sort-ranks";
import { spanAddress, spanLength } from "./vector";

/** Sort key kinds addressed by index: a fixed-width key column or a string key column. */
const FIXED_KEY: u32 = 0;
export const STRING_KEY: u32 = 1;
/** Sort key kinds addressed by byte offset in the row: accumulators. */
const COUNT: u32 = 2;
const SUM: u32 = 3;

export const DESCENDING: u32 = 1;
const NULLS_FIRST: u32 = 2;

export const SIGN_BIT: u64 = 0x8000000000000000;
const LAST_RANK: u64 = 0xffffffffffffffff;
export const KEY_BYTES: usize = 16;
/** Length of the initial runs, which are sorted by insertion sort. */
const SHORT_RUN: u32 = 8;
/** A string is ranked in parts of PART_BYTES plus a length byte. A length of LONGER means that more parts follow. */
const PART_BYTES: u32 = 7;
const LONGER: u32 = 16;
/** Strings that are equal in this many parts are compared in full. */
const MAX_PARTS: u32 = 32;

/** @shared ROW_ORDER */
@unmanaged
export class RowOrder {
  /** {u32 kind, u32 index or offset, u32 null-mask bit, u32 flags} per sort key. */
  keys: usize;
  count: u32;
  fixedKeys: u32;
  stringKeys: u32;
  /** The last row that can still be in the result, or 0 if there is no bound. */
  bound: usize;
}

@inline
export function isMissing(row: usize, entry: usize): bool {
  const kind = load<u32>(entry);
  if (kind <= STRING_KEY) return ((load<u32>(row, 12) >> load<u32>(entry, 8)) & 1) != 0;
  return kind != COUNT && (load<u32>(row + load<u32>(entry, 4), 8) & 1) == 0;
}

@inline
export function hasNullKey(order: RowOrder, row: usize): bool {
  let hasNull = false;
  for (let key: u32 = 0; key < order.count; key++) hasNull = hasNull || isMissing(row, order.keys + key * KEY_BYTES);
  return hasNull;
}

/** Returns the span of the string key column at `index` in a row. */
export function stringOf(order: RowOrder, table: GroupTable, row: usize, index: u32): u64 {
  const lengths = rowKey(table, row) + (order.fixedKeys << 3);
  const last = order.stringKeys - 1;
  let at = lengths + (last << 2);
  for (let before: u32 = 0; before < index; before++) at += load<u32>(lengths + (before << 2));
  const length = index < last ? load<u32>(lengths + (index << 2)) : u32(rowKey(table, row) + load<u32>(row, 8) - at);
  return u64(at) | (u64(length) << 32);
}

/** Returns a row's rank by the first sort key. Lower ranks sort first; equal ranks need a full comparison. */
export function rankOf(order: RowOrder, table: GroupTable, row: usize): u64 {
  const entry = order.keys;
  const kind = load<u32>(entry);
  const offset = load<u32>(entry, 4);
  if (kind <= STRING_KEY) {
    const isNull = isMissing(row, entry);
    if (isNull) return rankValue(order, true, 0);
    const value = kind == FIXED_KEY ? load<u64>(rowKey(table, row) + (offset << 3)) : stringOf(order, table, row, offset);
    return rankValue(order, false, i64(value));
  }
  const flags = load<u32>(entry, 12);
  if (isMissing(row, entry)) return (flags & NULLS_FIRST) != 0 ? 0 : LAST_RANK;
  let rank = load<u64>(row + offset);
  if (kind == SUM) rank = clampedSum(row + offset);
  else if (kind != COUNT) rank ^= SIGN_BIT;
  return (flags & DESCENDING) != 0 ? ~rank : rank;
}

/** Like {@link rankOf}, for a key column's value: an i64 or a string span. */
@inline
export function rankValue(order: RowOrder, isNull: bool, value: i64): u64 {
  const entry = order.keys;
  const flags = load<u32>(entry, 12);
  if (isNull) return (flags & NULLS_FIRST) != 0 ? 0 : LAST_RANK;
  const isString = load<u32>(entry) == STRING_KEY;
  const rank = isString ? leadingBytes(usize(u32(value)), u32(u64(value) >> 32)) : u64(value) ^ SIGN_BIT;
  return (flags & DESCENDING) != 0 ? ~rank : rank;
}

/** Loads up to eight bytes as a big-endian number, which sorts like the bytes. */
@inline
function leadingBytes(at: usize, length: u32): u64 {
  if (length == 0) return 0;
  const word = bswap<u64>(load<u64>(at));
  return length >= 8 ? word : word & (LAST_RANK << (64 - (u64(length) << 3)));
}

/** Clamps a sum that exceeds 64 bits to the lowest or highest rank. */
@inline
function clampedSum(address: usize): u64 {
  const high = load<i64>(address, 8) >> 1;
  const low = load<i64>(address);
  if (high == low >> 63) return u64(low) ^ SIGN_BIT;
  return high < 0 ? 0 : LAST_RANK;
}

/** Returns a negative number if `left` sorts first, and 0 if the rows tie on every sort key. */
export function compareInOrder(order: RowOrder, table: GroupTable, left: usize, right: usize): i32 {
  const end = order.keys + usize(order.count) * KEY_BYTES;
  for (let entry = order.keys; entry < end; entry += KEY_BYTES) {
    const flags = load<u32>(entry, 12);
    const leftMissing = isMissing(left, entry);
    const rightMissing = isMissing(right, entry);
    if (leftMissing || rightMissing) {
      if (leftMissing && rightMissing) continue;
      return leftMissing == ((flags & NULLS_FIRST) != 0) ? -1 : 1;
    }
    const found = compareValues(order, table, left, right, load<u32>(entry), load<u32>(entry, 4));
    if (found != 0) return (flags & DESCENDING) != 0 ? -found : found;
  }
  return 0;
}

/** Whether {@link compareInOrder} would return 0. Key columns need no calls, because a NULL is stored as zeros or as an empty string. */
@inline
export function tieInOrder(order: RowOrder, table: GroupTable, left: usize, right: usize): bool {
  const end = order.keys + usize(order.count) * KEY_BYTES;
  const nullsDiffer = load<u32>(left, 12) ^ load<u32>(right, 12);
  let ties = true;
  for (let entry = order.keys; ties && entry < end; entry += KEY_BYTES) {
    const index = load<u32>(entry, 4);
    if (load<u32>(entry) > STRING_KEY) ties = compareInOrder(order, table, left, right) == 0;
    else if (((nullsDiffer >> load<u32>(entry, 8)) & 1) != 0) ties = false;
    else if (load<u32>(entry) == FIXED_KEY) ties = load<u64>(rowKey(table, left) + (index << 3)) == load<u64>(rowKey(table, right) + (index << 3));
    else {
      const first = inline.always(stringOf(order, table, left, index));
      const second = inline.always(stringOf(order, table, right, index));
      ties = first >> 32 == second >> 32 && equalKeys(usize(u32(first)), usize(u32(second)), u32(first >> 32));
    }
  }
  return ties;
}

function compareValues(order: RowOrder, table: GroupTable, left: usize, right: usize, kind: u32, offset: u32): i32 {
  if (kind == STRING_KEY) {
    const first = stringOf(order, table, left, offset);
    const second = stringOf(order, table, right, offset);
    return compareBytes(usize(u32(first)), u32(first >> 32), usize(u32(second)), u32(second >> 32));
  }
  const isKey = kind == FIXED_KEY;
  const first = isKey ? rowKey(table, left) + (offset << 3) : left + offset;
  const second = isKey ? rowKey(table, right) + (offset << 3) : right + offset;
  if (kind == SUM) {
    const firstHigh = load<i64>(first, 8);
    const secondHigh = load<i64>(second, 8);
    if (firstHigh != secondHigh) return firstHigh < secondHigh ? -1 : 1;
  }
  if (kind == SUM || kind == COUNT) return i32(load<u64>(first) > load<u64>(second)) - i32(load<u64>(first) < load<u64>(second));
  return i32(load<i64>(first) > load<i64>(second)) - i32(load<i64>(first) < load<i64>(second));
}

/** Appends an entry to `entries` for each row in [from, end), and returns the address after the last entry. */
export function rankInOrder(order: RowOrder, table: GroupTable, from: usize, end: usize, entries: usize): usize {
  let row = from;
  let entry = entries;
  while (row < end) {
    store<u64>(entry, rankOf(order, table, row));
    store<u64>(entry, row, 8);
    entry += 16;
    row += rowBytes(table, load<u32>(row, 8));
  }
  return entry;
}

@inline
function isBefore(order: RowOrder, table: GroupTable, left: usize, rank: u64, row: usize): bool {
  const leftRank = load<u64>(left);
  return leftRank != rank ? leftRank < rank : compareInOrder(order, table, usize(load<u64>(left, 8)), row) < 0;
}

@inline
function isAfter(order: RowOrder, table: GroupTable, left: usize, rank: u64, row: usize): bool {
  const leftRank = load<u64>(left);
  return leftRank != rank ? leftRank > rank : compareInOrder(order, table, usize(load<u64>(left, 8)), row) > 0;
}

const MAX_PIVOTS: i32 = 64;

/**
 * Quickselect (Hoare): moves the first `limit` entries in sort order to the front, with the last of them at index
 * `limit - 1`. Requires 0 < limit < count.
 */
export function selectInOrder(order: RowOrder, table: GroupTable, entries: usize, count: u32, limit: u32): void {
  let first: i32 = 0;
  let last = i32(count) - 1;
  const nth = i32(limit) - 1;
  let random: u32 = 0x9e3779b9;
  while (first < last) {
    // Random pivots keep presorted input from causing quadratic time. When few of many rows are needed, the lowest of
    // several samples discards the most. That matters because the rows of a long tail share one rank and are slow to
    // compare.
    let pivot: usize = 0;
    for (let tries = min((last - first) / (nth - first + 1) / 4, MAX_PIVOTS); tries >= 0; tries--) {
      random = random * 1664525 + 1013904223;
      const tried = entries + (usize(first + i32((u64(random) * u64(last - first + 1)) >> 32)) << 4);
      if (pivot == 0 || load<u64>(tried) < load<u64>(pivot)) pivot = tried;
    }
    const rank = load<u64>(pivot);
    const row = usize(load<u64>(pivot, 8));
    let left = first;
    let right = last;
    while (left <= right) {
      while (isBefore(order, table, entries + (usize(left) << 4), rank, row)) left++;
      while (isAfter(order, table, entries + (usize(right) << 4), rank, row)) right--;
      if (left > right) break;
      const entry = v128.load(entries + (usize(left) << 4));
      v128.store(entries + (usize(left) << 4), v128.load(entries + (usize(right) << 4)));
      v128.store(entries + (usize(right) << 4), entry);
      left++;
      right--;
    }
    if (nth <= right) last = right;
    else if (nth >= left) first = left;
    else return;
  }
}

/**
 * Sorts entries by rank, and then re-ranks each run of ties by the next string bytes or the next sort key. Rows are
 * therefore rarely compared directly. `scratch` must be as large as the entries.
 */
export function sortInOrder(order: RowOrder, table: GroupTable, entries: usize, count: u32, scratch: usize): void {
  sortRanked(order, table, entries, count, scratch, 0);
}

/** `part` is the index of the string part that the entries are ranked by, or 0 for the first 8 bytes. */
function sortRanked(order: RowOrder, table: GroupTable, entries: usize, count: u32, scratch: usize, part: u32): void {
  sortByRank(entries, count, scratch);
  const end = entries + (usize(count) << 4);
  for (let from = entries; from < end; ) {
    const rank = load<u64>(from);
    let runEnd = from + 16;
    while (runEnd < end && load<u64>(runEnd) == rank) runEnd += 16;
    if (runEnd - from > 16) sortEqual(order, table, from, u32((runEnd - from) >> 4), scratch, part);
    from = runEnd;
  }
}

/** An order without sort keys, which compares only ranks. */
export const ONLY_RANKS = memory.data(i32(offsetof<RowOrder>()));

/** Sorts a run of entries with equal rank. */
function sortEqual(order: RowOrder, table: GroupTable, entries: usize, count: u32, scratch: usize, part: u32): void {
  const rank = load<u64>(entries);
  const isString = load<u32>(order.keys) == STRING_KEY;
  const end = entries + (usize(count) << 4);
  // These loads are independent, so their cache misses overlap.
  let touched: u32 = 0;
  for (let entry = entries; entry < end; entry += 16) touched += load<u32>(rowKey(table, usize(load<u64>(entry, 8))));
  table.touched = touched;
  let missing: u32 = 0;
  // The lowest and highest ranks also represent NULL and sums that exceed 64 bits.
  const isExtreme = part == 0 && (rank == 0 || rank == LAST_RANK);
  if (isExtreme) {
    for (let entry = entries; entry < end; entry += 16) missing += u32(isMissing(usize(load<u64>(entry, 8)), order.keys));
  }
  const hasMoreBytes = isString && missing == 0 && !(part > 0 && isStringExhausted(order, rank));
  if ((isExtreme && missing < count && !hasMoreBytes) || (hasMoreBytes && part == MAX_PARTS)) {
    sortEntries(order, table, entries, count, scratch);
    return;
  }
  const nextPart = hasMoreBytes ? firstDifferingPart(order, table, entries, end, part + 1) : 0;
  if (nextPart != 0) {
    for (let entry = entries; entry < end; entry += 16) {
      store<u64>(entry, rankOfPart(order, table, usize(load<u64>(entry, 8)), nextPart));
    }
    sortRanked(order, table, entries, count, scratch, nextPart);
    return;
  }
  if (order.count == 1) return;
  order.keys += KEY_BYTES;
  order.count--;
  for (let entry = entries; entry < end; entry += 16) store<u64>(entry, rankOf(order, table, usize(load<u64>(entry, 8))));
  sortRanked(order, table, entries, count, scratch, 0);
  order.keys -= KEY_BYTES;
  order.count++;
}

/**
 * Skips the parts that the strings in [entries, end) share, such as the directory of a URL. Returns the first part from `part`
 * on in which they may differ, or 0 if they are equal.
 */
function firstDifferingPart(order: RowOrder, table: GroupTable, entries: usize, end: usize, part: u32): u32 {
  const index = load<u32>(order.keys, 4);
  const first = stringOf(order, table, usize(load<u64>(entries, 8)), index);
  // Strings tie on a part if they share its bytes and one more.
  const needed = LONGER + (part - 1) * PART_BYTES;
  let shared = spanLength(first);
  let areEqual = true;
  for (let entry = entries + 16; entry < end; entry += 16) {
    const text = inline.always(stringOf(order, table, usize(load<u64>(entry, 8)), index));
    shared = sharedBytes(spanAddress(first), spanAddress(text), min(shared, spanLength(text)));
    areEqual = areEqual && shared == spanLength(first) && shared == spanLength(text);
    if (!areEqual && shared < needed) return part;
  }
  return areEqual ? 0 : min(part + 1 + (shared - needed) / PART_BYTES, MAX_PARTS);
}

/**
 * Ranks a string that ties on all earlier parts: the 7 bytes of this part, plus a length byte in case the string ends
 * there. Part 1 starts after the 8 bytes that {@link rankOf} covers.
 */
function rankOfPart(order: RowOrder, table: GroupTable, row: usize, part: u32): u64 {
  const text = stringOf(order, table, row, load<u32>(order.keys, 4));
  const before = (part - 1) * PART_BYTES;
  const length = u32(text >> 32) - before;
  const bytes = length > 8 ? leadingBytes(usize(u32(text)) + before + 8, min(length - 8, PART_BYTES)) : 0;
  const rank = bytes | u64(min(length, LONGER));
  return (load<u32>(order.keys, 12) & DESCENDING) != 0 ? ~rank : rank;
}

/** Whether strings with this part rank end within the part, and are therefore equal. */
@inline
function isStringExhausted(order: RowOrder, rank: u64): bool {
  const isDescending = (load<u32>(order.keys, 12) & DESCENDING) != 0;
  return u32((isDescending ? ~rank : rank) & 0xff) < LONGER;
}

/** Bottom-up merge sort. Runs that are already in order are copied without merging. */
function sortEntries(order: RowOrder, table: GroupTable, entries: usize, count: u32, scratch: usize): void {
  for (let from: u32 = 0; from < count; from += SHORT_RUN) {
    insertInOrder(order, table, entries + (usize(from) << 4), min(SHORT_RUN, count - from));
  }
  let source = entries;
  let target = scratch;
  for (let width = usize(SHORT_RUN); width < usize(count); width <<= 1) {
    for (let from: usize = 0; from < usize(count); from += width << 1) {
      const middle = min(from + width, usize(count));
      const end = min(middle + width, usize(count));
      mergeRuns(order, table, source + (from << 4), source + (middle << 4), source + (end << 4), target + (from << 4));
    }
    const swapped = source;
    source = target;
    target = swapped;
  }
  if (source != entries) memory.copy(entries, source, usize(count) << 4);
}

function insertInOrder(order: RowOrder, table: GroupTable, entries: usize, count: u32): void {
  const end = entries + (usize(count) << 4);
  for (let at = entries + 16; at < end; at += 16) {
    const entry = v128.load(at);
    const rank = load<u64>(at);
    const row = usize(load<u64>(at, 8));
    let slot = at;
    while (slot > entries && isAfter(order, table, slot - 16, rank, row)) {
      v128.store(slot, v128.load(slot - 16));
      slot -= 16;
    }
    v128.store(slot, entry);
  }
}

/** Merges the sorted runs [left, right) and [right, end) into `target`. */
function mergeRuns(order: RowOrder, table: GroupTable, left: usize, right: usize, end: usize, target: usize): void {
  let first = left;
  let second = right;
  let out = target;
  if (second < end && isAfter(order, table, second - 16, load<u64>(second), usize(load<u64>(second, 8)))) {
    while (first < right && second < end) {
      const takesSecond = isAfter(order, table, first, load<u64>(second), usize(load<u64>(second, 8)));
      v128.store(out, v128.load(takesSecond ? second : first));
      if (takesSecond) second += 16;
      else first += 16;
      out += 16;
    }
  }
  memory.copy(out, first, right - first);
  memory.copy(out + (right - first), second, end - second);
}
