/** `= <> < <= > >=` and IN. As usual in SQL, a comparison with NULL is NULL. */

import type { Value } from "../../../job/result.js";
import type { ScalarFunction } from "../scalar-function.js";
import { compareValues } from "./compare-values.js";
import { defineFunction, kernelFunction, sameType } from "./define-function.js";

const comparison = (name: string, holds: (order: number) => boolean): ScalarFunction =>
  kernelFunction(name, sameType(2, 2), "bool", ([left = null, right = null]) =>
    left === null || right === null ? null : holds(compareValues(left, right)),
  );

/** `in(x, a, b, …)` is true if x equals a candidate, otherwise NULL if x or any candidate is NULL, otherwise false. */
function isIn([subject = null, ...candidates]: readonly Value[]): Value {
  if (subject === null) return null;
  let sawNull = false;
  for (const candidate of candidates) {
    if (candidate === null) sawNull = true;
    else if (compareValues(subject, candidate) === 0) return true;
  }
  return sawNull ? null : false;
}

export const COMPARISONS: readonly ScalarFunction[] = [
  comparison("eq", (order) => order === 0),
  comparison("ne", (order) => order !== 0),
  comparison("lt", (order) => order < 0),
  comparison("le", (order) => order <= 0),
  comparison("gt", (order) => order > 0),
  comparison("ge", (order) => order >= 0),
  defineFunction("is_distinct", sameType(2, 2), "bool", ([left = null, right = null]) =>
    left === null || right === null ? left !== right : compareValues(left, right) !== 0,
  ),
  kernelFunction("in", sameType(2), "bool", isIn),
];
