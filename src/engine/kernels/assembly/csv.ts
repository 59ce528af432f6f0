/**
 * Parses delimiter-separated values (RFC 4180). A value may be enclosed in double quotes, where `""` is an escaped
 * quote.
 */

import { BARE, clearRow, ESCAPED, NULL_VALUE, RecordProgram, setSlot } from "./records";
import { beginList, endList, listValue } from "./token-list";
import { FAILED } from "./vector";

/** Flag combined with the delimiter: skip spaces that follow a delimiter. */
const SKIP_SPACES: u32 = 0x100;

/**
 * Parses each line into `fewest` to `columns` values. `slots` holds each column's slot, or NONE. A line fails if a quote is
 * unclosed or a closing quote is followed by text.
 */
export function takeCsv(
  lines: usize,
  rows: u32,
  delimiter: u32,
  fewest: u32,
  columns: u32,
  slots: usize,
  program: RecordProgram,
): u32 {
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    const start = load<u32>(line);
    clearRow(program, row);
    if (start == FAILED) continue;
    const end = load<u32>(line, 4);
    if (parseValues(start, end, delimiter, fewest, columns, slots, program, row, false)) {
      store<u32>(line, end);
    } else {
      store<u32>(line, FAILED);
      failed++;
    }
  }
  return failed;
}

/** Lists the values of one line, whatever their number. See token-list.ts. */
export function listCsvTokens(start: usize, end: usize, delimiter: u32, out: usize, capacity: u32): i32 {
  return endList(parseValues(start, end, delimiter, 1, u32.MAX_VALUE, 0, beginList(out, capacity), 0, true));
}

/** It is inlined, so that a scan does not test `isListing`. */
@inline
function parseValues(
  start: usize,
  end: usize,
  delimiter: u32,
  fewest: u32,
  columns: u32,
  slots: usize,
  program: RecordProgram,
  row: u32,
  isListing: bool,
): bool {
  const separator = i8x16.splat(i8(delimiter));
  let at = start;
  for (let column: u32 = 0; column < columns; column++) {
    const slot = isListing ? 0 : load<u32>(slots + (usize(column) << 2));
    if (at < end && load<u8>(at) == 0x22) {
      const value = at + 1;
      const close = endOfQuoted(value, end);
      if (close >= end) return false;
      setSlot(program, slot, row, hasEscapedQuote ? ESCAPED : BARE, value, close);
      at = close + 1;
    } else {
      const value = at;
      while (at < end) {
        const hits = i8x16.bitmask(i8x16.eq(v128.load(at), separator));
        if (hits != 0) {
          at += ctz(hits);
          break;
        }
        at += 16;
      }
      if (at > end) at = end;
      setSlot(program, slot, row, at == value ? NULL_VALUE : BARE, value, at);
    }
    if (isListing) listValue(at, at);
    if (at == end) return column + 1 >= fewest;
    if (load<u8>(at) != u8(delimiter)) return false;
    at++;
    if ((delimiter & SKIP_SPACES) != 0) while (at < end && load<u8>(at) == 0x20) at++;
  }
  return false;
}

/** Whether the last value scanned by {@link endOfQuoted} contains `""`. */
let hasEscapedQuote: bool = false;

function endOfQuoted(start: usize, end: usize): usize {
  let at = start;
  hasEscapedQuote = false;
  while (at < end) {
    if (load<u8>(at) != 0x22) {
      at++;
    } else if (at + 1 < end && load<u8>(at, 1) == 0x22) {
      hasEscapedQuote = true;
      at += 2;
    } else {
      return at;
    }
  }
  return end;
}
