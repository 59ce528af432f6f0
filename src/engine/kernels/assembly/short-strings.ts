/**
 * Fast group lookup for a single low-cardinality string key, such as a method, level or site. A direct-mapped cache in
 * the table's `direct` array predicts the row from the string's first and last bytes. The key is then verified without
 * branching on its length.
 */

import { MASKS } from "./bytes";
import { findOrInsert, GroupTable, ROW_HEADER_BYTES } from "./group-table";
import { hashKey } from "./hash";
import { i64At, isNull, spanAddress, spanLength, Vector } from "./vector";

const MAX_KEY_BYTES: u32 = 32;

/** Loads the first 16 bytes of a string, padded with zeros. */
@inline
function headOf(text: usize, length: u32): v128 {
  return v128.and(v128.load(text), v128.load(MASKS + 16 - min(length, 16)));
}

/** Loads the last 16 bytes of a string. For a shorter string, this equals its head. */
@inline
function tailOf(text: usize, length: u32): v128 {
  return headOf(text + length - min(length, 16), length);
}

/** Returns the byte offset of one of the 1024 cache entries. */
@inline
function cacheOffset(head: v128, tail: v128): usize {
  const ends = i64x2.add(head, i64x2.shl(tail, 1));
  const word = u64(i64x2.extract_lane(ends, 0) ^ rotl(i64x2.extract_lane(ends, 1), 29));
  return usize((word * 0x9e3779b97f4a7c15) >> 54) << 2;
}

/**
 * Handles cache hits, and returns the position of the first miss, or `end`. The loop makes no calls, so its variables
 * stay in registers.
 */
export function matchCached(table: GroupTable, column: Vector, selection: usize, groups: usize, from: u32, end: u32): u32 {
  const keyOffset = usize(ROW_HEADER_BYTES + table.accumulatorBytes);
  let at = from;
  for (; at < end; at++) {
    const row = load<u32>(selection + (at << 2));
    const missing = u64(isNull(column, row));
    const span = u64(i64At(column, row)) & (missing - 1);
    const length = spanLength(span);
    const head = headOf(spanAddress(span), length);
    const tail = tailOf(spanAddress(span), length);
    const group = usize(load<u32>(table.direct + cacheOffset(head, tail)));
    if (group == 0) break;
    if (load<u64>(group, 8) != (u64(length) | (missing << 32))) break;
    const key = group + keyOffset;
    if (v128.any_true(v128.or(v128.xor(head, headOf(key, length)), v128.xor(tail, tailOf(key, length))))) break;
    store<u32>(groups + (at << 2), group);
  }
  return at;
}

/**
 * Finds or inserts the groups of the first `count` selected strings. Gives up and returns false if the table must grow,
 * or if more than one in eight lookups miss the cache.
 */
export function lookupShortStrings(table: GroupTable, column: Vector, selection: usize, groups: usize, count: u32): bool {
  let misses: u32 = 0;
  for (let at = matchCached(table, column, selection, groups, 0, count); at < count; ) {
    const row = load<u32>(selection + (at << 2));
    const missing = isNull(column, row);
    const span = missing != 0 ? 0 : u64(i64At(column, row));
    const text = spanAddress(span);
    const length = spanLength(span);
    const group = findOrInsert(table, hashKey(text, length, missing), text, length, missing);
    if (group == 0 || ++misses > 16 + (at >> 3)) return false;
    // Up to this length, the head and tail cover the whole string.
    if (length <= MAX_KEY_BYTES) store<u32>(table.direct + cacheOffset(headOf(text, length), tailOf(text, length)), group);
    store<u32>(groups + (at << 2), group);
    at = matchCached(table, column, selection, groups, at + 1, count);
  }
  return true;
}
