/** Extracts URL paths and query parameters, and decodes percent-encoding. Input must be valid UTF-8. */

import { AMPERSAND, EQUALS, HASH, hexValue, PERCENT, PLUS, QUESTION, SPACE } from "./ascii";
import { copyBytes, equalBytes } from "./bytes";
import { authorityStart, isTerminator } from "./urls";
import { isIllFormed } from "./utf8";
import { i64At, isNull, setI64, setNull, setSpan, spanAddress, spanLength, spanOf, Vector } from "./vector";

const ROOT = memory.data<u8>([0x2f]);

/** Sentinel outside the range of a byte. */
const NONE: u32 = 0x100;

/** Decodes an escape such as `%41` at `at`. Returns NONE if there is none. */
@inline
function encodedAt(at: usize, end: usize): u32 {
  if (at + 3 > end || load<u8>(at) != PERCENT) return NONE;
  const high = hexValue(load<u8>(at, 1));
  const low = hexValue(load<u8>(at, 2));
  return (high | low) >= 16 ? NONE : (high << 4) | low;
}

/** Returns the address after the run of escapes that starts at `at`. */
function endOfRun(at: usize, end: usize): usize {
  while (encodedAt(at, end) != NONE) at += 3;
  return at;
}

/**
 * Decodes a run of escapes to `target`. Returns the address after the output, or 0 if the output is not valid UTF-8.
 */
function decodeRun(from: usize, end: usize, target: usize): usize {
  let top = target;
  for (let at = from; at < end; at += 3) store<u8>(top++, encodedAt(at, end));
  return isIllFormed(target, top) ? 0 : top;
}

/** Decodes percent escapes, except for runs that are not valid UTF-8. `target` must be as large as the input. */
export function decodeUrls(text: Vector, target: usize, out: Vector, rows: u32): void {
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(text, row);
    const span = missing != 0 ? 0 : u64(i64At(text, row));
    const end = spanAddress(span) + spanLength(span);
    const start = top;
    for (let at = spanAddress(span); at < end; ) {
      const next = endOfRun(at, end);
      if (next == at) {
        store<u8>(top, load<u8>(at));
        top++;
        at++;
        continue;
      }
      const decoded = decodeRun(at, next, top);
      if (decoded == 0) copyBytes(top, at, u32(next - at));
      top = decoded != 0 ? decoded : top + (next - at);
      at = next;
    }
    setSpan(out, row, start, top, missing);
  }
}

/**
 * Decodes a form-encoded name or value, in which `+` is a space. Percent escapes are decoded only if all of them are
 * valid. Returns the address after the output.
 */
function decodeForm(from: usize, end: usize, target: usize): usize {
  let top = target;
  let at = from;
  while (at < end) {
    const byte = u32(load<u8>(at));
    if (byte == PERCENT) {
      const next = endOfRun(at, end);
      const decoded = next == at ? 0 : decodeRun(at, next, top);
      if (decoded == 0) break;
      top = decoded;
      at = next;
      continue;
    }
    store<u8>(top, byte == PLUS ? SPACE : byte);
    top++;
    at++;
  }
  if (at == end) return top;
  top = target;
  for (at = from; at < end; at++, top++) {
    const byte = u32(load<u8>(at));
    store<u8>(top, byte == PLUS ? SPACE : byte);
  }
  return top;
}

/** Returns the start of the path. */
function pathOf(start: usize, end: usize): usize {
  let at = authorityStart(start, end);
  if (at != start) while (at < end && !isTerminator(load<u8>(at), true)) at++;
  return at;
}

/** Extracts the path without the query. A URL with only a host yields `/`. */
export function urlPaths(url: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(url, row);
    const span = missing != 0 ? 0 : u64(i64At(url, row));
    const end = spanAddress(span) + spanLength(span);
    const path = pathOf(spanAddress(span), end);
    let pathEnd = path;
    while (pathEnd < end && !isTerminator(load<u8>(pathEnd), false)) pathEnd++;
    const isRoot = pathEnd == path && authorityStart(spanAddress(span), end) != spanAddress(span);
    setI64(out, row, isRoot ? spanOf(ROOT, 1) : spanOf(path, u32(pathEnd - path)));
    setNull(out, row, missing);
  }
}

/**
 * Extracts and decodes the first query parameter with the given name. The result is empty if the parameter has no
 * value, and NULL if it is absent. `target` must be as large as the input.
 */
export function urlParameters(
  url: Vector,
  name: usize,
  nameLength: u32,
  target: usize,
  out: Vector,
  rows: u32,
): void {
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    const span = isNull(url, row) != 0 ? 0 : u64(i64At(url, row));
    const urlEnd = spanAddress(span) + spanLength(span);
    let at = pathOf(spanAddress(span), urlEnd);
    while (at < urlEnd && !isTerminator(load<u8>(at), false)) at++;
    let end = at;
    if (at < urlEnd && load<u8>(at) == QUESTION) {
      at++;
      end = at;
      while (end < urlEnd && load<u8>(end) != HASH) end++;
    }
    const start = top;
    let missing: u32 = 1;
    while (at < end) {
      let equals = at;
      while (equals < end && load<u8>(equals) != EQUALS && load<u8>(equals) != AMPERSAND) equals++;
      let next = equals;
      while (next < end && load<u8>(next) != AMPERSAND) next++;
      if (next > at) {
        const nameEnd = decodeForm(at, equals, top);
        if (nameEnd - top == usize(nameLength) && equalBytes(top, name, nameLength)) {
          if (equals < next) top = decodeForm(equals + 1, next, top);
          missing = 0;
          break;
        }
      }
      at = next + 1;
    }
    setSpan(out, row, start, top, missing);
  }
}
