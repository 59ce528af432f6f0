/** String functions that do not use patterns. Case conversion covers only ASCII letters. */

import { copyBytes, equalBytes } from "./bytes";
import { i64At, isNull, setBool, setI64, setNull, setSpan, spanAddress, spanLength, Vector } from "./vector";

const STARTS: u32 = 0;
const ENDS: u32 = 1;

/** Tests whether each string starts with, ends with or contains another (`mode` 0, 1 or 2). */
export function findStrings(mode: u32, text: Vector, search: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(text, row) | isNull(search, row);
    let found: u32 = 0;
    if (missing == 0) {
      const span = u64(i64At(text, row));
      const needle = u64(i64At(search, row));
      const length = spanLength(needle);
      if (length <= spanLength(span)) {
        const start = spanAddress(span);
        const last = start + spanLength(span) - length;
        if (mode == STARTS) found = u32(equalBytes(start, spanAddress(needle), length));
        else if (mode == ENDS) found = u32(equalBytes(last, spanAddress(needle), length));
        else found = u32(length == 0 || findBytes(start, last + length, spanAddress(needle), length) != 0);
      }
    }
    setBool(out, row, found);
    setNull(out, row, missing);
  }
}

/**
 * Returns the address of the first occurrence in [start, end), or 0. Candidates are filtered by the needle's first and
 * last bytes.
 */
export function findBytes(start: usize, end: usize, needle: usize, length: u32): usize {
  if (end - start < length) return 0;
  if (length == 0) return start;
  const first = i8x16.splat(load<i8>(needle));
  const last = i8x16.splat(load<i8>(needle + length - 1));
  const stop = end - length + 1;
  let at = start;
  while (at < stop) {
    const lastAt = at + length - 1;
    const low = v128.and(i8x16.eq(v128.load(at), first), i8x16.eq(v128.load(lastAt), last));
    const high = v128.and(i8x16.eq(v128.load(at, 16), first), i8x16.eq(v128.load(lastAt, 16), last));
    let hits = u32(i8x16.bitmask(low)) | (u32(i8x16.bitmask(high)) << 16);
    while (hits != 0) {
      const match = at + ctz(hits);
      if (match >= stop) return 0;
      if (equalBytes(match, needle, length)) return match;
      hits &= hits - 1;
    }
    at += 32;
  }
  return 0;
}

/** Computes the length in code points by counting non-continuation bytes. */
export function measureStrings(text: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(text, row);
    const span = missing != 0 ? 0 : u64(i64At(text, row));
    const end = spanAddress(span) + spanLength(span);
    let points: i64 = 0;
    for (let at = spanAddress(span); at < end; at++) points += i64((load<u8>(at) & 0xc0) != 0x80);
    setI64(out, row, points);
    setNull(out, row, missing);
  }
}

/** Returns the total length of a column's strings, which is the buffer size that {@link foldCase} needs. */
export function stringBytes(text: Vector, rows: u32): u64 {
  let total: u64 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    if (isNull(text, row) == 0) total += spanLength(u64(i64At(text, row)));
  }
  return total;
}

/** Copies the strings to `target`, flipping the case of the 26 letters that start at `firstLetter` (`A` or `a`). */
export function foldCase(text: Vector, firstLetter: u32, target: usize, out: Vector, rows: u32): void {
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(text, row);
    const span = missing != 0 ? 0 : u64(i64At(text, row));
    const start = top;
    const end = spanAddress(span) + spanLength(span);
    for (let at = spanAddress(span); at < end; at++) {
      const byte = u32(load<u8>(at));
      store<u8>(top, byte - firstLetter < 26 ? byte ^ 0x20 : byte);
      top++;
    }
    setSpan(out, row, start, top, missing);
  }
}

/** Like {@link foldCase}, but live strings with other than ASCII are NULL in `out` and go to `rest`. Returns their count. */
export function foldAsciiCase(text: Vector, live: usize, firstLetter: u32, target: usize, out: Vector, rest: Vector, rows: u32): u32 {
  let top = target;
  let restCount: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(text, row);
    const span = missing != 0 ? 0 : u64(i64At(text, row));
    const start = top;
    const end = spanAddress(span) + spanLength(span);
    let seen: u32 = 0;
    for (let at = spanAddress(span); at < end; at++) {
      const byte = u32(load<u8>(at));
      seen |= byte;
      store<u8>(top, byte - firstLetter < 26 ? byte ^ 0x20 : byte);
      top++;
    }
    const isRest = u32(seen >= 0x80 && load<u8>(live + row) != 0);
    setSpan(out, row, start, top, missing | isRest);
    setI64(rest, row, i64(span));
    setNull(rest, row, isRest ^ 1);
    restCount += isRest;
  }
  return restCount;
}

/** Maps statuses 100 to 599 to `1xx` through `5xx`, and others to NULL. `names` holds the five spans. */
export function classifyStatus(status: Vector, names: usize, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const hundreds = i64At(status, row) / 100;
    const missing = isNull(status, row) | u32(hundreds < 1 || hundreds > 5);
    setI64(out, row, missing != 0 ? 0 : load<i64>(names + (usize(hundreds - 1) << 3)));
    setNull(out, row, missing);
  }
}

/** Concatenates two string columns into `target`, which must hold the {@link stringBytes} of both. */
export function joinStrings(left: Vector, right: Vector, target: usize, out: Vector, rows: u32): void {
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(left, row) | isNull(right, row);
    const start = top;
    if (missing == 0) {
      const first = u64(i64At(left, row));
      const second = u64(i64At(right, row));
      copyBytes(top, spanAddress(first), spanLength(first));
      top += spanLength(first);
      copyBytes(top, spanAddress(second), spanLength(second));
      top += spanLength(second);
    }
    setSpan(out, row, start, top, missing);
  }
}
