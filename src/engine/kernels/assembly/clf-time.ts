/** Parses Common Log Format timestamps, `dd/Mon/yyyy:hh:mm:ss +hhmm`, into microseconds since the Unix epoch. */

import { daysInMonth, daysOfDate, MICROS_PER_DAY, MICROS_PER_SECOND, monthOf, twoDigits } from "./timestamps";
import { FAILED, lowBytes, setNoToken, Vector } from "./vector";

export const CLF_TIME_BYTES: u32 = 26;

/**
 * Cache of the last timestamp: its first 16 bytes (`dd/Mon/yyyy:hh:m`), its raw zone, and the time that they represent.
 * Most lines share these with the previous line, so only the remaining digits need parsing. A zone has 48 bits, so the
 * initial all-ones value never matches.
 */
const CACHE = memory.data<u64>([0, 0, ~(<u64>0), 0]);

/**
 * Parses a timestamp followed by the low `suffixLength` (0 to 8) bytes of `suffix`, following the contract in
 * tokenizer.ts. Cache hits are handled inline.
 */
export function takeClfTime(lines: usize, rows: u32, suffix: u64, suffixLength: u32, out: usize): u32 {
  const mask = lowBytes(suffixLength);
  const width = CLF_TIME_BYTES + suffixLength;
  const linesEnd = lines + (usize(rows) << 3);
  let value: usize = out == 0 ? 0 : changetype<Vector>(out).values;
  let missing: usize = out == 0 ? 0 : changetype<Vector>(out).nulls;
  let failed: u32 = 0;
  for (let line = lines; line < linesEnd; line += 8) {
    const start = load<u32>(line);
    const end = load<u32>(line, 4);
    let isTaken = false;
    if (start < end && end - start >= width) {
      if ((diffFromCached(start) | ((load<u64>(start, CLF_TIME_BYTES) & mask) ^ suffix)) == 0) {
        isTaken = true;
        store<u32>(line, start + width);
        if (out != 0) {
          store<i64>(value, microsFromCached(start));
          store<u8>(missing, 0);
        }
      }
    }
    if (!isTaken) failed += takeClfTimeSlow(line, suffix, suffixLength, out, u32(line - lines) >> 3);
    value += 8;
    missing += 1;
  }
  return failed;
}

/** Slow path of {@link takeClfTime} for one line. It is a separate function to reduce register pressure in the loop. */
export function takeClfTimeSlow(line: usize, suffix: u64, suffixLength: u32, out: usize, row: u32): u32 {
  const start = load<u32>(line);
  const end = load<u32>(line, 4);
  const time = start < end && end - start >= CLF_TIME_BYTES ? parseClfTime(start) : i64.MIN_VALUE;
  if (out != 0) {
    const column = changetype<Vector>(out);
    if (time == i64.MIN_VALUE) {
      setNoToken(column, row);
    } else {
      store<i64>(column.values + (usize(row) << 3), time);
      store<u8>(column.nulls + row, 0);
    }
  }
  const timeEnd = start + CLF_TIME_BYTES;
  if (time != i64.MIN_VALUE && end - timeEnd >= suffixLength && (load<u64>(timeEnd) & lowBytes(suffixLength)) == suffix) {
    store<u32>(line, timeEnd + suffixLength);
    return 0;
  }
  store<u32>(line, FAILED);
  return u32(start != FAILED);
}

/** Parses the 26 bytes of `dd/Mon/yyyy:hh:mm:ss +hhmm`. Returns i64.MIN_VALUE if they are invalid. */
export function parseClfTime(at: usize): i64 {
  const low = load<u64>(at);
  const high = load<u64>(at, 8);
  const zone = load<u64>(at, 18) >> 16;
  let start = load<i64>(CACHE, 24);
  if (((low ^ load<u64>(CACHE)) | (high ^ load<u64>(CACHE, 8)) | (zone ^ load<u64>(CACHE, 16))) != 0) {
    start = parseTenMinutes(at);
    if (start == i64.MIN_VALUE) return start;
    store<u64>(CACHE, low);
    store<u64>(CACHE, high, 8);
    store<u64>(CACHE, zone, 16);
    store<i64>(CACHE, start, 24);
  }
  const rest = minuteSecondWord(at);
  if (clockMismatch(rest) != 0 || secondOf(rest) > 60) return i64.MIN_VALUE;
  return start + microsOf(rest);
}

