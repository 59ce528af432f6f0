/**
 * Parses common log timestamp layouts into microseconds since the Unix epoch. Every layout is self-delimiting. A
 * timestamp without a zone is in the zone of {@link useLogZone}, and fractions are truncated to microseconds.
 */

import { isWordByte } from "./ascii";
import { CLF_TIME_BYTES, parseClfTime } from "./clf-time";
import {
  daysInMonth,
  daysOfDate,
  MICROS_PER_DAY,
  MICROS_PER_SECOND,
  monthOf,
  twoDigits,
} from "./timestamps";
import { isRepeated, periodOf, utcTime } from "./time-zones";
import { i64At, isNull, lowBytes, setI64, setNull, spanAddress, spanLength, Vector } from "./vector";
import { parseStrptime, strptimeEnd, strptimeHasZone } from "./strptime";
import { logZoneName, offsetOfZone, useLogZoneName } from "./zone-names";

const CLF: u32 = 0;
const CLF_LOCAL: u32 = 1;
export const ISO: u32 = 2;
const CTIME: u32 = 3;
export const SYSLOG: u32 = 4;
const EPOCH: u32 = 5;
const RFC3339: u32 = 6;
const ANY: u32 = 8;
const STRPTIME: u32 = 7;

export const NO_TIME = i64.MIN_VALUE;

/** End address of the last timestamp that {@link parseTime} read. */
export let timeEnd: usize = 0;

let logZone: usize = 0;
let logZonePeriods: u32 = 0;
/** The period of the previous timestamp, which usually still applies. */
let logZonePeriod: u32 = 0;
let hasRepeatedTime = false;
let hasLocalTime = false;

/** Returns whether a timestamp without a zone has been one that occurs twice in the log's zone, and clears that flag. */
export function takeHasRepeatedTime(): u32 {
  const flag = u32(hasRepeatedTime);
  hasRepeatedTime = false;
  return flag;
}

/** Sets the zone (see time-zones.ts) of timestamps that have none. With a `count` of 0, they are in UTC. For `name`, see `logZoneName`. */
export function useLogZone(zone: usize, count: u32, name: u32): void {
  useLogZoneName(name);
  logZone = zone;
  logZonePeriods = count;
  logZonePeriod = 0;
}

/** Converts a timestamp without a zone to UTC. */
@inline
function fromLogZone(time: i64): i64 {
  return logZonePeriods == 0 || time == NO_TIME ? time : convertFromLogZone(time);
}

function convertFromLogZone(time: i64): i64 {
  hasLocalTime = true;
  logZonePeriod = periodOf(time, logZone, logZonePeriods, logZonePeriod);
  if (isRepeated(time, logZone, logZonePeriods, logZonePeriod)) hasRepeatedTime = true;
  return utcTime(time, logZone, logZonePeriod);
}

/** Finds the first timestamp that starts a word within `reach` bytes of the start of each string. */
export function findTimes(text: Vector, layout: u32, parameter: i64, reach: u32, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const span = isNull(text, row) != 0 ? 0 : u64(i64At(text, row));
    const time = findTime(spanAddress(span), spanAddress(span) + spanLength(span), layout, parameter, reach);
    setI64(out, row, time);
    setNull(out, row, u32(time == NO_TIME));
  }
}

/** Start address of the last timestamp that {@link findTime} found. */
export let timeStart: usize = 0;

/** Like {@link findTimes}, for one string. Returns i64.MIN_VALUE if it has no timestamp. */
export function findTime(start: usize, end: usize, layout: u32, parameter: i64, reach: u32): i64 {
  const stop = min(end, start + reach);
  let isInWord = false;
  for (let at = start; at < stop; at++) {
    const wasInWord = isInWord;
    isInWord = isWordByte(load<u8>(at));
    if (!isInWord || wasInWord) continue;
    const time = parseTime(layout, at, end, parameter);
    timeStart = at;
    if (time != NO_TIME) return time;
  }
  return NO_TIME;
}

