/**
 * Derives the time range that a plan can match, so that zone maps can skip input. Skipping must not change the scan
 * counters.
 */

import { getOrCreate } from "../base/get-or-create.js";
import type { DroppedValues } from "../job/dropped-values.js";
import { isTimeCanonical, RECORD_TIME, withCanonicalFields } from "./formats/canonical/canonical-fields.js";
import { canonicalOrigins } from "./formats/canonical/sources.js";
import { fieldOf, formatByName } from "./formats/definitions/formats.js";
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

export { timeIdentityOf } from "./formats/inference/time-identity.js";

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
  /** False only if every row has a time. */
  readonly hasUndated: boolean;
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

/** Returns a range that contains the time of every row that a plan of the scan can match. Rows without a time may match too. */
export function datedLimitsOf(map: MapPlan): TimeSpan {
  const time = timeFieldOf(fieldsOfMap(map));
  const spanOf = (condition: Expression): TimeSpan => {
    if (condition.kind !== "call") return ANY_TIME;
    const [first] = condition.arguments;
    if (condition.function === "is_null" && first?.kind === "field" && first.name === time) return NO_TIME;
    if (condition.function === "and") return condition.arguments.map(spanOf).reduce(intersection);
    return condition.function === "or" ? condition.arguments.map(spanOf).reduce(hull) : limitsOf(condition, time);
  };
  return [map, ...(map.also ?? [])]
    .map(({ filter, ofUnparsed }) => (filter === null || ofUnparsed === true ? ANY_TIME : spanOf(filter)))
    .reduce(hull);
}

const NO_TIME: TimeSpan = { min: ANY_TIME.max, max: ANY_TIME.min };

const sorted = (one: bigint, other: bigint): readonly [bigint, bigint] => (one < other ? [one, other] : [other, one]);

const intersection = (left: TimeSpan, right: TimeSpan): TimeSpan => ({
  min: sorted(left.min, right.min)[1],
  max: sorted(left.max, right.max)[0],
});

const hull = (left: TimeSpan, right: TimeSpan): TimeSpan => ({
  min: sorted(left.min, right.min)[0],
  max: sorted(left.max, right.max)[1],
});

/** Whether no plan of the scan can match a row whose time is before this one. It may still match rows without a time. */
export const excludesBefore = (map: MapPlan, micros: bigint): boolean => datedLimitsOf(map).min >= micros;

/** Whether a plan reads a timestamp from every file of a format, which a zone map can then describe. */
export const hasZoneMap = (map: MapPlan, format: string): boolean =>
  getOrCreate(
    getOrCreate(zoneMapFormats, map, () => new Map<string, boolean>()),
    format,
    () => {
      const fields = fieldsOfMap(map);
      const time = timeFieldOf(fields);
      if (map.input?.files !== undefined || map.ofUnparsed === true || !fields.has(time)) return false;
      const parsed = formatByName(format);
      const isRecordTime = timeSourceOf(fields, format) === RECORD_TIME;
      if (isRecordTime) return canonicalOrigins(parsed)._time.length > 0;
      return fieldOf(withCanonicalFields(parsed), time)?.type === "timestamp";
    },
  );

const zoneMapFormats = new WeakMap<MapPlan, Map<string, boolean>>();

/** Returns a plan that reads only the time of every record, or undefined unless `map` reads that time from all of its files. */
export function timesPlanOf(map: MapPlan): MapPlan | undefined {
  const name = timeFieldOf(fieldsOfMap(map));
  if (name === "time" || map.input?.files !== undefined || map.ofUnparsed === true) return undefined;
  return getOrCreate(timesPlans, `${name} ${map.isAdaptive}`, (): MapPlan => {
    const time: Expression = { kind: "field", type: "timestamp", name };
    return {
      // A scan of `records()` reports a timestamp that contradicts the format only if its filter tests the time.
      filter: { kind: "call", type: "bool", function: "is_null", arguments: [time] },
      keys: [],
      aggregates: [{ function: "count", argument: null, filter: null }],
      withUnparsed: true,
      ...(map.isAdaptive && { isAdaptive: true }),
    };
  });
}

/** By the time column and `isAdaptive`, which makes four at most. */
const timesPlans = new Map<string, MapPlan>();

/** A scan that searches for needles parses few lines, and therefore builds no zone map. */
export const parsesAllLines = (map: MapPlan, format: string): boolean =>
  map.also !== undefined || prefilterOf(map, formatByName(format)) === undefined;

/** Tests whether no row in `times` can be within the limits. */
export const isOutside = (times: TimeSpan, limits: TimeSpan): boolean =>
  times.max < limits.min || times.min > limits.max;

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
