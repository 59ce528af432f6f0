/** Binds `+ - * / // % ||` and unary minus, for numbers, timestamps and intervals. */

import type { Expression, ValueType } from "../../plan.js";
import { MICROS_PER_DAY } from "../../time/calendar.js";
import { converted, type Operand, unify } from "../coerce.js";
import { isLiteral, isNull, literalOf, numberLiteral } from "../literals.js";
import type { BinaryOperator, SyntaxNode } from "../parsing/syntax.js";
import type { Scope } from "../scope.js";
import { valuesOf } from "../text-values.js";
import { formOf } from "../time-forms.js";
import { bindMonthShift } from "./bind-months.js";
import { bindComparison, COMPARISONS } from "./bind-predicates.js";
import type { Binder } from "./binder.js";
import { bindWholeDivision } from "./whole-division.js";

const ARITHMETIC: ReadonlyMap<BinaryOperator, string> = new Map([
  ["+", "add"],
  ["-", "sub"],
  ["*", "mul"],
  ["%", "mod"],
]);

const ZERO = literalOf("f64", 0);

export function bindNegation(binder: Binder, node: SyntaxNode<"negate" | "not">, scope: Scope): Expression {
  // 9223372036854775808 fits in 64 bits only when negated.
  const constant = node.operand.kind === "number" ? numberLiteral(`-${node.operand.text}`) : undefined;
  if (constant !== undefined && node.operand.kind === "number" && /^\d+$/.test(node.operand.text)) return constant;
  const operand = valueOperand(binder.operand(node.operand, scope));
  const { type } = operand.expression;
  const numeric = type === "f64" || type === "interval" ? type : "i64";
  return binder.invoke("neg", numeric, [converted(binder.context.sql, operand, numeric)], node);
}

export function bindBinary(binder: Binder, node: SyntaxNode<"binary">, scope: Scope): Expression {
  const comparison = COMPARISONS.get(node.operator);
  if (comparison !== undefined) return bindComparison(binder, comparison, node.left, node.right, scope);
  const shifted = bindMonthShift(binder, node, scope);
  if (shifted !== undefined) return shifted;
  const written = [binder.operand(node.left, scope), binder.operand(node.right, scope)] as const;
  const { sql } = binder.context;
  if (node.operator === "||") {
    return binder.invoke(
      "join",
      "string",
      written.map((operand) => binder.asText(operand)),
      node,
    );
  }
  const [left, right] = [valueOperand(written[0]), valueOperand(written[1])];
  if (node.operator === "/" && left.expression.type === "interval") return dividedInterval(binder, node, left, right);
  const hasDouble = left.expression.type === "f64" || right.expression.type === "f64";
  if (node.operator === "//" && !hasDouble) {
    return binder.invoke("int_div", "i64", [converted(sql, left, "i64"), converted(sql, right, "i64")], node);
  }
  const whole =
    node.operator === "//"
      ? bindWholeDivision(binder, [written[0].expression, written[1].expression], node)
      : undefined;
  if (whole !== undefined) return whole;
  if (node.operator === "/" || node.operator === "//") {
    const [dividend, divisor] = [converted(sql, left, "f64"), converted(sql, right, "f64")];
    // `//` by zero is NULL even for doubles, while `/` by zero is infinite.
    const isZero = binder.invoke("eq", "bool", [divisor, ZERO], node);
    const nonZero =
      node.operator === "/" ? divisor : binder.invoke("case", "f64", [isZero, literalOf("f64", null), divisor], node);
    return binder.invoke("div", "f64", [dividend, nonZero], node);
  }
  const name = ARITHMETIC.get(node.operator) ?? node.operator;
  const dated = dateArithmetic(binder, node, left.expression, right.expression);
  if (dated !== undefined) return dated;
  const timed = timeArithmetic(name, left, right);
  if (timed !== undefined) {
    const operands = [converted(sql, left, timed.left), converted(sql, right, timed.right)];
    return binder.invoke(name, timed.result, operands, node);
  }
  const [first, second] = unify(sql, [numeric(binder, left, right), numeric(binder, right, left)]);
  if (first === undefined || second === undefined) throw binder.failure("syntax", node.start, "an operand is missing");
  return binder.invoke(name, first.type, [first, second], node);
}

