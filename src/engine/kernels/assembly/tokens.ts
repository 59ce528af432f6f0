/**
 * More operations of field programs, following the contract in tokenizer.ts. An optional operation at the end of a line
 * consumes nothing and does not fail.
 */

import { bitsOfBlock, equalBytes } from "./bytes";
import { ISO, parseTimeInline, SYSLOG, timeEnd, UTC_MILLIS_BYTES, utcMillisAt } from "./time-layouts";
import { FAILED, i64At, isNull, lowBytes, setI64, setNoToken, setNull, setToken, spanAddress, spanLength, Vector } from "./vector";

/**
 * Sets the output to NULL and fails the line, unless an optional operation is at the end of the line. Returns 1 if the
 * line newly failed.
 */
export function failLine(line: usize, row: u32, isOptional: u32, out: usize): u32 {
  if (out != 0) setNoToken(changetype<Vector>(out), row);
  const start = load<u32>(line);
  if (start == FAILED || (isOptional != 0 && start == load<u32>(line, 4))) return 0;
  store<u32>(line, FAILED);
  return 1;
}

/** Consumes the text up to `at`, and fails the line if that text is empty. Returns 1 if the line newly failed. */
@inline
function takeTo(at: usize, line: usize, row: u32, isOptional: u32, out: usize): u32 {
  const start = load<u32>(line);
  if (start >= load<u32>(line, 4) || at <= start) return failLine(line, row, isOptional, out);
  store<u32>(line, u32(at));
  if (out != 0) setToken(changetype<Vector>(out), row, start, at);
  return 0;
}

/**
 * Consumes a token and its delimiter, which is the low `length` (1 to 8) bytes of `text`. With `mayEnd`, the end of the
 * line also ends the token.
 */
export function takeUntilText(
  lines: usize,
  rows: u32,
  text: u64,
  length: u32,
  mayEnd: u32,
  isOptional: u32,
  out: usize,
): u32 {
  const firstByte = i8x16.splat(i8(text & 0xff));
  const mask = ~(<u64>0) >> (64 - (u64(length) << 3));
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    row = takeUntilTextFast(lines, row, rows, text, length, out);
    if (row == rows) break;
    const line = lines + (row << 3);
    const start = load<u32>(line);
    const end = load<u32>(line, 4);
    let found: usize = 0;
    let at = start;
    while (at < end) {
      let hits = u32(i8x16.bitmask(i8x16.eq(v128.load(at), firstByte)));
      while (hits != 0) {
        const match = at + ctz(hits);
        if (match < end && end - match >= length && (load<u64>(match) & mask) == text) {
          found = match;
          break;
        }
        hits &= hits - 1;
      }
      if (found != 0) break;
      at += 16;
    }
    if (found != 0) {
      store<u32>(line, u32(found) + length);
      if (out != 0) setToken(changetype<Vector>(out), row, start, found);
    } else if (mayEnd != 0 && start < end) {
      store<u32>(line, end);
      if (out != 0) setToken(changetype<Vector>(out), row, start, end);
    } else {
      failed += failLine(line, row, isOptional, out);
    }
  }
  return failed;
}

/**
 * Fast path for tokens of up to 64 bytes that lack the delimiter's first byte. Returns the first other row from `from` on, or
 * `rows`. It does not branch on the length of a token, which is unpredictable.
 */
function takeUntilTextFast(lines: usize, from: u32, rows: u32, text: u64, length: u32, out: usize): u32 {
  const firstByte = i8x16.splat(i8(text & 0xff));
  const mask = lowBytes(length);
  let row = from;
  for (; row < rows; row++) {
    const line = lines + (row << 3);
    const start = load<u32>(line);
    if (start == FAILED) break;
    const found = start + u32(ctz(bitsOfBlock(start, firstByte)));
    if (found + length > load<u32>(line, 4)) break;
    if ((load<u64>(found) & mask) != text) break;
    store<u32>(line, found + length);
    if (out != 0) setToken(changetype<Vector>(out), row, start, found);
  }
  return row;
}

/**
 * Consumes a token up to any of four delimiter bytes or the end of the line, but not the delimiter. An empty token
 * fails.
 */
export function takeUntilAny(lines: usize, rows: u32, delimiters: u32, isOptional: u32, out: usize): u32 {
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    const start = load<u32>(line);
    const end = load<u32>(line, 4);
    let at = start;
    while (at < end) {
      const byte = u32(load<u8>(at));
      if (byte == (delimiters & 0xff) || byte == ((delimiters >> 8) & 0xff)) break;
      if (byte == ((delimiters >> 16) & 0xff) || byte == delimiters >> 24) break;
      at++;
    }
    failed += takeTo(at, line, row, isOptional, out);
  }
  return failed;
}

