/** Finds the name that belongs to a `value`, wherever it is in the same object or element: `{"value":"…","name":"DB_PASSWORD"}`. */

import { CLOSE_BRACE, COLON, DASH, DOT, EQUALS, GREATER, LESS, NEWLINE, OPEN_BRACE, OPEN_BRACKET, QUOTE, RETURN, SPACE } from "../ascii";
import { byteAt, hasWord, isNameByte, isQuote } from "./characters";
import { textEnd, textStart } from "./decoded-text";
import { classOfKey, nameStart } from "./key-names";
import { MaskSettings } from "./settings";
import { blanksEnd } from "./text-lines";
import { quotedEnd } from "./value-ends";

/** Less than the context after a block. */
const MAX_DISTANCE_BYTES: usize = 512;

function isKey(end: usize, key: string): bool {
  return hasWord(end - key.length, key) && !isNameByte(byteAt(end - key.length - 1));
}

/** Returns the end of the name that follows a sign, if the key before that sign is one for names. Otherwise returns 0. */
function nameAfter(sign: usize): usize {
  const keyEnd = sign - usize(isQuote(byteAt(sign - 1)));
  if (!isKey(keyEnd, "name") && !isKey(keyEnd, "key") && !isKey(keyEnd, "parameterkey")) return 0;
  let at = blanksEnd(sign + 1);
  if (isQuote(byteAt(at))) return quotedEnd(at);
  while (isNameByte(byteAt(at)) || byteAt(at) == DOT) at++;
  return at;
}

/** Whether the line after `newline` continues the same object: it is indented, and starts neither a list item nor a nested block. */
function continuesObject(newline: usize): bool {
  const first = blanksEnd(newline + 1);
  return first > newline + 1 && byteAt(first) != DASH && byteAt(newline - 1 - usize(byteAt(newline - 1) == RETURN)) != COLON;
}

/** Searches in the direction `step`, which is 1 or -1, and skips nested objects. Returns the end of the name, or 0. */
function findName(from: usize, step: isize, isJson: bool): usize {
  const opener = step > 0 ? OPEN_BRACE : CLOSE_BRACE;
  let nested = 0;
  for (let count: usize = 0, at = from; count < MAX_DISTANCE_BYTES && at >= textStart && at < textEnd; count++, at += step) {
    const byte = byteAt(at);
    if (byte > GREATER && byte < OPEN_BRACE) continue;
    if (byte == OPEN_BRACE || byte == CLOSE_BRACE) {
      nested += byte == opener ? 1 : -1;
      if (nested < 0) break;
    } else if (byte == 0 || (byte == LESS && !isJson) || (byte == NEWLINE && !continuesObject(at))) break;
    else if ((byte == COLON || byte == EQUALS) && nested == 0) {
      const name = nameAfter(at);
      if (name != 0 || isKey(at - usize(isQuote(byteAt(at - 1))), "value")) return name;
    }
  }
  return 0;
}

/** Whether a name directly precedes a key, as in most JSON: `"key":"region","value"`. */
function followsName(key: usize): bool {
  if ((load<u32>(key - 4) >> 8) != 0x222c22) return false; // ","
  const opener = key - 19 + 31 - clz(i8x16.bitmask(i8x16.eq(v128.load(key - 19), i8x16.splat(i8(QUOTE)))) | 1);
  // "key":" and "name":"
  return load<u64>(opener - 6) << 8 == 0x223a2279656b2200 || load<u64>(opener - 7) == 0x223a22656d616e22;
}

/** Returns the class of the name for the key `value`, which ends at `keyEnd` and precedes `sign`, or 0. */
export function classOfSibling(settings: MaskSettings, keyEnd: usize, sign: usize): u32 {
  // The caller has examined the previous string.
  if (followsName(keyEnd - 5)) return 0;
  const key = nameStart(keyEnd);
  const value = blanksEnd(sign + 1);
  const isJson = isQuote(byteAt(key - 1));
  // Most such keys of JSON belong to metrics.
  if (isJson && !isQuote(byteAt(value + usize(byteAt(value) == OPEN_BRACKET)))) return 0;
  if (byteAt(sign) == GREATER || byteAt(value) <= SPACE) return 0;
  let name = findName(key - 1, -1, isJson);
  if (name == 0) name = findName(isQuote(byteAt(value)) ? quotedEnd(value) : value, 1, isJson);
  return name == 0 ? 0 : classOfKey(settings, name);
}
