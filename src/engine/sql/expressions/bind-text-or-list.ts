/**
 * Binds `length` and `contains`, which take a text or a list. A key of a JSON log can hold a string in one record and an array in
 * the next, so the function is then chosen for each value.
 */

import type { Expression } from "../../plan.js";
import { call, connected, negated } from "../canonical.js";
import { converted, type Operand } from "../coerce.js";
import { jsonOf, leavesOf } from "../json-values.js";
import { literalOf } from "../literals.js";
import type { SyntaxExpression, TextRange } from "../parsing/syntax.js";
import { holding, holdsList, holdsOf } from "../text-values.js";
import { bindContains } from "./bind-lists.js";
import type { Binder } from "./binder.js";

/** The functions whose result is one of their arguments. */
const CHOOSING = /^(?:case|coalesce|first|last|any_value|min|max|mode)$/;

/** Whether a value, which is written as `node`, comes from a place in a JSON record where an array can be. */
export function mayBeArray(binder: Binder, value: Expression, node?: SyntaxExpression): boolean {
  const { arrayKeys, aggregates, fields } = binder.context;
  // A cast to VARCHAR asks for the JSON text, although it does not change the expression.
  if (value.type !== "string" || node?.kind === "cast") return false;
  if (holdsOf(value) === "elements" && jsonOf(value) !== undefined) return true;
  if (arrayKeys === undefined || arrayKeys.size === 0) return false;
  // A join replaces its columns with lookups or other fields.
  if (node?.kind === "name" && arrayKeys.has(node.name.toLowerCase())) return true;
  if (value.kind === "field") {
    const column = fields.get(value.name);
    // A subquery that is not inlined may have renamed such a key.
    return arrayKeys.has(value.name.toLowerCase()) || (column?.isSelected === true && column.definition === undefined);
  }
  if (value.kind === "call")
    return CHOOSING.test(value.function) && value.arguments.some((one) => mayBeArray(binder, one));
  const aggregate = value.kind === "aggregate" ? aggregates[value.index] : undefined;
  return aggregate?.argument != null && CHOOSING.test(aggregate.function) && mayBeArray(binder, aggregate.argument);
}

/** `json_leaves` rejects most text at its first byte. */
const isText = (value: Expression): Expression => call("is_null", "bool", leavesOf(value));

/** The number of elements of an array, or of characters of any other value. */
export function lengthOfEither(value: Expression): Expression {
  const array = call("case", "string", isText(value), literalOf("string", null), value);
  return call("coalesce", "i64", call("json_array_length", "i64", array), call("length", "i64", value));
}

/** Whether an array has an element, or any other value a substring. Prefilters and indexes understand both alternatives. */
export function containedInEither(binder: Binder, whole: Operand, part: Operand, range: TextRange): Expression {
  const value = whole.expression;
  const elements = holdsList(part.expression) ? value : holding(leavesOf(value), "lists");
  const hasElement = bindContains(binder, [{ ...whole, expression: elements }, part], range);
  const text = part.expression.type === "string" ? converted(binder.context.sql, part, "string") : binder.asText(part);
  const hasSubstring = binder.invoke("contains", "bool", [value, text], range);
  return connected("or", [
    connected("and", [hasElement, negated(isText(value))]),
    connected("and", [hasSubstring, isText(value)]),
  ]);
}
