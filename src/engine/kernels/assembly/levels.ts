/** Finds log levels and headers within messages. */

import { afterBlanks, isLetter, isWordByte } from "./ascii";
import { i64At, isNull, setI64, setNoToken, setNull, setToken, spanAddress, spanLength, Vector } from "./vector";
import { addCandidates, nextCandidate } from "./level-candidates";
import { isLevelName } from "./message-prefix";
import { findTime, timeEnd, timeStart } from "./time-layouts";

/** A level must appear within this many bytes of the start of a message, or twice as many in a long header. */
const MAX_SEARCH_BYTES: usize = 100;

/**
 * Replaces each single-character ASCII string with its entry in `names`, a list of 128 spans. Strings without a name
 * are unchanged.
 */
export function expandLetters(text: Vector, names: usize, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(text, row);
    let span = missing != 0 ? 0 : u64(i64At(text, row));
    if (spanLength(span) == 1) {
      const letter = usize(load<u8>(spanAddress(span)));
      const name = letter < 128 ? load<u64>(names + (letter << 3)) : 0;
      if (spanLength(name) != 0) span = name;
    }
    setI64(out, row, i64(span));
    setNull(out, row, missing);
  }
}

/** See `LevelSearch` in formats/model/message-derivations.ts. */
@unmanaged
class LevelSearch {
  /** Spans of lowercase names. The common ones come first, then ordinary words, and labels such as `detail` last. */
  names: u32;
  commonCount: u32;
  clearCount: u32;
  /** Excludes the labels. */
  levelCount: u32;
  count: u32;
  mode: u32;
}

const MARKED: u32 = 0;
const BARE: u32 = 1;
const STRICT: u32 = 2;
/** `level=` as a little-endian word. */
const LEVEL_KEY: u64 = 0x3d6c6576656c;
/** `]: ` as a little-endian word. */
const TAG_END: u32 = 0x203a5d;
/** ` level` as a little-endian word. */
const LEVEL_WORD: u64 = 0x6c6576656c20;
/** `as`, `to`, `is`, `of`, `in`, `on`, `or`, `an`, `by` and `no`. */
const SHORT_WORDS = memory.data<u16>([0x7361, 0x6f74, 0x7369, 0x666f, 0x6e69, 0x6e6f, 0x726f, 0x6e61, 0x7962, 0x6f6e]);
const SHORT_WORD_BYTES: usize = 20;
/** ` at=`, as Heroku writes it. */
const AT_KEY: u32 = 0x3d746120;
/** `-- :` as a little-endian word. */
const RUBY_SEPARATOR: u32 = 0x3a202d2d;
/** `info` as a little-endian word. */
const INFO: u32 = 0x6f666e69;
/** `app[`, `ERR`, `APP/` and `STG/` as little-endian words. */
const FLY_APP: u32 = 0x5b707061;
const ERR: u32 = 0x525245;
const APP_TAG: u32 = 0x2f505041;
const STAGING_TAG: u32 = 0x2f475453;

/** The end of the level that {@link findLevel} found, and whether it is set off from the text around it. */
let levelEnd: usize = 0;
let isLevelMarked = false;

@inline
function byteAt(at: usize, start: usize, end: usize): u32 {
  return at >= start && at < end ? u32(load<u8>(at)) : 0;
}

/** Finds the level of each string. `search` is a `LevelSearch`. */
export function findLevels(text: Vector, search: usize, out: Vector, rows: u32): void {
  addCandidates(changetype<LevelSearch>(search).names, changetype<LevelSearch>(search).count);
  for (let row: u32 = 0; row < rows; row++) {
    const span = isNull(text, row) != 0 ? 0 : u64(i64At(text, row));
    const from = findLevel(spanAddress(span), spanAddress(span) + spanLength(span), changetype<LevelSearch>(search));
    if (from != 0) setToken(out, row, from, levelEnd);
    else setNoToken(out, row);
  }
}

