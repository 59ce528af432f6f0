/**
 * Finalizes aggregates from the index of their side table (see side-rows.ts). The results are bit for bit those of
 * functions/aggregates.
 */

import { updateBest } from "./best-side-rows";
import { GroupTable, ROW_HEADER_BYTES } from "./group-table";

/** The aggregates that are finalized here. @sharedGroup SIDE_VALUE */
const ROW_COUNT: u32 = 0;
const QUANTILE: u32 = 1;
const MEDIAN: u32 = 2;

const BEST_ROW = memory.data(8);

@inline
function groupOf(entry: usize): u32 {
  return load<u32>(entry, 12);
}

/** Returns how often the entry's value occurred. */
@inline
function countOf(entry: usize): u64 {
  return load<u64>(usize(load<u32>(entry, 8)), ROW_HEADER_BYTES);
}

/** Returns the first entry in [from, end) whose group address is at least `group`, or `end`. */
function firstEntry(from: usize, end: usize, group: u32): usize {
  let low = from;
  let high = end;
  while (low < high) {
    const middle = low + (((high - low) >> 5) << 4);
    if (groupOf(middle) < group) low = middle + 16;
    else high = middle;
  }
  return low;
}

/** Returns the bits of the value with this 0-based rank among the entries in [from, end). */
function valueOfRank(from: usize, end: usize, rank: u64, isDouble: bool): i64 {
  let entry = from;
  for (let seen = countOf(entry); seen <= rank && entry + 16 < end; seen += countOf(entry)) entry += 16;
  const key = load<i64>(entry) ^ i64.MIN_VALUE;
  // The inverse of `orderDoubles`.
  return isDouble ? key ^ ((key >> 63) & i64.MAX_VALUE) : key;
}

function numberOfRank(from: usize, end: usize, rank: u64, isDouble: bool): f64 {
  const value = valueOfRank(from, end, rank, isDouble);
  return isDouble ? reinterpret<f64>(value) : f64(value);
}

/** Returns the bits of the quantile `q`, or of the median, of a nonempty range of entries. */
function quantileOf(from: usize, end: usize, kind: u32, q: f64, isDouble: bool): i64 {
  let total: u64 = 0;
  for (let entry = from; entry < end; entry += 16) total += countOf(entry);
  if (kind == QUANTILE) {
    const size = f64(total);
    return valueOfRank(from, end, u64(max(1.0, size - floor(size - size * q))) - 1, isDouble);
  }
  const lower = numberOfRank(from, end, (total - 1) >> 1, isDouble);
  const upper = numberOfRank(from, end, total >> 1, isDouble);
  return reinterpret<i64>(lower == upper ? lower : lower + (upper - lower) * 0.5);
}

/** Writes the value of an aggregate for the `count` group rows whose addresses are at `rows`. */
export function readSideValues(
  entries: usize,
  entryCount: u32,
  kind: u32,
  q: f64,
  isDouble: u32,
  rows: usize,
  count: u32,
  values: usize,
  nulls: usize,
): void {
  const limit = entries + (usize(entryCount) << 4);
  let end = entries;
  for (let at: usize = 0; at < usize(count); at++) {
    const group = load<u32>(rows + (at << 2));
    // Groups are usually read in storage order, so a range tends to start where the previous one ended.
    const from = end < limit && groupOf(end) == group ? end : firstEntry(entries, limit, group);
    end = from;
    while (end < limit && groupOf(end) == group) end += 16;
    const isQuantile = kind != ROW_COUNT;
    const value = isQuantile && end > from ? quantileOf(from, end, kind, q, isDouble != 0) : i64((end - from) >> 4);
    store<i64>(values + (at << 3), value);
    store<u8>(nulls + at, u8(isQuantile && end == from));
  }
}

/**
 * Like {@link readSideValues}, but writes the u32 address of the side-table row that a rule of best-side-rows.ts selects, or 0.
 * `fixedCount` and `stringCount` describe the side table's key.
 */
export function findBestSideRows(
  side: GroupTable,
  entries: usize,
  entryCount: u32,
  rule: u32,
  fixedCount: u32,
  stringCount: u32,
  rows: usize,
  count: u32,
  found: usize,
): void {
  const limit = entries + (usize(entryCount) << 4);
  const sideKey = fixedCount + stringCount - 1;
  let entry = entries;
  for (let at: usize = 0; at < usize(count); at++) {
    const group = load<u32>(rows + (at << 2));
    if (entry == limit || groupOf(entry) != group) entry = firstEntry(entries, limit, group);
    store<u64>(BEST_ROW, 0);
    for (; entry < limit && groupOf(entry) == group; entry += 16) {
      updateBest(side, load<u32>(entry, 8), BEST_ROW, rule, fixedCount, stringCount, sideKey);
    }
    store<u32>(found + (at << 2), load<u32>(BEST_ROW));
  }
}
