/** Divides a time range into the buckets of a histogram. */

import { stepOf } from "../../charts/time-step.js";
import type { Interval } from "./model.js";

/** Six hours in steps of two minutes, and the partial buckets at both ends. */
const MAX_BUCKETS = 182;

/** The first and the last bucket may extend beyond the range. */
export function gridOf({ sinceMs, untilMs }: Interval): Readonly<Record<"startMs" | "stepMs" | "buckets", number>> {
  const stepMs = stepOf(untilMs - sinceMs, MAX_BUCKETS);
  const startMs = Math.floor(sinceMs / stepMs) * stepMs;
  return { startMs, stepMs, buckets: Math.ceil((untilMs - startMs) / stepMs) };
}
