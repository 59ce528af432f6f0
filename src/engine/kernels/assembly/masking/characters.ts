/** Tests for the characters that delimit sensitive values, on single bytes and on vectors. */

import { APOSTROPHE, DASH, EQUALS, isDigit, isUpper, isWordByte, PLUS, QUOTE, SLASH, UNDERSCORE } from "../ascii";

@inline
export function byteAt(at: usize): u32 {
  return load<u8>(at);
}

export function isNameByte(byte: u32): bool {
  return isWordByte(byte) || byte == UNDERSCORE || byte == DASH;
}

export function isBase64(byte: u32): bool {
  return isWordByte(byte) || byte == PLUS || byte == SLASH || byte == EQUALS;
}

@inline
export function isQuote(byte: u32): bool {
  return byte == QUOTE || byte == APOSTROPHE;
}

/** Whether the text at `at` starts with `word`, which is in lowercase. Ignores the case of the text. */
export function hasWord(at: usize, word: string): bool {
  for (let index = 0; index < word.length; index++) {
    const byte = byteAt(at + index);
    if ((isUpper(byte) ? byte | 0x20 : byte) != u32(load<u16>(changetype<usize>(word) + 2 * index))) return false;
  }
  return true;
}

export function digitsEnd(at: usize): usize {
  while (isDigit(byteAt(at))) at++;
  return at;
}

const OPAQUE_ZERO = memory.data(4);

/** Fills a vector with a byte. The load keeps it from becoming a constant, which V8 would rebuild in every iteration. */
@inline
export function splat(byte: u32): v128 {
  return i8x16.splat(i8(byte + load<u32>(OPAQUE_ZERO)));
}

/** Tests for a range of bytes. `shift` is `splat(0x80 - first)`, and `limit` is `splat(0x80 + count)`. */
@inline
export function inRange(bytes: v128, shift: v128, limit: v128): v128 {
  return i8x16.gt_s(limit, i8x16.add(bytes, shift));
}

/** Returns a bit for each byte of a comparison's result. */
@inline
export function bitsOf(matches: v128): u64 {
  return u64(u32(i8x16.bitmask(matches)));
}

/** Moves a window of 64 bits forward by 48 bytes, given the results of a comparison of those bytes. */
@inline
export function slide(window: u64, first: v128, second: v128, third: v128): u64 {
  return (window >> 48) | (bitsOf(first) << 16) | (bitsOf(second) << 32) | (bitsOf(third) << 48);
}
