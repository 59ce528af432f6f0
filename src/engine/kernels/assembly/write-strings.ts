/** Escapes strings for the output formats. Each function returns the address after its output, or 0 if the host must escape the string. */

import { BACKSLASH, hexDigit, QUOTE } from "./ascii";
import { copyBytes } from "./bytes";
import { stopsAt } from "./json-syntax";
import { isIllFormed, skipCharacter } from "./utf8";
import { writeByte, writeWord } from "./write-values";

/** Whether a spreadsheet could treat a cell that starts with this byte as a formula. */
@inline
function beginsFormula(byte: u32): bool {
  return byte == 0x3d || byte == 0x2b || byte == 0x2d || byte == 0x40 || byte == 9 || byte == 10 || byte == 13;
}

/** Whether text starts with a sign and then a digit or a point. If it is a number, it is no formula. */
@inline
function mayBeSignedNumber(text: usize, length: u32): bool {
  if (length < 2) return false;
  const first = u32(load<u8>(text));
  const second = u32(load<u8>(text, 1));
  return (first == 0x2b || first == 0x2d) && (second - 0x30 < 10 || second == 0x2e);
}

/** Marks the control characters, the bytes outside of ASCII, the quotes and the bytes that equal `other`. */
@inline
function specialBits(bytes: v128, other: u32): u32 {
  const isListed = v128.or(i8x16.eq(bytes, i8x16.splat(i8(QUOTE))), i8x16.eq(bytes, i8x16.splat(i8(other))));
  return i8x16.bitmask(v128.or(isListed, i8x16.lt_s(bytes, i8x16.splat(0x20))));
}

export function writeCsv(top: usize, text: usize, length: u32): usize {
  if (mayBeSignedNumber(text, length)) return 0;
  const end = text + length;
  let quotes: u32 = 0;
  let isQuoted = false;
  for (let at = text; at < end; ) {
    const special = specialBits(v128.load(at), 0x2c);
    at += special == 0 ? 16 : ctz(special);
    if (special == 0 || at >= end) continue;
    const byte = u32(load<u8>(at));
    if (byte >= 0x80) {
      at = skipCharacter(at, end);
      if (at == 0) return 0;
      continue;
    }
    quotes += u32(byte == QUOTE);
    isQuoted = isQuoted || byte == QUOTE || byte == 0x2c || byte == 10 || byte == 13;
    at++;
  }
  let out = top;
  if (isQuoted) store<u8>(out++, QUOTE);
  const isDash = length == 1 && load<u8>(text) == 0x2d;
  if (length > 0 && !isDash && beginsFormula(load<u8>(text))) store<u8>(out++, 0x27);
  if (quotes == 0) {
    copyBytes(out, text, length);
    out += length;
  } else {
    for (let at = text; at < end; at++) {
      const byte = load<u8>(at);
      store<u8>(out++, byte);
      if (byte == QUOTE) store<u8>(out++, byte);
    }
  }
  if (isQuoted) store<u8>(out++, QUOTE);
  return out;
}

/** Returns the letter that follows the backslash in the escape of a byte, or 0 if it needs none. */
@inline
export function escapeOf(byte: u32): u32 {
  if (byte >= 0x20) return byte == 0x22 || byte == 0x5c ? byte : 0;
  return byte - 8 < 6 ? u32((u64(0x7266756e7462) >> ((byte - 8) << 3)) & 0xff) : 0x75; // btnufr, u
}

/** Writes a JSON string with its quotes. May overwrite 16 bytes after its output. */
export function writeJson(top: usize, text: usize, length: u32): usize {
  const end = escapeJson(writeByte(top, QUOTE), text, text + length, true);
  return end == 0 ? 0 : writeByte(end, QUOTE);
}

/** Like {@link writeJson}, without quotes. It passes invalid UTF-8 through. */
export function writeEscaped(top: usize, start: usize, end: usize): usize {
  return escapeJson(top, start, end, false);
}

/** Spells a string as `JSON.stringify` does. */
@inline
function escapeJson(top: usize, start: usize, end: usize, checksUtf8: bool): usize {
  let out = top;
  for (let at = start; at < end; ) {
    const bytes = v128.load(at);
    const plain = min<usize>(ctz(stopsAt(at) | (checksUtf8 ? i8x16.bitmask(bytes) : 0) | 0x10000), end - at);
    v128.store(out, bytes);
    at += plain;
    out += plain;
    if (plain == 16 || at == end) continue;
    const byte = u32(load<u8>(at));
    if (checksUtf8 && byte >= 0x80) {
      const next = skipCharacter(at, end);
      if (next == 0) return 0;
      store<u32>(out, load<u32>(at));
      out += next - at;
      at = next;
      continue;
    }
    at++;
    const letter = escapeOf(byte);
    out = writeByte(writeByte(out, BACKSLASH), letter);
    if (letter == 0x75) out = writeByte(writeWord(out, 0x303030 + ((byte >> 4) << 16), 3), hexDigit(byte & 15));
  }
  return out;
}

export function writeVerbatim(top: usize, text: usize, length: u32): usize {
  if (isIllFormed(text, text + length)) return 0;
  copyBytes(top, text, length);
  return top + length;
}

/** Handles only printable ASCII, in which each byte takes one column of a terminal. */
export function writePrintable(top: usize, text: usize, length: u32): usize {
  for (let offset: u32 = 0; offset < length; offset += 16) {
    const bytes = v128.load(text + offset);
    const others = i8x16.bitmask(v128.or(i8x16.lt_s(bytes, i8x16.splat(0x20)), i8x16.eq(bytes, i8x16.splat(0x7f))));
    if (others != 0 && offset + ctz(others) < length) return 0;
  }
  copyBytes(top, text, length);
  return top + length;
}

/** Bit masks of the characters `#&*<>` and of `[\]_`, the backtick and `{|}~`. The second starts at 0x40. */
const LOW_MARKUP: u64 = 0x5000044800000000;
const HIGH_MARKUP: u64 = 0x78000001b8000000;

/** Handles only printable ASCII. */
export function writeMarkdown(top: usize, text: usize, length: u32): usize {
  let out = top;
  for (let at = text; at < text + length; at++) {
    const byte = u32(load<u8>(at));
    if (byte - 0x20 >= 0x5f) return 0;
    store<u8>(out, BACKSLASH);
    out += usize(((byte < 0x40 ? LOW_MARKUP : HIGH_MARKUP) >> u64(byte & 63)) & 1);
    store<u8>(out++, byte);
  }
  return out;
}
