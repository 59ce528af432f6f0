/** Classifies the columns of a log by their names and types. */

import { sqlName } from "../../engine/front/search.js";
import type { ResultColumn } from "../../job/result.js";

/** Splits `http.responseTime` into `http response time`. */
const wordsOf = (name: string): string =>
  name
    .replace(/([a-z\d])([A-Z])/g, "$1 $2")
    .toLowerCase()
    .replace(/[^\p{L}\d]+/gu, " ")
    .trim();

/** Fields that restate the record, its time or its outcome. */
const DESCRIPTION =
  /\b(?:time|timestamp|ts|date|message|msg|stack|stacktrace|traceback|level|levelname|levelno|lvl|severity|status|status code|response code)$/;
const DURATION =
  /\b(?:duration|latency|elapsed|took|rt|(?:request|response|upstream|query|exec\w*|process\w*|run) ?time|time taken)\b/;
const UNIT = /\b(?:(ms|msec|millis|milliseconds)|(us|micros|microseconds)|(ns|nanos|nanoseconds)|(s|secs?|seconds))$/;
const MS_PER_UNIT = [1, 1e-3, 1e-6, 1000];
const SIZE = /\b(?:bytes|size|length)\b/;

/** Whether the values of a field may describe a cause. Identifiers pass, and are later dropped because none is frequent. */
export function isDimension(name: string): boolean {
  const words = wordsOf(name);
  return (
    !name.startsWith("_") && ![DESCRIPTION, DURATION, SIZE].some((kind) => kind.test(words)) && !UNIT.exec(words)?.index
  );
}

/** Returns the names of the columns whose values are worth counting. */
export const dimensionsOf = (columns: readonly ResultColumn[]): readonly string[] =>
  columns.filter(({ name, type }) => type !== "timestamp" && isDimension(name)).map(({ name }) => name);

export interface Duration {
  readonly name: string;
  /** A SQL expression in the field's own unit, which is seconds for text such as `9ms`. */
  readonly value: string;
  /** The same in milliseconds. If the name has no unit, integers are taken as milliseconds, and fractions as seconds. */
  readonly sql: string;
}

export function durationOf({ name, type }: ResultColumn): Duration {
  const unit = UNIT.exec(wordsOf(name))?.findIndex((group, index) => index > 0 && group !== undefined);
  const value = type === "string" ? `CAST(${sqlName(name)} AS DOUBLE)` : sqlName(name);
  return { name, value, sql: `${value} * ${MS_PER_UNIT[(unit ?? 0) - 1] ?? (type === "i64" ? 1 : 1000)}` };
}

/** Returns the columns that hold how long a request took, the most likely first. */
export function durationsOf(columns: readonly ResultColumn[]): readonly Duration[] {
  const measured = columns.filter(({ type }) => type !== "timestamp" && type !== "bool");
  const hasRequestTime = measured.some(({ name }) => name === "request_time");
  const named = measured.filter(({ name }) => DURATION.test(wordsOf(name)) && !(hasRequestTime && name === "rt"));
  const withUnit = measured.filter(({ name }) => UNIT.exec(wordsOf(name))?.index && !/time|ts|epoch/i.test(name));
  return (named.length > 0 ? named : withUnit).map(durationOf);
}
