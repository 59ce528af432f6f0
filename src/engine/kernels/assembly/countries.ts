/** Countries of addresses as they are written mostly; others are left to the host. */

import { COLON, networkOfV6, NO_ADDRESS, parseV4 } from "./addresses";
import { i64At, isNull, setI64, setNull, spanAddress, spanLength, Vector } from "./vector";

@unmanaged
export class Countries {
  /** Where ranges of addresses begin, ascending: u32. */
  starts: usize;
  /** Places among the codes: u8. */
  countries: usize;
  /** Spans; an empty one for no country. */
  codes: usize;
  /** How many ranges begin before each of the 65536 prefixes of 16 bits, and in all: u32. */
  prefixes: usize;
  /** The same of IPv6, whose starts are u64. These are filled from the planes at its first address; the planes are 0 then. */
  v6Starts: usize;
  v6Countries: usize;
  v6Count: u32;
  v6Planes: usize;
}

/**
 * Fills the starts and prefixes of a table with `count` ranges. `planes` has the distances between starts, first the lowest bytes
 * of all.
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

/** The planes of the high words come first. */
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

/** As {@link codeOf}, of the first 64 bits of IPv6. */
function codeOfV6(table: Countries, network: u64): u64 {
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

function hasColon(start: usize, length: u32): bool {
  for (let index: u32 = 0; index < length; index++) {
    if (load<u8>(start + index) == COLON) return true;
  }
  return false;
}

/** The code of the last range that begins at the address or before it. */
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

/** NULL for what has none. Rows that may have an unusual address of IPv6 are listed; returns how many. */
export function findCountries(address: Vector, table: Countries, out: Vector, fallback: usize, rows: u32): u32 {
  let fallbackCount: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    let code: u64 = 0;
    if (isNull(address, row) == 0) {
      const span = u64(i64At(address, row));
      const parsed = parseV4(spanAddress(span), spanLength(span));
      if (parsed != NO_ADDRESS) {
        code = codeOf(table, u32(parsed));
      } else if (hasColon(spanAddress(span), spanLength(span))) {
        const network = networkOfV6(spanAddress(span), spanLength(span));
        // What begins with zeros may stand for an address of IPv4.
        if (network != NO_ADDRESS && network >> 32 != 0) code = codeOfV6(table, network);
        else store<u32>(fallback + (usize(fallbackCount++) << 2), row);
      }
    }
    setI64(out, row, i64(code));
    setNull(out, row, u32(spanLength(code) == 0));
  }
  return fallbackCount;
}
