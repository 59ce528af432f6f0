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
  const keys = [hasTimes ? "$time" : [], choice.by === "" ? [] : sqlName(choice.by)].flat();
  const where = condition === "true" ? "" : `\nWHERE ${condition}`;
  const groups = keys.length === 0 ? "" : "\nGROUP BY ALL";
  return `SELECT ${[...keys, measurementOf(choice, columns)].join(", ")}\nFROM records()${where}${groups}`;
}
