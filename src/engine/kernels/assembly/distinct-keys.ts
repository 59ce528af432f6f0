/** Finds the rows of a batch whose composite keys are identical. */

import { MASKS } from "./bytes";
import { spanAddress, spanLength, Vector } from "./vector";

/** An entry is {u64 value, u32 prefix, u32 ID plus 1}. */
const ENTRY_BITS = 11;
/** The scratch memory of `refineKeys`. @shared DISTINCT_KEYS_BYTES */
const TABLE_BYTES: usize = 32768;
const MAX_KEYS: u32 = 512;

/**
 * Adds an 8-byte column to the keys of the selection, comparing strings only by their spans.
 * `ids` has the ID of each selected row's key so far, and receives the new one.
 * `distinct` receives one row for each ID. Returns their number, or 0 if there are more than {@link MAX_KEYS}. `table` is scratch memory.
 */
export function refineKeys(column: Vector, selection: usize, count: u32, table: usize, distinct: usize, ids: usize): u32 {
  const values = column.values;
  const stride = column.stride;
  const nulls = column.nulls;
  const nullStride = column.nullStride;
  for (let at: usize = 0; at < TABLE_BYTES; at += 16) v128.store(table + at, i32x4.splat(0));
  let listed: u32 = 0;
  for (let at: usize = 0; at < usize(count) << 2; at += 4) {
    const row = usize(load<u32>(selection + at));
    const missing = u32(load<u8>(nulls + row * nullStride));
    const value = select<u64>(0, load<u64>(values + row * stride), missing);
    const prefix = (load<u32>(ids + at) << 1) | missing;
    let offset = usize((value * 0x9e3779b97f4a7c15 + u64(prefix) * 0xc2b2ae3d27d4eb4f) >> (64 - ENTRY_BITS)) << 4;
    let id = load<u32>(table + offset, 12);
    while (id != 0 && (load<u64>(table + offset) != value || load<u32>(table + offset, 8) != prefix)) {
      offset = (offset + 16) & (TABLE_BYTES - 1);
      id = load<u32>(table + offset, 12);
    }
    if (id == 0) {
      if (listed == MAX_KEYS) return 0;
      store<u32>(distinct + (listed << 2), u32(row));
      id = ++listed;
      store<u64>(table + offset, value);
      store<u32>(table + offset, prefix, 8);
      store<u32>(table + offset, id, 12);
    }
    store<u32>(ids + at, id - 1);
  }
  return listed;
}

const MAX_SHORT_BYTES: u32 = 16;

/**
 * Like {@link refineKeys}, but compares strings by their text. Also returns 0 if one exceeds {@link MAX_SHORT_BYTES}. An entry has
 * 32 bytes: {the text padded with zeros, u32 prefix and length, u32 ID}.
 */
export function refineShortKeys(column: Vector, selection: usize, count: u32, table: usize, distinct: usize, ids: usize): u32 {
  const values = column.values;
  const stride = column.stride;
  const nulls = column.nulls;
  const nullStride = column.nullStride;
  for (let at: usize = 0; at < TABLE_BYTES; at += 32) store<u64>(table + at, 0, 16);
  let listed: u32 = 0;
  for (let at: usize = 0; at < usize(count) << 2; at += 4) {
    const row = usize(load<u32>(selection + at));
    const missing = u32(load<u8>(nulls + row * nullStride));
    const span = load<u64>(values + row * stride) & (u64(missing) - 1);
    const length = spanLength(span);
    if (length > MAX_SHORT_BYTES) return 0;
    const low = load<u64>(spanAddress(span)) & load<u64>(16 - length, MASKS);
    const high = load<u64>(spanAddress(span), 8) & load<u64>(16 - length, MASKS + 8);
    // The lowest bit distinguishes every prefix from that of an empty entry.
    const prefix = (load<u32>(ids + at) << 7) | (length << 2) | (missing << 1) | 1;
    let offset = usize((low * 0x9e3779b97f4a7c15 + (high + prefix) * 0xc2b2ae3d27d4eb4f) >> (65 - ENTRY_BITS)) << 5;
    while (((load<u64>(table + offset) ^ low) | (load<u64>(table + offset, 8) ^ high) | u64(load<u32>(table + offset, 16) ^ prefix)) != 0) {
      if (load<u32>(table + offset, 16) != 0) {
        offset = (offset + 32) & (TABLE_BYTES - 1);
        continue;
      }
      if (listed == MAX_KEYS) return 0;
      store<u32>(distinct + (listed << 2), load<u32>(selection + at));
      store<u64>(table + offset, low);
      store<u64>(table + offset, high, 8);
      store<u32>(table + offset, prefix, 16);
      store<u32>(table + offset, listed++, 20);
    }
    store<u32>(ids + at, load<u32>(table + offset, 20));
  }
  return listed;
}
