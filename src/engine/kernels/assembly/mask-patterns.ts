/** Computes `_pattern`: the first line of a message, with its variables replaced by `<*>`. docs/investigate.md summarizes the rules. */

import { COLON, COMMA, isHex, isWordByte, SLASH, SPACE } from "./ascii";
import { copyBytes } from "./bytes";
import { isDateName, MONTHS, WEEKDAYS } from "./date-names";
import { i64At, isNull, setSpan, spanAddress, spanLength, Vector } from "./vector";
import { writeInteger } from "./write-values";

/** Messages differ near their start, so a longer pattern is cut. @shared */
const MAX_PATTERN_BYTES: usize = 400;
const MAX_QUOTED_BYTES: usize = 200;
const MAX_METHOD_BYTES: u32 = 32;

/** `<*>`, ` <path> ` and `://` as little-endian words. */
const ANY: u32 = 0x3e2a3c;
const ANY_PATH: u64 = 0x203e687461703c20;
const SCHEME_END: u32 = 0x2f2f3a;

/** Classes of bytes. A word may be a variable only if it has a NOTABLE byte: a digit, `/`, `\` or `@`. */
const WORD: u32 = 1;
const NOTABLE: u32 = 2;
const QUOTE: u32 = 4;
const ENDS_URL: u32 = 8;
const CLASSES = memory.data<u8>([
  8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8, 8,
  // space to ?
  8, 0, 12, 1, 1, 1, 0, 12, 8, 8, 0, 1, 8, 1, 1, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 0, 8, 8, 0, 8, 0,
  // @ to _
  3, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 8, 3, 8, 0, 1,
  // ` to DEL
  0, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 8, 0, 8, 1, 0,
]);

@inline
function classAt(at: usize): u32 {
  const byte = u32(load<u8>(at));
  return byte < 0x80 ? u32(load<u8>(CLASSES + byte)) : 0;
}

/** The classes WORD and NOTABLE as tables for SIMD. The low half of a byte selects an entry, and its high half a bit. */
const WORD_BITS = memory.data(16, 16);
const NOTABLE_BITS = memory.data(16, 16);

function fillClassBits(): void {
  for (let byte: u32 = 0; byte < 0x80; byte++) {
    const entry = byte & 15;
    const classes = u32(load<u8>(CLASSES + byte));
    if ((classes & WORD) != 0) store<u8>(WORD_BITS + entry, u32(load<u8>(WORD_BITS + entry)) | (1 << (byte >> 4)));
    if ((classes & NOTABLE) != 0) store<u8>(NOTABLE_BITS + entry, u32(load<u8>(NOTABLE_BITS + entry)) | (1 << (byte >> 4)));
  }
}

/** Returns a bitmask of those of the 16 bytes at `at` that are not in the class of a table. */
@inline
function bytesOutside(table: usize, at: usize): u32 {
  const bytes = v128.load(at);
  const entries = i8x16.swizzle(v128.load(table), v128.and(bytes, i8x16.splat(15)));
  const bits = i8x16.swizzle(i8x16(1, 2, 4, 8, 16, 32, 64, -128, 0, 0, 0, 0, 0, 0, 0, 0), i8x16.shr_u(bytes, 4));
  return u32(i8x16.bitmask(i8x16.eq(v128.and(entries, bits), i8x16.splat(0))));
}

@inline
function tripleAt(at: usize): u32 {
  return load<u32>(at) & 0xffffff;
}

function isPath(start: usize, end: usize): bool {
  let slashes = u32(load<u8>(start) == SLASH && end - start > 1);
  for (let at = start; at < end; at++) slashes += u32(load<u8>(at) == SLASH) + (u32(load<u8>(at) == 0x5c) << 1);
  return slashes > 1;
}

/** Tests for a name such as `ssh2`, which cannot be a hexadecimal number. */
function isNumberedName(start: usize, end: usize): bool {
  if (end - start > 6 || u32(load<u8>(end - 1)) - 0x30 >= 10) return false;
  let mayBeHex = true;
  for (let at = start; at < end - 1; at++) {
    const letter = (u32(load<u8>(at)) | 0x20) - 0x61;
    if (letter >= 26) return false;
    mayBeHex = mayBeHex && letter < 6;
  }
  return !mayBeHex;
}

