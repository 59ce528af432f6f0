/** Finds rows in a constant table by their keys, and reads their values. functions/scalar/lookup.ts has the layout. */

import { equalBytes, equalKeys } from "./bytes";
import { hashOf } from "./hash";
import { i64At, isNull, setBool, setI64, setNull, spanAddress, spanLength, Vector } from "./vector";
import { BOOL, DOUBLE, TEXT } from "./write-values";

/** A smaller table stays in the CPU's caches. */
const MIN_PREFETCHED_ROWS: u32 = 4096;
/** Rows whose candidates are prefetched together. Those of a whole batch would leave the cache before they are compared. */
const PREFETCH_STEP: u32 = 128;

@unmanaged
export class LookupTable {
  /** An i64 for each value, row by row. The span of a string is relative to this address. */
  cells: usize;
  /** One byte for each value, 1 for NULL. */
  nulls: usize;
  rowCount: u32;
  columnCount: u32;
  /** A u32 for each column: its `OUTPUT_TYPE`. */
  types: usize;
  /** A slot is 0 if it is empty. Otherwise its bits below `slotCount`, a power of two, are a row number plus 1, and the others a tag. */
  slots: usize;
  slotCount: u32;
  /** Receives the sum of the prefetch loads, so that the compiler does not eliminate them. */
  touched: u32;
}

@inline
function isString(table: LookupTable, column: u32): bool {
  return load<u32>(table.types + (usize(column) << 2)) == TEXT;
}

/** Returns a value in batch layout: a string's span has its real address. */
@inline
function cellOf(table: LookupTable, row: u32, column: u32): u64 {
  const cell = load<u64>(table.cells + (usize(row * table.columnCount + column) << 3));
  return isString(table, column) ? cell + u64(table.cells) : cell;
}

@inline
function withKey(hash: u64, table: LookupTable, column: u32, key: u64): u64 {
  const own = isString(table, column) ? hashOf(spanAddress(key), spanLength(key), 0) : key;
  return (rotl(hash, 31) ^ own) * 0x9e3779b97f4a7c15;
}

/** Takes the top bits, which depend on all bits of an integer key. */
@inline
function slotOf(table: LookupTable, hash: u64): u32 {
  return u32(((hash >> 32) * u64(table.slotCount)) >> 32);
}

/** Other bits of the hash, which reject most candidates without reading them. */
@inline
function tagOf(table: LookupTable, hash: u64): u32 {
  return u32(hash) & (0 - table.slotCount);
}

@inline
function keyAt(keys: usize, column: u32): Vector {
  return changetype<Vector>(usize(load<u32>(keys + (usize(column) << 2))));
}

/** Inserts the rows whose first value is not NULL into the slots, which must be empty. They must be distinct, and have no NULL. */
export function indexLookup(table: LookupTable): void {
  for (let row: u32 = 0; row < table.rowCount; row++) {
    if (load<u8>(table.nulls + usize(row * table.columnCount)) != 0) continue;
    let hash: u64 = 0;
    for (let column: u32 = 0; column < table.columnCount; column++) {
      hash = withKey(hash, table, column, cellOf(table, row, column));
    }
    let slot = slotOf(table, hash);
    while (load<u32>(table.slots + (usize(slot) << 2)) != 0) slot = (slot + 1) & (table.slotCount - 1);
    store<u32>(table.slots + (usize(slot) << 2), tagOf(table, hash) | (row + 1));
  }
}

@inline
function hasKeys(table: LookupTable, candidate: u32, keys: usize, row: u32): bool {
  let isEqual = true;
  for (let column: u32 = 0; isEqual && column < table.columnCount; column++) {
    const cell = cellOf(table, candidate, column);
    const key = u64(i64At(keyAt(keys, column), row));
    isEqual = isString(table, column)
      ? spanLength(cell) == spanLength(key) && equalBytes(spanAddress(cell), spanAddress(key), spanLength(key))
      : cell == key;
  }
  return isEqual;
}

