/**
 * Derives the time range that a plan can match, so that zone maps can skip input. Skipping must not change the scan
 * counters.
 */

import { conjunctsOf, mayFail } from "./operators/conditions.js";
import { fieldsOfMap } from "./operators/expressions.js";
import type { Expression, MapPlan } from "./plan.js";

const TIME = "time";

/** An inclusive range of Unix microseconds. */
export interface TimeSpan {
  readonly least: bigint;
  readonly most: bigint;
}

/** Statistics of a scanned range, independent of the filter. */
export interface Sight {
  readonly lines: number;
  /** Total size of those lines. */
  readonly bytes: number;
  readonly unparsed: number;
  /** Malformed values in the fields that the plan reads. Failures in functions are not included. */
  readonly malformedFields: number;
  /** The range's contribution to the partial's coverage. */
  readonly coverageBytes: number;
  /** The range of the rows' timestamps, or null if no row has one. */
  readonly times: TimeSpan | null;
}

/** The full range of an i64. */
const ANY_TIME: TimeSpan = { least: -(2n ** 63n), most: 2n ** 63n - 1n };

/**
 * Returns the time range that any plan of the scan can match. Returns undefined if it is unbounded, or if a skipped
 * row's effect on the counters cannot be predicted.
 */
export function timeLimitsOf(map: MapPlan): TimeSpan | undefined {
  const limits = [map, ...(map.also ?? [])].map(ownLimitsOf);
  let [joined] = limits;
  for (const own of limits) {
    if (own === undefined || joined === undefined) return undefined;
    if (own.least < joined.least) joined = { ...joined, least: own.least };
    if (own.most > joined.most) joined = { ...joined, most: own.most };
  }
  return joined;
}

function ownLimitsOf({ filter, ofUnparsed }: MapPlan): TimeSpan | undefined {
  if (filter === null || ofUnparsed === true || mayFail(filter)) return undefined;
  let { least, most } = ANY_TIME;
  for (const condition of conjunctsOf(filter)) {
    const limits = limitsOf(condition);
    if (limits.least > least) least = limits.least;
    if (limits.most < most) most = limits.most;
  }
  return least === ANY_TIME.least && most === ANY_TIME.most ? undefined : { least, most };
}

/** Tests whether no row in `times` can be within the limits. */
export const isOutside = (times: TimeSpan | null, limits: TimeSpan): boolean =>
  times === null || times.most < limits.least || times.least > limits.most;

/**
 * Returns the sorted names of the fields that a plan reads, including the time. They determine the malformed-field
 * count.
 */
export const fieldsReadBy = (map: MapPlan): readonly string[] => [...new Set([TIME, ...fieldsOfMap(map)])].sort();

function limitsOf(condition: Expression): TimeSpan {
  if (condition.kind !== "call") return ANY_TIME;
  const [left, right] = condition.arguments;
  if (left?.kind !== "field" || left.name !== TIME || left.type !== "timestamp") return ANY_TIME;
  if (right?.kind !== "literal" || right.type !== "timestamp" || typeof right.value !== "string") return ANY_TIME;
  const bound = BigInt(right.value);
  switch (condition.function) {
    case "ge":
      return { ...ANY_TIME, least: bound };
    case "gt":
      return { ...ANY_TIME, least: bound + 1n };
    case "le":
      return { ...ANY_TIME, most: bound };
    case "lt":
      return { ...ANY_TIME, most: bound - 1n };
    case "eq":
      return { least: bound, most: bound };
    default:
      return ANY_TIME;
  }
}
