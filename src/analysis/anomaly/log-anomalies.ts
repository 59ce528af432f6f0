/** Applies the detector to the volume, the errors and the latency of a log. */

import type { ResultTable } from "../../job/result.js";
import { withoutStrays } from "../strays.js";
import { HOUR_MS, msOf } from "../time-units.js";
import { findOnset } from "../why/find-onset.js";
import { type Buckets, bucketsOf, columnOf, type LogSpan, perMinute, whereClause, widened } from "./buckets.js";
import { type Deviation, findAnomalies, MIN_HISTORY, nextRange } from "./detector.js";

export interface SeriesScope extends LogSpan {
  /** A SQL condition that limits the records. */
  readonly where?: string | undefined;
  /** The SQL condition for an error. */
  readonly isError: string;
  /** SQL for a duration in milliseconds, if the log has one. */
  readonly duration?: string | undefined;
}

export interface LogSeries extends Pick<Buckets, "startMs" | "stepMs"> {
  readonly records: readonly number[];
  readonly errors: readonly number[];
  /** The 95th percentile in milliseconds, or null for a bucket with too few durations. */
  readonly latency: readonly (number | null)[];
}

/** Counts are per minute, and latency is in milliseconds. */
export interface LogAnomaly extends Omit<Deviation, "detectedMs" | "basis"> {
  readonly measure: "records" | "errors" | "latency";
}

/** The percentile of fewer durations is mostly noise. */
const MIN_DURATIONS = 20;
/** Traffic and latency have harmless blips, so their deviations must last this many buckets. */
const MIN_BUCKETS = 3;
/** More than five weeks have. */
const MAX_BUCKETS = 10_000;

/** Returns the query for {@link seriesOf}. */
export function seriesQuery(scope: SeriesScope): string {
  const latency = scope.duration === undefined ? "" : `, count(${scope.duration}), p95(${scope.duration})`;
  const columns = `${bucketsOf(scope).sql}, count(*), min(_time), max(_time), count_if(${scope.isError})${latency}`;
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
  const column = (index: number): number[] => columnOf(table, index, buckets);
  const durations = column(5);
  const latency = column(6).map((value, index) => ((durations[index] ?? 0) < MIN_DURATIONS ? null : value));
  return { startMs: buckets.startMs, stepMs: buckets.stepMs, records: column(1), errors: column(4), latency };
}

/** Returns the latest deviation of each kind that lasts until `sinceMs` or later. Fewer errors or faster requests are none. */
export function findLogAnomalies(series: LogSeries, sinceMs: number): readonly LogAnomaly[] {
  const { startMs, stepMs, records, latency } = series;
  const fromIndex = Math.floor((sinceMs - startMs) / stepMs);
  const find = (values: readonly (number | null)[], kind: "count" | "latency"): readonly Deviation[] =>
    findAnomalies({ startMs, stepMs, values, kind }, { fromIndex }).filter(
      ({ fromMs, untilMs }) => untilMs - fromMs >= MIN_BUCKETS * stepMs,
    );
  // The first and last bucket are partly outside the log.
  const volume = find([null, ...records.slice(1, -1)], "count").map((deviation) => ({
    ...deviation,
    observed: (deviation.observed * 60_000) / stepMs,
    expected: perMinute(deviation.expected, stepMs),
  }));
  const latest = (
    measure: LogAnomaly["measure"],
    all: readonly Deviation[],
    direction: Deviation["direction"],
  ): LogAnomaly[] =>
    all
      .filter((deviation) => deviation.direction === direction)
      .slice(-1)
      .map((deviation) => ({ measure, ...deviation }));
  return [
    ...errorRise(series).filter(({ untilMs }) => untilMs > sinceMs),
    ...latest("latency", find(latency, "latency"), "up"),
    ...latest("records", volume, "up"),
    ...latest("records", volume, "down"),
  ];
}

/**
 * Errors are often too rare to be judged bucket by bucket, and should be judged relative to the traffic. The test of
 * `logmr why` does both, and the two commands then agree. The detector supplies the range for a period of that length.
 */
function errorRise({ startMs, stepMs, records, errors }: LogSeries): readonly LogAnomaly[] {
  const traffic = records.map((count, index) => count - (errors[index] ?? 0));
  const rise = findOnset({ startMs, stepMs, matches: errors, traffic });
  if (rise === undefined) return [];
  const { fromMs, untilMs, perMinute: observed, isOngoing: ongoing } = rise;
  const from = (fromMs - startMs) / stepMs;
  const width = Math.max(1, Math.min((untilMs - fromMs) / stepMs, Math.floor(from / MIN_HISTORY), HOUR_MS / stepMs));
  const values = widened(errors.slice(0, from), width, from);
  const expected = perMinute(nextRange({ startMs, stepMs: width * stepMs, values, kind: "count" }), width * stepMs);
  return observed > expected.high
    ? [{ measure: "errors", direction: "up", fromMs, untilMs, ongoing, observed, expected }]
    : [];
}
