/**
 * Extracts hosts and routes from URLs. A route is a path in which numbers, UUIDs and other IDs are replaced with `:id`.
 */

import { beforeDigits, DOT, HASH, isDigit, isHex, isLetter, QUESTION, SLASH } from "./ascii";
import { copyBytes, copyRun, findEither, lanesOf, within } from "./bytes";
import { i64At, isNull, setI64, setNull, setSpan, spanAddress, spanLength, spanOf, Vector } from "./vector";

/** `:id` as a little-endian word. */
const ID: u32 = 0x64693a;
const MAX_EXTENSION_BYTES: usize = 6;
const MIN_DIGEST_BYTES: usize = 8;
const MIN_TOKEN_BYTES: usize = 20;
const UUID_LENGTH: usize = 36;

/** Returns the address after `scheme://` or `//`, or `start` if there is neither. */
export function authorityStart(start: usize, end: usize): usize {
  let at = start;
  if (at < end && isLetter(load<u8>(at))) {
    while (at < end) {
      const byte = u32(load<u8>(at));
      if (!isLetter(byte) && !isDigit(byte) && byte != 0x2b && byte != DOT && byte != 0x2d) break;
      at++;
    }
    if (at >= end || load<u8>(at) != 0x3a) return start;
    at++;
  }
  return at + 2 <= end && load<u8>(at) == SLASH && load<u8>(at, 1) == SLASH ? at + 2 : start;
}

/** Returns the start of a file extension such as `.json`, or `end` if there is none. */
function extensionStart(start: usize, end: usize): usize {
  for (let at = end; at > start && end - at < MAX_EXTENSION_BYTES; ) {
    at--;
    const byte = u32(load<u8>(at));
    if (byte == DOT) return end - at > 1 && isLetter(load<u8>(at, 1)) ? at : end;
    if (!isLetter(byte) && !isDigit(byte) && byte != 0x5f) return end;
  }
  return end;
}

function isUuid(start: usize, end: usize): bool {
  if (end - start != UUID_LENGTH) return false;
  for (let index: usize = 0; index < UUID_LENGTH; index++) {
    const byte = u32(load<u8>(start + index));
    const isDash = index == 8 || index == 13 || index == 18 || index == 23;
    if (isDash ? byte != 0x2d : !isHex(byte)) return false;
  }
  return true;
}

function isId(start: usize, end: usize): bool {
  let digits: usize = 0;
  let hexes: usize = 0;
  for (let at = start; at < end; at++) {
    const byte = u32(load<u8>(at));
    if (!isDigit(byte) && !isLetter(byte)) return isUuid(start, end);
    digits += usize(isDigit(byte));
    hexes += usize(isHex(byte));
  }
  const length = end - start;
  if (digits == 0) return false;
  return digits == length || (hexes == length && length >= MIN_DIGEST_BYTES) || length >= MIN_TOKEN_BYTES;
}

/** `http://` and `https://` as little-endian words. */
const HTTP: u64 = 0x2f2f3a70747468;
const HTTPS: u64 = 0x2f2f3a7370747468;

/**
 * Fast path: returns the span of a host that is already normalized, as in `https://shop.example/`, or 0 for any other
 * URL.
 */
@inline
function plainHost(url: usize, urlEnd: usize): u64 {
  const word = load<u64>(url);
  const start = url + 7 + usize(word == HTTPS);
  if ((word != HTTPS && (word << 8) >> 8 != HTTP) || start >= urlEnd) return 0;
  const plain = u64(hostBits(v128.load(start)) | (hostBits(v128.load(start, 16)) << 16));
  const end = min(start + usize(ctz(~plain)), urlEnd);
  return end > start && (end == urlEnd || load<u8>(end) == SLASH) ? spanOf(start, u32(end - start)) : 0;
}

/** Returns a bitmask of the lowercase letters, digits, `-` and `.`. */
@inline
function hostBits(bytes: v128): u32 {
  return u32(i8x16.bitmask(v128.or(within(bytes, 0x61, 26), v128.or(within(bytes, 0x30, 10), within(bytes, 0x2d, 2)))));
}

/** Whether a text is like `cdn.example.com:443` or `[2001:db8::1]:443`. See functions/scalar/urls.ts. */
function isHostAndPort(start: usize, end: usize): bool {
  const port = beforeDigits(start, end);
  if (port == end || end - port > 5 || port < start + 2 || load<u8>(port - 1) != 0x3a) return false;
  const isBracketed = load<u8>(start) == 0x5b && load<u8>(port - 2) == 0x5d;
  let isNumber = !isBracketed;
  for (let at = start + usize(isBracketed); at < port - 1 - usize(isBracketed); at++) {
    const byte = u32(load<u8>(at));
    if (isDigit(byte)) continue;
    if (!isLetter(byte) && byte != DOT && byte != 0x2d && byte != 0x5f && !(isBracketed && byte == 0x3a)) return false; // - _ :
    isNumber = false;
  }
  return !isNumber;
}

/**
 * Extracts lowercase hosts without user or port, or NULL if there is no host. `target` must be as large as the input.
 * Lists rows with non-ASCII hosts in `fallback`, and returns their count.
 */
