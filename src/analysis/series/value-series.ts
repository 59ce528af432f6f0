/** Counts the matches and averages the durations of frequent values, bucket by bucket, over the last hours. */

import { msOf } from "../../base/time-units.js";
import type { ResultTable, Value } from "../../job/result.js";
import { whereClause } from "./buckets.js";
import type { FieldValue } from "./dimensions.js";
import { type Candidates, candidateSql } from "./sample-values.js";
import {
  bucketSql,
  CLASSES_PER_DOUBLING,
  endOf,
  type Grid,
  indexAt,
  type Measures,
  matchAggregates,
  sizeClassSql,
} from "./timeline.js";

export interface Tallies {
  readonly records: number[];
  readonly matches: number[];
  /** The requests that were counted, and the sum of the base-2 logarithms of their durations. */
  readonly timed: number[];
  readonly doublings: number[];
}

export interface ValueSeries extends FieldValue, Tallies {
  /** The time of the first match in each bucket, or infinity. */
  readonly firstMatchMs: number[];
  /** The records that have any value in this dimension. */
  readonly withField: Tallies;
}

/** How many records each counted one stands for. */
export type Strides = Readonly<Record<"matches" | "others", number>>;

/** Two conditions for a sample. */
export interface Sampling {
  readonly counted: string;
  /** The scan parses all fields only of these records, which include the counted ones. Its queries must all have this condition. */
  readonly parsed: string;
}

/** Without `sampling`, it counts all records. */
export function valueSeriesSql(
  candidates: Candidates,
  { where, condition, durationSql }: Measures,
  { stepMs }: Grid,
  sampling: Sampling | undefined,
): string {
  const { sql } = candidates.dimension;
  const durations = durationSql === undefined ? "" : `, count(${durationSql}), sum(${sizeClassSql(durationSql)})`;
  const bucket = sampling ? `CASE WHEN ${sampling.counted} THEN ${bucketSql(stepMs)} END` : bucketSql(stepMs);
  return `SELECT ${candidateSql(candidates)}, ${bucket}, count(*), ${matchAggregates(condition).join(", ")}${durations}
    FROM records() ${whereClause(where, sampling?.parsed, `${sql} IS NOT NULL`)} GROUP BY 1, 2`;
}

/** Reads the result of {@link valueSeriesSql}. */
export function valueSeriesOf(
  { dimension, values }: Candidates,
  table: ResultTable,
  grid: Grid,
  strides: Strides,
): readonly ValueSeries[] {
  const filled = (value = 0): number[] => new Array<number>(grid.length).fill(value);
  const empty = (): Tallies => ({ records: filled(), matches: filled(), timed: filled(), doublings: filled() });
  const withField = empty();
  const all = new Map<unknown, ValueSeries>(
    values.map((value) => [
      value,
      { ...empty(), dimension, value, withField, firstMatchMs: filled(Number.POSITIVE_INFINITY) },
    ]),
  );
  // A shared scan may cover more than the grid.
  const isInGrid = (bucket: Value): boolean =>
    bucket !== null && msOf(bucket) >= grid.startMs && msOf(bucket) < endOf(grid);
  for (const row of table.rows.filter(([, bucket]) => isInGrid(bucket ?? null))) {
    const index = indexAt(grid, msOf(row[1]));
    addRow(withField, index, row, strides);
    const series = all.get(row[0]);
    if (series === undefined) continue;
    addRow(series, index, row, strides);
    if (row[4] !== null) series.firstMatchMs[index] = msOf(row[4]);
  }
  return [...all.values()];
}

function addRow(
  { records, matches, timed, doublings }: Tallies,
  index: number,
  row: readonly Value[],
  strides: Strides,
): void {
  const matched = strides.matches * Number(row[3]);
  records[index] = (records[index] ?? 0) + matched + strides.others * (Number(row[2]) - Number(row[3]));
  matches[index] = (matches[index] ?? 0) + matched;
  timed[index] = (timed[index] ?? 0) + Number(row[5] ?? 0);
  doublings[index] = (doublings[index] ?? 0) + Number(row[6] ?? 0) / CLASSES_PER_DOUBLING;
}
