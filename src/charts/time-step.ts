/** Chooses the width of time buckets. */

import { DAY_MS, HOUR_MS, MINUTE_MS } from "../base/time-units.js";

/** Each divides a day. */
export const STEPS_MS = [
  ...[1, 2, 5, 10, 15, 30].map((seconds) => seconds * 1000),
  ...[1, 2, 5, 10, 15, 30].map((minutes) => minutes * MINUTE_MS),
  ...[1, 2, 3, 6, 12].map((hours) => hours * HOUR_MS),
];
/** A panel is about 500 pixels wide. */
const MAX_BUCKETS = 96;

/** Returns the smallest round step that divides a duration into at most `count` parts. */
export const stepOf = (durationMs: number, count: number): number =>
  STEPS_MS.find((stepMs) => durationMs <= stepMs * count) ?? Math.ceil(durationMs / count / DAY_MS) * DAY_MS;

/** Returns the width of `$time` in a range of this length. */
export const bucketMsOf = (durationMs: number): number => Math.min(DAY_MS, stepOf(durationMs, MAX_BUCKETS));
