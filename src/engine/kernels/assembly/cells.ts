/**
 * Loads the cells of a columnar file into a batch, or prints them as JSON lines. The text equals that of
 * sources/decoding/parquet-values.ts. The cell of a NULL is 0.
 */

import { DOT } from "./ascii";
import { appendRun } from "./bytes";
import { isIllFormed } from "./utf8";
import { spanAddress, spanLength, Vector } from "./vector";
import { escapeOf, writeEscaped } from "./write-strings";
import { digitsOf, powerOfTen, writeByte, writeDigits, writeInteger, writePadded, writeSecond } from "./write-values";

/** A plain string is UTF-8 that needs no escapes. A printed cell is the span of its JSON. @sharedGroup CELL_KINDS */
const I64: u32 = 0;
const F64: u32 = 1;
const BOOL: u32 = 2;
const TIMESTAMP: u32 = 3;
const STRING: u32 = 4;
const PLAIN_STRING: u32 = 5;
const PRINTED: u32 = 6;

/** The kernels handle the timestamps from 1970 to this Unix time. @shared MAX_CELL_SECONDS */
const MAX_SECONDS: u64 = 9000000000;

/** Returns the fewest decimals, at least 1, that identify a double within 15 digits and without an exponent. Otherwise 0. */
function decimalsOf(cell: u64): u32 {
  const value = abs(reinterpret<f64>(cell));
  if (cell != 0 && !(value >= 1e-6)) return 0;
  for (let decimals: u32 = 1; decimals <= 15; decimals++) {
    const scale = f64(i64(powerOfTen(decimals)));
    const scaled = nearest(value * scale);
    if (scaled >= 1e15) break;
    if (scaled / scale == value) return decimals;
  }
  return 0;
}

/** The quote, the backslash and the space. Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration. */
const SPECIAL = memory.data<u8>([0x22, 0x5c, 0x20]);

/** Returns the first byte that needs an escape or is not ASCII, or an address at or after `end`. */
@inline
function findSpecial(start: usize, end: usize): usize {
  let at = start;
  for (let length: u32 = 16; length == 16 && at < end; at += length) {
    const bytes = v128.load(at);
    const quoting = v128.or(i8x16.eq(bytes, v128.load_splat<u8>(SPECIAL)), i8x16.eq(bytes, v128.load_splat<u8>(SPECIAL, 1)));
    length = ctz(i8x16.bitmask(v128.or(quoting, i8x16.lt_s(bytes, v128.load_splat<u8>(SPECIAL, 2)))) | 0x10000);
  }
  return at;
}

/** Returns the bytes that escapes add to some strings, or -1 if one is not UTF-8. */
export function measureEscapes(cells: usize, rows: u32): f64 {
  let total: u64 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const span = load<u64>(cells + (row << 3));
    const end = spanAddress(span) + spanLength(span);
    let at = findSpecial(spanAddress(span), end);
    if (at >= end) continue;
    if (isIllFormed(at, end)) return -1;
    for (; at < end; at = findSpecial(at + 1, end)) {
      const letter = escapeOf(load<u8>(at));
      total += letter == 0x75 ? 5 : u32(letter != 0);
    }
  }
  return f64(total);
}

export function countNulls(nulls: usize, rows: u32): u32 {
  let count: u32 = 0;
  let row: u32 = 0;
  for (; row + 8 <= rows; row += 8) count += u32(popcnt(load<u64>(nulls + row)));
  for (; row < rows; row++) count += load<u8>(nulls + row);
  return count;
}

/** Returns the size of some cells as JSON, or -1 if only the host can print one of them. `digits` is the precision of a timestamp. */
export function measureCells(kind: u32, digits: u32, cells: usize, nulls: usize, rows: u32): f64 {
  const end = cells + (rows << 3);
  let total: u64 = 0;
  let zeroBytes: u32 = 0;
  if (kind == I64) {
    zeroBytes = 1;
    for (let at = cells; at < end; at += 8) total += digitsOf(u64(abs(load<i64>(at)))) + u32(load<u64>(at) >> 63);
  } else if (kind == F64) {
    zeroBytes = 3;
    for (let at = cells; at < end; at += 8) {
      const decimals = decimalsOf(load<u64>(at));
      if (decimals == 0) return -1;
      total += u32(load<u64>(at) >> 63) + digitsOf(i64(abs(load<f64>(at)))) + 1 + decimals;
    }
  } else if (kind == BOOL) {
    zeroBytes = 5;
    for (let at = cells; at < end; at += 8) total += 5 - load<u64>(at);
  } else if (kind == TIMESTAMP) {
    zeroBytes = 23 + digits;
    if (!areCellsWithin(cells, rows, 0, MAX_SECONDS * powerOfTen(digits))) return -1;
    total = u64(rows) * zeroBytes;
  } else {
    zeroBytes = 2;
    const escapes = kind == STRING ? measureEscapes(cells, rows) : 0;
    if (escapes < 0) return -1;
    let lengths = i64x2.splat(0);
    for (let at = cells + ((rows & 1) << 3); at < end; at += 16) lengths = i64x2.add(lengths, i64x2.shr_u(v128.load(at), 32));
    total = u64(escapes) + 2 * rows + (rows & 1) * load<u32>(cells, 4) + i64x2.extract_lane(lengths, 0) + i64x2.extract_lane(lengths, 1);
  }
  return f64(total) + f64(countNulls(nulls, rows)) * (4 - f64(zeroBytes));
}

