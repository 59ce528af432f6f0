/** Finds the clauses in which `key: value` is a field. */

import { APOSTROPHE, BAR, COLON, COMMA, DASH, DOLLAR, DOT, EXCLAMATION, isCloser, isDigit, isLetter, isOpener, isUpper, isWordByte, QUOTE, SPACE, TAB } from "./ascii";
import { byteAt, endOfKey, has, isInLine, isKeyStart, isSeparator, keep, startsPair, textEnd, textStart, trimEnd } from "./field-text";
import { TEXT } from "./records";
import { isListed } from "./token-classes";

const MAX_LOOKAHEAD: usize = 512;
const MAX_UNIT_BYTES: usize = 3;
/** No word of the lists below is longer. */
const MAX_WORD_BYTES: usize = 10;
const SQL_VERBS = "select insert update delete with create alter drop merge replace call explain grant copy ";
const MAX_WORDS = 4;
const MAX_NUMBER_BYTES: usize = 24;

function isBetweenClauses(at: usize): bool {
  const last = byteAt(at - 1);
  if (last != SPACE) return at == textStart || isOpener(last) || isSeparator(last) || last == TAB;
  const mark = byteAt(at - 2);
  if (mark == DASH) return byteAt(at - 3) == SPACE;
  if (isDigit(mark) || isSeparator(mark) || isCloser(mark) || mark == SPACE || mark == TAB) return true;
  return mark == DOT || mark == EXCLAMATION || mark == QUOTE || mark == APOSTROPHE || mark == 0x3e || mark == 0x3f; // > ?
}

/** Whether a capital letter follows a duration or a size, and a space. */
function followsQuantity(at: usize): bool {
  if (!isUpper(byteAt(at)) || byteAt(at - 1) != SPACE) return false;
  let unit = at - 2;
  const prefix = byteAt(unit - 1);
  if (byteAt(unit) == 0x73) unit -= usize(prefix == 0x6d || prefix == 0x75 || prefix == 0x6e); // s, ms, us and ns
  else if (byteAt(unit) == 0x42) unit -= usize(prefix == 0x4b || prefix == 0x4d || prefix == 0x47); // B, KB, MB and GB
  else return false;
  return isDigit(byteAt(unit - 1 - usize(byteAt(unit - 1) == SPACE)));
}

/** Whether only a number is between a label and this address. */
function followsLoneNumber(at: usize): bool {
  let start = at;
  while (at - start < MAX_NUMBER_BYTES && (isDigit(byteAt(start - 1)) || byteAt(start - 1) == DOT)) start--;
  return start < at && isDigit(byteAt(start)) && byteAt(start - 1) == SPACE && byteAt(start - 2) == COLON;
}

export function startsClause(at: usize): bool {
  if (isBetweenClauses(at) || followsQuantity(at)) return true;
  return byteAt(at - 1) == SPACE && (byteAt(at - 2) == COLON || (isUpper(byteAt(at - 2)) && isUpper(byteAt(at - 3)) && isUpper(byteAt(at - 4))));
}

function startsLabel(at: usize): bool {
  const end = endOfKey(at);
  return isKeyStart(byteAt(at)) && byteAt(end) == COLON && byteAt(end + 1) == SPACE;
}

/** Whether a label of up to {@link MAX_WORDS} capitalized words starts here. */
function startsTitle(at: usize): bool {
  let word = at;
  for (let words = 0; words < MAX_WORDS && isUpper(byteAt(word)); words++) {
    if (startsLabel(word)) return true;
    word = endOfKey(word) + 1;
    if (byteAt(word - 1) != SPACE) break;
  }
  return false;
}

function endsClause(at: usize): bool {
  const byte = byteAt(at);
  const following = byteAt(at + 1);
  if (isSeparator(byte)) return following <= SPACE || startsLabel(at + 1);
  if (byte == DOT || byte == EXCLAMATION) {
    const initial = at - 1 - usize(byteAt(at - 1) - 0x61 < 26);
    return following <= SPACE && byteAt(at - 1) != DOT && !(isUpper(byteAt(initial)) && !isWordByte(byteAt(initial - 1)));
  }
  if (byte != SPACE) return byte == TAB;
  const isAfterGap = byteAt(at - 1) == SPACE || followsLoneNumber(at);
  if ((isAfterGap || followsQuantity(at + 1)) && startsTitle(at + 1)) return true;
  const next = following == DASH && byteAt(at + 2) == SPACE ? at + 3 : at + 1 + usize(isOpener(following));
  return (isKeyStart(byteAt(next)) && startsPair(next)) || (isBetweenClauses(next) && startsLabel(next));
}

