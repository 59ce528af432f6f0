/** Converts accumulators to doubles in bulk, as the first pass of ORDER BY … LIMIT. */

import { GroupTable, rowBytes } from "./group-table";

const KIND_COUNT: u32 = 0;
const KIND_SUM: u32 = 1;
const KIND_EXTREME: u32 = 2;

const TWO_TO_64: f64 = 18446744073709551616.0;

/**
 * For each row in [from, end), writes its address to `rows` and the value of the accumulator at `offset` to `values`.
 * Values above 2^53 are rounded, and NULL becomes NaN. Returns the row count.
 */
export function rankRows(
  table: GroupTable,
  from: usize,
  end: usize,
  offset: u32,
  kind: u32,
  rows: usize,
  values: usize,
): u32 {
  let row = from;
  let count: u32 = 0;
  while (row < end) {
    const address = row + offset;
    store<u32>(rows + (count << 2), row);
    store<f64>(values + (count << 3), kind == KIND_COUNT ? f64(load<u64>(address)) : nullableValue(address, kind));
    count++;
    row += rowBytes(table, load<u32>(row, 8));
  }
  return count;
}

@inline
function nullableValue(address: usize, kind: u32): f64 {
  const second = load<i64>(address, 8);
  if ((second & 1) == 0) return f64.NaN;
  if (kind == KIND_SUM) {
    const low = load<u64>(address);
    const high = second >> 1;
    // The halves of a small negative sum are -2^64 and almost 2^64. Adding them as doubles would lose the value.
    return high == -1 && i64(low) < 0 ? f64(i64(low)) : f64(high) * TWO_TO_64 + f64(low);
  }
  const value = load<i64>(address);
  if (kind == KIND_EXTREME) return f64(value);
  return reinterpret<f64>(value < 0 ? value ^ i64.MAX_VALUE : value);
}

/**
 * Filters the output of {@link rankRows} at indexes [from, end). Writes the rows whose value times `sign` is at most
 * `worst` to `out`, and returns their count. NULL ranks as `missing`.
 */
export function rowsWithinBound(
  rows: usize,
  values: usize,
  from: u32,
  end: u32,
  sign: f64,
  missing: f64,
  worst: f64,
  out: usize,
): u32 {
  let count: u32 = 0;
  for (let at = from; at < end; at++) {
    store<u32>(out + (count << 2), load<u32>(rows + (at << 2)));
    const rank = load<f64>(values + (at << 3)) * sign;
    count += u32(!((rank != rank ? missing : rank) > worst));
  }
  return count;
}
