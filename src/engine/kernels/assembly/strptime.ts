/**
 * Parses timestamps with a strptime-style pattern such as `%d-%b-%Y %T`. The host compiles the pattern to a
 * NUL-terminated string with one byte per directive or literal character. Days, months and hours may have one digit,
 * optionally padded with a space.
 */

import { daysInMonth, daysOfDate, MICROS_PER_DAY, MICROS_PER_SECOND, monthOf } from "./timestamps";
import { logZoneName, offsetOfZone } from "./zone-names";

const NO_TIME = i64.MIN_VALUE;
const NO_NUMBER: u32 = 0xffffffff;
/** The next byte of the pattern is a literal. @shared */
const PATTERN_ESCAPE: u32 = 0x80;

/** End address of the last timestamp that {@link parseStrptime} read. */
export let strptimeEnd: usize = 0;
/** Whether that timestamp has a zone. */
export let strptimeHasZone = false;

// The fields parsed so far.
let cursor: usize = 0;
let year: u32 = NO_NUMBER;
let month: u32 = 1;
let day: u32 = 1;
let hour: u32 = 0;
let minute: u32 = 0;
let second: u32 = 0;
let micros: i64 = 0;
let zoneMinutes: i64 = 0;

/**
 * The low half of `parameter` is the pattern's address. For a pattern without a year, the high half is the latest
 * possible month, counted from year 0.
 */
export function parseStrptime(at: usize, end: usize, parameter: i64): i64 {
  if (at >= end) return NO_TIME;
  cursor = at;
  year = NO_NUMBER;
  month = 1;
  day = 1;
  hour = 0;
  minute = 0;
  second = 0;
  micros = 0;
  zoneMinutes = 0;
  strptimeHasZone = false;
  for (let part = usize(u32(parameter)); load<u8>(part) != 0; part++) {
    if (!(load<u8>(part) == PATTERN_ESCAPE ? takeLiteral(++part, end) : takePart(part, end))) return NO_TIME;
  }
  if (year == NO_NUMBER) {
    const lastMonth = u32(parameter >> 32);
    const lastYear = lastMonth / 12;
    year = month - 1 <= lastMonth - lastYear * 12 ? lastYear : lastYear - 1;
  }
  if (month < 1 || month > 12 || day < 1 || day > daysInMonth(i32(year), month)) return NO_TIME;
  if (hour > 23 || minute > 59 || second > 60) return NO_TIME;
  strptimeEnd = cursor;
  const seconds = i64((hour * 60 + minute) * 60 + second) - zoneMinutes * 60;
  return daysOfDate(i32(year), month, day) * MICROS_PER_DAY + seconds * MICROS_PER_SECOND + micros;
}

/** Consumes one element of the pattern. A directive is its strftime letter with the high bit set. */
function takePart(at: usize, end: usize): bool {
  switch (u32(load<u8>(at))) {
    case 0xd9: // Y
      year = takeNumber(end, 4, 4);
      return year != NO_NUMBER;
    case 0xf9: // y
      year = takeNumber(end, 2, 2);
      if (year == NO_NUMBER) return false;
      year += year < 69 ? 2000 : 1900;
      return true;
    case 0xed: // m
      month = takePadded(end);
      return month != NO_NUMBER;
    case 0xe4: // d
      day = takePadded(end);
      return day != NO_NUMBER;
    case 0xe2: // b
      if (end - cursor < 3) return false;
      month = monthOf(cursor);
      cursor += 3;
      return month != 0;
    case 0xc2: // B
      month = takeMonthName(at, end);
      return month != 0;
    case 0xe1: // a
      for (let letter: usize = 0; letter < 3; letter++) if (!isLetter(cursor + letter, end)) return false;
      cursor += 3;
      return true;
    case 0xc8: // H
      hour = takePadded(end);
      return hour != NO_NUMBER;
    case 0xcd: // M
      minute = takeNumber(end, 2, 2);
      return minute != NO_NUMBER;
    case 0xd3: // S
      second = takeNumber(end, 2, 2);
      micros = takeFraction(end);
      return second != NO_NUMBER;
    case 0xe6: // f
      if (cursor >= end || u32(load<u8>(cursor)) - 0x30 > 9) return false;
      micros = takeMicros(end);
      return true;
    case 0xe7: // g, the groups of a fraction after its milliseconds, as in `.104.221`
      return takeGroups(end);
    case 0xe9: // i
      second = takeNumber(end, 2, 2);
      return second != NO_NUMBER;
    case 0xf0: // p
      return takeMeridiem(end);
    case 0xfa: // z
      strptimeHasZone = takeOffset(end);
      return true;
    case 0xef: // o
      strptimeHasZone = takeDoubledSign(end) || takeOffset(end);
      return true;
    case 0xda: // Z
      strptimeHasZone = true;
      return takeZone(end);
    default:
      return takeLiteral(at, end);
  }
}

