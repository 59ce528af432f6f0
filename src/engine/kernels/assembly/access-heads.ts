/**
 * Parses the part of an access log line before the timestamp. A server may log a virtual host before the client, or
 * X-Forwarded-For in place of it. The variants start alike, so all the words are needed to tell them apart:
 *
 *     192.0.2.7 - ada [                       client
 *     www.example.org:443 192.0.2.7 - ada [   host, client
 *     192.0.2.7 www.example.org - ada [       client, host
 *     203.0.113.9, 192.0.2.7 - ada [          list of clients, optionally after a host
 *
 * Trying each format in turn would confuse a two-word user name with a host. A line with any other prefix is not a row: a
 * wrong client address would go unnoticed, whereas an unparsed line is reported.
 */

import { afterDigits, COLON, COMMA, DASH, isDigit, isLetter, isWordByte, OPEN_BRACKET, SPACE } from "./ascii";
import { bitsOfBlock } from "./bytes";
import { findEnd } from "./delimited-fields";
import { FAILED, setNoToken, setNull, setToken, Vector } from "./vector";

/** Output columns. A field that is not needed has address 0. */
@unmanaged
export class AccessLine {
  client: usize;
  ident: usize;
  user: usize;
  /** Always 0. Pads the first three fields to the four outputs that the kernels in delimited-fields.ts accept. */
  fourthField: usize;
  time: usize;
  request: usize;
  status: usize;
  bytes: usize;
  host: usize;
  /** 0 if the first word is always the client, even when it looks like a host. */
  mayHaveHost: u32;
}

/** Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration. */
const SPLATS = memory.data<u8>([0x20, 0x3a]);

/**
 * Fast path for lines in [from, linesEnd) that start with `host client - user`, where the host starts with a letter.
 * Consumes the host of each line. Returns the address of the first line entry that has another form.
 */
export function takeHostsFast(lines: usize, from: usize, linesEnd: usize, access: AccessLine): usize {
  const space = v128.load_splat<u8>(SPLATS);
  const colon = v128.load_splat<u8>(SPLATS, 1);
  let line = from;
  for (; line < linesEnd; line += 8) {
    const start = usize(load<u32>(line));
    const end = usize(load<u32>(line, 4));
    if (start >= end) break;
    const hostEnds = bitsOfBlock(start, space);
    const clientEnds = hostEnds & (hostEnds - 1);
    const identEnds = clientEnds & (clientEnds - 1);
    if (identEnds == 0) break;
    const client = start + usize(ctz(hostEnds)) + 1;
    const ident = start + usize(ctz(clientEnds)) + 1;
    const user = start + usize(ctz(identEnds)) + 1;
    if (user >= end || user - ident != 2 || u32(load<u8>(ident)) != DASH || u32(load<u8>(user)) == OPEN_BRACKET) break;
    // A single byte cannot be an address, and may be a dash.
    if (ident - client < 3 || u32(load<u8>(ident - 2)) == COMMA) break;
    const colons = bitsOfBlock(start, colon) & (hostEnds ^ (hostEnds - 1));
    if ((colons & (colons - 1)) != 0) break;
    const hostEnd = colons == 0 ? client - 1 : start + usize(ctz(colons));
    if (!isLetter(load<u8>(start)) || !isWordByte(load<u8>(hostEnd - 1)) || afterDigits(hostEnd + 1, client - 1) < client - 1) break;
    if (access.host != 0) setToken(changetype<Vector>(access.host), u32(line - lines) >> 3, start, hostEnd);
    store<u32>(line, u32(client));
  }
  return line;
}

/** Parses only the part before the timestamp, and returns the number of lines that fail. */
export function takeAccessHeads(lines: usize, rows: u32, access: AccessLine): u32 {
  let failed: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    if (access.host != 0) setNoToken(changetype<Vector>(access.host), row);
    failed += takeHeadSlow(lines + (usize(row) << 3), row, access, false);
  }
  return failed;
}

/**
 * Parses everything before the timestamp of one line, in any form. `isAfterHost` is true if the host was already
 * consumed.
 */
export function takeHeadSlow(line: usize, row: u32, access: AccessLine, isAfterHost: bool): u32 {
  const start = load<u32>(line);
  const end = load<u32>(line, 4);
  const next = start < end ? headEnd(start, end, row, access, isAfterHost) : 0;
  if (next != 0) {
    store<u32>(line, u32(next));
    return 0;
  }
  if (access.client != 0) setNoToken(changetype<Vector>(access.client), row);
  if (access.user != 0) setNoToken(changetype<Vector>(access.user), row);
  store<u32>(line, FAILED);
  return u32(start != FAILED);
}

/**
 * Returns the address after the bracket that opens the timestamp, or 0 if this is not the start of an access log line.
 */
