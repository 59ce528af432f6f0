/** Operations for fields that are quoted in only some lines. They follow the contract in tokenizer.ts. */

import { BACKSLASH, QUOTE } from "./ascii";
import { findByte, findEither } from "./bytes";
import { failLine } from "./tokens";
import { lowBytes, setToken, Vector } from "./vector";

const NOT_FOUND: usize = 0;

/**
 * Consumes a value and its `delimiter` byte. With `mayEnd`, the end of the line also ends the value. A quoted value
 * ends at a quote that is followed by the delimiter, and is stored without its quotes. Both backslash escapes and
 * doubled quotes are recognized.
 */
export function takeValue(lines: usize, rows: u32, delimiter: u32, mayEnd: u32, isOptional: u32, out: usize): u32 {
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    const start = usize(load<u32>(line));
    const end = usize(load<u32>(line, 4));
    const isQuoted = start < end && load<u8>(start) == QUOTE;
    let at = isQuoted ? closingQuote(start + 1, end, delimiter) : findByte(start, end, delimiter);
    if (at > end) at = end;
    const valueEnd = at + usize(isQuoted);
    if (start >= end || at == NOT_FOUND || (valueEnd == end && mayEnd == 0)) {
      failed += failLine(line, row, isOptional, out);
      continue;
    }
    store<u32>(line, u32(valueEnd + usize(valueEnd < end)));
    if (out != 0) setToken(changetype<Vector>(out), row, start + usize(isQuoted), at);
  }
  return failed;
}

function closingQuote(from: usize, end: usize, delimiter: u32): usize {
  let at = from;
  while (true) {
    at = findEither(at, end, QUOTE, BACKSLASH);
    if (at >= end) return NOT_FOUND;
    if (load<u8>(at) == BACKSLASH) at++;
    else if (at + 1 == end || load<u8>(at, 1) == u8(delimiter)) return at;
    else if (load<u8>(at, 1) == QUOTE) at++;
    at++;
  }
}

/** ` HTTP/` as a little-endian word. */
const PROTOCOL: u64 = 0x2f5054544820;

/**
 * Consumes an unquoted request line. It ends at the first delimiter (see `takeUntilText`) after the protocol, or at the
 * first delimiter if there is no protocol.
 */
export function takeBareRequest(
  lines: usize,
  rows: u32,
  delimiter: u64,
  length: u32,
  mayEnd: u32,
  isOptional: u32,
  out: usize,
): u32 {
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const line = lines + (row << 3);
    const start = usize(load<u32>(line));
    const end = usize(load<u32>(line, 4));
    if (start >= end) {
      failed += failLine(line, row, isOptional, out);
      continue;
    }
    const protocol = findText(start, end, PROTOCOL, 6);
    const at = findText(protocol == end ? start : protocol + 6, end, delimiter, length);
    if (at == end && mayEnd == 0) {
      failed += failLine(line, row, isOptional, out);
      continue;
    }
    store<u32>(line, u32(at == end ? end : at + length));
    if (out != 0) setToken(changetype<Vector>(out), row, start, at);
  }
  return failed;
}

/** Returns the address of a literal of 1 to 8 bytes, or `end` if it does not occur. */
function findText(from: usize, end: usize, text: u64, length: u32): usize {
  const mask = lowBytes(length);
  for (let at = from; at + length <= end; at++) if ((load<u64>(at) & mask) == text) return at;
  return end;
}
