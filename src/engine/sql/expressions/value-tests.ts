/** Tests that complete a comparison of a text column with a constant, for values that are lists or have another kind of unit. */

import { bytesOf, hasClearUnit } from "../../functions/scalar/quantity.js";
import type { Expression } from "../../plan.js";
import { call, connected, negated } from "../canonical.js";
import { isLiteral, literalOf } from "../literals.js";
import type { Binder } from "./binder.js";

const matches = (text: Expression, pattern: string): Expression =>
  call("regexp_matches", "bool", text, literalOf("string", pattern));

/** The ends of the units in functions/scalar/quantity.ts. No duration ends like a size. */
const SIZE_END = String.raw`(?:[bBiIKMGT]|[yY][tT][eE][sS]?)\s*$`;
const SIZE_OR_NUMBER_END = String.raw`(?:[0-9bBiIKMGT]|[yY][tT][eE][sS]?)\s*$`;

/**
 * Restricts `result`, the comparison `name` of two operands, to the values that measure what its constant does. `2MB` is neither
 * greater nor less than `9ms`. A bare number fits both. `written` are the operands before their conversion to `values`.
 */
export function withSameMeasure(
  name: string,
  result: Expression,
  written: readonly Expression[],
  values: readonly Expression[],
): Expression {
  const constant = written.find(isLiteral);
  const text = written.find(
    (operand, at) => !isLiteral(operand) && operand.type === "string" && values[at]?.type === "f64",
  );
  if (text === undefined || constant === undefined || !hasClearUnit(String(constant.value))) return result;
  const isSize = bytesOf(String(constant.value)) !== null;
  const fits = isSize ? matches(text, SIZE_OR_NUMBER_END) : negated(matches(text, SIZE_END));
  if (name !== "ne") return connected("and", [result, fits]);
  // A value that is no quantity at all stays NULL.
  return connected("or", [result, connected("and", [negated(fits), negated(call("is_null", "bool", result))])]);
}

const STATUS = /^[1-5]\d\d$/;
const NUMBER_OR_ADDRESS = /^\d[\d.:]*$/;
const PROXY_LIST = /upstream|forwarded|xff/i;
/** nginx separates the servers that it has tried with a comma, and those of an internal redirect with a colon. */
const SEPARATOR = "(?:, | : )";

/**
 * In a search, `upstream_status:504` also matches `504, 200`. Returns that test for a status in any text column, and for a number
 * or an address in a column that proxies write as a list.
 */
export function proxyListTests({ context }: Binder, text: Expression, wanted: Expression): readonly Expression[] {
  if (context.perLog?.isSearch !== true || text.kind !== "field" || text.type !== "string" || !isLiteral(wanted))
    return [];
  const value = String(wanted.value);
  if (!STATUS.test(value) && !(NUMBER_OR_ADDRESS.test(value) && PROXY_LIST.test(text.name))) return [];
  return [matches(text, `^(?:[^ ]+${SEPARATOR})*${value.replaceAll(".", "\\.")}(?:${SEPARATOR}[^ ]+)*$`)];
}
