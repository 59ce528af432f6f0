/** Distinguishes generated values from words, for keys that do not always name a secret. */

import { isDigit, isLetter } from "../ascii";
import { byteAt, COLON, DASH, DOT, hasWord, isAlphanumeric, isLower, isUpper, SLASH, SPACE } from "./characters";

/** The start of a value decides. */
const MAX_READ_BYTES: usize = 64;
const MIN_LETTERS: u32 = 3;
export const UUID_BYTES: usize = 36;

/** Whether a value is a UUID, or ends with one, as `req-UUID` does. */
export function isUuid(start: usize, end: usize): bool {
  const uuid = end - UUID_BYTES;
  return end >= start + UUID_BYTES && byteAt(uuid + 8) == DASH && byteAt(uuid + 13) == DASH && byteAt(uuid + 23) == DASH;
}

/** Whether letters, digits and capitals alternate more often than in a name, a path or a time. */
export function looksRandom(start: usize, end: usize, minBytes: usize): bool {
  if (end < start + minBytes || byteAt(start) == SLASH || byteAt(start) == DOT || hasWord(start, "0x")) return false;
  end = min(end, start + MAX_READ_BYTES);
  let changes: u32 = 0, letters: u32 = 0, digits: u32 = 0, words: u32 = 0;
  let partStart = start;
  let isPartWord = true;
  for (let at = start; at < end; at++) {
    const byte = byteAt(at);
    const before: u32 = at == start ? 0 : byteAt(at - 1);
    if (byte <= SPACE || (byte == COLON && hasWord(at, "://"))) return false;
    if (!isAlphanumeric(byte)) {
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
