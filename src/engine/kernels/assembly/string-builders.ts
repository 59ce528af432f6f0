/** Kernels that format integers, and that find and replace substrings. */

import { copyBytes } from "./bytes";
import { findBytes } from "./strings";
import { copyNulls, i64At, isNull, setI64, setNull, spanAddress, spanLength, spanOf, Vector } from "./vector";
import { writeInteger } from "./write-values";

/** Formats integers in decimal. `target` must hold 20 bytes per row. */
export function writeIntegers(integers: Vector, target: usize, out: Vector, rows: u32): void {
  copyNulls(integers, out, rows);
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    const start = top;
    top = writeInteger(start, i64At(integers, row));
    setI64(out, row, spanOf(start, u32(top - start)));
  }
}

/** Counts the non-overlapping occurrences of a nonempty substring in all rows. */
export function countOccurrences(text: Vector, search: usize, length: u32, rows: u32): u64 {
  let total: u64 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    if (isNull(text, row) != 0) continue;
    const span = u64(i64At(text, row));
    const end = spanAddress(span) + spanLength(span);
    for (let at = findBytes(spanAddress(span), end, search, length); at != 0; at = findBytes(at + length, end, search, length)) {
      total++;
    }
  }
  return total;
}

/** Replaces every occurrence of a nonempty substring. Strings without an occurrence are not copied to `target`. */
export function replaceOccurrences(
  text: Vector,
  search: usize,
  length: u32,
  replacement: usize,
  replacementLength: u32,
  target: usize,
  out: Vector,
  rows: u32,
): void {
  copyNulls(text, out, rows);
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    const span = u64(i64At(text, row));
    setI64(out, row, span);
    if (isNull(text, row) != 0) continue;
    let from = spanAddress(span);
    const end = from + spanLength(span);
    let found = findBytes(from, end, search, length);
    if (found == 0) continue;
    const start = top;
    for (; found != 0; found = findBytes(from, end, search, length)) {
      copyBytes(top, from, u32(found - from));
      top += found - from;
      copyBytes(top, replacement, replacementLength);
      top += replacementLength;
      from = found + length;
    }
    copyBytes(top, from, u32(end - from));
    top += end - from;
    setI64(out, row, spanOf(start, u32(top - start)));
  }
}

/** Writes the 1-based code point position of a substring, or 0 if it does not occur. */
export function locateStrings(text: Vector, search: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(text, row) | isNull(search, row);
    let position: i64 = 0;
    if (missing == 0) {
      const span = u64(i64At(text, row));
      const needle = u64(i64At(search, row));
      const start = spanAddress(span);
      const found = spanLength(needle) == 0 ? start : findBytes(start, start + spanLength(span), spanAddress(needle), spanLength(needle));
      if (found != 0 || spanLength(needle) == 0) {
        position = 1;
        for (let at = start; at < found; at++) position += i64((load<u8>(at) & 0xc0) != 0x80);
      }
    }
    setI64(out, row, position);
    setNull(out, row, missing);
  }
}
