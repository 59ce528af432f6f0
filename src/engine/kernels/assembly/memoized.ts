/**
 * Results of memoized functions, which are computed once per distinct argument list. Each result is stored in the
 * accumulators of a group table row as {u64 value, u32 flags, u32 unused}.
 */

import { ROW_HEADER_BYTES } from "./group-table";
import { setBool, setI64, setNull, Vector } from "./vector";

export const IS_COMPUTED: u32 = 1;
export const IS_NULL: u32 = 2;
const IS_MALFORMED: u32 = 4;

/** Lists each distinct row that has no result yet, and marks it as computed. Returns the count. */
export function listUncomputed(groups: usize, count: u32, list: usize): u32 {
  let listed: u32 = 0;
  for (let at: u32 = 0; at < count; at++) {
    const row = usize(load<u32>(groups + (at << 2)));
    if ((load<u32>(row + ROW_HEADER_BYTES, 8) & IS_COMPUTED) != 0) continue;
    store<u32>(row + ROW_HEADER_BYTES, IS_COMPUTED, 8);
    store<u32>(list + (listed << 2), u32(row));
    listed++;
  }
  return listed;
}

/**
 * Copies the results at `offset` in the accumulators to the selected rows of `out`, and sets the other rows to NULL.
 * Returns the number of results flagged as malformed.
 */
export function loadMemoizedResults(
  groups: usize,
  offset: u32,
  selection: usize,
  count: u32,
  isBool: u32,
  out: Vector,
  rows: u32,
): u32 {
  let malformed: u32 = 0;
  memory.fill(out.nulls, 1, rows);
  for (let at: u32 = 0; at < count; at++) {
    const result = usize(load<u32>(groups + (at << 2))) + ROW_HEADER_BYTES + offset;
    const row = load<u32>(selection + (at << 2));
    const flags = load<u32>(result, 8);
    if (isBool != 0) setBool(out, row, load<u8>(result));
    else setI64(out, row, load<i64>(result));
    setNull(out, row, u32((flags & IS_NULL) != 0));
    malformed += u32((flags & IS_MALFORMED) != 0);
  }
  return malformed;
}