/** Returns 0 if the 26 bytes are a valid timestamp with the cached prefix and zone. */
@inline
export function diffFromCached(at: usize): u64 {
  const rest = minuteSecondWord(at);
  return (
    (load<u64>(at) ^ load<u64>(CACHE)) |
    (load<u64>(at, 8) ^ load<u64>(CACHE, 8)) |
    ((load<u64>(at, 18) >> 16) ^ load<u64>(CACHE, 16)) |
    u64(((rest + 0x767a7f76) | rest) & 0x80808080)
  );
}

/**
 * Stores the lowest values of 26 bytes for which {@link diffFromCached} returns 0. Only bytes 16, 18 and 19 may be higher, by 9, 5
 * and 9. Overwrites two more bytes. Returns false if nothing is cached yet.
 */
@inline
export function storeCachedText(target: usize): bool {
  const zone = load<u64>(CACHE, 16);
  v128.store(target, v128.load(CACHE));
  store<u32>(target, 0x30303a30, 16);
  store<u64>(target, zone, 20);
  return zone >> 48 == 0;
}

/** Converts a timestamp for which {@link diffFromCached} returned 0. */
@inline
export function microsFromCached(at: usize): i64 {
  return load<i64>(CACHE, 24) + microsOf(minuteSecondWord(at));
}

/** Loads `m:ss` as one word. After the XOR, digits are 0 to 9 and the colon is 0. */
@inline
function minuteSecondWord(at: usize): u32 {
  return load<u32>(at, 16) ^ 0x30303a30;
}

/** Returns 0 if the word is a digit, a colon and two digits. */
@inline
function clockMismatch(rest: u32): u64 {
  return u64(((rest + 0x76767f76) | rest) & 0x80808080);
}

/** Second 60 is a leap second, and counts as the first second of the next minute. */
@inline
function secondOf(rest: u32): u32 {
  return ((rest >> 16) & 15) * 10 + (rest >> 24);
}

@inline
function microsOf(rest: u32): i64 {
  return i64((rest & 15) * 60 + secondOf(rest)) * MICROS_PER_SECOND;
}

/** Parses `dd/Mon/yyyy:hh:m`, which is the timestamp rounded down to ten minutes. */
function parseTenMinutes(at: usize): i64 {
  const midnight = parseDateAndZone(at);
  const hour = twoDigits(at + 12);
  const tens = u32(load<u8>(at, 15)) - 0x30;
  if (midnight == i64.MIN_VALUE || hour > 23 || load<u8>(at, 14) != 0x3a || tens > 5) return i64.MIN_VALUE;
  return midnight + i64(hour * 60 + tens * 10) * 60 * MICROS_PER_SECOND;
}

/** Returns local midnight of the date, converted to UTC, or i64.MIN_VALUE if the date or zone is malformed. */
function parseDateAndZone(at: usize): i64 {
  const day = twoDigits(at);
  const month = monthOf(at + 3);
  const century = twoDigits(at + 7);
  const yearOfCentury = twoDigits(at + 9);
  const zoneHours = twoDigits(at + 22);
  const zoneMinutes = twoDigits(at + 24);
  const sign = load<u8>(at, 21);
  if (load<u8>(at, 2) != 0x2f || load<u8>(at, 6) != 0x2f || load<u8>(at, 11) != 0x3a || load<u8>(at, 20) != 0x20) {
    return i64.MIN_VALUE;
  }
  if (day == 255 || month == 0 || century == 255 || yearOfCentury == 255) return i64.MIN_VALUE;
  if (zoneHours > 23 || zoneMinutes > 59 || (sign != 0x2b && sign != 0x2d)) return i64.MIN_VALUE;
  const year = i64(century * 100 + yearOfCentury);
  if (day < 1 || day > daysInMonth(year, month)) return i64.MIN_VALUE;
  const zoneMicros = i64(zoneHours * 60 + zoneMinutes) * 60 * MICROS_PER_SECOND;
  const midnight = daysOfDate(year, month, day) * MICROS_PER_DAY;
  return sign == 0x2b ? midnight - zoneMicros : midnight + zoneMicros;
}
