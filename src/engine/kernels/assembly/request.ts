/** Splits HTTP request lines into `METHOD URL PROTOCOL`, and URLs into path and query. */

import { QUESTION, SPACE } from "./ascii";
import { afterLast, findByte } from "./bytes";
import { i64At, isNull, setI64, setNull, setText, spanAddress, spanLength, spanOf, Vector } from "./vector";

/** `HTTP/` as a little-endian word. */
const HTTP_PREFIX: u64 = 0x2f50545448;
const FIVE_BYTES: u64 = 0xffffffffff;
/** `GET `, `POST ` and `HEAD ` as little-endian words. */
const GET_AND_SPACE: u64 = 0x20544547;
const POST_AND_SPACE: u64 = 0x2054534f50;
const HEAD_AND_SPACE: u64 = 0x2044414548;
const FOUR_BYTES: u64 = 0xffffffff;
/** Length of ` HTTP/1.1`. */
const PROTOCOL_BYTES: u32 = 9;
/** ` HTTP/` and `/0.0` as little-endian words. */
const SPACE_AND_HTTP: u64 = 0x2f5054544820;
const SIX_BYTES: u64 = 0xffffffffffff;
const VERSION_TEMPLATE: u32 = 0x302e302f;

/**
 * Splits request lines. The method consists of letters, `-` and `_`. The protocol follows the last space and starts
 * with `HTTP/`. The URL is everything in between. If the protocol is missing, a URL without spaces is still accepted.
 *
 * Parts that cannot be extracted are NULL. An output column of 0 is skipped. Returns the number of live, non-NULL
 * requests that did not have all three parts.
 */
export function splitRequests(
  request: Vector,
  live: usize,
  method: Vector,
  url: Vector,
  protocol: Vector,
  rows: u32,
): u32 {
  let malformed: u32 = 0;
  let row = splitRequestsFast(request, method, url, protocol, 0, rows);
  while (row < rows) {
    malformed += splitRequestSlow(request, live, method, url, protocol, row);
    row = splitRequestsFast(request, method, url, protocol, row + 1, rows);
  }
  return malformed;
}

/**
 * Fast path for requests with `GET`, `POST` or `HEAD`, a URL, and a protocol such as ` HTTP/1.1`. Starts at row `from`,
 * and returns the first row with another form, or `rows`. The loop makes no calls, so its variables stay in registers.
 */
export function splitRequestsFast(
  request: Vector,
  method: Vector,
  url: Vector,
  protocol: Vector,
  from: u32,
  rows: u32,
): u32 {
  const spans = request.values;
  const nulls = request.nulls;
  let row = from;
  for (; row < rows; row++) {
    const span = load<u64>(spans + (usize(row) << 3));
    const start = spanAddress(span);
    const end = start + spanLength(span);
    if (spanLength(span) <= 14 || load<u8>(nulls + usize(row)) != 0) break;
    const word = load<u64>(start);
    const isLonger = u32((word & FIVE_BYTES) == POST_AND_SPACE) | u32((word & FIVE_BYTES) == HEAD_AND_SPACE);
    if ((u32((word & FOUR_BYTES) == GET_AND_SPACE) | isLonger) == 0) break;
    const urlEnd = end - PROTOCOL_BYTES;
    // After the XOR, the digits are below 16 and the other bytes are 0.
    const version = (load<u32>(end - 4) ^ VERSION_TEMPLATE) & 0xf0fff0ff;
    if ((((load<u64>(urlEnd) ^ SPACE_AND_HTTP) & SIX_BYTES) | u64(version)) != 0) break;
    const methodEnd = start + 3 + isLonger;
    if (changetype<usize>(url) != 0) setText(url, row, methodEnd + 1, urlEnd);
    if (changetype<usize>(method) != 0) setText(method, row, start, methodEnd);
    if (changetype<usize>(protocol) != 0) setText(protocol, row, urlEnd + 1, end);
  }
  return row;
}

/**
 * Slow path of {@link splitRequests} for one row. It is a separate function to reduce register pressure in the loop.
 */
export function splitRequestSlow(
  request: Vector,
  live: usize,
  method: Vector,
  url: Vector,
  protocol: Vector,
  row: u32,
): u32 {
  const span = u64(i64At(request, row));
  const start = spanAddress(span);
  const end = start + spanLength(span);
  const missing = isNull(request, row);
  const methodEnd = missing != 0 ? start : endOfMethod(start, end);
  let urlStart = methodEnd + 1;
  let urlEnd = urlStart;
  let protocolStart = end;
  if (methodEnd > start) {
    const lastSpace = afterLast(urlStart, end, SPACE) - 1;
    if (lastSpace > urlStart && end - lastSpace > 6 && (load<u64>(lastSpace, 1) & FIVE_BYTES) == HTTP_PREFIX) {
      urlEnd = lastSpace;
      protocolStart = lastSpace + 1;
    } else if (lastSpace < urlStart) {
      urlEnd = end;
    }
  }
  const hasUrl = urlEnd > urlStart;
  setString(method, row, start, methodEnd, hasUrl);
  setString(url, row, urlStart, urlEnd, hasUrl);
  setString(protocol, row, protocolStart, end, hasUrl && protocolStart < end);
  return (1 - missing) & u32(load<u8>(live + row)) & u32(protocolStart == end);
}

@inline
function setString(column: Vector, row: u32, start: usize, end: usize, isPresent: bool): void {
  if (changetype<usize>(column) == 0) return;
  setI64(column, row, isPresent ? spanOf(start, u32(end - start)) : 0);
  setNull(column, row, u32(!isPresent));
}

/** Returns the address of the space after the method, or `start` if there is no method. */
function endOfMethod(start: usize, end: usize): usize {
  let at = start;
  while (at < end) {
    const byte = u32(load<u8>(at));
    if (byte == 0x20) return at;
    const letter = (byte | 0x20) - 0x61;
    if (letter > 25 && byte != 0x2d && byte != 0x5f) return start;
    at++;
  }
  return start;
}

/** Splits URLs at the first `?`. If there is none, the query is NULL. */
export function splitUrls(url: Vector, path: Vector, query: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(url, row);
    const span = missing != 0 ? 0 : u64(i64At(url, row));
    const start = spanAddress(span);
    const end = start + spanLength(span);
    const at = findByte(start, end, QUESTION);
    setString(path, row, start, at, missing == 0);
    setString(query, row, at + 1, end, at < end);
  }
}
