/** Writes the next revision of a segment, without some bytes of its streams. The other bytes keep their offsets. */

import type { ByteRange } from "../../job/tree.js";
import { type MergedFrame, writeMergedSegment } from "../segments/merge-segments.js";
import { footerOf } from "../segments/segment-archive.js";
import { type KeptFrame, readStored, type Segment, verifiedText } from "../segments/segment-set.js";
import { encodeFrame, type WrittenSegment, writeSegment } from "../segments/write-segment.js";
import type { SegmentStore } from "../stores/segment-store.js";

/** The ranges to remove by the ID of their stream, sorted and disjoint. */
export type Removals = ReadonlyMap<string, readonly ByteRange[]>;

/** Returns the removed ranges that overlap a frame. */
export function removalsIn({ stream, offset, bytes }: KeptFrame, removals: Removals): readonly ByteRange[] {
  const ranges = removals.get(stream) ?? [];
  const countOf = (isBefore: (range: ByteRange) => boolean): number => {
    let [low, high] = [0, ranges.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      const range = ranges[middle];
      if (range !== undefined && isBefore(range)) low = middle + 1;
      else high = middle;
    }
    return low;
  };
  return ranges.slice(
    countOf(({ end }) => end <= offset),
    countOf(({ start }) => start < offset + bytes),
  );
}

/** Throws if the segment is damaged, or if the store fails. */
export async function rewriteSegment(
  segment: Segment,
  removals: Removals,
  store: SegmentStore,
): Promise<WrittenSegment> {
  const { frames: _frames, index: _index, ...footer } = await footerOf(segment);
  const header = { ...footer, revision: footer.revision + 1 };
  async function* frames(): AsyncGenerator<MergedFrame> {
    for (const frame of segment.frames) {
      const { segment: _segment, at: _at, ...rest } = frame;
      const stored = await readStored(frame);
      const text = verifiedText(frame, stored);
      const removed = removalsIn(frame, removals);
      if (removed.length === 0) yield { ...rest, stored, text };
      else yield* remainderOf(frame, text, removed);
    }
  }
  async function* withoutTexts(): AsyncGenerator<Omit<MergedFrame, "text">> {
    for await (const { text: _text, ...frame } of frames()) yield frame;
  }
  return segment.isMerged
    ? await writeMergedSegment(store, header, frames())
    : await writeSegment(store, header, withoutTexts());
}

function* remainderOf(
  { stream, offset, times }: KeptFrame,
  text: Buffer,
  removed: readonly ByteRange[],
): Generator<MergedFrame> {
  let start = 0;
  for (const range of [...removed, { start: offset + text.length, end: offset + text.length }]) {
    const part = text.subarray(start, Math.max(start, range.start - offset));
    if (part.length > 0) yield { ...encodeFrame(part, { stream, offset: offset + start, times }), text: part };
    start = range.end - offset;
  }
}
