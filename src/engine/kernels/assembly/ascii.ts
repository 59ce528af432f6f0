/** ASCII characters, their classes, and digits. */

export const TAB: u32 = 0x09;
export const NEWLINE: u32 = 0x0a;
export const RETURN: u32 = 0x0d;
export const ESCAPE: u32 = 0x1b;
export const SPACE: u32 = 0x20;
export const EXCLAMATION: u32 = 0x21;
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
export function isDigit(byte: u32): bool {
  return byte - 0x30 < 10;
}

@inline
export function isLetter(byte: u32): bool {
  return (byte | 0x20) - 0x61 < 26;
}

@inline
export function isHex(byte: u32): bool {
  return isDigit(byte) || (byte | 0x20) - 0x61 < 6;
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
export function isSpace(byte: u32): bool {
  return byte == 0x20 || byte - 0x09 < 5;
}

@inline
export function isOpener(byte: u32): bool {
  return byte == OPEN_BRACKET || byte == OPEN_BRACE || byte == OPEN_PAREN;
}

@inline
export function isCloser(byte: u32): bool {
  return byte == CLOSE_BRACKET || byte == CLOSE_BRACE || byte == CLOSE_PAREN;
}

@inline
export function isDigitAt(at: usize): bool {
  return u32(load<u8>(at)) - 0x30 < 10;
}

@inline
export function afterDigits(start: usize, end: usize): usize {
  let at = start;
  while (at < end && isDigitAt(at)) at++;
  return at;
}

/** Returns 16 for a byte that is not a hexadecimal digit. */
@inline
export function hexValue(byte: u32): u32 {
  return byte - 0x30 < 10 ? byte - 0x30 : (byte | 0x20) - 0x61 < 6 ? (byte | 0x20) - 0x57 : 16;
}

export function hexDigit(value: u32): u32 {
  return value + (value < 10 ? ZERO : 0x57);
}

/** Returns the value of `count` hexadecimal digits, or -1 unless there are as many before `end`. */
export function hexAt(at: usize, count: usize, end: usize = usize.MAX_VALUE): i32 {
  if (at + count > end) return -1;
  let value: u32 = 0;
  for (let offset: usize = 0; offset < count; offset++) {
    const digit = hexValue(load<u8>(at + offset));
    if (digit == 16) return -1;
    value = (value << 4) | digit;
  }
  return value;
}

/** Whether a byte is an ASCII letter or digit. */
@inline
export function isWordByte(byte: u32): bool {
  return (byte | 0x20) - 0x61 < 26 || byte - 0x30 < 10;
}

@inline
export function isKeyByte(byte: u32): bool {
  return isWordByte(byte) || byte == 0x5f || byte == 0x40 || byte == DOT || byte == 0x2d;
}

@inline
export function beforeDigits(start: usize, end: usize): usize {
  let at = end;
  while (at > start && isDigitAt(at - 1)) at--;
  return at;
}

/** Skips spaces and tabs. */
@inline
export function afterBlanks(start: usize, end: usize): usize {
  let at = start;
  while (at < end && (load<u8>(at) == 0x20 || load<u8>(at) == 0x09)) at++;
  return at;
}

/** `\w` in a regular expression. */
@inline
export function isIdentifierByte(byte: u32): bool {
  return isWordByte(byte) || byte == 0x5f;
}
