/** A metric that is computed from logs, and the query that counts a chunk for it. */

import { sqlName } from "../base/sql-text.js";
import type { FieldSet } from "../engine/front/formats.js";
import { fieldTestsOf, type Search } from "../engine/front/search.js";

export interface MetricQuery {
  readonly name: string;
  /** In the syntax of `logmr search`. Empty for all records. */
  readonly search: string;
  /** The name and the SQL expression of each label. */
  readonly labels: readonly (readonly [name: string, sql: string])[];
  /** A SQL expression. Without it, each record adds 1. */
  readonly value: string | undefined;
  /** The finite upper bounds of a histogram, in ascending order. Undefined for a counter. */
  readonly buckets: readonly number[] | undefined;
}

/** What some records add to a metric. */
export interface MetricCounts {
  /** By {@link labelKeyOf}. A counter has one number, and a histogram its sum, its count and its cumulative buckets. */
  readonly series: Map<string, number[]>;
  /** The records whose value was NULL, negative or not finite. */
  skipped: number;
  unparsed: number;
  /** The number of times that lines could not be counted. */
  gaps: number;
}

const MAX_LABEL_BYTES = 128;
/** The key of the records that exceed a limit. */
export const OVERFLOW = 'overflow="true"';

/** Returns the labels in Prometheus's text format, without braces. An empty label is omitted, which means the same there. */
export function labelKeyOf({ labels }: MetricQuery, values: readonly string[]): string {
  if (values.some((value) => Buffer.byteLength(value) > MAX_LABEL_BYTES)) return OVERFLOW;
  const escaped = (value: string): string => value.replace(/["\\]/g, "\\$&").replaceAll("\n", "\\n");
  return values.flatMap((value, index) => (value === "" ? [] : `${labels[index]?.[0]}="${escaped(value)}"`)).join();
}

export function addTo(totals: number[], added: readonly number[]): void {
  for (const [index, amount] of added.entries()) totals[index] = (totals[index] ?? 0) + amount;
}

/** The names of fields ignore case, unlike those of metrics and labels. */
const fieldName = (metric: number, part: number | "value"): string => `metric_${metric}_${part}`;

/** Returns the expressions as computed fields, in which a column that a file lacks is NULL. `id` is unique within a scan. */
export const fieldSetOf = ({ name, labels, value }: MetricQuery, id: number): FieldSet => ({
  name,
  files: ["**"],
  fields: [
    ...labels.map(([label, sql], index) => ({ name: fieldName(id, index), sql, place: `label ${label}` })),
    ...(value === undefined ? [] : [{ name: fieldName(id, "value"), sql: value, place: "value" }]),
  ],
});

/** A search for text alone also finds the lines that do not parse, such as a panic in a JSON log. */
const includesUnparsed = ({ text, root }: Search): boolean => text !== "" && fieldTestsOf(root).length === 0;

/** A whole number has the same label after a fraction has widened its column. */
function labelSql(column: string): string {
  const text = `CAST(${column} AS VARCHAR)`;
  return `CASE WHEN typeof(${column}) = 'DOUBLE' THEN regexp_replace(${text}, '[.]0$', '') ELSE ${text} END`;
}

/** Returns a query for the labels, the number of matches and, given a value, its sum, its count and the buckets. */
export function metricSql(metric: MetricQuery, id: number, search: Search, predicate: string): string {
  const keys = metric.labels.map((_, index) => labelSql(sqlName(fieldName(id, index))));
  const value = `TRY_CAST(${sqlName(fieldName(id, "value"))} AS DOUBLE)`;
  const upTo = (bound: number): string => `${value} >= 0 AND ${value} <= ${bound.toExponential()}`;
  const counts = [Number.MAX_VALUE, ...(metric.buckets ?? [])].map((bound) => `count_if(${upTo(bound)})`);
  const measures =
    metric.value === undefined ? [] : [`sum(${value}) FILTER (WHERE ${upTo(Number.MAX_VALUE)})`, ...counts];
  const groups = keys.length === 0 ? "" : ` GROUP BY ${keys.map((_, index) => index + 1).join(", ")}`;
  const table = includesUnparsed(search) ? "records()" : "logs";
  return `SELECT ${[...keys, "count(*)", ...measures].join(", ")} FROM ${table} WHERE ${predicate}${groups}`;
}
