/** Derives fields from other fields. */

import { copyBytes } from "./bytes";
import { ABSENT, ESCAPED, TEXT } from "./records";
import { f64At, i64At, isNull, setF64, setI64, setNull, setSpan, spanAddress, spanLength, spanOf, Vector } from "./vector";

/**
 * Splits strings at the last `delimiter` byte. Without a delimiter, the whole string goes to `after` if `wholeIsAfter`
 * is set and otherwise to `before`; the other output is NULL.
 */
export function splitLast(
  text: Vector,
  delimiter: u32,
  wholeIsAfter: u32,
  before: Vector,
  after: Vector,
  rows: u32,
): void {
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(text, row);
    const span = missing != 0 ? 0 : u64(i64At(text, row));
    const start = spanAddress(span);
    const end = start + spanLength(span);
    let cut = end;
    while (cut > start && load<u8>(cut - 1) != u8(delimiter)) cut--;
    const isFound = u32(cut > start);
    const beforeEnd = isFound != 0 ? cut - 1 : end;
    const afterStart = isFound != 0 ? cut : start;
    setSpan(before, row, start, beforeEnd, missing | ((1 - isFound) & wholeIsAfter));
    setSpan(after, row, afterStart, end, missing | ((1 - isFound) & (1 - wholeIsAfter)));
  }
}

/**
 * Looks up the severity and facility names of a syslog priority in two lists of spans. Priorities outside 0 to 191
 * yield NULL.
 */
export function splitPriority(
  priority: Vector,
  severities: usize,
  facilities: usize,
  severity: Vector,
  facility: Vector,
  rows: u32,
): void {
  for (let row: u32 = 0; row < rows; row++) {
    const span = isNull(priority, row) != 0 ? 0 : u64(i64At(priority, row));
    const length = spanLength(span);
    let value: u32 = length == 0 || length > 3 ? 1000 : 0;
    for (let index: u32 = 0; index < length && value < 1000; index++) {
      const digit = u32(load<u8>(spanAddress(span) + index)) - 0x30;
      value = digit > 9 ? 1000 : value * 10 + digit;
    }
    const missing = u32(value > 191);
    setI64(severity, row, missing != 0 ? 0 : load<i64>(severities + (usize(value & 7) << 3)));
    setI64(facility, row, missing != 0 ? 0 : load<i64>(facilities + (usize(value >> 3) << 3)));
    setNull(severity, row, missing);
    setNull(facility, row, missing);
  }
}

/** Writes the path, the separator of up to 8 bytes and the query to `target`. A path without a query is not copied. */
export function joinUrls(path: Vector, query: Vector, separator: u64, target: usize, out: Vector, rows: u32): void {
  const separatorBytes = usize((71 - clz(separator)) >> 3);
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(path, row);
    let span = u64(i64At(path, row));
    if (missing == 0 && isNull(query, row) == 0) {
      const tail = u64(i64At(query, row));
      const start = top;
      copyBytes(top, spanAddress(span), spanLength(span));
      top += spanLength(span);
      for (let index: usize = 0; index < separatorBytes; index++) store<u8>(top++, u8(separator >> (u64(index) << 3)));
      copyBytes(top, spanAddress(tail), spanLength(tail));
      top += spanLength(tail);
      span = spanOf(start, u32(top - start));
    }
    setI64(out, row, missing != 0 ? 0 : i64(span));
    setNull(out, row, missing);
  }
}

/**
 * Sums `count` columns of seconds, rounding to microseconds. `parts` holds the column addresses. The sum is NULL if any
 * part is NULL or negative.
 */
export function addDurations(parts: usize, count: u32, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    let seconds: f64 = 0;
    let missing: u32 = 0;
    for (let part: u32 = 0; part < count; part++) {
      const column = changetype<Vector>(usize(load<u32>(parts + (usize(part) << 2))));
      seconds += f64At(column, row);
      missing |= isNull(column, row) | u32(f64At(column, row) < 0);
    }
    const micros = Math.floor(seconds * 1e6 + 0.5);
    setF64(out, row, micros / 1e6);
    setNull(out, row, missing | u32(micros == Infinity));
  }
}

/**
 * Extracts the first string of each JSON array, and passes other strings through. Writes each token's kind (see
 * records.ts) to `kinds`. An array that does not start with a string yields ABSENT.
 */
export function firstOfArrays(text: Vector, out: Vector, kinds: usize, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(text, row);
    const span = missing != 0 ? 0 : u64(i64At(text, row));
    let start = spanAddress(span);
    let end = start + spanLength(span);
    let isPresent = missing == 0;
    let kind = TEXT;
    if (start < end && load<u8>(start) == 0x5b) {
      start++;
      while (start < end && load<u8>(start) == 0x20) start++;
      isPresent = start < end && load<u8>(start) == 0x22;
      start++;
      const limit = end;
      end = start;
      while (end < limit && load<u8>(end) != 0x22) {
        if (load<u8>(end) == 0x5c) {
          kind = ESCAPED;
          end++;
        }
        end++;
      }
      isPresent = isPresent && end < limit;
    }
    setI64(out, row, isPresent ? spanOf(start, u32(end - start)) : 0);
    store<u8>(kinds + row, u8(isPresent ? kind : ABSENT));
  }
}

/** Gives every string of a column a token kind (see records.ts). `ESCAPED` makes its conversion decode escapes, and `BARE` check the inferred type. */
export function markKind(text: Vector, kind: u32, kinds: usize, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) store<u8>(kinds + row, u8(isNull(text, row) != 0 ? ABSENT : kind));
}
