/** Looks up the countries of IP addresses in common notations. Other notations fall back to the host. */

import { networkOfV6, NO_ADDRESS, parseV4 } from "./addresses";
import { COLON } from "./ascii";
import { hasByte } from "./bytes";
import { i64At, isNull, setI64, setNull, spanAddress, spanLength, Vector } from "./vector";

@unmanaged
export class Countries {
  /** First address of each IPv4 range, ascending (u32). */
  starts: usize;
  /** Index into `codes` for each range (u8). */
  countries: usize;
  /** Spans of the country codes. An empty span means no country. */
  codes: usize;
  /** Number of ranges that start before each of the 65,536 /16 prefixes, followed by the total (u32). */
  prefixes: usize;
  /** The IPv6 table, with u64 starts. It is decoded from `v6Planes` on first use, which then becomes 0. */
  v6Starts: usize;
  v6Countries: usize;
  v6Count: u32;
  v6Planes: usize;
}

/**
 * Decodes `starts` and `prefixes` for `count` ranges. `planes` holds the deltas between starts as byte planes, least
 * significant plane first.
 */
export function decodeCountryTable(table: Countries, planes: usize, count: u32): void {
  let start: u32 = 0;
  let prefix: u32 = 0;
  for (let range: u32 = 0; range < count; range++) {
    start += deltaAt(planes + range, count);
    store<u32>(table.starts + (usize(range) << 2), start);
    for (; prefix <= start >> 16; prefix++) store<u32>(table.prefixes + (usize(prefix) << 2), range);
  }
  for (; prefix <= 65536; prefix++) store<u32>(table.prefixes + (usize(prefix) << 2), count);
}

@inline
function deltaAt(at: usize, count: u32): u32 {
  const low = u32(load<u8>(at)) | (u32(load<u8>(at + count)) << 8);
  return low | (u32(load<u8>(at + 2 * count)) << 16) | (u32(load<u8>(at + 3 * count)) << 24);
}

/** The planes of the high words precede those of the low words. */
function decodeV6(table: Countries): void {
  const count = table.v6Count;
  let high: u32 = 0;
  let low: u32 = 0;
  for (let range: u32 = 0; range < count; range++) {
    high += deltaAt(table.v6Planes + range, count);
    low += deltaAt(table.v6Planes + 4 * count + range, count);
    store<u64>(table.v6Starts + (usize(range) << 3), (u64(high) << 32) | low);
  }
  table.v6Planes = 0;
}

/** Like {@link codeOf}, for the first 64 bits of an IPv6 address. */
function codeOfV6(table: Countries, network: u64): u64 {
  // A 6to4 address (2002::/16) belongs to the IPv4 address that follows the prefix.
  if (network >> 48 == 0x2002) return codeOf(table, u32(network >> 16));
  if (table.v6Planes != 0) decodeV6(table);
  let from: u32 = 0;
  let to = table.v6Count;
  while (from < to) {
    const middle = (from + to) >> 1;
    if (load<u64>(table.v6Starts + (usize(middle) << 3)) <= network) from = middle + 1;
    else to = middle;
  }
  const country: usize = from == 0 ? 0 : load<u8>(table.v6Countries + from - 1);
  return load<u64>(table.codes + (country << 3));
}

/** Returns the code of the last range that starts at or before `address`. */
function codeOf(table: Countries, address: u32): u64 {
  const prefix = table.prefixes + (usize(address >> 16) << 2);
  let from = load<u32>(prefix);
  let to = load<u32>(prefix, 4);
  while (from < to) {
    const middle = (from + to) >> 1;
    if (load<u32>(table.starts + (usize(middle) << 2)) <= address) from = middle + 1;
    else to = middle;
  }
  const country: usize = from == 0 ? 0 : load<u8>(table.countries + from - 1);
  return load<u64>(table.codes + (country << 3));
}

/**
 * Writes each address's country, or NULL. Lists rows that may hold an unusual IPv6 notation in `fallback`, and returns
 * their count.
 */
export function findCountries(address: Vector, table: Countries, out: Vector, fallback: usize, rows: u32): u32 {
  let fallbackCount: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    let code: u64 = 0;
    if (isNull(address, row) == 0) {
      const span = u64(i64At(address, row));
      const parsed = parseV4(spanAddress(span), spanLength(span));
      if (parsed != NO_ADDRESS) {
        code = codeOf(table, u32(parsed));
      } else if (hasByte(spanAddress(span), spanAddress(span) + spanLength(span), COLON)) {
        const network = networkOfV6(spanAddress(span), spanLength(span));
        // An address with leading zeros may be IPv4-mapped.
        if (network != NO_ADDRESS && network >> 32 != 0) code = codeOfV6(table, network);
        else store<u32>(fallback + (usize(fallbackCount++) << 2), row);
      }
    }
    setI64(out, row, i64(code));
    setNull(out, row, u32(spanLength(code) == 0));
  }
  return fallbackCount;
}
