/** Masks the values of credential keys and of `key:NAME`. SIMD finds the separators, and a trie reads the key before each. */

import { isDigit, isLetter } from "../ascii";
import {
  AMPERSAND, APOSTROPHE, AT, byteAt, CLOSE_BRACKET, COLON, COMMA, DASH, DOT, EQUALS, GREATER, hasWord, inRange,
  isAlphanumeric, isBase64, isLower, isNameByte, isQuote, isUpper, LESS, OPEN_BRACE, OPEN_BRACKET, OPEN_PAREN, PLUS,
  QUESTION, QUOTE, SEMICOLON, SLASH, SPACE, splat, STAR, TAB, UNDERSCORE, ZERO,
} from "./characters";
import { delimits, depthAt, endsLine, fill, textEnd, textStart, URL_DEPTH } from "./decoded-text";
import { classOfWord, LITERAL, MaskSettings, NAMED_KEYS, nextState, ROOT, SCHEME, SECRETS, stateValue } from "./settings";
import { maskBearerToken, maskPrivateKey, maskUrlPassword } from "./tokens";
import { closesString, maskNested, maskScalar, opensString, quotedEnd, startsPair, unquotedEnd } from "./value-ends";

/** The values in the trie of keys. `secret-words.ts` describes them. `NAMED` is a flag for `key:NAME`. */
const STRONG: u32 = 1;
const WEAK: u32 = 2;
const VAGUE: u32 = 3;
const COOKIE: u32 = 4;
const HARMLESS: u32 = 5;
const INDIRECT: u32 = 6;
const NAMED: u32 = 8;

const MAX_KEY_BYTES: usize = 96;
const MAX_TAG_BYTES: usize = 256;
const MAX_SPACES: usize = 32;
const MIN_VAGUE_BYTES: usize = 16;
const MAX_PROSE_WORD_BYTES: usize = 14;

/** Returns the class of the longest key that ends at `end`, or 0. */
function classOfKey(keys: usize, end: usize): u32 {
  let result: u32 = 0;
  let state = ROOT;
  for (let at = end - 1; end - at < MAX_KEY_BYTES; at--) {
    const byte = byteAt(at);
    const previous = state;
    state = nextState(keys, state, byte);
    if (state == 0) break;
    const value = stateValue(keys, state);
    // The punctuation inside a key leaves the state unchanged.
    if (value == 0 || state == previous) continue;
    const before = byteAt(at - 1);
    if (value >= NAMED && !isAlphanumeric(before) && !(isNameByte(before) && isAlphanumeric(byteAt(at - 2)))) return NAMED;
    const own = value & ~NAMED;
    if (own == STRONG || (own != 0 && (!isLetter(before) || (isUpper(byte) && (isLower(before) || isLower(byteAt(at + 1))))))) result = own;
  }
  return result;
}

/** Returns the class of the name before `value`, as in `{"name":"DB_PASSWORD","value":"…"}`. */
function classOfName(keys: usize, valueKey: usize): u32 {
  let at = valueKey - usize(isQuote(byteAt(valueKey - 1)));
  if (byteAt(at - 1) == SPACE) at--;
  if (byteAt(at - 1) == COMMA) at--;
  if (isQuote(byteAt(at - 1))) return classOfKey(keys, at - 1);
  // The kubelet logs `{Name:DB_PASSWORD,Value:…}`.
  return hasWord(nameStart(at) - 5, "name") ? classOfKey(keys, at) : 0;
}

/** Returns the class of the name of an XML element whose attributes end at `end`. */
function classOfElement(keys: usize, end: usize): u32 {
  let nameEnd = end;
  for (let at = end; end - at < MAX_TAG_BYTES && !endsLine(at) && byteAt(at) != GREATER; at--) {
    if (byteAt(at) == SPACE) nameEnd = at;
    if (byteAt(at) == LESS) return classOfKey(keys, nameEnd);
  }
  return 0;
}

/** Whether `pass` means a password: in `REDIS_PASS=`, in `&pass=`, or as a key of JSON with a string. */
function isShortForPassword(keyEnd: usize): bool {
  if (!hasWord(keyEnd - 4, "pass")) return false;
  const before = byteAt(keyEnd - 5);
  if (isQuote(before)) return byteAt(keyEnd + 2 + usize(byteAt(keyEnd + 2) == SPACE)) == before;
  return before == AMPERSAND || before == QUESTION || (before == UNDERSCORE && isUpper(byteAt(keyEnd - 1)));
}

function blanksEnd(at: usize): usize {
  while (byteAt(at) == SPACE || byteAt(at) == TAB) at++;
  return at;
}

function lettersEnd(at: usize): usize {
  while (isLetter(byteAt(at))) at++;
  return at;
}

