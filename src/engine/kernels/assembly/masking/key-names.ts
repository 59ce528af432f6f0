/** Decides from the name of a key whether its value is a secret. A trie reads the name from its end. */

import { AMPERSAND, DASH, DOT, EQUALS, isDigit, isLetter, isLower, isUpper, isWordByte, QUESTION, SEMICOLON, SPACE, UNDERSCORE } from "../ascii";
import { byteAt, hasWord, isBase64, isNameByte } from "./characters";
import { isUuid, looksRandom } from "./random-words";
import { classOfWord, DESCRIPTIVE, MaskSettings, nextState, ROOT, stateValue } from "./settings";

/** The values in the trie of keys. `secret-words.ts` describes them. */
export const STRONG: u32 = 1;
export const WEAK: u32 = 2;
export const VAGUE: u32 = 3;
export const COOKIE: u32 = 4;
export const HARMLESS: u32 = 5;
export const INDIRECT: u32 = 6;
const PARAMETER: u32 = 7;
const QUALIFIER: u32 = 8;
const GENERIC: u32 = 9;
/** Derived classes: the value must look random, and for `MIXED_CASE` it must also have both cases, unlike a digest. */
export const RANDOM: u32 = 10;
const MIXED_CASE: u32 = 11;
/** Like `RANDOM`, but the name is clear enough for a UUID to be a secret, as in `API_KEY_HEROKU`. */
const QUALIFIED: u32 = 12;
/** A flag for `key:NAME`. */
export const NAMED: u32 = 16;

/** A name of 64 letters of three bytes each, with its punctuation. */
const MAX_KEY_BYTES: usize = 256;
const MAX_QUALIFIERS = 3;
const MIN_GLUED_BYTES: usize = 5;
const MIN_VAGUE_BYTES: usize = 16;
const MIN_RANDOM_BYTES: usize = 8;
const MIN_GENERIC_BYTES: usize = 16;

/** The start of the word that `classOfEnding` has last matched. */
let endingStart: usize = 0;

/** Returns the class of the longest known word that ends at `end`, or 0. */
export function classOfEnding(keys: usize, end: usize): u32 {
  let result: u32 = 0;
  let state = ROOT;
  for (let at = end - 1; end - at < MAX_KEY_BYTES; at--) {
    const byte = byteAt(at);
    const previous = state;
    state = nextState(keys, state, byte);
    if (state == 0) break;
    const value = stateValue(keys, state);
    // The punctuation inside a key leaves the state unchanged.
    if (value == 0 || state == previous) continue;
    const before = byteAt(at - 1);
    if (value >= NAMED && !isWordByte(before) && !(isNameByte(before) && isWordByte(byteAt(at - 2)))) return NAMED;
    const own = value & ~NAMED;
    if (own == STRONG || (own != 0 && startsWord(at))) result = own;
    else if (own == WEAK && end - at >= MIN_GLUED_BYTES) result = RANDOM;
    else continue;
    endingStart = at;
  }
  return result;
}

/** Whether a word starts here, as `Key` does in `api_Key`, `apiKey` and `APIKey`. */
function startsWord(at: usize): bool {
  const before = byteAt(at - 1);
  return !isLetter(before) || (isUpper(byteAt(at)) && (isLower(before) || isLower(byteAt(at + 1))));
}

export function nameStart(end: usize): usize {
  let at = end;
  while (end - at < MAX_KEY_BYTES && (isNameByte(byteAt(at - 1)) || byteAt(at - 1) == DOT || byteAt(at - 1) >= 0x80)) at--;
  return at;
}

export function isUppercaseName(start: usize, end: usize): bool {
  for (let at = start; at < end; at++) {
    if (isLower(byteAt(at))) return false;
  }
  return isUpper(byteAt(start));
}

/** Returns the end of the previous word of a name. */
function wordEndBefore(start: usize): usize {
  const byte = byteAt(start - 1);
  return start - usize(byte == UNDERSCORE || byte == DASH || byte == DOT);
}

/** Returns the start of the number that ends a name, as in `_2` and `V10`. */
function numberStart(end: usize): usize {
  const start = end - 1 - usize(isDigit(byteAt(end - 2)));
  return start - usize((byteAt(start - 1) | 0x20) == 0x76 && startsWord(start - 1));
}