/** Returns the first slot from `from` on that is empty or has the tag. */
@inline
function nextSlot(slots: usize, mask: u32, from: u32, tag: u32): u32 {
  let slot = from;
  for (let entry = load<u32>(slots + (usize(slot) << 2)); (u32(entry != 0) & u32((entry ^ tag) > mask)) != 0; ) {
    slot = (slot + 1) & mask;
    entry = load<u32>(slots + (usize(slot) << 2));
  }
  return slot;
}

/**
 * Replaces the hashes in [from, end) with {u32 slot, u32 entry} of their first candidates, and prefetches those. The loads of a
 * pass overlap their cache misses.
 */
function findCandidates(table: LookupTable, from: usize, end: usize): void {
  const slots = table.slots;
  const mask = table.slotCount - 1;
  const isLarge = table.rowCount >= MIN_PREFETCHED_ROWS;
  let touched: u32 = 0;
  if (isLarge) for (let at = from; at < end; at += 8) touched += load<u32>(slots + (usize(slotOf(table, load<u64>(at))) << 2));
  for (let at = from; at < end; at += 8) {
    const hash = load<u64>(at);
    const slot = nextSlot(slots, mask, slotOf(table, hash), tagOf(table, hash));
    store<u32>(at, slot);
    store<u32>(at, load<u32>(slots + (usize(slot) << 2)), 4);
  }
  if (!isLarge) return;
  const cells = table.cells;
  const rowBytes = usize(table.columnCount) << 3;
  const offsetMask = isString(table, 0) ? u32.MAX_VALUE : 0;
  for (let at = from; at < end; at += 8) {
    const number = load<u32>(at, 4) & mask;
    // An empty slot leads to the first cell.
    touched += load<u8>(cells + (load<u32>(cells + usize(number - u32(number != 0)) * rowBytes) & offsetMask));
  }
  table.touched = touched;
}

/** Writes the hash of each row's keys, or NULL, one column at a time. */
function hashKeys(table: LookupTable, keys: usize, live: usize, hashes: usize, missing: usize, rows: usize): void {
  memory.fill(hashes, 0, rows << 3);
  for (let row: usize = 0; row < rows; row++) store<u8>(missing + row, u8(load<u8>(live + row) == 0));
  for (let column: u32 = 0; column < table.columnCount; column++) {
    const key = keyAt(keys, column);
    const values = key.values;
    const stride = key.stride;
    const nulls = key.nulls;
    const nullStride = key.nullStride;
    for (let row: usize = 0; row < rows; row++) {
      const isMissing = u32(load<u8>(missing + row) | load<u8>(nulls + row * nullStride));
      const value = load<u64>(values + row * stride) & (u64(isMissing) - 1);
      store<u8>(missing + row, u8(isMissing));
      store<u64>(hashes + (row << 3), withKey(load<u64>(hashes + (row << 3)), table, column, value));
    }
  }
}

/** Accepts the candidates for a single string key, and returns the first row whose candidate differs, or `end`. */
function matchStrings(table: LookupTable, key: Vector, numbers: usize, missing: usize, from: u32, end: u32): u32 {
  const cells = table.cells;
  const mask = table.slotCount - 1;
  const values = key.values;
  const stride = key.stride;
  let row = from;
  for (; row < end; row++) {
    const number = load<u32>(numbers + (row << 3), 4) & mask & (u32(load<u8>(missing + row)) - 1);
    // A row without a candidate compares two empty strings, because a branch would often be mispredicted.
    const present = u64(number == 0) - 1;
    const cell = load<u64>(cells + (usize(number) << 3) - 8) & present;
    const span = load<u64>(values + row * stride) & present;
    if (spanLength(cell) != spanLength(span) || !equalKeys(cells + spanAddress(cell), spanAddress(span), spanLength(span))) break;
    store<i64>(numbers + (row << 3), i64(number) - 1);
    store<u8>(missing + row, u8(number == 0));
  }
  return row;
}