function nameStart(end: usize): usize {
  let at = end;
  while (end - at < MAX_KEY_BYTES && (isNameByte(byteAt(at - 1)) || byteAt(at - 1) == DOT)) at--;
  return at;
}

function maskElement(start: usize): usize {
  const isData = hasWord(start, "<![cdata[");
  const depth = depthAt(start - 1);
  if (isData) start += 9;
  let end = start;
  for (; !endsLine(end) && end < start + 8192; end++) {
    if (byteAt(end) == QUOTE && closesString(end)) return start;
    if (isData ? hasWord(end, "]]>") : byteAt(end) == LESS && depthAt(end) <= depth) break;
  }
  if (!isData && byteAt(end + 1) != SLASH) return start;
  fill(start, end, STAR);
  return end;
}

/** Whether a value continues a sentence, as in `invalid token: signature has expired`. */
function isProse(start: usize, end: usize): bool {
  if (byteAt(end - 1) == COLON || byteAt(end - 1) == DOT) end--;
  for (let at = start; at < end; at++) {
    if (!(at == start ? isLetter(byteAt(at)) : isLower(byteAt(at)))) return end - start < 4;
  }
  return end - start <= MAX_PROSE_WORD_BYTES;
}

function isLongWord(start: usize, end: usize): bool {
  for (let at = start; at < end; at++) {
    if (!isBase64(byteAt(at)) && !isNameByte(byteAt(at))) return false;
  }
  return end - start >= MIN_VAGUE_BYTES;
}

/** Masks a word and a string that is attached to it, as in `Some("abc")`. Returns the end of both. */
function maskWord(start: usize, end: usize, depth: u32): usize {
  const isArgument = end == start || byteAt(end - 1) == EQUALS || byteAt(end - 1) == OPEN_PAREN;
  fill(start, end, STAR);
  if (!opensString(end)) return end;
  if (!isArgument && !isAlphanumeric(byteAt(end + 1))) return end;
  const close = isArgument ? quotedEnd(end) : unquotedEnd(end + 1, depth, 0);
  const isClosed = byteAt(close) == QUOTE && depthAt(close) == depthAt(end);
  fill(end + usize(isArgument || isClosed), close, STAR);
  return close + usize(isClosed);
}

/** Whether a word that is not a known scheme precedes credentials, as in `Authorization: AWS id:signature`. */
function isOtherScheme(keyEnd: usize, start: usize, end: usize, depth: u32): bool {
  if (!hasWord(keyEnd - 13, "authorization") || !isUpper(byteAt(start)) || lettersEnd(start) != end) return false;
  return byteAt(end) == SPACE && !isProse(end + 1, unquotedEnd(end + 1, depth, 0));
}

function maskUnquoted(settings: MaskSettings, kind: u32, keyEnd: usize, separator: usize, start: usize): usize {
  const depth = depthAt(separator);
  const isJson = isQuote(byteAt(keyEnd)) && byteAt(separator) == COLON;
  const before: u32 = isJson ? QUOTE : kind == COOKIE ? 0 : byteAt(nameStart(keyEnd) - 1);
  const context: u32 = before == QUOTE && !isJson ? 0 : before;
  let end = unquotedEnd(start, depth, context);
  const word = classOfWord(settings, start, end);
  if (word == LITERAL || end == start) return end;
  // OpenStack logs the digest of a token in its place.
  if (hasWord(start, "{sha") && hasWord(keyEnd - 5, "token")) return start;
  const hasScheme = word == SCHEME ? byteAt(end) == SPACE : isOtherScheme(keyEnd, start, end, depth);
  if (hasScheme) {
    if (word != SCHEME) fill(start, end, STAR);
    start = blanksEnd(end);
    end = unquotedEnd(start, depth, context);
  } else if (kind == VAGUE) {
    if (!isLongWord(start, end)) return start;
  } else if (kind == COOKIE) {
    if (!startsPair(start)) return start;
  } else if (kind == WEAK) {
    const isDirectory = byteAt(start) == SLASH && hasWord(keyEnd - 3, "pwd");
    if (isDirectory || (!isJson && byteAt(separator) != EQUALS && isProse(start, end))) return start;
  }
  if (isJson && !hasScheme && kind != COOKIE) {
    maskScalar(settings, start, end);
    return end;
  }
  // Schemes such as Digest have a list of parameters (RFC 9110, section 11.4), unlike Base64 with its padding.
  const isList = hasScheme && startsPair(start) && (byteAt(end - 1) != EQUALS || opensString(end));
  do {
    while (kind == COOKIE && (byteAt(end) == SEMICOLON || hasWord(end - 1, "; "))) end = unquotedEnd(end + 1, depth, 0);
    end = maskWord(start, end, depth);
    if (kind == COOKIE ? byteAt(end) != SEMICOLON : !isList || byteAt(end) != COMMA) break;
    start = blanksEnd(end + 1);
    if (!startsPair(start)) break;
    end = unquotedEnd(start, depth, 0);
  } while (true);
  return end;
}

