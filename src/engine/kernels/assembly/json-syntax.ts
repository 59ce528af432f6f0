/** Validates JSON (RFC 8259, with Python's NaN and Infinity), and moves through text that is known to be valid. */

import { afterDigits, COMMA, hexAt, OPEN_BRACE, QUOTE } from "./ascii";
import { bitsOfEither } from "./bytes";
import { endOfArray, endOfString } from "./record-values";

/** Returns 0 at the end. */
@inline
export function byteAt(at: usize, end: usize): u32 {
  return at < end ? load<u8>(at) : 0;
}

@inline
export function skipSpace(start: usize, end: usize): usize {
  if (load<u8>(start) > 0x20) return start;
  let at = start;
  // The mask has the bits of tab, line feed, carriage return and space.
  while (load<u8>(at) <= 0x20 && at < end && ((u64(0x100002600) >> u64(load<u8>(at))) & 1) != 0) at++;
  return at;
}

/** Returns the address after a valid number, or 0. */
export function takeNumber(start: usize, end: usize): usize {
  let digits = start + usize(byteAt(start, end) == 0x2d);
  let at = byteAt(digits, end) == 0x30 ? digits + 1 : afterDigits(digits, end);
  if (at > digits && byteAt(at, end) == 0x2e) at = afterDigits((digits = at + 1), end);
  if (at > digits && (byteAt(at, end) | 0x20) == 0x65) {
    const sign = byteAt(at + 1, end);
    at = afterDigits((digits = at + 1 + usize(sign == 0x2b || sign == 0x2d)), end);
  }
  return at > digits ? at : 0;
}

/** The quote, the backslash and the space. */
const STOPS = memory.data<u8>([0x22, 0x5c, 0x20]);

/** `start` follows an opening quote. Returns the address after a valid string, or 0. */
@inline
function takeString(start: usize, end: usize): usize {
  const stop = start + usize(ctz(stopsAt(start) | 0x10000));
  return stop < end && u32(load<u8>(stop)) == QUOTE ? stop + 1 : takeLongString(stop, end);
}

/** Returns a bit for each quote, backslash or control character among 16 bytes. */
@inline
export function stopsAt(at: usize): u32 {
  const bytes = v128.load(at);
  const marks = v128.or(i8x16.eq(bytes, v128.load_splat<u8>(STOPS)), i8x16.eq(bytes, v128.load_splat<u8>(STOPS, 1)));
  return i8x16.bitmask(v128.or(marks, i8x16.lt_u(bytes, v128.load_splat<u8>(STOPS, 2))));
}

function takeLongString(start: usize, end: usize): usize {
  let at = start;
  while (at < end) {
    const hits = stopsAt(at);
    at += usize(ctz(hits | 0x10000));
    if (hits == 0) continue;
    if (byteAt(at, end) == QUOTE) return at + 1;
    at = takeEscape(at, end);
  }
  return 0;
}

/** Returns the address after a valid escape, or `end`. */
function takeEscape(at: usize, end: usize): usize {
  const letter = byteAt(at, end) == 0x5c ? byteAt(at + 1, end) : 0;
  if (letter == QUOTE || letter == 0x5c || letter == 0x2f) return at + 2;
  if (letter == 0x62 || letter == 0x66 || letter == 0x6e || letter == 0x72 || letter == 0x74) return at + 2;
  return letter == 0x75 && hexAt(at + 2, 4, end) >= 0 ? at + 6 : end;
}

/** Returns the address after a number, `true`, `null`, `false`, `NaN` or `Infinity`, or 0. */
@inline
function takeBare(start: usize, end: usize): usize {
  const after = afterDigits(start, end);
  const next = byteAt(after, end);
  return byteAt(start, end) - 0x31 < 9 && next != 0x2e && (next | 0x20) != 0x65 ? after : takeOtherBare(start, end);
}

function takeOtherBare(start: usize, end: usize): usize {
  const word = load<u32>(start);
  const unsigned = start + usize(load<u8>(start) == 0x2d);
  let after: usize;
  if (word == 0x65757274 || word == 0x6c6c756e) after = start + 4;
  else if (word == 0x736c6166 && load<u8>(start, 4) == 0x65) after = start + 5;
  else if ((word & 0xffffff) == 0x4e614e) after = start + 3;
  else after = load<u64>(unsigned) == 0x7974696e69666e49 ? unsigned + 8 : takeNumber(start, end);
  return after <= end ? after : 0;
}

/** Whether [start, end) is one valid value. `stack` must hold as many bytes, so nesting has no limit. */
export function isValidJson(start: usize, end: usize, stack: usize): bool {
  let top = stack;
  let at = start;
  while (true) {
    at = skipSpace(at, end);
    if (top > stack && u32(load<u8>(top - 1)) == OPEN_BRACE) {
      at = byteAt(at, end) == QUOTE ? takeString(at + 1, end) : 0;
      if (at == 0) return false;
      at = skipSpace(at, end);
      if (byteAt(at, end) != 0x3a) return false;
      at = skipSpace(at + 1, end);
    }
    const byte = byteAt(at, end);
    if ((byte | 0x20) == OPEN_BRACE) {
      store<u8>(top++, byte);
      at = skipSpace(at + 1, end);
      // Each closing bracket is two codes after its opening one.
      if (byteAt(at, end) != byte + 2) continue;
    } else {
      at = byte == QUOTE ? takeString(at + 1, end) : takeBare(at, end);
      if (at == 0) return false;
    }
    for (at = skipSpace(at, end); top > stack && byteAt(at, end) != COMMA; at = skipSpace(at + 1, end)) {
      if (byteAt(at, end) != u32(load<u8>(--top)) + 2) return false;
    }
    if (top == stack) return at == end;
    at++;
  }
}

/** Returns the address after the value that starts at `start`. */
@inline
export function endOfValue(start: usize, end: usize): usize {
  const byte = u32(load<u8>(start));
  if (byte == QUOTE) {
    const mark = start + 1 + usize(ctz(bitsOfEither(start + 1, v128.load_splat<u8>(STOPS), v128.load_splat<u8>(STOPS, 1))));
    return min((u32(load<u8>(mark)) == QUOTE ? mark : endOfString(start + 1, end)) + 1, end);
  }
  const after = (byte | 0x20) == OPEN_BRACE ? endOfArray(start, end) : takeBare(start, end);
  return after == 0 ? end : after;
}

/** `from` is at an opening bracket, or after an item. Returns the address of the next element or key, or 0 if there is none. */
@inline
export function nextItem(from: usize, end: usize): usize {
  const separator = skipSpace(from, end);
  const at = skipSpace(separator + 1, end);
  return at >= end || (load<u8>(separator) | 0x20) == 0x7d || (load<u8>(at) | 0x20) == 0x7d ? 0 : at;
}

/** Returns the address of the value whose key ends before `keyEnd`. */
@inline
export function valueAfter(keyEnd: usize, end: usize): usize {
  return skipSpace(skipSpace(keyEnd, end) + 1, end);
}
