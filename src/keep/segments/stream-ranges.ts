/** Ranges of a stream. Each list is sorted and disjoint, and can have a million entries after `logmr forget`. */

import type { ByteRange } from "../../job/tree.js";
import type { Frame } from "./segment-format.js";

/** Returns the ranges that the frames have, joining adjacent ones. The frames must be in the order of their offsets. */
export function coverageOf(frames: readonly Pick<Frame, "offset" | "bytes" | "holes">[]): ByteRange[] {
  const ranges: { start: number; end: number }[] = [];
  const add = (start: number, end: number): void => {
    const last = ranges.at(-1);
    if (start >= end) return;
    if (last !== undefined && last.end >= start) last.end = Math.max(last.end, end);
    else ranges.push({ start, end });
  };
  for (const { offset, bytes, holes = [] } of frames) {
    let at = offset;
    for (const [index, size] of holes.entries()) {
      if (index % 2 === 0) add(at, at + size);
      at += size;
    }
    add(at, offset + bytes);
  }
  return ranges;
}

/** `ranges` may be in any order, and may overlap. */
export const union = (ranges: readonly ByteRange[]): ByteRange[] =>
  coverageOf(
    ranges
      .map(({ start, end }) => ({ offset: start, bytes: end - start }))
      .sort((one, other) => one.offset - other.offset),
  );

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
