/** Distinguishes generated values from words, for keys that do not always name a secret. */

import { COLON, DASH, DOT, isDigit, isLetter, isLower, isUpper, isWordByte, SLASH, SPACE } from "../ascii";
import { byteAt, hasWord, isBase64 } from "./characters";

/** The start of a value decides. */
const MAX_READ_BYTES: usize = 64;
const MIN_LETTERS: u32 = 3;
const MIN_BASE64_BYTES: usize = 20;
export const UUID_BYTES: usize = 36;

/** Whether a value is a UUID, or ends with one, as `req-UUID` does. */
export function isUuid(start: usize, end: usize): bool {
  const uuid = end - UUID_BYTES;
  return end >= start + UUID_BYTES && byteAt(uuid + 8) == DASH && byteAt(uuid + 13) == DASH && byteAt(uuid + 23) == DASH;
}

/** Whether a text that starts like a path is Base64, in which two in five characters are capitals, and few are slashes. */
function isBase64Key(start: usize, end: usize): bool {
  end = min(end, start + MAX_READ_BYTES);
  let capitals: usize = 0, slashes: usize = 0;
  for (let at = start; at < end; at++) {
    if (!isBase64(byteAt(at))) return false;
    capitals += usize(isUpper(byteAt(at)));
    slashes += usize(byteAt(at) == SLASH);
  }
  return end - start >= MIN_BASE64_BYTES && capitals * 5 >= end - start && slashes * 8 <= end - start;
}

/** Whether letters, digits and capitals alternate more often than in a name, a path or a time. */
export function looksRandom(start: usize, end: usize, minBytes: usize): bool {
  if (end < start + minBytes || (byteAt(start) == SLASH && !isBase64Key(start, end)) || byteAt(start) == DOT || hasWord(start, "0x")) return false;
  end = min(end, start + MAX_READ_BYTES);
  let changes: u32 = 0, letters: u32 = 0, digits: u32 = 0, words: u32 = 0;
  let partStart = start;
  let isPartWord = true;
  for (let at = start; at < end; at++) {
    const byte = byteAt(at);
    const before: u32 = at == start ? 0 : byteAt(at - 1);
    if (byte <= SPACE || (byte == COLON && hasWord(at, "://"))) return false;
    if (!isWordByte(byte)) {
      if (isPartWord && at >= partStart + MIN_LETTERS) words++;
      partStart = at + 1;
      isPartWord = true;
      continue;
    }
    if (!isLower(byte)) isPartWord = false;
    if (isDigit(byte)) digits++;
    else letters++;
    if (isDigit(byte) ? isLetter(before) : isDigit(before) || (isUpper(byte) && isLower(before))) changes++;
  }
  return letters >= MIN_LETTERS && words < 2 && changes * (digits > 0 ? 8 : 4) >= u32(end - start);
}
