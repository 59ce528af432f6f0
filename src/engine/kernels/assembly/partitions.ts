/**
 * Splits window partitions into hash buckets, so that threads can compute window functions in parallel. A `RowOrder`
 * lists the partition keys, and the buckets are equal ranges of their hash.
 */

import { copyRun } from "./bytes";
import { GroupTable, Probe, rowBytes, rowKey } from "./group-table";
import { hashKey } from "./hash";
import { touchRow } from "./read-rows";
import { sortByRank } from "./sort-ranks";
import { isMissing, KEY_BYTES, ONLY_RANKS, rankOf, RowOrder, selectInOrder, sortInOrder, STRING_KEY, stringOf, tieInOrder } from "./order-rows";

/** More rows would leave the cache and the TLB before they are compared. */
const PREFETCH_ROWS: usize = 256;
/** The two parts of the order that {@link sortByPartition} sorts by. */
const PARTITION_ORDER = changetype<RowOrder>(memory.data(i32(offsetof<RowOrder>())));
const INNER_ORDER = changetype<RowOrder>(memory.data(i32(offsetof<RowOrder>())));
/** The address after the entries that it has sorted and kept so far. */
let sortedEnd: usize = 0;

@inline
function bucketOf(hash: u64, bucketCount: u32): u32 {
  return u32(((hash >> 32) * u64(bucketCount)) >> 32);
}

/** Whether a row's partition belongs to `bucket`. */
export function isInHashBucket(partition: RowOrder, table: GroupTable, row: usize, bucket: u32, bucketCount: u32): bool {
  return bucketOf(partitionHash(partition, table, row), bucketCount) == bucket;
}

/** Returns the hash of a row's partition keys, which does not depend on where in the row they are. */
export function partitionHash(partition: RowOrder, table: GroupTable, row: usize): u64 {
  let hash: u64 = 0;
  const end = partition.keys + usize(partition.count) * KEY_BYTES;
  for (let entry = partition.keys; entry < end; entry += KEY_BYTES) {
    hash = rotl(hash, 1) ^ hashOfKey(partition, table, row, entry);
  }
  return hash;
}

function hashOfKey(partition: RowOrder, table: GroupTable, row: usize, entry: usize): u64 {
  if (isMissing(row, entry)) return hashKey(row, 0, 1);
  const index = load<u32>(entry, 4);
  if (load<u32>(entry) != STRING_KEY) return hashKey(rowKey(table, row) + (index << 3), 8, 0);
  const text = stringOf(partition, table, row, index);
  return hashKey(usize(u32(text)), u32(text >> 32), 0);
}

/** Filters the `count` rows prepared by `probeRows` to those in `bucket`, and returns their count. */
export function keepProbed(
  partition: RowOrder,
  table: GroupTable,
  probe: Probe,
  sources: usize,
  count: u32,
  bucket: u32,
  bucketCount: u32,
): u32 {
  let kept: usize = 0;
  for (let at: usize = 0; at < usize(count); at++) {
    const row = load<u32>(sources + (at << 2));
    store<u64>(probe.hashes + (kept << 3), load<u64>(probe.hashes + (at << 3)));
    store<u64>(probe.keys + (kept << 3), load<u64>(probe.keys + (at << 3)));
    store<u32>(probe.nullMasks + (kept << 2), load<u32>(probe.nullMasks + (at << 2)));
    store<u32>(sources + (kept << 2), row);
    kept += usize(isInHashBucket(partition, table, usize(row), bucket, bucketCount));
  }
  return u32(kept);
}

/**
 * Filters the `rankInOrder` entries in [from, end) to those in `bucket`, and returns the address after the last one
 * kept.
 */
export function keepRanked(
  partition: RowOrder,
  table: GroupTable,
  from: usize,
  end: usize,
  bucket: u32,
  bucketCount: u32,
): usize {
  let kept = from;
  for (let entry = from; entry < end; entry += 16) {
    v128.store(kept, v128.load(entry));
    kept += usize(isInHashBucket(partition, table, usize(load<u64>(entry, 8)), bucket, bucketCount)) << 4;
  }
  return kept;
}

/** Like `rankInOrder`, for the rows in `bucket`. Their ranks are the hashes of their partitions. */
export function rankByPartition(
  partition: RowOrder,
  table: GroupTable,
  from: usize,
  end: usize,
  entries: usize,
  bucket: u32,
  bucketCount: u32,
): usize {
  let entry = entries;
  for (let row = from; row < end; row += rowBytes(table, load<u32>(row, 8))) {
    const hash = partitionHash(partition, table, row);
    store<u64>(entry, u32(hash));
    store<u64>(entry, row, 8);
    entry += usize(bucketOf(hash, bucketCount) == bucket) << 4;
  }
  return entry;
}