/**
 * Writes the number of the table's row that has each live row's keys, or NULL. `keys` lists a vector of 8-byte values for
 * each column.
 */
export function findLookupRows(table: LookupTable, keys: usize, live: usize, out: Vector, rows: u32): void {
  hashKeys(table, keys, live, out.values, out.nulls, rows);
  const mask = table.slotCount - 1;
  const isOneString = table.columnCount == 1 && isString(table, 0);
  for (let first: u32 = 0; first < rows; first += PREFETCH_STEP) {
    const end = min(first + PREFETCH_STEP, rows);
    findCandidates(table, out.values + (first << 3), out.values + (end << 3));
    for (let row = first; row < end; row++) {
      if (isOneString) row = matchStrings(table, keyAt(keys, 0), out.values, out.nulls, row, end);
      if (row == end) break;
      let slot = u32(i64At(out, row));
      let entry = isNull(out, row) != 0 ? 0 : u32(i64At(out, row) >> 32);
      while (entry != 0 && !hasKeys(table, (entry & mask) - 1, keys, row)) {
        slot = nextSlot(table.slots, mask, (slot + 1) & mask, entry & ~mask);
        entry = load<u32>(table.slots + (usize(slot) << 2));
      }
      setI64(out, row, i64(entry & mask) - 1);
      setNull(out, row, u32(entry == 0));
    }
  }
}

/**
 * Dictionary-encodes a table with one string column, unless it has more than `maxValues` values. `codes` gets a byte for each row,
 * which is 0 for NULL and otherwise an index in `spans`. Returns 1 if it succeeded.
 */
export function encodeLookupValues(table: LookupTable, codes: usize, spans: usize, maxValues: u32): u32 {
  let count: u32 = 0;
  store<u64>(spans, 0);
  for (let row: u32 = 0; row < table.rowCount; row++) {
    const cell = cellOf(table, row, 0);
    let code = u32(load<u8>(table.nulls + row) == 0);
    for (; code != 0 && code <= count; code++) {
      const known = load<u64>(spans + (code << 3));
      if (spanLength(known) == spanLength(cell) && equalBytes(spanAddress(known), spanAddress(cell), spanLength(cell))) break;
    }
    if (code > maxValues) return 0;
    if (code > count) store<u64>(spans + (++count << 3), cell);
    store<u8>(codes + row, u8(code));
  }
  return 1;
}

/** Like {@link readLookupValues}, for the output of {@link encodeLookupValues}. */
export function readEncodedValues(table: LookupTable, codes: usize, spans: usize, numbers: Vector, out: Vector, rows: u32): void {
  const rowCount = u64(table.rowCount);
  const values = out.values;
  const nulls = out.nulls;
  for (let row: u32 = 0; row < rows; row++) {
    const number = u64(i64At(numbers, row));
    const isFound = u32(isNull(numbers, row) == 0) & u32(number < rowCount);
    const code = u32(load<u8>(codes + u32(number) * isFound)) * isFound;
    store<u64>(values + (row << 3), load<u64>(spans + (code << 3)));
    store<u8>(nulls + row, u8(code == 0));
  }
}

/** Reads the values of a table with one column, by row number. Any other number yields NULL. */
export function readLookupValues(table: LookupTable, numbers: Vector, out: Vector, rows: u32): void {
  const type = load<u32>(table.types);
  for (let row: u32 = 0; row < rows; row++) {
    const number = u64(i64At(numbers, row));
    const isFound = u32(isNull(numbers, row) == 0) & u32(number < u64(table.rowCount));
    // Without a branch, the cache misses of several rows overlap.
    const index = u32(number) * isFound;
    const value = i64(cellOf(table, index, 0)) * i64(isFound);
    setNull(out, row, (load<u8>(table.nulls + index) & isFound) | (isFound ^ 1));
    if (type == BOOL) setBool(out, row, u32(value));
    // The inverse of `orderDoubles`.
    else setI64(out, row, type == DOUBLE ? value ^ ((value >> 63) & i64.MAX_VALUE) : value);
  }
}
