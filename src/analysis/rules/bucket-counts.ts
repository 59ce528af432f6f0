/** Sums the counts of time buckets over the windows and intervals of a rule. */

import { countBefore } from "../../base/binary-search.js";
import { msOf } from "../../base/time-units.js";
import type { AlertRule } from "../../job/alert-rule.js";
import { ticksFrom } from "../../job/late-records.js";
import type { ResultTable } from "../../job/result.js";
import { RangeSums } from "../series/statistics.js";

/** Sums the buckets that start in a half-open range of Unix milliseconds. */
export type RangeCounter = (fromMs: number, untilMs: number) => number;

/** Each row has the start of a bucket, and then counts. The rows must be sorted. */
export function rangeCounter(rows: ResultTable["rows"], column: number): RangeCounter {
  const startsMs = rows.map(([start]) => msOf(start));
  const sums = new RangeSums(rows.map((row) => Number(row[column] ?? 0)));
  const indexOf = (ms: number): number => countBefore(startsMs, (startMs) => startMs < ms);
  return (fromMs, untilMs) => sums.of(indexOf(fromMs), indexOf(untilMs));
}

/** How much of the time before a tick no earlier tick has read. */
export const intervalOf = ({ everyMs, windowMs }: AlertRule): number => Math.min(everyMs, windowMs);

/** Returns `Observation.counts`. */
export const intervalCounts = (
  rule: AlertRule,
  count: RangeCounter,
  firstMs: number,
  lastMs: number,
): readonly number[] =>
  ticksFrom(firstMs, lastMs, rule.everyMs).map((tickMs) => count(tickMs - intervalOf(rule), tickMs));
