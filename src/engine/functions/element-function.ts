/** Evaluates the expression that `has_element` and `map_elements` apply to each element. See `CallExpression.test`. */

import { assert } from "../../base/assert.js";
import type { Value } from "../../job/result.js";
import type { CallExpression, Expression } from "../plan.js";
import { scalarFunction } from "./catalog.js";
import { literalValue } from "./literal-value.js";
import type { CallTypes } from "./scalar-function.js";

function elementFunction(expression: Expression): (keys: readonly Value[]) => Value {
  if (expression.kind === "key") return (keys) => keys[expression.index] ?? null;
  if (expression.kind === "literal") {
    const value = literalValue(expression);
    return () => value;
  }
  assert(expression.kind === "call", "an expression over an element reads only keys");
  const definition = scalarFunction(expression.function);
  assert(definition !== undefined, `the catalog has the function ${expression.function}`);
  const [operands, types] = [expression.arguments.map(elementFunction), callTypesOf(expression)];
  return (keys) =>
    definition.evaluate(
      operands.map((operand) => operand(keys)),
      types,
    );
}

/** Returns what a scalar function needs to evaluate this call. */
export const callTypesOf = ({ arguments: operands, type, test }: CallExpression): CallTypes => ({
  arguments: operands.map((operand) => operand.type),
  result: type,
  test: test && elementFunction(test),
});
