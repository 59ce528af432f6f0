/** The first scan: counts the matches and the other records over time, and lists the files. */

import type { ResultTable, Value } from "../../job/result.js";
import type { RunQuery } from "../run-query.js";
import { withoutStrays } from "../strays.js";
import { HOUR_MS, MINUTE_MS, msOf } from "../time-units.js";
import type { Histogram } from "./find-onset.js";
import { sum } from "./statistics.js";

/** Older records are ignored. */
export const MAX_SPAN_MS = 28 * 24 * HOUR_MS;
/** A log with fewer minutes is counted again in shorter buckets. */
const MIN_BUCKETS = 20;
const SHORT_STEPS_MS = [1000, 5000, 10_000];

/** Warnings and errors often rise together, so only the other records measure the traffic. */
const TROUBLE = "_level IN ('warn', 'error', 'fatal')";

export interface Timeline extends Histogram {
  readonly traffic: readonly number[];
  /** The values of the extra aggregates, by bucket. */
  readonly extras: readonly (readonly Value[])[];
  /** The time of the last record. */
  readonly lastMs: number;
  /** The number of matches that have no timestamp. */
  readonly undated: number;
  readonly records: number;
  readonly recordsWithLevel: number;
  /** The result of the additional query. */
  readonly origins: ResultTable | undefined;
}

/** Returns undefined if no record has a timestamp. `extras` are more aggregates to compute for each bucket. */
export async function readTimeline(
  run: RunQuery,
  condition: string,
  originsSql: string,
  extras: readonly string[] = [],
  stepMs = MINUTE_MS,
): Promise<Timeline | undefined> {
  const filters = [condition, `(${condition} OR ${TROUBLE}) IS NOT TRUE`, "_level IS NOT NULL"];
  const aggregates = [...filters.map((filter) => `count(*) FILTER (WHERE ${filter})`), ...extras].join(", ");
  const { table, also } = await run({
    sql: `SELECT ${bucketSql(stepMs)}, count(*), max(_time), ${aggregates} FROM logs
      GROUP BY 1 ORDER BY 1 DESC NULLS FIRST LIMIT ${MAX_SPAN_MS / MINUTE_MS}`,
    also: [originsSql],
  });
  const dated = withoutStrays(table.rows.filter(([time]) => time !== null));
  const rows = dated.filter(([time]) => msOf(dated[0]?.[0]) - msOf(time) < MAX_SPAN_MS);
  const [newest, oldest] = [rows[0], rows.at(-1)];
  if (newest === undefined || oldest === undefined) return undefined;
  const startMs = msOf(oldest[0]);
  const length = (msOf(newest[0]) - startMs) / stepMs + 1;
  if (stepMs === MINUTE_MS && length < MIN_BUCKETS) {
    return await readTimeline(run, condition, originsSql, extras, SHORT_STEPS_MS[Math.min(2, Math.floor(length / 3))]);
  }
  const byBucket = new Map(rows.map((row) => [(msOf(row[0]) - startMs) / stepMs, row]));
  const buckets = Array.from({ length }, (_, index) => byBucket.get(index) ?? []);
  const counts = (column: number): number[] => buckets.map((row) => Number(row[column] ?? 0));
  return {
    ...{ startMs, stepMs, matches: counts(3), traffic: counts(4) },
    ...{ lastMs: msOf(newest[2]), records: sum(counts(1)), recordsWithLevel: sum(counts(5)) },
    extras: buckets.map((row) => row.slice(6)),
    undated: Number(table.rows.find(([time]) => time === null)?.[3] ?? 0),
    origins: also[0]?.table,
  };
}

export const bucketSql = (stepMs: number): string => `time_bucket('${stepMs / 1000} seconds', _time)`;
export const sqlTime = (ms: number): string => `TIMESTAMP '${isoOf(ms)}'`;
export const textOf = (value: Value | undefined): string | null => (value == null ? null : String(value));
export const isoOf = (ms: number): string => new Date(ms).toISOString();
