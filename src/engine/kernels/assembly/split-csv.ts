/**
 * Splits CSV text into records whose quoted values may contain line breaks. A line with an odd number of quotes is
 * tried as the start of a multiline record with an expected number of columns. If that fails, the line stands
 * alone.
 */

import { findNewline, LineSplit, splitLines, storeLine } from "./lines";

/** Maximum size of a multiline record. */
const MAX_RECORD_BYTES: usize = 64 * 1024;
/**
 * Cap on the budget for failed attempts, in bytes. Each line adds four times its length to the budget. Without it, a
 * file with an unclosed quote on every line would scan MAX_RECORD_BYTES per line.
 */
const MAX_LOOKAHEAD_BYTES: u32 = 4 * 1024 * 1024;

const NONE: usize = 0;
const MORE_TEXT: usize = 1;
const QUOTES = memory.data<u8>([0x22]);

/** Like `splitLines`, but counts continuation lines as `skipped`. Writes {u32 0, u32 lines} per record to `records`. */
export function splitCsv(
  split: LineSplit,
  lines: usize,
  records: usize,
  maxLines: u32,
  batchBytes: u32,
  delimiter: u32,
  fewest: u32,
  columns: u32,
): u32 {
  const found = splitLines(split, lines, maxLines, batchBytes);
  const textEnd = split.textEnd;
  let rows: u32 = 0;
  let joined: u32 = 0;
  // Lines that start before this address belong to the previous record.
  let consumedTo: usize = 0;
  for (let row: u32 = 0; row < found; row++) {
    const line = load<u64>(lines + (usize(row) << 3));
    const start = usize(u32(line));
    const end = usize(line >> 32);
    if (start < consumedTo) {
      joined++;
      addLine(records, rows - 1);
      continue;
    }
    store<u64>(records + (usize(rows) << 3), u64(1) << 32);
    const out = lines + (usize(rows) << 3);
    store<u64>(out, line);
    const budget = min(split.lookaheadBudget + (u32(end - start) << 2), MAX_LOOKAHEAD_BYTES);
    if (budget >= u32(MAX_RECORD_BYTES) && hasOddQuotes(start, end)) {
      const limit = min(start + MAX_RECORD_BYTES, textEnd);
      const recordEnd = endOfRecord(start, limit, delimiter, fewest, columns, limit == textEnd, split.isLastText != 0);
      if (recordEnd == MORE_TEXT) {
        split.lineStart = start;
        split.searchFrom = start;
        split.skipped = joined;
        return rows;
      }
      if (recordEnd == NONE) {
        split.lookaheadBudget = budget - u32(limit - start);
        rows++;
        continue;
      }
      storeLine(out, start, recordEnd);
      consumedTo = min(recordEnd + 1, textEnd);
    }
    split.lookaheadBudget = budget;
    rows++;
  }
  while (split.lineStart < consumedTo) {
    split.lineStart = min(findNewline(split.lineStart, textEnd) + 1, textEnd);
    split.searchFrom = split.lineStart;
    joined++;
    addLine(records, rows - 1);
  }
  split.skipped = joined;
  return rows;
}

@inline
function addLine(records: usize, row: u32): void {
  const record = records + (usize(row) << 3);
  store<u32>(record, load<u32>(record, 4) + 1, 4);
}

function hasOddQuotes(start: usize, end: usize): bool {
  const quote = v128.load_splat<u8>(QUOTES);
  let count: u32 = 0;
  let at = start;
  while (at + 16 <= end) {
    count += popcnt(i8x16.bitmask(i8x16.eq(v128.load(at), quote)));
    at += 16;
  }
  const within: u32 = (1 << u32(end - at)) - 1;
  return ((count + popcnt(i8x16.bitmask(i8x16.eq(v128.load(at), quote)) & within)) & 1) != 0;
}

/** Returns the length of the record at `start` without its newline, or 0 if no such record starts there. */
export function csvRecordLength(start: usize, end: usize, delimiter: u32, fewest: u32, columns: u32, isLastText: bool): u32 {
  const recordEnd = endOfRecord(start, end, delimiter, fewest, columns, isLastText, isLastText);
  return recordEnd == NONE ? 0 : u32(recordEnd - start);
}

/**
 * Returns the address of the newline or end of input that terminates a record of `fewest` to `columns` values. Returns NONE
 * if there is no such record, or MORE_TEXT if more input is needed to decide.
 */
function endOfRecord(
  start: usize,
  limit: usize,
  delimiter: u32,
  fewest: u32,
  columns: u32,
  isTextEnd: bool,
  isLastText: bool,
): usize {
  const unknown = isTextEnd && !isLastText ? MORE_TEXT : NONE;
  let at = start;
  for (let column: u32 = 0; column < columns; column++) {
    if (column > 0) {
      const hasDelimiter = at < limit && load<u8>(at) == u8(delimiter);
      if (!hasDelimiter && column >= fewest) break;
      if (!hasDelimiter) return at >= limit ? unknown : NONE;
      at++;
    }
    if (at < limit && load<u8>(at) == 0x22) {
      at++;
      while (at < limit && (load<u8>(at) != 0x22 || (at + 1 < limit && load<u8>(at, 1) == 0x22))) {
        at += load<u8>(at) == 0x22 ? 2 : 1;
      }
      // A quote at the end of the buffer may be the first half of `""`.
      if (at >= limit || (at + 1 == limit && unknown == MORE_TEXT)) return unknown;
      at++;
    } else {
      while (at < limit && load<u8>(at) != u8(delimiter) && load<u8>(at) != 0x0a) at++;
    }
  }
  if (at < limit && load<u8>(at) == 0x0d) at++;
  if (at >= limit) return isTextEnd && isLastText ? limit : unknown;
  return load<u8>(at) == 0x0a ? at : NONE;
}