/** Returns the start of the level, or 0. */
function findLevel(start: usize, end: usize, search: LevelSearch): usize {
  let found: usize = 0;
  let reach = MAX_SEARCH_BYTES;
  const limit = min(end, start + (search.mode == MARKED ? 2 * MAX_SEARCH_BYTES : MAX_SEARCH_BYTES));
  for (let at = nextCandidate(start, start, limit); at < limit; at = nextCandidate(start, at, limit)) {
    const from = at;
    let isUpper = true;
    while (at < end && isWordByte(load<u8>(at))) {
      if (u32(load<u8>(at)) - 0x61 < 26) isUpper = false;
      at++;
    }
    if (at == from) {
      if (!isLetter(byteAt(at + 1, start, end))) break;
      at++;
      continue;
    }
    if (at - start > reach) {
      if (at - start > 2 * MAX_SEARCH_BYTES || search.mode != MARKED || hasProse(start, start + MAX_SEARCH_BYTES)) break;
      reach = 2 * MAX_SEARCH_BYTES;
    }
    // The marks are tested first, because that is faster than comparing names.
    const before = byteAt(from - 1, start, end);
    if (before == 0x5f || byteAt(at, start, end) == 0x5f) continue;
    const hasColon = byteAt(at, start, end) == 0x3a;
    const isMarked =
      isUpper ||
      isEnclosed(start, from, at, end) ||
      (hasColon && (from == start || (at - from == 4 && before == 0x20 && endsTimestamp(start, from - 1)))) ||
      (from >= start + 6 && (load<u64>(from - 6) & 0xffffffffffff) == LEVEL_KEY) ||
      (from >= start + 4 && load<u32>(from - 4) == AT_KEY);
    const followsWord = isLetter(byteAt(from - 2, start, end));
    const isTag = before == 0x20 && (!followsWord || (load<u8>(from) >= 0x61 && at - from <= 7));
    // In `reason: timeout, info: "…"`, the word is a key.
    const isKey = hasColon && at - from == 4 && load<u32>(from) == INFO && byteAt(from - 2, start, end) == 0x2c;
    const isLabel =
      (hasColon && !isKey && before == 0x20 && !followsWord) ||
      (before == 0x5b && byteAt(at, start, end) == 0x20 && byteAt(at + 1, start, end) == 0x20) ||
      (byteAt(at, start, end) == 0x5d && (before == 0x3a || (isTag && search.mode != STRICT)));
    const followsTag = from >= start + 3 && (load<u32>(from - 3) & 0xffffff) == TAG_END;
    const isFirst = search.mode == STRICT ? from == start && at - from == 4 : from == start || followsTag;
    if (!isMarked && !isLabel && !isFirst && search.mode != BARE) continue;
    if (!hasColon && before == 0x20 && isObject(start, from)) continue;
    if (isStreamName(start, from, at)) continue;
    if (at - start > MAX_SEARCH_BYTES && hasProse(start, from)) break;
    // A sublevel, as in `debug2`.
    const length = u32(at - from) - u32(at - from == 6 && u32(load<u8>(at - 1)) - 0x30 < 10);
    const isClear =
      length == 1
        ? isLevelLetter(start, from, end, search.mode)
        : isLevelName(from, length, search.names, isMarked ? search.clearCount : search.commonCount);
    const isWord = !isClear && isMarked && search.mode != STRICT && isLevelName(from, length, search.names, search.count);
    if (!isClear && (!isWord || found != 0)) continue;
    found = from;
    levelEnd = at;
    isLevelMarked = isMarked || isLabel;
    // A log viewer may put a letter before a line that has a level of its own.
    if (length == 1 && from == start && byteAt(at, start, end) == 0x20 && byteAt(at + 1, start, end) == 0x20) continue;
    if (isFlyLabel(start, from, at)) continue;
    if (isClear || (isUpper && hasColon)) break;
  }
  return found;
}

/** Fly.io labels all output of a program like `app[7a] ams [info]`. The program's own level takes precedence. */
@inline
function isFlyLabel(start: usize, from: usize, to: usize): bool {
  if (from < start + 11 || load<u32>(start) != FLY_APP || to - from != 4 || load<u32>(from) != INFO) return false;
  let close = start;
  while (close < from && load<u8>(close) != 0x5d) close++;
  return close == from - 7 && load<u8>(close, 1) == 0x20 && load<u16>(from - 2) == 0x5b20;
}

/** In Cloud Foundry's `[APP/0] ERR`, the word means standard error. */
@inline
function isStreamName(start: usize, from: usize, to: usize): bool {
  if (from < start + 7 || to - from != 3 || (load<u32>(from) & 0xffffff) != ERR || load<u16>(from - 2) != 0x205d) return false;
  for (let at = from - 2; at > start && load<u8>(at - 1) != 0x5d; at--) {
    if (load<u8>(at - 1) == 0x5b && (load<u32>(at) == APP_TAG || load<u32>(at) == STAGING_TAG)) return true;
  }
  return false;
}

/** Whether a text ends with `]`, or with a colon and two digits. */
function endsTimestamp(start: usize, end: usize): bool {
  const last = byteAt(end - 1, start, end);
  return last == 0x5d || (last - 0x30 < 10 && byteAt(end - 2, start, end) - 0x30 < 10 && byteAt(end - 3, start, end) == 0x3a);
}

