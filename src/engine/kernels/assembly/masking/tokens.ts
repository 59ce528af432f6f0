/** Secrets that are recognized by their own text: tokens with a vendor's prefix, and long random words after a label. */

import { isDigit } from "../ascii";
import { byteAt, DASH, DOT, inRange, isAlphanumeric, isBase64, isLower, isUpper, PLUS, SLASH, splat, STAR, TILDE, UNDERSCORE, ZERO } from "./characters";
import { fill, textEnd, textStart } from "./decoded-text";
import { maskLongWord } from "./labeled-words";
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
  if (isAlphanumeric(byte)) return true;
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

/** A candidate is the start of a word that is followed by at least 15 letters, digits, dots, dashes and underscores. */
export function maskTokens(settings: MaskSettings): void {
  const lower = splat(0x20), underscore = splat(UNDERSCORE);
  const letterShift = splat(0x80 - 0x61), letterLimit = splat(0x80 + 26);
  const digitShift = splat(0x80 - ZERO), digitLimit = splat(0x80 + 10);
  const dashShift = splat(0x80 - DASH), dashLimit = splat(0x80 + 2);
  const end = textEnd;
  const prefixes = settings.prefixes;
  // One bit for each of the 64 bytes before `at`.
  let words: u64 = 0;
  let joined: u64 = 0;
  for (let at = textStart; at < end + 15; ) {
    let starts: u64;
    do {
      for (const stop = at + 48; at < stop; at += 16) {
        const bytes = v128.load(at);
        const word = v128.or(inRange(v128.or(bytes, lower), letterShift, letterLimit), inRange(bytes, digitShift, digitLimit));
        const joint = v128.or(inRange(bytes, dashShift, dashLimit), i8x16.eq(bytes, underscore));
        words = (words >> 16) | (u64(i8x16.bitmask(word)) << 48);
        joined = (joined >> 16) | (u64(i8x16.bitmask(v128.or(word, joint))) << 48);
      }
      let runs = joined & (joined >> 1);
      runs &= runs >> 2;
      runs &= runs >> 4;
      starts = runs & (runs >> 7) & words & ~(words << 1) & 0x1fffffffffffe;
    } while (starts == 0 && at < end + 15);
    for (const wholeStarts = starts & ~(joined << 1); starts != 0; starts &= starts - 1) {
      const start = at - 64 + usize(ctz(starts));
      if (nextState(prefixes, nextState(prefixes, ROOT, byteAt(start)), byteAt(start + 1)) != 0) maskToken(prefixes, start);
      const before = byteAt(start - 1);
      if ((wholeStarts & starts & -starts) != 0 && before != SLASH && before != PLUS && byteAt(start) != STAR) maskLongWord(settings, start);
    }
  }
}