/** An interval divided by a number is an interval, or NULL for zero. Divided by an interval, it is their ratio. */
function dividedInterval(binder: Binder, node: SyntaxNode<"binary">, left: Operand, right: Operand): Expression {
  const { context } = binder;
  const cast = (type: ValueType, value: Expression): Expression => binder.compute("cast", type, [value], node);
  const isRatio = right.expression.type === "interval";
  const micros = cast("i64", left.expression);
  const divisor = isRatio ? cast("f64", cast("i64", right.expression)) : converted(context.sql, right, "f64");
  const quotient = binder.invoke("div", "f64", [cast("f64", micros), divisor], node);
  if (isRatio) return quotient;
  const isWhole = right.expression.type === "i64";
  return cast(
    "interval",
    isWhole ? binder.invoke("int_div", "i64", [micros, right.expression], node) : cast("i64", quotient),
  );
}

/** Reads a text column of numbers or timestamps as those values. */
const valueOperand = (operand: Operand): Operand => ({ ...operand, expression: valuesOf(operand.expression) });

const ONE_DAY = literalOf("interval", MICROS_PER_DAY);

/** Binds `date ± integer`, and `date - date` as a number of days. Returns undefined for anything else. */
function dateArithmetic(
  binder: Binder,
  node: SyntaxNode<"binary">,
  left: Expression,
  right: Expression,
): Expression | undefined {
  const { aggregates } = binder.context;
  if (formOf(left, aggregates) !== "date" || (node.operator !== "+" && node.operator !== "-")) return undefined;
  if (node.operator === "-" && formOf(right, aggregates) === "date") {
    return binder.invoke("date_diff", "i64", [literalOf("string", "day"), right, left], node);
  }
  if (right.type !== "i64") return undefined;
  const days = binder.invoke("mul", "interval", [ONE_DAY, right], node);
  const name = node.operator === "+" ? "add" : "sub";
  return binder.invoke("date", "timestamp", [binder.invoke(name, "timestamp", [left, days], node)], node);
}

interface OperationTypes {
  readonly left: ValueType;
  readonly right: ValueType;
  readonly result: ValueType;
}

/**
 * Returns the types of timestamp or interval arithmetic, or undefined for numbers. String literals take the type that
 * fits.
 */
function timeArithmetic(
  name: string,
  { expression: left }: Operand,
  { expression: right }: Operand,
): OperationTypes | undefined {
  const isLeftTime = left.type === "timestamp";
  if (isLeftTime || right.type === "timestamp") {
    const other = isLeftTime ? right : left;
    if (name === "add" && (other.type === "interval" || other.type === "string")) {
      return isLeftTime
        ? { left: "timestamp", right: "interval", result: "timestamp" }
        : { left: "interval", right: "timestamp", result: "timestamp" };
    }
    if (name !== "sub") return undefined;
    return right.type === "interval"
      ? { left: "timestamp", right: "interval", result: "timestamp" }
      : { left: "timestamp", right: "timestamp", result: "interval" };
  }
  const isLeftInterval = left.type === "interval";
  if ((!isLeftInterval && right.type !== "interval") || name === "mod") return undefined;
  if (name !== "mul") return { left: "interval", right: "interval", result: "interval" };
  return isLeftInterval
    ? { left: "interval", right: "i64", result: "interval" }
    : { left: "i64", right: "interval", result: "interval" };
}

const isWholeNumber = (expression: Expression): boolean =>
  isLiteral(expression) && /^\s*[+-]?\d+\s*$/.test(String(expression.value));

/**
 * Converts an operand to a number. A string becomes an integer if it is a whole number and the other operand is an
 * integer.
 */
function numeric(binder: Binder, operand: Operand, other: Operand): Operand {
  const { type } = operand.expression;
  if (type === "i64" || type === "f64") return operand;
  const isOtherInteger = other.expression.type === "i64";
  const target = other.expression.type === "f64" || type === "string" ? "f64" : "i64";
  const isInteger = isNull(operand.expression) || isWholeNumber(operand.expression);
  const wanted = isOtherInteger && isInteger ? "i64" : target;
  return { ...operand, expression: converted(binder.context.sql, operand, wanted) };
}
