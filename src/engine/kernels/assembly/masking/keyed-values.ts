/** Masks the values of credential keys and of `key:NAME`. SIMD finds the separators, and a trie reads the key before each. */

import {
  AMPERSAND, APOSTROPHE, AT, BACKTICK, CLOSE_BRACKET, COLON, COMMA, DASH, DOT, EQUALS, GREATER, isLetter, isLower, isUpper, isWordByte,
  LESS, OPEN_BRACE, OPEN_BRACKET, OPEN_PAREN, PLUS, QUESTION, QUOTE, SEMICOLON, SLASH, SPACE, STAR, TAB, UNDERSCORE, ZERO,
} from "../ascii";
import { afterTypeOrAddress, afterVisibility, isBlockIndicator } from "./annotations";
import { maskBoxTables } from "./box-tables";
import { addCandidates, BATCH_BYTES, CANDIDATES } from "./candidates";
import { byteAt, hasWord, isQuote, splat } from "./characters";
import { maskOption } from "./command-options";
import { delimits, depthAt, endsLine, fill, textEnd, textStart, URL_DEPTH } from "./decoded-text";
import { maskBlock, maskFoldedLines, maskRestOfLine } from "./indented-values";
import {
  classOfEnding, classOfKey, COOKIE, HARMLESS, INDIRECT, isUncertain, isUppercaseName, looksSecret, NAMED, nameStart, STRONG, VAGUE, WEAK,
} from "./key-names";
import { maskNextWord } from "./labeled-words";
import { enclosingStrings } from "./line-counts";
import { maskNested, maskScalar, structureStart } from "./nested-values";
import { maskTables } from "./printed-tables";
import { maskKeyRemainder, maskPrivateKey } from "./private-keys";
import { classOfWord, LITERAL, MaskSettings, NAMED_KEYS, nextState, ROOT, SCHEME, SECRETS, stateValue } from "./settings";
import { classOfSibling } from "./sibling-names";
import { followsPasswordClause, maskInsertedValues, maskPasswordLiteral } from "./sql-statements";
import { blanksEnd } from "./text-lines";
import { maskBearerToken } from "./tokens";
import { maskUrlCredentials } from "./url-credentials";
import { backtickEnd, closesString, endsJsonValue, MAX_JUDGED_BYTES, opensString, quotedEnd, startsPair, unquotedEnd } from "./value-ends";

const MAX_TAG_BYTES: usize = 256;
const MAX_SPACES: usize = 64;
const MAX_PROSE_WORD_BYTES: usize = 14;
/** `@`, an apostrophe, `=` and `>`, by their low four bits. */
const SIGNS = memory.data<u8>([0x40, 0, 0, 0, 0, 0, 0, 0x27, 0, 0, 0, 0, 0, 0x3d, 0x3e, 0]);
/** By the low four bits of the last letter of `bearer`, `values` and `password`, the fourth letter from its end. */
const FOURTH_LETTERS = memory.data<u8>([0, 0, 0x61, 0x6c, 0x77, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]);

/** Returns the class of the name before `value`, as in `{"name":"DB_PASSWORD","value":"…"}`. */
function classOfName(settings: MaskSettings, valueKey: usize): u32 {
  let at = valueKey - usize(isQuote(byteAt(valueKey - 1)));
  if (byteAt(at - 1) == SPACE) at--;
  if (byteAt(at - 1) == COMMA) at--;
  if (isQuote(byteAt(at - 1))) return classOfKey(settings, at - 1);
  // The kubelet logs `{Name:DB_PASSWORD,Value:…}`.
  return hasWord(nameStart(at) - 5, "name") ? classOfKey(settings, at) : 0;
}

/** Returns the class of the name of an XML element whose attributes end at `end`. */
function classOfElement(settings: MaskSettings, end: usize): u32 {
  let nameEnd = end;
  for (let at = end; end - at < MAX_TAG_BYTES && !endsLine(at) && byteAt(at) != GREATER; at--) {
    if (byteAt(at) == SPACE) nameEnd = at;
    if (byteAt(at) == LESS) return classOfKey(settings, nameEnd);
  }
  return 0;
}

