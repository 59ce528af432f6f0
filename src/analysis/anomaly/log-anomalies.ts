/** Applies the detector to the volume of a log, and gives the normal ranges that a report states for an incident. */

import { HOUR_MS, MINUTE_MS, msOf } from "../../base/time-units.js";
import type { ResultTable } from "../../job/result.js";
import type { Spread } from "../series/baseline.js";
import { type Buckets, bucketsOf, type LogSpan, perMinute, whereClause, widened } from "../series/buckets.js";
import type { Histogram } from "../series/find-onset.js";
import type { RecordScope } from "../series/origins-query.js";
import { countsOf, rowsByBucket } from "../series/timeline.js";
import type { TimeWindow } from "../series/why-model.js";
import { withoutStrays } from "../strays.js";
import { canJudge, type Deviation, findAnomalies, MIN_HISTORY, nextRange } from "./detector.js";

export interface SeriesScope extends LogSpan, Pick<RecordScope, "where"> {
  /** SQL for a duration in milliseconds, if the log has one. */
  readonly duration?: string | undefined;
}

export interface LogSeries extends Pick<Buckets, "startMs" | "stepMs"> {
  readonly records: readonly number[];
  /** The 95th percentile in milliseconds, or null for a bucket with too few durations. */
  readonly latency: readonly (number | null)[];
}

/** Counts are per minute. */
export type TrafficAnomaly = Omit<Deviation, "detectedMs">;

/** The percentile of fewer durations is mostly noise. */
const MIN_DURATIONS = 20;
/** Traffic has harmless blips, so a deviation must last this many buckets. */
const MIN_BUCKETS = 3;
/** More than five weeks have. */
const MAX_BUCKETS = 10_000;

/** Returns the query for {@link seriesOf}. */
export function seriesQuery(scope: SeriesScope): string {
  const latency =
    scope.duration === undefined ? "" : `, count(${scope.duration}), approx_quantile(${scope.duration}, 0.95)`;
  const columns = `${bucketsOf(scope).sql}, count(*), min(_time), max(_time)${latency}`;
  return `SELECT ${columns} FROM logs ${whereClause(scope.where)} GROUP BY 1 ORDER BY 1 DESC LIMIT ${MAX_BUCKETS}`;
}

/** Returns the time range of a result of {@link seriesQuery}, without the records whose timestamps are far off. */
export function trustedSpan({ rows }: ResultTable): LogSpan | undefined {
  const kept = withoutStrays(rows.filter(([time]) => time !== null));
  const [newest, oldest] = [kept[0], kept.at(-1)];
  return newest && oldest && { firstMs: msOf(oldest[2]), lastMs: msOf(newest[3]) };
}

export function seriesOf(table: ResultTable, span: LogSpan): LogSeries {
  const buckets = bucketsOf(span);
  const rows = rowsByBucket(table.rows, buckets);
  const durations = countsOf(rows, 4);
  const latency = countsOf(rows, 5).map((value, index) => ((durations[index] ?? 0) < MIN_DURATIONS ? null : value));
  return { startMs: buckets.startMs, stepMs: buckets.stepMs, records: countsOf(rows, 1), latency };
}

/** Returns the latest rise and the latest drop of the traffic that last until `sinceMs` or later. */
export function findTrafficAnomalies(
  { startMs, stepMs, records }: LogSeries,
  sinceMs: number,
): readonly TrafficAnomaly[] {
  const fromIndex = Math.floor((sinceMs - startMs) / stepMs);
  // The first and last bucket are partly outside the log.
  const values = [null, ...records.slice(1, -1)];
  const all = findAnomalies({ startMs, stepMs, values, kind: "count" }, { fromIndex })
    .filter(({ fromMs, untilMs }) => untilMs - fromMs >= MIN_BUCKETS * stepMs)
    .map((deviation) => ({
      ...deviation,
      observed: (deviation.observed * MINUTE_MS) / stepMs,
      expected: perMinute(deviation.expected, stepMs),
    }));
  return ["up", "down"].flatMap((wanted) => all.findLast(({ direction }) => direction === wanted) ?? []);
}

/** Returns the range, per minute, that the counts before a window predict for a period of its length. */
export function expectedCount({ startMs, stepMs, matches }: Histogram, { fromMs, untilMs }: TimeWindow): Spread {
  const from = (fromMs - startMs) / stepMs;
  const width = Math.max(1, Math.min((untilMs - fromMs) / stepMs, Math.floor(from / MIN_HISTORY), HOUR_MS / stepMs));
  const values = widened(matches.slice(0, from), width, from).slice(-MAX_BUCKETS);
  return perMinute(nextRange({ startMs, stepMs: width * stepMs, values, kind: "count" }), width * stepMs);
}

/** Returns the typical 95th percentile in a window and its expected range, or undefined if too few buckets have one. */
export function latencyIn(
  { startMs, stepMs, latency }: LogSeries,
  { fromMs, untilMs }: TimeWindow,
): Pick<Deviation, "observed" | "expected"> | undefined {
  const [from, until] = [Math.max(0, Math.floor((fromMs - startMs) / stepMs)), Math.ceil((untilMs - startMs) / stepMs)];
  const during = latency.slice(from, until).filter((value) => value !== null);
  const observed = during.sort((left, right) => left - right)[during.length >> 1];
  const series = { startMs, stepMs, values: latency.slice(0, from), kind: "latency" } as const;
  return observed === undefined || !canJudge(series, from) ? undefined : { observed, expected: nextRange(series) };
}