export function urlHosts(url: Vector, target: usize, out: Vector, fallback: usize, rows: u32): u32 {
  let top = target;
  let fallbackCount: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(url, row);
    const span = missing != 0 ? 0 : u64(i64At(url, row));
    const urlEnd = spanAddress(span) + spanLength(span);
    const plainSpan = plainHost(spanAddress(span), urlEnd);
    if (plainSpan != 0 || missing != 0) {
      setI64(out, row, plainSpan);
      setNull(out, row, missing);
      continue;
    }
    let start = authorityStart(spanAddress(span), urlEnd);
    let end = start;
    if (start != spanAddress(span)) while (end < urlEnd && !isTerminator(load<u8>(end), true)) end++;
    else if (isHostAndPort(start, urlEnd)) end = urlEnd;
    for (let at = end; at > start; at--) {
      if (load<u8>(at - 1) != 0x40) continue;
      start = at;
      break;
    }
    const host = top;
    const last: u32 = start < end && load<u8>(start) == 0x5b ? 0x5d : 0x3a;
    let isAscii = true;
    let at = start;
    for (; at < end; at++) {
      const byte = u32(load<u8>(at));
      if (byte == last) break;
      isAscii = isAscii && byte < 0x80;
      store<u8>(top, byte - 0x41 < 26 ? byte | 0x20 : byte);
      top++;
    }
    if (last == 0x5d) {
      // An IPv6 address keeps its brackets. Without a closing bracket, the host is invalid.
      if (at < end) store<u8>(top, 0x5d);
      top = at < end ? top + 1 : host;
    }
    if (!isAscii) {
      store<u32>(fallback + (usize(fallbackCount) << 2), row);
      fallbackCount++;
    }
    setSpan(out, row, host, top, u32(top == host));
  }
  return fallbackCount;
}

/**
 * Fast path for paths shorter than 64 bytes. Returns the route's span, or 0 for other URLs. A path without IDs, such as
 * `/shoes/red-42`, is not copied; others are written to `top`. The only candidates for IDs are UUIDs, and segments in
 * which a digit follows any leading letters.
 */
@inline
function shortRoute(url: usize, length: u32, top: usize): u64 {
  if (length == 0 || load<u8>(url) != SLASH || load<u8>(url, 1) == SLASH) return 0;
  let ends: u64 = length < 64 ? (<u64>1) << length : 0;
  let slashes: u64 = 0;
  let letters: u64 = 0;
  let digits: u64 = 0;
  let dashes: u64 = 0;
  for (let at: u32 = 0; at < 64; at += 16) {
    const bytes = v128.load(url + at);
    ends |= u64(lanesOf(bytes, QUESTION) | lanesOf(bytes, HASH)) << at;
    slashes |= u64(lanesOf(bytes, SLASH)) << at;
    dashes |= u64(lanesOf(bytes, 0x2d)) << at;
    letters |= u64(i8x16.bitmask(within(v128.or(bytes, i8x16.splat(0x20)), 0x61, 26))) << at;
    digits |= u64(i8x16.bitmask(within(bytes, 0x30, 10))) << at;
  }
  if (ends == 0) return 0;
  const end = url + usize(ctz(ends));
  const starts = slashes << 1;
  // The carry propagates through each segment's leading letters, and stops at the next byte.
  const numbered = (letters + starts) & digits;
  const uuids = starts & (letters | digits) & (dashes >> 8) & (dashes >> 13) & (dashes >> 18);
  let candidates = (numbered | uuids) & (ends - 1) & ~ends;
  let from = url;
  let to = top;
  while (candidates != 0) {
    const index = ctz(candidates);
    const first = index - clz(starts << (63 - index));
    const segmentEnd = index + ctz((slashes | ends) >> index);
    candidates &= ~(<u64>0) << segmentEnd;
    const part = url + usize(first);
    const isNumber = first + ctz(~(digits >> first)) >= segmentEnd;
    const extension = isNumber ? url + usize(segmentEnd) : extensionStart(part, url + usize(segmentEnd));
    if (!isNumber && !isId(part, extension)) continue;
    copyRun(to, from, u32(part - from));
    store<u32>(to + part - from, ID);
    to += part - from + 3;
    from = extension;
  }
  if (to == top) return spanOf(url, u32(end - url));
  copyRun(to, from, u32(end - from));
  return spanOf(top, u32(to - top + end - from));
}

/** Computes routes. The input must be valid UTF-8, and `target` must hold three times its size plus 16 bytes. */
export function urlRoutes(url: Vector, target: usize, out: Vector, rows: u32): void {
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(url, row);
    const span = missing != 0 ? 0 : u64(i64At(url, row));
    const urlEnd = spanAddress(span) + spanLength(span);
    const path = shortRoute(spanAddress(span), spanLength(span), top);
    if (path != 0) {
      if (spanAddress(path) == top) top += spanLength(path);
      setI64(out, row, path);
      setNull(out, row, 0);
      continue;
    }
    const route = top;
    let at = authorityStart(spanAddress(span), urlEnd);
    const isAbsolute = at != spanAddress(span);
    while (isAbsolute && at < urlEnd && !isTerminator(load<u8>(at), true)) at++;
    const end = findEither(at, urlEnd, QUESTION, HASH);
    if (isAbsolute && at == end) {
      store<u8>(top, SLASH);
      top++;
    }
    while (at < end) {
      const next = findEither(at, end, SLASH, SLASH);
      const extension = extensionStart(at, next);
      if (isId(at, extension)) {
        store<u32>(top, ID);
        top += 3;
        at = extension;
      }
      // Include the trailing slash.
      const copied = u32(next - at) + u32(next < end);
      copyBytes(top, at, copied);
      top += copied;
      at = next + 1;
    }
    setSpan(out, row, route, top, missing);
  }
}

@inline
export function isTerminator(byte: u32, inAuthority: bool): bool {
  return byte == QUESTION || byte == HASH || (inAuthority && byte == SLASH);
}
