/**
 * Fused kernel for the start of an access log line: three space-delimited fields, the bracketed timestamp, the quoted
 * request, the status and the size. Results and failure counts equal those of the separate kernels, which take twice as
 * long because each makes its own pass over the lines.
 */

import { AccessLine, takeHeadSlow, takeHostsFast } from "./access-heads";
import { OPEN_BRACKET, SPACE } from "./ascii";
import { bitsOf } from "./bytes";
import { CLF_TIME_BYTES, microsFromCached, storeCachedText, takeClfTimeSlow } from "./clf-time";
import { storeFields, takeDelimitedSlow } from "./delimited-fields";
import { parseDigitWord, takeIntegerSlow } from "./integers";
import { quotesAt, takeQuotedSlow } from "./tokenizer";
import { spanOf, Vector } from "./vector";

const FIELDS: u32 = 3;
const KEEPS_FIRST: u32 = 1;
/** The ident or the user is needed. */
const KEEPS_FIELDS: u32 = 2;
const KEEPS_TIME: u32 = 4;
const KEEPS_REQUEST: u32 = 8;
const KEEPS_STATUS: u32 = 16;
const KEEPS_BYTES: u32 = 32;

/** `] "` as a little-endian word. */
const AFTER_TIME: u64 = 0x22205d;
const REQUEST_OFFSET: usize = CLF_TIME_BYTES + 3;
/** Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration. */
const SPLATS = memory.data<u8>([0x20, 0x22, 0x5c, 0x30, 9]);
/** The lowest values of the 32 bytes from a timestamp on, and by how much the last 16 may exceed them. */
const TIME_LOWEST = memory.data(32, 16);
const TIME_WIDTHS = memory.data<u8>([9, 0, 5, 9, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255, 255]);

/**
 * Parses the start of every line, following the contract in tokenizer.ts. When the fast path rejects a line, tries to
 * strip a virtual host from it and from the lines that follow, and then retries the fast path.
 */
export function takeAccessLines(lines: usize, rows: u32, access: AccessLine): u32 {
  const linesEnd = lines + (usize(rows) << 3);
  if (access.host != 0) memory.fill(changetype<Vector>(access.host).nulls, 1, rows);
  const flags = outputFlags(access);
  let failed: u32 = 0;
  let line = lines;
  /** Lines before this entry have had their hosts consumed. */
  let hostsEnd = lines;
  while (true) {
    line = takeAccessLinesFast(lines, line, linesEnd, access, flags);
    if (line == linesEnd) return failed;
    if (line >= hostsEnd && access.mayHaveHost != 0) {
      hostsEnd = takeHostsFast(lines, line, linesEnd, access);
      if (hostsEnd > line) continue;
    }
    failed += takeAccessLineSlow(line, u32(line - lines) >> 3, access, line < hostsEnd);
    line += 8;
  }
}

/**
 * Fast path for the lines in [from, linesEnd). Returns the address of the first line entry that it cannot parse. The
 * loop makes no calls, so its variables stay in registers. If it computed `flags` itself, V8 would do so for each line.
 *
 * Searches read past `end`, but a match before `end` is the same one that a bounded search would find.
 */
