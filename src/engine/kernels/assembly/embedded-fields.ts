/**
 * Finds a field in the text of a record.
 *
 * | written as | by |
 * |---|---|
 * | `key=value`, `key="a b"`, `key='a b'`, `key=[a b]` | klog, logfmt, most programs |
 * | `"key"="value"` | klogr |
 * | `key=<value>` | Postfix, and klog for a value of several lines |
 * | `user=ada,app=pgAdmin 4,client=…` | PostgreSQL's prefix |
 * | `a=1 ; b=two words`, and likewise between tabs, `;`, `, ` or bars | sudo, LEEF |
 * | `a=two words b=1` after `CEF:0` | the Common Event Format |
 * | `, key: value` | nginx's error log |
 * | `key: value` or `Two Words: value` at the start of another clause; see labeled-values.ts | application messages |
 * | `<key>value</key>`; see xml-fields.ts | Windows events |
 * | `{"key":"value","user":{"id":7}}`, which may be truncated | zap, Monolog |
 *
 * The first line that has a field supplies it. Later lines have no labels, and the calls in traces of Python and PHP have no fields.
 * Quoted text has none, so `err="no user=eve"` is one field. Of several fields with one name,
 * those in the fewest brackets apply, because brackets often quote another record.
 *
 * Every loop consumes what it has scanned, so the time is linear even if a quote or a bracket is never closed.
 */

import {
  APOSTROPHE, BACKSLASH, CLOSE_BRACE, COLON, COMMA, DOT, EQUALS, isCloser, isKeyByte, isOpener, isWordByte, NEWLINE, OPEN_BRACE, QUOTE,
  SPACE, TAB,
} from "./ascii";
import { hasByte } from "./bytes";
import {
  byteAt, endOfKey, findName, foundKind, foundSpan, hasPrefix, isInLine, isKeyStart, isName, isSeparator, keep, nameEnd, nameStart,
  setFound, skipWhitespace, startsPair, textEnd, textStart, trimEnd, useName, useText,
} from "./field-text";
import { isFailedStatement, keepLabeledValue, precedesStatement, startsClause } from "./labeled-values";
import { findNewline } from "./lines";
import { endOfString } from "./record-values";
import { ABSENT, ESCAPED, TEXT } from "./records";
import { startsWith } from "./traces/text";
import { i64At, isNull, setI64, spanLength, spanOf, Vector } from "./vector";
import { scanXml } from "./xml-fields";
import { decodeXml, IN_ATTRIBUTE } from "./xml-text";

const MAX_DEPTH: u32 = 8;
const MAX_LABELS: u32 = 64;
/** Indexes into `FIELD_SYNTAXES`. */
const CLAUSES: u32 = 1;
const XML: u32 = 2;
const OWN_XML: u32 = 3;
/** Stands for the separator ` ; `. Any other is its byte. */
const SPACED_SEMICOLON: u32 = 0x100;
/** The kind of a CEF value until `decodeFieldValues` has run. Those of XML precede it. */
const IN_CEF: u32 = 0xff;

let readsAllLines = false;
let readsClauses: bool = false;
/** Whether the name is a label of several words. */
let hasSpaces: bool = false;
/** What the scan has seen of the text so far. */
let isCef: bool = false;
let pairs: u32 = 0;
let labels: u32 = 0;
/** The best value so far, the address of its field, and whether that is a label which follows no comma. */
let bestKind: u32 = ABSENT;
let bestSpan: u64 = 0;
let bestField: usize = 0;
let isBestLabel: bool = false;
/** Whether the value that was just found is that of such a label. */
let isLabel: bool = false;
/** Whether the best value, and the one that was just found, take precedence at any depth. */
let isBestFirm: bool = false;
let isFirm: bool = false;
/** The number of open brackets at `depthCursor`, and at `bestField` once that has a rival. */
let depthCursor: usize = 0;
let openBrackets: u32 = 0;
let bestDepth: u32 = 0;

