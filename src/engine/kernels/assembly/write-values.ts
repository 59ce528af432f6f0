/** Writes numbers, booleans and timestamps as text. Each function returns the address after its output. */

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

const QUOTE: u32 = 0x22;

@inline
export function writeWord(top: usize, word: u32, length: usize): usize {
  store<u32>(top, word);
  return top + length;
}

/** Returns 0 for a value that the host must format. */
export function writeFixed(top: usize, value: i64, type: u32, isJson: bool): usize {
  if (type == BOOL) {
    if (value != 0) return writeWord(top, 0x65757274, 4);
    store<u8>(writeWord(top, 0x736c6166, 4), 0x65);
    return top + 5;
  }
  if (type == DOUBLE) return writeDouble(top, reinterpret<f64>(value));
  if (type != TIME) return writeInteger(top, value);
  if (!isJson) return writeTime(top, value);
  store<u8>(top, QUOTE);
  const end = writeTime(top + 1, value);
  if (end == 0) return 0;
  store<u8>(end, QUOTE);
  return end + 1;
}

export function writeInteger(top: usize, value: i64): usize {
  let at = top;
  if (value < 0) store<u8>(at++, 0x2d);
  return writeDigits(at, value < 0 ? 0 - u64(value) : u64(value));
}

function writeDigits(top: usize, value: u64): usize {
  let length: usize = 1;
  for (let rest = value; rest >= 10; rest /= 10) length++;
  let rest = value;
  for (let at = top + length; at > top; ) {
    store<u8>(--at, u8(0x30 + (rest % 10)));
    rest /= 10;
  }
  return top + length;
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
  let at = top;
  if (value < 0) store<u8>(at++, 0x2d);
  const digits = u64(nearest(scaled));
  const unit = u64(scale);
  at = writeDigits(at, digits / unit);
  if (places == 0) return at;
  store<u8>(at++, 0x2e);
  writePadded(at, digits % unit, places);
  return at + places;
}

function writePadded(top: usize, value: u64, length: u32): void {
  let rest = value;
  for (let at = top + length; at > top; ) {
    store<u8>(--at, u8(0x30 + (rest % 10)));
    rest /= 10;
  }
}

/**
 * Writes ISO 8601 in UTC. The date calculation follows Howard Hinnant, "chrono-Compatible Low-Level Date Algorithms".
 */
function writeTime(top: usize, micros: i64): usize {
  let seconds = micros / MICROS_PER_SECOND;
  let fraction = micros % MICROS_PER_SECOND;
  if (fraction < 0) {
    fraction += MICROS_PER_SECOND;
    seconds--;
  }
  if (seconds < FIRST_SECOND || seconds >= LAST_SECOND) return 0;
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
  writePadded(top, year, 4);
  store<u8>(top, 0x2d, 4);
  writePadded(top + 5, month, 2);
  store<u8>(top, 0x2d, 7);
  writePadded(top + 8, dayOfYear - (153 * marchMonth + 2) / 5 + 1, 2);
  store<u8>(top, 0x54, 10);
  writePadded(top + 11, clock / 3600, 2);
  store<u8>(top, 0x3a, 13);
  writePadded(top + 14, (clock / 60) % 60, 2);
  store<u8>(top, 0x3a, 16);
  writePadded(top + 17, clock % 60, 2);
  let at = top + 19;
  if (fraction != 0) {
    store<u8>(at++, 0x2e);
    let places: u32 = 6;
    while (fraction % 10 == 0) {
      fraction /= 10;
      places--;
    }
    writePadded(at, fraction, places);
    at += places;
  }
  store<u8>(at, 0x5a);
  return at + 1;
}
