/**
 * Updates and merges accumulators, one aggregate at a time. `groups` holds group row addresses, indexed by position in
 * the selection. `offset` locates the accumulator within a row. An all-zero accumulator is the identity of every
 * aggregate.
 *
 *   count       u64
 *   sum         i128; the high half is shifted left by one, and its low bit is set once a value was seen
 *   min, max    i64, then a u64 that is 1 once a value was seen
 */

import { i64At, isNull, Vector } from "./vector";

@inline
function accumulator(groups: usize, at: u32, offset: u32): usize {
  return usize(load<u32>(groups + (at << 2))) + offset;
}

@inline
function rowAt(selection: usize, at: u32): u32 {
  return load<u32>(selection + (at << 2));
}

export function countRows(groups: usize, count: u32, offset: u32): void {
  for (let at: u32 = 0; at < count; at++) {
    const address = accumulator(groups, at, offset);
    store<u64>(address, load<u64>(address) + 1);
  }
}

export function countValues(groups: usize, selection: usize, count: u32, column: Vector, offset: u32): void {
  const nulls = column.nulls;
  const nullStride = column.nullStride;
  for (let at: u32 = 0; at < count; at++) {
    const address = accumulator(groups, at, offset);
    store<u64>(address, load<u64>(address) + u64(1 - load<u8>(nulls + rowAt(selection, at) * nullStride)));
  }
}

export function sumValues(groups: usize, selection: usize, count: u32, column: Vector, offset: u32): void {
  const values = column.values;
  const stride = column.stride;
  const nulls = column.nulls;
  const nullStride = column.nullStride;
  for (let at: u32 = 0; at < count; at++) {
    const row = usize(rowAt(selection, at));
    addValue(accumulator(groups, at, offset), load<i64>(values + row * stride), load<u8>(nulls + row * nullStride));
  }
}

/** Fuses {@link countRows} and {@link sumValues}, which most plans use together. */
export function countAndSum(
  groups: usize,
  selection: usize,
  count: u32,
  column: Vector,
  countOffset: u32,
  sumOffset: u32,
): void {
  const values = column.values;
  const stride = column.stride;
  const nulls = column.nulls;
  const nullStride = column.nullStride;
  for (let at: u32 = 0; at < count; at++) {
    const row = usize(rowAt(selection, at));
    const group = usize(load<u32>(groups + (at << 2)));
    store<u64>(group + countOffset, load<u64>(group + countOffset) + 1);
    addValue(group + sumOffset, load<i64>(values + row * stride), load<u8>(nulls + row * nullStride));
  }
}

/** Adds NULL as 0 instead of branching, because the CPU cannot predict which rows are NULL. */
@inline
function addValue(address: usize, value: i64, missing: i64): void {
  const added = value & (missing - 1);
  addToSum(address, u64(added), (added >> 63) << 1, missing ^ 1);
}

@inline
function addToSum(address: usize, low: u64, shiftedHigh: i64, isSeen: i64): void {
  const before = load<u64>(address);
  const after = before + low;
  store<u64>(address, after);
  store<i64>(address, (load<i64>(address, 8) + shiftedHigh + i64(u64(after < before) << 1)) | isSeen, 8);
}

export function minValues(groups: usize, selection: usize, count: u32, column: Vector, offset: u32): void {
  for (let at: u32 = 0; at < count; at++) {
    const row = rowAt(selection, at);
    if (isNull(column, row) != 0) continue;
    updateMin(accumulator(groups, at, offset), i64At(column, row));
  }
}

export function maxValues(groups: usize, selection: usize, count: u32, column: Vector, offset: u32): void {
  for (let at: u32 = 0; at < count; at++) {
    const row = rowAt(selection, at);
    if (isNull(column, row) != 0) continue;
    updateMax(accumulator(groups, at, offset), i64At(column, row));
  }
}

@inline
function updateMin(address: usize, value: i64): void {
  if (load<u64>(address, 8) == 0 || value < load<i64>(address)) {
    store<i64>(address, value);
    store<u64>(address, 1, 8);
  }
}

@inline
function updateMax(address: usize, value: i64): void {
  if (load<u64>(address, 8) == 0 || value > load<i64>(address)) {
    store<i64>(address, value);
    store<u64>(address, 1, 8);
  }
}

export function mergeCounts(groups: usize, sources: usize, count: u32, offset: u32): void {
  for (let at: u32 = 0; at < count; at++) {
    const address = accumulator(groups, at, offset);
    store<u64>(address, load<u64>(address) + load<u64>(accumulator(sources, at, offset)));
  }
}

export function mergeSums(groups: usize, sources: usize, count: u32, offset: u32): void {
  for (let at: u32 = 0; at < count; at++) {
    const source = accumulator(sources, at, offset);
    const high = load<i64>(source, 8);
    addToSum(accumulator(groups, at, offset), load<u64>(source), high & ~1, high & 1);
  }
}

export function mergeMins(groups: usize, sources: usize, count: u32, offset: u32): void {
  for (let at: u32 = 0; at < count; at++) {
    const source = accumulator(sources, at, offset);
    if (load<u64>(source, 8) != 0) updateMin(accumulator(groups, at, offset), load<i64>(source));
  }
}

export function mergeMaxes(groups: usize, sources: usize, count: u32, offset: u32): void {
  for (let at: u32 = 0; at < count; at++) {
    const source = accumulator(sources, at, offset);
    if (load<u64>(source, 8) != 0) updateMax(accumulator(groups, at, offset), load<i64>(source));
  }
}