/** Where {@link readTime} found a timestamp. @shared TIME_READING */
@unmanaged
export class TimeReading {
  /** The offset in the text. */
  start: u32;
  length: u32;
  /** 1 if the timestamp has no zone, or the name of the log's zone. */
  isLocal: u32;
}

/** A zone that is always UTC. */
const UTC_ZONE = memory.data<i64>([0, 0]);

/**
 * {@link findTime} for the host, or {@link parseTime} if `reach` is negative. The host converts a local time itself. A step of a
 * batch may be the caller, so the zone of that batch is restored.
 */
export function readTime(start: usize, end: usize, layout: u32, parameter: i64, reach: i32, name: u32, out: TimeReading): i64 {
  const zone = logZone, count = logZonePeriods, outerName = u32(logZoneName);
  useLogZone(UTC_ZONE, 1, name);
  hasLocalTime = false;
  timeStart = start;
  const time = reach < 0 ? parseTime(layout, start, end, parameter) : findTime(start, end, layout, parameter, reach);
  useLogZone(zone, count, outerName);
  out.start = u32(timeStart - start);
  out.length = u32(timeEnd - timeStart);
  out.isLocal = u32(hasLocalTime);
  return time;
}

/**
 * Parses a timestamp that starts at `at` and ends at or before `end`. Returns i64.MIN_VALUE if there is none.
 * `parameter` depends on the layout:
 * - SYSLOG, which has no year: the latest possible month, counted from year 0.
 * - EPOCH: units per second.
 * - STRPTIME: see {@link parseStrptime}.
 */
export function parseTime(layout: u32, at: usize, end: usize, parameter: i64): i64 {
  if (layout == ISO) return parseIsoTime(at, end);
  if (layout == CLF) {
    if (at >= end || end - at < CLF_TIME_BYTES) return NO_TIME;
    timeEnd = at + CLF_TIME_BYTES;
    return parseClfTime(at);
  }
  if (layout == CLF_LOCAL) return parseLocalClfTime(at, end);
  if (layout == CTIME) return parseCTime(at, end);
  if (layout == SYSLOG) return parseSyslogTime(at, end, parameter);
  if (layout == RFC3339) return at < end && load<u8>(at, 10) == 0x54 ? parseIsoTime(at, end) : NO_TIME;
  if (layout == EPOCH) return parseEpoch(at, end, parameter);
  if (layout == ANY) return parseAnyTime(at, end);
  if (layout == STRPTIME) {
    const time = parseStrptime(at, end, parameter);
    timeEnd = strptimeEnd;
    return strptimeHasZone ? time : fromLogZone(time);
  }
  return NO_TIME;
}

/** Detects the layout from the text. For epoch times, the number of digits determines the unit. */
function parseAnyTime(at: usize, end: usize): i64 {
  if (at >= end) return NO_TIME;
  if (u32(load<u8>(at)) - 0x30 > 9) return parseCTime(at, end);
  const length = end - at;
  if (length > 10 && load<u8>(at, 2) == 0x2f) {
    return length < CLF_TIME_BYTES || load<u8>(at, 20) != 0x20 ? parseLocalClfTime(at, end) : parseTime(CLF, at, end, 0);
  }
  if (length > 4 && (load<u8>(at, 4) == 0x2d || load<u8>(at, 4) == 0x2f)) return parseIsoTime(at, end);
  let digits: usize = 0;
  while (digits < length && u32(load<u8>(at + digits)) - 0x30 <= 9) digits++;
  return parseEpoch(at, end, digits > 14 ? 1000000 : digits > 11 ? 1000 : 1);
}

// Cache of the last ISO date and minute, which consecutive lines usually share. It starts as `1970-01-01T00:00`.
let cachedMinuteLow: u64 = 0x2d31302d30373931;
let cachedMinuteHigh: u64 = 0x30303a3030543130;
let cachedMinuteStart: i64 = 0;
let cachedMidnight: i64 = 0;

