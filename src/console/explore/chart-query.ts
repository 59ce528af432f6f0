/** Turns the menus of Explore's chart into SQL. */

import { sqlName } from "../../base/sql-text.js";
import type { ColumnsEvent } from "./model.js";

export const AGGREGATES = {
  count: "Lines",
  distinct: "Distinct values",
  sum: "Sum",
  avg: "Average",
  min: "Minimum",
  max: "Maximum",
  median: "Median",
  p95: "95th percentile",
  p99: "99th percentile",
} as const;

export type Aggregate = keyof typeof AGGREGATES;

interface ChartChoice {
  readonly aggregate: Aggregate;
  /** A count of lines ignores it. */
  readonly field: string;
  /** Empty for one series. */
  readonly by: string;
  /** The expression for `by`, if that is not a column. */
  readonly bySql?: string | undefined;
}

/** Returns the fields that an aggregate accepts, the likeliest first. */
export function fieldsFor(aggregate: Aggregate, { names, durations, numbers }: ColumnsEvent): readonly string[] {
  return aggregate === "distinct" ? names : [...new Set([...durations, ...numbers])];
}

function measurementOf({ aggregate, field }: ChartChoice, { durations, numbers }: ColumnsEvent): string {
  if (aggregate === "count") return "count(*) AS lines";
  if (aggregate === "distinct") return `count(DISTINCT ${sqlName(field)})`;
  if (numbers.includes(field) || !durations.includes(field)) return `${aggregate}(${sqlName(field)})`;
  return `${aggregate}(CAST(${sqlName(field)} AS DOUBLE))`;
}

/** `condition` is the SQL of the search. The query has `$time`, unless the logs have no times. */
export function chartSql(choice: ChartChoice, columns: ColumnsEvent, condition: string, hasTimes: boolean): string {
  const { aggregate, field, by, bySql } = choice;
  const label = bySql === undefined ? sqlName(by) : `${bySql} AS ${sqlName(by)}`;
  const keys = [hasTimes ? "$time" : [], by === "" ? [] : label].flat();
  // Lines without the field would only add empty series.
  const tests = [
    condition === "true" ? [] : condition,
    aggregate === "count" ? [] : `${sqlName(field)} IS NOT NULL`,
  ].flat();
  const where = tests.length === 0 ? "" : `\nWHERE ${tests.length === 1 ? tests[0] : `(${tests[0]}) AND ${tests[1]}`}`;
  const groups = keys.length === 0 ? "" : "\nGROUP BY ALL";
  return `SELECT ${[...keys, measurementOf(choice, columns)].join(", ")}\nFROM records()${where}${groups}`;
}
