/** Static analysis of filter expressions. */

import { isComputedInKernels } from "../functions/catalog.js";
import { hasCall, withParts } from "../functions/rewrite-expression.js";
import { ARITHMETIC as ARITHMETIC_FUNCTIONS } from "../functions/scalar/arithmetic.js";
import type { CallExpression, Expression } from "../plan.js";

/** Whether evaluating an expression may count a malformed field. */
export function mayFail(expression: Expression): boolean {
  if (expression.kind !== "call") return false;
  const isFallibleCast = expression.function === "cast" && !isWidening(expression);
  return isFallibleCast || !isComputedInKernels(expression) || expression.arguments.some(mayFail);
}

/** Whether a cast has a result for every value. */
const isWidening = ({ type, arguments: [from] }: CallExpression): boolean =>
  from?.type === "i64" && (type === "f64" || type === "string");

/** Whether a call in the expression converts values, and counts those in live rows that do not convert. */
export const countsMalformed = (expression: Expression): boolean =>
  hasCall(expression, (call) => call.function === "quantity" || (call.function === "cast" && !isWidening(call)));

const ARITHMETIC: ReadonlySet<string> = new Set(["abs", ...ARITHMETIC_FUNCTIONS.map(({ name }) => name)]);

/** Whether the expression has integer arithmetic, which fails the query if it overflows in a live row. */
export const mayOverflow = (expression: Expression): boolean =>
  hasCall(expression, (call) => call.type !== "f64" && ARITHMETIC.has(call.function));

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

/** Whether evaluating an expression can neither change the counters nor fail the query. */
export const isSilent = (expression: Expression): boolean =>
  isInfallible(expression) &&
  !countsMalformed(expression) &&
  !mayOverflow(expression) &&
  !hasCall(expression, (call) => call.function === "json_checked");

/** Splits a filter into its AND-ed conditions. */
export function conjunctsOf(filter: Expression | null): readonly Expression[] {
  if (filter === null) return [];
  return filter.kind === "call" && filter.function === "and" ? filter.arguments.flatMap(conjunctsOf) : [filter];
}

/** The functions whose result consists of parts of their first argument, with at most its escapes decoded. */
const SELECTING: ReadonlySet<string> = new Set(["json_leaves", "json_list", "json_member", "json_element"]);

/**
 * Returns the test of `has_element` with the list's source in place of the element. That is not equivalent, but the source must
 * contain the text that this test requires. Returns undefined for any other call.
 */
export function testOfSource({ test, type, arguments: [list, ...others] }: CallExpression): Expression | undefined {
  let source = list;
  while (source?.kind === "call" && SELECTING.has(source.function)) [source] = source.arguments;
  if (test === undefined || type !== "bool") return undefined;
  return withParts(test, (part) => (part.kind === "key" ? [source, ...others][part.index] : undefined));
}