/** Whether `pass` means a password: in `REDIS_PASS=`, in `&pass=`, or as a key of JSON with a string. */
function isShortForPassword(keyEnd: usize): bool {
  if (!hasWord(keyEnd - 4, "pass")) return false;
  const before = byteAt(keyEnd - 5);
  if (isQuote(before)) return byteAt(keyEnd + 2 + usize(byteAt(keyEnd + 2) == SPACE)) == before;
  // OpenSSL takes `-passin pass:PASSWORD`.
  if (before == SPACE && byteAt(keyEnd) == COLON) return hasWord(nameStart(keyEnd - 5), "-pass");
  return before == AMPERSAND || before == QUESTION || (before == UNDERSCORE && isUpper(byteAt(keyEnd - 1)));
}

function lettersEnd(at: usize): usize {
  while (isLetter(byteAt(at))) at++;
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

/** Masks a word and a string that is attached to it, as in `Some("abc")`. Returns the end of both. */
function maskWord(start: usize, end: usize, depth: u32): usize {
  const isArgument = end == start || byteAt(end - 1) == EQUALS || byteAt(end - 1) == OPEN_PAREN;
  fill(start, end, STAR);
  if (!opensString(end)) return end;
  if (!isArgument && !isWordByte(byteAt(end + 1))) return end;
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
  let end = unquotedEnd(start, depth, context, isUncertain(kind) ? MAX_JUDGED_BYTES : usize.MAX_VALUE);
  const word = classOfWord(settings, start, end);
  if (word == LITERAL || end == start) return end;
  // OpenStack logs the digest of a token in its place.
  if (hasWord(start, "{sha") && hasWord(keyEnd - 5, "token")) return start;
  const hasScheme = word == SCHEME ? byteAt(end) == SPACE : isOtherScheme(keyEnd, start, end, depth);
  if (hasScheme) {
    if (word != SCHEME) fill(start, end, STAR);
    start = blanksEnd(end);
    end = unquotedEnd(start, depth, context);
  } else if (isUncertain(kind)) {
    if (!looksSecret(kind, start, end)) return start;
    end = unquotedEnd(start, depth, context);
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

/** Go writes `[]string{"a"}`. */
function isSliceType(start: usize): bool {
  return hasWord(start, "[]") && isLetter(byteAt(start + 2));
}

/** Returns the closing quote of a quoted assignment such as `'DB_PASSWORD=two words'`, as shells and lists of arguments write it, or 0. */
function assignmentEnd(keyEnd: usize): usize {
  const name = nameStart(keyEnd);
  const mark = byteAt(name - 1);
  const before = byteAt(name - 2 - usize(mark == QUOTE && byteAt(name - 2) == SPACE));
  if (mark == QUOTE ? before != OPEN_BRACKET && before != COMMA : mark != APOSTROPHE || isWordByte(before) || before == mark) return 0;
  if (byteAt(keyEnd) != EQUALS || !(mark == APOSTROPHE || isUppercaseName(name, keyEnd) || byteAt(name) == DASH)) return 0;
  const end = quotedEnd(name - 1);
  for (let at = keyEnd; at < end; at++) {
    const byte = byteAt(at);
    if ((byte <= SPACE || byte == SEMICOLON || byte == AMPERSAND || byte == COMMA) && startsPair(at + 1)) return 0;
  }
  return byteAt(end) == mark ? end : 0;
}

/** Returns where the search continues. */
function maskValue(settings: MaskSettings, kind: u32, keyEnd: usize, separator: usize): usize {
  const sign = byteAt(separator);
  const isKeyQuoted = isQuote(byteAt(keyEnd));
  let start = separator + 1;
  if (sign == GREATER) return isUncertain(kind) || (!isKeyQuoted && byteAt(nameStart(keyEnd) - 1) == SLASH) ? start : maskElement(start);
  if (sign == COLON && byteAt(start) == COLON) return start;
  const assigned: usize = isUncertain(kind) ? 0 : assignmentEnd(keyEnd);
  if (assigned > start && classOfWord(settings, start, assigned) != LITERAL) {
    fill(start, assigned, STAR);
    return assigned;
  }
  if (sign == COLON && hasWord(start, "= ")) start++;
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
  const blockEnd: usize = sign == COLON && !isUncertain(kind) ? maskBlock(settings, keyEnd, start, kind != WEAK && kind != COOKIE) : 0;
  if (blockEnd != 0) return blockEnd;
  if (sign == COLON && isBlockIndicator(start)) return start;
  const annotated: usize = max(afterTypeOrAddress(start), sign == COLON ? afterVisibility(nameStart(keyEnd), separator) : 0);
  if (annotated != 0 && !(isQuote(byteAt(annotated)) && closesString(annotated))) start = annotated;
  // Python, SQL and shells have prefixes for strings.
  if (hasWord(start, "b'") || hasWord(start, "u'") || hasWord(start, "e'") || hasWord(start, "n'") || hasWord(start, "$'")) start += usize(!closesString(start + 1));
  const first = byteAt(start);
  if (isQuote(first) && (isKeyQuoted || delimits(start, depthAt(separator)))) {
    const isLikeKey = byteAt(keyEnd) == first && depthAt(keyEnd) == depthAt(start);
    if (!isLikeKey && closesString(start)) return start;
    // CSV doubles the quotes inside a field.
    const isDoubled = isKeyQuoted ? byteAt(keyEnd + 1) == QUOTE : isWordByte(byteAt(start + 2));
    if (isDoubled && byteAt(start + 1) == QUOTE && depthAt(start + 1) == depthAt(start)) start++;
    const end = quotedEnd(start);
    if (isUncertain(kind) && !looksSecret(kind, start + 1, end)) return start;
    if (first == QUOTE || byteAt(end) == first) {
      fill(start + 1, end, STAR);
      return byteAt(end) == first ? end : maskFoldedLines(keyEnd, end);
    }
  } else if (first == BACKTICK && !isUncertain(kind)) {
    const end = backtickEnd(start);
    fill(start + 1, end, STAR);
    if (end != 0) return end;
  } else if ((first == OPEN_BRACKET || first == OPEN_BRACE) && !isUncertain(kind) && !isSliceType(start)) {
    if (byteAt(keyEnd) == QUOTE) return maskNested(settings, start, depthAt(keyEnd));
    if (byteAt(start + 1) == QUOTE && !closesString(start + 1)) return maskNested(settings, start, depthAt(start + 1));
    // Java prints headers as {Authorization=[Basic …]}.
    if (kind == COOKIE || classOfWord(settings, start + 1, lettersEnd(start + 1)) == SCHEME) return maskNested(settings, start, enclosingStrings(start));
    // Go prints headers as map[Authorization:[Basic …]].
    if (isKeyQuoted || byteAt(start + 1) == APOSTROPHE || byteAt(start - 1) == COLON) return maskNested(settings, start, enclosingStrings(start));
  }
  // Python's HTTP clients take `auth=('user', 'password')`.
  const bracket: usize = !isUncertain(kind) || (kind == VAGUE && hasWord(start, "('")) ? structureStart(start) : 0;
  if (bracket != 0) {
    fill(start, bracket - usize(byteAt(bracket - 1) == SPACE), STAR);
    return maskNested(settings, bracket, enclosingStrings(bracket));
  }
  const end = maskUnquoted(settings, kind, keyEnd, separator, start);
  return end > start && !isUncertain(kind) && !isKeyQuoted ? maskFoldedLines(keyEnd, maskRestOfLine(keyEnd, end)) : end;
}

/** Whether a string of compact JSON, as in `"key":"region",`, is no secret. That spares most uncertain keys the tests for other syntaxes. */
@inline
function isHarmlessString(kind: u32, keyEnd: usize): bool {
  if (!isUncertain(kind) || (load<u32>(keyEnd) & 0xffffff) != 0x223a22) return false; // ":"
  const end = quotedEnd(keyEnd + 2);
  return byteAt(end) == QUOTE && endsJsonValue(byteAt(end + 1)) && !looksSecret(kind, keyEnd + 3, end);
}

function maskPair(settings: MaskSettings, separator: usize): usize {
  let keyEnd = separator;
  while ((byteAt(keyEnd - 1) == SPACE || byteAt(keyEnd - 1) == TAB) && separator - keyEnd < MAX_SPACES) keyEnd--;
  if (byteAt(keyEnd - 1) == CLOSE_BRACKET) keyEnd--;
  if (isQuote(byteAt(keyEnd - 1))) keyEnd -= 1 + usize(byteAt(keyEnd - 2) == QUOTE);
  let kind = classOfKey(settings, keyEnd);
  if ((kind == 0 || isUncertain(kind)) && byteAt(separator) == GREATER && isQuote(byteAt(keyEnd))) kind = classOfElement(settings, keyEnd);
  if (kind == VAGUE && isShortForPassword(keyEnd)) kind = WEAK;
  if (kind == INDIRECT) {
    kind = classOfName(settings, keyEnd - 5);
    if (kind == 0) kind = classOfSibling(settings, keyEnd, separator);
  }
  if (kind == 0 || kind == HARMLESS || kind == INDIRECT || isHarmlessString(kind, keyEnd)) return separator;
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
  if (byte == DASH && byteAt(at - 2) != DASH) {
    const end = maskOption(settings, at);
    return end == 0 ? at : max(at, maskPair(settings, end));
  }
  if (byte == APOSTROPHE && precedesString(at)) {
    // Python prints headers as [('Authorization', 'Basic …')].
    const name = nameStart(at);
    if (hasWord(name - 2, "('") || hasWord(name - 3, "(b'")) return maskPair(settings, at + 1);
  }
  if ((before | 0x20) == 0x73 && hasWord(at - 6, "values")) maskInsertedValues(settings, at);
  if ((settings.kinds & SECRETS) == 0) return at;
  if (byte == AT) maskUrlCredentials(settings, at);
  else if (byte == DASH) {
    if (hasWord(at - 4, "-----begin")) maskPrivateKey(at + 7);
    else if (hasWord(at - 4, "-----end")) maskKeyRemainder(at - 4);
  } else if (byte == APOSTROPHE && before == SPACE) {
    if (classOfEnding(settings.keys, at - 1) == STRONG) return maskPair(settings, at - 1);
    if (followsPasswordClause(at)) fill(at + 1, quotedEnd(at), STAR);
  } else if ((byte == SPACE || byte == PLUS) && hasWord(at - 6, "bearer")) maskBearerToken(at + 1);
  else if (hasWord(at - 8, "password") && byteAt(nameStart(at) - 1) != SLASH) {
    maskPasswordLiteral(at);
    maskNextWord(settings, at);
  }
  return at;
}

/** The last three characters of a key rule out most pairs, without a call. */
@inline
function isOrdinaryPair(keys: usize, separator: usize): bool {
  const last = separator - 1 - usize(byteAt(separator - 1) == QUOTE);
  const first = nextState(keys, ROOT, byteAt(last));
  const second = nextState(keys, first, byteAt(last - 1));
  const matches = stateValue(keys, first) | stateValue(keys, second) | nextState(keys, second, byteAt(last - 2));
  return matches == 0 && isLower(byteAt(last)) && byteAt(separator) - COLON <= EQUALS - COLON;
}

/** Returns a bit for each candidate in 16 bytes. The other arguments are constants, which the caller keeps in registers. */
@inline
function candidateBits(
  at: usize, signs: v128, fourthLetters: v128, nibble: v128, fold: v128, colon: v128, dash: v128, atSign: v128, digitShift: v128, digitLimit: v128,
): u32 {
  const bytes = v128.load(at), before = v128.load(at - 1);
  const afterDigits = i8x16.gt_s(digitLimit, i8x16.max_s(i8x16.add(before, digitShift), i8x16.add(v128.load(at - 2), digitShift)));
  let found = v128.andnot(i8x16.eq(bytes, colon), afterDigits);
  found = v128.or(found, i8x16.eq(bytes, i8x16.swizzle(signs, v128.and(bytes, nibble))));
  found = v128.or(found, v128.and(v128.andnot(i8x16.eq(bytes, dash), i8x16.gt_s(before, dash)), i8x16.gt_s(v128.load(at + 1), atSign)));
  const fourth = i8x16.swizzle(fourthLetters, v128.and(before, nibble));
  return i8x16.bitmask(v128.or(found, v128.and(i8x16.gt_s(dash, bytes), i8x16.eq(fourth, v128.or(v128.load(at - 4), fold)))));
}

/** Whether the last batch may have the ruler of a table. */
let hasDashes = false;
/** Whether it has bytes that are not ASCII, as a table with box-drawing characters does. */
let hasHighBytes = false;

/** The candidates are `:`, `=`, `>`, `@`, an apostrophe, the dash before an option, and the end of a word like `Bearer`, `password` or `values`. */
function listCandidates(batch: usize, end: usize, hasNamedKeys: bool): usize {
  const signs = v128.load(SIGNS), fourthLetters = v128.load(FOURTH_LETTERS);
  const nibble = splat(15), fold = splat(0x20), colon = splat(COLON), dash = splat(DASH), atSign = splat(AT);
  // Most colons are in timestamps. Only a named key may end with two digits.
  const digitShift = splat(0x80 - ZERO), digitLimit = splat(hasNamedKeys ? 0x80 : 0x80 + 10);
  let top = CANDIDATES;
  let pairs = i8x16.splat(0), bits = i8x16.splat(0);
  for (let at = batch; at < end; at += 64) {
    bits = v128.or(v128.or(bits, v128.or(v128.load(at), v128.load(at + 16))), v128.or(v128.load(at + 32), v128.load(at + 48)));
    // Any three dashes include a pair at an even offset.
    pairs = v128.or(pairs, v128.or(i16x8.eq(v128.load(at), dash), i16x8.eq(v128.load(at + 16), dash)));
    pairs = v128.or(pairs, v128.or(i16x8.eq(v128.load(at + 32), dash), i16x8.eq(v128.load(at + 48), dash)));
    let low = candidateBits(at, signs, fourthLetters, nibble, fold, colon, dash, atSign, digitShift, digitLimit);
    low |= candidateBits(at + 16, signs, fourthLetters, nibble, fold, colon, dash, atSign, digitShift, digitLimit) << 16;
    let high = candidateBits(at + 32, signs, fourthLetters, nibble, fold, colon, dash, atSign, digitShift, digitLimit);
    high |= candidateBits(at + 48, signs, fourthLetters, nibble, fold, colon, dash, atSign, digitShift, digitLimit) << 16;
    top = addCandidates(top, at - batch, u64(low) | (u64(high) << 32));
  }
  hasDashes = v128.any_true(pairs);
  hasHighBytes = i8x16.bitmask(bits) != 0;
  return top;
}

export function maskKeyedValues(settings: MaskSettings): void {
  const keys = settings.keys;
  let next: usize = 0, tablesEnd: usize = 0, boxesEnd: usize = 0;
  for (let batch = textStart; batch < textEnd; batch += BATCH_BYTES) {
    const top = listCandidates(batch, min(textEnd, batch + BATCH_BYTES), (settings.kinds & NAMED_KEYS) != 0);
    // A ruler may start a little before its first pair.
    if (hasDashes) tablesEnd = maskTables(settings, max(tablesEnd, batch - 1), min(textEnd, batch + BATCH_BYTES));
    if (hasHighBytes) boxesEnd = maskBoxTables(settings, max(boxesEnd, batch), min(textEnd, batch + BATCH_BYTES));
    for (let entry = CANDIDATES; entry < top; entry += 2) {
      const candidate = batch + usize(load<u16>(entry));
      if (candidate >= next && !isOrdinaryPair(keys, candidate)) next = maskCandidate(settings, candidate);
    }
  }
}
