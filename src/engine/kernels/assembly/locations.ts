/**
 * Accumulators for `first`, `last` and `any_value`. Each holds a value's location in the logs as {i64 time, u64 file,
 * u64 offset, u64 isSet}. Locations are ordered by time, then file, then offset.
 */

import { i64At, isNull, Vector } from "./vector";

/** Extracts the file offset from a position. The higher bits depend on which other files are in the job. */
const OFFSET_MASK: u64 = 0xfffffffffff;

export function updateFirstLocations(groups: usize, selection: usize, count: u32, locations: usize, offset: u32): void {
  updateLocations(groups, selection, count, locations, offset, 0);
}

export function updateLastLocations(groups: usize, selection: usize, count: u32, locations: usize, offset: u32): void {
  updateLocations(groups, selection, count, locations, offset, 1);
}

/** `locations` points to the addresses of three columns: time (NULL sorts first), file and line position. */
@inline
function updateLocations(groups: usize, selection: usize, count: u32, locations: usize, offset: u32, isLast: u32): void {
  const times = changetype<Vector>(usize(load<u32>(locations)));
  const files = changetype<Vector>(usize(load<u32>(locations, 4)));
  const positions = changetype<Vector>(usize(load<u32>(locations, 8)));
  for (let at: u32 = 0; at < count; at++) {
    const row = load<u32>(selection + (at << 2));
    const time = isNull(times, row) != 0 ? i64.MIN_VALUE : i64At(times, row);
    const address = usize(load<u32>(groups + (at << 2))) + offset;
    keepLocation(address, time, u64(i64At(files, row)), u64(i64At(positions, row)) & OFFSET_MASK, isLast);
  }
}

@inline
function keepLocation(address: usize, time: i64, file: u64, offset: u64, isLast: u32): void {
  if (load<u64>(address, 24) != 0) {
    const isBefore = precedes(time, file, offset, address);
    if (isLast != 0 ? isBefore : !isBefore) return;
  }
  store<i64>(address, time);
  store<u64>(address, file, 8);
  store<u64>(address, offset, 16);
  store<u64>(address, 1, 24);
}

function precedes(time: i64, file: u64, offset: u64, address: usize): bool {
  if (time != load<i64>(address)) return time < load<i64>(address);
  if (file != load<u64>(address, 8)) return file < load<u64>(address, 8);
  return offset < load<u64>(address, 16);
}

export function mergeFirstLocations(groups: usize, sources: usize, count: u32, offset: u32): void {
  mergeLocations(groups, sources, count, offset, 0);
}

export function mergeLastLocations(groups: usize, sources: usize, count: u32, offset: u32): void {
  mergeLocations(groups, sources, count, offset, 1);
}

@inline
function mergeLocations(groups: usize, sources: usize, count: u32, offset: u32, isLast: u32): void {
  for (let at: u32 = 0; at < count; at++) {
    const source = usize(load<u32>(sources + (at << 2))) + offset;
    if (load<u64>(source, 24) == 0) continue;
    const address = usize(load<u32>(groups + (at << 2))) + offset;
    keepLocation(address, load<i64>(source), load<u64>(source, 8), load<u64>(source, 16), isLast);
  }
}

/** Writes consecutive positions, starting with `first`, for the rows of a previous stage. */
export function positionRows(first: i64, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) store<i64>(out.values + (usize(row) << 3), first + i64(row));
  memory.fill(out.nulls, 0, rows);
}
