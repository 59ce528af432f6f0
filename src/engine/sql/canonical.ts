/**
 * Puts expressions in canonical form, so that equivalent queries have the same map plan and share cached results:
 * - Comparisons have their constant on the right.
 * - NOT is pushed inward.
 * - Operands of AND and OR are sorted, deduplicated and arranged in a balanced tree.
 *
 * Every rewrite preserves SQL's three-valued logic.
 */

import { compareText } from "../functions/scalar/compare-values.js";
import type { CallExpression, Expression } from "../plan.js";
import { isLiteral, isNull, literalOf } from "./literals.js";
import { nodeText } from "./node-text.js";

export const call = (
  name: string,
  type: CallExpression["type"],
  ...operands: readonly Expression[]
): CallExpression => ({
  kind: "call",
  type,
  function: name,
  arguments: operands,
});

export const TRUE = literalOf("bool", true);
const FALSE = literalOf("bool", false);

export const isBool = (expression: Expression, value: boolean): boolean =>
  isLiteral(expression) && expression.value === value;

/** The inequalities, each with the one that holds for swapped operands. */
export const SWAPPED: ReadonlyMap<string, string> = new Map([
  ["lt", "gt"],
  ["le", "ge"],
  ["gt", "lt"],
  ["ge", "le"],
]);

const NEGATED: ReadonlyMap<string, string> = new Map([
  ["eq", "ne"],
  ["ne", "eq"],
  ["lt", "ge"],
  ["le", "gt"],
  ["gt", "le"],
  ["ge", "lt"],
]);

const COMMUTATIVE: ReadonlySet<string> = new Set(["eq", "ne", "add", "mul"]);

/** Orders constants last, and other operands by their canonical JSON. */
function compareOperands(left: Expression, right: Expression): number {
  return Number(isLiteral(left)) - Number(isLiteral(right)) || compareText(nodeText(left), nodeText(right));
}

/** Swaps the operands of a comparison, sum or product if they are out of order. */
export function orderOperands(expression: CallExpression): CallExpression {
  const [left, right] = expression.arguments;
  if (left === undefined || right === undefined || expression.arguments.length !== 2) return expression;
  const mirrored =
    SWAPPED.get(expression.function) ?? (COMMUTATIVE.has(expression.function) ? expression.function : undefined);
  if (mirrored === undefined || compareOperands(left, right) <= 0) return expression;
  return call(mirrored, expression.type, right, left);
}

/** Builds `CASE WHEN condition THEN value END`. */
export const nullUnless = (condition: Expression, value: Expression): Expression =>
  call("case", value.type, condition, value, literalOf(value.type, null));

/** Negates an expression, pushing NOT as far inward as possible. */
export function negated(expression: Expression): Expression {
  if (isNull(expression)) return expression;
  if (isBool(expression, true)) return FALSE;
  if (isBool(expression, false)) return TRUE;
  if (expression.kind === "call") {
    const opposite = NEGATED.get(expression.function);
    if (opposite !== undefined) return call(opposite, "bool", ...expression.arguments);
    const [first] = expression.arguments;
    if (expression.function === "not" && first !== undefined) return first;
    if (expression.function === "and") return connected("or", expression.arguments.map(negated));
    if (expression.function === "or") return connected("and", expression.arguments.map(negated));
  }
  return call("not", "bool", expression);
}

/** Builds the AND or OR of any number of operands. */
export function connected(name: "and" | "or", operands: readonly Expression[]): Expression {
  const neutral = name === "and";
  const distinct = new Map<string, Expression>();
  for (const operand of operands.flatMap((entry) => flattened(name, entry))) {
    if (isBool(operand, !neutral)) return operand;
    if (!isBool(operand, neutral)) distinct.set(nodeText(operand), operand);
  }
  const sorted = [...distinct].sort(([left], [right]) => compareText(left, right)).map(([, operand]) => operand);
  return sorted.length === 0 ? literalOf("bool", neutral) : balanced(name, sorted);
}

/** Returns the operands of a chain of one connective. */
export function flattened(name: string, expression: Expression): readonly Expression[] {
  if (expression.kind !== "call" || expression.function !== name) return [expression];
  return expression.arguments.flatMap((operand) => flattened(name, operand));
}

function balanced(name: string, operands: readonly Expression[]): Expression {
  const [first] = operands;
  if (first !== undefined && operands.length === 1) return first;
  const middle = Math.ceil(operands.length / 2);
  return call(name, "bool", balanced(name, operands.slice(0, middle)), balanced(name, operands.slice(middle)));
}

/**
 * Simplifies a predicate for a context such as WHERE, in which NULL counts as false. Returns null if it is always true.
 */
export function asFilter(predicate: Expression): Expression | null {
  const truth = withoutNull(predicate);
  return isBool(truth, true) ? null : truth;
}

function withoutNull(predicate: Expression): Expression {
  if (isNull(predicate)) return FALSE;
  if (predicate.kind !== "call" || (predicate.function !== "and" && predicate.function !== "or")) return predicate;
  return connected(predicate.function, predicate.arguments.map(withoutNull));
}
