/** Masks the values in an array or an object, as JSON and the dumps of programming languages write them. */

import {
  AMPERSAND, CLOSE_PAREN, COLON, COMMA, DASH, DOT, EQUALS, GREATER, isCloser, isDigit, isLetter, isOpener, ONE, OPEN_BRACKET,
  OPEN_PAREN, QUOTE, SPACE, STAR,
} from "../ascii";
import { byteAt, digitsEnd, hasWord, isNameByte, isQuote } from "./characters";
import { depthAt, endsLine, fill, textEnd } from "./decoded-text";
import { enclosingStrings } from "./line-counts";
import { classOfWord, LITERAL, MaskSettings } from "./settings";
import { endsJsonValue, quotedEnd, startsPair } from "./value-ends";

/** A bracket that is still open after this many bytes is taken to start a structure. */
const MAX_EXAMINED_BYTES: usize = 4096;
const MAX_TYPE_BYTES: usize = 96;

/** Masks an unquoted value of JSON, which must stay valid. */
export function maskScalar(settings: MaskSettings, start: usize, end: usize): void {
  if (classOfWord(settings, start, end) == LITERAL) return;
  const first = start + usize(byteAt(start) == DASH);
  let at = digitsEnd(first);
  if (byteAt(at) == DOT) at = digitsEnd(at + 1);
  if ((byteAt(at) | 0x20) == 0x65 && at + 1 < end) at = digitsEnd(at + (isLetter(byteAt(at + 1)) ? 0 : 2));
  if (at != end || !isDigit(byteAt(first))) return fill(start, end, STAR);
  for (at = first; at < end; at++) {
    if (isDigit(byteAt(at))) fill(at, at + 1, ONE);
  }
}

/** Whether a bracket is closed in its line and string, or the line ends in a way that continues it. */
function isClosed(start: usize): bool {
  const strings = enclosingStrings(start);
  let open = 0;
  for (let at = start; at - start < MAX_EXAMINED_BYTES; at++) {
    const byte = byteAt(at);
    if (endsLine(at)) return byte != 0 && (isOpener(byteAt(at - 1)) || byteAt(at - 1) == COMMA);
    if (byte == QUOTE && depthAt(at) < strings) return false;
    if (isOpener(byte)) open++;
    else if (isCloser(byte) && --open == 0) return true;
  }
  return true;
}

/**
 * Returns the bracket that starts a structure in the value at `start`, or 0. A type may precede it, as in `[]string{"a"}`,
 * `Keys { id: 1 }` or `Keys(id='a')`. A password may have brackets too, so what follows the bracket decides.
 */
export function structureStart(start: usize): usize {
  let at = start;
  while (at - start < MAX_TYPE_BYTES) {
    const byte = byteAt(at);
    if (hasWord(at, "[]")) at += 2;
    else if (hasWord(at, "[string]")) at += 8;
    else if (isNameByte(byte) || byte == DOT || (at == start && byte == AMPERSAND)) at++;
    else break;
  }
  // Node.js prints the size of a collection, and marks an object without a prototype.
  if (at > start && byteAt(at) == OPEN_PAREN && hasWord(digitsEnd(at + 1), ") {")) at = digitsEnd(at + 1) + 1;
  if (hasWord(at, "[object: null prototype] {")) at += 25;
  else if (at > start && byteAt(start) - 0x41 < 26 && hasWord(at, " {")) at++;
  const opener = byteAt(at);
  if (!isOpener(opener)) return 0;
  const first = byteAt(at + 1);
  const hasPairs = startsPair(at + 1) || startsPair(at + 1, COLON);
  const hasItems = at == start && opener == OPEN_BRACKET && startsPair(at + 1, COMMA);
  // `maskWord` handles a call with one string.
  const hasStrings = isQuote(first) && !(first == QUOTE && opener == OPEN_PAREN && at > start);
  return (first <= SPACE || hasPairs || hasItems || hasStrings) && isClosed(at) ? at : 0;
}

/** Returns the end of an unquoted key and its sign, as in `user: `, `user=` and `User:"`, or 0. */
function keyEnd(start: usize): usize {
  let at = start;
  while (isNameByte(byteAt(at)) && at - start < MAX_TYPE_BYTES) at++;
  const next = byteAt(at + 1);
  if (!isLetter(byteAt(start))) return 0;
  if (byteAt(at) == COLON) return next == SPACE || isQuote(next) ? at + 1 : 0;
  return byteAt(at) == EQUALS && isQuote(next) ? at + 1 : 0;
}

/** Masks all values of an array or object, and returns its end. A double quote below `quoteDepth` ends the enclosing string. */
export function maskNested(settings: MaskSettings, start: usize, quoteDepth: u32): usize {
  let open = 0;
  let at = start;
  do {
    const byte = byteAt(at);
    let end = at + 1;
    if (endsLine(at)) {
      if (byte == 0 || at >= textEnd || byteAt(end) > SPACE) break;
    } else if (isOpener(byte)) open++;
    else if (isCloser(byte)) open--;
    else if (isQuote(byte)) {
      if (byte == QUOTE && depthAt(at) < quoteDepth) break;
      end = quotedEnd(at);
      const isClosed = byteAt(end) == byte && depthAt(end) == depthAt(at);
      if (!isClosed || !(byteAt(end + 1) == COLON || hasWord(end + 1, "=>") || hasWord(end + 1, " =>"))) fill(at + 1, end, STAR);
      if (!isClosed) return end;
      end++;
    } else if (byte == EQUALS && byteAt(end) == GREATER) end++;
    else if (keyEnd(at) != 0) end = keyEnd(at);
    else if (byte > SPACE && byte != COMMA && byte != COLON) {
      for (; byteAt(end) > SPACE && byteAt(end) != QUOTE && !endsJsonValue(byteAt(end)); end++) {
        if (isOpener(byteAt(end)) || byteAt(end) == CLOSE_PAREN || (end == at + 1 && isQuote(byteAt(end)))) break;
      }
      maskScalar(settings, at, end);
    }
    at = end;
  } while (open > 0);
  return at;
}
