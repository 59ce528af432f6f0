/**
 * Memos of what keys gave before, by the value of a column and the number of the columns before it. They spare composing and
 * hashing keys of many columns. A value is what lies in the column: for strings an address, so that equal strings have to lie
 * at one place. An entry is {u64 value, u32 before, u32 found}; where `found` is 0 there is none. Two entries share a place, and
 * the older one makes room: what a memo has forgotten is only found again.
 */

import { Vector } from "./vector";

const ENTRY_BYTES: usize = 16;
/** As in the host's key-memo.ts. */
const SET_BITS: u64 = 11;
const NULL_BIT: u32 = 0x80000000;

@unmanaged
class KeyMemo {
  entries: usize;
  /** What the next new pair is numbered; below {@link NULL_BIT}. */
  next: u32;
}

@inline
function setOf(memo: KeyMemo, value: u64, prefix: u32): usize {
  const mixed = (value ^ rotl(u64(prefix), 41)) * 0x9e3779b97f4a7c15;
  return memo.entries + usize(mixed >> (64 - SET_BITS)) * (2 * ENTRY_BYTES);
}

/** The value of a row as a memo sees it. Loops over all rows of a batch have this and {@link priorAt} in one, with one look at NULL. */
@inline
function valueAt(column: Vector, row: usize): u64 {
  const missing = load<u8>(column.nulls + row * column.nullStride);
  return select<u64>(0, load<u64>(column.values + row * column.stride), missing != 0);
}

/** The number of the columns before, with a bit for NULL. */
@inline
function priorAt(prefix: usize, column: Vector, row: usize): u32 {
  const missing = u32(load<u8>(column.nulls + row * column.nullStride));
  return (prefix != 0 ? load<u32>(prefix + (row << 2)) : 0) | (missing << 31);
}

/** What was found for the pair, or 0. */
@inline
function lookUp(set: usize, value: u64, prefix: u32): u32 {
  if (((load<u64>(set) ^ value) | u64(load<u32>(set, 8) ^ prefix)) == 0) return load<u32>(set, 12);
  if (load<u64>(set, 16) == value && load<u32>(set, 24) == prefix) return load<u32>(set, 28);
  return 0;
}

@inline
function insert(set: usize, value: u64, prefix: u32, found: u32): void {
  v128.store(set, v128.load(set), ENTRY_BYTES);
  store<u64>(set, value);
  store<u32>(set, prefix, 8);
  store<u32>(set, found, 12);
}

/**
 * Numbers the pairs of selected rows: equal numbers are equal pairs, while one pair may have several numbers. `before` and
 * `out` hold u32 by row; `before` is 0 for the first column.
 */
export function assignKeyIds(
  memo: KeyMemo,
  prefix: usize,
  column: Vector,
  selection: usize,
  count: u32,
  out: usize,
): void {
  const values = column.values;
  const stride = column.stride;
  const nulls = column.nulls;
  const nullStride = column.nullStride;
  for (let at: usize = 0; at < usize(count); at++) {
    const row = usize(load<u32>(selection + (at << 2)));
    const missing = u32(load<u8>(nulls + row * nullStride));
    const value = load<u64>(values + row * stride) & (u64(missing) - 1);
    const prior = (prefix != 0 ? load<u32>(prefix + (row << 2)) : 0) | (missing << 31);
    const set = setOf(memo, value, prior);
    let found = lookUp(set, value, prior);
    if (found == 0) {
      found = memo.next++;
      insert(set, value, prior, found);
    }
    store<u32>(out + (row << 2), found);
  }
}

/**
 * Finds the rows of the pairs' groups, by position in the selection. Lists the rows that it does not know, and their positions;
 * returns how many.
 */
export function probeKeyMemo(
  memo: KeyMemo,
  prefix: usize,
  column: Vector,
  selection: usize,
  count: u32,
  groups: usize,
  missedRows: usize,
  missedIndexes: usize,
): u32 {
  const values = column.values;
  const stride = column.stride;
  const nulls = column.nulls;
  const nullStride = column.nullStride;
  for (let at: usize = 0; at < usize(count); at++) {
    const row = usize(load<u32>(selection + (at << 2)));
    const missing = u32(load<u8>(nulls + row * nullStride));
    const value = load<u64>(values + row * stride) & (u64(missing) - 1);
    const prior = (prefix != 0 ? load<u32>(prefix + (row << 2)) : 0) | (missing << 31);
    const set = setOf(memo, value, prior);
    // The newer entry alone, and no branch: rows do not wait for each other's places to come from memory.
    const differences = (load<u64>(set) ^ value) | u64(load<u32>(set, 8) ^ prior);
    store<u32>(groups + (at << 2), load<u32>(set, 12) & (0 - u32(differences == 0)));
  }
  const missed = listMissed(groups, selection, count, missedRows, missedIndexes);
  return reprobeMissed(memo, prefix, column, groups, missedRows, missedIndexes, 0, missed);
}

