/**
 * Ignores lines that are not meant to be rows: empty lines, comments and headers. They fail without being counted, so
 * the unparsed count includes only lines that the user may care about. `out` has one byte per line, which is set to 1
 * for ignored lines. Pass 0 if it is not needed.
 */

import { equalBytes } from "./bytes";
import { FAILED, lowBytes, spanAddress, spanLength } from "./vector";

@inline
function ignore(line: usize, row: u32, out: usize): void {
  store<u32>(line, FAILED);
  if (out != 0) store<u8>(out + row, 1);
}

/** Ignores lines with no remaining text. */
export function ignoreEmptyLines(lines: usize, rows: u32, out: usize): void {
  // Test two lines at once. The batch capacity is even.
  for (let row: u32 = 0; row < rows; row += 2) {
    const line = lines + (usize(row) << 3);
    const pair = v128.load(line);
    const swapped = i8x16.shuffle(pair, pair, 4, 5, 6, 7, 0, 1, 2, 3, 12, 13, 14, 15, 8, 9, 10, 11);
    if (!v128.any_true(i32x4.eq(pair, swapped))) continue;
    if (load<u32>(line) == load<u32>(line, 4)) ignore(line, row, out);
    if (row + 1 < rows && load<u32>(line, 8) == load<u32>(line, 12)) ignore(line + 8, row + 1, out);
  }
}

/** Ignores lines whose remaining text starts with a `text` of 1 to 8 bytes. */
export function ignoreCommentLines(lines: usize, rows: u32, text: u64, length: u32, out: usize): void {
  const mask = lowBytes(length);
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (usize(row) << 3);
    const start = load<u32>(line);
    if (u64(start) + length <= u64(load<u32>(line, 4)) && (load<u64>(start) & mask) == text) ignore(line, row, out);
  }
}

/** Ignores lines that equal the string whose span is at `text`. */
export function ignoreMatchingLines(lines: usize, rows: u32, text: usize, out: usize): void {
  const span = load<u64>(text);
  const length = spanLength(span);
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (usize(row) << 3);
    const start = load<u32>(line);
    if (start == FAILED || load<u32>(line, 4) - start != length) continue;
    if (equalBytes(start, spanAddress(span), length)) ignore(line, row, out);
  }
}

/** Moves the start of each line past its leading NUL bytes, unless it has nothing else. */
export function skipNuls(lines: usize, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (usize(row) << 3);
    const end = load<u32>(line, 4);
    let at = load<u32>(line);
    if (at >= end || load<u8>(at) != 0) continue;
    while (at < end && load<u8>(at) == 0) at++;
    if (at < end) store<u32>(line, at);
  }
}

/** A shorter run inside a line may be data. */
const MIN_RUN_BYTES: u32 = 32;
/** A run starts a record only within this distance from the start of its line. @shared */
const MAX_PARTIAL_BYTES: u32 = 4096;

@inline
function mayHaveRun(start: u32, end: u32): bool {
  let at = start;
  // The product of four bytes fits in 32 bits, and needs only one branch.
  for (; at + 4 * MIN_RUN_BYTES <= end; at += 4 * MIN_RUN_BYTES) {
    const front = u32(load<u8>(at)) * u32(load<u8>(at, MIN_RUN_BYTES));
    if (front * u32(load<u8>(at, 2 * MIN_RUN_BYTES)) * u32(load<u8>(at, 3 * MIN_RUN_BYTES)) == 0) return true;
  }
  while (at < end && load<u8>(at) != 0) at += MIN_RUN_BYTES;
  return at < end;
}

/** Returns the address of the first run of NUL bytes between a partial line and a record, or 0. */
export function findNulRun(lines: usize, rows: u32): u32 {
  if (rows == 0) return 0;
  const first = load<u32>(lines);
  const last = load<u32>(lines + (usize(rows - 1) << 3), 4);
  // One loop over all lines has predictable branches, but would also read those that a prefilter has skipped.
  if (last - first < rows * 1024 && !mayHaveRun(first, last)) return 0;
  for (let row: u32 = 0; row < rows; row++) {
    const start = load<u32>(lines + (usize(row) << 3));
    const end = load<u32>(lines + (usize(row) << 3), 4);
    if (!mayHaveRun(start, end)) continue;
    let cut = start;
    while (load<u8>(cut) != 0) cut++;
    let after = cut;
    while (after < end && load<u8>(after) == 0) after++;
    if (cut > start && cut - start <= MAX_PARTIAL_BYTES && after - cut >= MIN_RUN_BYTES && after < end) return cut;
  }
  return 0;
}
