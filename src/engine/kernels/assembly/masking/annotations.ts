/** Skips what dumps and source code put between a key and its value. */

import {
  AMPERSAND, BAR, CLOSE_BRACKET, DASH, EXCLAMATION, GREATER, isDigit, isHex, NEWLINE, OPEN_BRACKET, PLUS, QUOTE, RETURN, SPACE,
} from "../ascii";
import { byteAt, hasWord, isNameByte, isQuote } from "./characters";

const MAX_CLASS_BYTES: usize = 128;
const MAX_INDENT_BYTES: usize = 64;

/** Returns the value in PHP's `[password:Db:private] => x`, or in `["password":protected]=>` and `string(1) "x"`, or 0. */
export function afterVisibility(name: usize, colon: usize): usize {
  if (byteAt(name - 1 - usize(byteAt(name - 1) == QUOTE)) != OPEN_BRACKET) return 0;
  let at = colon;
  while (byteAt(at) > SPACE && byteAt(at) != CLOSE_BRACKET && at - colon < MAX_CLASS_BYTES) at++;
  if (!hasWord(at - 8, ":private]") && !hasWord(at - 10, ":protected]")) return 0;
  if (hasWord(at, "] => ")) return at + 5;
  if (!hasWord(at, "]=>")) return 0;
  const arrowEnd = at + 3;
  for (at = arrowEnd; byteAt(at) <= SPACE && byteAt(at) != 0 && at - arrowEnd < MAX_INDENT_BYTES; ) at++;
  if (!hasWord(at, "string(")) return 0;
  for (at += 7; isDigit(byteAt(at)); ) at++;
  return hasWord(at, ') "') ? at + 2 : 0;
}

/** Returns the opening quote in GDB's `password = 0x2008 "x"`, or in `password: str = "x"`, or 0. */
export function afterTypeOrAddress(start: usize): usize {
  let at = start;
  if (hasWord(start, "str = ")) at += 6;
  else if (hasWord(start, "string = ")) at += 9;
  else if (hasWord(start - 3, " = 0x")) {
    for (at += 2; isHex(byteAt(at)); ) at++;
    if (byteAt(at++) != SPACE) return 0;
  } else return 0;
  return isQuote(byteAt(at)) ? at : 0;
}

/** Skips an anchor and a tag of YAML, as in `&db !!binary`. */
export function afterProperties(start: usize): usize {
  let at = start;
  for (let count = 0; count < 2 && (byteAt(at) == AMPERSAND || byteAt(at) == EXCLAMATION); count++) {
    let end = at + 1 + usize(byteAt(at + 1) == EXCLAMATION);
    while (isNameByte(byteAt(end)) && end - at < MAX_CLASS_BYTES) end++;
    if (byteAt(end) != SPACE) break;
    at = end + 1;
  }
  return at;
}

/** Whether only blanks or a comment of YAML follow in the line. */
export function isRestEmpty(start: usize): bool {
  let at = start;
  while (byteAt(at) == SPACE && at - start < MAX_INDENT_BYTES) at++;
  return byteAt(at) == NEWLINE || byteAt(at) == RETURN || hasWord(at - 1, " # ");
}

/** In YAML, `|`, `>-` or `|2+` announces a value in the next lines. */
export function isBlockIndicator(start: usize): bool {
  if (byteAt(start - 1) != SPACE || (byteAt(start) != BAR && byteAt(start) != GREATER)) return false;
  let at = start + 1;
  while (at < start + 3 && (byteAt(at) == DASH || byteAt(at) == PLUS || isDigit(byteAt(at)))) at++;
  return isRestEmpty(at);
}
