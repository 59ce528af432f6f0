/** Writes the value of the aggregate `list` from the side-table rows of a group, whose keys list-entries.ts describes. */

import { GroupTable } from "./group-table";
import { IS_NULL, LOCATION_BYTES } from "./list-entries";
import { rankOf, RowOrder, sortInOrder, stringOf } from "./order-rows";
import { prefetchEntries } from "./partitions";
import { spanAddress, spanLength } from "./vector";

/** The size of `\u001f`. */
const MAX_ESCAPE_BYTES: u32 = 6;
/** Quotes and a comma, or `null` and a comma. */
const ELEMENT_BYTES: u32 = 5;
const QUOTE: u32 = 0x22;
const BACKSLASH: u32 = 0x5c;
/** The letters of `\b`, `\t`, `\n`, `\f` and `\r`, from byte 8 on. */
const SHORT_ESCAPES = memory.data<u8>([0x62, 0x74, 0x6e, 0, 0x66, 0x72]);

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

/** Writes at least one sorted entry as a JSON array, spelled as by `JSON.stringify`. Returns the address after it. */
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
    const end = spanAddress(entry) + spanLength(entry);
    let at = spanAddress(entry) + LOCATION_BYTES + 1;
    for (; end - at >= 16 && !hasEscapes(v128.load(at)); at += 16, top += 16) v128.store(top, v128.load(at));
    for (; at < end; at++) {
      const byte = u32(load<u8>(at));
      if (byte >= 0x20 && byte != QUOTE && byte != BACKSLASH) store<u8>(top++, byte);
      else top = writeEscape(top, byte);
    }
    if (isQuoted) store<u8>(top++, QUOTE);
  }
  store<u8>(top, 0x5d);
  return top + 1;
}

@inline
function hasEscapes(bytes: v128): bool {
  const marks = v128.or(i8x16.eq(bytes, i8x16.splat(i8(QUOTE))), i8x16.eq(bytes, i8x16.splat(i8(BACKSLASH))));
  return v128.any_true(v128.or(marks, i8x16.lt_u(bytes, i8x16.splat(0x20))));
}

function writeEscape(at: usize, byte: u32): usize {
  const letter = byte >= 0x20 ? byte : byte - 8 < 6 ? u32(load<u8>(SHORT_ESCAPES + byte - 8)) : 0;
  store<u8>(at, BACKSLASH);
  if (letter != 0) {
    store<u8>(at, letter, 1);
    return at + 2;
  }
  const digit = byte & 15;
  // The characters `u000` or `u001`.
  store<u32>(at, 0x30303075 + ((byte >> 4) << 24), 1);
  store<u8>(at, digit < 10 ? 0x30 + digit : 0x57 + digit, 5);
  return at + MAX_ESCAPE_BYTES;
}
