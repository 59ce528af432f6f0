/** How one file has grown between the listings of alert rules. Times are Unix milliseconds. */

import type { Arrival, ArrivalRequest } from "../../job/arrivals.js";
import type { Fingerprint } from "../../job/manifest-entry.js";

/** With more, the oldest are dropped. It covers a day and a half of a log that grows at every tick of one minute. */
const MAX_APPENDS = 2048;

/** Text that arrived between `afterMs` and `mtimeMs`, and counts at `timeMs`. A tuple keeps the saved state small. */
type Append = readonly [start: number, end: number, afterMs: number, mtimeMs: number, timeMs: number];

/** It is saved as JSON. */
export interface FileGrowth {
  /** The absolute path at the latest listing. */
  readonly location: string;
  /** The text up to its offset is accounted for. */
  readonly end: Fingerprint;
  readonly mtimeMs: number;
  /** The birth time of a plain file. It is 0 if the file system does not record it. */
  readonly createdMs?: number;
  readonly listedMs: number;
  /** How far back any rule has asked for arrivals. */
  readonly reachMs: number;
  readonly appends: readonly Append[];
}

export interface Listed extends Pick<FileGrowth, "location" | "end" | "mtimeMs" | "createdMs" | "listedMs"> {
  /** See `ArrivalRequest`. */
  readonly tickMs: number;
  /** The start of the query's time range. */
  readonly fromMs: number;
}

/** Adds the text after `before.end` as an arrival. */
export function withAppend(before: FileGrowth, { tickMs, fromMs, ...listed }: Listed): FileGrowth {
  const reachMs = Math.max(before.reachMs, listed.listedMs - fromMs);
  const [start, end, mtimeMs] = [before.end.offset, listed.end.offset, Math.floor(listed.mtimeMs)];
  if (start >= end) return { ...before, ...listed, reachMs };
  // The modification time dates only the last line. The others may precede the tick.
  const timeMs = before.listedMs < tickMs ? Math.min(mtimeMs, tickMs - 1) : mtimeMs;
  const append: Append = [start, end, Math.min(Math.floor(before.listedMs), mtimeMs), mtimeMs, timeMs];
  const recent = before.appends.filter(([, , , , earlierMs]) => earlierMs >= listed.listedMs - reachMs);
  return { ...listed, reachMs, appends: [...recent, append].slice(-MAX_APPENDS) };
}

/** Returns the state of a file whose text so far has no arrival. */
export const withoutArrivals = ({
  location,
  end,
  mtimeMs,
  listedMs,
}: Omit<Listed, "tickMs" | "fromMs">): FileGrowth => ({
  location,
  end,
  mtimeMs,
  listedMs,
  reachMs: 0,
  appends: [],
});

/** Text that was appended around `sinceMs` counts if most of its period follows, which also tolerates clocks that differ a little. */
export const arrivalsOf = ({ appends }: FileGrowth, { sinceMs }: ArrivalRequest, fromMs: number): readonly Arrival[] =>
  appends.flatMap(([start, end, afterMs, mtimeMs, timeMs]) =>
    timeMs >= fromMs && (afterMs + mtimeMs) / 2 >= sinceMs ? { start, end, timeMs } : [],
  );
