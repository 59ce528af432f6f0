/** Finds where the value of a key ends. Text has no grammar, so the surroundings decide which characters are delimiters. */

import {
  AMPERSAND, APOSTROPHE, BACKSLASH, BACKTICK, BAR, CLOSE_BRACE, CLOSE_BRACKET, CLOSE_PAREN, COLON, COMMA, DOT, EQUALS, GREATER, isWordByte,
  LESS, NEWLINE, OPEN_BRACE, OPEN_BRACKET, OPEN_PAREN, QUESTION, QUOTE, SEMICOLON, SLASH, SPACE,
} from "../ascii";
import { byteAt, hasWord, isNameByte, isQuote } from "./characters";
import { delimits, depthAt, endsLine, endsWord, URL_DEPTH } from "./decoded-text";
import { countBefore, enclosingStrings } from "./line-counts";

const MAX_LOOKBEHIND_BYTES: usize = 1024;
const MAX_NAME_BYTES: usize = 64;
/** A value that may stay unmasked is judged by its start, or a long word with many keys would be read again for each. */
export const MAX_JUDGED_BYTES: usize = 256;

@inline
export function endsJsonValue(byte: u32): bool {
  return byte == COMMA || byte == CLOSE_BRACE || byte == CLOSE_BRACKET;
}

/** Whether a quote ends the string that contains the key, as in `"GET /?token=" 200`. */
export function closesString(quote: usize): bool {
  const next = byteAt(quote + 1);
  const endsField = next <= SPACE || endsJsonValue(next) || hasWord(quote + 1, "/>") || (byteAt(quote) == QUOTE && (next == COLON || next == GREATER));
  return endsField && (countBefore(quote, byteAt(quote), depthAt(quote)) & 1) == 1;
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
      if (mark == QUOTE) break;
      // A shell escapes an apostrophe as `'\''` or `'"'"'`, and SQL doubles it.
      if (hasWord(at, "'''") && depthAt(at + 1) > depth) at += 2;
      else if (hasWord(at, "'\"'\"'")) at += 4;
      else if (byteAt(at + 1) == mark) at++;
      else break;
    } else if (byte == BACKSLASH && depth >= URL_DEPTH && depthAt(at + 1) == depth) at++;
  }
  return at;
}

/** Returns the backtick that closes a string, which Node.js uses if it has both kinds of quotes, or 0. */
export function backtickEnd(start: usize): usize {
  const strings = enclosingStrings(start);
  for (let at = start + 1; at - start < MAX_LOOKBEHIND_BYTES && !endsLine(at); at++) {
    if (byteAt(at) == QUOTE && depthAt(at) < strings) break;
    if (byteAt(at) == BACKTICK) return at;
  }
  return 0;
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

/** Whether at least two columns precede `at`, each ended by this separator without a space, as in `7|ann|token=abc|200`. */
function separatesColumns(at: usize, separator: u32): bool {
  let count = 0;
  for (let before = at - 1; count < 2 && at - before < MAX_LOOKBEHIND_BYTES && !endsLine(before); before--) {
    if (byteAt(before) == separator && byteAt(before + 1) != SPACE && depthAt(before) == 0) count++;
  }
  return count == 2 && (countBefore(at, QUOTE, 0) & 1) == 0;
}

/** Whether a bracket closes one that precedes the value, as in `[token=abc][200]`. The value has opened `own` brackets. */
function closesBracket(at: usize, own: i32): bool {
  const closer = byteAt(at);
  const next = byteAt(at + 1);
  const isLast = next <= SPACE || isQuote(next) || endsJsonValue(next) || next == CLOSE_PAREN || next == OPEN_BRACKET;
  if (!(isLast || next == COLON || next == SEMICOLON || hasWord(at, "]log]!>")) || depthAt(at) != 0) return false;
  const opener = closer == CLOSE_PAREN ? OPEN_PAREN : closer - 2;
  return i32(countBefore(at, opener, 0) - countBefore(at, closer, 0)) > own;
}

function precedesItem(comma: usize): bool {
  return byteAt(comma + 1) <= SPACE || isQuote(byteAt(comma + 1)) || startsPair(comma + 1) || startsPair(comma + 1, COLON);
}

/** `depth` is that of the separator, and `before` is the character before the key. */
export function unquotedEnd(start: usize, depth: u32, before: u32, maxBytes: usize = usize.MAX_VALUE): usize {
  let at = start;
  let hasComma = false;
  let brackets = 0;
  for (; !endsWord(at, depth) && at - start < maxBytes; at++) {
    const byte = byteAt(at);
    if (isWordByte(byte) || !delimits(at, depth)) continue;
    if ((byte == LESS && byteAt(at + 1) == SLASH) || (before == QUOTE && endsJsonValue(byte))) break;
    if (byte == OPEN_PAREN || byte == OPEN_BRACKET || byte == OPEN_BRACE) brackets++;
    else if (byte == CLOSE_PAREN || byte == CLOSE_BRACKET || byte == CLOSE_BRACE) {
      if ((brackets == 0 || byteAt(at + 1) <= SPACE) && closesBracket(at, brackets)) break;
      if (brackets > 0) brackets--;
    }
    if (byte == COMMA) {
      if (before == COMMA || precedesItem(at) || (!hasComma && mayBeInCsv(start))) break;
      hasComma = true;
    }
    if (byte != AMPERSAND && byte != SEMICOLON && byte != BAR) continue;
    if (byte == before || (byte == AMPERSAND && before == QUESTION) || startsPair(at + 1)) break;
    if (byte != AMPERSAND && separatesColumns(start, byte)) break;
  }
  const isQuoteLast = at > start && byteAt(at - 1) == APOSTROPHE && depthAt(at - 1) == 0;
  return isQuoteLast ? at - (countBefore(start, APOSTROPHE, 0) & 1) : at;
}
