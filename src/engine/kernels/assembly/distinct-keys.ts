/** Finds the rows of a batch whose composite keys are identical, comparing strings only by their spans. */

import { Vector } from "./vector";

/** Keep in sync with operators/group-lookup.ts. An entry is {u64 value, u32 prefix, u32 ID plus 1}. */
const ENTRY_BITS = 11;
const TABLE_BYTES: usize = 32768;
const MAX_KEYS: u32 = 512;

/**
 * Adds an 8-byte column to the keys of the selection. `ids` has the ID of each selected row's key so far, and receives the new one.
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