@inline
function takeLiteral(at: usize, end: usize): bool {
  return cursor < end && load<u8>(cursor++) == load<u8>(at);
}

/** Consumes a word and an optional period. Returns its month in the list after the pattern, or 0. */
function takeMonthName(pattern: usize, end: usize): u32 {
  const start = cursor;
  takeNumber(end, 0, 2);
  while (isLetter(cursor, end) || (cursor < end && load<u8>(cursor) >= 0x80)) cursor++;
  const length = cursor - start;
  if (cursor < end && load<u8>(cursor) == 0x2e) cursor++;
  let name = pattern;
  while (load<u8>(name) != 0) name++;
  for (name++; load<u8>(name) != 0; name += 2 + usize(load<u8>(name))) {
    let same: usize = 0;
    while (same < length && same < usize(load<u8>(name))) {
      const byte = load<u8>(start + same) | (isLetter(start + same, end) ? 0x20 : 0);
      if (byte != load<u8>(name + same, 2)) break;
      same++;
    }
    if (same == usize(load<u8>(name))) return load<u8>(name, 1);
  }
  return 0;
}

/** Consumes between `minDigits` and `maxDigits` digits. */
function takeNumber(end: usize, minDigits: u32, maxDigits: u32): u32 {
  let value: u32 = 0;
  let digits: u32 = 0;
  while (digits < maxDigits && cursor < end) {
    const digit = u32(load<u8>(cursor)) - 0x30;
    if (digit > 9) break;
    value = value * 10 + digit;
    digits++;
    cursor++;
  }
  return digits < minDigits ? NO_NUMBER : value;
}

/** Consumes one or two digits, or a space and one digit. */
function takePadded(end: usize): u32 {
  if (cursor >= end || load<u8>(cursor) != 0x20) return takeNumber(end, 1, 2);
  cursor++;
  return takeNumber(end, 1, 1);
}

function takeFraction(end: usize): i64 {
  if (cursor + 1 >= end) return 0;
  const point = load<u8>(cursor);
  if ((point != 0x2e && point != 0x2c) || u32(load<u8>(cursor, 1)) - 0x30 > 9) return 0;
  cursor++;
  return takeMicros(end);
}

/** Consumes the microseconds of a fraction in groups of three digits, and any nanoseconds. */
function takeGroups(end: usize): bool {
  const mark = load<u8>(cursor - 1);
  const group = takeNumber(end, 3, 3);
  if (group == NO_NUMBER) return false;
  micros += i64(group);
  const groupEnd = cursor;
  if (cursor < end && load<u8>(cursor) == mark) cursor++;
  if (takeNumber(end, 3, 3) == NO_NUMBER || isDigit(cursor, end)) cursor = groupEnd;
  return !isDigit(cursor, end);
}

function isDigit(at: usize, end: usize): bool {
  return at < end && u32(load<u8>(at)) - 0x30 < 10;
}

/** Consumes the digits of a fraction. */
function takeMicros(end: usize): i64 {
  let value: i64 = 0;
  let unit: i64 = 100000;
  while (cursor < end) {
    const digit = u32(load<u8>(cursor)) - 0x30;
    if (digit > 9) break;
    value += i64(digit) * unit;
    unit /= 10;
    cursor++;
  }
  return value;
}