/** Like {@link parseTime}, for loops over a batch. It makes no call for most ISO timestamps. */
@inline
export function parseTimeInline(layout: u32, at: usize, end: usize, parameter: i64): i64 {
  return layout == ISO ? isoTimeAt(at, end) : parseTime(layout, at, end, parameter);
}

/** The length of `2000-10-10T13:55:36.123Z`. */
export const UTC_MILLIS_BYTES: u32 = 24;

/** Parses that form if it is in the minute of the previous ISO timestamp, without a call. Otherwise returns i64.MIN_VALUE. */
@inline
export function utcMillisAt(at: usize): i64 {
  // Expects `:00.000Z`. After the XOR, digits are 0 to 9, and the other bytes are 0.
  const word = load<u64>(at, 16) ^ 0x5a3030302e30303a;
  const others = ((word + 0x7f7676767f767a7f) | word) & 0x8080808080808080;
  if ((others | (load<u64>(at) ^ cachedMinuteLow) | (load<u64>(at, 8) ^ cachedMinuteHigh)) != 0) return NO_TIME;
  const pairs = word * 10 + (word >> 8);
  const millis = (u32(pairs >> 8) & 255) * 1000 + (u32(pairs >> 32) & 255) * 10 + u32(word >> 48);
  return cachedMinuteStart + i64(millis * 1000);
}

function parseIsoTime(at: usize, end: usize): i64 {
  return isoTimeAt(at, end);
}

/**
 * Parses `2000-10-10T13:55:36.123456+07:00`. Also accepts `/` in the date, a space or tab for `T`, a decimal comma, and
 * a missing zone.
 */
@inline
function isoTimeAt(at: usize, end: usize): i64 {
  if (u64(at) + 19 > u64(end)) return NO_TIME;
  if (((load<u64>(at) ^ cachedMinuteLow) | (load<u64>(at, 8) ^ cachedMinuteHigh)) != 0 && !cacheMinute(at)) return NO_TIME;
  // Expects `:00.000`. After the XOR, digits are 0 to 9, the colon and a dot are 0, and a comma is 2.
  const word = (load<u64>(at, 16) ^ 0x303030302e30303a) & ~(<u64>0x02000000);
  const others = ((word + 0x767676767f76767f) | word) & 0x8080808080808080;
  const second = (u32(word >> 8) & 15) * 10 + (u32(word >> 16) & 15);
  if ((others & 0xffffff) != 0 || second > 60) return NO_TIME;
  let time = cachedMinuteStart + i64(second) * MICROS_PER_SECOND;
  let clockEnd = at + 23;
  if (others == 0x8000000000000000 && clockEnd <= end) {
    time += i64((u32(word >> 32) & 15) * 100000 + (u32(word >> 40) & 15) * 10000 + (u32(word >> 48) & 15) * 1000);
  } else {
    timeEnd = at + 19;
    time += takeFraction(end);
    clockEnd = timeEnd;
  }
  const next = load<u8>(clockEnd);
  if (next == 0x5a && clockEnd < end) {
    timeEnd = clockEnd + 1;
    return time;
  }
  timeEnd = clockEnd;
  // After a space, a zone starts with a sign or a capital letter.
  if (next != 0x20 || load<u8>(clockEnd, 1) <= 0x5a) time = takeZone(time, end);
  return timeEnd == clockEnd ? fromLogZone(time) : time;
}

/** Parses and caches `2000-10-10T13:55`. Returns whether it is valid. */
function cacheMinute(at: usize): bool {
  const between = load<u8>(at, 10);
  if (between != 0x54 && between != 0x20 && between != 0x09 && between != 0x74) return false;
  const hour = twoDigits(at + 11);
  const minute = twoDigits(at + 14);
  if (hour > 23 || minute > 59 || load<u8>(at, 13) != 0x3a) return false;
  if (load<u64>(at) != cachedMinuteLow || load<u16>(at, 8) != u16(cachedMinuteHigh)) {
    const separator = load<u8>(at, 4);
    if ((separator != 0x2d && separator != 0x2f) || load<u8>(at, 7) != separator) return false;
    const midnight = midnightOf(fourDigits(at), twoDigits(at + 5), twoDigits(at + 8));
    if (midnight == NO_TIME) return false;
    cachedMidnight = midnight;
  }
  cachedMinuteLow = load<u64>(at);
  cachedMinuteHigh = load<u64>(at, 8);
  cachedMinuteStart = cachedMidnight + i64(hour * 60 + minute) * 60 * MICROS_PER_SECOND;
  return true;
}