/** Lists the selected rows whose group is 0, and their positions; returns how many. */
export function listMissed(groups: usize, selection: usize, count: u32, missedRows: usize, missedIndexes: usize): u32 {
  let missed: u32 = 0;
  for (let first: u32 = 0; first < count; first += 32) {
    let bits: u32 = 0;
    for (let at: u32 = 0; at < 32; at += 4) {
      bits |= i32x4.bitmask(i32x4.eq(v128.load(groups + ((first + at) << 2)), i32x4.splat(0))) << at;
    }
    for (; bits != 0; bits &= bits - 1) {
      const at = first + ctz(bits);
      if (at >= count) break;
      store<u32>(missedRows + (missed << 2), load<u32>(selection + (at << 2)));
      store<u32>(missedIndexes + (missed << 2), at);
      missed++;
    }
  }
  return missed;
}

/**
 * Looks for the missed rows from `from` on again, since the rows before them may have had the same keys. Lists those that are
 * still unknown at the front; returns how many.
 */
export function reprobeMissed(
  memo: KeyMemo,
  prefix: usize,
  column: Vector,
  groups: usize,
  missedRows: usize,
  missedIndexes: usize,
  from: u32,
  count: u32,
): u32 {
  let missed: usize = 0;
  for (let at = usize(from); at < usize(count); at++) {
    const row = load<u32>(missedRows + (at << 2));
    const index = load<u32>(missedIndexes + (at << 2));
    const value = valueAt(column, usize(row));
    const prior = priorAt(prefix, column, usize(row));
    const found = lookUp(setOf(memo, value, prior), value, prior);
    store<u32>(groups + (usize(index) << 2), found);
    store<u32>(missedRows + missed, row);
    store<u32>(missedIndexes + missed, index);
    missed += usize(found == 0) << 2;
  }
  return u32(missed >> 2);
}

/** Copies the groups of selected rows, which lie by position, to u32 by row. */
export function scatterGroups(selection: usize, groups: usize, count: u32, out: usize): void {
  for (let at: usize = 0; at < usize(count); at++) {
    const row = usize(load<u32>(selection + (at << 2)));
    store<u32>(out + (row << 2), load<u32>(groups + (at << 2)));
  }
}

/** Copies them back for some of the rows. */
export function gatherGroups(byRow: usize, selection: usize, count: u32, groups: usize): void {
  for (let at: usize = 0; at < usize(count); at++) {
    const row = usize(load<u32>(selection + (at << 2)));
    store<u32>(groups + (at << 2), load<u32>(byRow + (row << 2)));
  }
}

/** What tells pairs of strings apart that lie in dictionaries, where NULL has a place too: both addresses. */
export function pairStrings(first: Vector, second: Vector, out: Vector, rows: u32): void {
  for (let row: usize = 0; row < usize(rows); row++) {
    const left = load<u32>(first.values + row * first.stride);
    const right = load<u32>(second.values + row * second.stride);
    store<u64>(out.values + (row << 3), u64(left) | (u64(right) << 32));
    store<u8>(out.nulls + row, 0);
  }
}

/** Takes in the `count` missed groups, whose rows lie at `found` by now, and adds them to `groups`. */
export function fillKeyMemo(
  memo: KeyMemo,
  prefix: usize,
  column: Vector,
  groups: usize,
  missedRows: usize,
  missedIndexes: usize,
  found: usize,
  count: u32,
): void {
  for (let at: usize = 0; at < usize(count); at++) {
    const row = usize(load<u32>(missedRows + (at << 2)));
    const value = valueAt(column, row);
    const prior = priorAt(prefix, column, row);
    const group = load<u32>(found + (at << 2));
    store<u32>(groups + (usize(load<u32>(missedIndexes + (at << 2))) << 2), group);
    const set = setOf(memo, value, prior);
    if (lookUp(set, value, prior) == 0) insert(set, value, prior, group);
  }
}
