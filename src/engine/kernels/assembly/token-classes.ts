/**
 * Classifies tokens that do not fit their column's inferred type. Each class is a bit, and the host uses the bits to
 * widen the type.
 */

import { afterDigits, isDigitAt } from "./ascii";
import { isIntegerSyntax, parseDouble, parseInteger, parsedInteger } from "./numbers";
import { BARE, ESCAPED, NESTED, NULL_VALUE, TEXT, BOOLEAN, ABSENT } from "./records";
import { parseTime, timeEnd } from "./time-layouts";
import { i64At, spanAddress, spanLength, Vector } from "./vector";

const WHOLE: u32 = 1;
const LARGE: u32 = 2;
const FRACTION: u32 = 4;
const TRUE_OR_FALSE: u32 = 8;
const TIME: u32 = 16;
const QUANTITY: u32 = 32;
const PLACEHOLDER: u32 = 64;
const WORDS: u32 = 128;
const COMMA: u32 = 256;
const CODE: u32 = 512;
const HUGE: u32 = 1024;

const ISO: u32 = 2;
const MAX_EXACT: i64 = 9007199254740992;

/** Classes recorded since the last {@link drainClasses} call. */
let recorded: u32 = 0;
/** First row in which each class occurred. */
const firstRows = memory.data(64);

/** Returns and clears the recorded classes. */
export function drainClasses(): u32 {
  const classes = recorded;
  recorded = 0;
  return classes;
}

/** Returns the first row of the class with this bit index, among the classes last drained. */
export function firstRowOf(bit: u32): u32 {
  return load<u32>(firstRows + (usize(bit) << 2));
}

export function recordClass(kind: u32, start: usize, end: usize, row: u32): void {
  const found = classOf(kind, start, end);
  if ((recorded & found) == found) return;
  recorded |= found;
  store<u32>(firstRows + (usize(ctz(found)) << 2), row);
}

/**
 * Records the class of each live token. With `onlyCodes`, records only tokens that could force a numeric column to
 * become a string column.
 */
export function recordClasses(tokens: Vector, kinds: usize, live: usize, onlyCodes: u32, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    if (load<u8>(live + row) == 0) continue;
    const kind = u32(load<u8>(kinds + row));
    if (kind == ABSENT || kind == NULL_VALUE) continue;
    const span = u64(i64At(tokens, row));
    const start = spanAddress(span);
    const length = spanLength(span);
    if (onlyCodes != 0 && !mayBeCode(start, length)) continue;
    recordClass(kind, start, start + length, row);
  }
}

const COMMAS = memory.data<u8>([0x2c, 0x2c, 0x2c, 0x2c, 0x2c, 0x2c, 0x2c, 0x2c, 0x2c, 0x2c, 0x2c, 0x2c, 0x2c, 0x2c, 0x2c, 0x2c]);

/**
 * Quick test for a token that starts like a number but may have a leading zero, a comma, or too many digits for an
 * integer.
 */
@inline
function mayBeCode(start: usize, length: usize): bool {
  const first = load<u8>(start);
  if (length < 2 || first > 0x39 || first < 0x2d) return false;
  if (first == 0x30 || first == 0x2d || length >= 16) return true;
  return (u32(i8x16.bitmask(i8x16.eq(v128.load(start), v128.load(COMMAS)))) & ((1 << u32(length)) - 1)) != 0;
}

export function classOf(kind: u32, start: usize, end: usize): u32 {
  if (kind == ABSENT || kind == NULL_VALUE) return 0;
  if (kind == BOOLEAN) return TRUE_OR_FALSE;
  if (kind == ESCAPED || kind == NESTED) return WORDS;
  if (parseDouble(start, end)) return classOfNumber(kind, start, end);
  if (isPlaceholder(start, end)) return PLACEHOLDER;
  if (kind == BARE && isBoolean(start, end)) return TRUE_OR_FALSE;
  if (isDuration(start, end) || hasNamedUnit(start, end) || isGrouped(start, end)) return QUANTITY;
  if (hasComma(start, end)) return COMMA;
  return parseTime(ISO, start, end, 0) != i64.MIN_VALUE && timeEnd == end ? TIME : WORDS;
}

function classOfNumber(kind: u32, start: usize, end: usize): u32 {
  const digits = start + usize(load<u8>(start) == 0x2d);
  if (load<u8>(digits) == 0x30 && end - digits > 1 && isDigitAt(digits + 1)) return CODE;
  const isWhole = isIntegerSyntax;
  if (isWhole && !parseInteger(start, end)) return HUGE;
  if (kind == TEXT) return QUANTITY;
  if (!isWhole) return FRACTION;
  return parsedInteger > MAX_EXACT || parsedInteger < -MAX_EXACT ? LARGE : WHOLE;
}

function isBoolean(start: usize, end: usize): bool {
  const word = load<u32>(start);
  if (end - start == 4) return word == 0x65757274;
  return end - start == 5 && word == 0x736c6166 && load<u8>(start, 4) == 0x65;
}

