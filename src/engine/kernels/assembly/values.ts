/**
 * Converts tokens to typed values. A token is a string in a column. `kinds` holds each token's kind (see records.ts),
 * one byte per row, or is 0 for plain text. A token that does not convert yields NULL, and the kernels return the
 * number of live rows that failed. Pass 0 for `live` to skip counting.
 */

import { bitsOfBlock } from "./bytes";
import { takeDecimals } from "./decimals";
import { takeUnicodeEscape } from "./escapes";
import { takeShortIntegers } from "./integers";
import { isExact, isIntegerSyntax, parsedDouble, parsedInteger, parseDouble, parseInteger } from "./numbers";
import { ABSENT, BARE, ESCAPED, NULL_VALUE, TEXT, BOOLEAN } from "./records";
import { parseTimeInline, timeEnd } from "./time-layouts";
import { recordClass } from "./token-classes";
import { pointLength, pointOf, writePoint } from "./utf8";
import {
  i64At,
  isNull,
  pairAt,
  setBool,
  setF64,
  setI64,
  setNull,
  spanAddress,
  spanLength,
  spanOf,
  Vector,
} from "./vector";

/** Returns a token's kind. Without `kinds`, every non-NULL token is BARE. */
@inline
function kindOf(tokens: Vector, kinds: usize, row: u32): u32 {
  if (kinds != 0) return load<u8>(kinds + row);
  return isNull(tokens, row) != 0 ? ABSENT : BARE;
}

@inline
function isLive(live: usize, row: u32): u32 {
  return live == 0 ? 0 : load<u8>(live + row);
}

/** Numbers may be quoted. */
@inline
function mayBeNumber(kind: u32): bool {
  return kind == BARE || kind == TEXT;
}

/** Records the class of a live record token that contradicts its column's inferred type. See token-classes.ts. */
@inline
function recordMismatch(kinds: usize, live: usize, row: u32, kind: u32, span: u64): void {
  if (kinds == 0 || isLive(live, row) == 0) return;
  recordClass(kind, spanAddress(span), spanAddress(span) + spanLength(span), row);
}

/** Whether a number is quoted or has a leading zero, as in `"7"` or `007`. */
@inline
function isIrregularNumber(kind: u32, span: u64): bool {
  const digits = spanAddress(span) + usize(load<u8>(spanAddress(span)) == 0x2d);
  return kind == TEXT || (load<u8>(digits) == 0x30 && u32(load<u8>(digits, 1)) - 0x30 < 10);
}

/** Converts digits with an optional minus sign that fit in an i64. */
export function convertIntegers(tokens: Vector, kinds: usize, live: usize, out: Vector, rows: u32): u32 {
  let failures: u32 = 0;
  for (let row = takeShortIntegers(tokens, kinds, out, rows); row < rows; row++) {
    row = convertFast<i64>(tokens, kinds, 1, out, row, rows);
    if (row == rows) break;
    const kind = kindOf(tokens, kinds, row);
    const span = u64(i64At(tokens, row));
    const isPresent = kind != ABSENT && kind != NULL_VALUE;
    const isValid = mayBeNumber(kind) && parseInteger(spanAddress(span), spanAddress(span) + spanLength(span));
    if (isPresent && (!isValid || isIrregularNumber(kind, span))) recordMismatch(kinds, live, row, kind, span);
    failures += u32(isPresent && !isValid) & isLive(live, row);
    setI64(out, row, isValid ? parsedInteger : 0);
    setNull(out, row, u32(!isValid));
  }
  return failures;
}

/** Converts short numbers starting at row `from`, and returns the first row that needs the slow path. */
@inline
function convertFast<T>(tokens: Vector, kinds: usize, divisor: f64, out: Vector, from: u32, rows: u32): u32 {
  return kinds != 0
    ? takeDecimals<T>(tokens, kinds, 1, BARE, ABSENT, divisor, out, from, rows)
    : takeDecimals<T>(tokens, tokens.nulls, tokens.nullStride, 0, 1, divisor, out, from, rows);
}