/** Consumes values separated by `, ` or ` : `, up to any other space or the end of the line. An empty token fails. */
export function takeList(lines: usize, rows: u32, isOptional: u32, out: usize): u32 {
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    const start = load<u32>(line);
    const end = load<u32>(line, 4);
    let at = start;
    while (at < end) {
      if (load<u8>(at) == 0x20) {
        if (at > start && load<u8>(at - 1) == 0x2c) at++;
        else if (end - at >= 3 && load<u8>(at, 1) == 0x3a && load<u8>(at, 2) == 0x20) at += 3;
        else break;
      } else at++;
    }
    failed += takeTo(at, line, row, isOptional, out);
  }
  return failed;
}

/** Consumes the rest of the line, which may be empty. */
export function takeRest(lines: usize, rows: u32, isOptional: u32, out: usize): u32 {
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    const start = load<u32>(line);
    const end = load<u32>(line, 4);
    if (start == FAILED || (isOptional != 0 && start == end)) {
      if (out != 0) setNoToken(changetype<Vector>(out), row);
      continue;
    }
    store<u32>(line, end);
    if (out != 0) setToken(changetype<Vector>(out), row, start, end);
  }
  return 0;
}

/** Skips any number of spaces. */
export function skipSpaces(lines: usize, rows: u32): u32 {
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    const end = load<u32>(line, 4);
    let at = load<u32>(line);
    if (at >= end) continue;
    // Padding varies from line to line, so eight bytes are tested without a branch.
    const count = u32(ctz(load<u64>(at) ^ 0x2020202020202020)) >> 3;
    at = min(at + count, end);
    if (count == 8) while (at < end && load<u8>(at) == 0x20) at++;
    store<u32>(line, at);
  }
  return 0;
}

/** Skips a literal of 1 to 8 bytes if it is present. */
export function skipText(lines: usize, rows: u32, text: u64, length: u32): u32 {
  const mask = lowBytes(length);
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    const start = load<u32>(line);
    const end = load<u32>(line, 4);
    if (start < end && end - start >= length && (load<u64>(start) & mask) == text) store<u32>(line, start + length);
  }
  return 0;
}

/**
 * Consumes a token enclosed in `open` and `close` (1 to 8 bytes each). If either is missing, yields NULL and consumes
 * nothing.
 */
export function takeBetween(
  lines: usize,
  rows: u32,
  open: u64,
  openLength: u32,
  close: u64,
  closeLength: u32,
  out: usize,
): u32 {
  const openMask = ~(<u64>0) >> (64 - (u64(openLength) << 3));
  const closeMask = ~(<u64>0) >> (64 - (u64(closeLength) << 3));
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    const start = load<u32>(line);
    const end = load<u32>(line, 4);
    let found: usize = 0;
    if (start < end && end - start >= openLength && (load<u64>(start) & openMask) == open) {
      for (let at = start + openLength; at + closeLength <= end; at++) {
        if ((load<u64>(at) & closeMask) == close) {
          found = at;
          break;
        }
      }
    }
    if (found != 0) {
      store<u32>(line, u32(found) + closeLength);
      if (out != 0) setToken(changetype<Vector>(out), row, start + openLength, found);
    } else if (out != 0) {
      setNoToken(changetype<Vector>(out), row);
    }
  }
  return 0;
}

/** Consumes a timestamp in the given layout (see time-layouts.ts), or with `acceptsDash`, `-` for NULL. */
export function takeTime(lines: usize, rows: u32, layout: u32, parameter: i64, acceptsDash: u32, isOptional: u32, out: usize): u32 {
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    const start = load<u32>(line);
    const end = load<u32>(line, 4);
    const time = start < end ? parseTimeInline(layout, start, end, parameter) : i64.MIN_VALUE;
    const isMissing = u32(time == i64.MIN_VALUE && acceptsDash != 0 && start < end && load<u8>(start) == 0x2d);
    if (time != i64.MIN_VALUE || isMissing != 0) {
      store<u32>(line, isMissing != 0 ? start + 1 : u32(timeEnd));
      if (out != 0) {
        setI64(changetype<Vector>(out), row, time);
        setNull(changetype<Vector>(out), row, isMissing);
      }
      if (isMissing != 0) continue;
      // The next lines probably have the same form.
      const length = u32(timeEnd) - start;
      if (layout == ISO && length == UTC_MILLIS_BYTES && load<u8>(timeEnd - 1) == 0x5a) {
        row = takeUtcMillis(lines, row + 1, rows, out) - 1;
      } else if (layout == SYSLOG && length < 16 && end - start >= 16 && load<u8>(timeEnd) == 0x20) {
        row = takeSameTimes(lines, row + 1, rows, start, length, time, out) - 1;
      }
    } else {
      failed += failLine(line, row, isOptional, out);
    }
  }
  return failed;
}

