/** Splits text into lines. This is the only pass that reads every byte. */

import { setI64, setNull, Vector } from "./vector";

const BLOCK_BYTES: usize = 64;
/** Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration. */
const NEWLINE = memory.data<u8>([0x0a]);

/** State of a split. The host resumes it until `lineStart` reaches `rangeEnd` or the text runs out. */
@unmanaged
export class LineSplit {
  /** First byte of the next line. */
  lineStart: usize;
  /** There is no newline between `lineStart` and this address, so a long line is searched only once. */
  searchFrom: usize;
  textEnd: usize;
  /** Lines that start at or after this address belong to another range. */
  rangeEnd: usize;
  /** 1 if the input ends at `textEnd`, so that any remaining text is a final line. */
  isLastText: u32;
  /** Number of lines that the prefilter rejected or that continue a record. */
  skipped: u32;
  /** Start of the incomplete last line of a deferred record. */
  lastLine: usize;
  /** Bytes that failed attempts to join CSV lines may still read. */
  lookaheadBudget: u32;
}

/**
 * Writes {u32 start, u32 end} of up to `maxLines` lines to `lines`, stopping after about `batchBytes` of text. `end`
 * excludes the newline and one preceding carriage return. Returns the number of lines.
 */
export function splitLines(split: LineSplit, lines: usize, maxLines: u32, batchBytes: u32): u32 {
  const newline = v128.load_splat<u8>(NEWLINE);
  const textEnd = split.textEnd;
  const batchEnd = split.lineStart + batchBytes;
  const stop = batchEnd < split.rangeEnd ? batchEnd : split.rangeEnd;
  const limit = lines + (usize(maxLines) << 3);
  let out = findNewlines(split, stop < textEnd ? stop : textEnd, lines, limit);
  let start = split.lineStart;
  if (out > lines) {
    const newlineAt = usize(load<u32>(lines, 4));
    storeLine(lines, start, newlineAt);
    start = newlineAt + 1;
  }
  for (let line = lines + 8; line < out; line += 8) {
    // This is safe for an empty line: the byte before it is a newline, not a carriage return.
    const newlineAt = usize(load<u32>(line, 4));
    const end = newlineAt - usize(load<u8>(newlineAt - 1) == 0x0d);
    store<u64>(line, u64(start) | (u64(end) << 32));
    start = newlineAt + 1;
  }
  if (out == limit) {
    split.lineStart = start;
    split.searchFrom = start;
    return maxLines;
  }
  let at = split.searchFrom;
  while (at < textEnd) {
    let hits = newlinesAt(at, newline);
    while (hits != 0) {
      const newlineAt = at + usize(ctz(hits));
      if (newlineAt >= textEnd) break;
      hits &= hits - 1;
      storeLine(out, start, newlineAt);
      out += 8;
      start = newlineAt + 1;
      if (out == limit || start >= stop) {
        split.lineStart = start;
        split.searchFrom = start;
        return u32(out - lines) >> 3;
      }
    }
    at += BLOCK_BYTES;
  }
  if (split.isLastText != 0 && start < textEnd) {
    storeLine(out, start, textEnd);
    out += 8;
    start = textEnd;
  }
  split.lineStart = start;
  split.searchFrom = textEnd;
  return u32(out - lines) >> 3;
}

/**
 * Stores newline addresses as line ends, while a whole block fits before `stop` and the output can hold a block's worth
 * of lines. Advances `searchFrom`, and returns the address after the last line entry.
 *
 * Most blocks contain zero or one newline, and a branch between those cases would be mispredicted on almost every line.
 * So the inner loop always stores an address, and advances only if there was a newline. A block with several newlines
 * exits the inner loop, which keeps its body straight-line.
 */
export function findNewlines(split: LineSplit, stop: usize, lines: usize, limit: usize): usize {
  const newline = v128.load_splat<u8>(NEWLINE);
  let at = split.searchFrom;
  let out = lines;
  while (at + BLOCK_BYTES < stop && out + BLOCK_BYTES * 8 <= limit) {
    const wholeBlocks = (stop - at - 1) & ~(BLOCK_BYTES - 1);
    // The inner loop writes at most one newline per block.
    const blocksEnd = at + min(wholeBlocks, (limit - out - BLOCK_BYTES * 8 + 8) << 3);
    let extraHits: u64 = 0;
    while (at < blocksEnd) {
      const hits = newlinesAt(at, newline);
      store<u32>(out, u32(at + usize(ctz(hits))), 4);
      out += usize(hits != 0) << 3;
      extraHits = hits & (hits - 1);
      at += BLOCK_BYTES;
      if (extraHits != 0) break;
    }
    while (extraHits != 0) {
      store<u32>(out, u32(at - BLOCK_BYTES + usize(ctz(extraHits))), 4);
      out += 8;
      extraHits &= extraHits - 1;
    }
  }
  split.searchFrom = at;
  return out;
}

/** Returns a bitmask of the newlines in the next 64 bytes. */
@inline
function newlinesAt(at: usize, newline: v128): u64 {
  const low =
    u32(i8x16.bitmask(i8x16.eq(v128.load(at), newline))) |
    (u32(i8x16.bitmask(i8x16.eq(v128.load(at, 16), newline))) << 16);
  const high =
    u32(i8x16.bitmask(i8x16.eq(v128.load(at, 32), newline))) |
    (u32(i8x16.bitmask(i8x16.eq(v128.load(at, 48), newline))) << 16);
  return u64(low) | (u64(high) << 32);
}

@inline
export function storeLine(out: usize, start: usize, end: usize): void {
  const withoutReturn = end - usize(u32(end > start) & u32(load<u8>(end - 1) == 0x0d));
  store<u64>(out, u64(start) | (u64(withoutReturn) << 32));
}

/** Returns the address of the first newline in [from, end), or `end`. */
export function findNewline(from: usize, end: usize): usize {
  const newline = i8x16.splat(0x0a);
  let at = from;
  while (at < end) {
    const hits = i8x16.bitmask(i8x16.eq(v128.load(at), newline));
    if (hits != 0) {
      const hit = at + ctz(hits);
      return hit < end ? hit : end;
    }
    at += 16;
  }
  return end;
}

/** Copies the lines' spans for the `_raw` field. Call it before the tokenizer advances the cursors. */
export function copyLines(lines: usize, rows: u32, values: usize): void {
  for (let row: u32 = 0; row < rows; row++) {
    const start = load<u32>(lines + (row << 3));
    const end = load<u32>(lines + (row << 3), 4);
    store<u64>(values + (row << 3), u64(start) | (u64(end - start) << 32));
  }
}

/**
 * Writes each line's position, where `origin` is the position of address 0. Call it before the tokenizer advances the
 * cursors.
 */
export function positionLines(lines: usize, rows: u32, origin: i64, out: Vector): void {
  for (let row: u32 = 0; row < rows; row++) {
    setI64(out, row, origin + i64(load<u32>(lines + (row << 3))));
    setNull(out, row, 0);
  }
}
