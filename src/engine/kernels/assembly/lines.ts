/** Splits text into lines. This is the only pass that reads every byte. */

import { bitsOfBlock, findByte, withoutReturn } from "./bytes";
import { setI64, setNull, Vector } from "./vector";

const BLOCK_BYTES: usize = 64;
/** The lines of this much text are completed while it is still in the L1 cache. */
const WINDOW_BYTES: usize = 16 * 1024;
/** Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration. */
const NEWLINE = memory.data<u8>([0x0a]);

/** State of a split. The host resumes it until `lineStart` reaches `rangeEnd` or the text runs out. @shared LINE_SPLIT */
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
  /** Stays 0 only while no emitted line has a NUL byte. A line may be searched over several calls, so only the host clears it. */
  mayHaveNuls: u32;
  /** If the host sets it to the first two bytes of a line, it is cleared unless all emitted lines start with them. */
  commonStart: u32;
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
  const blocksEnd = min(stop, textEnd);
  let out = lines;
  let start = split.lineStart;
  while (split.searchFrom + BLOCK_BYTES < blocksEnd && out + BLOCK_BYTES * 8 <= limit) {
    const first = out;
    out = findNewlines(split, min(split.searchFrom + WINDOW_BYTES, blocksEnd), first, limit);
    if (out > first) start = completeLines(first, out, start);
    if (split.commonStart != 0) compareStarts(split, first, out);
  }
  if (out == limit) {
    split.lineStart = start;
    split.searchFrom = start;
    return maxLines;
  }
  let at = split.searchFrom;
  while (at < textEnd) {
    const nuls = bitsOfBlock(at, i8x16.splat(0));
    if (nuls != 0 && at + usize(ctz(nuls)) < textEnd) split.mayHaveNuls = 1;
    let hits = bitsOfBlock(at, newline);
    while (hits != 0) {
      const newlineAt = at + usize(ctz(hits));
      if (newlineAt >= textEnd) break;
      hits &= hits - 1;
      storeLine(out, start, newlineAt);
      if (load<u16>(start) != split.commonStart) split.commonStart = 0;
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
    split.commonStart = 0;
    out += 8;
    start = textEnd;
  }
  split.lineStart = start;
  split.searchFrom = textEnd;
  return u32(out - lines) >> 3;
}

/** Reading the lines in the entries [first, end) later would miss the L1 cache. */
@inline
function compareStarts(split: LineSplit, first: usize, end: usize): void {
  const common = split.commonStart;
  let differences: u32 = 0;
  for (let line = first; line < end; line += 8) differences |= load<u16>(load<u32>(line)) ^ common;
  if (differences != 0) split.commonStart = 0;
}

/** Turns the newline addresses in the entries [first, end) into lines from `lineStart` on. Returns the start of the next line. */
@inline
function completeLines(first: usize, end: usize, lineStart: usize): usize {
  let start = usize(load<u32>(first, 4)) + 1;
  storeLine(first, lineStart, start - 1);
  for (let line = first + 8; line < end; line += 8) {
    // This is safe for an empty line: the byte before it is a newline, not a carriage return.
    const newlineAt = usize(load<u32>(line, 4));
    store<u32>(line, start);
    store<u32>(line, newlineAt - usize(load<u8>(newlineAt - 1) == 0x0d), 4);
    start = newlineAt + 1;
  }
  return start;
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
  let lowest = newline;
  while (at + BLOCK_BYTES < stop && out + BLOCK_BYTES * 8 <= limit) {
    const wholeBlocks = (stop - at - 1) & ~(BLOCK_BYTES - 1);
    // The inner loop writes at most one newline per block.
    const blocksEnd = at + min(wholeBlocks, (limit - out - BLOCK_BYTES * 8 + 8) << 3);
    let extraHits: u64 = 0;
    while (at < blocksEnd) {
      const first = v128.load(at);
      const second = v128.load(at, 16);
      const third = v128.load(at, 32);
      const fourth = v128.load(at, 48);
      lowest = i8x16.min_u(lowest, i8x16.min_u(i8x16.min_u(first, second), i8x16.min_u(third, fourth)));
      const hits = matchesIn(first, second, newline) | (matchesIn(third, fourth, newline) << 32);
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
  if (!i8x16.all_true(lowest)) split.mayHaveNuls = 1;
  return out;
}

@inline
function matchesIn(low: v128, high: v128, byte: v128): u64 {
  return u64(u32(i8x16.bitmask(i8x16.eq(low, byte))) | (u32(i8x16.bitmask(i8x16.eq(high, byte))) << 16));
}

@inline
export function storeLine(out: usize, start: usize, end: usize): void {
  store<u64>(out, u64(start) | (u64(withoutReturn(start, end)) << 32));
}

/** Returns the address of the first newline in [from, end), or `end`. */
export function findNewline(from: usize, end: usize): usize {
  return findByte(from, end, 0x0a);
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
