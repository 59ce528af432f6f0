/** Finds rows in a constant table by their keys, and reads their values. functions/scalar/lookup.ts has the layout. */

import { equalBytes } from "./bytes";
import { hashOf } from "./hash";
import { i64At, isNull, setBool, setI64, setNull, spanAddress, spanLength, Vector } from "./vector";

const STRING: u32 = 0;
const BOOL: u32 = 3;
const DOUBLE: u32 = 4;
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
  /** Each slot holds a row number plus 1, or 0 if it is empty. Their count is a power of two. */
  slots: usize;
  slotCount: u32;
  /** Receives the sum of the prefetch loads, so that the compiler does not eliminate them. */
  touched: u32;
}

@inline
function isString(table: LookupTable, column: u32): bool {
  return load<u32>(table.types + (usize(column) << 2)) == STRING;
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
    store<u32>(table.slots + (usize(slot) << 2), row + 1);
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

/** Loads each row's slot, then its first candidate, then that row's string. The loads of a pass overlap their cache misses. */
function prefetchCandidates(table: LookupTable, slotNumbers: usize, rows: u32): void {
  const slots = table.slots;
  const cells = table.cells;
  const rowBytes = usize(table.columnCount) << 3;
  const end = slotNumbers + (usize(rows) << 3);
  const passes = isString(table, 0) ? 3 : 2;
  let touched: u32 = 0;
  for (let pass = 0; pass < passes; pass++) {
    for (let at = slotNumbers; at < end; at += 8) {
      let word = load<u32>(slots + (usize(load<u32>(at)) << 2));
      // An empty slot leads to the first cell.
      if (pass > 0) word = load<u32>(cells + usize(word - u32(word != 0)) * rowBytes);
      if (pass > 1) word = load<u8>(cells + word);
      touched += word;
    }
  }
  table.touched = touched;
}

/**
 * Writes the number of the table's row that has each live row's keys, or NULL. `keys` lists a vector of 8-byte values for
 * each column.
 */
export function findLookupRows(table: LookupTable, keys: usize, live: usize, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    let hash: u64 = 0;
    let missing = u32(load<u8>(live + row) == 0);
    for (let column: u32 = 0; column < table.columnCount; column++) {
      const key = keyAt(keys, column);
      missing |= isNull(key, row);
      if (missing == 0) hash = withKey(hash, table, column, u64(i64At(key, row)));
    }
    setI64(out, row, slotOf(table, hash));
    setNull(out, row, missing);
  }
  for (let row: u32 = 0; row < rows; row++) {
    if (row % PREFETCH_STEP == 0 && table.rowCount >= MIN_PREFETCHED_ROWS) {
      prefetchCandidates(table, out.values + (usize(row) << 3), min(PREFETCH_STEP, rows - row));
    }
    let slot = u32(i64At(out, row));
    let entry = isNull(out, row) != 0 ? 0 : load<u32>(table.slots + (usize(slot) << 2));
    while (entry != 0 && !hasKeys(table, entry - 1, keys, row)) {
      slot = (slot + 1) & (table.slotCount - 1);
      entry = load<u32>(table.slots + (usize(slot) << 2));
    }
    setI64(out, row, i64(entry) - 1);
    setNull(out, row, u32(entry == 0));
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
