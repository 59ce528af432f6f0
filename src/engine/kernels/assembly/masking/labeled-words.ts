/**
 * Masks a random word after the name of a credential, in any syntax: `token is X`, `"AUTH" "X"`, `| api_key | X |` or
 * `["secret"]=> string(24) "X"`. The search starts at the word, so the names cost no time elsewhere.
 */

import {
  BAR, CLOSE_BRACKET, COLON, COMMA, DASH, DOT, EQUALS, isDigit, isUpper, isWordByte, LESS, OPEN_BRACKET, SLASH, SPACE, STAR, ZERO,
} from "../ascii";
import { hasByte } from "../bytes";
import { byteAt, hasWord, inRange, isNameByte, isQuote, splat } from "./characters";
import { depthAt, endsLine, fill } from "./decoded-text";
import { classOfInnerWords, classOfKey, isUncertain, isUppercaseName, looksSecret, nameStart, RANDOM, STRONG, VAGUE, WEAK } from "./key-names";
import { isUuid, looksRandom, UUID_BYTES } from "./random-words";
import { classOfWord, FILLER, MaskSettings } from "./settings";
import { MAX_JUDGED_BYTES, unquotedEnd } from "./value-ends";

const MAX_GAP_BYTES: usize = 48;
const MAX_WORDS = 6;
const MAX_LENGTH_DIGITS: usize = 4;
const MIN_PASSWORD_BYTES: usize = 6;
const MIN_TOKEN_BYTES: usize = 12;
/** As in `apikey_a`. */
const MIN_KEY_BYTES = 8;
const MAX_OWNER_BYTES: usize = 64;
const MAX_WORD_BYTES: usize = 4096;

/** What the gaps between a label and its word contain. */
const HAS_QUOTE: u32 = 1;
const HAS_COMMA: u32 = 2;
const HAS_SIGN: u32 = 4;
const HAS_LINE_END: u32 = 8;
let marks: u32 = 0;

/** Whether a byte belongs to the vertical line of box drawing, U+2502. */
function isInBoxBar(at: usize): bool {
  const first = at - (byteAt(at) == 0x82 ? 2 : usize(byteAt(at) == 0x94));
  return (load<u32>(first) & 0xffffff) == 0x8294e2;
}

/** Returns the end of the previous word, or 0 if a masked value, a column or a part of the record's header precedes `end`. */
function gapStart(end: usize): usize {
  let at = end;
  for (; !isWordByte(byteAt(at - 1)); at--) {
    const byte = byteAt(at - 1);
    if (byte == 0 || byte == STAR || (byte >= 0x80 && !isInBoxBar(at - 1)) || end - at == MAX_GAP_BYTES) return 0;
    if (byteAt(at) == SPACE && (byte == DOT || (byte == DASH && byteAt(at - 2) == SPACE && byteAt(at - 3) > SPACE))) return 0;
    if (byte == CLOSE_BRACKET && !isQuote(byteAt(at - 2))) return 0;
    if (byte == OPEN_BRACKET && byteAt(at - 2) == SPACE && isWordByte(byteAt(at - 3))) return 0;
    if (isQuote(byte)) marks |= HAS_QUOTE;
    else if (byte == COMMA) marks |= HAS_COMMA;
    else if (byte == COLON || byte == EQUALS || byte == BAR) marks |= HAS_SIGN;
    else if (endsLine(at - 1)) marks |= HAS_LINE_END;
    // A line that starts with anything but the word may be the next record.
    if (endsLine(at - 1) && byteAt(at) > SPACE && !isAlone(at)) return 0;
  }
  return at;
}

function isAlone(start: usize): bool {
  let at = start;
  while (byteAt(at) > SPACE && at - start < MAX_WORD_BYTES) at++;
  return endsLine(at) && byteAt(start) != OPEN_BRACKET && !hasWord(start + 4, "-");
}

/** Whether a word is a type, a length or a verb between a label and its value. */
function isFiller(settings: MaskSettings, start: usize, end: usize): bool {
  if (isDigit(byteAt(start))) return end - start <= MAX_LENGTH_DIGITS && byteAt(start - 1) > SPACE;
  return classOfWord(settings, start, end) == FILLER || hasWord(start - 2, "</key>");
}

