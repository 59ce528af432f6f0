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
