/** Masks the arguments of options, in a command line or in a list of arguments. */

import { BAR, CLOSE_BRACKET, COLON, COMMA, DASH, EQUALS, isLetter, OPEN_BRACKET, PERCENT, QUOTE, SEMICOLON, SPACE, STAR } from "../ascii";
import { byteAt, hasWord, isNameByte, isQuote } from "./characters";
import { depthAt, endsLine, fill } from "./decoded-text";
import { classOfKey, HARMLESS, INDIRECT, isUncertain, looksSecret, NAMED, STRONG } from "./key-names";
import { looksRandom } from "./random-words";
import { classOfWord, LITERAL, MaskSettings, nextState, ROOT, SECRETS, stateValue } from "./settings";
import { closesString, quotedEnd, unquotedEnd } from "./value-ends";

/** The values in the trie of options. `secret-words.ts` describes them. */
const ATTACHED: u32 = 1;
const ARGUMENT: u32 = 2;
const AFTER_USER: u32 = 3;

const MAX_COMMAND_BYTES: usize = 512;
const MAX_OPTION_BYTES: usize = 64;
const MAX_COMBINED_OPTIONS: usize = 5;
const MIN_PASSWORD_BYTES: usize = 6;

/** Returns the class that an option has for the nearest program before it that has such an option, or 0. */
export function classOfOption(settings: MaskSettings, option: usize, letter: u32): u32 {
  // The quote of the argument that contains `start`. A separator in an argument does not end the command.
  let mark: u32 = 0;
  for (let start = option - 1; option - start < MAX_COMMAND_BYTES && !endsLine(start); start--) {
    const byte = byteAt(start);
    const next = byteAt(start + 1);
    if (mark != 0) mark = byte == mark ? 0 : mark;
    else if (isQuote(byte) && (next == SPACE || next == COMMA)) mark = byte;
    else if (next == SPACE && (byte == BAR || byte == SEMICOLON || hasWord(start - 1, "&&"))) break;
    if (isNameByte(byteAt(start - 1))) continue;
    let state = ROOT;
    let at = start;
    for (; state != 0 && isNameByte(byteAt(at)); at++) state = nextState(settings.options, state, byteAt(at));
    const kind = stateValue(settings.options, nextState(settings.options, nextState(settings.options, state, SPACE), letter));
    if (kind != 0 && (byteAt(at) == SPACE || byteAt(at) == COMMA || isQuote(byteAt(at)) || hasWord(at, ".exe"))) return kind;
  }
  return 0;
}

/** The argument that `findArgument` has found, without its quotes. */
let valueStart: usize = 0;
let valueEnd: usize = 0;

/** Finds the argument after the option in `option value`, `'option', 'value'`, `"option" "value"` or `[option, value]`. */
function findArgument(option: usize, end: usize): bool {
  const mark = byteAt(option - 1);
  const isQuoted = isQuote(mark) && byteAt(end) == mark;
  let at = end + usize(isQuoted);
  const isList = byteAt(at) == COMMA;
  if (isList && !isQuoted && mark != OPEN_BRACKET && byteAt(option - 2) != COMMA) return false;
  if (isList) at++;
  else if (byteAt(at) != SPACE) return false;
  while (byteAt(at) == SPACE) at++;
  if (hasWord(at, "b'") || hasWord(at, "$'")) at++;
  valueStart = at;
  if (isQuote(byteAt(at))) {
    if (isQuoted ? depthAt(at) != depthAt(end) : closesString(at)) return false;
    valueEnd = quotedEnd(valueStart++);
    return byteAt(valueEnd + 1) != COLON && !hasWord(valueStart, "--");
  }
  valueEnd = unquotedEnd(at, depthAt(end), 0);
  if (isList && byteAt(valueEnd - 1) == CLOSE_BRACKET) valueEnd--;
  return !(isQuoted && (isList || mark == QUOTE)) && byteAt(at) != DASH && valueEnd > at;
}

/** Finds the value in `-pVALUE` or `--user=VALUE`. */
function findAttached(option: usize, start: usize): void {
  valueStart = start;
  if (isQuote(byteAt(start)) && !closesString(start)) valueEnd = quotedEnd(valueStart++);
  else if (byteAt(option - 1) != QUOTE && isQuote(byteAt(option - 1))) valueEnd = quotedEnd(option - 1);
  else valueEnd = unquotedEnd(start, depthAt(option), 0);
}