export function takeAccessLinesFast(lines: usize, from: usize, linesEnd: usize, access: AccessLine, flags: u32): usize {
  if (!storeCachedText(TIME_LOWEST)) return from;
  store<u32>(TIME_LOWEST, u32(AFTER_TIME), CLF_TIME_BYTES);
  const date = v128.load(TIME_LOWEST);
  const clock = v128.load(TIME_LOWEST, 16);
  const widths = v128.load(TIME_WIDTHS);
  const space = v128.load_splat<u8>(SPLATS);
  const quote = v128.load_splat<u8>(SPLATS, 1);
  const backslash = v128.load_splat<u8>(SPLATS, 2);
  const zeros = v128.load_splat<u8>(SPLATS, 3);
  const nines = v128.load_splat<u8>(SPLATS, 4);
  let line = from;
  for (; line < linesEnd; line += 8) {
    const start = usize(load<u32>(line));
    const end = usize(load<u32>(line, 4));
    if (start >= end) break;
    let ends = u64(bitsOf(start, space));
    let last = ends & (ends - 1);
    last &= last - 1;
    if (last == 0) {
      ends |= u64(bitsOf(start + 32, space)) << 32;
      last = ends & (ends - 1);
      last &= last - 1;
      if (last == 0) break;
    }
    const time = start + usize(ctz(last)) + 2;
    let at = time + REQUEST_OFFSET;
    if (at >= end) break;
    if (u32(load<u8>(time - 1)) != OPEN_BRACKET) break;
    const excess = i8x16.sub_sat_u(i8x16.sub(v128.load(time, 16), clock), widths);
    if (v128.any_true(v128.or(v128.xor(v128.load(time), date), excess))) break;
    let hits = quotesAt(at, quote, backslash);
    if (hits == 0) {
      do {
        at += 64;
        if (at >= end) return line;
        hits = quotesAt(at, quote, backslash);
      } while (hits == 0);
    }
    at += usize(ctz(hits));
    // Expects `" 200 ` and the size.
    const status = load<u64>(at);
    if ((status & 0x0000ff000000ffff) != 0x0000200000002022) break;
    const nonDigits = ~u32(i8x16.bitmask(i8x16.le_u(i8x16.sub(v128.load(at), zeros), nines)));
    if ((nonDigits & 0x1c) != 0) break;
    const isMissing = u32(load<u8>(at, 6) == 0x2d);
    const length = ctz(nonDigits >> 6) + isMissing;
    const next = at + 6 + usize(length);
    if (length - 1 >= 7) break;
    if (next < end) {
      if (u32(load<u8>(next)) != SPACE) break;
      store<u32>(line, next + 1);
    } else {
      if (next > end) break;
      store<u32>(line, next);
    }

    const row = line - lines;
    if ((flags & KEEPS_FIELDS) != 0) storeFields(changetype<usize>(access), u32(row) >> 3, u32(start), ends, FIELDS);
    if ((flags & KEEPS_FIRST) != 0) storeText(access.client, row, start, start + usize(ctz(ends)));
    if ((flags & KEEPS_TIME) != 0) storeValue(access.time, row, microsFromCached(time), 0);
    if ((flags & KEEPS_REQUEST) != 0) storeText(access.request, row, time + REQUEST_OFFSET, at);
    if ((flags & KEEPS_STATUS) != 0) {
      const hundreds = (status >> 16) & 15;
      storeValue(access.status, row, hundreds * 100 + ((status >> 24) & 15) * 10 + ((status >> 32) & 15), 0);
    }
    if ((flags & KEEPS_BYTES) != 0) {
      const digits = load<u64>(at, 6) ^ 0x3030303030303030;
      storeValue(access.bytes, row, parseDigitWord(digits << (64 - (u64(length) << 3))), isMissing);
    }
  }
  return line;
}

/** Packs the needed outputs into one word of flags, so that the loop can test them without loads. */
function outputFlags(access: AccessLine): u32 {
  const keepsMore = (access.ident | access.user) != 0;
  return (
    (keepsMore ? KEEPS_FIELDS : access.client != 0 ? KEEPS_FIRST : 0) |
    (access.time != 0 ? KEEPS_TIME : 0) |
    (access.request != 0 ? KEEPS_REQUEST : 0) |
    (access.status != 0 ? KEEPS_STATUS : 0) |
    (access.bytes != 0 ? KEEPS_BYTES : 0)
  );
}

@inline
function storeValue(out: usize, row: usize, value: u64, isNull: u32): void {
  store<u64>(changetype<Vector>(out).values + row, value);
  store<u8>(changetype<Vector>(out).nulls + (row >> 3), u8(isNull));
}

/** Stores a string, or NULL for a lone `-`. */
@inline
function storeText(out: usize, row: usize, start: usize, end: usize): void {
  storeValue(out, row, spanOf(start, u32(end - start)), u32(end - start == 1) & u32(load<u8>(start) == 0x2d));
}

/** Slow path: runs the separate operations on one line. */
export function takeAccessLineSlow(line: usize, row: u32, access: AccessLine, isAfterHost: bool): u32 {
  return (
    (access.mayHaveHost != 0
      ? takeHeadSlow(line, row, access, isAfterHost)
      : takeDelimitedSlow(line, SPACE, OPEN_BRACKET, FIELDS, changetype<usize>(access), row)) +
    takeClfTimeSlow(line, AFTER_TIME & 0xffff, 2, access.time, row) +
    takeQuotedSlow(line, SPACE, 1, 0, access.request, row) +
    takeIntegerSlow(line, SPACE, 0, access.status, row) +
    takeIntegerSlow(line, SPACE, 1, access.bytes, row)
  );
}