/** Consumes `AM`, `pm` or `p. m.` after an hour from 1 to 12. JavaScript writes non-breaking spaces around them. */
function takeMeridiem(end: usize): bool {
  while (cursor < end && load<u8>(cursor) >= 0x80) cursor++;
  const half = cursor < end ? load<u8>(cursor++) | 0x20 : 0;
  if ((half != 0x61 && half != 0x70) || hour < 1 || hour > 12) return false;
  const hasDots = cursor < end && load<u8>(cursor) == 0x2e;
  if (hasDots) cursor++;
  while (hasDots && cursor < end && (load<u8>(cursor) == 0x20 || load<u8>(cursor) >= 0x80)) cursor++;
  if (cursor >= end || (load<u8>(cursor++) | 0x20) != 0x6d) return false;
  if (hasDots && cursor < end && load<u8>(cursor) == 0x2e) cursor++;
  hour = (hour == 12 ? 0 : hour) + (half == 0x70 ? 12 : 0);
  return true;
}

/**
 * Consumes `Z`, `+hh:mm`, `+hhmm` or `+hh`, with an optional space before the sign. Otherwise consumes nothing and
 * returns false.
 */
function takeOffset(end: usize): bool {
  if (cursor >= end) return false;
  if ((load<u8>(cursor) | 0x20) == 0x7a) {
    cursor++;
    return true;
  }
  const start = cursor;
  if (load<u8>(cursor) == 0x20) cursor++;
  const sign = cursor < end ? u32(load<u8>(cursor)) : 0;
  if (sign == 0x2b || sign == 0x2d) {
    cursor++;
    // After the name of UTC, one digit suffices, as in `GMT+2`.
    const isNamed = cursor == start + 1 && (load<u8>(start - 1) == 0x54 || load<u8>(start - 1) == 0x43) && isLetter(start - 2, end);
    const hours = takeNumber(end, isNamed ? 1 : 2, 2);
    if (hours < 24) {
      const hoursEnd = cursor;
      if (cursor < end && load<u8>(cursor) == 0x3a) cursor++;
      let minutes = takeNumber(end, 2, 2);
      if (minutes > 59) {
        minutes = 0;
        cursor = hoursEnd;
      }
      zoneMinutes = i64(hours * 60 + minutes);
      if (sign == 0x2d) zoneMinutes = -zoneMinutes;
      return true;
    }
  }
  cursor = start;
  return false;
}

/** Consumes ` --0500` or ` --03-30`, as ModSecurity 2 writes a negative offset. Otherwise consumes nothing and returns false. */
function takeDoubledSign(end: usize): bool {
  if (cursor + 3 > end || (load<u32>(cursor) & 0xffffff) != 0x2d2d20) return false;
  const start = cursor;
  cursor += 3;
  const hours = takeNumber(end, 2, 2);
  if (cursor < end && load<u8>(cursor) == 0x2d) cursor++;
  const minutes = takeNumber(end, 2, 2);
  const isValid = hours < 24 && minutes < 60;
  if (isValid) zoneMinutes = -i64(hours * 60 + minutes);
  else cursor = start;
  return isValid;
}

/** Consumes an offset, or a zone abbreviation of 1 to 5 letters. */
function takeZone(end: usize): bool {
  if (takeOffset(end)) return true;
  let name: u64 = 0;
  let letters: u64 = 0;
  while (letters < 6 && isLetter(cursor, end)) {
    name |= u64(load<u8>(cursor)) << (letters << 3);
    letters++;
    cursor++;
  }
  if (name != 0 && name == logZoneName) {
    strptimeHasZone = false;
    return true;
  }
  const offset = offsetOfZone(name);
  zoneMinutes = offset;
  return offset != NO_TIME;
}

function isLetter(at: usize, end: usize): bool {
  return at < end && u32(load<u8>(at) | 0x20) - 0x61 < 26;
}
