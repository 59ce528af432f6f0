/**
 * Derives the time range that a plan can match, so that zone maps can skip input. Skipping must not change the scan
 * counters.
 */

import type { DroppedValues } from "../job/dropped-values.js";
import { isTimeCanonical, RECORD_TIME } from "./formats/canonical/canonical-fields.js";
import { formatByName } from "./formats/definitions/formats.js";
import { conjunctsOf, mayFail } from "./operators/conditions.js";
import { fieldsOfMap } from "./operators/expressions.js";
import { prefilterOf } from "./operators/line-prefilter.js";
import type { Expression, MapPlan } from "./plan.js";

/** Returns the column that a scan's zone map describes, given the fields that the scan reads. */
export function timeFieldOf(fields: Iterable<string>): string {
  const names = [...fields];
  return ["_time", RECORD_TIME].find((name) => names.includes(name)) ?? "time";
}

/** Like {@link timeFieldOf}, but returns the same name for all columns that are the record's time in a format. */
export function timeSourceOf(fields: Iterable<string>, formatName: string): string {
  const [name, format] = [timeFieldOf(fields), formatByName(formatName)];
  const isCopy =
    name === "_time" ? format.fields.every((own) => own.name.toLowerCase() !== name) : isTimeCanonical(format);
  return isCopy ? RECORD_TIME : name;
}

/** An inclusive range of Unix microseconds. */
export interface TimeSpan {
  readonly min: bigint;
  readonly max: bigint;
}

/** Statistics of a scanned range, independent of the filter. */
export interface RangeStats {
  readonly lines: number;
  /** Total size of those lines. */
  readonly bytes: number;
  readonly unparsed: number;
  /** Malformed values in the fields that the plan reads. Failures in functions are not included. */
  readonly malformedFields: number;
  /** Likewise only those of the parser. Absent if there are none. */
  readonly dropped?: readonly DroppedValues[];
  /** The range's contribution to the partial's coverage. */
  readonly coverageBytes: number;
  /** The range of the rows' timestamps, or null if no row has one. */
  readonly times: TimeSpan | null;
}

/** The full range of an i64. */
export const ANY_TIME: TimeSpan = { min: -(2n ** 63n), max: 2n ** 63n - 1n };

/**
 * Returns the time range that any plan of the scan can match. Returns undefined if it is unbounded, or if a skipped
 * row's effect on the counters cannot be predicted.
 */
export function timeLimitsOf(map: MapPlan): TimeSpan | undefined {
  const time = timeFieldOf(fieldsOfMap(map));
  const limits = [map, ...(map.also ?? [])].map((one) => ownLimitsOf(one, time));
  let [joined] = limits;
  for (const own of limits) {
    if (own === undefined || joined === undefined) return undefined;
    if (own.min < joined.min) joined = { ...joined, min: own.min };
    if (own.max > joined.max) joined = { ...joined, max: own.max };
  }
  return joined;
}

function ownLimitsOf({ filter, ofUnparsed }: MapPlan, time: string): TimeSpan | undefined {
  if (filter === null || ofUnparsed === true || mayFail(filter)) return undefined;
  let { min, max } = ANY_TIME;
  for (const condition of conjunctsOf(filter)) {
    const limits = limitsOf(condition, time);
    if (limits.min > min) min = limits.min;
    if (limits.max < max) max = limits.max;
  }
  return min === ANY_TIME.min && max === ANY_TIME.max ? undefined : { min, max };
}

/** Whether no plan of the scan can match a row whose time is before this one. It may still match rows without a time. */
export function excludesBefore(map: MapPlan, micros: bigint): boolean {
  const time = timeFieldOf(fieldsOfMap(map));
  const earliestOf = (condition: Expression): bigint => {
    if (condition.kind !== "call") return ANY_TIME.min;
    const [first] = condition.arguments;
    if (condition.function === "is_null" && first?.kind === "field" && first.name === time) return ANY_TIME.max;
    if (condition.function !== "and" && condition.function !== "or") return limitsOf(condition, time).min;
    const bounds = condition.arguments.map(earliestOf).sort((left, right) => Number(left - right));
    return (condition.function === "and" ? bounds.at(-1) : bounds[0]) ?? ANY_TIME.min;
  };
  return [map, ...(map.also ?? [])].every(
    ({ filter, ofUnparsed }) => filter !== null && ofUnparsed !== true && earliestOf(filter) >= micros,
  );
}

/** A scan that searches for needles parses few lines, and therefore builds no zone map. */
export const parsesAllLines = (map: MapPlan, format: string): boolean =>
  map.also !== undefined || prefilterOf(map, formatByName(format)) === undefined;

/** Tests whether no row in `times` can be within the limits. */
export const isOutside = (times: TimeSpan | null, limits: TimeSpan): boolean =>
  times === null || times.max < limits.min || times.min > limits.max;

/**
 * Returns the sorted names of the fields that a plan reads, including the time. They determine the malformed-field
 * count.
 */
export function fieldsReadBy(map: MapPlan, format: string): readonly string[] {
  const fields = [...fieldsOfMap(map)];
  // Where both names denote one column, a zone map of either serves the other.
  const names = [timeFieldOf(fields), ...fields].map((name) =>
    name === "_time" && isTimeCanonical(formatByName(format)) ? "time" : name,
  );
  return [...new Set(names)].sort();
}

function limitsOf(condition: Expression, time: string): TimeSpan {
  if (condition.kind !== "call") return ANY_TIME;
  const [left, right] = condition.arguments;
  if (left?.kind !== "field" || left.name !== time || left.type !== "timestamp") return ANY_TIME;
  if (right?.kind !== "literal" || right.type !== "timestamp" || typeof right.value !== "string") return ANY_TIME;
  const bound = BigInt(right.value);
  switch (condition.function) {
    case "ge":
      return { ...ANY_TIME, min: bound };
    case "gt":
      return { ...ANY_TIME, min: bound + 1n };
    case "le":
      return { ...ANY_TIME, max: bound };
    case "lt":
      return { ...ANY_TIME, max: bound - 1n };
    case "eq":
      return { min: bound, max: bound };
    default:
      return ANY_TIME;
  }
}
