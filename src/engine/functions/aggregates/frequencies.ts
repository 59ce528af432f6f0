/**
 * Aggregates that count each distinct value: `mode`, `histogram`, `quantile` and `median`. They are exact. `mode` and
 * `histogram` need all values of a group in memory; see partial/quantile-loader.ts for the others.
 */

import type { Value } from "../../../job/result.js";
import { SIDE_VALUE } from "../../kernels/layout.js";
import type { ValueType } from "../../plan.js";
import { compareValues } from "../scalar/compare-values.js";
import { COUNT } from "./count.js";
import { type ListedAggregate, type SideRows, sideTableKind } from "./listed-aggregate.js";
import { unsignedNumber } from "./numbers.js";

const COUNTS = sideTableKind("counts", COUNT, true);
const NUMBERS: readonly ValueType[] = ["i64", "f64"];
const EVERY_TYPE: readonly ValueType[] = ["i64", "f64", "bool", "string", "timestamp"];

const countAt = (rows: SideRows, index: number): number => unsignedNumber(rows.memory, rows.accumulator(index));

/** Returns the number of values counted. */
export function totalCount(rows: SideRows): number {
  let total = 0;
  for (let index = 0; index < rows.count; index += 1) total += countAt(rows, index);
  return total;
}

/** Returns the index of the row that holds the value with this 0-based rank, in ascending order. */
export function indexOfRank(rows: SideRows, rank: number): number {
  let index = 0;
  let before = countAt(rows, 0);
  while (before <= rank && index < rows.count - 1) {
    index += 1;
    before += countAt(rows, index);
  }
  return index;
}

/** Returns the rank of the `q` quantile of `total` values, rounded as in DuckDB. */
export const rankOfQuantile = (total: number, q: number): number =>
  Math.max(1, total - Math.floor(total - total * q)) - 1;

/** Returns the two ranks between which the continuous `q` quantile of `total` values lies. */
const ranksAround = (total: number, q: number): readonly number[] => [
  Math.floor((total - 1) * q),
  Math.ceil((total - 1) * q),
];

/** Returns the most frequent value, or the lowest of several. */
function mode(rows: SideRows): Value {
  let best: Value = null;
  let bestCount = 0;
  for (let index = 0; index < rows.count; index += 1) {
    const count = countAt(rows, index);
    if (count < bestCount) continue;
    const value = rows.key(index);
    if (value === null) continue;
    if (count > bestCount || (best !== null && compareValues(value, best) < 0)) best = value;
    bestCount = count;
  }
  return best;
}

export const MODE: ListedAggregate = {
  name: "mode",
  argumentTypes: EVERY_TYPE,
  tableKind: COUNTS,
  value: mode,
};

/** Returns `{"value":count,…}` as JSON, ordered by value, or NULL without values. */
function histogram(rows: SideRows): Value {
  if (rows.count === 0) return null;
  const entries: { readonly value: Exclude<Value, null>; readonly count: number }[] = [];
  for (let index = 0; index < rows.count; index += 1) {
    const value = rows.key(index);
    if (value !== null) entries.push({ value, count: countAt(rows, index) });
  }
  entries.sort((left, right) => compareValues(left.value, right.value));
  return `{${entries.map(({ value, count }) => `${JSON.stringify(String(value))}:${count}`).join(",")}}`;
}

export const HISTOGRAM: ListedAggregate = {
  name: "histogram",
  argumentTypes: ["i64", "f64", "bool", "string"],
  tableKind: COUNTS,
  value: histogram,
};

/** The discrete quantile: the lowest value that is at or above a fraction q of all values. */
export const QUANTILE: ListedAggregate = {
  name: "quantile",
  argumentTypes: [...NUMBERS, "timestamp"],
  tableKind: COUNTS,
  sideValue: SIDE_VALUE.quantile,
  ranks: (total, [q = 0.5]) => [rankOfQuantile(total, q)],
  value(rows, _type, [q = 0.5]) {
    if (rows.count === 0) return null;
    return rows.key(indexOfRank(rows, rankOfQuantile(totalCount(rows), q)));
  },
};

/** For an even count, the mean of the two middle values. */
export const MEDIAN: ListedAggregate = {
  name: "median",
  argumentTypes: NUMBERS,
  tableKind: COUNTS,
  sideValue: SIDE_VALUE.median,
  ranks: (total) => ranksAround(total, 0.5),
  value(rows) {
    if (rows.count === 0) return null;
    const last = totalCount(rows) - 1;
    const lower = Number(rows.key(indexOfRank(rows, Math.floor(last / 2))));
    const upper = Number(rows.key(indexOfRank(rows, Math.ceil(last / 2))));
    return lower === upper ? lower : lower + (upper - lower) * 0.5;
  },
};

/** The continuous quantile, which interpolates between the two nearest values. */
export const QUANTILE_CONT: ListedAggregate = {
  name: "quantile_cont",
  argumentTypes: NUMBERS,
  tableKind: COUNTS,
  ranks: (total, [q = 0.5]) => ranksAround(total, q),
  value(rows, _type, [q = 0.5]) {
    if (rows.count === 0) return null;
    const rank = (totalCount(rows) - 1) * q;
    const lower = Number(rows.key(indexOfRank(rows, Math.floor(rank))));
    const upper = Number(rows.key(indexOfRank(rows, Math.ceil(rank))));
    return lower === upper ? lower : lower * (1 - (rank % 1)) + upper * (rank % 1);
  },
};