/** Whether the word at `at` is part of a sentence, as in `Running as SYSTEM` and `Set the level to DEBUG`. A space precedes `at`. */
function isObject(start: usize, at: usize): bool {
  if (at >= start + 7 && (load<u64>(at - 7) & 0xffffffffffff) == LEVEL_WORD) return true;
  if (at < start + 4 || load<u8>(at - 4) != 0x20) return false;
  const word = load<u16>(at - 3);
  for (let index: usize = 0; index < SHORT_WORD_BYTES; index += 2) if (load<u16>(SHORT_WORDS + index) == word) return true;
  return false;
}

function isLevelLetter(start: usize, at: usize, end: usize, mode: u32): bool {
  const letter = load<u8>(at);
  if (letter == 0x54) return byteAt(at - 1, start, end) == 0x5b && byteAt(at + 1, start, end) == 0x5d; // `[T]`
  if (letter == 0x4e || letter == 0x43) return at == start && at + 3 <= end && load<u16>(at, 1) == 0x7c20; // `N |`
  if (letter != 0x44 && letter != 0x49 && letter != 0x57 && letter != 0x45 && letter != 0x46) return false;
  if (isEnclosed(start, at, at + 1, end) && (at == start + 1 || load<u8>(at - 1) != 0x28)) return true;
  const after = byteAt(at + 1, start, end);
  const hasTag = after == 0x2f && isLetter(byteAt(at + 2, start, end)) && isLetter(byteAt(at + 3, start, end));
  const isField = hasTag || (after == 0x20 && !startsWithWord(at + 2, end));
  if (at == start) return isField || after == 0x21;
  if (isField && mode != STRICT && followsNumbers(start, at)) return true;
  if (after != 0x20) return false;
  const before = load<u8>(at - 1);
  return at == start + 1 ? before == 0x5b : mode != STRICT && before == 0x20 && load<u8>(at - 2) == 0x20 && byteAt(at + 2, start, end) == 0x20;
}

/** Whether a text has no lowercase letters, and ends with a space that does not follow a word. */
function followsNumbers(start: usize, end: usize): bool {
  for (let at = start; at < end; at++) if (u32(load<u8>(at)) - 0x61 < 26) return false;
  return load<u8>(end - 1) == 0x20 && !isLetter(byteAt(end - 2, start, end));
}

/** Whether the text starts with lowercase letters that a space or the end follows. */
function startsWithWord(at: usize, end: usize): bool {
  const start = at;
  while (byteAt(at, start, end) - 0x61 < 26) at++;
  return at > start && (at == end || load<u8>(at) == 0x20);
}

/** Whether a word is enclosed in brackets, vertical bars or tabs, allowing for padding. */
function isEnclosed(start: usize, from: usize, to: usize, end: usize): bool {
  while (byteAt(from - 1, start, end) == 0x20) from--;
  while (byteAt(to, start, end) == 0x20) to++;
  const open = byteAt(from - 1, start, end);
  const close = byteAt(to, start, end);
  if (open == 0x5b) return close == 0x5d;
  if (open == 0x3c) return close == 0x3e;
  // After a name, parentheses enclose an argument.
  if (open == 0x28) return close == 0x29 && !isWordByte(byteAt(from - 2, start, end));
  return (open == 0x7c || open == 0x09) && close == open;
}

/** See `after-header` in formats/model/message-derivations.ts. With a `reach` of 0, no timestamp is looked for. */
export function skipHeaders(
  text: Vector,
  search: usize,
  layout: u32,
  parameter: i64,
  reach: u32,
  out: Vector,
  rows: u32,
): void {
  addCandidates(changetype<LevelSearch>(search).names, changetype<LevelSearch>(search).count);
  for (let row: u32 = 0; row < rows; row++) {
    // At the address 0, "no level" would look like a level at the start, and the search for a bracket would cross all of memory.
    if (isNull(text, row) != 0) {
      setNoToken(out, row);
      continue;
    }
    const span = u64(i64At(text, row));
    const start = spanAddress(span);
    const end = start + spanLength(span);
    let at = start;
    if (findTime(start, end, layout, parameter, reach) != i64.MIN_VALUE && !hasProse(start, timeStart)) at = timeEnd;
    const level = findLevel(start, end, changetype<LevelSearch>(search));
    const isInHeader = level != 0 && level >= at && level - start < MAX_SEARCH_BYTES && !hasProse(at, level) && !hasSubject(at, level);
    if (isInHeader && (isLevelMarked || !startsSentence(level, end)) && !isDetailLabel(level, changetype<LevelSearch>(search))) at = levelEnd;
    if (level != 0 && at == levelEnd && at == level + 1 && byteAt(at, start, end) == 0x2f) at++;
    const from = at == start ? afterSeparator(at, end) : afterClosers(isInBracket(start, at) || endsBracket(at, end) ? afterBracket(at, end) : at, end);
    // Without a header, `>` is a prompt.
    const isPrompt = at == start && byteAt(afterBlanks(at, end), start, end) == 0x3e;
    if (from > start && from < end && !isPrompt && !(at > start && continuesValue(at, end))) setToken(out, row, from, end);
    else setNoToken(out, row);
  }
}

