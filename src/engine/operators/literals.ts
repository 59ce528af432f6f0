/** Converts plan literals to their kernel representation. */

import { assert } from "../../base/assert.js";
import { PlanError } from "../errors/plan-error.js";
import type { Expression, LiteralExpression } from "../plan.js";

/** Returns strings as UTF-8, and integers and timestamps as bigint. */
export function literalValue(literal: LiteralExpression): bigint | number | boolean | Uint8Array | null {
  const { type, value } = literal;
  if (value === null) return null;
  switch (type) {
    case "string":
      return new TextEncoder().encode(String(value));
    case "bool":
      assert(typeof value === "boolean", "a literal of type bool is a boolean");
      return value;
    case "f64":
      return Number(value);
    default:
      return BigInt(value);
  }
}

/** Returns the value of an argument that must be a string literal. Throws a {@link PlanError} otherwise. */
export function literalText(expression: Expression | undefined, functionName: string): string {
  if (expression?.kind === "literal" && typeof expression.value === "string") return expression.value;
  throw new PlanError("unsupported-function", `${functionName} requires a string literal for this argument`);
}
