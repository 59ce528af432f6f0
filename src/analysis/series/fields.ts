/** Classifies the columns of a log by their names and types. */

import { sqlName } from "../../base/sql-text.js";
import type { ResultColumn } from "../../job/result.js";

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

const IDS = {
  trace: /\btrace ?id$|^trace$/,
  request: /\b(?:request|req|correlation) ?id$|^rid$/,
  span: /(?<!parent )\bspan ?id$/,
  parent: /\bparent(?: ?span)? ?id$|^parent(?: span)?$/,
};
export type IdKind = keyof typeof IDS;

export const idFieldsOf = (columns: readonly ResultColumn[], kind: IdKind): readonly string[] =>
  columns.map(({ name }) => name).filter((name) => IDS[kind].test(wordsOf(name)));

/** Whether a field identifies one request. A request with many records is not a cause. */
export const isRequestId = (name: string): boolean => Object.values(IDS).some((id) => id.test(wordsOf(name)));

/** Returns the field that names the service of a record, if there is one. */
export const serviceFieldOf = (names: Iterable<string>): string | undefined =>
  [...names].find((name) => /\bservice name$|^(?:service|svc|app|app ?name|application)$/.test(wordsOf(name)));

export interface Duration {
  readonly name: string;
  /** Whether its values are text such as `9ms`, which is read as seconds. */
  readonly isText: boolean;
  /** If the name has no unit, integers are taken as milliseconds, and fractions as seconds. */
  readonly msPerUnit: number;
  /** SQL for the duration in milliseconds. */
  readonly sql: string;
}

export function durationOf({ name, type }: ResultColumn): Duration {
  const unit = UNIT.exec(wordsOf(name))?.findIndex((group, index) => index > 0 && group !== undefined);
  const value = type === "string" ? `CAST(${sqlName(name)} AS DOUBLE)` : sqlName(name);
  const msPerUnit = MS_PER_UNIT[(unit ?? 0) - 1] ?? (type === "i64" ? 1 : 1000);
  return { name, isText: type === "string", msPerUnit, sql: msPerUnit === 1 ? value : `${value} * ${msPerUnit}` };
}

/** Returns the columns that hold how long a request took, the most likely first. */
export function durationsOf(columns: readonly ResultColumn[]): readonly Duration[] {
  const measured = columns.filter(({ type }) => type !== "timestamp" && type !== "bool");
  const hasRequestTime = measured.some(({ name }) => name === "request_time");
  const named = measured.filter(({ name }) => DURATION.test(wordsOf(name)) && !(hasRequestTime && name === "rt"));
  const withUnit = measured.filter(
    ({ name, type }) => type !== "string" && UNIT.test(wordsOf(name)) && !/time|\bts|epoch|ttl/i.test(name),
  );
  return (named.length > 0 ? named : withUnit).map(durationOf);
}