/**
 * Like `sortInOrder`, for the entries of {@link rankByPartition}. The first `partitionKeys` keys of `order` define the
 * partitions. Long strings are then read twice, instead of once for every seven bytes that they share.
 *
 * Unless `limit` is 0, a row may be dropped if that many rows of its partition precede it by the next key alone. Returns the
 * number of entries that remain.
 */
export function sortByPartition(
  order: RowOrder,
  table: GroupTable,
  entries: usize,
  count: u32,
  scratch: usize,
  partitionKeys: u32,
  limit: u32,
): u32 {
  copyKeys(order, PARTITION_ORDER, 0, partitionKeys);
  copyKeys(order, INNER_ORDER, partitionKeys, order.count);
  sortByRank(entries, count, scratch);
  const end = entries + (usize(count) << 4);
  sortedEnd = entries;
  for (let from = entries; from < end; ) from = sortNextPartitions(order, table, from, end, scratch, limit);
  return u32((sortedEnd - entries) >> 4);
}

/**
 * Sorts the partitions that start in the next few entries, and returns the entry after them. It is exported to keep it from being
 * inlined: V8 switches to the optimized code of a function only when that is called again.
 */
export function sortNextPartitions(order: RowOrder, table: GroupTable, first: usize, end: usize, scratch: usize, limit: u32): usize {
  const isOrdered = INNER_ORDER.count > 0;
  const stop = prefetchEntries(table, first, end);
  let prefetched = stop;
  let runEnd = first;
  for (let from = first; from < stop; from = runEnd) {
    while (runEnd < end && load<u64>(runEnd) == load<u64>(from)) runEnd += 16;
    let rows = u32((runEnd - from) >> 4);
    let isOnePartition = true;
    for (let entry = from; rows > 1 && isOnePartition && entry < runEnd; entry += 16) {
      if (entry == prefetched) prefetched = prefetchEntries(table, entry, runEnd);
      isOnePartition = entry == from || tieInOrder(PARTITION_ORDER, table, load<u32>(from, 8), load<u32>(entry, 8));
      if (isOrdered) store<u64>(entry, rankOf(INNER_ORDER, table, load<u32>(entry, 8)));
    }
    if (!isOnePartition) {
      // Partitions whose hashes collide are sorted by their keys.
      for (let entry = from; entry < runEnd; entry += 16) store<u64>(entry, rankOf(order, table, load<u32>(entry, 8)));
      sortInOrder(order, table, from, rows, scratch);
    } else if (isOrdered && rows > 1) {
      if (limit != 0 && rows > limit) rows = keepLowestRanks(table, from, rows, limit);
      sortInOrder(INNER_ORDER, table, from, rows, scratch);
    }
    if (sortedEnd < from) copyRun(sortedEnd, from, rows << 4);
    sortedEnd += usize(rows) << 4;
  }
  return runEnd;
}

/** Makes `target` an order by the sort keys [from, end) of `order`. */
function copyKeys(order: RowOrder, target: RowOrder, from: u32, end: u32): void {
  target.keys = order.keys + from * KEY_BYTES;
  target.count = end - from;
  target.fixedKeys = order.fixedKeys;
  target.stringKeys = order.stringKeys;
}

/** Prefetches the rows of the first entries in [from, end) with independent loads. Returns the entry after those. */
export function prefetchEntries(table: GroupTable, from: usize, end: usize): usize {
  const last = from + min(end - from, PREFETCH_ROWS << 4);
  let touched: u32 = 0;
  for (let entry = from; entry < last; entry += 16) touched += touchRow(table, load<u32>(entry, 8));
  table.touched = touched;
  return last;
}

/** Moves the `limit` lowest ranks and their ties to the front, and returns their count. */
function keepLowestRanks(table: GroupTable, entries: usize, count: u32, limit: u32): u32 {
  selectInOrder(changetype<RowOrder>(ONLY_RANKS), table, entries, count, limit);
  const worst = load<u64>(entries + (usize(limit - 1) << 4));
  let kept = limit;
  for (let index = limit; index < count; index++) {
    const entry = entries + (usize(index) << 4);
    if (load<u64>(entry) == worst) v128.store(entries + (usize(kept++) << 4), v128.load(entry));
  }
  return kept;
}