/** Returns where the search continues. */
function maskValue(settings: MaskSettings, kind: u32, keyEnd: usize, separator: usize): usize {
  const sign = byteAt(separator);
  const isKeyQuoted = isQuote(byteAt(keyEnd));
  let start = separator + 1;
  if (sign == GREATER) return kind == VAGUE || (!isKeyQuoted && byteAt(nameStart(keyEnd) - 1) == SLASH) ? start : maskElement(start);
  if (sign == COLON && byteAt(start) == COLON) return start;
  const isSpaced = byteAt(separator - 1) == SPACE || byteAt(separator - 1) == TAB;
  const isArrow = sign == EQUALS && byteAt(start) == GREATER && (isKeyQuoted || isSpaced || isQuote(byteAt(start + 1)));
  if (isArrow) start++;
  // In `password= user=ann`, the value is empty.
  if (sign != EQUALS || isArrow || isSpaced) {
    const isForm = isKeyQuoted && depthAt(separator) >= URL_DEPTH;
    while (byteAt(start) == SPACE || (isForm && byteAt(start) == PLUS)) start++;
  }
  // After other blanks, anything but the next pair is the value. In a URL, a blank ends it.
  const next = blanksEnd(start);
  if (next > start && (sign != EQUALS || isSpaced || (kind == STRONG && byteAt(nameStart(keyEnd) - 1) <= SPACE))) {
    if (!startsPair(next) && !startsPair(next, COLON)) start = next;
  }
  // Python marks bytes and Unicode strings.
  if (hasWord(start, "b'") || hasWord(start, "u'")) start++;
  const first = byteAt(start);
  if (isQuote(first) && (isKeyQuoted || delimits(start, depthAt(separator)))) {
    const isLikeKey = byteAt(keyEnd) == first && depthAt(keyEnd) == depthAt(start);
    if (!isLikeKey && closesString(start)) return start;
    // CSV doubles the quotes inside a field.
    const isDoubled = isKeyQuoted ? byteAt(keyEnd + 1) == QUOTE : isAlphanumeric(byteAt(start + 2));
    if (isDoubled && byteAt(start + 1) == QUOTE && depthAt(start + 1) == depthAt(start)) start++;
    const end = quotedEnd(start);
    if (kind == VAGUE && !isLongWord(start + 1, end)) return start;
    if (first == QUOTE || byteAt(end) == first) {
      fill(start + 1, end, STAR);
      return end;
    }
  } else if ((first == OPEN_BRACKET || first == OPEN_BRACE) && kind != VAGUE) {
    if (byteAt(keyEnd) == QUOTE) return maskNested(settings, start, depthAt(keyEnd));
    if (byteAt(start + 1) == QUOTE && !closesString(start + 1)) return maskNested(settings, start, depthAt(start + 1));
    // Java prints headers as {Authorization=[Basic …]}.
    if (kind == COOKIE || classOfWord(settings, start + 1, lettersEnd(start + 1)) == SCHEME) return maskNested(settings, start, 1);
    // Go prints headers as map[Authorization:[Basic …]].
    if (isKeyQuoted || byteAt(start + 1) == APOSTROPHE || byteAt(start - 1) == COLON) return maskNested(settings, start, 1);
  }
  return maskUnquoted(settings, kind, keyEnd, separator, start);
}

function maskPair(settings: MaskSettings, separator: usize): usize {
  let keyEnd = separator;
  while ((byteAt(keyEnd - 1) == SPACE || byteAt(keyEnd - 1) == TAB) && separator - keyEnd < MAX_SPACES) keyEnd--;
  if (byteAt(keyEnd - 1) == CLOSE_BRACKET) keyEnd--;
  if (isQuote(byteAt(keyEnd - 1))) keyEnd -= 1 + usize(byteAt(keyEnd - 2) == QUOTE);
  let kind = classOfKey(settings.keys, keyEnd);
  if (kind == 0 && isDigit(byteAt(keyEnd - 1))) kind = u32(classOfKey(settings.keys, keyEnd - 1) == STRONG);
  if (kind == 0 && byteAt(separator) == GREATER && isQuote(byteAt(keyEnd))) kind = classOfElement(settings.keys, keyEnd);
  if (kind == VAGUE && isShortForPassword(keyEnd)) kind = WEAK;
  if (kind == INDIRECT) kind = classOfName(settings.keys, keyEnd - 5);
  if (kind == 0 || kind == HARMLESS || kind == INDIRECT) return separator;
  // A path is not a key, as in `/etc/passwd: permission denied`.
  if (kind != NAMED && byteAt(keyEnd) == COLON && byteAt(nameStart(keyEnd) - 1) == SLASH) return separator;
  return maskValue(settings, kind, keyEnd, separator);
}

