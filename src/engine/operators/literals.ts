/** Converts plan literals to their kernel representation. */

import { PlanError } from "../errors/plan-error.js";
import { literalValue as plainValue } from "../functions/literal-value.js";
import type { Expression, LiteralExpression } from "../plan.js";

/** Returns strings as UTF-8, and integers and timestamps as bigint. */
export function literalValue(literal: LiteralExpression): bigint | number | boolean | Uint8Array | null {
  const value = plainValue(literal);
  return typeof value === "string" ? new TextEncoder().encode(value) : value;
}

/** Returns the value of an argument that must be a string literal. Throws a {@link PlanError} otherwise. */
export function literalText(expression: Expression | undefined, functionName: string): string {
  if (expression?.kind === "literal" && typeof expression.value === "string") return expression.value;
  throw new PlanError("unsupported-function", `${functionName} requires a string literal for this argument`);
}

/** Returns the value of a non-NULL literal, or undefined for any other expression. */
export const constantOf = (expression: Expression | undefined): string | undefined =>
  expression?.kind === "literal" && expression.value !== null ? String(expression.value) : undefined;
