/** Parses IP addresses in their common notations. Other notations fall back to the host. */

import { COLON, DOT, SLASH } from "./ascii";
import { copyNulls, i64At, isNull, setI64, setNull, spanAddress, spanLength, spanOf, Vector } from "./vector";

const ZEROS: u32 = 0x2e303030;
const MAX_V4_BYTES: u32 = 15;

export const NO_ADDRESS: u64 = u64.MAX_VALUE;

/** Parses the one to three digits in [start, end). Returns a value above 255 for any other length. */
@inline
function parseOctet(start: usize, end: usize): u32 {
  const length = u32(end - start);
  if (length - 1 > 2) return 256;
  const digits = (load<u32>(end - 4) & 0x0f0f0f0f) >> ((4 - length) << 3) << ((4 - length) << 3);
  return (digits >> 24) + ((digits >> 16) & 15) * 10 + ((digits >> 8) & 15) * 100;
}

/** Parses a dotted quad: four numbers up to 255, each with at most three digits. */
export function parseV4(start: usize, length: u32): u64 {
  if (length > MAX_V4_BYTES) return NO_ADDRESS;
  const bytes = v128.load(start);
  const text = (u32(1) << length) - 1;
  const dots = u32(i8x16.bitmask(i8x16.eq(bytes, i8x16.splat(i8(DOT))))) & text;
  const digits = u32(i8x16.bitmask(i8x16.lt_u(i8x16.sub(bytes, i8x16.splat(0x30)), i8x16.splat(10)))) & text;
  if ((dots | digits) != text || popcnt(dots) != 3) return NO_ADDRESS;
  const laterDots = dots & (dots - 1);
  const first = start + ctz(dots);
  const second = start + ctz(laterDots);
  const third = start + ctz(laterDots & (laterDots - 1));
  const a = parseOctet(start, first);
  const b = parseOctet(first + 1, second);
  const c = parseOctet(second + 1, third);
  const d = parseOctet(third + 1, start + length);
  return (a | b | c | d) > 255 ? NO_ADDRESS : u64((a << 24) | (b << 16) | (c << 8) | d);
}

/**
 * Returns the first 64 bits of an IPv6 address. Returns {@link NO_ADDRESS} for invalid input, and for addresses that
 * start with `::` or end in a dotted quad.
 */
export function networkOfV6(start: usize, length: u32): u64 {
  const end = start + length;
  /** `front` holds the groups before `::` in their final positions. `high` and `low` hold the groups after it. */
  let front: u64 = 0;
  let high: u64 = 0;
  let low: u64 = 0;
  let groups: u32 = 0;
  let hasGap = false;
  let at = start;
  while (at < end) {
    const from = at;
    let group: u64 = 0;
    for (; at < end && load<u8>(at) != COLON; at++) {
      const byte = u32(load<u8>(at));
      if (!(u32(byte - 0x30 < 10) | u32((byte | 0x20) - 0x61 < 6))) return NO_ADDRESS;
      group = (group << 4) | ((byte & 15) + 9 * (byte >> 6));
    }
    if (at == from || at - from > 4 || at + 1 == end) return NO_ADDRESS;
    if (hasGap) {
      high = (high << 16) | (low >> 48);
      low = (low << 16) | group;
    } else if (groups < 4) {
      front |= group << (48 - 16 * groups);
    }
    groups++;
    at++;
    if (at >= end || load<u8>(at) != COLON) continue;
    if (hasGap) return NO_ADDRESS;
    hasGap = true;
    at++;
  }
  return (hasGap ? groups < 8 : groups == 8) ? front | high : NO_ADDRESS;
}

/**
 * Writes the low 8 bits of `address` in decimal and then a dot, with one 4-byte store. Returns the address after the
 * dot.
 */
@inline
function writeOctet(top: usize, address: u32): usize {
  const octet = address & 255;
  const tens = (octet * 205) >> 11;
  const hundreds = (octet * 41) >> 12;
  const digits = ZEROS + hundreds + ((tens - hundreds * 10) << 8) + ((octet - tens * 10) << 16);
  const missing = u32(octet < 100) + u32(octet < 10);
  store<u32>(top, digits >> (missing << 3));
  return top + 4 - missing;
}

/**
 * Writes the network of each IPv4 address to `target` as `192.0.2.0/24`, using at most 20 bytes per row. `bits` is the
 * prefix length, 0 to 32.
 *
 * If a live row is not an IPv4 address, its output is NULL and its string goes to `fallback`, which is NULL in all
 * other rows. Returns the number of such rows.
 */
export function writeNetworks(
  text: Vector,
  live: usize,
  bits: u32,
  target: usize,
  out: Vector,
  fallback: Vector,
  rows: u32,
): u32 {
  copyNulls(text, out, rows);
  const mask = bits == 0 ? 0 : u32(0xffffffff) << (32 - bits);
  let top = target;
  let fallbackCount: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    setNull(fallback, row, 1);
    if (isNull(text, row) != 0 || load<u8>(live + row) == 0) continue;
    const span = u64(i64At(text, row));
    const address = parseV4(spanAddress(span), spanLength(span));
    if (address == NO_ADDRESS) {
      setNull(out, row, 1);
      setNull(fallback, row, 0);
      setI64(fallback, row, i64(span));
      fallbackCount++;
      continue;
    }
    const network = u32(address) & mask;
    let end = writeOctet(writeOctet(writeOctet(writeOctet(top, network >> 24), network >> 16), network >> 8), network);
    store<u8>(end - 1, SLASH);
    // Write the prefix length like an octet, and drop the dot.
    end = writeOctet(end, bits) - 1;
    setI64(out, row, spanOf(top, u32(end - top)));
    top = end;
  }
  return fallbackCount;
}
