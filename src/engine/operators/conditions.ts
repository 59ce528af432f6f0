/** Static analysis of filter expressions. */

import { isComputedInKernels } from "../functions/catalog.js";
import type { Expression } from "../plan.js";

/** Whether evaluating an expression may count a malformed field. */
export function mayFail(expression: Expression): boolean {
  if (expression.kind !== "call") return false;
  return expression.function === "cast" || !isComputedInKernels(expression) || expression.arguments.some(mayFail);
}

/** Functions that succeed for every string, even though they may fall back to JavaScript. */
const TOTAL_FUNCTIONS: ReadonlySet<string> = new Set([
  "is_bot",
  "split_part",
  "ua_bot",
  "ua_browser",
  "ua_os",
  "url_path",
]);

/** Whether an expression can safely be evaluated on rows that a plan filters out. */
export function isInfallible(expression: Expression): boolean {
  if (!mayFail(expression)) return true;
  if (expression.kind !== "call" || !expression.arguments.every(isInfallible)) return false;
  return TOTAL_FUNCTIONS.has(expression.function) || !mayFail({ ...expression, arguments: [] });
}

/** Splits a filter into its AND-ed conditions. */
export function conjunctsOf(filter: Expression): readonly Expression[] {
  return filter.kind === "call" && filter.function === "and" ? filter.arguments.flatMap(conjunctsOf) : [filter];
}
