/**
 * Keeps only the lines or records that contain a needle. The whole buffer is searched at once, and lines without a match
 * are counted but never split.
 */

import { NEWLINE } from "./ascii";
import { lanesOf } from "./bytes";
import { findNewline, LineSplit, storeLine } from "./lines";
import { findNeedles, NeedleSet } from "./needles";

/** Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration. */
const NEWLINES = memory.data<u8>([0x0a]);
/** Number of 64-byte blocks after which the 8-bit newline counters could overflow. */
const COUNTED_BLOCKS: usize = 63;

/**
 * Like `splitLines`, but emits only lines that contain a needle, and sets `skipped` to the number of others. Stops
 * after about `batchBytes` of matching lines. If both counts are 0, there was no complete line.
 */
export function prefilterLines(split: LineSplit, lines: usize, maxLines: u32, batchBytes: u32, needles: NeedleSet): u32 {
  const limit = endOfLines(split);
  const from = split.lineStart;
  let rows: u32 = 0;
  let taken: usize = 0;
  let at = from;
  while (at < limit && rows < maxLines && taken < batchBytes) {
    const match = findNeedles(at, limit, needles);
    if (match == 0) {
      at = limit;
      break;
    }
    const start = startOfLine(at, match);
    const end = findNewline(match, limit);
    storeLine(lines + (usize(rows++) << 3), start, end);
    taken += end - start;
    at = end < limit ? end + 1 : limit;
  }
  split.mayHaveNuls = 1;
  split.lineStart = at;
  split.searchFrom = max(at, split.searchFrom);
  split.skipped = countNewlines(from, at) + u32(at > from && load<u8>(at - 1) != u8(NEWLINE)) - rows;
  return rows;
}

/**
 * Removes the records that contain no needle from the output of `splitRecords` or `splitCsv`, and adds them to `skipped`.
 * Returns the number that remain.
 */
export function prefilterRecords(split: LineSplit, lines: usize, records: usize, rows: u32, needles: NeedleSet): u32 {
  let kept: usize = 0;
  let match: usize = 0;
  for (let row: usize = 0; row < usize(rows); row++) {
    const line = load<u64>(lines + (row << 3));
    const record = load<u64>(records + (row << 3));
    const start = usize(u32(line));
    if (match < start) match = findNeedles(start, split.lineStart, needles);
    if (match == 0) break;
    if (match >= max(usize(line >> 32), usize(u32(record)))) continue;
    store<u64>(lines + (kept << 3), line);
    store<u64>(records + (kept << 3), record);
    kept++;
  }
  split.skipped += rows - u32(kept);
  return u32(kept);
}

/** Returns the address after the last complete line that starts within the range. */
function endOfLines(split: LineSplit): usize {
  const textEnd = split.textEnd;
  let before = textEnd;
  if (split.rangeEnd <= textEnd) {
    before = max(split.rangeEnd - 1, split.searchFrom);
    const newline = findNewline(before, textEnd);
    if (newline < textEnd) return newline + 1;
  }
  if (split.isLastText != 0) return textEnd;
  const last = lastNewline(split.searchFrom, before);
  return last == 0 ? split.lineStart : last + 1;
}

export function countNewlines(from: usize, end: usize): u32 {
  const newline = v128.load_splat<u8>(NEWLINES);
  let count: u32 = 0;
  let at = from;
  while (end - at >= 64) {
    const stop = at + min((end - at) >> 6, COUNTED_BLOCKS) * 64;
    let counts = i8x16.splat(0);
    for (; at < stop; at += 64) {
      const low = i8x16.add(i8x16.eq(v128.load(at), newline), i8x16.eq(v128.load(at, 16), newline));
      const high = i8x16.add(i8x16.eq(v128.load(at, 32), newline), i8x16.eq(v128.load(at, 48), newline));
      counts = i8x16.sub(counts, i8x16.add(low, high));
    }
    count += sumOfBytes(counts);
  }
  for (; at < end; at++) count += u32(load<u8>(at) == u8(NEWLINE));
  return count;
}

@inline
function sumOfBytes(bytes: v128): u32 {
  const sums = i32x4.extadd_pairwise_i16x8_u(i16x8.extadd_pairwise_i8x16_u(bytes));
  return u32(
    i32x4.extract_lane(sums, 0) +
      i32x4.extract_lane(sums, 1) +
      i32x4.extract_lane(sums, 2) +
      i32x4.extract_lane(sums, 3),
  );
}

/** Returns the start of the line that contains `match`, searching back no further than `floor`. */
export function startOfLine(floor: usize, match: usize): usize {
  const last = lastNewline(floor, match);
  return last == 0 ? floor : last + 1;
}

/** Returns the address of the last newline in [from, end), or 0. */
function lastNewline(from: usize, end: usize): usize {
  let at = end;
  while (at >= from + 16) {
    at -= 16;
    const hits = lanesOf(v128.load(at), NEWLINE);
    if (hits != 0) return at + 31 - usize(clz(hits));
  }
  while (at > from) {
    at--;
    if (load<u8>(at) == u8(NEWLINE)) return at;
  }
  return 0;
}
