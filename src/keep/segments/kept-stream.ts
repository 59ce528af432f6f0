/** Segments, streams and frames as a `SegmentSet` has them in memory. */

import type { SegmentStore, StoredObject } from "../stores/segment-store.js";
import type { Footer, Frame, Stream, TimeBounds } from "./segment-format.js";

export const ALL_TIMES: TimeBounds = [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];
export const NO_TIMES: TimeBounds = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];

export const unionOfTimes = (one: TimeBounds, other: TimeBounds): TimeBounds => [
  Math.min(one[0], other[0]),
  Math.max(one[1], other[1]),
];

export interface SegmentCopy {
  readonly store: SegmentStore;
  readonly object: StoredObject;
}

export interface Segment extends Omit<Footer, "frames" | "streams" | "state"> {
  readonly name: string;
  readonly storedBytes: number;
  readonly textBytes: number;
  /** How much of `storedBytes` counts toward each rule, by its glob. `SOURCE_RULE` is always present. */
  readonly shares: ReadonlyMap<string, number>;
  /** Reading this unpacks the streams of the segment. See `KeptStreams`. */
  readonly frames: readonly KeptFrame[];
  /** The union of the frames' bounds. It is unlimited if one has none, and inverted if there are no frames. */
  readonly times: TimeBounds;
  readonly streamIds: readonly string[];
  /** The copy in the data directory, and the one at the destination. At least one is set. */
  local: SegmentCopy | undefined;
  remote: SegmentCopy | undefined;
}

export interface KeptFrame extends Frame {
  readonly segment: Segment;
}

/** A stream and its retained frames. They are sorted when they are read, so that loading takes O(n log n). */
export class KeptStream {
  stream: Stream;
  /** The last commit of the segment that `stream` is from. */
  commit = 0;
  /** The number of segments that have an entry for it. */
  entries = 0;
  readonly #all = new Set<KeptFrame>();
  #summary: { readonly frames: readonly KeptFrame[]; readonly times: TimeBounds } | undefined;

  constructor(stream: Stream) {
    this.stream = stream;
  }

  /** Their starts and their ends ascend, so a restored segment adds only what is missing. Empty if nothing is retained. */
  get frames(): readonly KeptFrame[] {
    this.#summary ??= summarize(this.#all);
    return this.#summary.frames;
  }

  /** The union of the frames' bounds, which is unlimited if one has none. */
  get times(): TimeBounds {
    this.#summary ??= summarize(this.#all);
    return this.#summary.times;
  }

  /** Includes the frames that add no text. */
  get allFrames(): ReadonlySet<KeptFrame> {
    return this.#all;
  }

  add(frame: KeptFrame): void {
    this.#all.add(frame);
    this.#summary = undefined;
  }

  delete(frame: KeptFrame): void {
    this.#all.delete(frame);
    this.#summary = undefined;
  }
}

/** Sorts the frames of a stream, and omits those that add no text. */
export function summarize(all: Iterable<KeptFrame>): Pick<KeptStream, "frames" | "times"> {
  const frames: KeptFrame[] = [];
  let [max, min] = ALL_TIMES;
  let end = 0;
  for (const frame of [...all].sort((left, right) => left.offset - right.offset || right.bytes - left.bytes)) {
    const { offset, bytes, times = ALL_TIMES } = frame;
    if (offset + bytes <= end) continue;
    frames.push(frame);
    [min, max, end] = [Math.min(min, times[0]), Math.max(max, times[1]), offset + bytes];
  }
  return { frames, times: [min, max] };
}
