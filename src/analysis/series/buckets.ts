/** Divides the time range of a log into the buckets of a series. */

import { sqlBucket } from "../../base/sql-text.js";
import { DAY_MS, MINUTE_MS } from "../../base/time-units.js";
import type { Spread } from "./baseline.js";
import { sum } from "./statistics.js";

/** The times of the first and last record, in milliseconds since 1970 UTC. */
export interface LogSpan {
  readonly firstMs: number;
  readonly lastMs: number;
}

export interface Buckets {
  readonly startMs: number;
  readonly stepMs: number;
  readonly length: number;
  /** SQL for the start of a record's bucket. */
  readonly sql: string;
  /** Excludes records that are too old to learn from. Undefined if there are none. */
  readonly condition: string | undefined;
}

/** Four weeks give the weekly cycle of the fifth. */
const MAX_HISTORY_MS = 35 * DAY_MS;
/** The bucket size for logs up to each length. All sizes divide a day. */
const STEPS = [
  { upToMs: 20 * MINUTE_MS, stepMs: 10_000 },
  { upToMs: 3 * DAY_MS, stepMs: MINUTE_MS },
  { upToMs: 15 * DAY_MS, stepMs: 5 * MINUTE_MS },
] as const;

export function bucketsOf({ firstMs, lastMs }: LogSpan): Buckets {
  const stepMs = STEPS.find(({ upToMs }) => lastMs - firstMs <= upToMs)?.stepMs ?? 15 * MINUTE_MS;
  const oldestMs = Math.floor((lastMs - MAX_HISTORY_MS) / DAY_MS) * DAY_MS;
  const startMs = Math.floor(Math.max(firstMs, oldestMs) / stepMs) * stepMs;
  return {
    startMs,
    stepMs,
    length: Math.floor((lastMs - startMs) / stepMs) + 1,
    sql: sqlBucket(stepMs / 1000),
    condition: firstMs < oldestMs ? `_time >= '${new Date(oldestMs).toISOString()}'` : undefined,
  };
}

/** Adds up every `width` counts, such that one of the sums starts at the index `boundary`. Omits partial sums. */
export function widened(counts: readonly number[], width: number, boundary: number): number[] {
  const whole = counts.slice(boundary % width);
  return Array.from({ length: whole.length / width }, (_, at) => sum(whole.slice(at * width, (at + 1) * width)));
}

/** Returns a WHERE clause, or nothing. Each condition has its own lines, because it may end in a comment. */
export function whereClause(...conditions: readonly (string | undefined)[]): string {
  const given = conditions.flatMap((condition) => (condition === undefined ? [] : `(\n${condition}\n)`));
  return given.length === 0 ? "" : `WHERE ${given.join(" AND ")}`;
}

/** Converts counts per bucket. */
export function perMinute({ low, typical, high }: Spread, stepMs: number): Spread {
  const factor = MINUTE_MS / stepMs;
  return { low: low * factor, typical: typical * factor, high: high * factor };
}
