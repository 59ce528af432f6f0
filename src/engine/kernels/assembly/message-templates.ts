/** Computes `message_template`. */

import { COLON, DASH, isDigit, isWordByte, QUOTE, SPACE } from "./ascii";
import { copyBytes } from "./bytes";
import { endOfDate, endOfValue } from "./template-values";
import { copyNulls, i64At, isNull, setI64, setNull, spanAddress, spanLength, spanOf, Vector } from "./vector";

/** Messages differ near their start, so the rest, such as a stack trace, is dropped. @shared MAX_TEMPLATED_LENGTH */
const MAX_LENGTH: u32 = 500;

/** `<*>` as a little-endian word. */
const ANY: u32 = 0x3e2a3c;

/** The message before `copied` has been written to the template, which ends at `top`. */
let copied: usize = 0;
let top: usize = 0;

@inline
function copyUpTo(end: usize): void {
  copyBytes(top, copied, u32(end - copied));
  top += end - copied;
}

function replace(from: usize, to: usize): void {
  copyUpTo(from);
  store<u32>(top, ANY);
  top += 3;
  copied = to;
}

/** Whether the byte before `at` is a number's sign, and not a hyphen after a word or bracket. */
function followsSign(at: usize): bool {
  if (at == copied || (load<u8>(at - 1) != DASH && load<u8>(at - 1) != 0x2b)) return false;
  if (at - 1 == copied) return true;
  const before = u32(load<u8>(at - 2));
  return !isWordByte(before) && before != 0x29 && before != 0x5d && before != 0x3e;
}

/** Replaces each run of three or more digits in a word. One or two are part of a name, as in `ssh2`. */
function replaceLongNumbers(word: usize, end: usize): void {
  for (let at = word; at < end; at++) {
    const first = at;
    while (at < end && isDigit(load<u8>(at))) at++;
    if (at - first > 2) replace(first, at);
  }
  copyUpTo(end);
  copied = end;
}

/** Replaces the quoted string at `at`, unless it is a JSON key. Returns where to continue. */
function replaceQuoted(at: usize, end: usize): usize {
  let closing = at + 1;
  while (closing < end && load<u8>(closing) != QUOTE) closing++;
  if (closing == end) return at + 1;
  if (closing + 1 == end || load<u8>(closing, 1) != COLON) replace(at, closing + 1);
  return closing + 1;
}

function replaceValues(start: usize, end: usize): void {
  copied = start;
  for (let at = start; at < end; ) {
    const byte = u32(load<u8>(at));
    if (!isWordByte(byte)) {
      at = byte == QUOTE ? replaceQuoted(at, end) : at + 1;
      continue;
    }
    const word = at;
    let digits: u32 = 0;
    for (; at < end && isWordByte(load<u8>(at)); at++) digits += u32(isDigit(load<u8>(at)));
    const next = at < end ? u32(load<u8>(at)) : 0;
    if (digits > 0 || next == COLON || next == DASH) {
      const value = endOfValue(word, end);
      if (value >= at) {
        replace(word - usize(followsSign(word)), value);
        at = value;
      } else if (digits > 2) replaceLongNumbers(word, at);
    } else if (at - word == 3 && (next == SPACE || next == 0x2c)) {
      const date = endOfDate(word, end);
      if (date != 0) replace(word, date);
      at = max(at, date);
    }
  }
  copyUpTo(end);
}

@inline
function isAny(at: usize): bool {
  return (load<u32>(at) & 0xffffff) == ANY;
}

/** Drops white space at the end, and joins variables that a period or colon separates. Returns the new end. */
function tidy(template: usize, untrimmed: usize): usize {
  let end = untrimmed;
  while (end > template && (load<u8>(end - 1) == SPACE || u32(load<u8>(end - 1)) - 9 < 5)) end--;
  let written = template;
  for (let at = template; at < end; ) {
    const byte = u32(load<u8>(at));
    const isJoint = (byte == COLON || byte == 0x2e) && at + 4 <= end && isAny(at + 1);
    if (isJoint && written >= template + 3 && isAny(written - 3)) at += 4;
    else store<u8>(written++, load<u8>(at++));
  }
  return written;
}

/** Writes the template of the line [start, end), and returns the address after it. */
export function writeTemplate(start: usize, end: usize, target: usize): usize {
  top = target;
  replaceValues(start, end);
  return tidy(target, top);
}

/** Returns the end of the first line, or 0 if that line is not ASCII. */
@inline
function endOfAsciiLine(start: usize, end: usize): usize {
  for (let at = start; at < end; at += 16) {
    const bytes = v128.load(at);
    const stops = u32(i8x16.bitmask(v128.or(bytes, i8x16.eq(bytes, i8x16.splat(0x0a)))));
    if (stops == 0) continue;
    const stop = at + ctz(stops);
    return stop >= end ? end : load<u8>(stop) == 0x0a ? stop : 0;
  }
  return end;
}

/**
 * Writes the templates to `target`, which must hold three times the size of the messages.
 *
 * If a live row is not ASCII, its output is NULL and its string goes to `fallback`, which is NULL in all other rows. Returns
 * the number of such rows.
 */
export function writeTemplates(text: Vector, live: usize, target: usize, out: Vector, fallback: Vector, rows: u32): u32 {
  copyNulls(text, out, rows);
  top = target;
  let fallbackCount: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    setNull(fallback, row, 1);
    setI64(out, row, 0);
    if (isNull(text, row) != 0 || load<u8>(live + row) == 0) continue;
    const span = u64(i64At(text, row));
    if (spanLength(span) == 0) continue;
    const end = endOfAsciiLine(spanAddress(span), spanAddress(span) + min(spanLength(span), MAX_LENGTH));
    if (end == 0) {
      setNull(out, row, 1);
      setNull(fallback, row, 0);
      setI64(fallback, row, i64(span));
      fallbackCount++;
      continue;
    }
    const template = top;
    top = writeTemplate(spanAddress(span), end, template);
    setI64(out, row, spanOf(template, u32(top - template)));
  }
  return fallbackCount;
}
