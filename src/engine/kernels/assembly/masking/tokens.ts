/** Secrets that are recognized by their own text: tokens with a vendor's prefix, and long random words after a label. */

import { DASH, DOT, isDigit, isLower, isUpper, isWordByte, PLUS, SLASH, STAR, TILDE, UNDERSCORE, ZERO } from "../ascii";
import { addCandidates, BATCH_BYTES, CANDIDATES } from "./candidates";
import { bitsOf, byteAt, inRange, isBase64, splat } from "./characters";
import { fill, textEnd, textStart } from "./decoded-text";
import { maskLongWord, maskWordAfterSlash } from "./labeled-words";
import { MaskSettings, nextState, ROOT, stateValue } from "./settings";

/** The alphabets of tokens. Each includes the previous ones. A prefix's value is its alphabet times 256, plus its minimum length. */
const UPPERCASE: u32 = 0;
const ALPHANUMERIC: u32 = 1;
const URL_SAFE: u32 = 2;
const DOTTED: u32 = 3;
const PARTS: u32 = 4;
const BASE64: u32 = 5;

/** A longer word with a known prefix is masked without further checks, so it is never read twice. */
const MAX_CHECKED_BYTES: usize = 1024;

function isInAlphabet(byte: u32, alphabet: u32): bool {
  if (isWordByte(byte)) return true;
  if (byte == UNDERSCORE || byte == DASH) return alphabet >= URL_SAFE;
  return byte == DOT ? alphabet >= DOTTED : alphabet == BASE64 && (isBase64(byte) || byte == TILDE);
}

/** Returns the end of a token's random part, or 0 if it is too short or looks like words. */
function bodyEnd(body: usize, alphabet: u32, minBytes: usize): usize {
  let end = body;
  let isRandom = false;
  for (; isInAlphabet(byteAt(end), alphabet); end++) {
    if (alphabet == UPPERCASE && isLower(byteAt(end))) return 0;
    if (alphabet == PARTS ? byteAt(end) == DOT : isUpper(byteAt(end)) || isDigit(byteAt(end))) isRandom = true;
  }
  if (byteAt(end - 1) == DOT) end--;
  return end >= body + minBytes && (isRandom || alphabet == ALPHANUMERIC || end > body + MAX_CHECKED_BYTES) ? end : 0;
}

function maskToken(prefixes: usize, start: usize): void {
  let state = ROOT;
  let end: usize = 0;
  for (let at = start; state != 0; ) {
    state = nextState(prefixes, state, byteAt(at++));
    const value = stateValue(prefixes, state);
    if (value != 0) end = max(end, bodyEnd(at, value >> 8, value & 255));
  }
  if (end != 0) fill(start, end, STAR);
}

/** Masks what follows `Bearer `. */
export function maskBearerToken(start: usize): void {
  fill(start, bodyEnd(start, BASE64, 12), STAR);
}

/** Whether a byte joins the next word to a name, a path or Base64: `+`, `-`, `.`, `/` or `_`. It needs no branch. */
@inline
function continuesWord(byte: u32): bool {
  return (u32(byte - DASH < 3) | u32(byte == PLUS) | u32(byte == UNDERSCORE)) != 0;
}

@inline
function wordBytes(bytes: v128, lower: v128, letterShift: v128, letterLimit: v128, digitShift: v128, digitLimit: v128): v128 {
  return v128.or(inRange(v128.or(bytes, lower), letterShift, letterLimit), inRange(bytes, digitShift, digitLimit));
}

/** Returns a bit for each byte that is in a word, or is a dot, a dash or an underscore. */
@inline
function joinedBits(bytes: v128, words: v128, underscore: v128, dashShift: v128, dashLimit: v128): u64 {
  return bitsOf(v128.or(words, v128.or(inRange(bytes, dashShift, dashLimit), i8x16.eq(bytes, underscore))));
}

/** A candidate is the start of a word that is followed by at least 15 letters, digits, dots, dashes and underscores. */
function listCandidates(batch: usize, end: usize): usize {
  const lower = splat(0x20), underscore = splat(UNDERSCORE);
  const letterShift = splat(0x80 - 0x61), letterLimit = splat(0x80 + 26);
  const digitShift = splat(0x80 - ZERO), digitLimit = splat(0x80 + 10);
  const dashShift = splat(0x80 - DASH), dashLimit = splat(0x80 + 2);
  // One bit for each of the 64 bytes from `at - 1` on. The last 16 become the first 16 of the next block.
  const head = v128.load(batch - 1);
  const headWords = wordBytes(head, lower, letterShift, letterLimit, digitShift, digitLimit);
  let words: u64 = bitsOf(headWords) << 48;
  let joined: u64 = joinedBits(head, headWords, underscore, dashShift, dashLimit) << 48;
  let top = CANDIDATES;
  for (let at = batch; at < end; at += 48) {
    const first = v128.load(at, 15), second = v128.load(at, 31), third = v128.load(at, 47);
    let part = wordBytes(first, lower, letterShift, letterLimit, digitShift, digitLimit);
    words = (words >> 48) | (bitsOf(part) << 16);
    joined = (joined >> 48) | (joinedBits(first, part, underscore, dashShift, dashLimit) << 16);
    part = wordBytes(second, lower, letterShift, letterLimit, digitShift, digitLimit);
    words |= bitsOf(part) << 32;
    joined |= joinedBits(second, part, underscore, dashShift, dashLimit) << 32;
    part = wordBytes(third, lower, letterShift, letterLimit, digitShift, digitLimit);
    words |= bitsOf(part) << 48;
    joined |= joinedBits(third, part, underscore, dashShift, dashLimit) << 48;
    let runs = joined & (joined >> 1);
    runs &= runs >> 2;
    runs &= runs >> 4;
    top = addCandidates(top, at - batch, ((runs & (runs >> 7) & words & ~(words << 1)) >> 1) & 0xffffffffffff);
  }
  return top;
}

export function maskTokens(settings: MaskSettings): void {
  const prefixes = settings.prefixes;
  for (let batch = textStart; batch < textEnd; batch += BATCH_BYTES) {
    const top = listCandidates(batch, min(textEnd, batch + BATCH_BYTES));
    for (let entry = CANDIDATES; entry < top; entry += 2) {
      const start = batch + usize(load<u16>(entry));
      // Every prefix has at least three characters.
      const second = nextState(prefixes, nextState(prefixes, ROOT, byteAt(start)), byteAt(start + 1));
      if (nextState(prefixes, second, byteAt(start + 2)) != 0) maskToken(prefixes, start);
      if (!continuesWord(byteAt(start - 1)) && byteAt(start) != STAR) maskLongWord(settings, start);
      else if (byteAt(start - 1) == SLASH && !isWordByte(byteAt(start - 2))) maskWordAfterSlash(settings, start);
    }
  }
}
