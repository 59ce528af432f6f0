/** Cache of canonical texts. A long list of constants may appear in many expressions, and is serialized only once. */

import { canonicalJson } from "../../base/canonical-json.js";
import { getOrCreate } from "../../base/get-or-create.js";
import type { Expression } from "../plan.js";

const texts = new WeakMap<Expression, string>();

/** Returns a canonical text that is equal only for equal expressions. */
export function expressionText(expression: Expression): string {
  return getOrCreate(texts, expression, () =>
    expression.kind === "call"
      ? `${expression.type} ${expression.function}(${expression.arguments.map(expressionText).join()})${expression.test ? expressionText(expression.test) : ""}`
      : canonicalJson(expression),
  );
}