/** Returns the class of the label in `password for ann: X`, `AUTH ann X` or `LOGIN ann X`. `owner` is the start of `ann`. */
function classBeforeOwner(settings: MaskSettings, owner: usize, isAssigned: bool): u32 {
  let end = owner;
  while (owner - end < MAX_OWNER_BYTES && byteAt(end - 1) > SPACE) end--;
  if (byteAt(--end) != SPACE) return 0;
  if (hasWord(end - 5, " user")) end -= 5;
  if (isAssigned && hasWord(end - 4, " for")) return classOfKey(settings, end - 4) == STRONG ? STRONG : 0;
  const isQuoted = isQuote(byteAt(end - 1));
  end -= usize(isQuoted);
  const start = nameStart(end);
  const isCommand = end - start == 4 ? hasWord(start, "auth") : end - start == 5 && hasWord(start, "login");
  return isCommand && (marks & HAS_SIGN) == 0 && (isQuoted || isUppercaseName(start, end)) ? RANDOM : 0;
}

function classOfLabel(settings: MaskSettings, start: usize, end: usize, isAssigned: bool): u32 {
  if (byteAt(start - 1) == SLASH && byteAt(start - 2) != LESS) return 0;
  const kind = classOfKey(settings, end);
  // The name of a logger may end with `token`, and precede the ID of a request.
  if ((kind != STRONG || hasWord(end - 5, "token")) && marks == 0 && hasByte(start, end, DOT)) return 0;
  if ((marks & (HAS_COMMA | HAS_QUOTE)) == HAS_COMMA && kind != STRONG) return 0;
  if (kind == STRONG || kind == WEAK) return kind;
  if (kind == VAGUE) return isUppercaseName(start, end) || isQuote(byteAt(end)) || byteAt(end) == COLON ? RANDOM : 0;
  if (isUncertain(kind)) return (marks & (HAS_LINE_END | HAS_COMMA)) == 0 ? kind : 0;
  if (end - start == 5 && hasWord(start, "basic") && isUpper(byteAt(start))) return marks == 0 ? RANDOM : 0;
  if (kind != 0) return 0;
  const sign = byteAt(end + usize(isQuote(byteAt(end)) || byteAt(end) == SPACE));
  const inner: u32 = sign == EQUALS || (sign == COLON && byteAt(end) != SPACE) ? classOfInnerWords(settings, end) : 0;
  if (inner != 0) return inner;
  return (marks & HAS_LINE_END) == 0 && sign != EQUALS ? classBeforeOwner(settings, start, isAssigned || sign == COLON) : 0;
}

function labelBefore(settings: MaskSettings, word: usize): u32 {
  marks = 0;
  let isAssigned = false;
  for (let count = 0, start = word; count < MAX_WORDS; count++) {
    const end = gapStart(start);
    if (end == 0) break;
    start = nameStart(end);
    // The user in `"ann:password"`.
    if (end + 1 == word && byteAt(end) == COLON && isQuote(byteAt(start - 1)) && classOfKey(settings, end) == 0 && !hasWord(start, "sha")) continue;
    if (!isFiller(settings, start, end)) return classOfLabel(settings, start, end, isAssigned);
    if (hasWord(start, "is ")) isAssigned = true;
  }
  return 0;
}

/** Whether a word is itself a key. The padding of Base64 is not a separator. */
function isKey(start: usize): bool {
  let at = start;
  while ((isNameByte(byteAt(at)) || byteAt(at) == DOT) && at - start < MAX_WORD_BYTES) at++;
  if (isQuote(byteAt(at))) return byteAt(at + 1) == COLON;
  return byteAt(at) == EQUALS ? isWordByte(byteAt(at + 1)) : byteAt(at) == COLON && hasWord(start, "sha");
}

