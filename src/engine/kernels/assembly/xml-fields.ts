/**
 * Finds a field in XML. Declarations are not read, so no custom entity is expanded.
 *
 * | field | written as |
 * |---|---|
 * | an attribute | `<event user="ada">` |
 * | an element | `<user>ada</user>`, `<user value="ada"/>` |
 * | an entry, which an attribute names | `<Data Name="user">ada</Data>`, `<item key="user" value="ada"/>` |
 */

import { APOSTROPHE, COLON, DOT, EQUALS, GREATER, isKeyByte, LESS, QUOTE, SLASH } from "./ascii";
import {
  byteAt, findName, foundSpan, has, isKeyStart, isName, keep, nameEnd, nameStart, skipWhitespace, textEnd, textStart, useName, useRange,
} from "./field-text";
import { spanAddress, spanOf } from "./vector";
import { CDATA_BYTES, findWord, IN_ATTRIBUTE, IN_CONTENT, skipSection, skipTag, startsCdata } from "./xml-text";

const MAX_INNER_TAGS: u32 = 64;
const LOWERCASE: u64 = 0x2020202020202020;

/** Whether an entry yields to a later attribute or element. */
let prefersOwn: bool = false;
/** What the current search has found. */
const NOTHING: u32 = 0;
const ENTRY: u32 = 1;
const OWN: u32 = 2;
let found: u32 = NOTHING;

@inline
function isNameStart(byte: u32): bool {
  return isKeyStart(byte) || byte >= 0x80;
}

function endOfName(start: usize): usize {
  let at = start;
  while (at < textEnd && (isKeyByte(load<u8>(at)) || load<u8>(at) >= 0x80)) at++;
  return at;
}

/** `end` is the end of the first part of a name. Returns the start of the name without its prefix. */
@inline
function localName(start: usize, end: usize): usize {
  return byteAt(end) == COLON && isNameStart(byteAt(end + 1)) ? end + 1 : start;
}

/** Whether the text is a word of up to 7 lowercase letters, in any case. */
@inline
function isWord(start: usize, end: usize, word: u64, length: u32): bool {
  return end - start == usize(length) && ((load<u64>(start) | LOWERCASE) ^ word) << u64(64 - (length << 3)) == 0;
}

/**
 * Keeps the value with the wanted name. `first` is where `findName` has found that name. With `isOwn`, attributes and elements
 * take precedence over entries. Otherwise the data of a Windows event takes precedence over its header.
 */
export function scanXml(first: usize, isOwn: bool): void {
  prefersOwn = isOwn;
  const after = scanTags(tagBefore(first));
  if (found == NOTHING) scanQualified();
  else if (!isOwn && !isWord(nameStart, nameEnd, 0x6469746e657665, 7) && findName(after) != 0) scanEventData(); // eventid
}

/** Returns the last `<` before an address, or the start of the text if a section may precede it. */
function tagBefore(address: usize): usize {
  let tag = textStart;
  for (let at = textStart; at < address; at += 16) {
    const inside = address - at >= 16 ? 0xffff : (1 << i32(address - at)) - 1;
    const tags = i8x16.eq(v128.load(at), i8x16.splat(0x3c));
    const next = v128.load(at + 1);
    const marks = v128.or(i8x16.eq(next, i8x16.splat(0x21)), i8x16.eq(next, i8x16.splat(0x3f))); // ! ?
    if ((i8x16.bitmask(v128.and(tags, marks)) & inside) != 0) return textStart;
    const bits = i8x16.bitmask(tags) & inside;
    if (bits != 0) tag = at + 31 - usize(clz(bits));
  }
  return tag;
}

/** Returns the `<` of the next opening tag outside sections, or the end of the text. */
function nextTag(from: usize): usize {
  let at = findWord(from, LESS, 1);
  while (at < textEnd && !isNameStart(byteAt(at + 1))) at = findWord(max(skipSection(at), at + 1), LESS, 1);
  return at;
}

/** Returns the address at which the search has ended. An earlier value stays if there is no other. */
function scanTags(from: usize): usize {
  found = NOTHING;
  let at = from;
  while (found == NOTHING || (prefersOwn && found == ENTRY)) {
    at = nextTag(at);
    if (at >= textEnd) break;
    at = scanElement(at + 1);
  }
  return at;
}

function scanWithin(start: usize, end: usize): void {
  const outerStart = textStart;
  const outerEnd = textEnd;
  useRange(start, end);
  const first = findName(start);
  if (first != 0) scanTags(tagBefore(first));
  useRange(outerStart, outerEnd);
}

/** If the found value is in the header of a Windows event, searches the event's data. */
function scanEventData(): void {
  const header = findWord(spanAddress(foundSpan), 0x65747379532f3c, 7); // </Syste
  if (byteAt(header + 7) != 0x6d || findWord(textStart, 0x5b213c, 3) < header) return; // <![
  const close = skipWhitespace(header + 8);
  const tag = skipWhitespace(close + 1);
  if (byteAt(close) != GREATER || !(has(tag, 0x746e6576453c, 6) || has(tag, 0x726573553c, 5))) return; // <Event and <User
  const tagEnd = endOfName(tag + 1);
  const isData = tagEnd - tag == (byteAt(tag + 1) == 0x45 ? 10 : 9) && has(tagEnd - 4, 0x61746144, 4); // Data
  if (isData) scanWithin(tag, endOfElement(tag + 1, tagEnd));
}

