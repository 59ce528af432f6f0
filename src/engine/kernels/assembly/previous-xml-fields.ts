/** Finds a field in XML as the previous release does. The next release deletes this file. */

import { APOSTROPHE, byteAt, COLON, endOfKey, EQUALS, foundKind, has, isKeyStart, isName, keep, QUOTE } from "./field-text";
import { nameStart, skipWhitespace, textEnd, textStart, trimEnd } from "./field-text";
import { ABSENT, TEXT } from "./records";
import { CDATA_BYTES, CDATA_END, findWord, GREATER, IN_PREVIOUS_XML, LESS, startsCdata } from "./xml-text";

function skipNamespace(name: usize): usize {
  const end = endOfKey(name);
  return byteAt(end) == COLON && isKeyStart(byteAt(end + 1)) ? end + 1 : name;
}

/** Keeps the first value with the wanted name. */
export function scanPreviousXml(): void {
  for (let at = findWord(textStart, LESS, 1); at < textEnd && foundKind == ABSENT; at = findWord(at, LESS, 1)) {
    if (isKeyStart(byteAt(at + 1))) at = scanElement(at + 1);
    else if (startsCdata(at)) at = findWord(at + CDATA_BYTES, CDATA_END, 3);
    else if (has(at, 0x2d2d213c, 4)) at = findWord(at + 4, 0x3e2d2d, 3); // <!-- and -->
    else at++;
  }
}

/** Returns the address after the attributes and the text of an element. */
function scanElement(tag: usize): usize {
  const name = skipNamespace(tag);
  let at = endOfKey(name);
  const tagBytes = at - tag;
  let isWanted = isName(nameStart, name, at);
  for (at = skipWhitespace(at); isKeyStart(byteAt(at)); at = skipWhitespace(at + 1)) {
    const key = skipNamespace(at);
    const keyEnd = endOfKey(key);
    const quote = byteAt(keyEnd + 1);
    if (byteAt(keyEnd) != EQUALS || (quote != QUOTE && quote != APOSTROPHE)) return at;
    at = keyEnd + 2;
    while (at < textEnd && byteAt(at) != quote && byteAt(at) != LESS) at++;
    if (byteAt(at) != quote) return at;
    if (isName(nameStart, key, keyEnd)) keep(IN_PREVIOUS_XML, keyEnd + 2, at);
    if (foundKind != ABSENT) return at;
    if (keyEnd - key == 4 && (load<u32>(key) | 0x20202020) == 0x656d616e) isWanted = isName(nameStart, keyEnd + 2, at); // name
  }
  if (!isWanted || byteAt(at) != GREATER) return at;
  const value = skipWhitespace(at + 1);
  const isCdata = startsCdata(value);
  const end = isCdata ? findWord(value + CDATA_BYTES, CDATA_END, 3) : findWord(value, LESS, 1);
  at = isCdata ? skipWhitespace(end + 3) : end;
  if (!has(at, 0x2f3c, 2) || byteAt(at + 2 + tagBytes) != GREATER || memory.compare(tag, at + 2, tagBytes) != 0) return at; // </
  if (isCdata) keep(TEXT, value + CDATA_BYTES, end);
  else keep(IN_PREVIOUS_XML, value, trimEnd(value, end));
  return at;
}
