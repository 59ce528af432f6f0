/**
 * The hash table for GROUP BY. Rows live in arena blocks and never move. They have the same layout as in a partial:
 *
 *   u64 hash | u32 keyLength | u32 nullMask | accumulators | key, padded with zeros to 8 bytes
 *
 * A slot is {u32 row, u32 tag}, or 0 if empty. The tag is the high half of the hash multiplied by a per-process seed,
 * which defeats hash flooding. Linear probing starts at the tag's high bits, so the table can grow in one sequential
 * pass over its slots without reading any row.
 *
 * A batch is looked up in passes so that cache misses overlap: prefetch the slots (in large tables), find candidate
 * rows, prefetch those rows, and compare keys.
 */

import { copyPadded, equalKeys } from "./bytes";

export const ROW_HEADER_BYTES: u32 = 16;
/** Up to this many slots fit in the L2 cache together with a batch. */
const CACHED_SLOTS: u32 = 1 << 15;
/** The slots and rows of this many keys stay in the caches and the TLB from one pass to the next. */
const CHUNK_KEYS: u32 = 512;

/** @shared GROUP_TABLE */
@unmanaged
export class GroupTable {
  /** Must be odd. */
  seed: u64;
  slots: usize;
  /** The number of slots, which is a power of two, and 32 - log2 of that number. */
  slotCount: u32;
  slotShift: u32;
  rowCount: u32;
  /** Row count at which the table must grow before the next insert. */
  rowLimit: u32;
  /** Free part of the current arena block. */
  arenaTop: usize;
  arenaEnd: usize;
  accumulatorBytes: u32;
  /** Size of the row that did not fit, after a lookup stopped because the table was full. */
  neededBytes: u32;
  /** Cached rows for the integer keys 0 to DIRECT_KEYS - 1, or 0 if not cached. */
  direct: usize;
  /** Receives the sum of the prefetch loads, so that the compiler does not eliminate them. */
  touched: u32;
  /** Address after the last row that `probeRows` read. */
  probedTo: usize;
}

/** The keys of a batch lookup, indexed by position. @shared PROBE */
@unmanaged
export class Probe {
  hashes: usize;
  /** Spans of the key bytes. */
  keys: usize;
  nullMasks: usize;
  /** Scratch space for candidate rows. */
  candidates: usize;
  /** Output: group row addresses. */
  groups: usize;
}

@inline
export function rowKey(table: GroupTable, row: usize): usize {
  return row + ROW_HEADER_BYTES + table.accumulatorBytes;
}

@inline
export function rowBytes(table: GroupTable, keyLength: u32): u32 {
  return ROW_HEADER_BYTES + table.accumulatorBytes + ((keyLength + 7) & ~7);
}

@inline
function tagOf(table: GroupTable, hash: u64): u32 {
  return u32((hash * table.seed) >> 32);
}

@inline
function isRowOf(table: GroupTable, row: usize, hash: u64, key: usize, keyLength: u32, nullMask: u32): bool {
  return (
    load<u64>(row) == hash &&
    load<u32>(row, 8) == keyLength &&
    load<u32>(row, 12) == nullMask &&
    equalKeys(rowKey(table, row), key, keyLength)
  );
}

/** Returns the row for a key, inserting it if it is new. Returns 0 if the slots or the arena must grow first. */
export function findOrInsert(table: GroupTable, hash: u64, key: usize, keyLength: u32, nullMask: u32): usize {
  return findFrom(table, tagOf(table, hash) >> table.slotShift, hash, key, keyLength, nullMask);
}

/**
 * Like {@link findOrInsert}, but starts probing at slot `from`. The key must not be in any earlier slot of its probe
 * sequence.
 */
