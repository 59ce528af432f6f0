/**
 * A copy of the text with its escapes decoded and its terminal codes removed. Detectors read only this copy. They write through this
 * file, which replaces each escape in the original as a whole, so the original keeps its length and its syntax.
 */

import {
  AMPERSAND, APOSTROPHE, BACKSLASH, COLON, EQUALS, ESCAPE, GREATER, HASH, hexAt, hexDigit, hexValue, isHex, LESS, NEWLINE, OPEN_BRACKET,
  PERCENT, QUOTE, RETURN, SEMICOLON, SLASH, SPACE, STAR, TAB,
} from "../ascii";
import { endOfSequence } from "../clean-text";
import { byteAt, hasWord, inRange, isQuote, splat } from "./characters";

/** The copy has this many newlines on each side, so detectors need no bounds checks. */
const PADDING: usize = 128;

/**
 * The *depth* of a character says how it was written. It is 0 for a plain one, and counts the levels of quoting for a backslash
 * escape or an entity. Each level of percent-encoding adds this value.
 */
export const URL_DEPTH: u32 = 16;
/** The depth of a terminal code, which has no decoded character. */
const REMOVED: u32 = 255;
/** `masking/column-cuts.ts` writes this in the place of the second of two quotes. It is removed like a terminal code. */
const SKIPPED: u32 = 0x1a;
/** Added to a code point that is not ASCII, to distinguish it from an escaped byte. */
const CODE_POINT: u32 = 1 << 24;
const REPLACEMENT: u32 = 0xfffd;

@unmanaged
class Escape {
  /** Its address in the copy. */
  at: usize;
  /** Its range in the original. */
  start: usize;
  end: usize;
  depth: u32;
}

/** Counts the texts, so that nothing is cached from one to the next. */
export let textNumber: u32 = 0;
export let textStart: usize = 0;
export let textEnd: usize = 0;
let original: usize = 0;
let isWriting = false;
let escapes: usize = 0;
let escapeCount: u32 = 0;
/** The result of the previous search, because most searches are for the next character. */
let lastCount: u32 = 0;
let hasChanged = false;

/** The results of the functions that read an escape, apart from its end. */
let decodedByte: u32 = 0;
let decodedDepth: u32 = 0;

@inline
function escapeAt(index: u32): Escape {
  return changetype<Escape>(escapes + usize(index) * offsetof<Escape>());
}

function found(code: u32, depth: u32, end: usize): usize {
  decodedByte = code;
  decodedDepth = depth;
  return end;
}

function byteOfCodePoint(code: u32): u32 {
  return code < 0x80 ? code : CODE_POINT + (code > 0xffff ? REPLACEMENT : code);
}

/** Each level of JSON doubles the backslashes, and adds one before a quote. Any others before an escape are a literal backslash. */
function readBackslashes(at: usize, end: usize): usize {
  let next = at;
  while (next < end && byteAt(next) == BACKSLASH) next++;
  const count = u32(next - at);
  const byte: u32 = next < end ? byteAt(next) : 0;
  const isSelfEscaping = byte == QUOTE || (byte == SLASH && (count & 1) == 1);
  const depth = isSelfEscaping ? ctz(~count) : ctz(count) + 1;
  const own: u32 = isSelfEscaping ? (1 << depth) - 1 : 1 << (depth - 1);
  if (own < count) return found(BACKSLASH, 1, next - own);
  if (isQuote(byte) || byte == SLASH || byte == COLON || byte == EQUALS) return found(byte, depth, next + 1);
  if (hasWord(next, "033[")) return found(ESCAPE, depth, next + 3);
  if (hasWord(next, "e[")) return found(ESCAPE, depth, next + 1);
  if (byte == 0x6e) return found(NEWLINE, depth, next + 1);
  if (byte == 0x72) return found(RETURN, depth, next + 1);
  if (byte == 0x74 || (count == 1 && (byte == 0x62 || byte == 0x66))) return found(TAB, depth, next + 1);
  if (byte == 0x75 && hexAt(next + 1, 4) >= 0) return found(byteOfCodePoint(hexAt(next + 1, 4)), depth, next + 5);
  if (byte == 0x78 && hexAt(next + 1, 2) >= 0) return found(hexAt(next + 1, 2), depth, next + 3);
  return found(BACKSLASH, 1, next);
}

