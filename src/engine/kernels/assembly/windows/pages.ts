/**
 * The sorted rows of a window stage, as columns in pages of PAGE_ROWS rows. A table has the address of each page, or 0 if the
 * host must load it first. The host may then evict any page but the three that it loaded last.
 *
 * A page starts with the address of its strings, to which their spans are relative. One byte of flags per row follows at
 * FLAGS_AT, and then the values and the null flags of each column. windows/row-pages.ts is the host.
 */

import { compareBytes, copyBytes, equalKeys } from "../bytes";
import { spanAddress, spanLength, spanOf } from "../vector";

/** Returns the address of a page, after reading it from the sorted rows or from disk. */
@external("env", "loadPage")
declare function loadPage(index: u32): usize;

/** Returns memory for a function's state. The host throws if that exceeds the memory limit. */
@external("env", "allocateState")
export declare function allocateState(bytes: f64): usize;

/** Ignores the address 0. */
@external("env", "releaseState")
export declare function releaseState(address: usize): void;

const PAGE_SHIFT: u32 = 10;
/** @shared */
const PAGE_ROWS: u32 = 1 << PAGE_SHIFT;
/** @shared PAGE_FLAGS_AT */
const FLAGS_AT: usize = 64;

/** The flags of a row that differs from the previous one in the window's order, or also in its partition. */
export const STARTS_PEERS: u32 = 1;
export const STARTS_PARTITION: u32 = 2;

/** As in `OUTPUT_TYPE` of layout.ts. */
export const STRING: u32 = 0;
export const BOOL: u32 = 3;
export const DOUBLE: u32 = 4;

/** In a list of row numbers, NULL. */
export const NO_ROW: u32 = 0xffffffff;
/** In a list of row numbers, marks a row whose value comes from the column of defaults. */
export const DEFAULT_OF_ROW: u32 = 0x80000000;

@unmanaged
export class PagedColumn {
  /** The table of pages. */
  pages: usize;
  /** Where the values start in a page. */
  offset: usize;
  type: u32;
}

@inline
function pageOf(pages: usize, row: u32): usize {
  const page = usize(load<u32>(pages + (usize(row >> PAGE_SHIFT) << 2)));
  return page != 0 ? page : loadPage(row >> PAGE_SHIFT);
}

@inline
export function flagsAt(pages: usize, row: u32): u32 {
  return load<u8>(pageOf(pages, row) + (row & (PAGE_ROWS - 1)), FLAGS_AT);
}

/** Returns the first row in [from, end) that has the flag, or `end` if there is none. Returns `from` if the range is empty. */
@inline
export function findFlag(pages: usize, flag: u32, from: u32, end: u32): u32 {
  let row = from;
  while (row < end) {
    const index = row & (PAGE_ROWS - 1);
    const flags = v128.and(v128.load(pageOf(pages, row) + index, FLAGS_AT), i8x16.splat(i8(flag)));
    const count = min(min<u32>(16, PAGE_ROWS - index), end - row);
    const skipped = ctz(u32(i8x16.bitmask(i8x16.ne(flags, i8x16.splat(0)))));
    if (skipped < count) return row + skipped;
    row += count;
  }
  return row;
}

@inline
export function isNullAt(column: PagedColumn, row: u32): bool {
  return load<u8>(pageOf(column.pages, row) + column.offset + (row & (PAGE_ROWS - 1)), PAGE_ROWS << 3) != 0;
}

/** Returns an integer, a boolean, the bits of a double, or a relative span. */
@inline
export function bitsAt(column: PagedColumn, row: u32): i64 {
  const values = pageOf(column.pages, row) + column.offset;
  const index = row & (PAGE_ROWS - 1);
  return column.type == BOOL ? i64(load<u8>(values + index)) : load<i64>(values + (index << 3));
}

/** Returns the span of a string that is not NULL. */
@inline
export function textAt(column: PagedColumn, row: u32): u64 {
  const page = pageOf(column.pages, row);
  return load<u64>(page + column.offset + ((row & (PAGE_ROWS - 1)) << 3)) + u64(load<u32>(page));
}

/** Maps a double to an integer of the same order, as `orderDoubles` does. */
@inline
export function orderedDouble(value: f64): i64 {
  const bits = value != value ? 0x7ff8000000000000 : reinterpret<i64>(value + 0.0);
  return bits ^ ((bits >> 63) & i64.MAX_VALUE);
}

