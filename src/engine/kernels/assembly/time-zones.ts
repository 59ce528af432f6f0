/** Times in time zones. The offsets of a zone are {i64 start, i64 offset} by ascending start, in microseconds. */

import { copyNulls, i64At, setI64, Vector } from "./vector";

/** Adds to each moment the offset that holds then. */
export function localTimes(times: Vector, zone: usize, count: u32, out: Vector, rows: u32): void {
  let at: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const time = i64At(times, row);
    // Rows of a log are close in time: the last offset usually holds for the next one.
    while (at > 0 && time < startAt(zone, at)) at--;
    while (at + 1 < count && time >= startAt(zone, at + 1)) at++;
    setI64(out, row, time + offsetAt(zone, at));
  }
  copyNulls(times, out, rows);
}

/**
 * The moments of local times. Of two, as when clocks are put back, it is the first one; one that clocks pass over is read by the
 * offset before.
 */
export function utcTimes(times: Vector, zone: usize, count: u32, out: Vector, rows: u32): void {
  let at: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const time = i64At(times, row);
    while (at > 0 && time - offsetAt(zone, at - 1) < startAt(zone, at)) at--;
    while (at + 1 < count && time - offsetAt(zone, at) >= startAt(zone, at + 1)) at++;
    const isInGap = at > 0 && time - offsetAt(zone, at) < startAt(zone, at);
    setI64(out, row, time - offsetAt(zone, isInGap ? at - 1 : at));
  }
  copyNulls(times, out, rows);
}

@inline
function startAt(zone: usize, at: u32): i64 {
  return load<i64>(zone + (at << 4));
}

@inline
function offsetAt(zone: usize, at: u32): i64 {
  return load<i64>(zone + (at << 4), 8);
}
