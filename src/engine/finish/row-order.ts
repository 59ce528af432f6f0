/**
 * The total order of a query's groups: ORDER BY, then the remaining output columns, then the keys. This makes the
 * output order and the LIMIT cutoff deterministic.
 */

import { canonicalJson } from "../../base/canonical-json.js";
import type { Value } from "../../job/result.js";
import { compareValues } from "../functions/scalar/compare-values.js";
import { dependsOnOrderOfPeers } from "../functions/windows/windows.js";
import { readsPositions } from "../operators/plan-steps.js";
import type { GroupReader, GroupRow, Partitioning, RankOrder } from "../partial/group-rows.js";
import { partialSchemaOf } from "../partial/partial-schema.js";
import { ascending, type FinishPlan, type QueryPlan, type RowStage, type SortKey, type WindowStep } from "../plan.js";
import { exactReader, numberReader } from "./evaluate.js";

/** Compares the exact values of two groups under one sort key. */
type RowComparison = (left: GroupRow, right: GroupRow) => number;

/** NULL sorts last in both directions, unless NULLS FIRST is specified. */
function compareNullable(left: Value, right: Value, key: SortKey): number {
  if (left === null || right === null) {
    const nullsLast = Number(left === null) - Number(right === null);
    return key.nullsFirst ? -nullsLast : nullsLast;
  }
  const order = compareValues(left, right);
  return key.descending ? -order : order;
}

/**
 * Whether the order of a plan's rows is observable: in the final result, by a window, or by a stage that uses row
 * positions.
 */
export function isOrderObservable({ finish, steps: [next] = [] }: QueryPlan): boolean {
  return next === undefined || finish.windows !== undefined || dependsOnRowOrder(next);
}

/** Whether a stage depends on the positions of its input rows. */
export const dependsOnRowOrder = ({ map }: RowStage): boolean => readsPositions(map, partialSchemaOf(map));

/** Returns the windows of a plan if only they observe the order of its rows. */
function onlyWindowsOf({ finish, steps: [next] = [] }: QueryPlan): WindowStep | undefined {
  return next === undefined || dependsOnRowOrder(next) ? undefined : finish.windows;
}

/** Returns how many of a window stage's first sort keys stand for these output columns. */
function keyCountOf({ columns }: FinishPlan, places: readonly number[]): number {
  const expressions = places.flatMap((place) => columns[place]?.expression ?? []);
  return new Set(expressions.filter(({ kind }) => kind !== "literal").map((value) => canonicalJson(value))).size;
}

/** Returns how a plan's sort may be relaxed, if at all. `maxRank` is the highest rank that later stages let through. */
export function partitioningOf(plan: QueryPlan, maxRank: number | undefined): Partitioning | undefined {
  const { finish } = plan;
  const windows = onlyWindowsOf(plan);
  if (windows === undefined || finish.limit !== null || finish.offset > 0) return undefined;
  const keys = keyCountOf(finish, windows.partition);
  const isOrdered = keyCountOf(finish, [...windows.partition, ...windows.order.map(({ column }) => column)]) > keys;
  return { keys, limit: isOrdered && maxRank !== undefined && maxRank > 0 ? maxRank : undefined };
}

/** Returns the number of sort keys that can affect the result of a row query, or undefined for all. */
function neededKeysOf(plan: QueryPlan): number | undefined {
  const windows = onlyWindowsOf(plan);
  if (windows === undefined || windows.calls.some(dependsOnOrderOfPeers)) return undefined;
  return keyCountOf(plan.finish, [...windows.partition, ...windows.order.map(({ column }) => column)]);
}

/**
 * Returns the distinct sort keys: ORDER BY, then the output columns, then the group keys. Row queries define their own.
 */
export function fullSortKeys(plan: QueryPlan): readonly SortKey[] {
  if (plan.map.rows !== undefined) return plan.map.rows.orderBy.slice(0, neededKeysOf(plan));
  const columns = plan.finish.columns.map(({ expression }) => expression);
  const keys = plan.map.keys.map(({ type }, index) => ({ kind: "key", type, index }) as const);
  const implied = [...columns, ...keys].map(ascending);
  const distinct = new Map<string, SortKey>();
  const unsorted = new Set(plan.map.keys.keys());
  for (const key of [...plan.finish.orderBy, ...implied]) {
    const text = canonicalJson(key.expression);
    if (key.expression.kind !== "literal" && !distinct.has(text)) distinct.set(text, key);
    // The group keys are unique, so no ties remain once all of them are included.
    if (key.expression.kind === "key" && unsorted.delete(key.expression.index) && unsorted.size === 0) break;
  }
  return [...distinct.values()];
}

function textComparison(key: SortKey, index: number, rows: GroupReader): RowComparison {
  const isNull = (row: GroupRow): boolean => rows.isKeyNull(row, index);
  return (left, right) => {
    const order = rows.compareTexts(left, right, index);
    if (!key.descending && !key.nullsFirst) return order;
    if (isNull(left) || isNull(right)) return key.nullsFirst ? -order : order;
    return key.descending ? -order : order;
  };
}

function exactComparison(key: SortKey, rows: GroupReader): RowComparison {
  if (key.expression.kind === "key" && key.expression.type === "string") {
    return textComparison(key, key.expression.index, rows);
  }
  const read = exactReader(key.expression, rows);
  const compareExact: RowComparison = (left, right) => compareNullable(read(left), read(right), key);
  const readNumber = numberReader(key.expression, rows);
  if (readNumber === undefined) return compareExact;
  const direction = key.descending ? -1 : 1;
  return (left, right) => {
    const first = readNumber(left);
    const second = readNumber(right);
    if (first < second) return -direction;
    if (first > second) return direction;
    return compareExact(left, right);
  };
}

/** Returns a comparator that is negative if `left` sorts first, and zero only for groups with identical output. */
export function rowComparison(sortKeys: readonly SortKey[], rows: GroupReader): RowComparison {
  const comparisons = sortKeys.map((key) => exactComparison(key, rows));
  return (left, right) => {
    for (const compare of comparisons) {
      const order = compare(left, right);
      if (order !== 0) return order;
    }
    return 0;
  };
}

/**
 * Returns a function that maps each group to a double consistent with the first sort key. Smaller values sort first;
 * ties and NaN are inconclusive. Returns undefined if the key has no such mapping.
 */
export function firstKeyRank(key: SortKey | undefined, rows: GroupReader): ((row: GroupRow) => number) | undefined {
  if (key === undefined) return undefined;
  const read = numberReader(key.expression, rows);
  if (read === undefined) return undefined;
  const { sign, missing } = rankOrder(key);
  return (row) => {
    const rank = read(row) * sign;
    return Number.isNaN(rank) ? missing : rank;
  };
}

/**
 * NULLs that sort last get the highest rank, except for doubles: there, NULL is indistinguishable from NaN, which sorts
 * differently.
 */
export function rankOrder({ expression, descending, nullsFirst }: SortKey): RankOrder {
  const isNullLast = !nullsFirst && expression.type !== "f64";
  return { sign: descending ? -1 : 1, missing: isNullLast ? Number.POSITIVE_INFINITY : Number.NaN };
}
