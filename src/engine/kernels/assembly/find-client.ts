/**
 * Finds the address of the client in a message. That is the first address after a word such as `client`, or else after one such as
 * `from`, or else the only address that may be a client's. An IPv4-mapped address becomes IPv4.
 */

import { CLIENT, isInWord, NEUTRAL, ORIGIN, rolesOf, TARGET, TOPIC, useFirstLine, useLine } from "./actor-words";
import { APOSTROPHE, COLON, COMMA, DASH, DOT, EQUALS, isDigit, isHex, isIdentifierByte, isLetter, QUOTE, SLASH, SPACE, TAB } from "./ascii";
import { equalSpans, findEither } from "./bytes";
import { byteAt, textEnd, textStart } from "./field-text";
import { lowBytes, setI64, setNull, spanAddress, spanLength, spanOf, Vector } from "./vector";

const MAX_WORD_BYTES: usize = 100;
const MAX_GAP_BYTES: usize = 5;
const MAX_WORDS_BACK = 3;

/** Writes the client of each live row, or NULL. `words` is the table of actor-words.ts. */
export function findClients(text: Vector, live: usize, words: usize, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    useFirstLine(text, live, row, words);
    const span = findClient();
    setI64(out, row, i64(span));
    setNull(out, row, u32(span == 0));
  }
}

/** Returns 0 if no IPv4 address starts here. */
function endOfV4(start: usize): usize {
  let at = start;
  let sum: u32 = 0;
  for (let part = 0; part < 4; part++) {
    if (part > 0 && byteAt(at++) != DOT) return 0;
    const first = at;
    let value: u32 = 0;
    for (; at < first + 3 && isDigit(byteAt(at)); at++) value = value * 10 + (u32(load<u8>(at)) & 15);
    if (at == first || value > 255) return 0;
    sum += value;
  }
  return (sum == 0 && at == start + 7) || isIdentifierByte(byteAt(at)) || (byteAt(at) == DASH && isLetter(byteAt(at + 1))) ? 0 : at;
}

/** Returns 0 if no IPv6 address starts here. */
function endOfV6(start: usize): usize {
  let end = start;
  let groups = 0;
  let gaps = 0;
  let arePairs = true;
  for (; groups < 9; groups++) {
    const isGap = byteAt(end) == COLON && byteAt(end + 1) == COLON;
    if (groups > 0 && byteAt(end) != COLON) break;
    const first = isGap ? end + 2 : end + usize(groups > 0);
    let at = first;
    while (at < first + 4 && isHex(byteAt(at))) at++;
    if (at == first || isIdentifierByte(byteAt(at))) break;
    gaps += i32(isGap);
    if (at != first + 2) arePairs = false;
    end = at;
  }
  if (gaps == 0 ? groups != 8 || arePairs : gaps > 1 || groups > 7) return 0;
  for (let at = start; at < end; at++) if (isDigit(byteAt(at))) return end;
  return 0;
}

@inline
function attachesName(byte: u32): bool {
  return byte == 0x5b || byte == 0x28 || byte == SLASH || byte == 0x40 || byte == COLON; // [ ( @
}

@inline
function isGapByte(byte: u32): bool {
  return byte == SPACE || byte == EQUALS || byte == QUOTE || byte == APOSTROPHE || byte == 0x5d || byte == 0x3c || attachesName(byte); // ] <
}

function introductionOf(start: usize): u32 {
  let at = start >= textStart + 7 && (load<u64>(start - 7) & lowBytes(7)) == 0x3a666666663a3a ? start - 7 : start; // ::ffff:
  let found: u32 = byteAt(at - 1) == SLASH && isLetter(byteAt(at - 2)) ? TARGET : 0;
  for (let count = 0; count < MAX_WORDS_BACK; count++) {
    let end = at;
    while (at - end < MAX_GAP_BYTES && isGapByte(byteAt(end - 1))) end--;
    let word = end;
    while (at - word < MAX_WORD_BYTES && isInWord(byteAt(word - 1))) word--;
    const roles = rolesOf(word, end);
    const role = roles & (CLIENT | ORIGIN | TARGET);
    if (role != 0) found = role;
    if (!(role == 0 && attachesName(byteAt(at - 1))) && (roles & NEUTRAL) == 0) break;
    at = word;
  }
  return found;
}

/** Whether a word for the client and a pointer or a number precede an address. */
function followsHandle(start: usize): bool {
  let at = start - usize(byteAt(start - 1) == 0x28 || byteAt(start - 1) == 0x5b); // ( [
  if (byteAt(--at) != SPACE) return false;
  if (byteAt(at - 1) == COLON) at--;
  const end = at;
  let isNumber = true;
  for (; isDigit(byteAt(at - 1)) || byteAt(at - 1) - 0x61 < 6; at--) if (!isDigit(byteAt(at - 1))) isNumber = false;
  const isPointer = byteAt(at - 1) == 0x78 && byteAt(at - 2) == 0x30; // 0x
  if (at == end || !(isNumber || isPointer)) return false;
  if (isPointer) at -= 2;
  if (byteAt(at - 1) == 0x40 || byteAt(at - 1) == 0x23) at--; // @ #
  if (byteAt(--at) != SPACE) return false;
  let word = at;
  while (isInWord(byteAt(word - 1))) word--;
  return start - word <= MAX_WORD_BYTES && (rolesOf(word, at) & CLIENT) != 0;
}

