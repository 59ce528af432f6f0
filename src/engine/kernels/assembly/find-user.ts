/** Finds the name of the user in a message. */

import { ACCOUNT, AFTER_NAME, ATTRIBUTE, BEFORE_USER, COMMAND, isInWord, ORDINARY, PLACEHOLDER, PREPOSITION, REJECTED, rolesOf, SIGN_IN, useFirstLine, USER } from "./actor-words";
import { APOSTROPHE, AT, BACKSLASH, COLON, DOT, EQUALS, isDigit, isLetter, OPEN_BRACKET, QUESTION, QUOTE, SLASH, SPACE } from "./ascii";
import { byteAt, has, textEnd, textStart, useText } from "./field-text";
import { setI64, setNull, spanAddress, spanLength, spanOf, Vector } from "./vector";

const REACH: usize = 160;
const FROM: u64 = 0x206d6f7266; // "from "

/** Writes the user of each live row, or NULL. `words` is the table of actor-words.ts. */
export function findUsers(text: Vector, live: usize, words: usize, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    useFirstLine(text, live, row, words);
    let span = leadingName();
    if (span == 0) span = introducedName();
    setI64(out, row, i64(span));
    setNull(out, row, u32(span == 0));
  }
}

/** Returns 0 for an empty range, as do all functions here that find no name. */
@inline
function between(start: usize, end: usize): u64 {
  return end > start ? spanOf(start, u32(end - start)) : 0;
}

@inline
function endOfWord(start: usize): usize {
  let at = start;
  while (at < textEnd && isInWord(load<u8>(at))) at++;
  return at;
}

function skipSpaces(start: usize): usize {
  let at = start;
  while (byteAt(at) == SPACE) at++;
  return at;
}

function leadingName(): u64 {
  const first = skipSpaces(textStart);
  const isEnclosed = byteAt(first) == 0x28;
  const start = first + usize(isEnclosed);
  const end = endOfWord(start);
  if (isEnclosed ? !has(end, 0x2029, 2) : !has(end, 0x203a20, 3)) return 0; // ") " and " : "
  const next = end + 3 - usize(isEnclosed);
  return (rolesOf(next, endOfWord(next)) & COMMAND) != 0 ? between(start, end) : 0;
}

function introducedName(): u64 {
  const line = between(textStart, textEnd);
  let account: u64 = 0;
  let previous: u32 = 0;
  for (let at = textStart; at < textEnd; at++) {
    const word = at;
    at = endOfWord(word);
    if (at == word) continue;
    let own: u32 = byteAt(at - 1) == DOT || isDigit(byteAt(word)) ? 0 : rolesOf(word, at);
    if ((own & ATTRIBUTE) != 0 && (previous & USER) != 0) own |= ACCOUNT;
    const before = byteAt(word - 1);
    const introduces = (own & (USER | ACCOUNT)) != 0 || ((own & PREPOSITION) != 0 && (previous & SIGN_IN) != 0);
    if (introduces && before != SLASH && before != QUESTION && before != 0x26) { // &
      useText(between(at, min(at + REACH, textEnd)));
      const name = nameAfter(own, previous);
      useText(line);
      if (name != 0 && !isPlaceholder(name, at)) {
        if ((own & ACCOUNT) == 0) return name;
        if (account == 0) account = name;
      }
    }
    previous = own | ((own & AFTER_NAME) != 0 ? previous & SIGN_IN : 0);
  }
  return account;
}

function isPlaceholder(name: u64, keyEnd: usize): bool {
  const start = spanAddress(name);
  if ((rolesOf(start, start + spanLength(name)) & PLACEHOLDER) != 0) return true;
  if (spanLength(name) == 1) return byteAt(start) == 0x2d || byteAt(start) == QUESTION;
  return spanLength(name) == 7 && has(keyEnd, 0x5b3d, 2) && has(start, 0x6e776f6e6b6e75, 7); // =[unknown]
}

function closerOf(byte: u32): u32 {
  if (byte == QUOTE || byte == APOSTROPHE) return byte;
  if (byte == 0x60) return APOSTROPHE;
  return byte == 0x3c || byte == OPEN_BRACKET ? byte + 2 : 0;
}

@inline
function isInName(byte: u32): bool {
  return isInWord(byte) || byte == AT || byte == BACKSLASH || byte == 0x24 || byte == 0x2b || byte >= 0x80; // $ +
}

/** The current text is what follows the introducing word. */
function nameAfter(own: u32, previous: u32): u64 {
  const isPair = byteAt(textStart) == EQUALS;
  const colon = textStart + usize(byteAt(textStart) == QUOTE);
  const afterSpaces = skipSpaces(textStart);
  let start = afterSpaces;
  if (isPair) start++;
  else if (byteAt(colon) == COLON) start = skipSpaces(colon + 1);
  else if (has(start, 0x203d, 2)) start = skipSpaces(start + 1); // "= "
  const isLabel = start > afterSpaces;
  const closer = closerOf(byteAt(start));
  if (closer != 0) {
    if (closer == 0x5d ? !isLabel && start == textStart + 2 : closer == APOSTROPHE && start == textStart) return 0;
    for (let at = start + 1; at < textEnd; at++) if (byteAt(at) == closer) return between(start + 1, at);
    return 0;
  }
  let end = start;
  while (isInName(byteAt(end))) end++;
  while (end > start && byteAt(end - 1) == DOT) end--;
  if (start == textStart || byteAt(end) == EQUALS || byteAt(end) == SLASH) return 0;
  return isPair || isBareName(start, end, isLabel, own, previous) ? between(start, end) : 0;
}

function isBareName(start: usize, end: usize, isLabel: bool, own: u32, previous: u32): bool {
  const next = end + 1;
  const hasNext = byteAt(end) == SPACE;
  if ((previous & REJECTED) != 0 && hasNext && !has(start, FROM, 5)) {
    if (has(next, FROM, 5) || byteAt(next) == OPEN_BRACKET || isDigit(byteAt(next)) || has(next, 0x3a3a, 2)) return true;
  }
  if ((rolesOf(start, end) & ORDINARY) != 0 || hasOrdinaryEnding(start, end)) return false;
  const nextEnd = hasNext && isLetter(byteAt(next)) ? endOfWord(next) : next;
  const isConfirmed = (rolesOf(next, nextEnd) & AFTER_NAME) != 0;
  const isLast = nextEnd == next || byteAt(nextEnd) == EQUALS || byteAt(nextEnd) == COLON;
  if (isLabel) return isLast || isConfirmed;
  if ((own & ACCOUNT) != 0) return false;
  if ((own & PREPOSITION) != 0) return (isLast || isConfirmed) && !isDigit(byteAt(start));
  return isConfirmed || isUnlikeWord(start, end) || byteAt(end) == COLON || (previous & (BEFORE_USER | REJECTED)) != 0;
}

function hasOrdinaryEnding(start: usize, end: usize): bool {
  if (end < start + 7) return false;
  for (let at = start; at < end; at++) if (!isLetter(byteAt(at))) return false;
  const ending = load<u32>(end - 4);
  return ending == 0x6e6f6974 || ending == 0x746e656d || ending >> 8 == 0x676e69 || ending >> 16 == 0x6465; // tion ment ing ed
}

function isUnlikeWord(start: usize, end: usize): bool {
  for (let at = start; at < end; at++) {
    const byte = byteAt(at);
    if (isDigit(byte) || byte == AT || byte == 0x5f || byte == DOT || byte == BACKSLASH) return isLetter(byteAt(start));
  }
  return false;
}
