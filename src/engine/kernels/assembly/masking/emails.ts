/** Replaces email addresses with pseudonyms that keep their length, case, punctuation and top-level domain. */

import { APOSTROPHE, AT, DASH, DOT, isDigit, isLetter, isWordByte, PLUS, STAR, ZERO } from "../ascii";
import { byteAt, isNameByte, splat } from "./characters";
import { depthAt, fill, replace, textEnd, textStart, URL_DEPTH } from "./decoded-text";
import { permute, setSymbol, symbolAt } from "./pseudonyms";
import { classOfWord, FILE_SUFFIX, MaskSettings } from "./settings";

/** From RFC 5321, section 4.5.3.1. */
const MAX_LOCAL_BYTES: usize = 64;
const MAX_DOMAIN_BYTES: usize = 255;

/** Whether a byte belongs to a character of two bytes, such as an accented or Cyrillic letter. */
function isAccented(at: usize): bool {
  return byteAt(at - usize((byteAt(at) & 0xc0) == 0x80)) - 0xc3 < 0x1d;
}

function isInLocalPart(at: usize, depth: u32): bool {
  const byte = byteAt(at);
  if (byte == APOSTROPHE) return isLetter(byteAt(at - 1)) && isLetter(byteAt(at + 1));
  // A form encodes a space as a plus sign.
  if (byte == PLUS) return depth < URL_DEPTH || depthAt(at) >= depth;
  return isNameByte(byte) || byte == DOT || isAccented(at);
}

/** Returns the dot before the top-level domain, or 0 if there is none. */
function lastDot(settings: MaskSettings, sign: usize): usize {
  let dot: usize = 0;
  for (let at = sign + 1; at < sign + MAX_DOMAIN_BYTES; at++) {
    const byte = byteAt(at);
    if (isWordByte(byte) || byte == DASH || isAccented(at)) continue;
    if (byte != DOT || at == sign + 1 || byteAt(at - 1) == DOT) break;
    let end = at + 1;
    while (isLetter(byteAt(end)) || isAccented(end)) end++;
    if (end < at + 3 || isDigit(byteAt(end))) continue;
    if (classOfWord(settings, at + 1, end) != FILE_SUFFIX) dot = at;
  }
  return dot;
}

/** Returns the end of the replaced text. The address starts at `floor` or later. */
function maskEmail(settings: MaskSettings, sign: usize, floor: usize): usize {
  const depth = depthAt(sign);
  let start = sign;
  while (start > floor && sign - start < MAX_LOCAL_BYTES && isInLocalPart(start - 1, depth)) start--;
  const end: usize = start == sign ? 0 : lastDot(settings, sign);
  if (end == 0) return floor;
  let count: u32 = 0;
  for (let at = start; at < end; at++) {
    const byte = byteAt(at);
    if (isDigit(byte)) setSymbol(count++, byte - ZERO, 10);
    else if (isLetter(byte)) setSymbol(count++, (byte | 0x20) - 0x61, 26);
  }
  permute(settings, count);
  count = 0;
  for (let at = start; at < end; at++) {
    const byte = byteAt(at);
    if (isWordByte(byte)) replace(at, (isDigit(byte) ? ZERO : 0x41 | (byte & 0x20)) + symbolAt(count++));
    else if (byte >= 0x80) fill(at, at + 1, STAR);
  }
  return end;
}

export function maskEmails(settings: MaskSettings): void {
  const sign = splat(AT);
  const end = textEnd;
  let floor = textStart;
  for (let at = textStart; at < end; ) {
    let bits: u32;
    do {
      bits = i8x16.bitmask(i8x16.eq(v128.load(at), sign)) | (i8x16.bitmask(i8x16.eq(v128.load(at, 16), sign)) << 16);
      at += 32;
    } while (bits == 0 && at < end);
    for (; bits != 0; bits &= bits - 1) floor = maskEmail(settings, at - 32 + ctz(bits), floor);
  }
}
