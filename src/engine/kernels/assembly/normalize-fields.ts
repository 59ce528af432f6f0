/** Derives normalized fields from raw ones. See formats/model/text-derivation.ts. */

import { afterDigits, CLOSE_BRACKET, COLON, COMMA, DASH, DOT, hexAt, isDigit, OPEN_BRACKET, PERCENT, PLUS, QUOTE, SPACE } from "./ascii";
import { copyBytes, equalBytes } from "./bytes";
import { parseTime, timeEnd } from "./time-layouts";
import { f64At, i64At, isNull, setF64, setI64, setNoToken, setNull, setToken, spanAddress, spanLength, spanOf, Vector } from "./vector";

@inline
function isSeparator(byte: u32): bool {
  return byte == SPACE || byte == COMMA;
}

/** Whether a list item is `-` or `unknown`, which proxies write for a client that they do not disclose. */
@inline
function isPlaceholder(start: usize, end: usize): bool {
  if (end - start == 1) return load<u8>(start) == DASH;
  return end - start == 7 && (load<u64>(start) & 0xffffffffffffff) == 0x6e776f6e6b6e75;
}

/** Extracts the first address of each list, without brackets or port. */
export function firstAddresses(text: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const span = isNull(text, row) != 0 ? 0 : u64(i64At(text, row));
    const limit = spanAddress(span) + spanLength(span);
    let start = spanAddress(span);
    let end = start;
    while (start < limit) {
      end = start;
      while (end < limit && !isSeparator(load<u8>(end))) end++;
      if (end > start && !isPlaceholder(start, end)) break;
      start = end + 1;
    }
    if (start >= limit) setNoToken(out, row);
    else setAddress(out, row, start, end);
  }
}

function setAddress(out: Vector, row: u32, start: usize, end: usize): void {
  let colon = start;
  if (load<u8>(start) == 0x5b) {
    while (colon < end && load<u8>(colon) != 0x5d) colon++;
    const isClosed = usize(colon < end);
    setI64(out, row, spanOf(start + isClosed, u32(colon - start - isClosed)));
    setNull(out, row, 0);
    return;
  }
  while (colon < end && load<u8>(colon) != COLON) colon++;
  const at = afterDigits(colon + 1, end);
  const hasPort = colon > start && at == end && at > colon + 1;
  setI64(out, row, spanOf(start, u32((hasPort ? colon : end) - start)));
  setNull(out, row, 0);
}

/** Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration. */
const COLONS = memory.data<u8>([0x3a]);

/**
 * Strips brackets and ports from addresses in place. Most addresses are short and have no colon, so one SIMD test skips
 * them.
 */
export function stripPorts(text: Vector, rows: u32): void {
  const colon = v128.load_splat<u8>(COLONS);
  for (let row: u32 = 0; row < rows; row++) {
    const span = u64(i64At(text, row));
    const start = spanAddress(span);
    const length = spanLength(span);
    const low = u32(i8x16.bitmask(i8x16.eq(v128.load(start), colon)));
    const high = u32(i8x16.bitmask(i8x16.eq(v128.load(start, 16), colon)));
    const colons = (u64(high) << 16) | low;
    if (length > 32 || (colons & ((u64(1) << length) - 1)) != 0) stripPort(text, row, start, start + length);
  }
}

/** Strips the name and the slash from Java's `/ADDRESS` and `NAME/ADDRESS:PORT` in place. */
export function stripHostNames(text: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    if (isNull(text, row) != 0) continue;
    const span = u64(i64At(text, row));
    const start = spanAddress(span);
    const end = start + spanLength(span);
    let slash = start;
    while (slash < end && load<u8>(slash) != 0x2f) slash++;
    if (slash == end) continue;
    let colon = slash;
    while (colon < end && load<u8>(colon) != COLON) colon++;
    if (slash == start || colon < end) setI64(text, row, spanOf(slash + 1, u32(end - slash - 1)));
  }
}

function stripPort(text: Vector, row: u32, start: usize, end: usize): void {
  const isBracketed = u32(load<u8>(start)) == OPEN_BRACKET;
  const first = start + usize(isBracketed);
  const stop = isBracketed ? CLOSE_BRACKET : COLON;
  let hasColon = false;
  let last = first;
  for (; last < end && load<u8>(last) != stop; last++) {
    if (load<u8>(last) == COMMA) return;
    if (load<u8>(last) == COLON) hasColon = true;
  }
  if (last == end || last == first || isBracketed != hasColon) return;
  let at = last + usize(isBracketed);
  if (at < end) {
    if (load<u8>(at) != COLON || at + 1 == end) return;
    at++;
    while (at < end && isDigit(load<u8>(at))) at++;
    if (at < end) return;
  }
  setI64(text, row, spanOf(first, u32(last - first)));
}

