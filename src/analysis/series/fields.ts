/** The roles of a log's fields, and the units of its durations, for every command and page. This also runs in a browser. */

import { sqlName } from "../../base/sql-text.js";
import type { ResultColumn } from "../../job/result.js";
import type { RunQuery } from "../run-query.js";

/** Splits `http.responseTime` into `http response time`. */
const wordsOf = (name: string): string =>
  name
    .replace(/([a-z\d])([A-Z])/g, "$1 $2")
    .toLowerCase()
    .replace(/[^\p{L}\d]+/gu, " ")
    .trim();

/** Fields that restate the record or its time. */
const DESCRIPTION = /\b(?:time|timestamp|ts|message|msg|stack|stacktrace|traceback)$|^date$/;
/** Fields that restate the outcome, unlike `cache_status` or `isolation_level`. */
const OUTCOME =
  /^(?:(?:http|response|res|upstream|downstream|origin|edge|log|sc|elb|target|request) )*(?:status|status code|response code|level(?: ?(?:name|no|value))?|lvl|severity(?: text| number)?)$/;
const DURATION =
  /\b(?:duration|latency|elapsed|took|rt|(?:request|response|upstream|query|exec\w*|process\w*) ?time|time taken)\b/;
const UNIT = / (?:(ms|msec|millis|milliseconds)|(us|micros|microseconds)|(ns|nanos|nanoseconds)|(s|secs?|seconds))$/;
const MS_PER_UNIT = [1, 1e-3, 1e-6, 1000];
/** The usual keys for the upstream times of nginx. */
const UPSTREAM_TIME = /^u[rch]t$/;
const SIZE = /\bbytes\b|^(?:size|length)$|\b(?:content|body|request|response) (?:size|length)$/;

/** Whether the values of a field may describe a cause. Identifiers pass, and are later dropped because none is frequent. */
export function isDimension(name: string, isNumeric: boolean): boolean {
  const words = wordsOf(name);
  const excluded = [DESCRIPTION, OUTCOME, DURATION, UPSTREAM_TIME, SIZE, ...(isNumeric ? [UNIT] : [])];
  return !name.startsWith("_") && !excluded.some((kind) => kind.test(words));
}

/** Returns the names of the columns whose values are worth counting. */
export const dimensionsOf = (columns: readonly ResultColumn[]): readonly string[] =>
  columns
    .filter(({ name, type }) => type !== "timestamp" && isDimension(name, type !== "string"))
    .map(({ name }) => name);

const ROLES = {
  trace: /\btrace ?id$|^trace$/,
  request: /\b(?:request|req|correlation) ?id$|(?:^| )rid$/,
  span: /(?<!parent )\bspan ?id$/,
  parent: /\bparent(?: ?span)? ?id$|^parent(?: span)?$/,
  service: /\bservice ?name$|^(?:(?:dd |fields |labels |resource )?service|svc|app|app ?name|application)$/,
  operation: /^(?:operation(?: ?name)?|(?:span ?)?name)$/,
  route: /^(?:route|endpoint)$/,
};
export type Role = keyof typeof ROLES;

/** Returns the names that have one of the roles, in the order of the roles. */
export const namesWithRole = (names: readonly string[], ...roles: readonly Role[]): readonly string[] =>
  roles.flatMap((role) => names.filter((name) => ROLES[role].test(wordsOf(name))));

/** Whether a field identifies one request. A request with many records is not a cause. */
export const isRequestId = (name: string): boolean =>
  namesWithRole([name], "trace", "request", "span", "parent").length > 0;

export const serviceFieldOf = (names: Iterable<string>): string | undefined => namesWithRole([...names], "service")[0];

/** A text column's `values` are a sample, which shows the unit of a duration. */
export type Field = ResultColumn & { readonly values?: readonly string[] };

