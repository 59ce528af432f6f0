/** Binds `date_bin` and quantiles with a list of fractions, in terms of other functions. */

import { aggregateFunction } from "../../functions/aggregate-catalog.js";
import type { Expression } from "../../plan.js";
import { call } from "../canonical.js";
import { converted } from "../coerce.js";
import { isLiteral } from "../literals.js";
import { type BinaryOperator, binaryNode, type CallNode, callNode, type SyntaxExpression } from "../parsing/syntax.js";
import type { Scope } from "../scope.js";
import { holding } from "../text-values.js";
import type { Binder } from "./binder.js";

/** Binds `quantile(x, [0.5, 0.9])` as one aggregate per fraction. Returns undefined for other aggregates. Throws a QueryError. */
export function bindQuantileList(binder: Binder, node: CallNode, name: string, scope: Scope): Expression | undefined {
  const [value, list, ...others] = node.call.arguments;
  if (value === undefined || list?.kind !== "call" || list.call.name !== "list_value") return undefined;
  if (aggregateFunction(name)?.takesFraction !== true || list.call.arguments.length === 0) return undefined;
  const quantiles = list.call.arguments.map((fraction) =>
    binder.bind({ ...node, call: { ...node.call, arguments: [value, fraction, ...others] } }, scope),
  );
  return holding(call("quantile_list", "string", ...quantiles), "lists");
}

/** As in PostgreSQL, the buckets have a fixed length in any time zone, and the origin may be later than the timestamp. */
export function bindDateBin(binder: Binder, node: CallNode, scope: Scope): Expression {
  const { start, end } = node;
  const range = { start, end };
  const [width, time, origin, extra] = node.call.arguments;
  if (width === undefined || time === undefined || origin === undefined || extra !== undefined) {
    const problem = "date_bin() takes a width, a timestamp and an origin; without an origin, write time_bucket()";
    throw binder.failure("type-mismatch", start, problem);
  }
  const micros = converted(binder.context.sql, binder.operand(width, scope), "interval");
  if (!isLiteral(micros) || Number(micros.value) <= 0)
    throw binder.failure(
      "bad-literal",
      width.start,
      "the width of date_bin() must be a positive constant, such as '5 minutes'",
    );
  const binary = (left: SyntaxExpression, operator: BinaryOperator, right: SyntaxExpression): SyntaxExpression =>
    binaryNode(left, operator, right, range);
  const length: SyntaxExpression = { kind: "number", text: String(micros.value), ...range };
  const elapsed = binary(callNode("epoch_us", [time], range), "-", callNode("epoch_us", [origin], range));
  const remainder = binder.bind(binary(binary(binary(elapsed, "%", length), "+", length), "%", length), scope);
  const moment = binder.compute("cast", "i64", [binder.time(time, scope)], range);
  return binder.compute("cast", "timestamp", [binder.compute("sub", "i64", [moment, remainder], range)], range);
}
