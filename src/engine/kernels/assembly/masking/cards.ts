/** Masks payment card numbers (ISO/IEC 7812), which have an issuer's prefix and a Luhn check digit. */

import {
  CLOSE_BRACKET, COLON, COMMA, DASH, DOT, isDigit, isLetter, isLower, isUpper, isWordByte, NEWLINE, ONE, OPEN_BRACKET, PLUS, QUOTE, SPACE,
  STAR, UNDERSCORE, ZERO,
} from "../ascii";
import { byteAt, digitsEnd, hasWord, inRange, slide, splat } from "./characters";
import { fill, textEnd, textStart } from "./decoded-text";

const MIN_DIGITS: u32 = 12;
const MAX_DIGITS: u32 = 19;
const LABEL_REACH_BYTES: usize = 32;

/** Whether a large network issues numbers of this length with these first four digits. */
function isCommon(prefix: u32, digits: u32): bool {
  const two = prefix / 100;
  if (digits == 13) return two - 40 < 10;
  if (digits == 14) return prefix - 3000 < 60 || two == 36 || two - 38 < 2;
  if (digits == 15) return two == 34 || two == 37 || prefix == 1800 || prefix == 2131;
  return digits == 16 && (two - 40 < 16 || prefix - 2200 < 521 || two - 35 < 2 || two == 60 || two == 62 || prefix - 6440 < 160);
}

function hasLabel(start: usize, acceptsPayment: bool = false): bool {
  for (let at = start - 1; start - at < LABEL_REACH_BYTES && byteAt(at) != NEWLINE; at--) {
    if (!isLetter(byteAt(at - 1)) && (hasWord(at, "pan") || hasWord(at, "cc"))) return true;
    if (hasWord(at, "card")) return true;
    if (acceptsPayment && (hasWord(at, "paid") || hasWord(at, "paym") || hasWord(at, "charg"))) return true;
  }
  return false;
}

/** Whether the number is the value of a key such as `span_id` or `SpanID`. */
function followsId(start: usize): bool {
  let end = start;
  while (start - end < 4 && !isWordByte(byteAt(end - 1)) && byteAt(end - 1) != NEWLINE) end--;
  return hasWord(end - 2, "id") && (!isLetter(byteAt(end - 3)) || (isUpper(byteAt(end - 2)) && isLower(byteAt(end - 3))));
}

function isCard(start: usize, end: usize): bool {
  const next = byteAt(end);
  if (isLetter(next) || ((next == DOT || next == DASH) && isDigit(byteAt(end + 1)))) return false;
  let sum: u32 = 0;
  let digits: u32 = 0;
  for (let at = end - 1; at >= start; at--) {
    if (!isDigit(byteAt(at))) continue;
    const term = (byteAt(at) - ZERO) << (digits++ & 1);
    sum += term > 9 ? term - 9 : term;
  }
  if (sum % 10 != 0 || digits < MIN_DIGITS || digits > MAX_DIGITS) return false;
  let prefix: u32 = 0;
  for (let at = start; at < start + 4; at++) prefix = prefix * 10 + byteAt(at) - ZERO;
  // A tenth of all IDs pass the Luhn check, so a number of a rare kind needs a label.
  const isRare = prefix - 3000 < 4000 || prefix == 604;
  return isCommon(prefix, digits) ? !followsId(start) || hasLabel(start) : isRare && hasLabel(start, !followsId(start));
}

function isJsonNumber(start: usize, end: usize): bool {
  let at = start - 1;
  while (byteAt(at) == SPACE) at--;
  const before = byteAt(at);
  if (before == COLON) return byteAt(at - 1) == QUOTE || hasWord(at - 2, '" ');
  return (before == OPEN_BRACKET || before == COMMA) && (byteAt(end) == COMMA || byteAt(end) == CLOSE_BRACKET);
}

function maskCard(start: usize): void {
  const before = byteAt(start - 1);
  const earlier = byteAt(start - 2);
  if (isLetter(before) || !isDigit(byteAt(start)) || (before == DOT && isDigit(earlier))) return;
  if ((before == DASH || before == UNDERSCORE) && !hasLabel(start)) return;
  let end = digitsEnd(start);
  if (end != start + 4) {
    if (end - start <= MAX_DIGITS && isCard(start, end)) fill(start, end, isJsonNumber(start, end) ? ONE : STAR);
    return;
  }
  // The groups have four digits, except for a second one of six and for the last one.
  const separator = byteAt(end);
  if (separator != SPACE && separator != DASH && separator != PLUS) return;
  let cardEnd: usize = 0;
  for (let group = 2; group <= 5 && byteAt(end) == separator && isDigit(byteAt(end + 1)); group++) {
    const size = digitsEnd(end + 1) - end - 1;
    end += size + 1;
    if (size > 6) break;
    if (group > 2 && cardEnd < start + 17 && isCard(start, end)) cardEnd = end;
    if (size != 4 && !(group == 2 && size == 6)) break;
  }
  for (let at = start; at < cardEnd; at++) {
    if (byteAt(at) != separator) fill(at, at + 1, STAR);
  }
}

/** A candidate starts a number with four digits, and has four more after the next character. */
export function maskCards(): void {
  const digitShift = splat(0x80 - ZERO), digitLimit = splat(0x80 + 10);
  const end = textEnd;
  // One bit for each of the 64 bytes before `at`.
  let digits: u64 = 0;
  for (let at = textStart; at < end + 15; ) {
    let starts: u64;
    do {
      const first = inRange(v128.load(at), digitShift, digitLimit), second = inRange(v128.load(at, 16), digitShift, digitLimit);
      digits = slide(digits, first, second, inRange(v128.load(at, 32), digitShift, digitLimit));
      at += 48;
      let fours = digits & (digits >> 1);
      fours &= fours >> 2;
      starts = fours & (fours >> 5) & ~(digits << 1) & 0x1fffffffffffe;
    } while (starts == 0 && at < end + 15);
    for (; starts != 0; starts &= starts - 1) maskCard(at - 64 + usize(ctz(starts)));
  }
}
