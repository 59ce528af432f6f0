/**
 * Accumulators for `first`, `last` and `any_value`. Each holds a value's location in the logs as {i64 time, u64 file,
 * u64 offset, u64 isSet}. Locations are ordered by time, then file, then offset.
 */

import { clearMemory } from "./bytes";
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
    const address = usize(load<u32>(groups + (at << 2))) + offset;
    keepLocation(address, timeAt(times, row), u64(i64At(files, row)), offsetAt(positions, row), isLast);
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

const LEADER_BITS = 11;
/** The rows that lead their groups in the current batch, as {u32 group, u32 row}. A collision evicts the previous group. */
const LEADERS = memory.data(8 << LEADER_BITS, 16);

/**
 * Lists in `out` the selected rows that may be the first or last of their groups, and returns their count. The others need
 * not be copied to a side table. A row whose value is NULL competes only with such rows, because `any_value` skips them.
 * Rows in which `present` is NULL are ignored. `groups` is indexed by position in the selection.
 */
export function selectContenders(groups: usize, selection: usize, count: u32, locations: usize, present: Vector, values: Vector, isLast: u32, out: usize): u32 {
  const times = changetype<Vector>(usize(load<u32>(locations)));
  const positions = changetype<Vector>(usize(load<u32>(locations, 8)));
  clearMemory(LEADERS, 8 << LEADER_BITS);
  let listed: u32 = 0;
  for (let step: u32 = 0; step < count; step++) {
    // Most logs are in order of time, so the winner comes first in this direction.
    const at = isLast != 0 ? count - 1 - step : step;
    const row = load<u32>(selection + (at << 2));
    if (isNull(present, row) != 0) continue;
    // The addresses of groups are even.
    const group = load<u32>(groups + (at << 2)) | isNull(values, row);
    const entry = LEADERS + (usize((group * 0x9e3779b1) >> (32 - LEADER_BITS)) << 3);
    if (load<u32>(entry) == group) {
      const leader = load<u32>(entry, 4);
      if (isLast != 0 ? isEarlier(times, positions, row, leader) : isEarlier(times, positions, leader, row)) continue;
    }
    store<u64>(entry, u64(group) | (u64(row) << 32));
    store<u32>(out + (listed++ << 2), row);
  }
  return listed;
}

/** Compares two rows of a batch, which are in the same file. */
@inline
function isEarlier(times: Vector, positions: Vector, row: u32, other: u32): bool {
  const time = timeAt(times, row);
  const otherTime = timeAt(times, other);
  return time != otherTime ? time < otherTime : offsetAt(positions, row) < offsetAt(positions, other);
}

@inline
function timeAt(times: Vector, row: u32): i64 {
  return isNull(times, row) != 0 ? i64.MIN_VALUE : i64At(times, row);
}

@inline
function offsetAt(positions: Vector, row: u32): u64 {
  return u64(i64At(positions, row)) & OFFSET_MASK;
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

/** Writes consecutive positions, starting with `first`, for the rows of a previous stage or of a columnar file. */
export function positionRows(first: i64, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) store<i64>(out.values + (usize(row) << 3), first + i64(row));
  memory.fill(out.nulls, 0, rows);
}
