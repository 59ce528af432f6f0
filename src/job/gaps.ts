/** A gap is a time for which a source may lack lines that it once had. Notes carry gaps to the analyses and to alert rules. */

import { MINUTE_MS } from "../base/time-units.js";

/** In Unix milliseconds, both inclusive. */
export interface GapTimes {
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * - `truncated`, `removed`: that happened to a file whose lines are nowhere else.
 * - `unreadable`: a file that could not be decoded was removed.
 * - `vacuumed`: journal files were deleted before they had been read to their end.
 * - `rotated`: the kubelet deleted recent lines to limit the size of a container's log.
 * - `downtime`: files were created or removed while the keeper did not run.
 * - `paused`: files were removed while keeping was paused.
 * - `segment-missing`: something other than retention deleted a segment.
 */
export interface Gap extends GapTimes {
  readonly kind:
    | "truncated"
    | "removed"
    | "unreadable"
    | "vacuumed"
    | "rotated"
    | "downtime"
    | "paused"
    | "segment-missing";
  /** Relative to the source. Absent if any file may be affected. */
  readonly path?: string | undefined;
  /** Without a path, only the files below these directories are affected. Releases up to 0.4 did not store it. */
  readonly directories?: readonly GapDirectory[] | undefined;
}

export interface GapDirectory {
  /** Relative to the source, with a trailing slash. It is empty for the top level. */
  readonly path: string;
  /** All its entries are the directories of pods, and only the pods that came and went during the gap are affected. */
  readonly hasPods?: true;
}

export const overlaps = (one: GapTimes, other: GapTimes): boolean =>
  one.fromMs <= other.toMs && other.fromMs <= one.toMs;

/** A gap as a result reports it. */
export interface LogGap extends GapTimes {
  /** The name of the node that had the lines. */
  readonly node: string;
  /** As in `_file`, such as `web:app.log.1`. Absent if any file may be affected. */
  readonly file?: string | undefined;
}

/** Every status of a job repeats its notes, so only this many of the latest gaps are listed. */
const MAX_LISTED_GAPS = 100;

export const latestGaps = <One extends GapTimes>(gaps: readonly One[]): One[] =>
  gaps.toSorted((left, right) => left.toMs - right.toMs).slice(-MAX_LISTED_GAPS);

export const gapsOfNotes = (notes: readonly { readonly gaps?: readonly LogGap[] }[] = []): readonly LogGap[] =>
  notes.flatMap(({ gaps = [] }) => gaps);

/** Returns how many milliseconds of a half-open range lie in at least one gap. */
export function missingMs(gaps: readonly GapTimes[], fromMs: number, untilMs: number): number {
  let [total, endMs] = [0, fromMs];
  for (const gap of gaps.toSorted((left, right) => left.fromMs - right.fromMs)) {
    const [startMs, stopMs] = [Math.max(endMs, gap.fromMs), Math.min(untilMs, gap.toMs + 1)];
    if (stopMs > startMs) [total, endMs] = [total + stopMs - startMs, stopMs];
  }
  return total;
}

/** A new pod starts up to this long before or after the old one ends. In a series with short buckets, the limit is in buckets. */
const HANDOVER = { ms: 5 * MINUTE_MS, buckets: 30 };

/**
 * Whether the end of a gap can look like a rise that starts at `onsetMs`, in a series with buckets of `stepMs`. A gap that is
 * much shorter than a bucket cannot.
 */
export const mayFeignRise = ({ fromMs, toMs }: GapTimes, onsetMs: number, stepMs: number): boolean =>
  fromMs < onsetMs &&
  2 * (toMs - fromMs) >= stepMs &&
  Math.abs(toMs - onsetMs) <= Math.max(stepMs, Math.min(HANDOVER.ms, HANDOVER.buckets * stepMs));

/** Whether gaps can account for a count that is unusually high or low in a period. */
export const mayFeignDeviation = (
  gaps: readonly GapTimes[],
  {
    direction,
    fromMs,
    untilMs,
  }: { readonly direction: "up" | "down"; readonly fromMs: number; readonly untilMs: number },
  stepMs: number,
): boolean =>
  direction === "up"
    ? gaps.some((gap) => mayFeignRise(gap, fromMs, stepMs))
    : 2 * missingMs(gaps, fromMs, untilMs) >= untilMs - fromMs;