/**
 * Writes the token of a field, and its kind, for each live row. `name` is the address of a span with the name in lowercase.
 * Returns the size of the values that need `decodeFieldValues`.
 */
export function findEmbeddedFields(text: Vector, name: usize, live: usize, tokens: Vector, kinds: usize, rows: u32, syntax: u32, inAllLines: bool): u32 {
  readsAllLines = inAllLines;
  let encodedBytes: u32 = 0;
  readsClauses = syntax >= CLAUSES;
  useName(load<u64>(name));
  hasSpaces = false;
  for (let at = nameStart; at < nameEnd && readsClauses; at++) hasSpaces = hasSpaces || load<u8>(at) == SPACE;
  for (let row: u32 = 0; row < rows; row++) {
    useText(load<u8>(live + row) != 0 && isNull(text, row) == 0 ? u64(i64At(text, row)) : 0);
    const first = findName(textStart);
    if (first != 0) {
      if (syntax >= XML) scanXml(first, syntax == OWN_XML);
      if (foundKind == ABSENT) scanText();
      if (foundKind == ABSENT && syntax == CLAUSES) scanXml(first, false);
    }
    store<u8>(kinds + row, u8(foundKind));
    setI64(tokens, row, i64(foundSpan));
    if (foundKind >= IN_ATTRIBUTE) encodedBytes += u32(spanLength(foundSpan));
  }
  return encodedBytes;
}

/** Whether the field of the last row is a label that follows no comma, and may thus be part of a sentence. */
export function isFoundLabel(): bool {
  return foundKind < IN_ATTRIBUTE && isBestLabel && !isBestFirm;
}

/** Decodes the values of XML and CEF to `target`. In CEF, a backslash escapes an equals sign or another backslash. */
export function decodeFieldValues(tokens: Vector, kinds: usize, target: usize, rows: u32): void {
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    const kind = u32(load<u8>(kinds + row));
    if (kind < IN_ATTRIBUTE) continue;
    const start = top;
    useText(u64(i64At(tokens, row)));
    if (kind != IN_CEF) top = decodeXml(kind, top);
    else for (let at = textStart; at < textEnd; at++) {
      if (byteAt(at) == BACKSLASH && (byteAt(at + 1) == EQUALS || byteAt(at + 1) == BACKSLASH)) at++;
      store<u8>(top++, byteAt(at));
    }
    store<u8>(kinds + row, u8(TEXT));
    setI64(tokens, row, i64(spanOf(start, u32(top - start))));
  }
}

/** `open` is a quote. Returns the address of the closing quote, or the end of the text. */
function closingQuote(open: usize): usize {
  return min(endOfString(open + 1, textEnd), textEnd);
}

@inline
function startsObject(at: usize): bool {
  return byteAt(at) == OPEN_BRACE && byteAt(skipWhitespace(at + 1)) == QUOTE;
}

function scanText(): void {
  isCef = false;
  pairs = 0;
  labels = 0;
  bestKind = ABSENT;
  bestSpan = 0;
  isLabel = false;
  isBestFirm = false;
  isFirm = false;
  depthCursor = textStart;
  openBrackets = 0;
  const hadClauses = readsClauses;
  let hasQuotes = true;
  let isInPython = false;
  let at = textStart;
  while (at < textEnd) {
    const start = at;
    const byte = u32(load<u8>(at));
    if (byte == NEWLINE) {
      if (!readsAllLines || bestKind != ABSENT) break;
      readsClauses = false;
      isInPython = isInPython || startsWith(at, textEnd, '\n  File "');
      const isCode = byteAt(at + 1) == 0x23 || (isInPython && byteAt(at + 1) == SPACE);
      at = isCode ? findNewline(at + 1, textEnd) : at + 1;
      continue;
    }
    if (isKeyByte(byte)) {
      at = scanWord(at);
    } else if (startsObject(at)) {
      at = scanObject(at, nameStart, 1);
    } else if (byte == QUOTE && hasQuotes && !isWordByte(byteAt(at - 1))) {
      const close = closingQuote(at);
      hasQuotes = close < textEnd;
      const isKey = hasQuotes && byteAt(close + 1) == EQUALS && isKeyStart(byteAt(at + 1)) && endOfKey(at + 1) == close;
      at = isKey ? scanPair(at + 1, close, close + 2) : (hasQuotes ? close : at) + 1;
    } else {
      at++;
      continue;
    }
    if (foundKind != ABSENT) keepBest(start);
  }
  readsClauses = hadClauses;
  setFound(bestKind, bestSpan);
}