/** Parses `10/Oct/2000:13:55:36.123`, which has no zone. */
function parseLocalClfTime(at: usize, end: usize): i64 {
  if (at >= end || end - at < 20) return NO_TIME;
  if (load<u8>(at, 2) != 0x2f || load<u8>(at, 6) != 0x2f || load<u8>(at, 11) != 0x3a) return NO_TIME;
  const midnight = midnightOf(fourDigits(at + 7), monthOf(at + 3), twoDigits(at));
  const clock = timeOfDay(at + 12);
  if (midnight == NO_TIME || clock == NO_TIME) return NO_TIME;
  timeEnd = at + 20;
  return fromLogZone(midnight + clock + takeFraction(end));
}

/** Parses `Sun Dec 04 04:47:44.123456 2005`. The weekday is not checked against the date. */
function parseCTime(at: usize, end: usize): i64 {
  if (at >= end || end - at < 24 || load<u8>(at, 3) != 0x20 || load<u8>(at, 7) != 0x20) return NO_TIME;
  if (load<u8>(at, 10) != 0x20) return NO_TIME;
  const clock = timeOfDay(at + 11);
  if (clock == NO_TIME) return NO_TIME;
  timeEnd = at + 19;
  const fraction = takeFraction(end);
  if (end - timeEnd < 5 || load<u8>(timeEnd) != 0x20) return NO_TIME;
  const midnight = midnightOf(fourDigits(timeEnd + 1), monthOf(at + 4), dayOfMonth(at + 8));
  timeEnd += 5;
  return midnight == NO_TIME ? NO_TIME : takeOffsetAfterYear(midnight + clock + fraction, end);
}

/** Consumes an optional ` +0200` or ` +02:00` at {@link timeEnd}, and returns the time in UTC. Other numbers belong to the message. */
function takeOffsetAfterYear(time: i64, end: usize): i64 {
  const at = timeEnd;
  const sign = load<u8>(at, 1);
  if (at + 6 > end || load<u8>(at) != 0x20 || (sign != 0x2b && sign != 0x2d)) return fromLogZone(time);
  const after = at + 6 + usize(load<u8>(at, 4) == 0x3a);
  const hours = twoDigits(at + 2);
  const minutes = twoDigits(after - 2);
  const isOffset = after <= end && hours <= 14 && (minutes == 0 || minutes == 30 || minutes == 45);
  if (!isOffset || (after < end && isWordByte(load<u8>(after)))) return fromLogZone(time);
  timeEnd = after;
  const offset = i64(hours * 60 + minutes) * 60 * MICROS_PER_SECOND;
  return sign == 0x2b ? time - offset : time + offset;
}

// Cache of the last syslog date, keyed by its text and the latest possible month.
let cachedDay: u64 = 0;
let cachedLastMonth: i64 = 0;
let cachedDayStart: i64 = 0;

/** Parses `Oct 10 13:55:36` or `Oct 1 13:55:36.123`. A single-digit day may be padded with a space. */
function parseSyslogTime(at: usize, end: usize, lastMonth: i64): i64 {
  if (at >= end || end - at < 14 || load<u8>(at, 3) != 0x20) return NO_TIME;
  // A single-digit day without padding.
  const isShort = usize(load<u8>(at, 5) == 0x20);
  if (end - at < 15 - isShort || load<u8>(at + 6 - isShort) != 0x20) return NO_TIME;
  const clock = timeOfDay(at + 7 - isShort);
  const day = load<u64>(at) & lowBytes(u32(7 - isShort));
  if (day != cachedDay || lastMonth != cachedLastMonth) {
    const month = monthOf(at);
    const lastYear = lastMonth / 12;
    const year = i64(month) - 1 <= lastMonth - lastYear * 12 ? lastYear : lastYear - 1;
    const midnight = midnightOf(u32(year), month, dayOfMonth(at + 4 - isShort));
    if (midnight == NO_TIME) return NO_TIME;
    cachedDay = day;
    cachedLastMonth = lastMonth;
    cachedDayStart = midnight;
  }
  if (clock == NO_TIME) return NO_TIME;
  timeEnd = at + 15 - isShort;
  return fromLogZone(cachedDayStart + clock + takeFraction(end));
}