/**
 * Converts decimal numbers and divides them by `divisor`. Numbers that need more than one rounding (W. D. Clinger, "How
 * to Read Floating Point Numbers Accurately") fall back to the host, and their rows are listed in `slow`. Returns the
 * failure count in the low 16 bits and the fallback count in the high 16.
 */
export function convertDoubles(
  tokens: Vector,
  kinds: usize,
  divisor: f64,
  live: usize,
  out: Vector,
  slow: usize,
  rows: u32,
): u32 {
  let failures: u32 = 0;
  let slowCount: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    row = convertFast<f64>(tokens, kinds, divisor, out, row, rows);
    if (row == rows) break;
    const kind = kindOf(tokens, kinds, row);
    const span = u64(i64At(tokens, row));
    const isPresent = kind != ABSENT && kind != NULL_VALUE;
    const isValid = mayBeNumber(kind) && parseDouble(spanAddress(span), spanAddress(span) + spanLength(span));
    if (isValid && !isExact) {
      store<u32>(slow + (usize(slowCount) << 2), row);
      slowCount++;
    }
    if (isPresent && (!isValid || isIrregularNumber(kind, span) || (!isExact && isIntegerSyntax))) {
      recordMismatch(kinds, live, row, kind, span);
    }
    failures += u32(isPresent && !isValid) & isLive(live, row);
    setF64(out, row, !isValid ? 0 : divisor == 1 ? parsedDouble : parsedDouble / divisor);
    setNull(out, row, u32(!isValid));
  }
  return failures | (slowCount << 16);
}

/** Converts `true` and `false`. */
export function convertBools(tokens: Vector, kinds: usize, live: usize, out: Vector, rows: u32): u32 {
  let failures: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const kind = kindOf(tokens, kinds, row);
    const span = u64(i64At(tokens, row));
    const length = spanLength(span);
    const isPresent = kind != ABSENT && kind != NULL_VALUE;
    let isTrue = false;
    let isFalse = false;
    if ((kind == BOOLEAN || kind == BARE) && (length == 4 || length == 5)) {
      const word = load<u32>(spanAddress(span));
      isTrue = length == 4 && word == 0x65757274;
      isFalse = length == 5 && word == 0x736c6166 && load<u8>(spanAddress(span), 4) == 0x65;
    }
    if (isPresent && !isTrue && !isFalse) recordMismatch(kinds, live, row, kind, span);
    failures += u32(isPresent && !isTrue && !isFalse) & isLive(live, row);
    setBool(out, row, u32(isTrue));
    setNull(out, row, u32(!isTrue && !isFalse));
  }
  return failures;
}

/** Converts timestamps. The whole token must match the layout. */
export function convertTimes(
  tokens: Vector,
  kinds: usize,
  layout: u32,
  parameter: i64,
  live: usize,
  out: Vector,
  rows: u32,
): u32 {
  let failures: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const kind = kindOf(tokens, kinds, row);
    const span = u64(i64At(tokens, row));
    const isPresent = kind != ABSENT && kind != NULL_VALUE;
    const end = spanAddress(span) + spanLength(span);
    const time =
      kind == BARE || kind == TEXT ? parseTimeInline(layout, spanAddress(span), end, parameter) : i64.MIN_VALUE;
    const isValid = time != i64.MIN_VALUE && timeEnd == end;
    if (isPresent && !isValid) recordMismatch(kinds, live, row, kind, span);
    failures += u32(isPresent && !isValid) & isLive(live, row);
    setI64(out, row, isValid ? time : 0);
    setNull(out, row, u32(!isValid));
  }
  return failures;
}

/** Returns the total length of the tokens with escapes, for which {@link convertStrings} needs space, plus 64 bytes. */
export function escapedBytes(tokens: Vector, kinds: usize, rows: u32): u64 {
  let total: u64 = 0;
  for (let first: u32 = 0; first < rows; first += 16) {
    for (let hits = escapedRows(kinds, first, rows); hits != 0; hits &= hits - 1) {
      total += spanLength(u64(i64At(tokens, first + ctz(hits))));
    }
  }
  return total;
}