/** Moves the found value, of the field at this address, to `bestSpan` unless the earlier one takes precedence. */
function keepBest(field: usize): void {
  let isBetter = isFirm || !isBestFirm;
  if (bestKind != ABSENT && !isFirm && !isBestFirm) {
    if (bestField >= depthCursor) bestDepth = depthAt(bestField);
    const depth = depthAt(field);
    isBetter = depth == bestDepth ? isBestLabel || !isLabel : depth < bestDepth;
    if (isBetter) bestDepth = depth;
  }
  if (isBetter) {
    bestKind = foundKind;
    bestSpan = foundSpan;
    bestField = field;
    isBestLabel = isLabel;
    isBestFirm = isFirm;
  }
  isFirm = false;
  isLabel = false;
  setFound(ABSENT, 0);
}

/** Returns the number of brackets outside quotes that are open at an address. The addresses must ascend. */
function depthAt(address: usize): u32 {
  for (; depthCursor < address; depthCursor++) {
    const byte = u32(load<u8>(depthCursor));
    if (byte == QUOTE && !isWordByte(byteAt(depthCursor - 1))) depthCursor = closingQuote(depthCursor);
    else if (isOpener(byte)) openBrackets++;
    else if (isCloser(byte) && openBrackets > 0) openBrackets--;
  }
  return openBrackets;
}

/** Returns the address after a word or, if the word is the key of a pair, after its value. */
function scanWord(key: usize): usize {
  const keyEnd = endOfKey(key);
  const before = byteAt(key - 1);
  const next = byteAt(keyEnd);
  if (hasSpaces && next == SPACE) scanWords(key);
  if (next != EQUALS && next != COLON) return keyEnd;
  if (keyEnd - key == 3 && load<u32>(key) == 0x3a464543) { // CEF:
    const version = keyEnd + 1 + usize(byteAt(keyEnd + 1) == SPACE);
    if (byteAt(version) - 0x30 < 10 && byteAt(version + 1) == 0x7c) isCef = true;
  }
  if (!isKeyStart(byteAt(key)) || !(before <= SPACE || before == COLON || isOpener(before) || isSeparator(before))) return keyEnd;
  if (next == EQUALS) return byteAt(keyEnd + 1) == EQUALS ? keyEnd : scanPair(key, keyEnd, keyEnd + 1);
  if (byteAt(keyEnd + 1) == SPACE) scanLabel(key, keyEnd);
  return keyEnd;
}

/** Reads a label of several words, if it is the name. */
function scanWords(key: usize): void {
  const keyEnd = key + (nameEnd - nameStart);
  if (byteAt(keyEnd) == COLON && byteAt(keyEnd + 1) == SPACE && isName(nameStart, key, keyEnd)) scanLabel(key, keyEnd);
}

function scanLabel(key: usize, keyEnd: usize): void {
  const followsComma = byteAt(key - 1) == SPACE && byteAt(key - 2) == COMMA;
  if (!followsComma && (!readsClauses || !(startsClause(key) || isFailedStatement(key)) || ++labels > MAX_LABELS)) return;
  if (!isName(nameStart, key, keyEnd)) return;
  let value = keyEnd + 2;
  while (readsClauses && byteAt(value) == SPACE) value++;
  if (byteAt(value) == QUOTE || byteAt(value) == APOSTROPHE) {
    scanQuoted(value, true);
  } else if (readsClauses) {
    keepLabeledValue(key, keyEnd, value);
    isFirm = precedesStatement(value);
  } else {
    let end = value;
    while (isInLine(end) && !(byteAt(end) == COMMA && byteAt(end + 1) == SPACE)) end++;
    keep(TEXT, value, end);
  }
  isLabel = !followsComma && foundKind != ABSENT;
}