/** Whether a port and an arrow, or `])`, follow an address. */
function isSource(end: usize): bool {
  const colon = end + usize(byteAt(end) == 0x5d);
  if (colon > end && byteAt(colon) == 0x29) return true;
  let at = colon + 1;
  while (at < colon + 6 && isDigit(byteAt(at))) at++;
  return byteAt(colon) == COLON && at > colon + 1 && at + 4 <= textEnd && load<u32>(at) == 0x203e2d20; // " -> "
}

/** Returns up to 8 bytes of the text as a little-endian number, or 0 if they are not all inside it. */
function packed(start: usize, length: usize): u64 {
  if (length == 0 || length > 8 || start < textStart || start + length > textEnd) return 0;
  return length == 8 ? load<u64>(start) : load<u64>(start) & lowBytes(u32(length));
}

/** Returns the start of the word that ends with the space before `at`. */
function wordBefore(at: usize): usize {
  let start = at - 1;
  while (start > textStart && byteAt(start - 1) != SPACE) start--;
  return start;
}

/** Whether the word before `at` names a source of dnsmasq's answers. */
function followsAnswerSource(at: usize): bool {
  if (at <= textStart) return false;
  const start = wordBefore(at);
  const word = packed(start, at - 1 - start);
  // reply cached config DHCP
  return byteAt(start) == SLASH || word == 0x796c706572 || word == 0x646568636163 || word == 0x6769666e6f63 || word == 0x50434844;
}

function isLinkWord(word: u64): bool {
  return (
    word == 0x7369 || word == 0x736168 || word == 0x73736572646461 || word == 0x36765049 || // is has address IPv6
    word == 0x4e49 || word == 0x41 || word == 0x41414141 || word == 0x7361 || // IN A AAAA as
    word == 0x6465766c6f736572 || word == 0x7365766c6f736572 || // resolved resolves
    word == 0x3e2d || word == 0x3e3d || word == 0x3d // -> => =
  );
}

function isHostName(start: usize, end: usize): bool {
  let hasDomain = false;
  for (let at = start; at < end; at++) {
    if (!isInWord(byteAt(at))) return false;
    if (byteAt(at) == DOT && isLetter(byteAt(at + 1))) hasDomain = true;
  }
  return hasDomain;
}

function isLookedUp(start: usize, end: usize): bool {
  if (byteAt(start - 1) != SPACE) return false;
  if (packed(end, 4) == 0x20736920 && followsAnswerSource(start)) return true; // " is "
  if (packed(start - 4, 4) == 0x20736920) {
    const name = wordBefore(start - 3);
    if (name < start - 4 && followsAnswerSource(name)) return true;
  }
  let at = start;
  for (let links = 0; links < 3 && at > textStart; links++) {
    const word = wordBefore(at);
    if (!isLinkWord(packed(word, at - 1 - word))) break;
    at = word;
  }
  if (at == start || at == textStart) return false;
  let name = wordBefore(at);
  let digit = name;
  while (isDigit(byteAt(digit))) digit++;
  if (digit > name && digit == at - 1 && name > textStart) {
    at = name;
    name = wordBefore(at);
  }
  return isHostName(name, at - 1);
}

/** Whether `read tcp ` or the like precedes an address. */
function isLocalEnd(start: usize): bool {
  let at = start - usize(byteAt(start - 1) == 0x5b);
  if (byteAt(--at) != SPACE) return false;
  if (byteAt(at - 1) == 0x34 || byteAt(at - 1) == 0x36) at--;
  const protocol = packed(at - 4, 4);
  // " tcp" " udp", then "read" "write"
  return (protocol == 0x70637420 || protocol == 0x70647520) && (packed(at - 8, 4) == 0x64616572 || packed(at - 9, 5) == 0x6574697277);
}

function isDelivery(end: usize): bool {
  for (let at = textStart; at + 4 <= end; at++) {
    const mark = load<u32>(at);
    if (mark == 0x203e3d20 || mark == 0x203e2d20 || mark == 0x202a2a20 || mark == 0x203d3d20) return true; // => -> ** ==
  }
  return false;
}

function isReceivingServer(start: usize): bool {
  return packed(start - 2, 2) == 0x5b20 && packed(wordBefore(start - 1), 2) == 0x3d48 && isDelivery(start); // " [" "H="
}

function isAddressAt(start: usize): bool {
  let end = endOfV4(start);
  if (end == 0) end = endOfV6(start);
  return end != 0 && !(byteAt(end) == DOT && isIdentifierByte(byteAt(end + 1)));
}

