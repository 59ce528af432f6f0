/** Binds an aggregate: its argument, DISTINCT, FILTER, and the fraction of a quantile. */

import {
  type AggregateFunction,
  aggregateFunction,
  COUNT_DISTINCT,
  NAMED_QUANTILES,
} from "../../functions/aggregate-catalog.js";
import type { Expression, ValueType } from "../../plan.js";
import { asFilter, call } from "../canonical.js";
import { type Operand, quoteOperand, refuseAmbiguous } from "../coerce.js";
import { leavesOf, listOf, numberTypeOf } from "../json-values.js";
import { isLiteral, isNull, literalOf, TYPE_NAMES } from "../literals.js";
import type { CallNode, SyntaxNode } from "../parsing/syntax.js";
import type { Scope } from "../scope.js";
import { scopeOf } from "../scope.js";
import { ambiguousTextHint, holdsOf, orderedValuesOf, valuesOf } from "../text-values.js";
import { aggregateReference, defaultOrderOf } from "./aggregate-reference.js";
import { bindOrdered, ORDERED_AGGREGATES } from "./bind-ordered.js";
import type { Binder } from "./binder.js";

/** `name` is one of `AGGREGATE_NAMES`. */
export function bindAggregate(binder: Binder, node: CallNode, name: string, scope: Scope): Expression {
  if (!scope.aggregates) {
    const advice = scope.clause === "WHERE" ? "; use HAVING" : "";
    throw binder.failure("grouping", node.start, `the aggregate ${name}() is not allowed in ${scope.clause}${advice}`);
  }
  const inside: Scope = { ...scopeOf(`the argument of ${name}()`), within: scope.within };
  const filterScope: Scope = { ...inside, clause: "FILTER" };
  const filter = node.call.filter === null ? null : asFilter(binder.predicate(node.call.filter, filterScope));
  if (ORDERED_AGGREGATES.has(name)) return bindOrdered(binder, node, name, filter, inside);
  if (node.call.orderBy !== undefined) {
    const problem = ["first", "last", "any_value"].includes(name)
      ? "is not supported; write min_by(x, key) or max_by(x, key)"
      : "has no effect; remove it";
    throw binder.failure("not-supported", node.start, `ORDER BY inside ${name}() ${problem}`);
  }
  const fraction = NAMED_QUANTILES.get(name);
  const definition = definitionOf(binder, node, fraction === undefined ? name : "quantile");
  const operands = argumentsOf(binder, node, name, definition.takesFraction && fraction === undefined, inside);
  const aggregated = (argument: Expression | null): Expression => {
    if (name === "avg" && argument !== null)
      return average((part) => aggregateReference(binder, { name: part, argument }, filter));
    const parameters = definition.takesFraction ? [fraction ?? fractionOf(binder, name, operands?.[1])] : [];
    const target = { name: definition.name, argument, parameters, order: defaultOrderOf(binder, name) };
    const value = aggregateReference(binder, target, filter);
    return name === "approx_quantile" ? withinExtremes(binder, value, argument, filter) : value;
  };
  if (operands === null) return aggregated(null);
  const [operand] = operands;
  if (holdsOf(operand.expression) === "several" && !["first", "last", "any_value"].includes(name))
    return overSeveral(binder, node, name, operand, filter);
  if (operand.expression.type !== "interval" || definition.takes.includes("interval") || name === "histogram")
    return aggregated(typedArgument(binder, name, definition, operand));
  const micros = aggregated(call("cast", "i64", operand.expression));
  return call("cast", "interval", micros.type === "i64" ? micros : call("cast", "i64", micros));
}

/** Aggregates all values of a name that passes through arrays. */
function overSeveral(
  binder: Binder,
  node: CallNode,
  name: string,
  operand: Operand,
  filter: Expression | null,
): Expression {
  const { context } = binder;
  const numberType = numberTypeOf(operand.expression);
  const isExtreme = (name === "min" || name === "max") && numberType !== undefined;

  const isSupported = isExtreme || ["sum", "count", "avg"].includes(name);
  if (node.call.distinct || !isSupported) {
    const quoted = quoteOperand(context.sql, operand);
    const rewrite = `${name}(${node.call.distinct ? "DISTINCT " : ""}x) FROM logs, unnest(${quoted}) AS t(x)`;
    throw binder.failure(
      "type-mismatch",
      operand.start,
      `${quoted} has several values in some records; write ${rewrite}`,
    );
  }
  const leaves = leavesOf(listOf(operand.expression));
  const total = (ofList: string, type: ValueType): Expression =>
    aggregateReference(binder, { name: isExtreme ? name : "sum", argument: call(ofList, type, leaves) }, filter);
  const countOf = (ofList: string): Expression => call("coalesce", "i64", total(ofList, "i64"), literalOf("i64", 0n));
  if (isExtreme) return total(`${name}_element`, numberType);
  if (name === "count") return countOf("json_array_length");
  if (name === "sum") return total("sum_quantities", "f64");
  const count = countOf("count_quantities");
  return call("div", "f64", total("sum_quantities", "f64"), call("cast", "f64", count));
}

