/**
 * Text columns that act as numbers or timestamps where those are needed: `"status":"404"`, `9ms`, or numbers mixed with
 * `n/a`. A value that does not convert is NULL in such a context.
 */

import { literalValue } from "../functions/literal-value.js";
import { castValue } from "../functions/scalar/cast.js";
import { bytesOf, hasClearUnit, quantityOf } from "../functions/scalar/quantity.js";
import {
  type Expression,
  isPerLog,
  isWrittenTimes,
  retyped,
  TEXT_CONTENTS,
  type TextContent,
  type ValueType,
} from "../plan.js";
import { parseTimestamp } from "../time/calendar.js";
import { call } from "./canonical.js";
import { isLiteral, literalOf } from "./literals.js";

/** From this magnitude on, several integers convert to the same double. */
const MIN_LONG = 2 ** 53;
export const MIN_LONG_DOUBLE = literalOf("f64", MIN_LONG);

/** Returns what a string is known to hold, including the contents that only the binder assigns. */
export const holdsOf = (expression: Expression): TextContent | undefined =>
  "holds" in expression ? expression.holds : undefined;

/** Whether a string is known to be a list. A log's column is not, because other records may have text in its place. */
export const holdsList = (expression: Expression): boolean => holdsOf(expression)?.endsWith("lists") === true;

/** Returns what a text column was inferred to hold, or undefined for any other expression. */
export function contentOf(expression: Expression): TextContent | undefined {
  const holds = holdsOf(expression);
  if (holds === "elements" || holds === "several") return "codes";
  return holds === "lists" || holds === "text-lists" || holds === "clocks" ? undefined : holds;
}

/**
 * Returns what a later stage knows about a string. The column of a lookup table is plain text there, unlike the `coalesce` of a
 * column that has several types.
 */
export const passedContentOf = (expression: Expression): TextContent | undefined =>
  expression.kind === "call" &&
  expression.function !== "coalesce" &&
  !isPerLog(expression) &&
  TEXT_CONTENTS.some((content) => content === expression.holds)
    ? undefined
    : holdsOf(expression);

/** Marks the result of a call. A constant stays as it is. */
export const holding = (expression: Expression, holds: TextContent): Expression =>
  expression.kind === "call" ? { ...expression, holds } : expression;

/** Returns whether a text column converts implicitly to other types. */
export const isFlexible = (expression: Expression): boolean => {
  const content = contentOf(expression);
  return content !== undefined && content !== "commas" && content !== "dates";
};

/** Whether some values of a text column are numbers. */
export const hasNumbers = (content: TextContent | undefined): boolean => content === "numbers" || content === "codes";

const hasTimes = (content: TextContent | undefined): boolean => content === "times" || isWrittenTimes(content);

/** Converts a text column to a type, or returns undefined if it does not convert implicitly. */
export function textAs(expression: Expression, type: ValueType): Expression | undefined {
  if (!isFlexible(expression) || type === "interval") return undefined;
  if (type === "string") return expression;
  // A column without values is NULL in any type.
  if (contentOf(expression) === "nothing") return retyped(expression, type);
  const content = contentOf(expression);
  if (type === "timestamp" && isWrittenTimes(content))
    return call("written_time", type, expression, literalOf("string", content));
  if (type === "f64") return call("quantity", "f64", expression);
  if (type !== "i64") return call("cast", type, expression);
  return longIntegerOr(expression, call("cast", "i64", call("quantity", "f64", expression)));
}

/** Converts the numeric strings that a double may not represent to integers. The others become `otherwise`. */
function longIntegerOr(text: Expression, otherwise: Expression): Expression {
  const isLong = call("ge", "bool", call("abs", "f64", call("quantity", "f64", text)), MIN_LONG_DOUBLE);
  return call("case", "i64", isLong, call("cast", "i64", text), otherwise);
}

/**
 * Applies the comparison `name` to numeric strings and an integer column, in either order. Neither type fits all values:
 * doubles confuse long IDs, and integers lose fractions. Returns undefined for other operands.
 */
export function comparedExactly(name: string, operands: readonly Expression[]): Expression | undefined {
  const text = operands.find((operand) => hasNumbers(contentOf(operand)));
  const integer = operands.find((operand) => operand.type === "i64" && !isLiteral(operand));
  if (text === undefined || integer === undefined) return undefined;
  const comparison = (ofText: Expression, ofInteger: Expression): Expression =>
    call(name, "bool", ...operands.map((operand) => (operand === text ? ofText : ofInteger)));
  const long = longIntegerOr(text, literalOf("i64", null));
  const asDoubles = comparison(call("quantity", "f64", text), call("cast", "f64", integer));
  return call("case", "bool", call("is_null", "bool", long), asDoubles, comparison(long, integer));
}

/** Returns the number in a numeric string as a constant. Long integers stay exact, and any other text is NULL. */
export function numberOfText(text: string): Expression {
  const number = quantityOf(text) ?? Number.NaN;
  if (Number.isNaN(number)) return literalOf("i64", null);
  const long = Math.abs(number) >= MIN_LONG ? castValue(text, "string", "i64") : null;
  return long === null ? literalOf("f64", number) : literalOf("i64", long);
}

