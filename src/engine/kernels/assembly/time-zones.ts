/** Time zone conversion. A zone is a list of {i64 start, i64 offset} in microseconds, sorted by start. */

import { copyNulls, i64At, setI64, Vector } from "./vector";

/** Converts UTC timestamps to local time. */
export function localTimes(times: Vector, zone: usize, count: u32, out: Vector, rows: u32): void {
  let at: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const time = i64At(times, row);
    // Consecutive rows are close in time, so the previous offset usually still applies.
    while (at > 0 && time < startAt(zone, at)) at--;
    while (at + 1 < count && time >= startAt(zone, at + 1)) at++;
    setI64(out, row, time + offsetAt(zone, at));
  }
  copyNulls(times, out, rows);
}

/**
 * Converts local times to UTC. An ambiguous time (clocks set back) resolves to the earlier instant. A nonexistent time
 * (clocks set forward) uses the offset before the transition.
 */
export function utcTimes(times: Vector, zone: usize, count: u32, out: Vector, rows: u32): void {
  let at: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const time = i64At(times, row);
    at = periodOf(time, zone, count, at);
    setI64(out, row, utcTime(time, zone, at));
  }
  copyNulls(times, out, rows);
}

/** Returns the index of the offset for a local time. The search starts at index `from`. */
@inline
export function periodOf(time: i64, zone: usize, count: u32, from: u32): u32 {
  let at = from;
  while (at > 0 && time - offsetAt(zone, at - 1) < startAt(zone, at)) at--;
  while (at + 1 < count && time - offsetAt(zone, at) >= startAt(zone, at + 1)) at++;
  return at;
}

/** Whether a local time occurs again in the period after its own. */
@inline
export function isRepeated(time: i64, zone: usize, count: u32, period: u32): bool {
  return period + 1 < count && time - offsetAt(zone, period + 1) >= startAt(zone, period + 1);
}

@inline
export function utcTime(time: i64, zone: usize, period: u32): i64 {
  const isInGap = period > 0 && time - offsetAt(zone, period) < startAt(zone, period);
  return time - offsetAt(zone, isInGap ? period - 1 : period);
}

@inline
function startAt(zone: usize, at: u32): i64 {
  return load<i64>(zone + (at << 4));
}

@inline
function offsetAt(zone: usize, at: u32): i64 {
  return load<i64>(zone + (at << 4), 8);
}