/** Returns a bitmask of the tokens with escapes among the 16 rows from `first`. */
@inline
function escapedRows(kinds: usize, first: u32, rows: u32): u32 {
  const hits = u32(i8x16.bitmask(i8x16.eq(v128.load(kinds + first), i8x16.splat(i8(ESCAPED)))));
  return hits & ((1 << min(rows - first, 16)) - 1);
}

/**
 * Converts any token to a string. Tokens with escapes are unescaped to `target`, as CSV if `isCsv` is set and otherwise
 * as JSON.
 */
export function convertStrings(tokens: Vector, kinds: usize, isCsv: u32, target: usize, out: Vector, rows: u32): void {
  let top = target;
  for (let row: u32 = 0; row < rows; row += 2) v128.store(out.values + (row << 3), pairAt(tokens.values, tokens.stride, row));
  for (let first: u32 = 0; first < rows; first += 16) {
    const sixteen = v128.load(kinds + first);
    const isMissing = v128.or(i8x16.eq(sixteen, i8x16.splat(i8(ABSENT))), i8x16.eq(sixteen, i8x16.splat(i8(NULL_VALUE))));
    v128.store(out.nulls + first, i8x16.neg(isMissing));
    for (let hits = escapedRows(kinds, first, rows); hits != 0; hits &= hits - 1) {
      const row = first + ctz(hits);
      const start = spanAddress(u64(i64At(tokens, row)));
      const end = start + spanLength(u64(i64At(tokens, row)));
      const written = isCsv != 0 ? unescapeCsv(start, end, top) : unescapeJson(start, end, top);
      setI64(out, row, spanOf(top, u32(written - top)));
      top = written;
    }
  }
}

export function unescapeCsv(start: usize, end: usize, target: usize): usize {
  let out = target;
  let at = start;
  while (at < end) {
    const byte = load<u8>(at);
    store<u8>(out, byte);
    out++;
    at += byte == 0x22 ? 2 : 1;
  }
  return out;
}

/** Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration. */
const BACKSLASH = memory.data<u8>([0x5c]);
/** For each byte from `"` to `t`, the byte that it denotes after a backslash, or 0. A last 0 stands for all others. */
const UNESCAPED = memory.data<u8>([
  0x22, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x2f, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0,
  0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x5c, 0, 0, 0, 0, 0, 0x08, 0, 0, 0, 0x0c, 0, 0, 0, 0, 0, 0, 0, 0x0a, 0,
  0, 0, 0x0d, 0, 0x09, 0,
]);

/**
 * Unescapes a JSON string, leaving invalid escapes unchanged. Returns the address after the output, and may overwrite
 * 64 more bytes.
 */
export function unescapeJson(start: usize, end: usize, target: usize): usize {
  const backslash = v128.load_splat<u8>(BACKSLASH);
  let out = target;
  let at = start;
  while (at < end) {
    const block = at;
    const blockEnd = min(block + 64, end);
    let hits = bitsOfBlock(block, backslash);
    // Each round copies the text before the next backslash, and unescapes one byte.
    while (true) {
      v128.store(out, v128.load(at));
      v128.store(out, v128.load(at, 16), 16);
      v128.store(out, v128.load(at, 32), 32);
      v128.store(out, v128.load(at, 48), 48);
      const next = max(min(block + usize(ctz(hits)), blockEnd), at);
      out += next - at;
      at = next;
      if (at >= blockEnd) break;
      const unescaped = load<u8>(UNESCAPED + min(u32(load<u8>(at, 1)) - 0x22, 0x75 - 0x22));
      if (unescaped == 0 || at + 1 == end) break;
      store<u8>(out++, unescaped);
      at += 2;
      // Also skips a backslash that is itself escaped.
      const lowest = hits & (0 - hits);
      hits &= ~(lowest | (lowest << 1));
    }
    if (at >= blockEnd) continue;
    const escape = load<u8>(at, 1) == 0x75 ? takeUnicodeEscape(at, end) : 0;
    if (escape == 0) {
      // The backslash is already copied, and the next byte is not another one.
      at++;
      out++;
    } else {
      at += pointLength(escape);
      out = writePoint(out, pointOf(escape));
    }
  }
  return out;
}