function isVariable(start: usize, end: usize): bool {
  for (let at = start; at < end; at++) {
    const byte = u32(load<u8>(at));
    if (byte - 0x30 < 10) return !isNumberedName(start, end);
    if (byte == 0x40 && at > start) return true;
  }
  return isPath(start, end);
}

/** Tests whether a word without digits continues an IPv6 or MAC address, or starts a MAC address. */
function isHexGroup(start: usize, after: usize, end: usize, pattern: usize, top: usize): bool {
  if (after - start > 4) return false;
  for (let at = start; at < after; at++) if (!isHex(load<u8>(at))) return false;
  if (after - start == 2 && after + 4 <= end && load<u8>(after) == COLON && load<u8>(after, 3) == COLON) {
    if (isHex(load<u8>(after + 1)) && isHex(load<u8>(after + 2))) return true;
  }
  if (top < pattern + 4 || load<u8>(top - 1) != COLON) return false;
  const variable = top - 4 - usize(load<u8>(top - 2) == COLON);
  return variable >= pattern && tripleAt(variable) == ANY;
}

/** Removes a month or weekday, and the space after it, from the end of the pattern. */
@inline
function withoutDateName(pattern: usize, top: usize): usize {
  if (top < pattern + 4 || load<u8>(top - 1) != SPACE) return top;
  const name = top - 4 - usize(load<u8>(top - 2) == COMMA);
  if (name < pattern || u32(load<u8>(name)) - 0x41 >= 26) return top;
  if (name > pattern && isWordByte(load<u8>(name - 1))) return top;
  return isDateName(name, MONTHS) || isDateName(name, WEEKDAYS) ? name : top;
}

/** Appends `<*>`, or joins it to the variable before it. Returns the new end of the pattern. */
function appendVariable(pattern: usize, end: usize): usize {
  const top = withoutDateName(pattern, withoutDateName(pattern, end));
  if (top >= pattern + 3) {
    const last = u32(load<u8>(top - 1));
    const isPair = u32(load<u8>(top - 2)) == (last == SPACE ? COMMA : COLON) && (last == SPACE || last == COLON);
    const before = top - usize(last == SPACE || last == COLON || last == COMMA) - usize(isPair);
    if (before >= pattern + 3 && tripleAt(before - 3) == ANY) return before;
  }
  store<u32>(top, ANY);
  return top + 3;
}

/** Returns the address after the quoted word at `at`, or 0 if there is none or it is a JSON key. */
function endOfQuoted(at: usize, end: usize): usize {
  const limit = min(end, at + MAX_QUOTED_BYTES + 2);
  let next = at + 1;
  while (next < limit && load<u8>(next) > SPACE && (classAt(next) & QUOTE) == 0) next++;
  if (next == at + 1 || next == limit || load<u8>(next) != load<u8>(at)) return 0;
  return next + 1 < end && load<u8>(next, 1) == COLON ? 0 : next + 1;
}

/** Tests whether the comma at `at` is followed by a word that is not a key, as in `?fields=a,b` but not `?a=b,status=ok`. */
function continuesList(at: usize, end: usize): bool {
  let next = at + 1;
  while (next < end && (classAt(next) & WORD) != 0) next++;
  return next > at + 1 && (next == end || load<u8>(next) != 0x3d);
}

/** Returns the address after the URL that continues at `start`. Only its query can contain commas. */
function endOfUrl(start: usize, end: usize): usize {
  let isInQuery = false;
  for (let at = start; at < end; at++) {
    const byte = u32(load<u8>(at));
    if (byte == 0x3f) isInQuery = true;
    if ((classAt(at) & ENDS_URL) != 0 && !(isInQuery && byte == COMMA && continuesList(at, end))) return at;
  }
  return end;
}