function readPercent(at: usize): usize {
  const code = hexAt(at + 1, 2);
  if (code < 0) return 0;
  const inner = code == i32(PERCENT) ? hexAt(at + 3, 2) : -1;
  return inner < 0 ? found(code, URL_DEPTH, at + 3) : found(inner, 2 * URL_DEPTH, at + 5);
}

function readEntity(at: usize): usize {
  if (byteAt(at + 1) != HASH) {
    if (hasWord(at + 1, "amp;")) return found(AMPERSAND, 1, at + 5);
    if (hasWord(at + 1, "quot;")) return found(QUOTE, 1, at + 6);
    if (hasWord(at + 1, "apos;")) return found(APOSTROPHE, 1, at + 6);
    if (hasWord(at + 1, "lt;")) return found(LESS, 1, at + 4);
    return hasWord(at + 1, "gt;") ? found(GREATER, 1, at + 4) : 0;
  }
  const base: u32 = (byteAt(at + 2) | 0x20) == 0x78 ? 16 : 10;
  const first = at + (base == 16 ? 3 : 2);
  let next = first;
  let code: u32 = 0;
  for (; next < first + 7 && isHex(byteAt(next)); next++) code = code * base + hexValue(byteAt(next));
  return next > first && byteAt(next) == SEMICOLON ? found(byteOfCodePoint(code), 1, next + 1) : 0;
}

/** Returns the end of the escape at `at`, or 0 if there is none. */
function readEscape(at: usize, end: usize): usize {
  const byte = byteAt(at);
  const next =
    byte == BACKSLASH ? readBackslashes(at, end)
    : byte == PERCENT ? readPercent(at)
    : byte == AMPERSAND ? readEntity(at)
    : byte == ESCAPE ? found(ESCAPE, 0, at + 1)
    : byte == SKIPPED ? found(0, REMOVED, at + 1)
    // rsyslog writes control characters in octal.
    : hasWord(at, "#033[") ? found(ESCAPE, 1, at + 4)
    : 0;
  if (next == 0 || decodedByte != ESCAPE) return next;
  // `tput sgr0` also selects a character set.
  const last = byteAt(next) == OPEN_BRACKET ? endOfSequence(next + 1, end) : hasWord(next, "(b") ? next + 2 : 0;
  return last == 0 ? next : found(0, REMOVED, last);
}

/** Records that the byte at `to` in the copy comes from a range of the original, and returns the address of the next one. */
function addEscape(to: usize, start: usize, end: usize, byte: u32): usize {
  const entry = escapeAt(escapeCount++);
  entry.at = to;
  entry.start = start;
  entry.end = end;
  entry.depth = decodedDepth;
  if (decodedDepth == REMOVED) return to;
  store<u8>(to, byte);
  return to + 1;
}

/** Writes the decoded character as UTF-8. Each of its bytes stands for the whole escape. */
function addCodePoint(to: usize, start: usize, end: usize): usize {
  const code = decodedByte - CODE_POINT;
  if (code >= 0x800) to = addEscape(to, start, end, 0xe0 | (code >> 12));
  to = addEscape(to, start, end, code >= 0x800 ? 0x80 | ((code >> 6) & 0x3f) : 0xc0 | (code >> 6));
  return addEscape(to, start, end, 0x80 | (code & 0x3f));
}

