/** Aggregates that keep the set of values: `count(DISTINCT x)`, and `min` and `max` of strings. */

import type { Value } from "../../../job/result.js";
import { BEST_SIDE_ROW } from "../../kernels/layout.js";
import { type Details, type ListedAggregate, valuesKind } from "./listed-aggregate.js";

export const COUNT_DISTINCT: ListedAggregate = {
  name: "count_distinct",
  argumentTypes: ["i64", "f64", "bool", "string", "timestamp", "interval"],
  details: valuesKind,
  countsDetails: true,
  value: (details) => BigInt(details.count),
};

function extremeText(details: Details, sign: number): Value {
  if (details.count === 0) return null;
  let best = 0;
  for (let index = 1; index < details.count; index += 1) {
    if (details.compareTexts(index, best) * sign < 0) best = index;
  }
  return details.key(best);
}

export const MIN_TEXT: ListedAggregate = {
  name: "min",
  argumentTypes: ["string"],
  details: valuesKind,
  bestDetail: BEST_SIDE_ROW.lowestText,
  value: (details) => extremeText(details, 1),
};

export const MAX_TEXT: ListedAggregate = {
  name: "max",
  argumentTypes: ["string"],
  details: valuesKind,
  bestDetail: BEST_SIDE_ROW.highestText,
  value: (details) => extremeText(details, -1),
};