/** Whether the name is that of a parameter of a URL or of a cookie. */
function isParameter(start: usize, end: usize): bool {
  const before = byteAt(start - 1 - usize(byteAt(start - 1) == SPACE));
  return byteAt(end) == EQUALS && (before == QUESTION || before == AMPERSAND || before == SEMICOLON);
}

/** `session_id` and `sessionId` usually correlate records, whereas these spellings are the names of cookies. */
function isSessionCookie(start: usize, end: usize): bool {
  if (end - start == 9) return hasWord(start, "sessionid") && isLower(byteAt(start + 7));
  return byteAt(end) == EQUALS && (hasWord(end - 8, "_session") || hasWord(end - 4, ".sid"));
}

/** Returns a class if a word other than the last is that of a credential, as in `API_KEY_STRIPE`, but not in `API_KEY_FILE`. Otherwise 0. */
export function classOfInnerWords(settings: MaskSettings, end: usize): u32 {
  const start = nameStart(end);
  let last = end - 1;
  while (last > start && !(isLetter(byteAt(last)) && startsWord(last))) last--;
  if (classOfWord(settings, last, end) == DESCRIPTIVE) return 0;
  for (let at = last; at > start; at--) {
    if (!isLetter(byteAt(at)) || !startsWord(at)) continue;
    const kind = classOfEnding(settings.keys, wordEndBefore(at));
    if (kind == STRONG || kind == WEAK) return kind == STRONG || isUppercaseName(start, end) ? QUALIFIED : RANDOM;
  }
  return 0;
}

/** Returns the class of the key that ends at `end`, or 0. A number or a qualifier, as in `SECRET_PROD_2`, does not change it. */
export function classOfKey(settings: MaskSettings, end: usize): u32 {
  let kind = classOfEnding(settings.keys, end);
  if (kind == INDIRECT && !isNameByte(byteAt(endingStart - 1))) return kind;
  let stemEnd = end;
  for (let count = 0; count < MAX_QUALIFIERS; count++) {
    if (kind == QUALIFIER || kind == INDIRECT) stemEnd = wordEndBefore(endingStart);
    else if (kind == 0 && isDigit(byteAt(stemEnd - 1))) stemEnd = wordEndBefore(numberStart(stemEnd));
    else break;
    kind = classOfEnding(settings.keys, stemEnd);
    if (kind == NAMED || kind == COOKIE || kind == VAGUE || kind == PARAMETER) return 0;
  }
  if (kind == PARAMETER || kind == GENERIC) {
    const wordStart = endingStart;
    const start = nameStart(end);
    // In a URL, `sid` is as often the ID of a shop or a site.
    if (isParameter(start, end) && wordStart == start && (byteAt(start - 1) == SPACE || !hasWord(start, "sid"))) return RANDOM;
    if (kind == PARAMETER) return isSessionCookie(start, end) ? RANDOM : 0;
    return wordStart == start ? MIXED_CASE : RANDOM;
  }
  if (kind == QUALIFIER || kind == INDIRECT) kind = 0;
  if (kind == 0 && hasWord(end - 5, "value")) return INDIRECT;
  return kind == 0 && !isLower(byteAt(end - 1)) && isWordByte(byteAt(end - 1)) ? classOfInnerWords(settings, end) : kind;
}

/** Whether a key of this class names a secret only if its value looks like one. */
@inline
export function isUncertain(kind: u32): bool {
  return kind == VAGUE || kind - RANDOM <= QUALIFIED - RANDOM;
}

function isLongWord(start: usize, end: usize): bool {
  for (let at = start; at < end; at++) {
    if (!isBase64(byteAt(at)) && !isNameByte(byteAt(at))) return false;
  }
  return end - start >= MIN_VAGUE_BYTES;
}

/** Whether a value is a secret after a key of an uncertain class. */
export function looksSecret(kind: u32, start: usize, end: usize): bool {
  if (kind == VAGUE && isLongWord(start, end)) return true;
  if (kind == MIXED_CASE) return looksRandom(start, end, MIN_GENERIC_BYTES) && isLongWord(start, end) && hasBothCases(start, end);
  return isUuid(start, end) ? kind == QUALIFIED : looksRandom(start, end, MIN_RANDOM_BYTES);
}

function hasBothCases(start: usize, end: usize): bool {
  let cases: u32 = 0;
  for (let at = start; at < end; at++) cases |= u32(isUpper(byteAt(at))) | (u32(isLower(byteAt(at))) << 1);
  return cases == 3;
}
