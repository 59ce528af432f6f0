/**
 * An extent is the time range outside which a query, or a series of queries over one snapshot, needs no records. A source may
 * omit those records, and a directory does not. Unlike seeking, this makes no assumption about their order.
 */

import { definedOnly } from "../base/defined-only.js";

/** In Unix milliseconds. An absent bound is open. */
export interface Extent {
  /** Inclusive. */
  readonly sinceMs?: number;
  /** Exclusive. */
  readonly untilMs?: number;
}

type Bounds = Partial<Record<keyof Extent, number | undefined>>;

/** Returns the bounds of a time range, moved outward by the given margins. Returns undefined if both are open. */
export function extentOf({ sinceMs, untilMs }: Bounds, beforeMs = 0, afterMs = 0): Extent | undefined {
  if (sinceMs === undefined && untilMs === undefined) return undefined;
  return definedOnly({
    sinceMs: sinceMs === undefined ? undefined : Math.floor(sinceMs - beforeMs),
    untilMs: untilMs === undefined ? undefined : Math.ceil(untilMs + afterMs),
  });
}

export const covers = (outer: Bounds = {}, inner: Bounds = {}): boolean =>
  (outer.sinceMs ?? -Infinity) <= (inner.sinceMs ?? -Infinity) &&
  (outer.untilMs ?? Infinity) >= (inner.untilMs ?? Infinity);

/** Returns the earliest timestamp of a line that is written from this Unix time on. Many logs round theirs down to a second. */
export const earliestTimestampMs = (writtenMs: number): number => Math.floor(writtenMs / 1000) * 1000;