/** Whether a token is empty, only dashes, or one of `n/a`, `na`, `nan`, `nil`, `null` and `none` in any case. */
export function isPlaceholder(start: usize, end: usize): bool {
  const length = end - start;
  let at = start;
  while (at < end && load<u8>(at) == 0x2d) at++;
  if (at == end) return true;
  if (length < 2 || length > 4) return false;
  const mask: u32 = 0xffffffff >> (32 - (u32(length) << 3));
  const raw = load<u32>(start) & mask;
  // The slash in `n/a` already has the lowercase bit set.
  const word = raw | (0x20202020 & mask);
  if (length == 2) return word == 0x616e;
  if (length == 3) return word == 0x612f6e || word == 0x6e616e || word == 0x6c696e;
  return word == 0x6c6c756e || word == 0x656e6f6e;
}

/** Whether a token is a duration such as `-1h2m3.5s`: one or more numbers, each with a unit. */
function isDuration(start: usize, end: usize): bool {
  let at = start;
  if (at < end && load<u8>(at) == 0x2d) at++;
  if (at == end) return false;
  while (at < end) {
    const digits = at;
    while (at < end && isDigitAt(at)) at++;
    if (at == digits) return false;
    if (at < end && load<u8>(at) == 0x2e) {
      const point = at;
      at++;
      while (at < end && isDigitAt(at)) at++;
      if (at == point + 1) return false;
    }
    const length = unitLength(at, end);
    if (length == 0) return false;
    at += length;
  }
  return true;
}

/**
 * Returns the length of the unit at `at`, or 0. Units are `ns`, `us`, `µs` (with either mu character), `ms`, `s`, `m`,
 * `h` and `d`.
 */
function unitLength(at: usize, end: usize): usize {
  if (at >= end) return 0;
  const byte = load<u8>(at);
  const left = end - at;
  if (left >= 2 && load<u8>(at, 1) == 0x73 && (byte == 0x6e || byte == 0x75 || byte == 0x6d)) return 2;
  if (left >= 3 && load<u8>(at, 2) == 0x73 && (load<u16>(at) == 0xb5c2 || load<u16>(at) == 0xbcce)) return 3;
  return byte == 0x73 || byte == 0x6d || byte == 0x68 || byte == 0x64 ? 1 : 0;
}

/** The units of functions/scalar/quantity.ts, each followed by a space. */
const UNITS =
  "ns nanos nsec nanoseconds us micros usec microseconds ms millis msec milliseconds s sec secs second seconds m min mins minute minutes h hour hours d day days K M G T ";
const UNITS_IN_ANY_CASE = "b byte bytes kb mb gb tb pb kib mib gib tib pib ki mi gi ti pi ";

/** Whether a token is a number, an optional space and a unit, such as `1.2 GB` or `115micros`. */
function hasNamedUnit(start: usize, end: usize): bool {
  const digits = start + usize(load<u8>(start) == 0x2d);
  let at = afterDigits(digits, end);
  if (at == digits) return false;
  if (at + 1 < end && load<u8>(at) == 0x2e && isDigitAt(at + 1)) at++;
  while (at < end && isDigitAt(at)) at++;
  if (at < end && load<u8>(at) == 0x20) at++;
  for (let letter = at; letter < end; letter++) if ((u32(load<u8>(letter)) | 0x20) - 0x61 >= 26) return false;
  return isListed(at, end, UNITS, 0) || isListed(at, end, UNITS_IN_ANY_CASE, 0x20);
}

/** Whether a word is in a list, after `caseBit` is set in each of its letters. */
export function isListed(start: usize, end: usize, words: string, caseBit: i32): bool {
  let at = start;
  let isEqual = true;
  for (let index = 0; index < words.length; index++) {
    const code = words.charCodeAt(index);
    if (code != 0x20) {
      isEqual = isEqual && at < end && (i32(load<u8>(at)) | caseBit) == code;
      at++;
      continue;
    }
    if (isEqual && at == end) return true;
    at = start;
    isEqual = true;
  }
  return false;
}

/** Whether commas can only separate the thousands of a number, as in `1,200.75` and `1,200.75ms`. */
function isGrouped(start: usize, end: usize): bool {
  const digits = start + usize(load<u8>(start) == 0x2d);
  let at = afterDigits(digits, end);
  if (at == digits || at - digits > 3 || load<u8>(digits) == 0x30) return false;
  let groups = 0;
  for (; at + 4 <= end && load<u8>(at) == 0x2c && isDigitAt(at + 1) && isDigitAt(at + 2) && isDigitAt(at + 3); at += 4) groups++;
  if (groups == 0 || at == end || load<u8>(at) != 0x2e) return false;
  return parseDouble(at - 3, end) || isDuration(at - 3, end) || hasNamedUnit(at - 3, end);
}

/** Whether a token is a number with a decimal comma, such as `1,5` or `1.234,50`. */
function hasComma(start: usize, end: usize): bool {
  let at = start;
  if (at < end && load<u8>(at) == 0x2d) at++;
  if (at >= end || !isDigitAt(at)) return false;
  while (at < end && (isDigitAt(at) || load<u8>(at) == 0x2e)) at++;
  if (at >= end || load<u8>(at) != 0x2c) return false;
  const fraction = at + 1;
  at = afterDigits(fraction, end);
  return at == end && at > fraction;
}
