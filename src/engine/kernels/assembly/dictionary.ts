/**
 * String dictionaries. Each distinct string is stored once, as the key of a group table row called its entry. The
 * entry's accumulators cache results computed from the string. A result has one byte of flags, plus 8 bytes unless it
 * is a boolean. Offsets are relative to the accumulators.
 */

import { ROW_HEADER_BYTES } from "./group-table";
import { boolAt, i64At, isNull, nullsAt, spanOf, Vector } from "./vector";

/** Result flags. A result with no flags set is NULL. */
const IS_PRESENT: u8 = 1;
const IS_TRUE: u8 = 2;

/** Lists each distinct entry whose byte at `offset` is 0, and sets that byte to 1. Returns the count. */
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

/** Writes the same entry for `rows` rows. May overwrite up to three more. */
export function repeatEntry(entry: u32, entries: usize, rows: u32): void {
  for (let row: u32 = 0; row < rows; row += 4) v128.store(entries + (row << 2), i32x4.splat(entry));
}

/** Whether the first `rows` rows are all NULL. */
export function areAllNull(column: Vector, rows: u32): bool {
  for (let row: u32 = 0; row < rows; row += 16) {
    const present = i8x16.bitmask(i8x16.eq(nullsAt(column, row), i8x16.splat(0)));
    if (present != 0) return row + ctz(present) >= rows;
  }
  return true;
}

/** Fills a string column with spans that point to the entries' keys. */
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

/** Copies a cached result of each entry to an 8-byte column. */
export function loadWideResults(entries: usize, flagsOffset: u32, valueOffset: u32, out: Vector, rows: u32): void {
  const values = out.values;
  const nulls = out.nulls;
  for (let row: usize = 0; row < usize(rows); row++) {
    const entry = usize(load<u32>(entries + (row << 2)));
    store<u64>(values + (row << 3), load<u64>(entry + valueOffset, ROW_HEADER_BYTES));
    store<u8>(nulls + row, load<u8>(entry + flagsOffset, ROW_HEADER_BYTES) ^ IS_PRESENT);
  }
}

/** Copies a cached result of each entry to a boolean column. */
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

/** Stores the first `count` values of an 8-byte column as a result of the entries. */
export function storeWideResults(entries: usize, flagsOffset: u32, valueOffset: u32, column: Vector, count: u32): void {
  for (let at: u32 = 0; at < count; at++) {
    const results = usize(load<u32>(entries + (at << 2))) + ROW_HEADER_BYTES;
    const missing = isNull(column, at);
    store<i64>(results + valueOffset, i64At(column, at) & (i64(missing) - 1));
    store<u8>(results + flagsOffset, missing ^ IS_PRESENT);
  }
}

/** Stores the first `count` values of a boolean column as a result of the entries. */
export function storeBoolResults(entries: usize, flagsOffset: u32, column: Vector, count: u32): void {
  for (let at: u32 = 0; at < count; at++) {
    const results = usize(load<u32>(entries + (at << 2))) + ROW_HEADER_BYTES;
    store<u8>(results + flagsOffset, (IS_PRESENT | (boolAt(column, at) * IS_TRUE)) & (isNull(column, at) - 1));
  }
}

/** Copies groups from an array indexed by position in the selection to one indexed by row. */
export function scatterGroups(selection: usize, groups: usize, count: u32, out: usize): void {
  for (let at: usize = 0; at < usize(count); at++) {
    const row = usize(load<u32>(selection + (at << 2)));
    store<u32>(out + (row << 2), load<u32>(groups + (at << 2)));
  }
}

/** The inverse of {@link scatterGroups}, for a selection of rows. */
export function gatherGroups(byRow: usize, selection: usize, count: u32, groups: usize): void {
  for (let at: usize = 0; at < usize(count); at++) {
    const row = usize(load<u32>(selection + (at << 2)));
    store<u32>(groups + (at << 2), load<u32>(byRow + (row << 2)));
  }
}