/** `http` and `://` as little-endian words. */
const HTTP: u32 = 0x70747468;
const AFTER_SCHEME: u32 = 0x2f2f3a;
const ROOT = memory.data<u8>([0x2f]);

/** Strips `http://` or `https://` and the host from URLs. A URL without a path becomes `/`. */
export function localPaths(text: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(text, row);
    let span = missing != 0 ? 0 : u64(i64At(text, row));
    const end = spanAddress(span) + spanLength(span);
    let at = spanAddress(span) + 4;
    if (end >= at + 3 && load<u32>(at - 4) == HTTP) {
      at += usize(load<u8>(at) == 0x73);
      if (end >= at + 3 && (load<u32>(at) & 0xffffff) == AFTER_SCHEME) {
        at += 3;
        while (at < end && load<u8>(at) != 0x2f) at++;
        span = at < end ? spanOf(at, u32(end - at)) : spanOf(ROOT, 1);
      }
    }
    setI64(out, row, i64(span));
    setNull(out, row, missing);
  }
}

const ISO: u32 = 2;
const DATE_BYTES: u32 = 10;
const MAX_CLOCK_BYTES: u32 = 32;
const TIME_BUFFER = memory.data(64);

/**
 * Combines separate date and time-of-day fields into timestamps. Returns the number of live rows where they are
 * invalid.
 */
export function joinTimes(date: Vector, clock: Vector, live: usize, out: Vector, rows: u32): u32 {
  let failures: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const isMissing = (isNull(date, row) | isNull(clock, row)) != 0;
    const dateSpan = isMissing ? 0 : u64(i64At(date, row));
    const clockSpan = isMissing ? 0 : u64(i64At(clock, row));
    const length = spanLength(clockSpan);
    let time = i64.MIN_VALUE;
    if (spanLength(dateSpan) == DATE_BYTES && length <= MAX_CLOCK_BYTES) {
      copyBytes(TIME_BUFFER, spanAddress(dateSpan), DATE_BYTES);
      store<u8>(TIME_BUFFER, SPACE, DATE_BYTES);
      copyBytes(TIME_BUFFER + DATE_BYTES + 1, spanAddress(clockSpan), length);
      const end = TIME_BUFFER + DATE_BYTES + 1 + length;
      time = parseTime(ISO, TIME_BUFFER, end, 0);
      if (timeEnd != end) time = i64.MIN_VALUE;
    }
    const isValid = time != i64.MIN_VALUE;
    failures += u32(!isMissing && !isValid) & (live == 0 ? 0 : u32(load<u8>(live + row)));
    setI64(out, row, time);
    setNull(out, row, u32(!isValid));
  }
  return failures;
}

/** Divides the values whose tokens have no decimal point. */
export function divideIntegerTokens(tokens: Vector, divisor: f64, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const span = isNull(out, row) != 0 ? 0 : u64(i64At(tokens, row));
    const end = spanAddress(span) + spanLength(span);
    let at = spanAddress(span);
    while (at < end && load<u8>(at) != DOT) at++;
    if (at == end) setF64(out, row, f64At(out, row) / divisor);
  }
}

/**
 * Decodes `%20`, other printable percent escapes and, with `hasPlus`, `+`. Only changed strings are written to
 * `target`, but it must be large enough for all of them.
 */
export function decodeSpaces(text: Vector, hasPlus: u32, target: usize, out: Vector, rows: u32): void {
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(text, row);
    const span = missing != 0 ? 0 : u64(i64At(text, row));
    const end = spanAddress(span) + spanLength(span);
    const start = top;
    let isSame = true;
    for (let at = spanAddress(span); at < end; at++) {
      let byte = u32(load<u8>(at));
      if (byte == PLUS && hasPlus != 0) {
        byte = SPACE;
        isSame = false;
      } else if (byte == PERCENT) {
        // A double-encoded `%20` is `%2520`.
        const isTwice = at + 4 < end && load<u16>(at, 1) == 0x3532;
        const twice = isTwice ? codeAt(at + 3) : 0;
        const code = twice != 0 ? twice : at + 2 < end ? codeAt(at + 1) : 0;
        if (code != 0) {
          byte = code;
          at += twice != 0 ? 4 : 2;
          isSame = false;
        }
      }
      store<u8>(top, byte);
      top++;
    }
    if (isSame) top = start;
    setI64(out, row, isSame ? i64(span) : spanOf(start, u32(top - start)));
    setNull(out, row, missing);
  }
}

