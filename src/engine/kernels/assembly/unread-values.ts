/** Finds rows whose text has something that their columns lack. Each kernel returns the first such row, or `rows`. */

import { COLON, ESCAPE, isDigitAt, isWordByte } from "./ascii";
import { findEither } from "./bytes";
import { findNewline } from "./lines";
import { ABSENT, NULL_VALUE } from "./records";
import { i64At, isNull, lowBytes, Vector } from "./vector";
import { offsetOfZone } from "./zone-names";

const LOWERCASE: u32 = 0x20202020;
/** A header has its time of day within this many bytes, and its level within as many more. */
const HEADER_BYTES: usize = 64;

/** Returns the address after a time of day that follows a date, as in `2026 10:15` and `03T10:15`, or 0. */
function endOfClock(start: usize, end: usize): usize {
  for (let at = findEither(start + 5, end, COLON, COLON); at + 3 <= end; at = findEither(at + 1, end, COLON, COLON)) {
    if (!isDigitAt(at - 1) || !isDigitAt(at + 1) || !isDigitAt(at + 2) || (at + 3 < end && isDigitAt(at + 3))) continue;
    const gap = at - 2 - usize(isDigitAt(at - 2));
    const isAfterDate = isDigitAt(gap - 1) || (load<u8>(gap - 1) == 0x2c && isDigitAt(gap - 2)); // ,
    if (isAfterDate && (load<u8>(gap) == 0x20 || load<u8>(gap) == 0x54)) return at + 3; // T
  }
  return 0;
}

/** Whether `error`, `fatal`, `warn` or `critical` starts here, in any case. */
function isProblemAt(at: usize, end: usize): bool {
  const word = load<u32>(at) | LOWERCASE;
  return at + 4 <= end && (word == 0x6f727265 || word == 0x61746166 || word == 0x6e726177 || word == 0x74697263);
}

/** Whether such a level follows a color code, or a key such as `app_level`. */
function hasProblem(start: usize, end: usize): bool {
  for (let at = findEither(start, end, 0x76, ESCAPE); at < end; at = findEither(at + 1, end, 0x76, ESCAPE)) {
    let next = at + 1;
    if (load<u8>(at) == ESCAPE) {
      while (next < at + 12 && load<u8>(next - 1) != 0x6d) next++; // m
    } else {
      const word = load<u32>(at - 2) | LOWERCASE;
      const isLevel = word == 0x6576656c && (load<u8>(at + 2) | 0x20) == 0x6c; // leve, l
      if (at < start + 2 || !(isLevel || (word == 0x65766573 && (load<u32>(at + 2) | LOWERCASE) == 0x79746972))) continue; // seve, rity
      while (next < at + 12 && isWordByte(load<u8>(next))) next++;
    }
    // In a sentence, only spaces follow such a word.
    let isValue = load<u8>(at) == ESCAPE;
    for (const gapEnd = next + 6; next < gapEnd && !isWordByte(load<u8>(next)); next++) {
      if (load<u8>(next) != 0x20) isValue = true;
    }
    if (isValue && isProblemAt(next, end)) return true;
  }
  return false;
}

/** Finds a live row that is NULL in `column`, and has a time or, with `isLevel`, a level in its line. `spans` has the lines. */
export function findUnread(column: Vector, isLevel: u32, spans: usize, live: usize, rows: u32): u32 {
  const hasNulls = column.nullStride != 0;
  for (let row: u32 = 0; row < rows; row++) {
    if (hasNulls && (row & 15) == 0 && !v128.any_true(v128.load(column.nulls + row))) {
      row += 15;
      continue;
    }
    if (isNull(column, row) == 0 || load<u8>(live + row) == 0) continue;
    const start = usize(load<u32>(spans + (usize(row) << 3)));
    const end = usize(load<u32>(spans + (usize(row) << 3), 4));
    if (isLevel != 0 ? hasProblem(start, end) : endOfClock(start, end) != 0) return row;
  }
  return rows;
}

/** Flags for the ends of a timestamp that its layout lacks. Keep in sync with sample-checks.ts. */
const MERIDIEM: u32 = 1;
const ABBREVIATION: u32 = 2;
const REGION: u32 = 4;

/** Takes the first four letters of Africa, America, Asia, Australia, Europe or Pacific. */
function isContinent(word: u32): bool {
  return word == 0x69726641 || word == 0x72656d41 || word == 0x61697341 || word == 0x74737541 || word == 0x6f727545 || word == 0x69636150;
}

function hasUnreadEnd(start: usize, end: usize, ends: u32, region: usize, regionBytes: u32): bool {
  let at = endOfClock(start, min(end, start + HEADER_BYTES));
  if (at == 0) return false;
  while (at < end && (isDigitAt(at) || load<u8>(at) == COLON || (load<u8>(at) | 2) == 0x2e)) at++; // , .
  if (load<u8>(at++) != 0x20) return false;
  let length: usize = 0;
  while (at + length < end && isWordByte(load<u8>(at + length))) length++;
  if (length < 2) return false;
  if (load<u8>(at + length) == 0x2f)
    return (ends & REGION) != 0 && isContinent(load<u32>(at)) && memory.compare(at, region, regionBytes) != 0;
  if (length == 2) return (ends & MERIDIEM) != 0 && load<u16>(at) == 0x4d50; // PM
  const offset = (ends & ABBREVIATION) != 0 && length <= 5 ? offsetOfZone(load<u64>(at) & lowBytes(u32(length))) : 0;
  return offset != 0 && offset != i64.MIN_VALUE;
}

