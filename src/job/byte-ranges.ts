/** Sets of bytes, as sorted lists of disjoint ranges. A list can have a million entries after `logmr forget`. */

import type { ByteRange } from "./tree.js";

/** Joins the ranges that overlap or are at most `gapBytes` apart, and drops empty ones. They may be in any order. */
export function union(ranges: readonly ByteRange[], gapBytes = 0): ByteRange[] {
  const joined: { start: number; end: number }[] = [];
  for (const { start, end } of ranges.toSorted((one, other) => one.start - other.start)) {
    const last = joined.at(-1);
    if (start >= end) continue;
    if (last !== undefined && start - last.end <= gapBytes) last.end = Math.max(last.end, end);
    else joined.push({ start, end });
  }
  return joined;
}

export const bytesOf = (ranges: readonly ByteRange[]): number =>
  ranges.reduce((sum, { start, end }) => sum + end - start, 0);

export function intersect(left: readonly ByteRange[], right: readonly ByteRange[]): ByteRange[] {
  const ranges: ByteRange[] = [];
  for (let [one, other] = [0, 0]; ; ) {
    const [first, second] = [left[one], right[other]];
    if (first === undefined || second === undefined) return ranges;
    const [start, end] = [Math.max(first.start, second.start), Math.min(first.end, second.end)];
    if (start < end) ranges.push({ start, end });
    if (first.end < second.end) one += 1;
    else other += 1;
  }
}

export function subtract(ranges: readonly ByteRange[], removed: readonly ByteRange[]): ByteRange[] {
  const rest = [0, ...removed.map(({ end }) => end)].map((start, index) => ({
    start,
    end: removed[index]?.start ?? Number.POSITIVE_INFINITY,
  }));
  return intersect(ranges, rest);
}
