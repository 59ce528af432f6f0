/** Writes the next revision of a segment, without some bytes of its streams. The other bytes keep their offsets. */

import { countBefore } from "../../base/binary-search.js";
import { intersect, subtract } from "../../job/byte-ranges.js";
import type { ByteRange } from "../../job/tree.js";
import { type MergedFrame, writeMergedSegment } from "../segments/merge-segments.js";
import { type Footer, STAND_IN_REVISIONS } from "../segments/segment-format.js";
import { type KeptFrame, readStored, type Segment, verifiedText } from "../segments/segment-set.js";
import { footerOf } from "../segments/stored-segments.js";
import { coverageOf } from "../segments/stream-ranges.js";
import { encodeFrame, type WrittenSegment, writeSegment } from "../segments/write-segment.js";
import type { SegmentStore } from "../stores/segment-store.js";

/** The ranges to remove by the ID of their stream, sorted and disjoint. */
export type Removals = ReadonlyMap<string, readonly ByteRange[]>;

export interface Revision {
  readonly removals: Removals;
  revise(footer: Footer): Footer;
}

/** Up to this many holes split a frame. With more, the frame stays whole and lists them. */
const MAX_SPLITS = 8;

/** Returns the removed ranges that a frame still has. */
export function removalsIn(frame: KeptFrame, removals: Removals): readonly ByteRange[] {
  const { stream, offset, bytes } = frame;
  const ranges = removals.get(stream) ?? [];
  const near = ranges.slice(
    countBefore(ranges, ({ end }) => end <= offset),
    countBefore(ranges, ({ start }) => start < offset + bytes),
  );
  return intersect(near, coverageOf([frame]));
}

/** Throws if the segment is damaged, or if the store fails. */
export async function rewriteSegment(
  segment: Segment,
  { removals, revise }: Revision,
  store: SegmentStore,
): Promise<WrittenSegment> {
  const { frames: _frames, index: _index, ...footer } = revise(await footerOf(segment));
  // This must collide with the name that thinning chooses.
  const step = footer.rules !== undefined && store === segment.remote?.store ? STAND_IN_REVISIONS : 1;
  const header = { ...footer, revision: footer.revision + step };
  async function* frames(): AsyncGenerator<MergedFrame> {
    for (const frame of segment.frames) {
      const { segment: _segment, at: _at, ...rest } = frame;
      const stored = await readStored(frame);
      const text = verifiedText(frame, stored);
      const removed = removalsIn(frame, removals);
      if (removed.length === 0) yield { ...rest, stored, text };
      else yield* remainderOf(frame, text, subtract(coverageOf([frame]), removed));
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
  { stream, offset, times, rule }: KeptFrame,
  text: Buffer,
  ranges: readonly ByteRange[],
): Generator<MergedFrame> {
  if (ranges.length <= MAX_SPLITS + 1) {
    for (const { start, end } of ranges) {
      const part = text.subarray(start - offset, end - offset);
      yield { ...encodeFrame(part, { stream, offset: start, times, rule }), text: part };
    }
    return;
  }
  const [first = 0, last = 0] = [ranges[0]?.start, ranges.at(-1)?.end];
  const rest = Buffer.alloc(last - first, "\n");
  for (const { start, end } of ranges) text.copy(rest, start - first, start - offset, end - offset);
  const holes = ranges
    .slice(0, -1)
    .flatMap(({ start, end }, index) => [end - start, (ranges[index + 1]?.start ?? end) - end]);
  const frame = encodeFrame(rest, { stream, offset: first, times, rule });
  const lines = holes.reduce((count, bytes, index) => count - (index % 2) * bytes, frame.lines);
  yield { ...frame, lines, holes, text: rest };
}
