/** The queries for logs other than access logs: levels, messages and their origins. */

import { IS_FAILURE_BY_WORDS, LEVEL_OR_WORDS } from "../../analysis/error-conditions.js";
import { groupByPattern } from "../../analysis/patterns/count-patterns.js";
import { sqlBucket } from "../../base/sql-text.js";
import type { ReportOptions } from "../access-report.js";
import { clock, type QueryParameters, select } from "../report-queries.js";
import type { SlotGrid } from "../time-slots.js";
import type { IncidentScope, VerdictSpan } from "../verdict/incident.js";

/** Candidate field names in lowercase, in order of preference. */
const FIELDS = {
  host: ["host", "hostname", "_node", "host.name", "node"],
  app: [
    ...["app", "application", "service", "service.name", "program", "container", "logger", "component", "module"],
    ...["subsystem", "source", "process", "name"],
  ],
} as const;

/** SQL expressions. Undefined if the logs lack the field. */
export interface LogFields {
  readonly host: string | undefined;
  readonly app: string | undefined;
}

export function logFieldsOf(fields: ReadonlySet<string>): LogFields {
  const find = (names: readonly string[]): readonly string[] =>
    names.flatMap((name) => [...fields].find((field) => field.toLowerCase() === name) ?? []).map((name) => `"${name}"`);
  // Logs of different formats name their application differently.
  const apps = find(FIELDS.app).slice(0, 2).map(asText);
  return { host: find(FIELDS.host)[0], app: apps.length < 2 ? apps[0] : `coalesce(${apps.join(", ")})` };
}

const asText = (field: string): string => `CAST(${field} AS text)`;

const LABELS = {
  records: { subject: "The log's volume", panel: "levels" },
  errors: { subject: "Errors", panel: "levels" },
  latency: { subject: "The p95 duration", panel: "levels" },
} as const;

export function incidentScope(span: VerdictSpan, { where, fields, duration }: ReportOptions): IncidentScope {
  const { host } = logFieldsOf(fields);
  const machines = { hasNodes: fields.has("_node"), host: host === '"_node"' ? undefined : host };
  return {
    ...span,
    ...machines,
    minBadExcess: 10,
    where,
    duration,
    isError: IS_FAILURE_BY_WORDS,
    labels: LABELS,
  };
}

const LEVEL_COUNTS = [`${LEVEL_OR_WORDS} AS level`, "count(*) AS hits"];
const PRESENT = ["count(_time) AS with_time", "count(_level) AS with_level"];
const TIME_RANGE = ["min(_time) AS first_time", "max(_time) AS last_time"];

/** Returns a query with one row: `with_time, with_level, first_time, last_time`. */
export const rangeQuery = (parameters: QueryParameters): string => select(parameters, [...PRESENT, ...TIME_RANGE]);

/** Returns a query with rows of `first_time, hits` for each day, oldest first. */
export const daysQuery = (parameters: QueryParameters): string =>
  select(parameters, ["min(_time) AS first_time", "count(*) AS hits"], {
    where: "_time IS NOT NULL",
    tail: "GROUP BY date_trunc('day', _time) ORDER BY 1",
  });

const slotOf = (parameters: QueryParameters, grid: SlotGrid | undefined): string =>
  grid === undefined ? "0" : sqlBucket(grid.slotSeconds, clock(parameters));

/** Returns a query with rows of `slot, level, hits`. */
export const levelsQuery = (parameters: QueryParameters, grid: SlotGrid | undefined): string =>
  select(parameters, [`${slotOf(parameters, grid)} AS slot`, ...LEVEL_COUNTS], { tail: "GROUP BY 1, 2" });

/** Returns SQL for a column's value in the latest record. Without timestamps, that is the last one in the file. */
const latest = (column: string): string => `max_by(${column}, coalesce(epoch_us(_time), 0))`;

/**
 * Returns a query with one row per template, level and exception, most frequent first. `keys` has the SQL for a template
 * and for the key of an exception. `now` and `before` are conditions for the compared periods.
 */
export function templatesQuery(
  parameters: QueryParameters,
  keys: { readonly pattern: string; readonly thrownKey: string },
  now: string,
  before: string,
): string {
  const { pattern, thrownKey } = keys;
  const columns = [
    `${pattern} AS template`,
    `${LEVEL_OR_WORDS} AS level`,
    `${thrownKey} AS thrown`,
    "count(*) AS hits",
    `count_if(${now}) AS now`,
    `count_if(${before}) AS before`,
    `${latest("_raw")} AS line`,
    `${latest("_file")} AS file`,
    `${latest("_offset")} AS position`,
    ...(parameters.fields.has("_node") ? [`${latest("_node")} AS node`] : []),
    ...TIME_RANGE,
  ];
  return select(parameters, columns, { tail: groupByPattern(pattern) });
}

/** Returns a query with rows of `label, level, hits` for a field. */
export const writersQuery = (parameters: QueryParameters, field: string): string =>
  select(parameters, [`${asText(field)} AS label`, ...LEVEL_COUNTS], { tail: "GROUP BY 1, 2" });

/** Returns a query with the columns of {@link writersQuery} and {@link rangeQuery} for each file or other `origin`, and `now, with_text`. */
export function filesQuery(parameters: QueryParameters, now: string, origin = "_file"): string {
  const counts = [...LEVEL_COUNTS, `count_if(${now}) AS now`, "count_if(_raw <> '') AS with_text"];
  return select(parameters, [`${origin} AS label`, ...counts, ...PRESENT, ...TIME_RANGE], { tail: "GROUP BY 1, 2" });
}

/** Maximum cells per table. A result of this size may be truncated. */
export const MAX_CELLS = 200_000;

/** Returns a query with rows of `slot, label, level, hits` for a field, or for the SQL of a template. */
export function cellsQuery(
  parameters: QueryParameters,
  grid: SlotGrid | undefined,
  field: string,
  { maxCells = MAX_CELLS, skipsNull = false } = {},
): string {
  return select(parameters, [`${slotOf(parameters, grid)} AS slot`, `${asText(field)} AS label`, ...LEVEL_COUNTS], {
    where: skipsNull ? `${field} IS NOT NULL` : undefined,
    tail: `GROUP BY 1, 2, 3 LIMIT ${maxCells}`,
  });
}