/** Returns the columns of a table, and samples the durations that are text. `duration` names an additional one. */
export async function columnsOf(run: RunQuery, table = "logs", duration?: unknown): Promise<readonly Field[]> {
  const fields: Field[] = [...(await run({ sql: `SELECT * FROM ${table} LIMIT 0`, needsNoRows: true })).table.columns];
  const durations = durationsOf(fields).map(({ name }) => name);
  for (const [index, { name, type }] of fields.entries()) {
    if (type !== "string" || !(name === duration || durations.includes(name))) continue;
    const sql = `SELECT ${sqlName(name)} FROM ${table} WHERE ${sqlName(name)} IS NOT NULL LIMIT 200`;
    fields[index] = { name, type, values: (await run({ sql })).table.rows.map(String) };
  }
  return fields;
}

export interface Duration {
  readonly name: string;
  /** Whether its values are text, which may have a unit of its own, as in `9ms`. */
  readonly isText: boolean;
  /** For bare numbers. If the name has no unit, they are milliseconds, or seconds if any has a fraction. */
  readonly msPerUnit: number;
  /** SQL for the duration in milliseconds. */
  readonly sql: string;
}

const msPerUnitIn = (words: string): number | undefined =>
  MS_PER_UNIT[UNIT.exec(words)?.slice(1).findIndex(Boolean) ?? -1];

/** The servers that write these fields use seconds. */
const IN_SECONDS = /^(?:request|upstream|query)_time$/;
/** No service usually takes 50 s, so such numbers are nanoseconds. Nor does one usually take 3 s. */
const MIN_TYPICAL = { nanoseconds: 50_000, milliseconds: 3 };

/** Returns the unit that suits the `typical` number in a field, unless the field's name has one. */
function msPerUnitFor(name: string, typical: number): number | undefined {
  if (IN_SECONDS.test(name) || !(typical >= MIN_TYPICAL.milliseconds)) return undefined;
  return typical >= MIN_TYPICAL.nanoseconds ? 1e-6 : 1;
}

/** `typical` is the geometric mean of the field's numbers, if that is known. */
export function durationOf({ name, type, values = [] }: Field, typical = 0): Duration {
  const [column, isText] = [sqlName(name), type === "string"];
  const hasFractions = type === "f64" || values.some((value) => /\.\d+$/.test(value));
  const msPerUnit = msPerUnitIn(wordsOf(name)) ?? msPerUnitFor(name, typical) ?? (hasFractions ? 1000 : 1);
  // A cast converts text with a unit to seconds.
  const ofText = `CAST(${column} AS DOUBLE) * CASE WHEN ${column} ~ '[A-Za-z]$' THEN 1000 ELSE ${msPerUnit} END`;
  return { name, isText, msPerUnit, sql: isText ? ofText : msPerUnit === 1 ? column : `${column} * ${msPerUnit}` };
}

/** Converts one value of a duration field to milliseconds. Returns NaN unless it is a number, with or without a unit. */
export function durationMsOf(value: string, { msPerUnit }: Duration): number {
  const [, amount, unit] = /^(\d+(?:\.\d+)?(?:e[+-]?\d+)?) ?([nu\u00b5m]?s)?$/.exec(value) ?? [];
  return Number(amount) * (msPerUnitIn(` ${unit?.replace("µ", "u")}`) ?? msPerUnit);
}

/** Returns the columns that hold how long a request took, the most likely first. */
export function durationsOf(columns: readonly Field[]): readonly Duration[] {
  const measured = columns.filter(({ type }) => type !== "timestamp" && type !== "bool");
  const hasRequestTime = measured.some(({ name }) => name === "request_time");
  const named = measured.filter(({ name }) => DURATION.test(wordsOf(name)) && !(hasRequestTime && name === "rt"));
  const withUnit = measured.filter(
    ({ name, type }) => type !== "string" && UNIT.test(wordsOf(name)) && !/time|\bts|epoch|ttl/i.test(name),
  );
  return (named.length > 0 ? named : withUnit).map((field) => durationOf(field));
}