/** `avg` uses the definition of `sum`, which takes the same arguments. */
function definitionOf(binder: Binder, node: CallNode, name: string): AggregateFunction {
  const isDistinct = node.call.distinct;
  // DISTINCT does not change the result of these aggregates.
  const ignoresDuplicates = ["min", "max", "any_value", "approx_count_distinct"].includes(name);
  if (isDistinct && name !== "count" && !ignoresDuplicates) {
    throw binder.failure(
      "not-supported",
      node.start,
      `${name}(DISTINCT …) is not supported; use count(DISTINCT …), or GROUP BY the expression`,
    );
  }
  if (isDistinct && name === "count") return COUNT_DISTINCT;
  const definition = aggregateFunction(name === "avg" ? "sum" : name);
  if (definition === undefined) throw binder.failure("unknown-function", node.start, `unknown aggregate "${name}"`);
  return definition;
}

/**
 * Returns the argument and, for a quantile, the fraction. Returns null for `count(*)` and for the count of a constant.
 */
function argumentsOf(
  binder: Binder,
  node: CallNode,
  name: string,
  takesFraction: boolean,
  scope: Scope,
): readonly [Operand, Operand | undefined] | null {
  const { star, distinct, arguments: written } = node.call;
  if (name === "count" && !distinct && (star || written.length === 0)) return null;
  if (star) throw binder.failure("type-mismatch", node.start, `${name}(*) is not valid; name a column`);
  const [first, second] = written;
  const wanted = takesFraction ? 2 : 1;
  if (name === "count" && distinct && written.length > 1) {
    const listed = written.map(({ start, end }) => binder.context.sql.slice(start, end)).join(", ");
    const problem = `count(DISTINCT …) takes one expression; write count(DISTINCT (${listed}))`;
    throw binder.failure("type-mismatch", node.start, problem);
  }
  if (first === undefined || written.length !== wanted) {
    const form = takesFraction ? "2 arguments, a column and a fraction from 0 to 1" : "1 argument";
    throw binder.failure("type-mismatch", node.start, `${name}() takes ${form}, not ${written.length}`);
  }
  const operand = distinct && first.kind === "row" ? rowOperand(binder, first, scope) : binder.operand(first, scope);
  if (name === "count" && !distinct && isLiteral(operand.expression) && !isNull(operand.expression)) return null;
  return [operand, second === undefined ? undefined : binder.operand(second, scope)];
}

/** Encodes a row of values as one string. The result is never NULL, even if some of the values are. */
const rowOperand = (binder: Binder, { values, start, end }: SyntaxNode<"row">, scope: Scope): Operand => ({
  expression: call("pack", "string", ...values.map((value) => binder.bind(value, scope))),
  start,
  end,
});

function typedArgument(binder: Binder, name: string, definition: AggregateFunction, operand: Operand): Expression {
  const isExtreme = definition.name === "min" || definition.name === "max";
  const takesText = definition.takes.includes("string") && !isExtreme;
  if (isExtreme) refuseAmbiguous(binder.context.sql, operand);
  const expression = takesText ? operand.expression : (isExtreme ? orderedValuesOf : valuesOf)(operand.expression);
  if (definition.takes.includes(expression.type)) return expression;
  if (definition.name === "sum" && expression.type === "bool") {
    return binder.invoke("cast", "i64", [expression], operand);
  }
  if (isNull(expression)) return literalOf("i64", null);
  const quoted = quoteOperand(binder.context.sql, operand);
  const numbers = definition.takes.includes("timestamp") ? "numbers or timestamps" : "numbers";
  const wanted = definition.takes.includes("string") ? typeNames(definition) : numbers;
  const problem = `${name}() takes ${wanted}, but ${quoted} is ${TYPE_NAMES[expression.type]}`;
  throw binder.failure(
    "type-mismatch",
    operand.start,
    `${problem}${hiddenFieldHint(expression) || ambiguousTextHint(expression, quoted)}`,
  );
}

/** Many programs log a duration as `time: 0.083`. */
const hiddenFieldHint = (value: Expression): string =>
  value.kind === "field" && value.name === "time" && value.type === "timestamp"
    ? '; for a time: … inside the text, write CAST("_fields.time" AS DOUBLE)'
    : "";

const typeNames = ({ takes }: AggregateFunction): string => takes.map((type) => TYPE_NAMES[type]).join(", ");

/** Returns the second argument of a quantile, which must be a constant. */
export function fractionOf(binder: Binder, name: string, operand: Operand | undefined): number {
  const expression = operand?.expression;
  if (operand === undefined || expression === undefined) return 0;
  const isNumber = isLiteral(expression) && (expression.type === "f64" || expression.type === "i64");
  const fraction = isNumber ? Number(expression.value ?? Number.NaN) : Number.NaN;
  if (fraction >= 0 && fraction <= 1) return fraction;
  const quoted = quoteOperand(binder.context.sql, operand);
  throw binder.failure(
    "type-mismatch",
    operand.start,
    `the fraction of ${name}() must be a constant from 0 to 1, not ${quoted}`,
  );
}

/** Clamps an estimate to the range of the aggregated values, because the midpoint of a bin can lie outside it. */
function withinExtremes(
  binder: Binder,
  estimate: Expression,
  argument: Expression | null,
  filter: Expression | null,
): Expression {
  const extreme = (name: "min" | "max"): Expression => aggregateReference(binder, { name, argument }, filter);
  return call("greatest", estimate.type, call("least", estimate.type, estimate, extreme("max")), extreme("min"));
}

/** Binds `avg` as the exact sum divided by the count. It is NULL without values, because the sum is. */
export function average(aggregate: (name: string) => Expression): Expression {
  const parts = ["sum", "count"].map((name) => aggregate(name));
  return call("div", "f64", ...parts.map((part) => (part.type === "f64" ? part : call("cast", "f64", part))));
}
