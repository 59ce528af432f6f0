/**
 * Binds the aggregates that depend on row order, such as `max_by(url, took)` and `string_agg(url, ' ' ORDER BY time)`.
 */

import type { PackedSortKey } from "../../functions/scalar/typed-lists.js";
import type { AggregateCall, Expression } from "../../plan.js";
import { asFilter, call, connected, negated, TRUE } from "../canonical.js";
import { type Operand, quoteOperand, refuseAmbiguous } from "../coerce.js";
import { isLiteral, literalOf, TYPE_NAMES } from "../literals.js";
import { nodeText } from "../node-text.js";
import type { CallNode, SyntaxSortKey } from "../parsing/syntax.js";
import type { Scope } from "../scope.js";
import { holding, holdsOf, orderedValuesOf, sortedBy } from "../text-values.js";
import { aggregateReference, defaultOrderOf } from "./aggregate-reference.js";
import type { Binder } from "./binder.js";

/** These aggregates, with their number of arguments. */
export const ORDERED_AGGREGATES: ReadonlyMap<string, readonly [min: number, max: number]> = new Map([
  ["list", [1, 1]],
  ["max_by", [2, 2]],
  ["min_by", [2, 2]],
  ["string_agg", [1, 2]],
]);

export function bindOrdered(
  binder: Binder,
  node: CallNode,
  name: string,
  filter: Expression | null,
  scope: Scope,
): Expression {
  const { arguments: written, star } = node.call;
  const [min, max] = ORDERED_AGGREGATES.get(name) ?? [1, 1];
  if (star || written.length < min || written.length > max) {
    const count = min === max ? `${min}` : `${min} or ${max}`;
    throw binder.failure(
      "type-mismatch",
      node.start,
      `${name}() takes ${count} arguments, not ${star ? "*" : written.length}`,
    );
  }
  const operands = written.map((argument) => binder.operand(argument, scope));
  const [first, second] = operands;
  if (first === undefined) throw binder.failure("type-mismatch", node.start, `${name}() takes an argument`);
  if (name === "max_by" || name === "min_by") {
    if (node.call.orderBy !== undefined) {
      throw binder.failure("not-supported", node.start, `${name}() orders by its second argument; remove ORDER BY`);
    }
    const order = sortable(binder, name, second ?? first);
    const known = withoutNulls(binder, filter, [first.expression, order], node);
    const target = { name: name === "max_by" ? "last" : "first", argument: first.expression, order };
    return aggregateReference(binder, target, known);
  }
  if (name === "list") return listOf(binder, node, first.expression, filter, scope);
  const separator = second === undefined ? literalOf("string", ",") : second.expression;
  if (!isLiteral(separator) || separator.type !== "string") {
    throw binder.failure(
      "not-supported",
      second?.start ?? node.start,
      "the separator of string_agg() must be a string constant",
    );
  }
  if (holdsOf(first.expression) === "several") {
    const quoted = quoteOperand(binder.context.sql, first);
    const problem = `${quoted} has several values in some records; write string_agg(x) FROM logs, unnest(${quoted}) AS t(x)`;
    throw binder.failure("type-mismatch", first.start, problem);
  }
  const [operand] = written;
  // A cast applies to each log's own type, so that 9 does not become 9.0 because of the fractions in another log.
  const isWidened = operand !== undefined && first.expression.type === "f64" && binder.context.fields.hasVariants;
  const { start, end } = first;
  const text = isWidened
    ? binder.bind({ kind: "cast", operand, typeName: "varchar", typeStart: start, start, end }, scope)
    : binder.asText(first);
  const list = listOf(binder, node, text, withoutNulls(binder, filter, [text], node), scope);
  return binder.invoke("join_list", "string", [list, separator], node);
}