/** Masks the password in `user:password`, or in Samba's `user%password`. */
function maskAfterUser(): void {
  let at = valueStart;
  while (at < valueEnd && byteAt(at) != COLON && byteAt(at) != PERCENT && byteAt(at) != COMMA && depthAt(at) <= depthAt(valueStart)) at++;
  if (hasWord(at, "://")) return;
  // An API key often takes the place of the user.
  if (at + 1 >= valueEnd && at < valueEnd) fill(valueStart, at, STAR);
  else fill(at + usize(depthAt(at) <= depthAt(valueStart)), valueEnd, STAR);
}

function maskShortOption(settings: MaskSettings, option: usize): void {
  const kind = classOfOption(settings, option, byteAt(option + 1));
  const next = byteAt(option + 2);
  const isAlone = next <= SPACE || next == COMMA || next == CLOSE_BRACKET || (isQuote(next) && (next == byteAt(option - 1) || closesString(option + 2)));
  if (kind == 0 || (isAlone && (kind == ATTACHED || !findArgument(option, option + 2)))) return;
  if (!isAlone) findAttached(option, option + 2);
  if (kind == AFTER_USER) maskAfterUser();
  else fill(valueStart, valueEnd, STAR);
}

/** Whether the argument of a long option is a secret. With one dash, the option may be a word of a sentence. */
function isSecretArgument(kind: u32, hasTwoDashes: bool): bool {
  if (isUncertain(kind)) return looksSecret(kind, valueStart, valueEnd);
  return kind == STRONG || kind == NAMED || looksRandom(valueStart, valueEnd, MIN_PASSWORD_BYTES) || (hasTwoDashes && isQuote(byteAt(valueStart - 1)));
}

/** Whether a word such as `-pVALUE` is a short option with its value, although it may end like a key. */
function hasAttachedValue(settings: MaskSettings, option: usize, end: usize): bool {
  if ((settings.kinds & SECRETS) == 0 || (end - option == 9 && hasWord(option, "-password"))) return false;
  const kind = classOfOption(settings, option, byteAt(option + 1));
  return kind == ATTACHED || (kind == ARGUMENT && looksRandom(option + 2, end, MIN_PASSWORD_BYTES));
}

/**
 * `dash` precedes the first letter of an option. Returns the end of a long option that a space separates from an unquoted value, to
 * which the rules for pairs apply, or else 0.
 */
export function maskOption(settings: MaskSettings, dash: usize): usize {
  const hasTwoDashes = byteAt(dash - 1) == DASH;
  const option = dash - usize(hasTwoDashes);
  const before = byteAt(option - 1);
  if (!isLetter(byteAt(dash + 1)) || !(before <= SPACE || isQuote(before) || before == OPEN_BRACKET)) return 0;
  let end = dash + 1;
  while (isNameByte(byteAt(end)) && end - dash < MAX_OPTION_BYTES) end++;
  const kind = end == dash + 2 ? 0 : classOfKey(settings, end);
  if (kind != 0 && kind != HARMLESS && kind != INDIRECT && (hasTwoDashes || !hasAttachedValue(settings, option, end))) {
    if (hasTwoDashes && byteAt(end) == SPACE) return byteAt(end + 1) == DASH ? 0 : end;
    if (findArgument(option, end)) {
      if (classOfWord(settings, valueStart, valueEnd) != LITERAL && isSecretArgument(kind, hasTwoDashes)) fill(valueStart, valueEnd, STAR);
      return 0;
    }
    if (byteAt(end) == EQUALS) return 0;
  }
  if ((settings.kinds & SECRETS) == 0) return 0;
  // Short options may be combined, as in `curl -sSu`.
  const isCombined = end - option - 3 < MAX_COMBINED_OPTIONS && byteAt(end - 1) == 0x75 && byteAt(end) == SPACE;
  if (!hasTwoDashes) maskShortOption(settings, option);
  if ((hasTwoDashes ? hasWord(end - 5, "-user") : isCombined) && classOfOption(settings, option, 0x75) == AFTER_USER) {
    if (byteAt(end) == EQUALS) findAttached(option, end + 1);
    else if (!findArgument(option, end)) return 0;
    maskAfterUser();
  }
  return 0;
}
