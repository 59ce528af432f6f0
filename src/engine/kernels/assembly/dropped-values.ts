/** Finds the values that became NULL although the log has them. See formats/steps/dropped-rows.ts. */

import { ABSENT, NULL_VALUE } from "./records";
import { isPlaceholder } from "./token-classes";
import { boolAt, i64At, isNull, nullsAt, setI64, setNull, spanAddress, spanLength, spanOf, Vector } from "./vector";

/** Load balancers write -1 for a time that they did not measure, which their formats read as NULL. */
function meansNoValue(start: usize, length: u32): bool {
  return isPlaceholder(start, start + length) || (length == 2 && load<u16>(start) == 0x312d);
}

/**
 * Lists the rows in `mask` that are NULL in `out` and have a token other than a placeholder. Returns their count. `kinds` is 0 for
 * plain text tokens.
 */
export function listDropped(tokens: Vector, kinds: usize, out: Vector, mask: usize, list: usize, rows: u32): u32 {
  let count: u32 = 0;
  for (let first: u32 = 0; first < rows; first += 16) {
    let candidates = v128.and(nullsAt(out, first), v128.load(mask + first));
    if (kinds == 0) candidates = v128.andnot(candidates, nullsAt(tokens, first));
    let bits = u32(i8x16.bitmask(i8x16.shl(candidates, 7)));
    if (rows - first < 16) bits &= (1 << (rows - first)) - 1;
    for (; bits != 0; bits &= bits - 1) {
      const row = first + ctz(bits);
      if (kinds != 0 && (load<u8>(kinds + row) == ABSENT || load<u8>(kinds + row) == NULL_VALUE)) continue;
      const span = u64(i64At(tokens, row));
      if (!meansNoValue(spanAddress(span), spanLength(span))) store<u32>(list + (count++ << 2), row);
    }
  }
  return count;
}

/** Removes the rows that are marked in `seen` from a list, and marks the others. Returns the new count. */
export function keepUnseenRows(list: usize, count: u32, seen: usize): u32 {
  let kept: u32 = 0;
  for (let at: u32 = 0; at < count; at++) {
    const row = load<u32>(list + (at << 2));
    store<u32>(list + (kept << 2), row);
    kept += 1 - u32(load<u8>(seen + row));
    store<u8>(seen + row, 1);
  }
  return kept;
}

/** Returns the span of the shortest, and then the least, of the listed tokens, each cut to `maxBytes`. `count` is at least 1. */
export function leastToken(tokens: Vector, list: usize, count: u32, maxBytes: u32): u64 {
  let least: usize = 0;
  let leastLength: u32 = maxBytes + 1;
  for (let at: u32 = 0; at < count; at++) {
    const span = u64(i64At(tokens, load<u32>(list + (at << 2))));
    const length = min(spanLength(span), maxBytes);
    if (length > leastLength || (length == leastLength && memory.compare(spanAddress(span), least, length) >= 0)) continue;
    least = spanAddress(span);
    leastLength = length;
  }
  return spanOf(least, leastLength);
}

/** Clears the rows of `mask` whose value is not among `outcomes`: 1 for false, 2 for true and 4 for NULL. */
export function keepOutcomes(column: Vector, outcomes: u32, mask: usize, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const outcome = isNull(column, row) != 0 ? 2 : boolAt(column, row) & 1;
    store<u8>(mask + row, load<u8>(mask + row) & u8(outcomes >> outcome));
  }
}

/** Stores the unread text of the lines that are failed in `lines`, but not in its earlier copy `before`. Other rows are NULL. */
export function takeUnreadText(before: usize, lines: usize, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const start = load<u32>(before + (row << 3));
    const hasFailed = load<i32>(lines + (row << 3)) == -1 && i32(start) != -1;
    setI64(out, row, hasFailed ? spanOf(start, load<u32>(before + (row << 3), 4) - start) : 0);
    setNull(out, row, u32(!hasFailed));
  }
}
