/** Sorts 16-byte entries by one of their words. `scratch` must be as large as the entries. */

import { copyRun } from "./bytes";
import { RADIX_MASK, scatterByDigit } from "./sort-rows";

/** Minimum row count at which radix sort beats merge sort. */
const MIN_RADIX_ROWS: u32 = 4096;
/** Histogram for the radix sort. */
const COUNTERS = memory.data(8192);

/** Sorts entries by their first word, without reading rows. */
export function sortByRank(entries: usize, count: u32, scratch: usize): void {
  let sorted: u32 = 1;
  while (sorted < count && load<u64>(entries + (usize(sorted - 1) << 4)) <= load<u64>(entries + (usize(sorted) << 4))) sorted++;
  if (sorted >= count) return;
  if (count >= MIN_RADIX_ROWS) sortByDigits(entries, count, scratch, 0);
  else mergeByRank(entries, count, scratch);
}

/** A stable merge sort. It does not branch on comparisons, of which half would be mispredicted. */
function mergeByRank(entries: usize, count: u32, scratch: usize): void {
  const bytes = usize(count) << 4;
  let source = entries;
  let target = scratch;
  for (let width: usize = 16; width < bytes; width <<= 1) {
    let out = target;
    for (let right = source; right < source + bytes; ) {
      let left = right;
      const middle = left + min(width, source + bytes - left);
      const end = middle + min(width, source + bytes - middle);
      for (right = middle; (u32(left < middle) & u32(right < end)) != 0; out += 16) {
        const takesRight = usize(load<u64>(right) < load<u64>(left));
        v128.store(out, v128.load(left + ((right - left) & (0 - takesRight))));
        right += takesRight << 4;
        left += (takesRight ^ 1) << 4;
      }
      const rest = middle - left + (end - right);
      copyRun(out, select(left, right, left < middle), u32(rest));
      out += rest;
      right = end;
    }
    const swapped = source;
    source = target;
    target = swapped;
  }
  if (source != entries) copyRun(entries, source, u32(bytes));
}

/** Stable LSD radix sort by the bits from `firstBit` to the end of their word. Skips bits that are equal in all entries. */
export function sortByDigits(entries: usize, count: u32, scratch: usize, firstBit: u32): void {
  const words = entries + (usize(firstBit >> 6) << 3);
  const end = words + (usize(count) << 4);
  const first = load<u64>(words);
  let differing: u64 = 0;
  for (let word = words; word < end; word += 16) differing |= load<u64>(word) ^ first;
  differing &= u64.MAX_VALUE << (firstBit & 63);
  let source = entries;
  let target = scratch;
  while (differing != 0) {
    const shift = ctz(differing);
    differing &= ~(RADIX_MASK << shift);
    scatterByDigit(source, target, count, (firstBit & 64) + u32(shift), COUNTERS);
    const swapped = source;
    source = target;
    target = swapped;
  }
  if (source != entries) copyRun(entries, source, count << 4);
}
