/** The markup of XML, and the decoding of its values. See xml-fields.ts. */

import { AMPERSAND, APOSTROPHE, GREATER, isDigit, LESS, NEWLINE, QUOTE, RETURN, SPACE, TAB } from "./ascii";
import { byteAt, has, textEnd, textStart } from "./field-text";
import { writePoint } from "./utf8";

/** The kinds of a value until `decodeXml` has run. */
export const IN_CONTENT: u32 = 0xfe;
export const IN_ATTRIBUTE: u32 = 0xfd;

export const CDATA_BYTES: usize = 9;
const CDATA_END: u64 = 0x3e5d5d; // ]]>

/** Returns the address of a word of up to 7 bytes, or the end of the text. */
export function findWord(from: usize, word: u64, length: u32): usize {
  const first = i8x16.splat(i8(word));
  const last = i8x16.splat(i8(word >> u64((length - 1) << 3)));
  for (let at = from; at < textEnd; at += 16) {
    const hits = v128.and(i8x16.eq(v128.load(at), first), i8x16.eq(v128.load(at + length - 1), last));
    for (let bits = i8x16.bitmask(hits); bits != 0; bits &= bits - 1) {
      if (has(at + ctz(bits), word, length)) return at + ctz(bits);
    }
  }
  return textEnd;
}

export function startsCdata(at: usize): bool {
  return has(at, 0x5b213c, 3) && has(at + 3, 0x5b4154414443, 6); // <![CDATA[
}

/** Returns the address after a CDATA section, a comment or a processing instruction, or `at` if none starts there. */
export function skipSection(at: usize): usize {
  if (startsCdata(at)) return min(findWord(at + CDATA_BYTES, CDATA_END, 3) + 3, textEnd);
  if (has(at, 0x2d2d213c, 4)) return min(findWord(at + 4, 0x3e2d2d, 3) + 3, textEnd); // <!-- and -->
  return has(at, 0x3f3c, 2) ? min(findWord(at + 2, 0x3e3f, 2) + 2, textEnd) : at; // <? and ?>
}

/** Returns the address after the tag that starts at `tag`, or 0 if it does not end before the next one. */
export function skipTag(tag: usize): usize {
  let quote: u32 = 0;
  for (let at = tag + 1; at < textEnd; at++) {
    const byte = u32(load<u8>(at));
    if (byte == LESS) break;
    if (quote != 0) quote = byte == quote ? 0 : quote;
    else if (byte == QUOTE || byte == APOSTROPHE) quote = byte;
    else if (byte == GREATER) return at + 1;
  }
  return 0;
}

/** Returns the code point of the entity whose name starts at `name`, or 0. */
function pointOfEntity(name: usize): u32 {
  if (has(name, 0x3b746c, 3)) return LESS;
  if (has(name, 0x3b7467, 3)) return GREATER;
  if (has(name, 0x3b706d61, 4)) return AMPERSAND;
  if (has(name, 0x3b746f7571, 5)) return QUOTE;
  if (has(name, 0x3b736f7061, 5)) return APOSTROPHE;
  if (byteAt(name) != 0x23) return 0;
  const isHex = byteAt(name + 1) == 0x78;
  let digits = name + 1 + usize(isHex);
  while (byteAt(digits) == 0x30) digits++;
  let point: u32 = 0;
  for (let at = digits; byteAt(at) != 0x3b; at++) {
    const byte = byteAt(at);
    if (at == digits + 7 || !(isDigit(byte) || (isHex && (byte | 0x20) - 0x61 < 6))) return 0;
    point = point * (isHex ? 16 : 10) + (byte & 15) + 9 * (byte >> 6);
  }
  return point > 0x10ffff || point - 0xd800 < 0x800 ? 0 : point;
}

/** Copies the text of a CDATA section, with LF for each line break. */
function copyCdata(from: usize, end: usize, target: usize): usize {
  let top = target;
  for (let at = from; at < end; at++) {
    const byte = u32(load<u8>(at));
    if (byte != RETURN) store<u8>(top++, byte);
    else if (byteAt(at + 1) != NEWLINE) store<u8>(top++, NEWLINE);
  }
  return top;
}

/** Writes the value that the text stands for to `target`, and returns its end. The value is never longer than the text. */
export function decodeXml(kind: u32, target: usize): usize {
  let top = target;
  // The end of the value without the white space after it.
  let end = target;
  for (let at = textStart; at < textEnd; ) {
    let byte = u32(load<u8>(at));
    const point: u32 = byte == AMPERSAND ? pointOfEntity(at + 1) : 0;
    if (point != 0) {
      end = top = writePoint(top, point);
      at = findWord(at, 0x3b, 1) + 1;
    } else if (byte == LESS) {
      const next = skipSection(at);
      if (startsCdata(at) && next > at + CDATA_BYTES + 3) end = top = copyCdata(at + CDATA_BYTES, next - 3, top);
      at = next > at ? next : skipTag(at);
    } else if (byte > SPACE) {
      store<u8>(top++, byte);
      end = top;
      at++;
    } else {
      at += 1 + usize(byte == RETURN && byteAt(at + 1) == NEWLINE);
      if (byte == RETURN) byte = NEWLINE;
      if (kind == IN_ATTRIBUTE) store<u8>(top++, byte == NEWLINE || byte == TAB ? SPACE : byte);
      else if (top > target) store<u8>(top++, byte);
    }
  }
  return kind == IN_CONTENT ? end : top;
}