function findFrom(table: GroupTable, from: u32, hash: u64, key: usize, keyLength: u32, nullMask: u32): usize {
  const lastSlot = table.slotCount - 1;
  const tag = tagOf(table, hash);
  let index = from;
  while (true) {
    const slot = load<u64>(table.slots + (index << 3));
    if (slot == 0) break;
    const row = usize(u32(slot));
    if (u32(slot >> 32) == tag && isRowOf(table, row, hash, key, keyLength, nullMask)) return row;
    index = (index + 1) & lastSlot;
  }
  const size = rowBytes(table, keyLength);
  if (table.rowCount >= table.rowLimit || table.arenaEnd - table.arenaTop < size) {
    table.neededBytes = size;
    return 0;
  }
  const row = table.arenaTop;
  table.arenaTop = row + size;
  table.rowCount++;
  store<u64>(row, hash);
  store<u32>(row, keyLength, 8);
  store<u32>(row, nullMask, 12);
  for (let offset: u32 = 0; offset < table.accumulatorBytes; offset += 8) {
    store<u64>(row + ROW_HEADER_BYTES + offset, 0);
  }
  copyPadded(rowKey(table, row), key, keyLength);
  store<u64>(table.slots + (index << 3), u64(row) | (u64(tag) << 32));
  return row;
}

/** Finds or inserts the keys at positions [from, end). Returns the position at which the table filled up, or `end`. */
export function lookupGroups(table: GroupTable, probe: Probe, from: u32, end: u32): u32 {
  for (let first = from; first < end; first += CHUNK_KEYS) {
    const chunkEnd = min(first + CHUNK_KEYS, end);
    const done = lookUpChunk(table, probe, first, chunkEnd);
    if (done < chunkEnd) return done;
  }
  return end;
}

function lookUpChunk(table: GroupTable, probe: Probe, from: u32, end: u32): u32 {
  if (table.slotCount > CACHED_SLOTS) prefetchSlots(table, probe, from, end);
  findCandidates(table, probe, from, end);
  prefetchCandidates(table, probe, from, end);
  let at = matchCandidates(table, probe, from, end);
  while (at < end) {
    const hash = load<u64>(probe.hashes + (at << 3));
    const key = load<u64>(probe.keys + (at << 3));
    const nullMask = load<u32>(probe.nullMasks + (at << 2));
    const from = load<u32>(probe.groups + (at << 2));
    const row = findFrom(table, from, hash, usize(u32(key)), u32(key >> 32), nullMask);
    if (row == 0) return at;
    store<u32>(probe.groups + (at << 2), row);
    at = matchCandidates(table, probe, at + 1, end);
  }
  return end;
}

/**
 * Accepts candidates whose keys match. Returns the position of the first mismatch, or `end`. The loop makes no calls,
 * so its variables stay in registers.
 */
export function matchCandidates(table: GroupTable, probe: Probe, from: u32, end: u32): u32 {
  const keyOffset = usize(ROW_HEADER_BYTES + table.accumulatorBytes);
  const keys = probe.keys;
  const nullMasks = probe.nullMasks;
  const candidates = probe.candidates;
  const groups = probe.groups;
  let at = from;
  for (; at < end; at++) {
    const row = usize(load<u32>(candidates + (usize(at) << 2)));
    if (row == 0) break;
    const key = load<u64>(keys + (usize(at) << 3));
    const length = u32(key >> 32);
    // prefetchCandidates has already compared the hashes.
    if (load<u64>(row, 8) != (u64(length) | (u64(load<u32>(nullMasks + (usize(at) << 2))) << 32))) break;
    if (!equalKeys(row + keyOffset, usize(u32(key)), length)) break;
    store<u32>(groups + (usize(at) << 2), u32(row));
  }
  return at;
}

/**
 * Prefetches the first slot of each key. These loads are independent, whereas the search stalls on a load after every
 * mispredicted branch.
 */
function prefetchSlots(table: GroupTable, probe: Probe, from: u32, end: u32): void {
  const seed = table.seed;
  const shift = table.slotShift;
  const slots = table.slots;
  const hashes = probe.hashes;
  let touched: u32 = 0;
  for (let at = from; at < end; at++) {
    const tag = u32((load<u64>(hashes + (at << 3)) * seed) >> 32);
    touched += load<u32>(slots + ((tag >> shift) << 3));
  }
  table.touched = touched;
}

