/**
 * Splits XML into records for as long as they are *simple*: well-formed, short, without a namesake inside, and followed by a line
 * break or a tag. Such records are the same wherever the anchors of formats/lines/xml-elements.ts are. The host divides the rest.
 */

import { afterBlanks, GREATER, isSpace, LESS, NEWLINE, RETURN, SLASH } from "./ascii";
import { maskOfPair } from "./bytes";
import { has, textEnd, useRange } from "./field-text";
import { countNewlines } from "./prefilter-lines";
import { findWord, skipSection, skipTag } from "./xml-text";

/** Keep these in sync with formats/lines/xml-elements.ts. */
const MAX_RECORD_BYTES: usize = 16 * 1024;
const MAX_INDENTATION: usize = 250;

const MAX_USUAL_NAME_BYTES: u32 = 16;

/** Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration. */
const MARKS = memory.data<u8>([0x0a, 0x21, 0x22, 0x27, 0x3e, 0x02]);

/** The number of line breaks in the record so far. */
let lineBreaks: u32 = 0;
/** The address after its opening tag. */
let openingEnd: usize = 0;
/** Where {@link splitLineRecords} has stopped. */
let nextLine: usize = 0;

@inline
function endsName(byte: u32): bool {
  return byte == GREATER || byte == SLASH || isSpace(byte);
}

@inline
function isSame(left: usize, right: usize, bytes: usize): bool {
  if (bytes > 16) return memory.compare(left, right, bytes) == 0;
  return ctz(~i8x16.bitmask(i8x16.eq(v128.load(left), v128.load(right)))) >= i32(bytes);
}

/**
 * Writes up to `maxRows` rows like `splitRecords`, for the records and blank lines from `from` on, and returns their number. `name`
 * is the address of the records' name. If `nameBytes` is 0, each record is a line with any name, and `name` is that of the time,
 * followed by a NUL byte.
 */
export function splitElements(from: usize, end: usize, name: usize, nameBytes: u32, lines: usize, records: usize, maxRows: u32): u32 {
  let rows: u32 = 0;
  let isUsual = nameBytes - 1 < MAX_USUAL_NAME_BYTES;
  for (let start = from; rows < maxRows; rows++) {
    if (isUsual) {
      const count = splitLineRecords(start, end, name, nameBytes, lines + (usize(rows) << 3), records + (usize(rows) << 3), maxRows - rows);
      isUsual = count > 0;
      rows += count;
      start = nextLine;
      if (rows == maxRows) break;
    }
    const limit = min(end, start + MAX_RECORD_BYTES);
    useRange(start, limit);
    lineBreaks = 0;
    const tag = afterBlanks(start, limit);
    let after = tag;
    if (load<u8>(tag) == LESS) {
      if (nameBytes == 0) after = tag == start ? endOfLineRecord(tag, name) : 0;
      else if (tag - start > MAX_INDENTATION || tag + nameBytes >= limit) break;
      else after = isSame(tag + 1, name, nameBytes) ? endOfRecord(tag, nameBytes) : 0;
      if (after == 0) break;
    }
    let next = after;
    while (next < limit && (load<u8>(next) == 0x20 || load<u8>(next) == 0x09 || load<u8>(next) == RETURN)) next++;
    if (next >= limit) break;
    let last = next;
    if (load<u8>(next) == NEWLINE) next++;
    else if (next != after || after == tag || load<u8>(next) != LESS || nameBytes == 0) break;
    while (last > after && load<u8>(last - 1) == RETURN) last--;
    if (after == tag) last = start;
    store<u64>(lines + (usize(rows) << 3), u64(start) | (u64(last) << 32));
    store<u64>(records + (usize(rows) << 3), u64(last) | (u64(lineBreaks + 1) << 32));
    start = next;
  }
  return rows;
}

/**
 * The same for the most common records, each of which is a line without indentation, sections or mixed quotes. Sets `nextLine`.
 * It makes no calls, and is exported so that it is not inlined, because either would spill its vectors.
 */
