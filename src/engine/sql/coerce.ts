/**
 * Implicit type coercion. A string literal takes the type of the other operand (`status = '404'`, `time >=
 * '2024-01-31'`), and an integer becomes a double next to one. Nothing else is converted implicitly.
 */

import { QueryError, type QueryErrorFacts } from "../errors/query-error.js";
import { literalValue } from "../functions/literal-value.js";
import { castValue } from "../functions/scalar/cast.js";
import { timeOfDay } from "../functions/scalar/durations.js";
import type { Expression, ValueType } from "../plan.js";
import { call } from "./canonical.js";
import { isLiteral, literalOf, parseInterval, TYPE_NAMES } from "./literals.js";
import { tokenize } from "./parsing/tokens.js";
import { rangeOfClass } from "./pattern-hints.js";
import { ambiguousTextHint, contentOf, hasNumbers, holdsOf, isFlexible, isLongInteger, textAs } from "./text-values.js";

/** An expression and its position in the query. */
export interface Operand {
  readonly expression: Expression;
  readonly start: number;
  readonly end: number;
}

const MAX_QUOTED_LENGTH = 40;

/** Returns the source text of an operand, shortened for messages. */
export function quoteOperand(sql: string, operand: Operand): string {
  const text = sql.slice(operand.start, operand.end).replace(/\s+/g, " ");
  return text.length > MAX_QUOTED_LENGTH ? `${text.slice(0, MAX_QUOTED_LENGTH)}…` : text;
}

/** Identifies an operand that is a column or a string in the details of an error. */
export function operandFacts(sql: string, { start, end }: Operand): QueryErrorFacts {
  const token = tokenize(sql).find((candidate) => candidate.start === start && candidate.end === end);
  return token === undefined ? {} : { operand: token.text };
}

/** The message for a constant outside the range of a double. */
export const OUT_OF_RANGE = "the number is out of range";

/** The hint for converting a number to a timestamp. */
export const EPOCH_HELP = "to_timestamp(…) takes seconds since 1970";

const adapts = ({ expression }: Operand): boolean =>
  isLiteral(expression) && (expression.value === null || expression.type === "string");

/** Returns the type that all operands can take, or two operands that are incompatible. */
function commonType(operands: readonly Operand[]): ValueType | readonly [Operand, Operand] {
  let widest: Operand | undefined;
  let type: ValueType | undefined;
  const hasTextNumbers = operands.some(({ expression }) => hasNumbers(contentOf(expression)));
  for (const operand of operands.filter((entry) => !adapts(entry) && !isFlexible(entry.expression))) {
    const next = operand.expression.type;
    if (widest === undefined || type === undefined || (type === "i64" && next === "f64")) {
      widest = operand;
      type = next;
    } else if (next !== type && !(type === "f64" && next === "i64")) {
      return [widest, operand];
    }
  }
  // Numbers in a text column may have fractions, but a double would confuse long IDs.
  if (type === "i64" && hasTextNumbers && !operands.some(({ expression }) => isLongInteger(expression))) return "f64";
  return type ?? operands.find((operand) => operand.expression.type !== "string")?.expression.type ?? "string";
}

/**
 * Throws a QueryError for a text column of ambiguous numbers or dates. Call it before ordering or converting the
 * column.
 */
export function refuseAmbiguous(sql: string, operand: Operand): void {
  const help = ambiguousTextHint(operand.expression, sql.slice(operand.start, operand.end));
  if (help === "") return;
  throw new QueryError(
    "type-mismatch",
    sql,
    operand.start,
    `${quoteOperand(sql, operand)} is text${help}`,
    operandFacts(sql, operand),
  );
}

/** Converts all operands to a common type. Throws a QueryError at the first incompatible one. */
export function unify(sql: string, operands: readonly Operand[]): readonly Expression[] {
  const type = commonType(operands);
  if (type === "string" && operands.some(({ expression }) => holdsOf(expression) === "clocks"))
    return operands.map((operand) => asClock(sql, operand));
  if (typeof type !== "string") {
    const [left, right] = type;
    const isTime = [left, right].some(({ expression }) => expression.type === "timestamp");
    const isNumber = [left, right].some(({ expression }) => ["i64", "f64"].includes(expression.type));
    for (const operand of type) refuseAmbiguous(sql, operand);
    const help = isTime && isNumber ? EPOCH_HELP : "convert one of them with CAST(… AS …)";
    throw new QueryError(
      "type-mismatch",
      sql,
      right.start,
      `${quoteOperand(sql, left)} is ${TYPE_NAMES[left.expression.type]} and ${quoteOperand(sql, right)} is ` +
        `${TYPE_NAMES[right.expression.type]}; ${help}`,
      operandFacts(sql, left),
    );
  }
  return operands.map((operand) => converted(sql, operand, type));
}

/** Converts an operand to `type` if an implicit conversion exists, and throws a QueryError otherwise. */
export function converted(sql: string, operand: Operand, type: ValueType): Expression {
  const { expression } = operand;
  if (expression.type === type) return expression;
  if (isLiteral(expression) && (adapts(operand) || (expression.type === "i64" && type === "f64")))
    return convertedLiteral(sql, operand, type);
  if (expression.type === "i64" && type === "f64") return call("cast", "f64", expression);
  const values = textAs(expression, type);
  if (values !== undefined) return values;
  refuseAmbiguous(sql, operand);
  throw new QueryError(
    "type-mismatch",
    sql,
    operand.start,
    `${quoteOperand(sql, operand)} is ${TYPE_NAMES[expression.type]}, but ${TYPE_NAMES[type]} is needed here`,
    operandFacts(sql, operand),
  );
}

/** Converts a constant. Throws a QueryError if it is not a valid value of `type`. */
export function convertedLiteral(sql: string, operand: Operand, type: ValueType): Expression {
  const { expression } = operand;
  if (!isLiteral(expression)) return call("cast", type, expression);
  const value = literalValue(expression);
  const isIntervalText = type === "interval" && typeof value === "string";
  const result = isIntervalText ? (parseInterval(value) ?? null) : castValue(value, expression.type, type);
  if (value !== null && result === null) {
    const range = type === "i64" ? rangeOfClass(String(value)) : undefined;
    const help = type === "timestamp" ? "; write '2024-01-31 12:30:00'" : range === undefined ? "" : `; write ${range}`;
    const problem = `${quoteOperand(sql, operand)} is not ${TYPE_NAMES[type]}${help}`;
    throw new QueryError("bad-literal", sql, operand.start, problem, operandFacts(sql, operand));
  }
  // Plans are JSON, which cannot represent infinity.
  if (typeof result === "number" && !Number.isFinite(result)) {
    throw new QueryError("bad-literal", sql, operand.start, OUT_OF_RANGE);
  }
  return literalOf(type, result);
}

/** Normalizes a string constant that is a time of day, such as `9:30`. Throws a QueryError if it is not one. */
export function asClock(sql: string, operand: Operand): Expression {
  const { expression } = operand;
  if (!isLiteral(expression) || expression.value === null) return expression;
  const clock = timeOfDay(String(expression.value));
  if (clock !== null) return literalOf("string", clock);
  throw new QueryError(
    "bad-literal",
    sql,
    operand.start,
    `${quoteOperand(sql, operand)} is not a time of day; write '09:30:00'`,
  );
}
