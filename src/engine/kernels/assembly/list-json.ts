/** Writes the value of the aggregate `list` from the side-table rows of a group, whose keys list-entries.ts describes. */

import { QUOTE } from "./ascii";
import { GroupTable } from "./group-table";
import { IS_NULL, LOCATION_BYTES } from "./list-entries";
import { rankOf, RowOrder, sortInOrder, stringOf } from "./order-rows";
import { prefetchEntries } from "./partitions";
import { spanAddress, spanLength } from "./vector";
import { writeEscaped } from "./write-strings";

/** The size of `\u001f`. */
const MAX_ESCAPE_BYTES: u32 = 6;
/** Quotes and a comma, or `null` and a comma. */
const ELEMENT_BYTES: u32 = 5;

@inline
function entryOf(order: RowOrder, table: GroupTable, sorted: usize, index: u32): u64 {
  return stringOf(order, table, load<u32>(sorted + (index << 4), 8), load<u32>(order.keys, 4));
}

/**
 * Sorts `count` entries of a side index into `sorted`, which has room for twice as many. `order` has their last key. Returns
 * the maximum size of their JSON, or 0 if a key is too short.
 */
export function sortListEntries(order: RowOrder, table: GroupTable, entries: usize, count: u32, sorted: usize): f64 {
  let bytes: u64 = 1;
  let prefetched = entries;
  for (let index: u32 = 0; index < count; index++) {
    if (entries + (index << 4) == prefetched) prefetched = prefetchEntries(table, prefetched, entries + (count << 4));
    const row = load<u32>(entries + (index << 4), 8);
    store<u64>(sorted + (index << 4), rankOf(order, table, row));
    store<u64>(sorted + (index << 4), row, 8);
    const length = spanLength(entryOf(order, table, sorted, index));
    if (length <= LOCATION_BYTES) return 0;
    bytes += u64(length - LOCATION_BYTES - 1) * MAX_ESCAPE_BYTES + ELEMENT_BYTES;
  }
  sortInOrder(order, table, sorted, count, sorted + (count << 4));
  return f64(bytes);
}

/** Writes at least one sorted entry as a JSON array, spelled as by `JSON.stringify`. Returns its end, and may overwrite 16 more bytes. */
export function writeListJson(order: RowOrder, table: GroupTable, sorted: usize, count: u32, isQuoted: bool, target: usize): usize {
  let top = target;
  for (let index: u32 = 0; index < count; index++) {
    store<u8>(top++, index == 0 ? 0x5b : 0x2c);
    const entry = entryOf(order, table, sorted, index);
    if (load<u8>(spanAddress(entry) + LOCATION_BYTES) == IS_NULL) {
      store<u32>(top, 0x6c6c756e);
      top += 4;
      continue;
    }
    if (isQuoted) store<u8>(top++, QUOTE);
    top = writeEscaped(top, spanAddress(entry) + LOCATION_BYTES + 1, spanAddress(entry) + spanLength(entry));
    if (isQuoted) store<u8>(top++, QUOTE);
  }
  store<u8>(top, 0x5d);
  return top + 1;
}
