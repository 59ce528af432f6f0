/** Finds the clauses in which `key: value` is a field. formats/interpreter/labeled-values.ts defines them. */

import { isDigit } from "./ascii";
import { APOSTROPHE, COLON, COMMA, DOT, QUOTE, SPACE, TAB } from "./field-text";
import { byteAt, endOfKey, isCloser, isInLine, isKeyStart, isOpener, isSeparator, keep, startsPair, textStart, trimEnd } from "./field-text";
import { TEXT } from "./records";
import { isWordByte } from "./vector";

const EXCLAMATION: u32 = 0x21;
const DASH: u32 = 0x2d;
const MAX_WORDS = 4;
const MAX_NUMBER_BYTES: usize = 24;

@inline
function isUpperAt(at: usize): bool {
  return byteAt(at) - 0x41 < 26;
}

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
  if (!isUpperAt(at) || byteAt(at - 1) != SPACE) return false;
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
  return byteAt(at - 1) == SPACE && (byteAt(at - 2) == COLON || (isUpperAt(at - 2) && isUpperAt(at - 3) && isUpperAt(at - 4)));
}

function startsLabel(at: usize): bool {
  const end = endOfKey(at);
  return isKeyStart(byteAt(at)) && byteAt(end) == COLON && byteAt(end + 1) == SPACE;
}

/** Whether a label of up to {@link MAX_WORDS} capitalized words starts here. */
function startsTitle(at: usize): bool {
  let word = at;
  for (let words = 0; words < MAX_WORDS && isUpperAt(word); words++) {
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
    return following <= SPACE && byteAt(at - 1) != DOT && !(isUpperAt(initial) && !isWordByte(byteAt(initial - 1)));
  }
  if (byte != SPACE) return byte == TAB;
  const isAfterGap = byteAt(at - 1) == SPACE || followsLoneNumber(at);
  if ((isAfterGap || followsQuantity(at + 1)) && startsTitle(at + 1)) return true;
  const next = following == DASH && byteAt(at + 2) == SPACE ? at + 3 : at + 1 + usize(isOpener(following));
  return (isKeyStart(byteAt(next)) && startsPair(next)) || (isBetweenClauses(next) && startsLabel(next));
}

/** Keeps the text from `start` to the end of its clause, without enclosing apostrophes. */
export function keepLabeledValue(start: usize): void {
  let end = start;
  let apostrophes = 0;
  for (let depth = 0; isInLine(end) && !(byteAt(end) == COMMA && byteAt(end + 1) == SPACE); end++) {
    depth += i32(isOpener(byteAt(end))) - i32(isCloser(byteAt(end)));
    if (depth < 0 || (depth == 0 && endsClause(end))) break;
    apostrophes += i32(byteAt(end) == APOSTROPHE);
  }
  end = trimEnd(start, end);
  const quote = usize(apostrophes == 2 && byteAt(start) == APOSTROPHE && byteAt(end - 1) == APOSTROPHE);
  keep(TEXT, start + quote, end - quote);
}