/** Binds a list in the order of its ORDER BY, or of time by default. */
function listOf(
  binder: Binder,
  node: CallNode,
  argument: Expression,
  filter: Expression | null,
  scope: Scope,
): Expression {
  const { distinct, orderBy = [] } = node.call;
  const [key, ...others] = orderBy;
  if (others.length > 0 || key?.nullsFirst === true) return sortedList(binder, node, argument, filter, scope);
  const parameters = key?.descending === true ? [1] : [];
  const [value] = node.call.arguments;
  if (
    distinct &&
    key !== undefined &&
    value !== undefined &&
    nodeText(binder.bind(value, scope)) !== nodeText(operandOf(binder, key, scope).expression)
  ) {
    throw distinctOrderError(binder, node);
  }
  if (distinct) return aggregateReference(binder, { name: "list_distinct", argument, parameters }, filter);
  const sorted = key === undefined ? undefined : operandOf(binder, key, scope);
  if (sorted?.expression.type === "string" && nodeText(sorted.expression) === nodeText(argument)) {
    const byValue = [key?.descending === true ? 1 : 0, 1];
    return aggregateReference(binder, { name: "list", argument, parameters: byValue }, filter);
  }
  if (sorted !== undefined && orderedValuesOf(sorted.expression).type === "string")
    return sortedList(binder, node, argument, filter, scope);
  const order = sorted === undefined ? listOrderOf(binder) : sortable(binder, "ORDER BY", sorted);
  return aggregateReference(binder, { name: "list", argument, parameters, order }, filter);
}

/** Binds a list whose order is not that of one 64-bit key. Each value is collected with its keys, and sorted in the finish phase. */
function sortedList(
  binder: Binder,
  node: CallNode,
  argument: Expression,
  filter: Expression | null,
  scope: Scope,
): Expression {
  const { distinct, orderBy = [] } = node.call;
  if (distinct) throw distinctOrderError(binder, node);
  const keys = orderBy.flatMap((key) => {
    const operand = operandOf(binder, key, scope);
    refuseAmbiguous(binder.context.sql, operand);
    return sortedBy(operand.expression).map((expression) => ({ ...key, expression }));
  });
  const row = call("pack", "string", ...keys.map(({ expression }) => expression), argument);
  const target = { name: "list", argument: row, order: listOrderOf(binder) };
  const order = keys.map(
    ({ expression: { type }, descending, nullsFirst }): PackedSortKey => ({ type, descending, nullsFirst }),
  );
  const operands = [
    literalOf(argument.type, null),
    aggregateReference(binder, target, filter),
    literalOf("string", JSON.stringify(order)),
  ];
  return holding(call("sorted_list", "string", ...operands), "lists");
}

const distinctOrderError = (binder: Binder, { start }: CallNode): Error =>
  binder.failure("not-supported", start, "with DISTINCT, an aggregate can only be ordered by its argument");

/** Precedes every timestamp that a log can have. */
const EARLIEST = literalOf("timestamp", -(2n ** 62n));

/** A row without a timestamp is the earliest, as it is for `first` and `last`. */
function listOrderOf(binder: Binder): Expression | undefined {
  const time = defaultOrderOf(binder, "list");
  return time && call("coalesce", "timestamp", time, EARLIEST);
}

function operandOf(binder: Binder, { expression }: SyntaxSortKey, scope: Scope): Operand {
  if (expression === "all") throw binder.failure("not-supported", 0, "ORDER BY ALL is not allowed here");
  return binder.operand(expression, scope);
}

/** Returns a sort key, which must be a 64-bit value. */
function sortable(binder: Binder, name: string, operand: Operand): NonNullable<AggregateCall["order"]> {
  const expression = orderedValuesOf(operand.expression);
  if (expression.type !== "string") return expression;
  const quoted = quoteOperand(binder.context.sql, operand);
  const problem = `${name} can only order by numbers and timestamps here, but ${quoted} is ${TYPE_NAMES.string}`;
  throw binder.failure("not-supported", operand.start, problem);
}

/** Extends FILTER to require that none of the values is NULL. */
function withoutNulls(
  binder: Binder,
  filter: Expression | null,
  values: readonly Expression[],
  node: CallNode,
): Expression | null {
  const known = values.map((value) => negated(binder.invoke("is_null", "bool", [value], node)));
  return asFilter(connected("and", [filter ?? TRUE, ...known]));
}
