/** Facts about a filter that follow from its expression alone. */

import { isComputedInKernels } from "../functions/catalogue.js";
import type { Expression } from "../plan.js";

/** Whether computing an expression may count a malformed field. */
export function mayFail(expression: Expression): boolean {
  if (expression.kind !== "call") return false;
  return expression.function === "cast" || !isComputedInKernels(expression) || expression.arguments.some(mayFail);
}

/** Functions that have a result for every text, though not always by a kernel. */
const OF_ANY_TEXT: ReadonlySet<string> = new Set(["is_bot", "split_part", "ua_bot", "ua_browser", "ua_os", "url_path"]);

/** Whether it may be computed of rows that a plan leaves out. */
export function isInfallible(expression: Expression): boolean {
  if (!mayFail(expression)) return true;
  if (expression.kind !== "call" || !expression.arguments.every(isInfallible)) return false;
  return OF_ANY_TEXT.has(expression.function) || !mayFail({ ...expression, arguments: [] });
}

/** The conditions that all have to be true. */
export function conjunctsOf(filter: Expression): readonly Expression[] {
  return filter.kind === "call" && filter.function === "and" ? filter.arguments.flatMap(conjunctsOf) : [filter];
}