export function splitLineRecords(from: usize, end: usize, name: usize, bytes: usize, lines: usize, records: usize, maxRows: u32): u32 {
  const first = v128.load_splat<u8>(name);
  const last = v128.load_splat<u8>(name + bytes - 1);
  const newline = v128.load_splat<u8>(MARKS);
  const exclamation = v128.load_splat<u8>(MARKS, 1);
  const quote = v128.load_splat<u8>(MARKS, 2);
  const apostrophe = v128.load_splat<u8>(MARKS, 3);
  const greater = v128.load_splat<u8>(MARKS, 4);
  const two = v128.load_splat<u8>(MARKS, 5);
  const wanted = v128.load(name);
  const nameBits = (1 << i32(bytes)) - 1;
  let start = from;
  let rows: u32 = 0;
  for (; rows < maxRows; rows++) {
    const limit = min(end, start + MAX_RECORD_BYTES);
    if (load<u8>(start) != LESS || (~i8x16.bitmask(i8x16.eq(v128.load(start, 1), wanted)) & nameBits) != 0) break;
    let at = start + 1 + bytes;
    if (load<u8>(at) != 0x20 && load<u8>(at) != GREATER) break;
    let quotes: u32 = 0;
    let apostrophes: u32 = 0;
    let stops: u32 = 0;
    for (; at < limit; at += 32) {
      const low = v128.load(at);
      const high = v128.load(at, 16);
      stops = maskOfPair(stopsIn(low, two, greater, newline), stopsIn(high, two, greater, newline));
      const inside = stops ^ (stops - 1);
      quotes += popcnt(maskOfPair(i8x16.eq(low, quote), i8x16.eq(high, quote)) & inside);
      apostrophes += popcnt(maskOfPair(i8x16.eq(low, apostrophe), i8x16.eq(high, apostrophe)) & inside);
      if (stops != 0) break;
    }
    at += ctz(stops);
    if (at >= limit || load<u8>(at) != GREATER || !isOutsideQuotes(quotes, apostrophes)) break;
    let after = at + 1;
    if (load<u8>(at - 1) != SLASH) {
      let hits: u32 = 0;
      for (at = after; at + bytes < limit; at += 32) {
        const low = v128.or(candidatesAt(at, bytes, first, last, exclamation, greater), i8x16.eq(v128.load(at), newline));
        const high = v128.or(candidatesAt(at + 16, bytes, first, last, exclamation, greater), i8x16.eq(v128.load(at, 16), newline));
        hits = maskOfPair(low, high);
        if (hits != 0) break;
      }
      at += ctz(hits);
      after = at + bytes + 1;
      if (after >= limit || load<u16>(at - 2) != 0x2f3c || load<u8>(after - 1) != GREATER) break; // </
      if ((~i8x16.bitmask(i8x16.eq(v128.load(at), wanted)) & nameBits) != 0) break;
    }
    if (after + 2 > limit) break;
    let next = after + 1;
    if (load<u8>(after) != NEWLINE) {
      if (load<u16>(after) != 0x0a0d) break;
      next++;
    }
    store<u64>(lines + (usize(rows) << 3), u64(start) | (u64(after) << 32));
    store<u64>(records + (usize(rows) << 3), u64(after) | (u64(1) << 32));
    start = next;
  }
  nextLine = start;
  return rows;
}

/** Marks each `>`, line break and `<`, which differs from `>` in one bit. */
@inline
function stopsIn(text: v128, two: v128, greater: v128, newline: v128): v128 {
  return v128.or(i8x16.eq(v128.or(text, two), greater), i8x16.eq(text, newline));
}

/** Whether these numbers of quotes prove that none is open. */
@inline
function isOutsideQuotes(quotes: u32, apostrophes: u32): bool {
  return min(quotes, apostrophes) == 0 && ((quotes | apostrophes) & 1) == 0;
}

/** Returns the total lines of the first `rows` records. */
export function countRecordLines(records: usize, rows: u32): u32 {
  let lines: u32 = 0;
  for (let row: usize = 0; row < usize(rows); row++) lines += load<u32>(records + (row << 3), 4);
  return lines;
}

/** Like {@link endOfRecord}, for an element on one line that cannot enclose records. */
function endOfLineRecord(tag: usize, time: usize): usize {
  const first = u32(load<u8>(tag + 1));
  if ((first | 0x20) - 0x61 >= 26) return 0;
  const nameEnd = endOfName(tag + 1);
  const end = endOfRecord(tag, nameEnd - tag - 1);
  if (end == 0 || lineBreaks != 0) return 0;
  return openingEnd == end || hasAttribute(nameEnd, openingEnd, time) || isPlainElement(openingEnd) ? end : 0;
}

function endOfName(start: usize): usize {
  let at = start;
  for (; at < textEnd; at++) {
    const byte = u32(load<u8>(at));
    if ((byte | 0x20) - 0x61 >= 26 && byte - 0x30 >= 11 && byte != 0x5f && byte - 0x2d >= 2) break; // 0-9 : _ - .
  }
  return at;
}

/** Whether a tag has a space, a name that ends in a NUL byte, and an equals sign. */
function hasAttribute(from: usize, end: usize, name: usize): bool {
  const start: u64 = 0x20 | (u64(load<u8>(name)) << 8);
  for (let at = has(from, start, 2) ? from : findWord(from, start, 2); at < end; at = findWord(at + 1, start, 2)) {
    let same: usize = 1;
    while (load<u8>(name + same) != 0 && load<u8>(at + 1 + same) == load<u8>(name + same)) same++;
    if (load<u8>(name + same) == 0 && load<u8>(at + 1 + same) == 0x3d) return true;
  }
  return false;
}

/** Whether an element without attributes starts here, and has a text that cannot be mistaken for fields. */
function isPlainElement(tag: usize): bool {
  const nameEnd = endOfName(tag + 1);
  if (load<u8>(tag) != LESS || nameEnd == tag + 1 || load<u8>(nameEnd) != GREATER) return false;
  let at = nameEnd + 1;
  while (at < textEnd && u32(load<u8>(at)) - LESS > 2) at++; // < = >
  return has(at, 0x2f3c, 2) && isSame(at + 2, tag + 1, nameEnd - tag);
}

