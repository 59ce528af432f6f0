/** The characters that delimit sensitive values, and tests for them on single bytes and on vectors. */

import { isDigit, isLetter } from "../ascii";

export const TAB: u32 = 0x09;
export const NEWLINE: u32 = 0x0a;
export const RETURN: u32 = 0x0d;
export const ESCAPE: u32 = 0x1b;
export const SPACE: u32 = 0x20;
export const QUOTE: u32 = 0x22;
export const HASH: u32 = 0x23;
export const DOLLAR: u32 = 0x24;
export const PERCENT: u32 = 0x25;
export const AMPERSAND: u32 = 0x26;
export const APOSTROPHE: u32 = 0x27;
export const OPEN_PAREN: u32 = 0x28;
export const CLOSE_PAREN: u32 = 0x29;
export const STAR: u32 = 0x2a;
export const PLUS: u32 = 0x2b;
export const COMMA: u32 = 0x2c;
export const DASH: u32 = 0x2d;
export const DOT: u32 = 0x2e;
export const SLASH: u32 = 0x2f;
export const ZERO: u32 = 0x30;
export const ONE: u32 = 0x31;
export const COLON: u32 = 0x3a;
export const SEMICOLON: u32 = 0x3b;
export const LESS: u32 = 0x3c;
export const EQUALS: u32 = 0x3d;
export const GREATER: u32 = 0x3e;
export const QUESTION: u32 = 0x3f;
export const AT: u32 = 0x40;
export const OPEN_BRACKET: u32 = 0x5b;
export const BACKSLASH: u32 = 0x5c;
export const CLOSE_BRACKET: u32 = 0x5d;
export const UNDERSCORE: u32 = 0x5f;
export const BACKTICK: u32 = 0x60;
export const OPEN_BRACE: u32 = 0x7b;
export const BAR: u32 = 0x7c;
export const CLOSE_BRACE: u32 = 0x7d;
export const TILDE: u32 = 0x7e;

@inline
export function byteAt(at: usize): u32 {
  return load<u8>(at);
}

@inline
export function isUpper(byte: u32): bool {
  return byte - 0x41 < 26;
}

@inline
export function isLower(byte: u32): bool {
  return byte - 0x61 < 26;
}

@inline
export function isAlphanumeric(byte: u32): bool {
  return isLetter(byte) || isDigit(byte);
}

export function isNameByte(byte: u32): bool {
  return isAlphanumeric(byte) || byte == UNDERSCORE || byte == DASH;
}

export function isBase64(byte: u32): bool {
  return isAlphanumeric(byte) || byte == PLUS || byte == SLASH || byte == EQUALS;
}

@inline
export function isQuote(byte: u32): bool {
  return byte == QUOTE || byte == APOSTROPHE;
}

@inline
export function hexValue(byte: u32): u32 {
  return isDigit(byte) ? byte - ZERO : (byte | 0x20) - 0x57;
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