/** Rules out names in lowercase, dates, numbers and addresses, which most long words are, from their first 16 characters. */
@inline
function mayBeRandom(start: usize): bool {
  const bytes = v128.load(start);
  const lowercase = i8x16.bitmask(inRange(bytes, splat(0x80 - 0x61), splat(0x80 + 26)));
  const capitals = i8x16.bitmask(inRange(bytes, splat(0x80 - 0x41), splat(0x80 + 26)));
  const digits = i8x16.bitmask(inRange(bytes, splat(0x80 - ZERO), splat(0x80 + 10)));
  const letters = lowercase | capitals;
  return ((digits & ((letters << 1) | (letters >> 1))) | (capitals & (lowercase << 1))) != 0 || letters + digits == 0xffff;
}

function wordEnd(start: usize, maxBytes: usize): usize {
  let end = unquotedEnd(start, depthAt(start - 1), 0, maxBytes);
  for (let at = start; at < end && isQuote(byteAt(start - 1)); at++) {
    if (byteAt(at) == byteAt(start - 1)) end = at;
  }
  return end - usize(byteAt(end - 1) == DOT || byteAt(end - 1) == COLON);
}

/** Whether a sign precedes a word, and the key before that has several words, of which one is a credential's. A bar always qualifies. */
@inline
function mayFollowSecretKey(settings: MaskSettings, word: usize): bool {
  let sign = word - 1 - usize(isQuote(byteAt(word - 1)));
  sign -= usize(byteAt(sign) == SPACE);
  if (byteAt(sign) != EQUALS && byteAt(sign) != COLON && byteAt(sign) != BAR) return false;
  const keyEnd = sign - usize(isQuote(byteAt(sign - 1)));
  // Most such keys end with `id`.
  if ((load<u16>(keyEnd - 2) | 0x2020) == 0x6469) return false;
  if (byteAt(sign) == BAR) return true;
  // The letters, `_` and `-` of a name all come after the comma in ASCII, unlike a quote or a space.
  const bytes = v128.load(keyEnd - 16);
  const delimiters = i8x16.bitmask(i8x16.lt_u(bytes, i8x16.splat(i8(DASH))));
  const length = min(16, clz(delimiters << 16));
  const lowercase = i8x16.bitmask(inRange(bytes, splat(0x80 - 0x61), splat(0x80 + 26)));
  const isOneWord = length < 16 && clz(~lowercase << 16) >= length - 1;
  return length >= MIN_KEY_BYTES && !isOneWord && classOfInnerWords(settings, keyEnd) != 0;
}

/** Looks at a word that follows a slash. One in 64 keys in Base64 starts with that. */
export function maskWordAfterSlash(settings: MaskSettings, start: usize): void {
  if (mayFollowSecretKey(settings, start - 1) && mayBeRandom(start)) maskLabeledWord(settings, start - 1);
}

/** Looks at a word that `maskTokens` has found. Most of those that seem random are the UUIDs of requests. */
export function maskLongWord(settings: MaskSettings, start: usize): void {
  const uuid = start + (byteAt(start + 3) == DASH ? 4 : 0);
  const isCandidate = !isUuid(uuid, uuid + UUID_BYTES) || mayFollowSecretKey(settings, start);
  if (isCandidate && mayBeRandom(start)) maskLabeledWord(settings, start);
}

function maskLabeledWord(settings: MaskSettings, start: usize): void {
  const kind = labelBefore(settings, start);
  if (kind == 0 || isKey(start)) return;
  const end = wordEnd(start, MAX_JUDGED_BYTES);
  const isSecret =
    kind == STRONG ? looksRandom(start, end, MIN_PASSWORD_BYTES)
    : kind == WEAK ? looksRandom(start, end, MIN_TOKEN_BYTES) && !isUuid(start, end)
    : isUncertain(kind) && looksSecret(kind, start, end);
  if (isSecret) fill(start, wordEnd(start, usize.MAX_VALUE), STAR);
}

/** Looks at the word after `password`, which may be too short for `maskTokens` to find. */
export function maskNextWord(settings: MaskSettings, labelEnd: usize): void {
  let at = labelEnd;
  for (let count = 0; count < MAX_WORDS; count++) {
    const gap = at;
    while (!isWordByte(byteAt(at)) && !endsLine(at) && at - gap < MAX_GAP_BYTES) at++;
    const start = at;
    while (isWordByte(byteAt(at))) at++;
    if (at == start) return;
    if (!isFiller(settings, start, at)) return maskLabeledWord(settings, start);
  }
}
