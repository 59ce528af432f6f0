/** Finds where the value of a key ends. Text has no grammar, so the surroundings decide which characters are delimiters. */

import { isDigit, isLetter } from "../ascii";
import {
  AMPERSAND, APOSTROPHE, BACKSLASH, BAR, byteAt, CLOSE_BRACE, CLOSE_BRACKET, CLOSE_PAREN, COLON, COMMA, DASH, digitsEnd,
  DOT, EQUALS, isAlphanumeric, isNameByte, isQuote, LESS, NEWLINE, ONE, OPEN_BRACE, OPEN_BRACKET, OPEN_PAREN, QUESTION,
  QUOTE, SEMICOLON, SLASH, SPACE, STAR,
} from "./characters";
import { delimits, depthAt, endsLine, endsWord, fill, textEnd, URL_DEPTH } from "./decoded-text";
import { classOfWord, LITERAL, MaskSettings } from "./settings";

const MAX_LOOKBEHIND_BYTES: usize = 1024;
const MAX_NAME_BYTES: usize = 64;
/** An array or object continues on indented lines for at most this many bytes. */
const MAX_INDENTED_BYTES: usize = 4096;

/** Counts a character of the given depth in the part of the line before `at`. */
function countBefore(at: usize, byte: u32, depth: u32): u32 {
  let count: u32 = 0;
  for (let before = at - 1; at - before < MAX_LOOKBEHIND_BYTES && !endsLine(before); before--) {
    if (byteAt(before) == byte && depthAt(before) == depth) count++;
  }
  return count;
}

@inline
function endsJsonValue(byte: u32): bool {
  return byte == COMMA || byte == CLOSE_BRACE || byte == CLOSE_BRACKET;
}

/** Whether a quote ends the string that contains the key, as in `"GET /?token=" 200`. */
export function closesString(quote: usize): bool {
  const next = byteAt(quote + 1);
  return (next <= SPACE || endsJsonValue(next)) && (countBefore(quote, byteAt(quote), depthAt(quote)) & 1) == 1;
}

/** Whether a double quote starts a string inside a value, as in `Token token="abc"`. */
export function opensString(quote: usize): bool {
  const next = byteAt(quote + 1);
  if (byteAt(quote) != QUOTE || next <= SPACE || next == COLON || endsJsonValue(next)) return false;
  return (countBefore(quote, QUOTE, depthAt(quote)) & 1) == 0;
}

/** Returns the matching quote, or else the end of the enclosing string or of the line. */
export function quotedEnd(quote: usize): usize {
  const mark = byteAt(quote);
  const depth = depthAt(quote);
  let at = quote + 1;
  for (; !endsLine(at); at++) {
    const byte = byteAt(at);
    const isOuter = byte == QUOTE && (depthAt(at) < depth || (mark != QUOTE && closesString(at)));
    if (isOuter) return byteAt(at - 1) == NEWLINE ? at - 1 : at;
    if (byte == SPACE && depth >= URL_DEPTH && depthAt(at) == 0) break;
    if (byte == mark && depthAt(at) <= depth) {
      // SQL and CSV double a quote to escape it.
      if (mark == QUOTE || byteAt(at + 1) != mark) break;
      at++;
    } else if (byte == BACKSLASH && depth >= URL_DEPTH && depthAt(at + 1) == depth) at++;
  }
  return at;
}

export function startsPair(start: usize, separator: u32 = EQUALS): bool {
  let at = start;
  while (at < start + MAX_NAME_BYTES && (isNameByte(byteAt(at)) || byteAt(at) == DOT)) at++;
  return at > start && byteAt(at) == separator;
}

/** Whether the line may be CSV, and `at` is outside its quotes. The comma in `10:15:30,123 ` does not count. */
function mayBeInCsv(at: usize): bool {
  if ((countBefore(at, QUOTE, 0) & 1) == 1) return false;
  for (let before = at - 1; !endsLine(before); before--) {
    if (at - before == MAX_LOOKBEHIND_BYTES) return true;
    if (byteAt(before) == COMMA && (byteAt(before - 3) != COLON || byteAt(before + 4) != SPACE)) return true;
  }
  return false;
}

function precedesItem(comma: usize): bool {
  return byteAt(comma + 1) <= SPACE || isQuote(byteAt(comma + 1)) || startsPair(comma + 1) || startsPair(comma + 1, COLON);
}

/** `depth` is that of the separator, and `before` is the character before the key. */
export function unquotedEnd(start: usize, depth: u32, before: u32): usize {
  let at = start;
  let hasComma = false;
  for (; !endsWord(at, depth); at++) {
    const byte = byteAt(at);
    if (isAlphanumeric(byte) || !delimits(at, depth)) continue;
    if ((byte == LESS && byteAt(at + 1) == SLASH) || (before == QUOTE && endsJsonValue(byte))) break;
    if (byte == COMMA) {
      if (before == COMMA || precedesItem(at) || (!hasComma && mayBeInCsv(start))) break;
      hasComma = true;
    }
    if (byte != AMPERSAND && byte != SEMICOLON && byte != BAR) continue;
    if (byte == before || (byte == AMPERSAND && before == QUESTION) || startsPair(at + 1)) break;
  }
  const last = byteAt(at - 1);
  if (at == start || depthAt(at - 1) != 0) return at;
  if (last == APOSTROPHE) return at - (countBefore(start, last, 0) & 1);
  if (last != CLOSE_PAREN && !endsJsonValue(last)) return at;
  const opener = last == CLOSE_PAREN ? OPEN_PAREN : last - 2;
  return at - usize(countBefore(start, opener, 0) > countBefore(start, last, 0));
}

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

/** Masks all values of an array or object, and returns its end. A double quote below `quoteDepth` ends the enclosing string. */
export function maskNested(settings: MaskSettings, start: usize, quoteDepth: u32): usize {
  let open = 0;
  let at = start;
  do {
    const byte = byteAt(at);
    let end = at + 1;
    if (endsLine(at)) {
      if (at >= textEnd || byteAt(end) > SPACE || at - start > MAX_INDENTED_BYTES) break;
    } else if (byte == OPEN_BRACKET || byte == OPEN_BRACE) open++;
    else if (byte == CLOSE_BRACKET || byte == CLOSE_BRACE) open--;
    else if (isQuote(byte)) {
      if (byte == QUOTE && depthAt(at) < quoteDepth) break;
      end = quotedEnd(at);
      const isClosed = byteAt(end) == byte && depthAt(end) == depthAt(at);
      if (!isClosed || byteAt(end + 1) != COLON) fill(at + 1, end, STAR);
      if (!isClosed) return end;
      end++;
    } else if (byte > SPACE && byte != COMMA && byte != COLON) {
      while (byteAt(end) > SPACE && byteAt(end) != QUOTE && !endsJsonValue(byteAt(end))) end++;
      maskScalar(settings, at, end);
    }
    at = end;
  } while (open > 0);
  return at;
}
