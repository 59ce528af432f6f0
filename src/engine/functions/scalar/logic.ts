/** AND, OR and NOT in SQL's three-valued logic, and the functions that handle NULL: IS NULL, coalesce and CASE. */

import type { Value } from "../../../job/result.js";
import type { ValueType } from "../../plan.js";
import type { ScalarFunction } from "../scalar-function.js";
import { compareValues } from "./compare-values.js";
import { documented, exactly, kernelFunction, sameType } from "./define-function.js";

/**
 * The result is `absorbing` (false for AND) if any operand is, otherwise NULL if any is NULL, otherwise the opposite.
 */
const connective = (name: string, absorbing: boolean): ScalarFunction =>
  kernelFunction(name, exactly("bool", "bool"), "bool", (operands) => {
    if (operands.includes(absorbing)) return absorbing;
    return operands.includes(null) ? null : !absorbing;
  });

/** `case(condition, value, condition, value, …, otherwise)` returns the value of the first true condition. */
function firstTrue(branches: readonly Value[]): Value {
  for (let index = 0; index + 1 < branches.length; index += 2) {
    if (branches[index] === true) return branches[index + 1] ?? null;
  }
  return branches.at(-1) ?? null;
}

/** Defines `greatest` or `least`, which ignore NULLs. */
const extreme = (name: string, isBetter: (order: number) => boolean): ScalarFunction =>
  kernelFunction(name, sameType(1), lastOf, (operands) => {
    let best: Value = null;
    for (const operand of operands) {
      if (operand !== null && (best === null || isBetter(compareValues(operand, best)))) best = operand;
    }
    return best;
  });

const lastOf = (types: readonly ValueType[]): ValueType => types.at(-1) ?? "string";

export const LOGIC: readonly ScalarFunction[] = [
  connective("and", false),
  connective("or", true),
  kernelFunction("not", exactly("bool"), "bool", ([operand = null]) => (operand === null ? null : !operand)),
  kernelFunction("is_null", sameType(1, 1), "bool", ([operand = null]) => operand === null),
  // near_match(condition, _offset, before, after) is true for the records that satisfy the condition, and for their neighbors.
  // It is also true at the edges of a batch, so a caller must expect further records. `_offset` keeps it from being memoized.
  { ...kernelFunction("near_match", exactly("bool", "i64", "i64", "i64"), "bool", () => true), isInternal: true },
  documented(
    ["coalesce(a, b, …)", "The first non-NULL value.", "coalesce(NULL, 'none')", "none"],
    kernelFunction("coalesce", sameType(1), lastOf, (operands) => operands.find((operand) => operand !== null) ?? null),
    "ifnull",
    "nvl",
  ),
  kernelFunction("case", sameType(3), lastOf, firstTrue),
  documented(
    ["greatest(a, b, …)", "The largest non-NULL value.", "greatest(1, 3, 2)", "3"],
    extreme("greatest", (order) => order > 0),
  ),
  documented(
    ["least(a, b, …)", "The smallest non-NULL value.", "least(1, 3, 2)", "1"],
    extreme("least", (order) => order < 0),
  ),
];