/** Whether the timestamp or the level before `at` is a part of something else, such as a quoted value. */
function continuesValue(at: usize, end: usize): bool {
  const byte = byteAt(at, at, end);
  if (byte == 0x2c) return at + 1 < end && load<u8>(at, 1) != 0x20;
  return byte == 0x22 || byte == 0x27 || byte == 0x3b || byte == 0x2e || byte == 0x2f || byte == 0x3d;
}

function isDetailLabel(level: usize, search: LevelSearch): bool {
  return isLevelName(level, u32(levelEnd - level), search.names + (search.levelCount << 3), search.count - search.levelCount);
}

/** Whether the text has a capitalized word or two lowercase words. Words are delimited by spaces. */
export function hasProse(start: usize, end: usize): bool {
  let words: u32 = 0;
  for (let at = start; at < end; at++) {
    const from = at;
    if (isLetter(load<u8>(at))) at++;
    while (at > from && at < end && u32(load<u8>(at)) - 0x61 < 26) at++;
    if (at - from > 1 && at < end && load<u8>(at) == 0x20) words += load<u8>(from) < 0x61 ? 2 : 1;
    while (at < end && load<u8>(at) != 0x20) at++;
  }
  return words > 1;
}

/** Whether a level that is not uppercase follows a subject, as in `health: error: no route`. */
function hasSubject(start: usize, level: usize): bool {
  if (level < start + 3 || load<u16>(level - 2) != 0x203a || load<u8>(level - 3) == 0x5d) return false;
  for (let at = level; at < levelEnd; at++) if (load<u8>(at) >= 0x61) return true;
  return false;
}

/** Whether a level is also a word, as in `Error reading`. The four-letter `info` and `warn` rarely are. */
function startsSentence(level: usize, end: usize): bool {
  return levelEnd - level > 4 && byteAt(levelEnd, level, end) == 0x20 && isLetter(byteAt(levelEnd + 1, level, end));
}

/** Whether the last bracket before `end` is an opening one. */
function isInBracket(start: usize, end: usize): bool {
  for (let at = end; at > start; at--) {
    const byte = load<u8>(at - 1);
    if (byte == 0x5b || byte == 0x5d) return byte == 0x5b;
  }
  return false;
}

/** Whether spaces, a name such as `shop::cart` and a closing bracket follow. A format may have consumed the opening one with the timestamp. */
function endsBracket(start: usize, end: usize): bool {
  let at = start;
  while (byteAt(at, start, end) == 0x20) at++;
  const word = at;
  while (at < end && at - word < 99 && (isWordByte(load<u8>(at)) || load<u8>(at) == 0x5f || load<u8>(at) == 0x3a)) at++;
  return word > start && isLetter(byteAt(word, start, end)) && byteAt(at, start, end) == 0x5d;
}

/** Skips the rest of an open bracket, as in `[INFO shop::cart]`. */
function afterBracket(start: usize, end: usize): usize {
  let at = start;
  while (at < end && at - start < MAX_SEARCH_BYTES && load<u8>(at) != 0x5b && load<u8>(at) != 0x5d) at++;
  return byteAt(at, start, end) == 0x5d ? at : start;
}

function isColonOrBar(byte: u32): bool {
  return byte == 0x3a || byte == 0x7c;
}

/** Skips the punctuation that is attached to the header, and then a separator unless that punctuation ends with one. */
function afterClosers(start: usize, end: usize): usize {
  let at = start;
  for (; at < end; at++) {
    const byte = load<u8>(at);
    if (byte != 0x5d && byte != 0x3e && byte != 0x29 && byte != 0x21 && !isColonOrBar(byte)) break;
  }
  return isColonOrBar(byteAt(at - 1, start, end)) ? afterBlanks(at, end) : afterSeparator(at, end);
}

/** Skips blanks and a single separator, or Ruby's `-- :`. Several in a row are text, such as a drawing or the address `::1`. */
function afterSeparator(start: usize, end: usize): usize {
  const at = afterBlanks(start, end);
  if (at + 4 <= end && load<u32>(at) == RUBY_SEPARATOR) return afterBlanks(at + 4, end);
  const byte = byteAt(at, start, end);
  if (!isColonOrBar(byte) && byte != 0x3e && byte != 0x2c && byte != 0x2d) return at;
  const text = afterBlanks(at + 1, end);
  const next = byteAt(text, start, end);
  if (text > at + 1) return isColonOrBar(next) || next == 0x3e ? at : text;
  return isColonOrBar(byte) && (isLetter(next) || next == 0x5b) ? text : at;
}