/** Returns the address after a value in quotes or apostrophes. An apostrophe inside a word, as in `'can't'`, closes nothing. */
function scanQuoted(open: usize, isWanted: bool): usize {
  if (byteAt(open) == QUOTE) {
    const close = closingQuote(open);
    if (isWanted) keep(ESCAPED, open + 1, close);
    return close + 1;
  }
  let end = open + 1;
  while (end < textEnd && byteAt(end) != NEWLINE && !(byteAt(end) == APOSTROPHE && !isWordByte(byteAt(end + 1)))) end++;
  if (isWanted) keep(TEXT, open + 1, end);
  return byteAt(end) == APOSTROPHE ? end + 1 : end;
}

function scanPair(key: usize, keyEnd: usize, value: usize): usize {
  const isWanted = isName(nameStart, key, keyEnd);
  const first = byteAt(value);
  let end = value + 1;
  pairs++;
  if (first == QUOTE || first == APOSTROPHE) return scanQuoted(value, isWanted);
  if (first == 0x3c && byteAt(value + 1) == NEWLINE) {
    while (end < textEnd && !(byteAt(end) == NEWLINE && byteAt(end + 1) == SPACE && byteAt(end + 2) == 0x3e)) end++;
    if (isWanted) keep(TEXT, skipWhitespace(value + 1), end);
    return end + 3;
  }
  if (isCef) {
    end = value;
    while (isInLine(end) && !(byteAt(end) == SPACE && startsPair(end + 1))) end++;
    end = trimEnd(value, end);
    if (isWanted) keep(IN_CEF, value, end);
    return end;
  }
  end = endOfWord(isOpener(first) ? endOfBrackets(value) : value);
  if (byteAt(key - 1) == COMMA && byteAt(end) == SPACE) end = endOfListItem(end);
  if (end > value && byteAt(end) == SPACE) {
    const phraseEnd = trimEnd(end, endOfPhrase(key, end));
    if (phraseEnd > end && !isLabeledNumber(value, phraseEnd)) {
      if (isWanted) keep(TEXT, value, phraseEnd);
      return phraseEnd;
    }
  }
  if (isWanted) {
    const last = end > value && (byteAt(end - 1) == COLON || endsSentence(value, end)) ? end - 1 : end;
    const isAngled = usize(first == 0x3c && last > value + 1 && byteAt(last - 1) == 0x3e);
    // As in `<Handled took=12>`.
    const closesText = usize(last > value + 1 && byteAt(last - 1) == 0x3e && !hasByte(value, last, 0x3c) && isWordByte(byteAt(last - 2)));
    keep(TEXT, value + isAngled, last - (isAngled | closesText));
  }
  return end;
}

function isLabeledNumber(value: usize, end: usize): bool {
  let at = value;
  while (byteAt(at) - 0x30 < 10 || byteAt(at) == DOT) at++;
  if (at == value || byteAt(at) != SPACE) return false;
  at++;
  while (at < end && (byteAt(at) | 0x20) - 0x61 < 26) at++;
  return at == end;
}

/** Returns 0 if there is none. */
function separatorBefore(key: usize): u32 {
  const last = byteAt(key - 1);
  if (last == TAB || isSeparator(last)) return last;
  const mark = byteAt(key - 2);
  if (last != SPACE || !isSeparator(mark)) return 0;
  return mark == 0x3b && byteAt(key - 3) == SPACE ? SPACED_SEMICOLON : mark;
}