/** Returns an integer that sorts like a value of any type but string. */
@inline
export function orderedAt(column: PagedColumn, row: u32): i64 {
  const bits = bitsAt(column, row);
  return column.type == DOUBLE ? orderedDouble(reinterpret<f64>(bits)) : bits;
}

/** The inverse of {@link orderedAt}. */
@inline
export function bitsOfOrdered(column: PagedColumn, ordered: i64): i64 {
  return column.type == DOUBLE ? ordered ^ ((ordered >> 63) & i64.MAX_VALUE) : ordered;
}

/** Compares the strings of two rows, which are not NULL. */
export function compareTextsAt(column: PagedColumn, left: u32, right: u32): i32 {
  // Loading one page may evict the other, but only if that was not loaded just now.
  pageOf(column.pages, left);
  pageOf(column.pages, right);
  const first = textAt(column, left);
  const second = textAt(column, right);
  return compareBytes(spanAddress(first), spanLength(first), spanAddress(second), spanLength(second));
}

@inline
function differsFromPrevious(column: PagedColumn, row: u32): bool {
  const isNull = isNullAt(column, row);
  if (isNull != isNullAt(column, row - 1)) return true;
  if (isNull) return false;
  if (column.type != STRING) return orderedAt(column, row - 1) != orderedAt(column, row);
  // Both pages were loaded just now, so neither evicts the other.
  const previous = textAt(column, row - 1);
  const text = textAt(column, row);
  return spanLength(previous) != spanLength(text) || !equalKeys(spanAddress(previous), spanAddress(text), spanLength(text));
}

/** Sets `flags` for the rows of a new page at which a key changes. The keys of the partition must come first. */
export function markChanges(key: PagedColumn, flags: u32, from: u32, count: u32): void {
  const page = pageOf(key.pages, from);
  const marks = page + FLAGS_AT;
  const values = page + key.offset;
  const nulls = values + (PAGE_ROWS << 3);
  const isNumber = key.type != STRING && key.type != BOOL;
  for (let index: u32 = 0; index < count; index++) {
    if (load<u8>(marks + index) != 0) continue;
    const value = values + (index << 3);
    const hasSameBits = isNumber && index > 0 && load<u64>(value) == load<u64>(value - 8);
    if (hasSameBits && load<u8>(nulls + index) == load<u8>(nulls + index - 1)) continue;
    if (differsFromPrevious(key, from + index)) store<u8>(marks + index, flags);
  }
}

/** Returns the size of the strings that {@link gatherValues} would copy. */
export function gatheredTextBytes(column: PagedColumn, defaults: PagedColumn, rows: usize, count: u32): f64 {
  let total: u64 = 0;
  for (let index: u32 = 0; index < count; index++) {
    const entry = load<u32>(rows + (index << 2));
    const source = (entry & DEFAULT_OF_ROW) != 0 ? defaults : column;
    const row = entry & ~DEFAULT_OF_ROW;
    if (entry != NO_ROW && !isNullAt(source, row)) total += u64(spanLength(bitsAt(source, row)));
  }
  return f64(total);
}

/** Like `readKeys`, for a list of u32 row numbers. Returns the address after the last string. */
export function gatherValues(
  column: PagedColumn,
  defaults: PagedColumn,
  rows: usize,
  count: u32,
  values: usize,
  nulls: usize,
  texts: usize,
  base: usize,
): usize {
  let top = texts;
  for (let index: u32 = 0; index < count; index++) {
    const entry = load<u32>(rows + (index << 2));
    const source = (entry & DEFAULT_OF_ROW) != 0 ? defaults : column;
    const row = entry & ~DEFAULT_OF_ROW;
    const isNull = entry == NO_ROW || isNullAt(source, row);
    store<u8>(nulls + index, u8(isNull));
    if (column.type == STRING) {
      const text = isNull ? 0 : textAt(source, row);
      store<u64>(values + (index << 3), spanOf(base + (top - texts), spanLength(text)));
      copyBytes(top, spanAddress(text), spanLength(text));
      top += spanLength(text);
      continue;
    }
    const bits = isNull ? 0 : bitsAt(source, row);
    if (column.type == BOOL) store<u8>(values + index, u8(bits));
    else store<i64>(values + (index << 3), bits);
  }
  return top;
}
