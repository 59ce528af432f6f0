/**
 * Specializes a plan for the format that a scan reads, where the logs of a query differ in a column. Only the branches for this
 * format remain, and a column that has another type here is converted.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import type { Format } from "../formats/model/format.js";
import { resolveField } from "../formats/model/synonyms.js";
import { withMapExpressions } from "../functions/rewrite-expression.js";
import {
  type CallExpression,
  columnOfOwnType,
  type Expression,
  type FieldExpression,
  type MapPlan,
  type ValueType,
} from "../plan.js";
import { callOf } from "./calls/call-compiler.js";

const constant = (type: ValueType, value: string | boolean | null): Expression => ({ kind: "literal", type, value });

/** Maps each expression to its specialized form, and each specialized form to itself. */
const specialized = new WeakMap<Format, WeakMap<Expression, Expression>>();

/** Applying it twice has no further effect. */
export function expressionForFormat(expression: Expression, format: Format): Expression {
  if (format.varied === undefined) return expression;
  const known = getOrCreate(specialized, format, () => new WeakMap());
  const settle = (result: Expression): Expression => {
    if (!known.has(result) && result.kind === "call") result.arguments.forEach(settle);
    known.set(result, result);
    return result;
  };
  const visit = (part: Expression): Expression =>
    getOrCreate(known, part, () => {
      if (part.kind === "field") return settle(fieldForFormat(part, format));
      return part.kind === "call" ? settle(withBranchesOf(part, format, visit)) : part;
    });
  return visit(expression);
}

export function planForFormat(plan: MapPlan, format: Format): MapPlan {
  if (format.varied === undefined) return plan;
  return withMapExpressions(plan, (expression) => expressionForFormat(expression, format));
}

/** Like {@link expressionForFormat}, but leaves the columns as they are. */
export function branchesForFormat(expression: Expression, format: Format): Expression {
  if (format.varied === undefined || expression.kind !== "call") return expression;
  return withBranchesOf(expression, format, (part) => branchesForFormat(part, format));
}

function withBranchesOf(call: CallExpression, format: Format, visit: (part: Expression) => Expression): Expression {
  const [subject, other] = call.arguments;
  const column = subject && columnOfOwnType(subject);
  if (column !== undefined && other?.kind === "literal" && (call.function === "eq" || call.function === "ne")) {
    const isEqual = format.varied?.get(column)?.ownType === other.value;
    return constant("bool", isEqual === (call.function === "eq"));
  }
  const operands = call.arguments.map(visit);
  if (operands.every((operand, index) => operand === call.arguments[index])) return call;
  const isConstant = (operand: Expression | undefined, value: boolean): boolean =>
    operand?.kind === "literal" && operand.value === value;
  if (call.function === "and" || call.function === "or") {
    const neutral = call.function === "and";
    if (operands.some((operand) => isConstant(operand, !neutral))) return constant("bool", !neutral);
    const [first = constant("bool", neutral), second] = operands.filter((operand) => !isConstant(operand, neutral));
    if (second === undefined) return first;
  }
  if (call.function === "case") {
    while (operands.length > 1 && isConstant(operands[0], false)) operands.splice(0, 2);
    const chosen = operands.length === 1 ? operands[0] : isConstant(operands[0], true) ? operands[1] : undefined;
    if (chosen !== undefined) return chosen;
  }
  return { ...call, arguments: operands };
}

function fieldForFormat(field: FieldExpression, format: Format): Expression {
  const { name, type } = field;
  const column = columnOfOwnType(field);
  if (column !== undefined) return constant("string", format.varied?.get(column)?.ownType ?? null);
  const varied = format.varied?.get(name);
  if (varied === undefined) return field;
  const read = (own: string): Expression =>
    convertedValue({ ...field, name: own, type: resolveField(format.fields, own)?.type ?? type }, type);
  return varied.inText === undefined ? read(name) : callOf("coalesce", type, read(name), read(varied.inText));
}

/** Converts a log's value to the type that its column has in a query. The result is NULL where that would change the value. */
export function convertedValue(value: Expression, type: ValueType): Expression {
  const from = value.type;
  if (from === type) return value;
  const cast = callOf("cast", type, value);
  const text = (part: string): Expression => constant("string", part);
  if (type === "string") {
    // A cast would omit the zone.
    return from === "timestamp"
      ? callOf("join", type, callOf("replace", type, cast, text(" "), text("T")), text("Z"))
      : cast;
  }
  if (from === "string") {
    return type === "i64" || type === "f64" ? convertedValue(callOf("quantity", "f64", value), type) : cast;
  }
  if (from === "i64" && type === "f64") return cast;
  if (from !== "f64" || type !== "i64") return constant(type, null);
  return callOf("case", type, callOf("eq", "bool", value, callOf("floor", from, value)), cast, constant(type, null));
}
