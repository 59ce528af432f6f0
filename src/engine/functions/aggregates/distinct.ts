/** Aggregates that keep the set of values: `count(DISTINCT x)`, and `min` and `max` of strings. */

import type { Value } from "../../../job/result.js";
import { BEST_SIDE_ROW, SIDE_VALUE } from "../../kernels/layout.js";
import { type ListedAggregate, type SideRows, valuesKind } from "./listed-aggregate.js";

export const COUNT_DISTINCT: ListedAggregate = {
  name: "count_distinct",
  argumentTypes: ["i64", "f64", "bool", "string", "timestamp", "interval"],
  tableKind: valuesKind,
  sideValue: SIDE_VALUE.rowCount,
  value: (rows) => BigInt(rows.count),
};

function extremeText(rows: SideRows, sign: number): Value {
  if (rows.count === 0) return null;
  let best = 0;
  for (let index = 1; index < rows.count; index += 1) {
    if (rows.compareTexts(index, best) * sign < 0) best = index;
  }
  return rows.key(best);
}

export const MIN_TEXT: ListedAggregate = {
  name: "min",
  argumentTypes: ["string"],
  tableKind: valuesKind,
  bestSideRow: BEST_SIDE_ROW.minString,
  value: (rows) => extremeText(rows, 1),
};

export const MAX_TEXT: ListedAggregate = {
  name: "max",
  argumentTypes: ["string"],
  tableKind: valuesKind,
  bestSideRow: BEST_SIDE_ROW.maxString,
  value: (rows) => extremeText(rows, -1),
};