/** Finds a live row whose timestamp has one of these `ends`. `region` is the zone that the format expects there. */
export function findUnreadEnd(ends: u32, region: usize, regionBytes: u32, spans: usize, live: usize, rows: u32): u32 {
  for (let row: u32 = 0; row < rows; row++) {
    const span = spans + (usize(row) << 3);
    if (load<u8>(live + row) != 0 && hasUnreadEnd(load<u32>(span), load<u32>(span, 4), ends, region, regionBytes)) return row;
  }
  return rows;
}

/** Whether the first timestamp of a line has no zone, and the minute of `micros`, so that it is the record's time. */
function isLocalTime(start: usize, end: usize, micros: i64): bool {
  let at = endOfClock(start, end);
  if (at == 0 || (i64(load<u8>(at - 2)) * 10 + load<u8>(at - 1) - 11 * 0x30 - micros / 60000000) % 15 != 0) return false;
  while (at < end && (isDigitAt(at) || load<u8>(at) == COLON || ((load<u8>(at) | 2) == 0x2e && isDigitAt(at + 1)))) at++; // , .
  if (at < end && load<u8>(at) == 0x20) at++;
  if (at >= end) return true;
  const next = u32(load<u8>(at));
  return next != 0x2b && next != 0x2d && next - 0x41 >= 26; // + - and uppercase letters
}

/** Finds a live row, starting at `from`, that has a token in `kinds` and a time without a zone. */
export function findLocalTime(time: Vector, kinds: usize, spans: usize, live: usize, from: u32, rows: u32): u32 {
  for (let row = from; row < rows; row++) {
    const kind = u32(load<u8>(kinds + row));
    if (kind == ABSENT || kind == NULL_VALUE || load<u8>(live + row) == 0 || isNull(time, row) != 0) continue;
    const span = spans + (usize(row) << 3);
    if (isLocalTime(load<u32>(span), load<u32>(span, 4), i64At(time, row))) return row;
  }
  return rows;
}

/** Takes four bytes, such as `TRC]`, `INF]`, `DBG]`, `WRN]`, `ERR]` or `FTL]`. */
function isAbbreviatedLevel(word: u32): bool {
  return word == 0x5d435254 || word == 0x5d464e49 || word == 0x5d474244 || word == 0x5d4e5257 || word == 0x5d525245 || word == 0x5d4c5446;
}

/** Whether a line has a date, a time of day and then a level in uppercase. */
export function isHeader(start: usize, end: usize): bool {
  const clock = endOfClock(start, min(end, start + HEADER_BYTES));
  for (let at = clock; clock != 0 && at + 4 <= min(end, clock + HEADER_BYTES); at++) {
    const word = load<u32>(at);
    if (load<u8>(at - 1) == 0x5b && isAbbreviatedLevel(word)) return true; // [
    if ((word & LOWERCASE) != 0 || isWordByte(load<u8>(at - 1))) continue;
    if (word == 0x4f464e49 || word == 0x55424544 || isProblemAt(at, end)) return true; // INFO, DEBU
    if (word == 0x43415254 || word == 0x45564553 || word == 0x49544f4e) return true; // TRAC, SEVE, NOTI
  }
  return false;
}

/** Finds a record to which an unindented line with a header of its own was appended. Call it before the tokenizer. */
export function findJoinedHeader(lines: usize, records: usize, rows: u32): u32 {
  for (let row: u32 = 0; row < rows; row++) {
    const end = usize(load<u32>(records + (usize(row) << 3)));
    for (let at = usize(load<u32>(lines + (usize(row) << 3), 4)); at < end; ) {
      const start = at + 1;
      at = findNewline(start, end);
      if (load<u8>(start) > 0x20 && isHeader(start, at)) return row;
    }
  }
  return rows;
}

/** Finds a live row whose time is in [start, end). */
export function findTimeWithin(time: Vector, start: i64, end: i64, live: usize, rows: u32): u32 {
  for (let row: u32 = 0; row < rows; row++) {
    const micros = i64At(time, row);
    if (micros >= start && micros < end && load<u8>(live + row) != 0 && isNull(time, row) == 0) return row;
  }
  return rows;
}

const DAY_MICROS: i64 = 86_400_000_000;
/** Timestamps without a year are placed within twelve months, so a longer log seems to go back by almost a year. */
const MIN_WRAP_MICROS: i64 = 180 * DAY_MICROS;
const YEAR_MICROS: i64 = 365 * DAY_MICROS;
/** Any log may pause for this long. */
const PAUSE_MICROS: i64 = 31 * DAY_MICROS;

/**
 * Finds a live row whose time is months before that of the previous one, and would follow it at the log's usual pace if it were
 * a year later. Other leaps come from a clock that was reset, or from a record with a year of its own. Those are not always
 * undone within the batch.
 */
export function findYearWrap(time: Vector, live: usize, rows: u32): u32 {
  let found = rows;
  let leaps = 0;
  let previous: i64 = 0;
  let longestBack: i64 = 0;
  /** The time that the rows span, without the leaps. */
  let span: i64 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    if (load<u8>(live + row) == 0 || isNull(time, row) != 0) continue;
    const micros = i64At(time, row);
    const step = previous == 0 ? 0 : micros - previous;
    if (abs(step) <= MIN_WRAP_MICROS) span += step;
    else leaps += step > 0 ? 1 : -1;
    if (-step > longestBack) {
      longestBack = -step;
      found = row;
    }
    previous = micros;
  }
  return leaps < 0 && YEAR_MICROS - longestBack <= max(PAUSE_MICROS, span) ? found : rows;
}