/** `workspace` needs 17 bytes for each byte of the text, and 512 more. Unless `writes` is set, only the copy is ever changed. */
export function decodeText(text: usize, length: u32, workspace: usize, writes: bool): void {
  textNumber++;
  original = text;
  isWriting = writes;
  textStart = workspace + PADDING;
  escapes = (textStart + length + PADDING + 15) & ~15;
  escapeCount = 0;
  lastCount = 0;
  const end = text + length;
  const backslash = splat(BACKSLASH), escape = splat(ESCAPE), one = splat(1);
  const signShift = splat(0x80 - HASH), signLimit = splat(0x80 + AMPERSAND - HASH + 1);
  let from = text;
  let to = textStart;
  while (from < end) {
    let bits: u32;
    do {
      const bytes = v128.load(from);
      v128.store(to, bytes);
      const either = v128.or(i8x16.eq(bytes, backslash), inRange(bytes, signShift, signLimit));
      bits = i8x16.bitmask(v128.or(either, i8x16.eq(v128.or(bytes, one), escape)));
      from += 16;
      to += 16;
    } while (bits == 0 && from < end);
    const back: usize = 16 - ctz(bits | 0x10000);
    from -= back;
    to -= back;
    if (from >= end) break;
    const next = readEscape(from, end);
    if (next == 0 || next > end || (next == from + 1 && decodedDepth != REMOVED)) {
      from++;
      to++;
      continue;
    }
    // Only the end of a column is NUL in the copy.
    to = decodedByte >= CODE_POINT ? addCodePoint(to, from, next) : addEscape(to, from, next, max(decodedByte, 1));
    from = next;
  }
  textEnd = to - (from - end);
  const newlines = splat(NEWLINE);
  for (let offset: usize = 0; offset < PADDING; offset += 16) {
    v128.store(workspace + offset, newlines);
    v128.store(textEnd + offset, newlines);
  }
}

/** The range in the original of the character that was last passed to `depthAt`. */
let sourceStart: usize = 0;
let sourceEnd: usize = 0;

export function depthAt(at: usize): u32 {
  let count = lastCount;
  if (count < escapeCount && escapeAt(count).at <= at) count++;
  if ((count > 0 && escapeAt(count - 1).at > at) || (count < escapeCount && escapeAt(count).at <= at)) {
    count = 0;
    for (let high = escapeCount; count < high; ) {
      const middle = (count + high) >> 1;
      if (escapeAt(middle).at <= at) count = middle + 1;
      else high = middle;
    }
  }
  lastCount = count;
  sourceStart = original + (at - textStart);
  if (count > 0) {
    const entry = escapeAt(count - 1);
    if (entry.at == at && entry.depth != REMOVED) {
      sourceStart = entry.start;
      sourceEnd = entry.end;
      return entry.depth;
    }
    sourceStart = entry.end + (at - entry.at) - usize(entry.depth != REMOVED);
  }
  sourceEnd = sourceStart + 1;
  return 0;
}

/** Whether a character is a delimiter for text of this depth, rather than percent-encoded data in it. */
export function delimits(at: usize, depth: u32): bool {
  return depthAt(at) / URL_DEPTH <= depth / URL_DEPTH;
}

/** Whether whitespace or a double quote ends a word of this depth. */
export function endsWord(at: usize, depth: u32): bool {
  return (byteAt(at) <= SPACE || byteAt(at) == QUOTE) && delimits(at, depth);
}

/** Whether a line of the file or a column ends here. */
export function endsLine(at: usize): bool {
  const byte = byteAt(at);
  return (byte == NEWLINE || byte == RETURN || byte == 0) && depthAt(at) == 0;
}

/** Overwrites a range of the copy, and all bytes that encode it in the original. */
export function fill(start: usize, end: usize, byte: u32): void {
  for (let at = start; at < end; at++) {
    if (byteAt(at) != byte) hasChanged = true;
    store<u8>(at, byte);
    if (!isWriting) continue;
    depthAt(at);
    for (let to = sourceStart; to < sourceEnd; to++) store<u8>(to, byte);
  }
}

/** Replaces a letter or digit. An escape keeps its form, except for an entity, whose length depends on the character. */
export function replace(at: usize, byte: u32): void {
  hasChanged = true;
  if (!isWriting) return;
  store<u8>(at, byte);
  if (depthAt(at) == 0) store<u8>(sourceStart, byte);
  else if (byteAt(sourceStart) == AMPERSAND) fill(at, at + 1, STAR);
  else store<u16>(sourceEnd - 2, hexDigit(byte >> 4) | (hexDigit(byte & 15) << 8));
}

/** Returns the address in the original of a range that is about to be replaced, or 0 if that needs `replace`. */
export function directTarget(start: usize, end: usize): usize {
  if (!isWriting || depthAt(start) != 0 || (lastCount < escapeCount && escapeAt(lastCount).at < end)) return 0;
  hasChanged = true;
  return sourceStart;
}

/** Whether anything was masked since the previous call. */
export function takeChanged(): bool {
  const result = hasChanged;
  hasChanged = false;
  return result;
}
