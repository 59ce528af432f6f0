/** Removes color codes from text and converts Windows-1252 to UTF-8. See formats/model/cleanup.ts. */

import { BACKSLASH, ESCAPE } from "./ascii";
import { copyBytes } from "./bytes";
import { requote } from "./single-quotes";
import { isIllFormed, pointLength, takePoint, writePoint } from "./utf8";
import { FAILED, spanAddress, spanLength, spanOf } from "./vector";

/** `\u001b[` as a little-endian word. */
const JSON_ESCAPE: u64 = 0x5b62313030755c;

/** Bits of `mode`. Keep in sync with formats/lines/clean-text.ts. */
export const COLORS: u32 = 1;
const WINDOWS_1252: u32 = 2;
const AUDIT_PAIRS: u32 = 4;
/** Cannot be combined with the others. */
const SINGLE_QUOTES: u32 = 8;
/** Also removes the last lines of a record if they become empty. @shared */
const TRIMS: u32 = 16;

/** The code points of bytes 0x80 to 0x9f. Every higher byte equals its code point. */
const HIGH_POINTS = memory.data<u16>([
  0x20ac, 0x0081, 0x201a, 0x0192, 0x201e, 0x2026, 0x2020, 0x2021,
  0x02c6, 0x2030, 0x0160, 0x2039, 0x0152, 0x008d, 0x017d, 0x008f,
  0x0090, 0x2018, 0x2019, 0x201c, 0x201d, 0x2022, 0x2013, 0x2014,
  0x02dc, 0x2122, 0x0161, 0x203a, 0x0153, 0x009d, 0x017e, 0x0178,
]);

/** Returns the address after the control sequence (ECMA-48, 5.4) at `at`, or `at` if there is none. */
export function endOfCode(at: usize, end: usize): usize {
  const isRaw = load<u8>(at) == ESCAPE && load<u8>(at, 1) == 0x5b;
  if (!isRaw && (load<u64>(at) & 0xffffffffffffff) != JSON_ESCAPE) return at;
  return max(at, endOfSequence(at + (isRaw ? 2 : 7), end));
}

/** Returns the address after a control sequence whose parameters start at `next`, or 0 if it has no final letter. */
@inline
export function endOfSequence(next: usize, end: usize): usize {
  while (next < end && u32(load<u8>(next)) - 0x30 < 16) next++;
  return next < end && u32(load<u8>(next) | 0x20) - 0x61 < 26 ? next + 1 : 0;
}

/** Returns the address of the first byte in [from, end) that may need a change, or `end`. */
function nextSpecial(from: usize, end: usize): usize {
  for (let at = from; at < end; at += 16) {
    const bytes = v128.load(at);
    const isCode = v128.or(i8x16.eq(bytes, i8x16.splat(i8(ESCAPE))), i8x16.eq(bytes, i8x16.splat(i8(BACKSLASH))));
    const hits = i8x16.bitmask(v128.or(bytes, isCode));
    if (hits != 0) return min(at + usize(ctz(hits)), end);
  }
  return end;
}

function writeWindows1252(byte: u32, target: usize): usize {
  const point = byte < 0xa0 ? u32(load<u16>(HIGH_POINTS + ((byte - 0x80) << 1))) : byte;
  return writePoint(target, point);
}

/** Writes the cleaned text of [from, end) to `target`, and returns the address after it. Valid UTF-8 is kept. */
export function cleanText(from: usize, end: usize, mode: u32, target: usize): usize {
  if (mode == SINGLE_QUOTES) return requote(from, end, target);
  let top = target;
  let at = from;
  while (at < end) {
    const byte = u32(load<u8>(at));
    let next = nextSpecial(at, end);
    if (next == at && byte >= 0x80) {
      next = at + pointLength(takePoint(at, end));
      if ((mode & WINDOWS_1252) != 0 && isIllFormed(at, next)) {
        top = writeWindows1252(byte, top);
        at++;
        continue;
      }
    } else if (next == at) {
      const afterCode = (mode & COLORS) != 0 ? endOfCode(at, end) : at;
      if (afterCode > at) {
        at = afterCode;
        continue;
      }
      // The second half of an escaped backslash does not start an escape.
      next = at + 1 + usize(byte == BACKSLASH && at + 1 < end && load<u8>(at, 1) == BACKSLASH);
    }
    copyBytes(top, at, u32(next - at));
    top += next - at;
    at = next;
  }
  return (mode & AUDIT_PAIRS) != 0 ? unwrapAuditPairs(target, top) : top;
}