/** Whether the text from `start` to `end` is one of `words`, in any case. */
function isWord(start: usize, end: usize, words: string): bool {
  if (end - start > MAX_WORD_BYTES) return false;
  for (let at = start; at < end; at++) if (!isLetter(byteAt(at))) return false;
  return isListed(start, end, words, 0x20);
}

function endOfLetters(start: usize): usize {
  let at = start;
  while (at - start <= MAX_WORD_BYTES && isWordByte(byteAt(at))) at++;
  return at;
}

function startsWithVerb(start: usize, verbs: string): bool {
  const end = endOfLetters(start);
  return byteAt(end) == SPACE && isWord(start, end, verbs);
}

function followsKeyword(end: usize): bool {
  let start = end;
  while (end - start <= MAX_WORD_BYTES && isWordByte(byteAt(start - 1))) start--;
  return isWord(start, end, "where and or not on set when select having by ");
}

function endsStatement(start: usize, at: usize): bool {
  if (!endsClause(at)) return false;
  const byte = byteAt(at);
  if (byte == SPACE) return byteAt(at - 1) != COMMA && !followsKeyword(at);
  if (byte != COMMA && byte != BAR) return true;
  const next = at + 1 + usize(byteAt(at + 1) == SPACE);
  return startsLabel(next) || (isKeyStart(byteAt(next)) && startsPair(next) && !startsWithVerb(start, "insert update merge with "));
}

@inline
function depthChange(at: usize): i32 {
  return i32(isOpener(byteAt(at))) - i32(isCloser(byteAt(at)));
}

function endOfClause(start: usize, isSql: bool): usize {
  let at = start;
  let depth = 0;
  let isQuoted = false;
  let fallback: usize = 0;
  for (; isInLine(at) && (fallback == 0 || at - fallback <= MAX_LOOKAHEAD); at++) {
    const byte = byteAt(at);
    if (isWordByte(byte)) continue;
    if (byte == APOSTROPHE && isSql) isQuoted = !isQuoted;
    if (!isQuoted) depth += depthChange(at);
    if (depth < 0) break;
    const isOutside = depth == 0 && !isQuoted;
    if (isOutside) fallback = 0;
    else if (fallback != 0 || !(isQuoted || byte == COMMA)) continue;
    if (!(isSql ? endsStatement(start, at) : endsClause(at))) continue;
    if (isOutside) break;
    fallback = at;
  }
  return fallback == 0 ? at : fallback;
}

@inline
function isGapAt(at: usize): bool {
  return byteAt(at) == SPACE && byteAt(at + 1) == SPACE;
}

export function isFailedStatement(key: usize): bool {
  return has(key, 0x4d4554415453, 6) && has(key + 6, 0x20203a544e45, 6); // STATEM, and ENT with a colon and two spaces
}

function takesRest(key: usize, keyEnd: usize, value: usize): bool {
  const followsGap = key == textStart || isGapAt(key - 2);
  if (byteAt(value) == DOLLAR && followsGap && isWord(key, keyEnd, "parameters ")) return true;
  return (followsGap || value > keyEnd + 2) && isWord(key, keyEnd, "statement ");
}

/** Returns 0 unless the value is a number, with an optional unit, that two spaces follow. */
function endOfNumberBeforeGap(value: usize): usize {
  if (!isDigit(byteAt(value))) return 0;
  let end = value;
  while (end - value < MAX_NUMBER_BYTES && (isDigit(byteAt(end)) || byteAt(end) == DOT)) end++;
  if (isGapAt(end)) return end;
  const unit = end + usize(byteAt(end) == SPACE);
  for (end = unit; end - unit < MAX_UNIT_BYTES && isLetter(byteAt(end)); ) end++;
  return end > unit && isGapAt(end) ? end : 0;
}

export function precedesStatement(value: usize): bool {
  const end = endOfNumberBeforeGap(value);
  return end != 0 && isWord(end + 2, endOfLetters(end + 2), "statement execute parse bind plan fastpath ");
}

function endOfValue(key: usize, keyEnd: usize, value: usize): usize {
  if (takesRest(key, keyEnd, value)) return textEnd;
  if (precedesStatement(value)) return endOfNumberBeforeGap(value);
  return endOfClause(value, isLetter(byteAt(value)) && isWord(key, keyEnd, "statement stmt query sql ") && startsWithVerb(value, SQL_VERBS));
}

/** Keeps the unquoted value at `start` of the label from `key` to `keyEnd`. */
export function keepLabeledValue(key: usize, keyEnd: usize, start: usize): void {
  keep(TEXT, start, trimEnd(start, endOfValue(key, keyEnd, start)));
}
