/**
 * Operations of field programs. Each runs over all lines of a batch before the next one starts. They share this
 * contract:
 *
 * - A line is {u32 cursor, u32 end}. An operation advances the cursor past what it consumed, or sets it to FAILED,
 *   after which all later operations fail too.
 * - Every search is bounded by the end of its line. An unbounded search took 55 s on 20 MB of input without the
 *   delimiter.
 * - `out` is the column to fill, or 0 to discard the token.
 * - The return value is the number of lines that failed in this operation. It excludes lines that had already failed,
 *   and lines that ended before an optional operation.
 */

import { BACKSLASH, QUOTE } from "./ascii";
import { bitsOfEither, findEither } from "./bytes";
import { FAILED, lowBytes, setNoToken, setToken, spanOf, Vector } from "./vector";

/** Consumes `length` (1 to 8) bytes, which must equal the low bytes of `text`. */
export function takeLiteral(lines: usize, rows: u32, text: u64, length: u32, isOptional: u32): u32 {
  const mask = lowBytes(length);
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    const start = load<u32>(line);
    const end = load<u32>(line, 4);
    if (start < end && end - start >= length && (load<u64>(start) & mask) == text) {
      store<u32>(line, start + length);
    } else if (isOptional == 0 || start != end) {
      failed += u32(start != FAILED);
      store<u32>(line, FAILED);
    }
  }
  return failed;
}

/**
 * Consumes a double-quoted string with backslash escapes, which are not unescaped. Then consumes the low `suffixLength`
 * (0 to 8) bytes of `suffix`. If the operation is optional, the line may end instead of having the suffix.
 */
export function takeQuoted(
  lines: usize,
  rows: u32,
  suffix: u64,
  suffixLength: u32,
  isOptional: u32,
  out: usize,
): u32 {
  const linesEnd = lines + (usize(rows) << 3);
  let failed: u32 = 0;
  let line = lines;
  while (true) {
    line = takeQuotedFast(lines, line, linesEnd, suffix, suffixLength, out);
    if (line == linesEnd) return failed;
    failed += takeQuotedSlow(line, suffix, suffixLength, isOptional, out, u32(line - lines) >> 3);
    line += 8;
  }
}

/** Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration. */
const QUOTE_AND_BACKSLASH = memory.data<u8>([0x22, 0x5c]);

/**
 * Fast path for strings without escapes, over the lines in [from, linesEnd). Returns the address of the first line
 * entry that it cannot parse. The loop makes no calls, so its variables stay in registers.
 */
export function takeQuotedFast(
  lines: usize,
  from: usize,
  linesEnd: usize,
  suffix: u64,
  suffixLength: u32,
  out: usize,
): usize {
  const quote = v128.load_splat<u8>(QUOTE_AND_BACKSLASH);
  const backslash = v128.load_splat<u8>(QUOTE_AND_BACKSLASH, 1);
  const mask = lowBytes(suffixLength);
  const values = out == 0 ? 0 : changetype<Vector>(out).values;
  const nulls = out == 0 ? 0 : changetype<Vector>(out).nulls;
  let line = from;
  for (; line < linesEnd; line += 8) {
    const start = usize(load<u32>(line));
    const end = usize(load<u32>(line, 4));
    if (start >= end || load<u8>(start) != 0x22) break;
    let at = start + 1;
    let hits = quotesAt(at, quote, backslash);
    while (hits == 0) {
      at += 64;
      if (at >= end) break;
      hits = quotesAt(at, quote, backslash);
    }
    at += usize(ctz(hits));
    const next = at + 1 + suffixLength;
    if (next > end || ((load<u64>(at, 1) & mask) ^ suffix | u64(load<u8>(at) ^ 0x22)) != 0) break;
    store<u32>(line, u32(next));
    if (out != 0) {
      const row = line - lines;
      store<u64>(values + row, spanOf(start + 1, u32(at - start - 1)));
      store<u8>(nulls + (row >> 3), u8(u32(at - start == 2) & u32(load<u8>(start, 1) == 0x2d)));
    }
  }
  return line;
}

/** Returns a bitmask of the double quotes and backslashes in the next 64 bytes. */
@inline
export function quotesAt(at: usize, quote: v128, backslash: v128): u64 {
  return u64(bitsOfEither(at, quote, backslash)) | (u64(bitsOfEither(at + 32, quote, backslash)) << 32);
}

/**
 * Slow path of {@link takeQuoted} for one line: handles escapes and failures. It is a separate function to reduce
 * register pressure in the loop.
 */
export function takeQuotedSlow(
  line: usize,
  suffix: u64,
  suffixLength: u32,
  isOptional: u32,
  out: usize,
  row: u32,
): u32 {
  const start = usize(load<u32>(line));
  const end = usize(load<u32>(line, 4));
  let at = end;
  if (start < end && load<u8>(start) == 0x22) {
    at = findEither(start + 1, end, QUOTE, BACKSLASH);
    while (at < end && load<u8>(at) == BACKSLASH) at = findEither(at + 2, end, QUOTE, BACKSLASH);
  }
  if (at < end) {
    if (out != 0) setToken(changetype<Vector>(out), row, start + 1, at);
    at++;
    if (isOptional != 0 && at == end) {
      store<u32>(line, u32(at));
      return 0;
    }
    if (end - at >= suffixLength && (load<u64>(at) & lowBytes(suffixLength)) == suffix) {
      store<u32>(line, u32(at) + suffixLength);
      return 0;
    }
  } else {
    if (out != 0) setNoToken(changetype<Vector>(out), row);
    if (isOptional != 0 && start == end) return 0;
  }
  store<u32>(line, FAILED);
  return u32(start != FAILED);
}

/** Writes one byte per line: 1 if no operation failed on it. */
export function markParsed(lines: usize, rows: u32, out: usize): void {
  const failed = i32x4.splat(-1);
  // Process four lines at once. The batch capacity is a multiple of four.
  for (let row: u32 = 0; row < rows; row += 4) {
    const line = lines + (usize(row) << 3);
    const starts = i8x16.shuffle(v128.load(line), v128.load(line, 16), 0, 1, 2, 3, 8, 9, 10, 11, 16, 17, 18, 19, 24, 25, 26, 27);
    const marks = i32x4.ne(starts, failed);
    store<u32>(out + row, i32x4.bitmask(marks) * 0x00204081 & 0x01010101);
  }
}