/** Works in place, and returns the new end. */
function unwrapAuditPairs(start: usize, end: usize): usize {
  let top = start;
  let previous: u32 = 0;
  for (let at = start; at < end; at++) {
    const byte = u32(load<u8>(at));
    if (previous == 0x20 && at + 5 <= end && load<u32>(at) == 0x3d67736d && load<u8>(at, 4) == 0x27) { // msg='
      at += 4;
    } else if (byte != 0x27 || (at + 1 < end && load<u8>(at, 1) >= 0x20)) {
      store<u8>(top++, byte == 0x1d ? u32(0x20) : byte);
    }
    previous = byte;
  }
  return top;
}

/** Returns the end of the last nonempty line in [start, end), which is where a record ends. */
export function withoutEmptyLines(start: usize, end: usize): usize {
  let at = end;
  while (at > start && load<u8>(at - 1) == 0x0a) at -= 1 + usize(at - 1 > start && load<u8>(at - 2) == 0x0d);
  return at;
}

@inline
function endOfRecord(lines: usize, records: usize, offset: usize): usize {
  const end = load<u32>(lines + offset, 4);
  return records == 0 ? end : max(end, load<u32>(records + offset));
}

/** Returns the total size of the lines, including their continuation lines unless `records` is 0. */
export function lineBytes(lines: usize, records: usize, rows: u32): u32 {
  let total: u32 = 0;
  for (let offset: usize = 0; offset < usize(rows) << 3; offset += 8) {
    const start = load<u32>(lines + offset);
    if (start != FAILED) total += u32(endOfRecord(lines, records, offset)) - start;
  }
  return total;
}

/** Points each line at its cleaned text in `target`, which must hold three times {@link lineBytes}. */
export function cleanLines(lines: usize, records: usize, rows: u32, mode: u32, target: usize): void {
  let top = target;
  for (let offset: usize = 0; offset < usize(rows) << 3; offset += 8) {
    const start = usize(load<u32>(lines + offset));
    const end = usize(load<u32>(lines + offset, 4));
    const recordEnd = endOfRecord(lines, records, offset);
    if (u32(start) == FAILED || ((mode & (AUDIT_PAIRS | SINGLE_QUOTES)) == 0 && nextSpecial(start, recordEnd) == recordEnd)) continue;
    const lineEnd = cleanText(start, end, mode, top);
    store<u64>(lines + offset, u64(top) | (u64(lineEnd) << 32));
    top = cleanText(end, recordEnd, mode, lineEnd);
    if ((mode & TRIMS) != 0) top = withoutEmptyLines(lineEnd, top);
    if (records != 0) store<u32>(records + offset, u32(top));
  }
}

/** Writes the cleaned text of each span to `target`, which must hold three times their size, and its span to `out`. */
export function cleanSpans(spans: usize, rows: u32, mode: u32, target: usize, out: usize): void {
  let top = target;
  for (let offset: usize = 0; offset < usize(rows) << 3; offset += 8) {
    const span = load<u64>(spans + offset);
    let end = cleanText(spanAddress(span), spanAddress(span) + spanLength(span), mode, top);
    if ((mode & TRIMS) != 0) end = withoutEmptyLines(top, end);
    store<u64>(out + offset, spanOf(top, u32(end - top)));
    top = end;
  }
}
