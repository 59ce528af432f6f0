/**
 * Serializes table rows as CSV or JSON Lines. Each column is described by {u32 unused, u32 keyIndex, u32 null-mask bit,
 * u32 type, u32 label, u32 label length}. `keyIndex` counts among the fixed-width keys or among the strings. The label
 * is written before each value.
 */

import { copyBytes } from "./bytes";
import { GroupTable, rowBytes, rowKey } from "./group-table";
import { RowOrder, stringOf } from "./order-rows";

export const TEXT: u32 = 0;
const TIME: u32 = 2;
export const BOOL: u32 = 3;
export const DOUBLE: u32 = 4;

const COLUMN_BYTES: usize = 24;
/** Maximum output size of a number, a timestamp, a NULL or a row terminator. */
const SHORT_BYTES: u32 = 40;
/** Maximum output size of one input byte, as in `\u0001`. */
const MAX_ESCAPED: u32 = 6;

const MICROS_PER_SECOND: i64 = 1000000;
const SECONDS_PER_DAY: i64 = 86400;
/** The seconds of 0000-01-01 and 10000-01-01. Years outside this range do not have four digits. */
const FIRST_SECOND: i64 = -62167219200;
const LAST_SECOND: i64 = 253402300800;
const MAX_EXACT: f64 = 1e15;

const QUOTE: u32 = 0x22;
const BACKSLASH: u32 = 0x5c;

/** @shared TEXT_TARGET */
@unmanaged
export class TextTarget {
  start: usize;
  end: usize;
  /** Address after the output written so far. */
  top: usize;
  /** Space that the next row may need, if it did not fit. */
  neededBytes: u32;
}

/**
 * Writes the rows in [from, end), and returns the row at which it stopped. If the buffer is full, `neededBytes` is set.
 * If `neededBytes` is 0, the row has a value that the host must format, such as invalid UTF-8.
 */
export function writeRows(
  table: GroupTable,
  keys: RowOrder,
  columns: usize,
  columnCount: u32,
  isJson: bool,
  from: usize,
  end: usize,
  target: TextTarget,
): usize {
  let labels: u32 = 0;
  for (let column: u32 = 0; column < columnCount; column++) labels += load<u32>(columns + column * COLUMN_BYTES, 20);
  let row = from;
  while (row < end) {
    const keyLength = load<u32>(row, 8);
    const maxBytes = keyLength * MAX_ESCAPED + labels + (columnCount + 1) * SHORT_BYTES;
    if (target.end - target.top < usize(maxBytes)) {
      target.neededBytes = maxBytes;
      return row;
    }
    const top = writeRow(table, keys, columns, columnCount, isJson, row, target.top);
    if (top == 0) {
      target.neededBytes = 0;
      return row;
    }
    target.top = top;
    row += rowBytes(table, keyLength);
  }
  return end;
}

/** Returns the address after the row, or 0 if the host must format it. */
function writeRow(
  table: GroupTable,
  keys: RowOrder,
  columns: usize,
  columnCount: u32,
  isJson: bool,
  row: usize,
  start: usize,
): usize {
  let top = start;
  const nullMask = load<u32>(row, 12);
  for (let index: u32 = 0; index < columnCount; index++) {
    const column = columns + index * COLUMN_BYTES;
    const length = load<u32>(column, 20);
    copyBytes(top, load<u32>(column, 16), length);
    top += length;
    if (((nullMask >> load<u32>(column, 8)) & 1) != 0) {
      if (isJson) top = writeWord(top, 0x6c6c756e, 4);
      continue;
    }
    const type = load<u32>(column, 12);
    const keyIndex = load<u32>(column, 4);
    if (type == TEXT) {
      const text = stringOf(keys, table, row, keyIndex);
      top = isJson ? writeJson(top, usize(u32(text)), u32(text >> 32)) : writeCsv(top, usize(u32(text)), u32(text >> 32));
    } else {
      top = writeFixed(top, load<i64>(rowKey(table, row) + (keyIndex << 3)), type, isJson);
    }
    if (top == 0) return 0;
  }
  if (isJson) return writeWord(top, 0x0a7d, 2);
  // Write `""` instead of an empty line, which CSV readers skip.
  if (top == start) top = writeWord(top, 0x2222, 2);
  return writeWord(top, 0x0a0d, 2);
}

@inline
export function writeWord(top: usize, word: u32, length: usize): usize {
  store<u32>(top, word);
  return top + length;
}