/** Parses up to 17 digits and an optional fraction. `unitsPerSecond` is 1, 1000 or 1000000. */
function parseEpoch(at: usize, end: usize, unitsPerSecond: i64): i64 {
  const start = at;
  let value: i64 = 0;
  while (at < end && u32(load<u8>(at)) - 0x30 < 10) {
    value = value * 10 + i64(load<u8>(at) - 0x30);
    at++;
    if (at - start > 17) return NO_TIME;
  }
  const micros = MICROS_PER_SECOND / unitsPerSecond;
  if (at == start || value > MAX_EPOCH_SECONDS * unitsPerSecond) return NO_TIME;
  timeEnd = at;
  const fraction = takeFraction(end);
  return value * micros + (unitsPerSecond == 1 ? fraction : 0);
}

/** The first second of the year 10000. */
const MAX_EPOCH_SECONDS: i64 = 253402300800;

/** Consumes an optional fraction (a dot or comma, then digits) at {@link timeEnd}, and returns it in microseconds. */
function takeFraction(end: usize): i64 {
  let at = timeEnd;
  if (at + 1 >= end) return 0;
  const point = load<u8>(at);
  if ((point != 0x2e && point != 0x2c) || u32(load<u8>(at, 1)) - 0x30 > 9) return 0;
  at++;
  // Eight bytes at once. The first six digits become a number with two leading zeros, in steps of 2, 4 and 8 digits.
  const digits = load<u64>(at) ^ 0x3030303030303030;
  const others = ((digits + 0x7676767676767676) | digits) & 0x8080808080808080;
  const count = min(u32(ctz(others)) >> 3, u32(end - at));
  let micros = (digits & lowBytes(min(count, 6))) << 16;
  micros = (micros * 10 + (micros >> 8)) & 0x00ff00ff00ff00ff;
  micros = (micros * 100 + (micros >> 16)) & 0x0000ffff0000ffff;
  micros = (micros * 10000 + (micros >> 32)) & 0xffffffff;
  at += count;
  while (count == 8 && at < end && u32(load<u8>(at)) - 0x30 < 10) at++;
  timeEnd = at;
  return i64(micros);
}

/**
 * Consumes an optional zone at {@link timeEnd}, and returns the time in UTC. Accepts `Z`, `+hh:mm`, `+hhmm`, `+hh` and
 * names such as ` CET`. A space may precede the sign. A word that is not a zone is not consumed.
 */
function takeZone(time: i64, end: usize): i64 {
  let at = timeEnd;
  if (at >= end) return time;
  if ((load<u8>(at) | 0x20) == 0x7a) {
    timeEnd = at + 1;
    return time;
  }
  if (load<u8>(at) == 0x20) {
    at++;
    if (u32(load<u8>(at)) - 0x41 < 26) return takeZoneName(time, at, end);
  }
  if (at + 3 > end) return time;
  const sign = load<u8>(at);
  if (sign != 0x2b && sign != 0x2d) return time;
  const hours = twoDigits(at + 1);
  if (hours > 23) return time;
  const colon = usize(load<u8>(at, 3) == 0x3a);
  let minutes = at + 5 + colon > end ? 255 : twoDigits(at + 3 + colon);
  if (minutes > 59) {
    // A bare `+hh` must not be followed by a letter, digit or colon.
    if (at + 3 < end && (isWordByte(load<u8>(at, 3)) || load<u8>(at, 3) == 0x3a)) return time;
    minutes = 0;
    timeEnd = at + 3;
  } else {
    timeEnd = at + 5 + colon;
  }
  const zone = i64(hours * 60 + minutes) * 60 * MICROS_PER_SECOND;
  return sign == 0x2b ? time - zone : time + zone;
}