function isFirstOfPair(start: usize, end: usize, isFirst: bool): bool {
  const after = byteAt(end);
  const colon = end + usize(after == 0x5d);
  let at = colon + 1;
  while (at < colon + 6 && isDigit(byteAt(at))) at++;
  const hasPort = byteAt(colon) == COLON && at > colon + 1;
  if (hasPort && packed(at, 2) == 0x3e2d && (isDigit(byteAt(at + 2)) || byteAt(at + 2) == 0x5b)) return !isLocalEnd(start); // ->
  if (colon > end && packed(hasPort ? at : colon, 4) == 0x5b3d4920) return !isDelivery(start); // " I=["
  const isDelimiter = after == COMMA || after == 0x7c || after == 0x3b || after == TAB; // | ;
  return isFirst && isDelimiter && byteAt(start - 1) == after && isAddressAt(end + 1);
}

function hasOtherTopic(): bool {
  for (let at = textStart; at < textEnd; at++) {
    const word = at;
    while (isInWord(byteAt(at)) || byteAt(at) == SLASH) at++;
    if (at > word && (rolesOf(word, at) & TOPIC) != 0) return true;
  }
  return false;
}

/** Returns the span of the address whose first dot or colon is at `mark`, or 0. */
@inline
function addressAround(mark: usize): u64 {
  let start = mark;
  while (mark - start < 4 && isHex(byteAt(start - 1))) start--;
  const before = byteAt(start - 1);
  if (isIdentifierByte(byteAt(start - 1)) || before == DOT || (before == DASH && isLetter(byteAt(start - 2)))) return 0;
  const end = byteAt(mark) == DOT ? endOfV4(start) : endOfV6(start);
  return end == 0 || (byteAt(end) == DOT && isIdentifierByte(byteAt(end + 1))) ? 0 : spanOf(start, u32(end - start));
}

/** Whether the numbers before `at` are a package version or the start of a range, as in `1.2.5.1-2` and `1.2.5.1+dfsg`. */
@inline
function startsSuffix(at: usize): bool {
  const mark = byteAt(at);
  return (mark == DASH || mark == 0x2b || mark == 0x7e) && isIdentifierByte(byteAt(at + 1)); // + ~
}

/** Writes the spans of the addresses in a text's first line that no word or position rules out as a client. Returns their number. */
export function listPossibleClients(from: usize, to: usize, words: usize, out: usize): u32 {
  useLine(spanOf(from, u32(to - from)), words);
  let count: u32 = 0;
  for (let mark = findEither(textStart, textEnd, DOT, COLON); mark < textEnd; mark = findEither(mark + 1, textEnd, DOT, COLON)) {
    const address = addressAround(mark);
    if (address == 0) continue;
    const start = spanAddress(address);
    mark = start + spanLength(address);
    const isOther = introductionOf(start) == TARGET || isLookedUp(start, mark);
    if (!isOther && load<u16>(mark - 2) != 0x302e && !startsSuffix(mark)) store<u64>(out + (usize(count++) << 3), address); // .0
  }
  return count > 0 && hasOtherTopic() ? 0 : count;
}

/** Returns a span, or 0. */
function findClient(): u64 {
  let isFirst = true;
  let source: u64 = 0;
  let origin: u64 = 0;
  let target: u64 = 0;
  let isChange = false;
  let only: u64 = 0;
  let hasSeveral = false;
  let hasSuffix = false;
  let isOutgoing = false;
  for (let mark = findEither(textStart, textEnd, DOT, COLON); mark < textEnd; mark = findEither(mark + 1, textEnd, DOT, COLON)) {
    const address = addressAround(mark);
    if (address == 0) continue;
    const start = spanAddress(address);
    const length = spanLength(address);
    const end = start + length;
    mark = end;
    let role = introductionOf(start);
    if (role == 0 && isLookedUp(start, end)) role = TARGET;
    const mayImply = role == 0;
    if (role == CLIENT || (mayImply && followsHandle(start))) return spanOf(start, length);
    if (mayImply && source == 0 && (isSource(end) || isFirstOfPair(start, end, isFirst))) source = spanOf(start, length);
    isFirst = false;
    if (isReceivingServer(start)) isOutgoing = true;
    if (role == TARGET && target == 0) target = spanOf(start, length);
    if (role == ORIGIN && origin == 0) {
      origin = spanOf(start, length);
      isChange = end + 4 <= textEnd && load<u32>(end) == 0x206f7420; // " to "
    }
    if (role == 0 && startsSuffix(end)) hasSuffix = true;
    if (role != 0 || (load<u16>(end - 2) == 0x302e && length < u32(textEnd - textStart))) continue; // .0
    if (only != 0 && !equalSpans(only, spanOf(start, length))) hasSeveral = true;
    only = spanOf(start, length);
  }
  if (origin != 0) return isChange && hasOtherTopic() ? 0 : origin;
  if (source != 0) return hasOtherTopic() ? 0 : source;
  if (equalSpans(only, target)) return 0;
  return only == 0 || hasSeveral || hasSuffix || isOutgoing || hasOtherTopic() ? 0 : only;
}