/** Whether all cells are in [least, limit). */
export function areCellsWithin(cells: usize, rows: u32, least: u64, limit: u64): bool {
  for (let row: u32 = 0; row < rows; row++) if (load<u64>(cells + (row << 3)) - least >= limit - least) return false;
  return true;
}

/** Fills a column. Integers are multiplied by 10 ^ `exponent`, which is at least 0, or -3. */
export function loadCells(cells: usize, nulls: usize, exponent: i32, out: Vector, rows: u32): void {
  const values = out.values;
  const factor = powerOfTen(abs(exponent));
  for (let row: u32 = 0; row < rows; row += 16) v128.store(out.nulls + row, v128.and(v128.load(nulls + row), i8x16.splat(1)));
  if (out.stride == 1) for (let row: u32 = 0; row < rows; row++) store<u8>(values + row, load<u8>(cells + (row << 3)));
  else if (exponent == 0) for (let at: u32 = 0; at < rows << 3; at += 16) v128.store(values + at, v128.load(cells + at));
  else if (exponent > 0) for (let at: u32 = 0; at < rows << 3; at += 8) store<u64>(values + at, load<u64>(cells + at) * factor);
  else for (let at: u32 = 0; at < rows << 3; at += 8) store<u64>(values + at, load<u64>(cells + at) / 1000);
}

function printTimestamp(target: usize, ticks: u64, digits: u32): usize {
  const seconds = ticks / powerOfTen(digits);
  const out = writeByte(writeSecond(target, seconds), DOT);
  return writeByte(writePadded(out, ticks - seconds * powerOfTen(digits), digits), 0x5a);
}

function printCell(out: usize, kind: u32, digits: u32, cell: u64): usize {
  if (kind == PRINTED) return appendRun(out, spanAddress(cell), spanLength(cell));
  if (kind == PLAIN_STRING) return writeByte(appendRun(writeByte(out, 0x22), spanAddress(cell), spanLength(cell)), 0x22);
  if (kind == STRING) return writeByte(writeEscaped(writeByte(out, 0x22), spanAddress(cell), spanAddress(cell) + spanLength(cell)), 0x22);
  if (kind == TIMESTAMP) return writeByte(printTimestamp(writeByte(out, 0x22), cell, digits), 0x22);
  if (kind == BOOL) {
    store<u64>(out, cell != 0 ? 0x65757274 : 0x65736c6166); // true, false
    return out + 5 - usize(cell);
  }
  if (kind == I64) return writeInteger(out, cell);
  const start = i64(cell) < 0 ? writeByte(out, 0x2d) : out;
  const decimals = decimalsOf(cell);
  const scale = powerOfTen(decimals);
  const scaled = u64(nearest(abs(reinterpret<f64>(cell)) * f64(scale)));
  return writePadded(writeByte(writeDigits(start, scaled / scale), 0x2e), scaled % scale, decimals);
}

@unmanaged
class PrintedColumn {
  kind: u32;
  digits: u32;
  cells: usize;
  nulls: usize;
  /** The text before each value: a brace or a comma, and the key. */
  prefix: usize;
  prefixBytes: u32;
}

/** Prints the rows of `count` columns that {@link measureCells} accepted. Returns the end of the text, and may overwrite 16 more bytes. */
export function printCells(columns: usize, count: u32, rows: u32, target: usize): usize {
  let out = target;
  for (let row: u32 = 0; row < rows; row++) {
    for (let index: u32 = 0; index < count; index++) {
      const column = changetype<PrintedColumn>(columns + index * offsetof<PrintedColumn>());
      out = appendRun(out, column.prefix, column.prefixBytes);
      store<u32>(out, 0x6c6c756e); // null
      out = load<u8>(column.nulls + row) != 0 ? out + 4 : printCell(out, column.kind, column.digits, load<u64>(column.cells + (row << 3)));
    }
    out = writeByte(writeByte(out, 0x7d), 0x0a);
  }
  return out;
}