/** Whether a quote ends an element of a list whose next element is a string, but neither an option nor a key. */
function precedesString(quote: usize): bool {
  if (!isQuote(byteAt(quote)) || byteAt(quote + 1) != COMMA) return false;
  let next = blanksEnd(quote + 2);
  if (hasWord(next, "b'")) next++;
  if (byteAt(next) != byteAt(quote) || depthAt(next) != depthAt(quote) || hasWord(next + 1, "--")) return false;
  return byteAt(quotedEnd(next) + 1) != COLON;
}

/** Returns where the search continues. */
function maskCandidate(settings: MaskSettings, at: usize): usize {
  const byte = byteAt(at);
  if (byte == COLON || byte == EQUALS || byte == GREATER) return maskPair(settings, at);
  const before = byteAt(at - 1);
  if (byte == DASH && (byteAt(at - 2) == SPACE || isQuote(byteAt(at - 2))) && isLetter(byteAt(at + 1))) {
    let end = at;
    while (isNameByte(byteAt(end))) end++;
    if (isQuote(byteAt(at - 2)) && precedesString(end)) return max(at, maskPair(settings, end + 1));
    return byteAt(end) == SPACE && byteAt(end + 1) != DASH ? max(at, maskPair(settings, end)) : at;
  }
  if (byte == APOSTROPHE && precedesString(at)) {
    // Python prints headers as [('Authorization', 'Basic …')].
    const name = nameStart(at);
    if (hasWord(name - 2, "('") || hasWord(name - 3, "(b'")) return maskPair(settings, at + 1);
  }
  if ((settings.kinds & SECRETS) == 0) return at;
  if (byte == AT) maskUrlPassword(at);
  else if (byte == DASH && hasWord(at - 4, "-----begin")) maskPrivateKey(at + 7);
  else if (byte == APOSTROPHE) {
    if (before == SPACE && classOfKey(settings.keys, at - 1) == STRONG) return maskPair(settings, at - 1);
  } else if ((byte == SPACE || byte == PLUS) && hasWord(at - 6, "bearer")) maskBearerToken(at + 1);
  return at;
}

/** The last three characters of a key rule out most pairs, without a call. */
@inline
function isOrdinaryPair(keys: usize, separator: usize): bool {
  const last = separator - 1 - usize(byteAt(separator - 1) == QUOTE);
  const first = nextState(keys, ROOT, byteAt(last));
  const second = nextState(keys, first, byteAt(last - 1));
  const matches = stateValue(keys, first) | stateValue(keys, second) | nextState(keys, second, byteAt(last - 2));
  return matches == 0 && isLetter(byteAt(last)) && byteAt(separator) - COLON <= EQUALS - COLON;
}

/** The candidates are `:`, `=`, `>`, `@`, an apostrophe, the second of two dashes, and the end of a word like `Bearer`. */
export function maskKeyedValues(settings: MaskSettings): void {
  const colon = splat(COLON), sign = splat(AT), dash = splat(DASH), apostrophe = splat(APOSTROPHE);
  const equalsShift = splat(0x80 - EQUALS), equalsLimit = splat(0x80 + 2), letterR = splat(0x72), comma = splat(COMMA);
  // Most colons are in timestamps. Only a named key may end with two digits.
  const digitShift = splat(0x80 - ZERO), digitLimit = splat((settings.kinds & NAMED_KEYS) == 0 ? 0x80 + 10 : 0x80);
  const end = textEnd;
  const keys = settings.keys;
  let next: usize = 0;
  for (let at = textStart; at < end; at += 64) {
    let bits: u64 = 0;
    for (let part = at; part < at + 64; part += 16) {
      const bytes = v128.load(part), before = v128.load(part - 1);
      const colons = v128.andnot(i8x16.eq(bytes, colon), v128.and(inRange(before, digitShift, digitLimit), inRange(v128.load(part - 2), digitShift, digitLimit)));
      const signs = v128.or(inRange(bytes, equalsShift, equalsLimit), v128.or(i8x16.eq(bytes, sign), i8x16.eq(bytes, apostrophe)));
      const dashes = v128.and(i8x16.eq(bytes, dash), i8x16.eq(before, dash));
      const bearers = v128.and(i8x16.gt_s(comma, bytes), v128.and(i8x16.eq(before, letterR), i8x16.eq(v128.load(part - 3), letterR)));
      bits = (bits >> 16) | (u64(i8x16.bitmask(v128.or(v128.or(colons, signs), v128.or(dashes, bearers)))) << 48);
    }
    for (; bits != 0; bits &= bits - 1) {
      const candidate = at + usize(ctz(bits));
      if (candidate >= next && !isOrdinaryPair(keys, candidate)) next = maskCandidate(settings, candidate);
    }
  }
}
