/**
 * Dictionaries of strings: each distinct one lies once in the key of a row of a group table, its entry. The accumulators hold what
 * was computed of it. A result has a byte of flags, and 8 bytes more unless it is a bool. Offsets count from the accumulators.
 */

import { ROW_HEADER_BYTES } from "./group-table";
import { listMissed } from "./key-memo";
import { boolAt, i64At, isNull, nullsAt, spanOf, Vector } from "./vector";

/** Flags of a result. A result without flags is NULL. */
const IS_PRESENT: u8 = 1;
const IS_TRUE: u8 = 2;

/** Lists the entries, each once, whose byte at `offset` is 0, and makes it 1; returns how many. */
export function listNewStrings(entries: usize, count: u32, offset: u32, list: usize): u32 {
  const flag = ROW_HEADER_BYTES + offset;
  let listed: usize = 0;
  for (let at: usize = 0; at < usize(count); at++) {
    const entry = load<u32>(entries + (at << 2));
    const isNew = load<u8>(usize(entry) + flag) == 0;
    store<u8>(usize(entry) + flag, 1);
    store<u32>(list + listed, entry);
    listed += usize(isNew) << 2;
  }
  return u32(listed >> 2);
}

/** Writes one entry for each of `rows` rows, and for up to three more. */
export function repeatEntry(entry: u32, entries: usize, rows: u32): void {
  for (let row: u32 = 0; row < rows; row += 4) v128.store(entries + (row << 2), i32x4.splat(entry));
}

/** Whether the first `rows` rows are NULL. */
export function areAllNull(column: Vector, rows: u32): bool {
  for (let row: u32 = 0; row < rows; row += 16) {
    const present = i8x16.bitmask(i8x16.eq(nullsAt(column, row), i8x16.splat(0)));
    if (present != 0) return row + ctz(present) >= rows;
  }
  return true;
}

/** Copies the places of the entries' keys to a column of strings. */
export function loadEntryStrings(entries: usize, accumulatorBytes: u32, out: Vector, rows: u32): void {
  const key = ROW_HEADER_BYTES + accumulatorBytes;
  const values = out.values;
  const nulls = out.nulls;
  for (let row: usize = 0; row < usize(rows); row++) {
    const entry = usize(load<u32>(entries + (row << 2)));
    store<u64>(values + (row << 3), spanOf(entry + key, load<u32>(entry, 8)));
    store<u8>(nulls + row, load<u8>(entry, 12));
  }
}

/** Copies a result of the entries to an 8-byte column. */
export function loadWideResults(entries: usize, flagsOffset: u32, valueOffset: u32, out: Vector, rows: u32): void {
  const values = out.values;
  const nulls = out.nulls;
  for (let row: usize = 0; row < usize(rows); row++) {
    const entry = usize(load<u32>(entries + (row << 2)));
    store<u64>(values + (row << 3), load<u64>(entry + valueOffset, ROW_HEADER_BYTES));
    store<u8>(nulls + row, load<u8>(entry + flagsOffset, ROW_HEADER_BYTES) ^ IS_PRESENT);
  }
}

/** Copies a result of the entries to a column of bools. */
export function loadBoolResults(entries: usize, flagsOffset: u32, out: Vector, rows: u32): void {
  const values = out.values;
  for (let row: usize = 0; row < usize(rows); row++) {
    store<u8>(values + row, load<u8>(usize(load<u32>(entries + (row << 2))) + flagsOffset, ROW_HEADER_BYTES));
  }
  for (let row: usize = 0; row < usize(rows); row += 16) {
    const flags = v128.load(values + row);
    v128.store(values + row, i8x16.shr_u(flags, 1));
    v128.store(out.nulls + row, v128.andnot(i8x16.splat(IS_PRESENT), flags));
  }
}

/**
 * Finds the rows of groups that follow from a string alone, by position in the selection: {u32 group, u32 age}, `offset` bytes
 * into the accumulators of the rows' entries. Those of another age are void. Lists the rows that have none, and their positions;
 * returns how many.
 */