/**
 * Accepts `Z`, or three to five capital letters ending in B, C, K, T or Z. This quickly rejects most other words after a timestamp, such
 * as levels.
 */
function takeZoneName(time: i64, start: usize, end: usize): i64 {
  let name: u64 = 0;
  let at = start;
  while (at < end && at - start < 6 && u32(load<u8>(at)) - 0x41 < 26) {
    name |= u64(load<u8>(at)) << (u64(at - start) << 3);
    at++;
  }
  const last = load<u8>(at - 1);
  const isZulu = name == 0x5a;
  const endsLikeZone = last == 0x54 || last == 0x43 || last == 0x42 || last == 0x4b || last == 0x5a;
  if (!isZulu && (at - start < 3 || !endsLikeZone)) return time;
  if (at < end && isWordByte(load<u8>(at))) return time;
  if (name == logZoneName) {
    timeEnd = at;
    return fromLogZone(time);
  }
  const offset = isZulu ? 0 : offsetOfZone(name);
  if (offset == NO_TIME) return time;
  timeEnd = at;
  // An offset may follow the name of UTC, as in `GMT+0200`.
  if (offset == 0 && !isZulu && at < end && (load<u8>(at) == 0x2b || load<u8>(at) == 0x2d)) return takeNamedOffset(time, end);
  return time - offset * 60 * MICROS_PER_SECOND;
}

/** Like {@link takeZone} at a sign, but the hours may have one digit, as in `GMT+2` and `GMT+5:30`. */
function takeNamedOffset(time: i64, end: usize): i64 {
  const at = timeEnd;
  const hours = u32(load<u8>(at, 1)) - 0x30;
  if (at + 2 > end || hours > 9 || (at + 2 < end && isWordByte(load<u8>(at, 2)))) return takeZone(time, end);
  const minutes = at + 5 <= end && load<u8>(at, 2) == 0x3a ? twoDigits(at + 3) : 255;
  timeEnd = at + (minutes > 59 ? 2 : 5);
  const zone = i64(hours * 60 + (minutes > 59 ? 0 : minutes)) * 60 * MICROS_PER_SECOND;
  return load<u8>(at) == 0x2b ? time - zone : time + zone;
}

function fourDigits(at: usize): u32 {
  const century = twoDigits(at);
  const year = twoDigits(at + 2);
  return century == 255 || year == 255 ? 0xffffffff : century * 100 + year;
}

/** Parses two digits, or a space and one digit. */
function dayOfMonth(at: usize): u32 {
  if (load<u8>(at) != 0x20) return twoDigits(at);
  const digit = u32(load<u8>(at, 1)) - 0x30;
  return digit > 9 ? 255 : digit;
}

function midnightOf(year: u32, month: u32, day: u32): i64 {
  if (year > 9999 || month < 1 || month > 12 || day < 1 || day > daysInMonth(year, month)) return NO_TIME;
  return daysOfDate(year, month, day) * MICROS_PER_DAY;
}

/**
 * Parses `hh:mm:ss` into microseconds. Second 60 is a leap second, and counts as the first second of the next minute.
 */
function timeOfDay(at: usize): i64 {
  const clock = load<u64>(at) ^ 0x30303a30303a3030;
  if ((((clock + 0x76767f76767f7676) | clock) & 0x8080808080808080) != 0) return NO_TIME;
  const hour = u32(clock & 15) * 10 + u32((clock >> 8) & 15);
  const minute = u32((clock >> 24) & 15) * 10 + u32((clock >> 32) & 15);
  const second = u32((clock >> 48) & 15) * 10 + u32((clock >> 56) & 15);
  if (hour > 23 || minute > 59 || second > 60) return NO_TIME;
  return i64((hour * 60 + minute) * 60 + second) * MICROS_PER_SECOND;
}
