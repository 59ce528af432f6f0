/** Computes `KeeperState.summary`. */

import { digestOf } from "../../base/digest.js";
import { requestInZone } from "../../engine/front/formats.js";
import { NO_TIMES, unionOfTimes } from "./kept-stream.js";
import type { Footer, Frame, NodeSummary, Stream, TimeBounds } from "./segment-format.js";
import { ALL_TIMES, type SegmentSet } from "./segment-set.js";

interface Timed extends Pick<Footer, "startMs" | "endMs" | "watermarkMs" | "gaps"> {
  readonly frames: readonly Pick<Frame, "times">[];
}

const timesOf = ({ frames, gaps, startMs, endMs, watermarkMs }: Timed): TimeBounds =>
  [...frames.map(({ times }) => times ?? ALL_TIMES), ...gaps.map(({ fromMs, toMs }) => [fromMs, toMs] as const)].reduce(
    unionOfTimes,
    [watermarkMs || startMs, endMs],
  );

/** Returns undefined unless all text has bounds for the `requested` format. */
function extended(
  before: NodeSummary | undefined,
  segments: readonly Timed[],
  streams: readonly Stream[],
  requested: string | undefined,
): NodeSummary | undefined {
  const times = segments.map(timesOf).reduce(unionOfTimes, before?.times ?? NO_TIMES);
  // The frames of a stream without a format have no bounds.
  const isTimed = ({ format }: Stream): boolean =>
    format === undefined || (format.timedFrom === 0 && format.requested === requested);
  if (!times.every(Number.isFinite) || !streams.every(isTimed)) return undefined;
  const newest = streams.reduce(
    (left, right) => (left !== undefined && left.mtimeMs > right.mtimeMs ? left : right),
    streams[0],
  );
  return { times, columns: newest?.format ? digestOf(newest.format.format).slice(0, 16) : (before?.columns ?? "") };
}

/** Summarizes the set and its `next` segment. Only if it `mayRescan` does it examine earlier segments. */
export function summaryOf(
  set: SegmentSet,
  next: Timed & Pick<Footer, "streams">,
  logZone: string | undefined,
  mayRescan: boolean,
): NodeSummary | undefined {
  if (set.unreadable.size > 0 || set.lostStart !== undefined) return undefined;
  const requested = requestInZone(undefined, logZone);
  const before = set.state?.owner?.logZone === logZone ? set.state?.summary : undefined;
  if (before !== undefined) return extended(before, [next], next.streams, requested);
  if (!mayRescan || set.streams.packs.some((pack) => pack.requested !== requested)) return undefined;
  const streams = [...set.streams.unpacked].map(({ stream }) => stream);
  const segments = set.segments.map(({ startMs, endMs, watermarkMs, gaps, times }) => ({
    startMs,
    endMs,
    watermarkMs,
    gaps,
    frames: [{ times }],
  }));
  return extended(undefined, [...segments, next], [...streams, ...next.streams], requested);
}
