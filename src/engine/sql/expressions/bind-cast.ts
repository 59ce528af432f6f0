/** Binds CAST, TRY_CAST and `::`. */

import { nearestName } from "../../errors/nearest-name.js";
import { QueryError } from "../../errors/query-error.js";
import type { Expression, ValueType } from "../../plan.js";
import { call } from "../canonical.js";
import { asClock, convertedLiteral, EPOCH_HELP, type Operand, refuseAmbiguous } from "../coerce.js";
import { listOf } from "../json-values.js";
import { isLiteral, literalOf, TYPE_NAMES } from "../literals.js";
import type { SyntaxNode } from "../parsing/syntax.js";
import type { Scope } from "../scope.js";
import { holding, textAs, valuesOf } from "../text-values.js";
import { jsonOperand } from "./bind-lists.js";
import type { Binder } from "./binder.js";

const TYPES: ReadonlyMap<string, ValueType> = new Map([
  ["bigint", "i64"],
  ["int", "i64"],
  ["int8", "i64"],
  ["integer", "i64"],
  ["long", "i64"],
  ["double", "f64"],
  ["float", "f64"],
  ["float8", "f64"],
  ["real", "f64"],
  ["bool", "bool"],
  ["boolean", "bool"],
  ["string", "string"],
  ["text", "string"],
  ["varchar", "string"],
  ["timestamp", "timestamp"],
  ["timestamptz", "timestamp"],
  ["interval", "interval"],
]);

export const bindCast = (binder: Binder, node: SyntaxNode<"cast">, scope: Scope): Expression =>
  node.isTryCast === true ? tryCast(binder, node, scope) : cast(binder, node, scope);

/** Binds TRY_CAST: a constant that does not convert becomes NULL, as a column value always does. */
function tryCast(binder: Binder, node: SyntaxNode<"cast">, scope: Scope): Expression {
  try {
    return cast(binder, node, scope);
  } catch (error) {
    if (error instanceof QueryError && error.code === "bad-literal")
      return literalOf(TYPES.get(node.typeName) ?? (node.typeName === "date" ? "timestamp" : "string"), null);
    throw error;
  }
}

function cast(binder: Binder, node: SyntaxNode<"cast">, scope: Scope): Expression {
  const operand = binder.operand(node.operand, scope);
  if (node.typeName === "date") {
    const time = castTo(binder, node, operand, "timestamp");
    return binder.invoke("date", "timestamp", [time], node);
  }
  const type = TYPES.get(node.typeName);
  if (type !== undefined) return castTo(binder, node, operand, type);
  const emulation = EMULATED.get(node.typeName);
  if (emulation !== undefined) return emulation(binder, node, operand);
  const near = nearestName(node.typeName, [...TYPES.keys()]);
  const isList = node.typeName.endsWith("[]");
  const help = isList ? "; a list needs no cast" : near === undefined ? "" : `; did you mean "${near}"?`;
  throw binder.failure("not-supported", node.typeStart, `the type "${node.typeName}" is not supported${help}`);
}

function castTo(binder: Binder, node: SyntaxNode<"cast">, operand: Operand, type: ValueType): Expression {
  const from = operand.expression.type;
  if (type === "string" && (from === "timestamp" || from === "interval")) return binder.asText(operand);
  if (from === type) return operand.expression;
  const values = type === "i64" ? undefined : textAs(operand.expression, type);
  if (values !== undefined) return values;
  refuseAmbiguous(binder.context.sql, operand);
  const isConstant = isLiteral(operand.expression);
  if (isConstant && (from === "string" || (type === "string" && from !== "interval")))
    return convertedLiteral(binder.context.sql, operand, type);
  const isTime = (entry: ValueType): boolean => entry === "timestamp" || entry === "interval";
  if (
    type === "interval" ||
    from === "interval" ||
    (isTime(from) && type !== "string") ||
    (isTime(type) && from !== "string")
  ) {
    const help = type === "timestamp" && from !== "interval" ? `; ${EPOCH_HELP}` : "";
    const problem = `${TYPE_NAMES[from]} cannot be converted to ${TYPE_NAMES[type]}${help}`;
    throw binder.failure("type-mismatch", node.start, problem);
  }
  if (isConstant) return convertedLiteral(binder.context.sql, operand, type);
  return call("cast", type, operand.expression);
}

type Emulation = (binder: Binder, node: SyntaxNode<"cast">, operand: Operand) => Expression;

const MAX_PRECISION = 38;

/** A DECIMAL is a rounded double. Without parameters it is DECIMAL(18, 3), as in DuckDB. */
const toDecimal: Emulation = (binder, node, operand) => {
  const [precision = 18, scale = node.typeParameters?.length === 1 ? 0 : 3] = node.typeParameters ?? [];
  if (precision < 1 || precision > MAX_PRECISION || scale > precision) {
    throw binder.failure(
      "bad-literal",
      node.typeStart,
      `DECIMAL takes a precision from 1 to ${MAX_PRECISION}, and a scale of at most that`,
    );
  }
  const number = castTo(binder, node, operand, "f64");
  const rounded = binder.compute("round", "f64", [number, literalOf("i64", BigInt(scale))], node);
  const fits = binder.compute(
    "lt",
    "bool",
    [binder.compute("abs", "f64", [rounded], node), literalOf("f64", 10 ** (precision - scale))],
    node,
  );
  const value = scale === 0 && operand.expression.type === "i64" ? operand.expression : rounded;
  return binder.compute("case", value.type, [fits, value, literalOf(value.type, null)], node);
};

/** A TIME is text such as `09:30:00`. */
const toClock: Emulation = (binder, node, operand) => {
  const { expression } = operand;
  if (expression.type === "string" && valuesOf(expression).type !== "timestamp") {
    return holding(call("time_of_day", "string", asClock(binder.context.sql, operand)), "clocks");
  }
  const text = binder.invoke("cast", "string", [castTo(binder, node, operand, "timestamp")], node);
  return holding(call("split_part", "string", text, literalOf("string", " "), literalOf("i64", -1n)), "clocks");
};

const toTextList: Emulation = (binder, _node, operand) => holding(listOf(jsonOperand(binder, operand)), "text-lists");

/** The types that plans represent with others. */
const EMULATED: ReadonlyMap<string, Emulation> = new Map([
  ["decimal", toDecimal],
  ["time", toClock],
  ["json", (binder, _node, operand) => binder.asText(operand)],
  ["json[]", (binder, _node, operand) => holding(listOf(jsonOperand(binder, operand)), "lists")],
  ["varchar[]", toTextList],
  ["text[]", toTextList],
]);