/** Returns the address after the `>` of a tag, or 0 if it has a `<`. Most tags have one line, and one kind of quotes. */
@inline
function endOfOpeningTag(from: usize): usize {
  if (load<u8>(from) == GREATER) return from + 1;
  const quote = v128.load_splat<u8>(MARKS, 2);
  const apostrophe = v128.load_splat<u8>(MARKS, 3);
  const newline = v128.load_splat<u8>(MARKS);
  const greater = v128.load_splat<u8>(MARKS, 4);
  const two = v128.load_splat<u8>(MARKS, 5);
  const end = textEnd;
  let quotes: u32 = 0;
  let apostrophes: u32 = 0;
  for (let at = from; at < end; at += 32) {
    const low = v128.load(at);
    const high = v128.load(at, 16);
    const stops = maskOfPair(stopsIn(low, two, greater, newline), stopsIn(high, two, greater, newline));
    const inside = stops ^ (stops - 1);
    quotes += popcnt(maskOfPair(i8x16.eq(low, quote), i8x16.eq(high, quote)) & inside);
    apostrophes += popcnt(maskOfPair(i8x16.eq(low, apostrophe), i8x16.eq(high, apostrophe)) & inside);
    if (stops == 0) continue;
    const stop = at + ctz(stops);
    if (stop < end && load<u8>(stop) == GREATER && isOutsideQuotes(quotes, apostrophes)) return stop + 1;
    break;
  }
  const opened = skipTag(from - 1);
  if (opened != 0) lineBreaks += countNewlines(from, opened);
  return opened;
}

/** Marks each `!`, and each place where a name with these first and last bytes ends before a delimiter. */
@inline
function candidatesAt(at: usize, bytes: usize, first: v128, last: v128, exclamation: v128, greater: v128): v128 {
  const text = v128.load(at);
  // The signed comparison is one instruction. It takes bytes outside ASCII for delimiters too.
  const isEnd = v128.andnot(i8x16.eq(v128.load(at + bytes - 1), last), i8x16.gt_s(v128.load(at + bytes), greater));
  return v128.or(v128.and(i8x16.eq(text, first), isEnd), i8x16.eq(text, exclamation));
}

/**
 * Returns the first `!` or possible occurrence of a name, or at least `stop`. Counts the line breaks before it. It is exported so
 * that it is not inlined, which would spill its vectors.
 */
export function findElementMark(from: usize, stop: usize, name: usize, bytes: usize): usize {
  const first = v128.load_splat<u8>(name);
  const last = v128.load_splat<u8>(name + bytes - 1);
  const newline = v128.load_splat<u8>(MARKS);
  const exclamation = v128.load_splat<u8>(MARKS, 1);
  const greater = v128.load_splat<u8>(MARKS, 4);
  let breaks = lineBreaks;
  for (let at = from; at < stop; at += 32) {
    const hits = maskOfPair(candidatesAt(at, bytes, first, last, exclamation, greater), candidatesAt(at + 16, bytes, first, last, exclamation, greater));
    const newlines = maskOfPair(i8x16.eq(v128.load(at), newline), i8x16.eq(v128.load(at, 16), newline));
    if (hits != 0) {
      lineBreaks = breaks + popcnt(newlines & (hits ^ (hits - 1)));
      return at + ctz(hits);
    }
    breaks += popcnt(newlines);
  }
  return stop;
}

/** Returns the address after the element at `tag`, whose name has `bytes` bytes, or 0 unless it is simple. */
function endOfRecord(tag: usize, bytes: usize): usize {
  const name = tag + 1;
  openingEnd = name + bytes < textEnd && endsName(load<u8>(name + bytes)) ? endOfOpeningTag(name + bytes) : 0;
  if (openingEnd == 0 || load<u8>(openingEnd - 2) == SLASH) return openingEnd;
  const stop = textEnd - bytes;
  let sectionEnd: usize = 0;
  for (let hit = findElementMark(openingEnd, stop, name, bytes); hit < stop; hit = findElementMark(hit + 1, stop, name, bytes)) {
    const before = u32(load<u8>(hit - 1));
    if (load<u8>(hit) == 0x21) {
      if (before != LESS) continue;
      if (hit < sectionEnd) return 0;
      sectionEnd = skipSection(hit - 1);
      continue;
    }
    const isClosing = before == SLASH && load<u8>(hit - 2) == LESS;
    if ((!isClosing && before != LESS) || !endsName(load<u8>(hit + bytes)) || !isSame(hit, name, bytes)) continue;
    if (!isClosing || hit < sectionEnd) return 0;
    let close = hit + bytes;
    while (close < textEnd && load<u8>(close) == 0x20) close++;
    return close < textEnd && load<u8>(close) == GREATER ? close + 1 : 0;
  }
  return 0;
}