function headEnd(start: usize, end: usize, row: u32, access: AccessLine, isAfterHost: bool): usize {
  const first = wordEnd(start, end);
  const second = wordEnd(first + 1, end);
  const third = wordEnd(second + 1, end);
  if (third >= end) return 0;
  if (third + 1 < end && u32(load<u8>(third, 1)) == OPEN_BRACKET) {
    storeText(access.client, row, start, first);
    storeText(access.user, row, second + 1, third);
    return third + 2;
  }
  if (isAfterHost) return parseFromClient(start, first, first, end, row, access);
  if (endsInComma(start, first)) {
    const last = clientEnd(start, end);
    return parseFromClient(start, last, last, end, row, access);
  }
  const last = clientEnd(first + 1, end);
  const ident = wordEnd(last + 1, end);
  const hasUser = ident + 1 < end && u32(load<u8>(ident, 1)) != OPEN_BRACKET;
  const isIdentMissing = isDash(last + 1, ident);
  if (hasUser && isHostFirst(start, first, second, isDash(second + 1, third), isIdentMissing)) {
    if (!storeHost(access.host, row, start, first)) return 0;
    return parseFromClient(first + 1, last, last, end, row, access);
  }
  const isHostSecond = hasUser && isIdentMissing && !isDash(first + 1, second);
  if (!isHostSecond) return parseFromClient(start, first, first, end, row, access);
  if (!storeHost(access.host, row, first + 1, second)) return 0;
  return parseFromClient(start, first, last, end, row, access);
}

/** Whether the first word is a host and the second word, which ends at `second`, is the client. */
function isHostFirst(start: usize, first: usize, second: usize, isThirdMissing: bool, isIdentMissing: bool): bool {
  if (isDash(first + 1, second)) return isThirdMissing && !isAddress(start, first);
  if (isAddress(first + 1, second)) return true;
  return !isAddress(start, first) && (isIdentMissing || looksLikeHost(first + 1, second));
}

/** Stores the client in [client, clientEnd), skips the ident that follows `last`, and stores the user. */
function parseFromClient(client: usize, clientEnd: usize, last: usize, end: usize, row: u32, access: AccessLine): usize {
  const ident = wordEnd(last + 1, end);
  const user = ident + 1;
  const userEnd = findEnd(user, end, i8x16.splat(0x20), OPEN_BRACKET);
  if (userEnd >= end) return 0;
  if (!isDash(last + 1, ident) && !isDash(user, userEnd) && hasDash(user, userEnd)) return 0;
  const isMissing = userEnd - user > 1 && u32(load<u16>(user)) == ((SPACE << 8) | DASH);
  storeText(access.client, row, client, clientEnd);
  storeText(access.user, row, user, isMissing ? user + 1 : userEnd);
  return userEnd + 2;
}

/** Stores a host without its port. Returns false if its last character is not valid in a host name. */
function storeHost(out: usize, row: u32, start: usize, end: usize): bool {
  const isInBrackets = start < end && u32(load<u8>(start)) == OPEN_BRACKET;
  let last = end;
  if (isInBrackets || !isIpv6(start, end)) {
    while (last > start && isDigit(load<u8>(last - 1))) last--;
    last = last > start && u32(load<u8>(last - 1)) == COLON ? last - 1 : end;
  }
  if (last > start && !mayEndHost(load<u8>(last - 1)) && !(isInBrackets && isIpv6(start, last))) return false;
  if (out == 0) return true;
  storeText(out, row, start, last);
  if (last == start) setNull(changetype<Vector>(out), row, 1);
  return true;
}

@inline
function storeText(out: usize, row: u32, start: usize, end: usize): void {
  if (out != 0) setToken(changetype<Vector>(out), row, start, end);
}

/** Returns the address of the first space at or after `at`, or `end`. */
@inline
function wordEnd(at: usize, end: usize): usize {
  return at < end ? findEnd(at, end, i8x16.splat(0x20), 0) : end;
}

/** Returns the end of a client, or of a list of clients separated by `, `. */
function clientEnd(start: usize, end: usize): usize {
  let at = wordEnd(start, end);
  while (at < end && endsInComma(start, at)) at = wordEnd(at + 1, end);
  return at;
}

@inline
function endsInComma(start: usize, end: usize): bool {
  return end > start && u32(load<u8>(end - 1)) == COMMA;
}

@inline
function isDash(start: usize, end: usize): bool {
  return end - start == 1 && u32(load<u8>(start)) == DASH;
}

/** Whether any word in [start, end) is a lone dash. */
function hasDash(start: usize, end: usize): bool {
  for (let at = start; at < end; at++) {
    if (u32(load<u8>(at)) != DASH) continue;
    if ((at == start || u32(load<u8>(at - 1)) == SPACE) && (at + 1 == end || u32(load<u8>(at, 1)) == SPACE)) return true;
  }
  return false;
}

/** Whether a word is an IPv6 address, or an IPv4 address with an optional port. */
function isAddress(start: usize, end: usize): bool {
  if (isIpv6(start, end)) return true;
  let hasDot = false;
  for (let at = start; at < end; at++) {
    const byte = load<u8>(at);
    if (byte == 0x2e) hasDot = true;
    else if (!isDigit(byte) && u32(byte) != COLON) return false;
  }
  return hasDot;
}

/** Treats any word with at least two colons as IPv6. */
function isIpv6(start: usize, end: usize): bool {
  const first = findEnd(start, end, i8x16.splat(0x3a), 0);
  return first + 1 < end && findEnd(first + 1, end, i8x16.splat(0x3a), 0) < end;
}

/** Whether a word contains a dot or a colon, as host names and addresses do. */
function looksLikeHost(start: usize, end: usize): bool {
  return findEnd(start, end, i8x16.splat(0x2e), 0) < end || findEnd(start, end, i8x16.splat(0x3a), 0) < end;
}

function mayEndHost(byte: u8): bool {
  return isWordByte(byte) || byte >= 0x80 || byte == 0x5f || byte == 0x2a || byte == 0x2e || u32(byte) == DASH;
}