export function writeFixed(top: usize, value: i64, type: u32, isJson: bool): usize {
  if (type == BOOL) {
    if (value != 0) return writeWord(top, 0x65757274, 4);
    store<u8>(writeWord(top, 0x736c6166, 4), 0x65);
    return top + 5;
  }
  if (type == DOUBLE) return writeDouble(top, reinterpret<f64>(value < 0 ? value ^ i64.MAX_VALUE : value));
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

/** Validates one multibyte UTF-8 character. Returns the address after it, or 0 if it is invalid. */
function skipCharacter(at: usize, end: usize): usize {
  const lead = u32(load<u8>(at));
  const length: usize = lead < 0xc2 ? 0 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : lead < 0xf5 ? 4 : 0;
  if (length == 0 || at + length > end) return 0;
  for (let next = at + 1; next < at + length; next++) if ((load<u8>(next) & 0xc0) != 0x80) return 0;
  const second = u32(load<u8>(at, 1));
  // Overlong forms, surrogates and values above U+10FFFF.
  const isInvalid =
    (lead == 0xe0 && second < 0xa0) ||
    (lead == 0xed && second >= 0xa0) ||
    (lead == 0xf0 && second < 0x90) ||
    (lead == 0xf4 && second >= 0x90);
  return isInvalid ? 0 : at + length;
}

/** Whether a spreadsheet could treat a cell that starts with this byte as a formula. */
@inline
function beginsFormula(byte: u32): bool {
  return byte == 0x3d || byte == 0x2b || byte == 0x2d || byte == 0x40 || byte == 9 || byte == 10 || byte == 13;
}

/** Whether text starts with a sign and then a digit or a point. If it is a number, it is no formula. */
@inline
function mayBeSignedNumber(text: usize, length: u32): bool {
  if (length < 2) return false;
  const first = u32(load<u8>(text));
  const second = u32(load<u8>(text, 1));
  return (first == 0x2b || first == 0x2d) && (second - 0x30 < 10 || second == 0x2e);
}

function writeCsv(top: usize, text: usize, length: u32): usize {
  if (mayBeSignedNumber(text, length)) return 0;
  const end = text + length;
  let quotes: u32 = 0;
  let isQuoted = false;
  for (let at = text; at < end; ) {
    const byte = u32(load<u8>(at));
    if (byte >= 0x80) {
      at = skipCharacter(at, end);
      if (at == 0) return 0;
      continue;
    }
    quotes += u32(byte == QUOTE);
    isQuoted = isQuoted || byte == QUOTE || byte == 0x2c || byte == 10 || byte == 13;
    at++;
  }
  let out = top;
  if (isQuoted) store<u8>(out++, QUOTE);
  const isDash = length == 1 && load<u8>(text) == 0x2d;
  if (length > 0 && !isDash && beginsFormula(load<u8>(text))) store<u8>(out++, 0x27);
  if (quotes == 0) {
    copyBytes(out, text, length);
    out += length;
  } else {
    for (let at = text; at < end; at++) {
      const byte = load<u8>(at);
      store<u8>(out++, byte);
      if (byte == QUOTE) store<u8>(out++, byte);
    }
  }
  if (isQuoted) store<u8>(out++, QUOTE);
  return out;
}

export function writeJson(top: usize, text: usize, length: u32): usize {
  const end = text + length;
  let out = top;
  store<u8>(out++, QUOTE);
  for (let at = text; at < end; ) {
    const byte = u32(load<u8>(at));
    if (byte >= 0x80) {
      const next = skipCharacter(at, end);
      if (next == 0) return 0;
      copyBytes(out, at, u32(next - at));
      out += next - at;
      at = next;
      continue;
    }
    at++;
    if (byte >= 0x20 && byte != QUOTE && byte != BACKSLASH) {
      store<u8>(out++, byte);
      continue;
    }
    store<u8>(out++, BACKSLASH);
    const short = shortEscape(byte);
    if (short != 0) {
      store<u8>(out++, short);
      continue;
    }
    store<u32>(out, 0x30303075);
    const low = byte & 15;
    store<u8>(out, 0x30 + (byte >> 4), 3);
    store<u8>(out, low < 10 ? 0x30 + low : 0x57 + low, 4);
    out += 5;
  }
  store<u8>(out++, QUOTE);
  return out;
}

/** Returns the letter of a two-character JSON escape, or 0 if there is none. */
@inline
function shortEscape(byte: u32): u32 {
  if (byte == QUOTE || byte == BACKSLASH) return byte;
  if (byte == 8) return 0x62;
  if (byte == 9) return 0x74;
  if (byte == 10) return 0x6e;
  if (byte == 12) return 0x66;
  return byte == 13 ? 0x72 : 0;
}