/** Fast path of {@link takeTime} for what `utcMillisAt` parses. Returns the first other row from `from` on, or `rows`. */
function takeUtcMillis(lines: usize, from: u32, rows: u32, out: usize): u32 {
  const values = out == 0 ? 0 : changetype<Vector>(out).values;
  const nulls = out == 0 ? 0 : changetype<Vector>(out).nulls;
  let row = from;
  for (; row < rows; row++) {
    const line = lines + (row << 3);
    const start = load<u32>(line);
    if (u64(start) + UTC_MILLIS_BYTES > load<u32>(line, 4)) break;
    const time = utcMillisAt(start);
    if (time == i64.MIN_VALUE) break;
    store<u32>(line, start + UTC_MILLIS_BYTES);
    if (out == 0) continue;
    store<i64>(values + (row << 3), time);
    store<u8>(nulls + row, 0);
  }
  return row;
}

/**
 * Fast path of {@link takeTime} for the lines that repeat the 16 bytes at `known`, which determine a timestamp of `length` bytes.
 * Returns the first other row from `from` on, or `rows`.
 */
function takeSameTimes(lines: usize, from: u32, rows: u32, known: usize, length: u32, time: i64, out: usize): u32 {
  const text = v128.load(known);
  const values = out == 0 ? 0 : changetype<Vector>(out).values;
  const nulls = out == 0 ? 0 : changetype<Vector>(out).nulls;
  let row = from;
  for (; row < rows; row++) {
    const line = lines + (row << 3);
    const start = load<u32>(line);
    if (u64(start) + 16 > load<u32>(line, 4)) break;
    if (v128.any_true(v128.xor(v128.load(start), text))) break;
    store<u32>(line, start + length);
    if (out == 0) continue;
    store<i64>(values + (row << 3), time);
    store<u8>(nulls + row, 0);
  }
  return row;
}

/** Consumes RFC 5424 structured data: either `-`, or bracketed elements with backslash escapes. */
export function takeStructuredData(lines: usize, rows: u32, isOptional: u32, out: usize): u32 {
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    const start = load<u32>(line);
    const end = load<u32>(line, 4);
    let at = start;
    if (start < end && load<u8>(start) == 0x2d) {
      at++;
    } else {
      while (at < end && load<u8>(at) == 0x5b) {
        let close = at + 1;
        while (close < end && load<u8>(close) != 0x5d) close += load<u8>(close) == 0x5c ? 2 : 1;
        if (close >= end) break;
        at = u32(close) + 1;
      }
    }
    failed += takeTo(at, line, row, isOptional, out);
  }
  return failed;
}

/**
 * Counts lines that start with the directive at `prefix` but list different names than the space-separated string at
 * `expected`.
 */
export function countChangedDirectives(lines: usize, rows: u32, prefix: usize, expected: usize): u32 {
  const prefixSpan = load<u64>(prefix);
  let changed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    const start = load<u32>(line);
    const end = load<u32>(line, 4);
    if (start >= end || end - start < spanLength(prefixSpan)) continue;
    if (!equalBytes(start, spanAddress(prefixSpan), spanLength(prefixSpan))) continue;
    changed += u32(!areSameNames(start + spanLength(prefixSpan), end, load<u64>(expected)));
  }
  return changed;
}

/** Whether [start, end) holds exactly these names, separated by any mix of whitespace and commas. */
function areSameNames(start: usize, end: usize, names: u64): bool {
  const limit = spanAddress(names) + spanLength(names);
  let at = start;
  for (let name = spanAddress(names); name < limit; name++) {
    at = skipSeparators(at, end);
    for (; name < limit && load<u8>(name) != 0x20; name++) {
      if (at >= end || load<u8>(at) != load<u8>(name)) return false;
      at++;
    }
    if (at < end && skipSeparators(at, end) == at) return false;
  }
  return skipSeparators(at, end) == end;
}

function skipSeparators(from: usize, end: usize): usize {
  let at = from;
  while (at < end && (load<u8>(at) == 0x20 || load<u8>(at) == 0x09 || load<u8>(at) == 0x2c)) at++;
  return at;
}

/** Fails the lines where a column is NULL. */
export function requireValues(lines: usize, rows: u32, column: Vector): u32 {
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    if (isNull(column, row) == 0 || load<u32>(line) == FAILED) continue;
    store<u32>(line, FAILED);
    failed++;
  }
  return failed;
}

/** Fails the lines where a token is present but did not convert. */
export function requireConversions(lines: usize, rows: u32, tokens: Vector, column: Vector): u32 {
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    if (isNull(column, row) == 0 || isNull(tokens, row) != 0 || load<u32>(line) == FAILED) continue;
    store<u32>(line, FAILED);
    failed++;
  }
  return failed;
}

/**
 * Points each line that has not failed at its string in `column`, without a trailing line ending, so that parsing
 * continues there.
 */
export function enterStrings(lines: usize, rows: u32, column: Vector): void {
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    if (load<u32>(line) == FAILED) continue;
    const span = u64(i64At(column, row));
    const start = spanAddress(span);
    let end = start + spanLength(span);
    if (end > start && load<u8>(end - 1) == 0x0a) end--;
    if (end > start && load<u8>(end - 1) == 0x0d) end--;
    store<u64>(line, u64(start) | (u64(end) << 32));
  }
}
