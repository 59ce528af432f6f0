/** Divides a time range into the buckets of a histogram. The page uses the same steps for its axis. */

import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../base/time-units.js";
import type { Interval } from "./model.js";

/** Each divides a day. */
const STEPS_MS = [
  ...[1, 2, 5, 10, 15, 30].map((seconds) => seconds * 1000),
  ...[1, 2, 5, 10, 15, 30].map((minutes) => minutes * MINUTE_MS),
  ...[1, 2, 3, 6, 12].map((hours) => hours * HOUR_MS),
];
/** Six hours in steps of two minutes, and the partial buckets at both ends. */
const MAX_BUCKETS = 182;

/** Returns the smallest round step that divides a duration into at most `count` parts. */
export const stepOf = (durationMs: number, count = MAX_BUCKETS): number =>
  STEPS_MS.find((stepMs) => durationMs <= stepMs * count) ?? Math.ceil(durationMs / count / DAY_MS) * DAY_MS;

/** The first and the last bucket may extend beyond the range. */
export function gridOf({ sinceMs, untilMs }: Interval): Readonly<Record<"startMs" | "stepMs" | "buckets", number>> {
  const stepMs = stepOf(untilMs - sinceMs);
  const startMs = Math.floor(sinceMs / stepMs) * stepMs;
  return { startMs, stepMs, buckets: Math.ceil((untilMs - startMs) / stepMs) };
}
