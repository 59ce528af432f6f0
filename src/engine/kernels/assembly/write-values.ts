/** Writes numbers, booleans and timestamps as text. Each function returns the address after its output. */

import { COLON, DASH, DOT, QUOTE } from "./ascii";

export const TEXT: u32 = 0;
const TIME: u32 = 2;
export const BOOL: u32 = 3;
export const DOUBLE: u32 = 4;

const MICROS_PER_SECOND: i64 = 1000000;
const SECONDS_PER_DAY: i64 = 86400;
/** The seconds of 0000-01-01 and 10000-01-01. Years outside this range do not have four digits. */
const FIRST_SECOND: i64 = -62167219200;
const LAST_SECOND: i64 = 253402300800;
const MAX_EXACT: f64 = 1e15;

@inline
export function writeWord(top: usize, word: u32, length: usize): usize {
  store<u32>(top, word);
  return top + length;
}

const POWERS = memory.data<u64>([
  1, 10, 100, 1000, 10000, 100000, 1000000, 10000000, 100000000, 1000000000, 10000000000, 100000000000, 1000000000000,
  10000000000000, 100000000000000, 1000000000000000, 10000000000000000, 100000000000000000, 1000000000000000000, 0x8ac7230489e80000,
]);

@inline
export function powerOfTen(exponent: u32): u64 {
  return load<u64>(POWERS + (exponent << 3));
}

@inline
export function digitsOf(value: u64): u32 {
  // 1233 / 4096 approximates log10(2).
  const estimate = ((64 - u32(clz(value | 1))) * 1233) >> 12;
  return estimate + u32((value | 1) >= powerOfTen(estimate));
}

@inline
export function writeByte(out: usize, byte: u32): usize {
  store<u8>(out, byte);
  return out + 1;
}

/** Writes exactly `digits` digits. */
export function writePadded(out: usize, value: u64, digits: u32): usize {
  let at = out + digits;
  let rest = value;
  for (; rest > u32.MAX_VALUE; rest /= 10) store<u8>(--at, 0x30 + u32(rest % 10));
  for (let low = u32(rest); at > out; low /= 10) store<u8>(--at, 0x30 + (low % 10));
  return out + digits;
}

@inline
export function writeDigits(top: usize, value: u64): usize {
  return writePadded(top, value, digitsOf(value));
}

/** Returns 0 for a value that the host must format. */
export function writeFixed(top: usize, value: i64, type: u32, isJson: bool): usize {
  if (type == BOOL) return value != 0 ? writeWord(top, 0x65757274, 4) : writeByte(writeWord(top, 0x736c6166, 4), 0x65);
  if (type == DOUBLE) return writeDouble(top, reinterpret<f64>(value));
  if (type != TIME) return writeInteger(top, value);
  if (!isJson) return writeTime(top, value);
  const end = writeTime(writeByte(top, QUOTE), value);
  return end == 0 ? 0 : writeByte(end, QUOTE);
}

export function writeInteger(top: usize, value: i64): usize {
  return value < 0 ? writeDigits(writeByte(top, DASH), 0 - u64(value)) : writeDigits(top, value);
}

/**
 * Writes doubles with up to 15 digits, at most six of them fractional, in the shortest form that round-trips. Returns 0
 * for others.
 */
function writeDouble(top: usize, value: f64): usize {
  const size = abs(value);
  if (!(size < MAX_EXACT)) return 0;
  let scale: f64 = 1;
  let places: u32 = 0;
  let scaled = size;
  while (nearest(scaled) / scale != size) {
    if (places == 6) return 0;
    places++;
    scale *= 10;
    scaled = size * scale;
    if (!(scaled < MAX_EXACT)) return 0;
  }
  const digits = u64(nearest(scaled));
  const unit = u64(scale);
  const point = writeDigits(value < 0 ? writeByte(top, DASH) : top, digits / unit);
  return places == 0 ? point : writePadded(writeByte(point, DOT), digits % unit, places);
}

/** Writes ISO 8601 in UTC. */
function writeTime(top: usize, micros: i64): usize {
  let seconds = micros / MICROS_PER_SECOND;
  let fraction = micros % MICROS_PER_SECOND;
  if (fraction < 0) {
    fraction += MICROS_PER_SECOND;
    seconds--;
  }
  if (seconds < FIRST_SECOND || seconds >= LAST_SECOND) return 0;
  const end = writeSecond(top, seconds);
  if (fraction == 0) return writeByte(end, 0x5a);
  let places: u32 = 6;
  for (; fraction % 10 == 0; places--) fraction /= 10;
  return writeByte(writePadded(writeByte(end, DOT), fraction, places), 0x5a);
}

/** Writes a Unix time as `2026-03-02T10:15:30`. The date follows Howard Hinnant, "chrono-Compatible Low-Level Date Algorithms". */
export function writeSecond(top: usize, seconds: i64): usize {
  const sinceYear0 = seconds - FIRST_SECOND;
  const clock = u32(sinceYear0 % SECONDS_PER_DAY);
  // A 400-year era starts on March 1, which is 60 days into a leap year.
  const shifted = u32(sinceYear0 / SECONDS_PER_DAY) + 146097 - 60;
  const dayOfEra = shifted % 146097;
  const yearOfEra = (dayOfEra - dayOfEra / 1460 + dayOfEra / 36524 - dayOfEra / 146096) / 365;
  const dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100);
  const marchMonth = (5 * dayOfYear + 2) / 153;
  const month = marchMonth < 10 ? marchMonth + 3 : marchMonth - 9;
  const year = (shifted / 146097) * 400 + yearOfEra + u32(month <= 2) - 400;
  let at = writeByte(writePadded(top, year, 4), DASH);
  at = writeByte(writePadded(at, month, 2), DASH);
  at = writeByte(writePadded(at, dayOfYear - (153 * marchMonth + 2) / 5 + 1, 2), 0x54);
  at = writeByte(writePadded(at, clock / 3600, 2), COLON);
  at = writeByte(writePadded(at, (clock / 60) % 60, 2), COLON);
  return writePadded(at, clock % 60, 2);
}