/** Whether an expression is an integer constant that a double may not represent, such as a 19-digit ID. */
export const isLongInteger = (expression: Expression): boolean =>
  isLiteral(expression) && expression.type === "i64" && Math.abs(Number(literalValue(expression))) >= MIN_LONG;

/** Converts a column of numeric strings for a join with integers. A fraction is NULL, so it matches nothing. */
export function asIntegerKey(expression: Expression): Expression {
  const number = call("quantity", "f64", expression);
  const isWhole = call("eq", "bool", number, call("floor", "f64", number));
  return call("case", "i64", isWhole, textAs(expression, "i64") ?? expression, literalOf("i64", null));
}

/** Converts a text column to its numbers, timestamps or booleans. Returns any other expression unchanged. */
export function valuesOf(expression: Expression): Expression {
  const content = contentOf(expression);
  return textAs(expression, hasTimes(content) ? "timestamp" : content === "truths" ? "bool" : "f64") ?? expression;
}

/** Returns the value by which a column is ordered. Codes are ordered as text. */
export const orderedValuesOf = (expression: Expression): Expression =>
  contentOf(expression) === "codes" ? expression : valuesOf(expression);

/**
 * Converts both sides of a comparison with such a column. Equality compares text, except for durations (`'1s'` equals
 * `'1000ms'`), sizes and timestamp constants. Ordering compares values.
 */
export function comparedValues(name: string, left: Expression, right: Expression): readonly [Expression, Expression] {
  if (!isFlexible(left) && !isFlexible(right)) return [asBytes(left, right), asBytes(right, left)];
  const isOrdered = name !== "eq" && name !== "ne";
  const isCode = (side: Expression): boolean =>
    contentOf(side) === "codes" || (isLiteral(side) && !(isOrdered && hasClearUnit(String(side.value))));
  if (isCode(left) && isCode(right)) return [left, right];
  if (isFlexible(left) && isFlexible(right)) return isOrdered ? [valuesOf(left), valuesOf(right)] : [left, right];
  if (isFlexible(right)) {
    const [column, constant] = comparedWithConstant(right, left, isOrdered);
    return [constant, column];
  }
  return comparedWithConstant(left, right, isOrdered);
}

/** Matches the name of a column that counts something other than bytes, such as `size_kb` or `heapMB`. */
const OTHER_UNIT = /(?:^|[\W_])(?:[kmgt]i?b|kilo|mega|giga)(?:ytes|bytes)?(?:$|[\W_])|[a-z][KMGT]i?[bB](?![a-z])/;

function hasOtherUnit(expression: Expression): boolean {
  if (expression.kind === "call") return expression.arguments.some(hasOtherUnit);
  return (
    expression.kind === "field" &&
    [expression.name, expression.name.toLowerCase()].some((name) => OTHER_UNIT.test(name))
  );
}

/** Converts a constant such as `'1MB'` to bytes if it is compared with a number. Returns any other expression unchanged. */
function asBytes(constant: Expression, other: Expression): Expression {
  const isText = isLiteral(constant) && constant.type === "string" && typeof constant.value === "string";
  if (!isText || (other.type !== "i64" && other.type !== "f64") || hasOtherUnit(other)) return constant;
  // In `count > '5M'`, the letter may mean a million.
  const bytes = /[bi]/i.test(String(constant.value)) ? bytesOf(String(constant.value)) : null;
  return bytes === null || !Number.isSafeInteger(bytes) ? constant : literalOf("i64", BigInt(bytes));
}

function comparedWithConstant(
  column: Expression,
  constant: Expression,
  isOrdered: boolean,
): readonly [Expression, Expression] {
  if (!isLiteral(constant) || typeof constant.value !== "string" || constant.type !== "string")
    return [column, constant];
  const text = constant.value;
  if (contentOf(column) === "truths") return [column, constant];
  if (hasTimes(contentOf(column))) {
    const time = parseTimestamp(text);
    return time === undefined ? [column, constant] : [valuesOf(column), literalOf("timestamp", time)];
  }
  const number = isOrdered || hasClearUnit(text) ? quantityOf(text) : null;
  return number === null ? [column, constant] : [valuesOf(column), literalOf("f64", number)];
}

/** Returns the sort keys of a column: its value, then its text for rows without a value. */
export const sortedBy = (expression: Expression): readonly Expression[] =>
  isFlexible(expression) && contentOf(expression) !== "nothing" && contentOf(expression) !== "codes"
    ? [valuesOf(expression), expression]
    : [expression];

/**
 * Returns the hint for a text column of ambiguous numbers or dates, or an empty string for any other expression. Such a
 * column must not be ordered as text either: `3,5` would sort after `12,75`.
 */
export function ambiguousTextHint(expression: Expression, column: string): string {
  switch (contentOf(expression)) {
    case "commas":
      return (
        ` with commas: if 1,5 is 1.5, write CAST(replace(replace(${column}, '.', ''), ',', '.') AS DOUBLE), ` +
        `and if 1,500 is 1500, write CAST(replace(${column}, ',', '') AS DOUBLE)`
      );
    case "dates":
      return (
        ` with dates in which either the day or the month may come first: write strptime(${column}, '%d/%m/%Y') if the day comes first, ` +
        `strptime(${column}, '%m/%d/%Y') if the month does, and add %H:%M if they have a time of day`
      );
    default:
      return "";
  }
}
