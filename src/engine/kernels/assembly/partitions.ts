/**
 * Splits window partitions into hash buckets, so that threads can compute window functions in parallel. A `RowOrder`
 * lists the partition keys, and the buckets are equal ranges of their hash.
 */

import { GroupTable, Probe, rowKey } from "./group-table";
import { hashKey } from "./hash";
import { isMissing, KEY_BYTES, RowOrder, STRING_KEY, stringOf } from "./order-rows";

/** Whether a row's partition belongs to `bucket`. */
export function isInHashBucket(partition: RowOrder, table: GroupTable, row: usize, bucket: u32, bucketCount: u32): bool {
  return u32(((partitionHash(partition, table, row) >> 32) * u64(bucketCount)) >> 32) == bucket;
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
