/**
 * Sorts rows into the canonical order of a partial: by unsigned hash, then null mask, then key bytes, then key length.
 */

import { compareBytes, copyWords } from "./bytes";
import { GroupTable, rowBytes, rowKey } from "./group-table";

export const RADIX_BITS: u32 = 11;
export const RADIX_MASK: u64 = 2047;
/** The radix sort covers the top 44 bits of the hash. Collisions in those bits are rare, even with adversarial keys. */
const FIRST_SHIFT: u32 = 20;
/** Number of rows to prefetch ahead while copying. */
const PREFETCH_DISTANCE: u32 = 8;

export function compareRows(table: GroupTable, left: usize, right: usize): i32 {
  const leftHash = load<u64>(left);
  const rightHash = load<u64>(right);
  if (leftHash != rightHash) return leftHash < rightHash ? -1 : 1;
  const leftMask = load<u32>(left, 12);
  const rightMask = load<u32>(right, 12);
  if (leftMask != rightMask) return leftMask < rightMask ? -1 : 1;
  return compareBytes(rowKey(table, left), load<u32>(left, 8), rowKey(table, right), load<u32>(right, 8));
}

/**
 * Appends {u64 hash, u64 row} to `entries` for each row in [from, end), and returns the address after the last entry.
 */
export function listRows(table: GroupTable, from: usize, end: usize, entries: usize): usize {
  let row = from;
  let entry = entries;
  while (row < end) {
    store<u64>(entry, load<u64>(row));
    store<u64>(entry, row, 8);
    entry += 16;
    row += rowBytes(table, load<u32>(row, 8));
  }
  return entry;
}

/**
 * Sorts the entries from {@link listRows} in place: an LSD radix sort, then an insertion sort for the ties. `scratch`
 * must be as large as the entries, and `counters` must hold 2048 × 4 bytes.
 */
export function sortEntries(table: GroupTable, entries: usize, count: u32, scratch: usize, counters: usize): void {
  let source = entries;
  let target = scratch;
  if (count > 32) {
    for (let shift = FIRST_SHIFT; shift < 64; shift += RADIX_BITS) {
      scatterByDigit(source, target, count, shift, counters);
      const swapped = source;
      source = target;
      target = swapped;
    }
  }
  for (let at: u32 = 1; at < count; at++) {
    const hash = load<u64>(entries + (at << 4));
    const row = usize(load<u64>(entries + (at << 4), 8));
    let position = at;
    while (position > 0) {
      const before = entries + ((position - 1) << 4);
      if (load<u64>(before) < hash) break;
      if (load<u64>(before) == hash && compareRows(table, usize(load<u64>(before, 8)), row) < 0) break;
      store<u64>(entries + (position << 4), load<u64>(before));
      store<u64>(entries + (position << 4), load<u64>(before, 8), 8);
      position--;
    }
    store<u64>(entries + (position << 4), hash);
    store<u64>(entries + (position << 4), row, 8);
  }
}

/** One stable pass of a radix sort, by the digit at bit `shift` of the entries. A `shift` of 64 or more is in the second word. */
export function scatterByDigit(source: usize, target: usize, count: u32, shift: u32, counters: usize): void {
  const word = usize(shift >> 6) << 3;
  memory.fill(counters, 0, usize(RADIX_MASK + 1) << 2);
  const end = source + (usize(count) << 4);
  for (let entry = source; entry < end; entry += 16) {
    const counter = counters + (usize((load<u64>(entry + word) >> (shift & 63)) & RADIX_MASK) << 2);
    store<u32>(counter, load<u32>(counter) + 1);
  }
  let position: u32 = 0;
  for (let digit: usize = 0; digit <= usize(RADIX_MASK); digit++) {
    const found = load<u32>(counters + (digit << 2));
    store<u32>(counters + (digit << 2), position);
    position += found;
  }
  for (let entry = source; entry < end; entry += 16) {
    const counter = counters + (usize((load<u64>(entry + word) >> (shift & 63)) & RADIX_MASK) << 2);
    const at = load<u32>(counter);
    store<u32>(counter, at + 1);
    v128.store(target + (usize(at) << 4), v128.load(entry));
  }
}

/**
 * Copies the rows of entries [from, end) to `target`, up to `capacity` bytes. Returns the index at which it stopped,
 * and stores the number of bytes at `written`.
 */
export function gatherRows(
  table: GroupTable,
  entries: usize,
  from: u32,
  end: u32,
  target: usize,
  capacity: u32,
  written: usize,
): u32 {
  let used: u32 = 0;
  let at = from;
  let touched: u32 = 0;
  while (at < end) {
    const ahead = at + PREFETCH_DISTANCE < end ? at + PREFETCH_DISTANCE : end - 1;
    const rowAhead = usize(load<u64>(entries + (ahead << 4), 8));
    touched += u32(load<u8>(rowAhead)) + load<u8>(rowAhead, 64);
    const row = usize(load<u64>(entries + (at << 4), 8));
    const size = rowBytes(table, load<u32>(row, 8));
    if (capacity - used < size) break;
    copyWords(target + used, row, size);
    used += size;
    at++;
  }
  table.touched = touched;
  store<u32>(written, used);
  return at;
}
