/** Searches and rewrites the expressions of a plan. */

import type { CallExpression, Expression, MapPlan } from "../plan.js";

/** Whether an expression has a call that passes the test. */
export const hasCall = (expression: Expression, test: (call: CallExpression) => boolean): boolean =>
  expression.kind === "call" && (test(expression) || expression.arguments.some((part) => hasCall(part, test)));

/** Replaces the outermost parts of an expression for which `replace` returns another. */
export function withParts(whole: Expression, replace: (part: Expression) => Expression | undefined): Expression {
  const replaced = replace(whole);
  if (replaced !== undefined || whole.kind !== "call") return replaced ?? whole;
  return { ...whole, arguments: whole.arguments.map((part) => withParts(part, replace)) };
}

/** Replaces each expression that a map phase evaluates. */
export function withMapExpressions(map: MapPlan, replace: (expression: Expression) => Expression): MapPlan {
  const { unnests, filter, keys, aggregates, code } = map;
  return {
    ...map,
    ...(unnests && { unnests: unnests.map((unnest) => ({ ...unnest, list: replace(unnest.list) })) }),
    filter: filter && replace(filter),
    keys: keys.map((key) => replace(key)),
    aggregates: aggregates.map((aggregate) => ({
      ...aggregate,
      argument: aggregate.argument && replace(aggregate.argument),
      filter: aggregate.filter && replace(aggregate.filter),
      ...(aggregate.order && { order: replace(aggregate.order) }),
    })),
    ...(code && {
      code: { ...code, columns: code.columns.map((column) => ({ ...column, expression: replace(column.expression) })) },
    }),
  };
}
