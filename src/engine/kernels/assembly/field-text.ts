/** The text that a kernel searches for a value, and the classes of its bytes. */

import { APOSTROPHE, COLON, COMMA, DOT, EQUALS, isKeyByte, NEWLINE, QUOTE, SPACE } from "./ascii";
import { ABSENT, ESCAPED } from "./records";
import { lowBytes, spanAddress, spanLength, spanOf } from "./vector";

/** The bounds of the current text, and of the name in lowercase. */
export let textStart: usize = 0;
export let textEnd: usize = 0;
export let nameStart: usize = 0;
export let nameEnd: usize = 0;
/** The part of the name after its last dot. */
let lastKey: usize = 0;
/** The last value found in the text. */
export let foundKind: u32 = ABSENT;
export let foundSpan: u64 = 0;

/** Starts the search in another text. */
@inline
export function useText(span: u64): void {
  textStart = spanAddress(span);
  textEnd = textStart + spanLength(span);
  foundKind = ABSENT;
  foundSpan = 0;
}

/** Continues the search in a part of the text. */
export function useRange(start: usize, end: usize): void {
  textStart = start;
  textEnd = end;
}

export function useName(span: u64): void {
  nameStart = spanAddress(span);
  nameEnd = nameStart + spanLength(span);
  lastKey = nameEnd - 1;
  while (lastKey > nameStart && load<u8>(lastKey - 1) != DOT) lastKey--;
}

/** Returns where the text has the last key of the name, in any case and in a place where it can be a key, or 0. */
export function findName(from: usize): usize {
  const length = nameEnd - lastKey;
  const fold = i8x16.splat(0x20);
  const first = v128.or(v128.load_splat<u8>(lastKey), fold);
  const last = v128.or(v128.load_splat<u8>(nameEnd - 1), fold);
  for (let at = from; at + length < textEnd; at += 16) {
    const starts = i8x16.eq(v128.or(v128.load(at), fold), first);
    const ends = i8x16.eq(v128.or(v128.load(at + length - 1), fold), last);
    for (let bits = i8x16.bitmask(v128.and(starts, ends)); bits != 0; bits &= bits - 1) {
      const start = at + ctz(bits);
      if (mayBeKey(start, start + length) && hasPrefix(lastKey, start, start + length)) return start;
    }
  }
  return 0;
}

function mayBeKey(start: usize, end: usize): bool {
  const before = byteAt(start - 1);
  // The end of a longer name, such as `time` in `SystemTime`.
  if ((before | 0x20) - 0x61 < 26) return false;
  const next = byteAt(end);
  if (next > SPACE) return next == EQUALS || next == COLON || next == QUOTE || next == APOSTROPHE || next == 0x3e;
  // XML allows white space after the name of an element or an attribute.
  return end < textEnd && (before == 0x3c || before == COLON || before == DOT || byteAt(skipWhitespace(end)) == EQUALS);
}

/** Whether the name, from `rest` on, starts with the text from `start` to `end`. */
export function hasPrefix(rest: usize, start: usize, end: usize): bool {
  if (rest + (end - start) > nameEnd) return false;
  for (let at = start; at < end; at++) {
    const byte = u32(load<u8>(at));
    if ((byte - 0x41 < 26 ? byte | 0x20 : byte) != u32(load<u8>(rest + (at - start)))) return false;
  }
  return true;
}

@inline
export function isName(rest: usize, key: usize, keyEnd: usize): bool {
  return rest + (keyEnd - key) == nameEnd && hasPrefix(rest, key, keyEnd);
}

/** Returns 0 outside the text. */
@inline
export function byteAt(at: usize): u32 {
  return at >= textStart && at < textEnd ? u32(load<u8>(at)) : 0;
}

@inline
export function isKeyStart(byte: u32): bool {
  return (byte | 0x20) - 0x61 < 26 || byte == 0x5f || byte == 0x40;
}

@inline
export function isSeparator(byte: u32): bool {
  return byte == COMMA || byte == 0x3b || byte == 0x7c;
}

export function endOfKey(start: usize): usize {
  let at = start;
  while (isKeyByte(byteAt(at))) at++;
  return at;
}

export function skipWhitespace(start: usize): usize {
  let at = start;
  while (at < textEnd && load<u8>(at) <= SPACE) at++;
  return at;
}

export function setFound(kind: u32, span: u64): void {
  foundKind = kind;
  foundSpan = span;
}

export function keep(kind: u32, start: usize, end: usize): void {
  if (start >= end && kind != ESCAPED) return;
  foundKind = kind;
  foundSpan = spanOf(start, u32(end - start));
}

@inline
export function isInLine(at: usize): bool {
  return at < textEnd && byteAt(at) != NEWLINE;
}

export function startsPair(key: usize): bool {
  const end = endOfKey(key);
  return end > key && byteAt(end) == EQUALS;
}

export function trimEnd(start: usize, end: usize): usize {
  let at = end;
  while (at > start && byteAt(at - 1) <= SPACE) at--;
  return at;
}

/** Whether the text has a word here. `word` has `length` bytes, at most 7, in little-endian order. */
@inline
export function has(at: usize, word: u64, length: u32): bool {
  return at + length <= textEnd && (load<u64>(at) & lowBytes(length)) == word;
}