/** Decodes two hexadecimal digits. Returns 0 if they are invalid or encode a control character. */
function codeAt(at: usize): u32 {
  const code = hexAt(at, 2);
  return code < 0x20 ? 0 : code;
}

const MICROS: i64 = 1000000;
/**
 * Exclusive limit for a duration in seconds or a size. Values below it still fit in an i64 when scaled to microseconds.
 */
const MAX_VALUE: i64 = 1000000000000;
const MAX_MICROS: i64 = MAX_VALUE * MICROS;

/**
 * Sums lists of numbers: integers if `isInteger` is set, and otherwise decimals with six fractional digits. A list with
 * an invalid item yields NULL. Returns the number of live rows with such lists.
 */
export function sumLists(text: Vector, isInteger: u32, live: usize, out: Vector, rows: u32): u32 {
  let failures: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const span = isNull(text, row) != 0 ? 0 : u64(i64At(text, row));
    const limit = spanAddress(span) + spanLength(span);
    let end = spanAddress(span);
    let count: u32 = 0;
    let micros: i64 = 0;
    while (end < limit && micros >= 0) {
      const start = end;
      while (end < limit && !isSeparator(load<u8>(end)) && load<u8>(end) != COLON) end++;
      if (end == start) {
        end++;
        continue;
      }
      if (end - start == 1 && load<u8>(start) == DASH) continue;
      const taken = microsOf(start, end, isInteger);
      count++;
      micros = taken < 0 || micros > MAX_MICROS ? -1 : micros + taken;
    }
    failures += u32(micros < 0) & (live == 0 ? 0 : u32(load<u8>(live + row)));
    if (isInteger != 0) setI64(out, row, micros / MICROS);
    else setF64(out, row, f64(micros) / f64(MICROS));
    setNull(out, row, u32(micros < 0 || count == 0));
  }
  return failures;
}

/** Parses a number and multiplies it by one million. Returns -1 if it is invalid. */
function microsOf(start: usize, end: usize, isInteger: u32): i64 {
  let at = start;
  let micros: i64 = 0;
  while (at < end && isDigit(load<u8>(at)) && micros < MAX_VALUE) micros = micros * 10 + i64(load<u8>(at++)) - 0x30;
  if (at == start || micros >= MAX_VALUE) return -1;
  micros *= MICROS;
  if (at == end) return micros;
  if (isInteger != 0 || load<u8>(at) != DOT || at + 1 == end) return -1;
  at++;
  let unit = MICROS;
  while (at < end && isDigit(load<u8>(at))) {
    unit /= 10;
    micros += (i64(load<u8>(at++)) - 0x30) * unit;
  }
  return at == end ? micros : -1;
}

/** Extracts the value that follows the string at `label`, up to `, ` or the end. Removes surrounding quotes. */
export function takeLabeled(text: Vector, label: usize, out: Vector, rows: u32): void {
  const labelSpan = load<u64>(label);
  const length = spanLength(labelSpan);
  for (let row: u32 = 0; row < rows; row++) {
    const span = isNull(text, row) != 0 ? 0 : u64(i64At(text, row));
    const end = spanAddress(span) + spanLength(span);
    let start = spanAddress(span);
    while (start + length <= end && !equalBytes(start, spanAddress(labelSpan), length)) start++;
    start += length;
    if (start > end) {
      setNoToken(out, row);
      continue;
    }
    const isQuoted = start < end && load<u8>(start) == QUOTE;
    start += usize(isQuoted);
    let at = start;
    while (at < end && !(isQuoted ? load<u8>(at) == QUOTE && isValueEnd(at + 1, end) : isValueEnd(at, end))) at++;
    setToken(out, row, start, at);
  }
}

@inline
function isValueEnd(at: usize, end: usize): bool {
  return at >= end || (at + 2 <= end && load<u16>(at) == 0x202c);
}

/** Copies integers, replacing those below 1 with NULL. */
export function keepPositive(column: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const value = i64At(column, row);
    setI64(out, row, value);
    setNull(out, row, isNull(column, row) | u32(value < 1));
  }
}
