/** Erases the frames of withdrawn streams from the segments. See `Stream.withdrawn`. */

import { withoutSamples } from "../sameness/forgotten-text.js";
import type { Segment, SegmentSet } from "../segments/segment-set.js";
import type { WrittenSegment } from "../segments/write-segment.js";
import type { SegmentStore } from "../stores/segment-store.js";
import { rewriteSegment } from "./rewrite-segment.js";

const ALL_TEXT = [{ start: 0, end: Number.POSITIVE_INFINITY }];

/** A discarded copy of a segment is deleted well within this time anyway. */
const RECENT_MS = 15 * 60_000;

/**
 * Returns a key for each stream that was recently withdrawn with forgotten records. It changes whenever frames of the stream are
 * erased. The discarded copies of segments may still have those frames, or expired ones. `nowMs` is a Unix time.
 */
export function recentlyErased({ streams, segments }: SegmentSet, nowMs: number): readonly string[] {
  const keys: string[] = [];
  for (const { stream, commit, allFrames } of streams.unpacked) {
    if (stream.withdrawn !== "forgotten") continue;
    const endMs = segments.find(({ last }) => last >= commit)?.endMs ?? nowMs;
    if (allFrames.size > 0 || nowMs - endMs < RECENT_MS) keys.push(`${stream.id} ${allFrames.size}`);
  }
  return keys;
}

export interface Erasure {
  readonly segment: Segment;
  /** Writes its next revision. Throws if it is damaged, or if the store fails. */
  write(store: SegmentStore): Promise<WrittenSegment>;
}

/** Returns the erasure of one segment that `isUsable`, or undefined if none has withdrawn text. */
export function nextErasure(set: SegmentSet, isUsable: (segment: Segment) => boolean): Erasure | undefined {
  const withdrawn = [];
  for (const kept of set.streams.unpacked)
    if (kept.stream.withdrawn !== undefined && kept.allFrames.size > 0) withdrawn.push(kept);
  const segment = withdrawn.flatMap(({ allFrames }) => [...allFrames].map((frame) => frame.segment)).find(isUsable);
  if (segment === undefined) return undefined;
  const removals = new Map(withdrawn.map(({ stream }) => [stream.id, ALL_TEXT]));
  const rangesOf = (id: string): typeof ALL_TEXT => removals.get(id) ?? [];
  return {
    segment,
    write: (store) => rewriteSegment(segment, { removals, revise: (one) => withoutSamples(one, rangesOf) }, store),
  };
}