export function loadCachedGroups(
  entries: usize,
  offset: u32,
  generation: u32,
  selection: usize,
  count: u32,
  groups: usize,
  missedRows: usize,
  missedIndexes: usize,
): u32 {
  const slot = ROW_HEADER_BYTES + offset;
  for (let at: usize = 0; at < usize(count); at++) {
    const row = usize(load<u32>(selection + (at << 2)));
    const cached = load<u64>(usize(load<u32>(entries + (row << 2))) + slot);
    store<u32>(groups + (at << 2), u32(cached) & (0 - u32(u32(cached >> 32) == generation)));
  }
  return listMissed(groups, selection, count, missedRows, missedIndexes);
}

/**
 * Lists the selected rows whose string came with another one or in another group when it was last seen, and their positions;
 * returns how many. From then on they count as seen. What was seen last is {u32 other, u32 group, u32 age, u32 unused},
 * `offset` bytes into the accumulators of the rows' entries. `others` has strings that lie in a dictionary, `groups` a u32 by row.
 */
export function listNewPairs(
  entries: usize,
  offset: u32,
  generation: u32,
  others: Vector,
  groups: usize,
  selection: usize,
  count: u32,
  missedRows: usize,
  missedIndexes: usize,
): u32 {
  const slot = ROW_HEADER_BYTES + offset;
  let missed: usize = 0;
  for (let at: usize = 0; at < usize(count); at++) {
    const row = usize(load<u32>(selection + (at << 2)));
    const seen = usize(load<u32>(entries + (row << 2))) + slot;
    const pair = u64(load<u32>(others.values + row * others.stride)) | (u64(load<u32>(groups + (row << 2))) << 32);
    const isNew = load<u64>(seen) != pair || load<u32>(seen, 8) != generation;
    store<u64>(seen, pair);
    store<u32>(seen, generation, 8);
    store<u32>(missedRows + missed, u32(row));
    store<u32>(missedIndexes + missed, u32(at));
    missed += usize(isNew) << 2;
  }
  return u32(missed >> 2);
}

/** Keeps the groups of missed rows, which lie at `found` by now, and adds them to `groups`. */
export function storeCachedGroups(
  entries: usize,
  offset: u32,
  generation: u32,
  groups: usize,
  missedRows: usize,
  missedIndexes: usize,
  found: usize,
  count: u32,
): void {
  for (let at: usize = 0; at < usize(count); at++) {
    const row = usize(load<u32>(missedRows + (at << 2)));
    const group = load<u32>(found + (at << 2));
    store<u64>(usize(load<u32>(entries + (row << 2))) + ROW_HEADER_BYTES + offset, u64(group) | (u64(generation) << 32));
    store<u32>(groups + (usize(load<u32>(missedIndexes + (at << 2))) << 2), group);
  }
}

/** Keeps the first `count` values of an 8-byte column as a result of the entries. */
export function storeWideResults(entries: usize, flagsOffset: u32, valueOffset: u32, column: Vector, count: u32): void {
  for (let at: u32 = 0; at < count; at++) {
    const results = usize(load<u32>(entries + (at << 2))) + ROW_HEADER_BYTES;
    const missing = isNull(column, at);
    store<i64>(results + valueOffset, i64At(column, at) & (i64(missing) - 1));
    store<u8>(results + flagsOffset, missing ^ IS_PRESENT);
  }
}

/** Keeps the first `count` values of a column of bools as a result of the entries. */
export function storeBoolResults(entries: usize, flagsOffset: u32, column: Vector, count: u32): void {
  for (let at: u32 = 0; at < count; at++) {
    const results = usize(load<u32>(entries + (at << 2))) + ROW_HEADER_BYTES;
    store<u8>(results + flagsOffset, (IS_PRESENT | (boolAt(column, at) * IS_TRUE)) & (isNull(column, at) - 1));
  }
}
