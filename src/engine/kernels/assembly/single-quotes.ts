/** Rewrites `key='value'` with double quotes, for the logfmt parser. See formats/model/cleanup.ts. */

import { APOSTROPHE, BACKSLASH, EQUALS, isKeyByte, NEWLINE, QUOTE, SPACE } from "./ascii";

/** The end of the text counts as a newline. */
@inline
function byteAt(at: usize, end: usize): u32 {
  return at < end ? u32(load<u8>(at)) : NEWLINE;
}

function startsWithPair(start: usize, end: usize): bool {
  let at = start;
  while (isKeyByte(byteAt(at, end))) at++;
  return at > start && byteAt(at, end) == EQUALS;
}

/** Returns 0 unless the value is in single quotes. */
export function closingApostrophe(value: usize, end: usize): usize {
  if (byteAt(value, end) != APOSTROPHE) return 0;
  for (let at = value + 1; byteAt(at, end) != NEWLINE; at++) {
    if (byteAt(at, end) != APOSTROPHE) continue;
    if (byteAt(at + 1, end) <= SPACE) return at;
    if (byteAt(at - 1, end) == EQUALS) return 0;
  }
  return 0;
}

/** Returns the end of a word, or the closing quote of a string. */
function endOfValue(value: usize, end: usize): usize {
  let at = value;
  if (byteAt(at, end) != QUOTE) {
    while (byteAt(at, end) > SPACE) at++;
    return at;
  }
  at++;
  while (byteAt(at, end) != NEWLINE && byteAt(at, end) != QUOTE) {
    at += 1 + usize(byteAt(at, end) == BACKSLASH && byteAt(at + 1, end) != NEWLINE);
  }
  return at;
}

/** Writes up to twice the size of [from, end) to `target`, and returns the address after it. */
export function requote(from: usize, end: usize, target: usize): usize {
  let top = target;
  let at = from;
  let hasPairs = startsWithPair(at, end);
  while (at < end) {
    const byte = u32(load<u8>(at++));
    store<u8>(top++, byte);
    if (byte == NEWLINE) hasPairs = startsWithPair(at, end);
    if (byte != EQUALS || !hasPairs) continue;
    const close = closingApostrophe(at, end);
    if (close == 0) {
      const stop = endOfValue(at, end);
      while (at < stop) store<u8>(top++, load<u8>(at++));
      continue;
    }
    store<u8>(top++, QUOTE);
    for (let inner = at + 1; inner < close; inner++) {
      const quoted = u32(load<u8>(inner));
      if (quoted == QUOTE || quoted == BACKSLASH) store<u8>(top++, BACKSLASH);
      store<u8>(top++, quoted);
    }
    store<u8>(top++, QUOTE);
    at = close + 1;
  }
  return top;
}