/** Writes the pattern of the message [start, end), and returns the address after it. */
export function maskMessage(start: usize, end: usize, pattern: usize): usize {
  const limit = pattern + MAX_PATTERN_BYTES;
  let at = start;
  let top = pattern;
  if (load<u8>(WORD_BITS) == 0) fillClassBits();
  while (at < end && load<u8>(at) <= SPACE) at++;
  while (at < end && top <= limit) {
    const byte = u32(load<u8>(at));
    const classes = classAt(at);
    if ((classes & WORD) == 0) {
      if (byte == 0x0a) break;
      const isOpening = (classes & QUOTE) != 0 && (at == start || !isWordByte(load<u8>(at - 1)));
      const quoted = isOpening ? endOfQuoted(at, end) : 0;
      if (quoted != 0) {
        store<u64>(top, u64(byte) | (u64(ANY) << 8) | (u64(byte) << 32));
        top += 5;
        at = quoted;
        continue;
      }
      if (byte > SPACE || load<u8>(at - 1) > SPACE) store<u8>(top++, max(byte, SPACE));
      at++;
      // The slash of a closing tag does not start a path.
      if (byte == 0x3c && at < end && load<u8>(at) == SLASH) store<u8>(top++, load<u8>(at++));
      continue;
    }
    let word = at;
    let notable: u32 = 0;
    for (let length: u32 = 16; length == 16; at += length) {
      length = min(ctz(bytesOutside(WORD_BITS, at) | 0x10000), u32(end - at));
      notable |= ~bytesOutside(NOTABLE_BITS, at) & ((1 << length) - 1);
    }
    const isQuery = at < end && load<u8>(at) == 0x3f && isPath(word, at);
    if (isQuery || (tripleAt(at) == SCHEME_END && at + 3 <= end)) {
      at = endOfUrl(at, end);
      top = appendVariable(pattern, top);
      continue;
    }
    if (notable != 0) {
      // Periods at the end of a word are punctuation.
      let body = at;
      while (load<u8>(body - 1) == 0x2e) body--;
      if (isVariable(word, body)) {
        top = appendVariable(pattern, top);
        word = body;
      }
    } else if ((load<u8>(at) == COLON || load<u8>(word - 1) == COLON) && isHexGroup(word, at, end, pattern, top)) {
      top = appendVariable(pattern, top);
      continue;
    }
    if (at - word <= 16) v128.store(top, v128.load(word));
    else copyBytes(top, word, u32(min(at - word, MAX_PATTERN_BYTES + 1)));
    top += at - word;
    // The usual separator needs none of the tests above.
    if (at < end && top <= limit && load<u8>(at) == SPACE) store<u8>(top++, load<u8>(at++));
  }
  if (top > limit) for (top = limit; top > pattern && (load<u8>(top) & 0xc0) == 0x80; ) top--;
  return top > pattern && load<u8>(top - 1) == SPACE ? top - 1 : top;
}

/** Writes a pattern such as `GET <path> 503`, and returns the address after it. */
function writeRequest(method: u64, status: i64, pattern: usize): usize {
  const isKnown = spanLength(method) - 1 < MAX_METHOD_BYTES;
  if (isKnown) copyBytes(pattern, spanAddress(method), spanLength(method));
  else store<u32>(pattern, ANY);
  const top = pattern + (isKnown ? spanLength(method) : 3);
  store<u64>(top, ANY_PATH);
  return writeInteger(top + 8, status);
}

/**
 * A row with a status is a request. Others get the pattern of their message. `target` must hold MAX_PATTERN_BYTES for each
 * row and for two more, because a pattern is cut after it has been written.
 */
export function maskPatterns(message: Vector, method: Vector, status: Vector, target: usize, out: Vector, rows: u32): void {
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    const pattern = top;
    const isRequest = isNull(status, row) == 0;
    if (isRequest) {
      top = writeRequest(isNull(method, row) != 0 ? 0 : u64(i64At(method, row)), i64At(status, row), pattern);
    } else if (isNull(message, row) == 0) {
      const span = u64(i64At(message, row));
      top = maskMessage(spanAddress(span), spanAddress(span) + spanLength(span), pattern);
    }
    setSpan(out, row, pattern, top, isRequest ? 0 : isNull(message, row));
  }
}