/** Returns the end of a value whose first word ends at `space`. */
function endOfPhrase(key: usize, space: usize): usize {
  const own: u32 = pairs > 1 ? separatorBefore(key) : 0;
  if (pairs > 1 && own == 0) return space;
  let at = space;
  if (own == SPACED_SEMICOLON) {
    while (isInLine(at) && !(separatorBefore(at + 3) == SPACED_SEMICOLON && startsPair(at + 3))) at++;
    return at;
  }
  while (isInLine(at) && byteAt(at) != EQUALS && !(own == TAB && byteAt(at) == TAB)) at++;
  if (byteAt(at) != EQUALS) return own == TAB ? at : space;
  while (isKeyByte(byteAt(at - 1))) at--;
  const next = separatorBefore(at);
  const isSeparated = pairs > 1 ? next == own : next == TAB || next == SPACED_SEMICOLON;
  if (!isSeparated) return space;
  return byteAt(at - 1) == SPACE ? at - 2 : at - 1;
}

/** Whether a value ends in a period that is not part of it. */
function endsSentence(value: usize, end: usize): bool {
  if (end < value + 2 || byteAt(end - 1) != DOT || !isWordByte(byteAt(end - 2))) return false;
  if (byteAt(value) - 0x30 < 10) return true;
  for (let at = value; at < end - 1; at++) if (byteAt(at) == DOT) return false;
  return true;
}

function endOfWord(start: usize): usize {
  let depth: u32 = 0;
  let at = start;
  for (let byte = byteAt(at); byte > SPACE; byte = byteAt(++at)) {
    if (isOpener(byte)) depth++;
    else if (isCloser(byte) && depth-- == 0) break;
    else if (depth == 0 && isSeparator(byte)) {
      const next = byteAt(at + 1);
      if (next <= SPACE || (isKeyStart(next) && byteAt(endOfKey(at + 1)) == EQUALS)) break;
    }
  }
  return at;
}

/** Returns the comma before the next pair if no space follows that comma, and otherwise `space`. */
function endOfListItem(space: usize): usize {
  let at = space;
  while (at < textEnd && byteAt(at) != EQUALS && byteAt(at) != NEWLINE) at++;
  if (byteAt(at) != EQUALS) return space;
  while (isKeyByte(byteAt(at - 1))) at--;
  return byteAt(at - 1) == COMMA ? at - 1 : space;
}

function endOfBrackets(start: usize): usize {
  let depth: u32 = 0;
  for (let at = start; at < textEnd; at++) {
    const byte = u32(load<u8>(at));
    if (byte == QUOTE) at = closingQuote(at);
    else if (isOpener(byte)) depth++;
    else if (isCloser(byte) && --depth == 0) return at + 1;
  }
  return textEnd;
}

/** Returns the address after a JSON object, or where it stops being valid. `rest` is the part of the name to find in it. */
function scanObject(start: usize, rest: usize, depth: u32): usize {
  let at = start;
  do {
    at = skipWhitespace(at + 1);
    if (byteAt(at) != QUOTE) break;
    const key = at + 1;
    const keyEnd = closingQuote(at);
    at = skipWhitespace(keyEnd + 1);
    if (byteAt(at) != COLON) break;
    const value = skipWhitespace(at + 1);
    const first = byteAt(value);
    at = value;
    if (first == QUOTE) at = closingQuote(value) + 1;
    else if (isOpener(first)) at = endOfBrackets(value);
    else while (byteAt(at) > SPACE && byteAt(at) != COMMA && byteAt(at) != CLOSE_BRACE) at++;
    const dot = rest + (keyEnd - key);
    if (isName(rest, key, keyEnd)) {
      if (first == QUOTE) keep(ESCAPED, value + 1, at - 1);
      else if (at - value != 4 || load<u32>(value) != 0x6c6c756e) keep(TEXT, value, at); // null
    } else if (first == OPEN_BRACE && depth < MAX_DEPTH && dot < nameEnd && load<u8>(dot) == DOT && hasPrefix(rest, key, keyEnd)) {
      scanObject(value, dot + 1, depth + 1);
    }
    at = skipWhitespace(at);
  } while (byteAt(at) == COMMA);
  return at;
}