/** Reads `a.b` as the field `b` in the first element `a`. */
function scanQualified(): void {
  const start = nameStart;
  const end = nameEnd;
  let dot = start;
  while (dot < end && load<u8>(dot) != DOT) dot++;
  if (dot == end) return;
  useName(spanOf(start, u32(dot - start)));
  for (let at = nextTag(textStart); at < textEnd; at = nextTag(at + 1)) {
    const name = localName(at + 1, endOfName(at + 1));
    const tagEnd = endOfName(name);
    if (!isName(nameStart, name, tagEnd)) continue;
    useName(spanOf(dot + 1, u32(end - dot - 1)));
    scanWithin(at, endOfElement(at + 1, tagEnd));
    break;
  }
  useName(spanOf(start, u32(end - start)));
}

/** Returns the address after the closing tag at `at` if it has this name, and otherwise 0. */
function afterClosingTag(at: usize, name: usize, nameBytes: usize): usize {
  if (byteAt(at + 1) != SLASH || at + 2 + nameBytes > textEnd || memory.compare(name, at + 2, nameBytes) != 0) return 0;
  const end = skipWhitespace(at + 2 + nameBytes);
  return byteAt(end) == GREATER ? end + 1 : 0;
}

/** Returns the address after an empty tag or the first closing tag of its name, or the end of the text. */
function endOfElement(name: usize, end: usize): usize {
  const opened = skipTag(name - 1);
  if (opened != 0 && byteAt(opened - 2) == SLASH) return opened;
  for (let at = findWord(end, 0x2f3c, 2); at < textEnd; at = findWord(at + 2, 0x2f3c, 2)) {
    const after = afterClosingTag(at, name, end - name);
    if (after != 0) return after;
  }
  return textEnd;
}

function keepValue(kind: u32, start: usize, end: usize, isEntry: bool): void {
  if (start == end || (isEntry && found == ENTRY)) return;
  keep(kind, start, end);
  found = isEntry ? ENTRY : OWN;
}

/** Returns the address after the attributes of an element, or after the element if it has the wanted text. */
function scanElement(tag: usize): usize {
  let at = endOfName(tag);
  const name = localName(tag, at);
  if (name != tag) at = endOfName(name);
  const tagEnd = at;
  let isOwn = isName(nameStart, name, tagEnd);
  let isEntry = false;
  let value: usize = 0;
  let valueEnd: usize = 0;
  for (at = skipWhitespace(at); isNameStart(byteAt(at)); at = skipWhitespace(at + 1)) {
    let keyEnd = endOfName(at);
    const key = localName(at, keyEnd);
    const isDeclaration = key != at && isWord(at, keyEnd, 0x736e6c6d78, 5); // xmlns
    if (key != at) keyEnd = endOfName(key);
    const equals = skipWhitespace(keyEnd);
    const open = skipWhitespace(equals + 1);
    const quote = byteAt(open);
    if (byteAt(equals) != EQUALS || (quote != QUOTE && quote != APOSTROPHE)) break;
    let close = open + 1;
    while (close < textEnd && load<u8>(close) != quote && load<u8>(close) != LESS) close++;
    if (byteAt(close) != quote) break;
    at = close;
    if (isDeclaration) continue;
    const isNameKey = isWord(key, keyEnd, 0x656d616e, 4); // name
    const namesData = isNameKey && isWord(name, tagEnd, 0x61746164, 4); // data
    if (close > open + 1 && !namesData && isName(nameStart, key, keyEnd)) {
      keepValue(IN_ATTRIBUTE, open + 1, close, false);
      return close;
    }
    if (isNameKey || isWord(key, keyEnd, 0x79656b, 3)) isEntry = isEntry || isName(nameStart, open + 1, close); // key
    if (namesData) isOwn = false;
    if (isWord(key, keyEnd, 0x65756c6176, 5)) { // value
      value = open + 1;
      valueEnd = close;
    }
  }
  if (!isOwn && !isEntry) return at;
  const close = byteAt(at) == GREATER ? endOfContent(at + 1, tag, tagEnd - tag) : 0;
  if (close == 0) keepValue(IN_ATTRIBUTE, value, valueEnd, !isOwn);
  else keepValue(IN_CONTENT, at + 1, close, !isOwn);
  return close == 0 || (prefersOwn && found == ENTRY) ? at : close + 2 + (tagEnd - tag);
}

/** Returns the address of the closing tag of an element that has text, and otherwise 0. */
function endOfContent(start: usize, name: usize, nameBytes: usize): usize {
  let hasText = false;
  let tags: u32 = 0;
  for (let from = start; from != 0; ) {
    const at = findWord(from, LESS, 1);
    if (at >= textEnd) break;
    hasText = hasText || skipWhitespace(from) < at;
    from = skipSection(at);
    if (from > at) hasText = hasText || (startsCdata(at) && from > at + CDATA_BYTES + 3);
    else if (afterClosingTag(at, name, nameBytes) != 0) return hasText ? at : 0;
    else from = hasText && ++tags <= MAX_INNER_TAGS ? skipTag(at) : 0;
  }
  return 0;
}