/** Finds the first row whose slot has the key's tag, or 0. Temporarily stores that slot's index in `groups`. */
function findCandidates(table: GroupTable, probe: Probe, from: u32, end: u32): void {
  const seed = table.seed;
  const shift = table.slotShift;
  const slots = table.slots;
  const lastSlot = table.slotCount - 1;
  const hashes = probe.hashes;
  const candidates = probe.candidates;
  const groups = probe.groups;
  for (let at = from; at < end; at++) {
    const tag = u32((load<u64>(hashes + (at << 3)) * seed) >> 32);
    let index = tag >> shift;
    let slot = load<u64>(slots + (index << 3));
    while (slot != 0 && u32(slot >> 32) != tag) {
      index = (index + 1) & lastSlot;
      slot = load<u64>(slots + (index << 3));
    }
    store<u32>(candidates + (at << 2), u32(slot));
    store<u32>(groups + (at << 2), index);
  }
}

/** Discards candidates with a different hash, and prefetches the first two cache lines of each row. */
function prefetchCandidates(table: GroupTable, probe: Probe, from: u32, end: u32): void {
  const hashes = probe.hashes;
  const candidates = probe.candidates;
  let touched: u32 = 0;
  for (let at = from; at < end; at++) {
    const row = load<u32>(candidates + (at << 2));
    touched += load<u8>(row, 64);
    const isMatch = load<u64>(row) == load<u64>(hashes + (at << 3));
    store<u32>(candidates + (at << 2), isMatch ? row : 0);
  }
  table.touched = touched;
}

/** Reinserts the old slots in [from, end) into the table's new, larger slot array. */
export function rehashSlots(table: GroupTable, from: usize, end: usize): void {
  const shift = table.slotShift;
  const slots = table.slots;
  const lastSlot = table.slotCount - 1;
  for (let at = from; at < end; at += 8) {
    const slot = load<u64>(at);
    if (slot == 0) continue;
    let index = u32(slot >> 32) >> shift;
    while (load<u64>(slots + (index << 3)) != 0) index = (index + 1) & lastSlot;
    store<u64>(slots + (index << 3), slot);
  }
}

/**
 * Prepares a lookup of up to `maxRows` rows in [from, end), and returns their count. Splits the hash space into
 * `bucketCount` equal ranges, and keeps only the rows in `bucket`. Stops at a row that is truncated by `end`.
 */
export function probeRows(
  table: GroupTable,
  probe: Probe,
  sources: usize,
  from: usize,
  end: usize,
  maxRows: u32,
  bucket: u32,
  bucketCount: u32,
): u32 {
  let row = from;
  let count: u32 = 0;
  while (count < maxRows && end - row >= ROW_HEADER_BYTES) {
    const keyLength = load<u32>(row, 8);
    const size = rowBytes(table, keyLength);
    if (end - row < size) break;
    // Always write, and advance conditionally: a branch on the bucket would be unpredictable.
    store<u64>(probe.hashes + (count << 3), load<u64>(row));
    store<u64>(probe.keys + (count << 3), u64(rowKey(table, row)) | (u64(keyLength) << 32));
    store<u32>(probe.nullMasks + (count << 2), load<u32>(row, 12));
    store<u32>(sources + (count << 2), row);
    count += u32(u32((u64(load<u32>(row, 4)) * bucketCount) >> 32) == bucket);
    row += size;
  }
  table.probedTo = row;
  return count;
}

/** Returns the address after the last complete row in [from, end). */
export function endOfWholeRows(table: GroupTable, from: usize, end: usize): usize {
  let row = from;
  while (end - row >= ROW_HEADER_BYTES) {
    const keyLength = load<u32>(row, 8);
    const size = rowBytes(table, keyLength);
    // A file is verified only after its rows are merged, and the size of a damaged row can overflow.
    if (end - row < keyLength || end - row < size) break;
    row += size;
  }
  return row;
}
