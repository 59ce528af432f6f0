/** Operations on periods of time. */

import { sqlTime } from "../../base/sql-text.js";
import { MINUTE_MS } from "../../base/time-units.js";
import { fraction, sum } from "./statistics.js";
import { type Grid, indexAt } from "./timeline.js";
import type { TimeWindow } from "./why-model.js";

export const overlaps = (one: TimeWindow, other: TimeWindow): boolean =>
  other.fromMs < one.untilMs && one.fromMs < other.untilMs;

/** Returns the shortest window that contains all of the given ones. */
export const hullOf = (windows: readonly TimeWindow[]): TimeWindow => ({
  fromMs: Math.min(...windows.map(({ fromMs }) => fromMs)),
  untilMs: Math.max(...windows.map(({ untilMs }) => untilMs)),
});

export const windowSql = ({ fromMs, untilMs }: TimeWindow): string =>
  `_time >= ${sqlTime(fromMs)} AND _time < ${sqlTime(untilMs)}`;

/** Sums the counts of the buckets that the window touches. */
export const countIn = (counts: readonly number[], grid: Grid, { fromMs, untilMs }: TimeWindow): number =>
  sum(counts.slice(Math.max(0, indexAt(grid, fromMs)), Math.max(0, indexAt(grid, untilMs - 1) + 1)));

/** Returns the count and the rate in a window, and the rate of all earlier buckets. */
export function ratesIn(counts: readonly number[], grid: Grid, { fromMs, untilMs }: TimeWindow) {
  const matches = countIn(counts, grid, { fromMs, untilMs });
  const usualPerMinute = fraction(MINUTE_MS * sum(counts.slice(0, indexAt(grid, fromMs))), fromMs - grid.startMs);
  return { matches, perMinute: (matches * MINUTE_MS) / (untilMs - fromMs), usualPerMinute };
}
