/**
 * `//` truncates if both operands are whole numbers. Numeric strings such as `"503"` are doubles in arithmetic, and only a scan
 * can tell whether any of them has a fraction.
 */

import { expressionText } from "../../operators/expression-text.js";
import { convertedValue } from "../../operators/plan-for-format.js";
import type { AggregateCall, Expression } from "../../plan.js";
import { call, connected } from "../canonical.js";
import { isLiteral, literalOf } from "../literals.js";
import type { TextRange } from "../parsing/syntax.js";
import { contentOf, hasNumbers, MIN_LONG_DOUBLE, valuesOf } from "../text-values.js";
import type { Binder } from "./binder.js";

/** The functions and aggregates whose result is whole if their operands are. */
const KEEPS_WHOLE = /^(?:add|sub|mul|mod|neg|abs|coalesce|case|greatest|least|sum|min|max|first|last|any_value)$/;

/** Returns the strings whose numbers make up a value, or undefined if it can have a fraction although they have none. */
function stringsIn(value: Expression, aggregates: readonly AggregateCall[]): readonly Expression[] | undefined {
  if (value.type === "i64" || value.type === "bool") return [];
  if (isLiteral(value)) return value.value === null || Number.isInteger(value.value) ? [] : undefined;
  const aggregate = value.kind === "aggregate" ? aggregates[value.index] : undefined;
  if (aggregate?.argument && KEEPS_WHOLE.test(aggregate.function)) return stringsIn(aggregate.argument, aggregates);
  if (value.type === "string") return hasNumbers(contentOf(value)) ? [value] : undefined;
  if (value.kind !== "call") return undefined;
  const [operand] = value.arguments;
  if (value.function === "quantity" && operand !== undefined) return stringsIn(operand, aggregates) ?? [operand];
  if (value.function === "cast") return operand?.type === "i64" ? [] : undefined;
  if (!KEEPS_WHOLE.test(value.function)) return undefined;
  const strings = value.arguments.map((argument) => stringsIn(argument, aggregates));
  return strings.includes(undefined) ? undefined : strings.flatMap((some) => some ?? []);
}

const hasFraction = (number: Expression): Expression => call("ne", "bool", number, call("floor", "f64", number));

function asInteger(binder: Binder, operand: Expression, range: TextRange): Expression {
  if (operand.type === "i64") return operand;
  const number = valuesOf(operand);
  const short = binder.compute("cast", "i64", [number], range);
  if (operand.type !== "string") return short;
  // Only long numbers are parsed again, so that a word counts as malformed once.
  const isLong = call("ge", "bool", call("abs", "f64", number), MIN_LONG_DOUBLE);
  const long = call("cast", "i64", call("case", "string", isLong, operand, literalOf("string", null)));
  return call("coalesce", "i64", long, short);
}

/** Returns the strings in the operands, or undefined if the result can have a fraction whatever they hold. */
function stringsOf({ context }: Binder, operands: readonly Expression[]): readonly Expression[] | undefined {
  const strings = operands.map((operand) => {
    const found = stringsIn(operand, context.aggregates);
    // `100.0` and `x * 1.0` ask for a fraction.
    return operand.type === "f64" && found?.length === 0 ? undefined : found;
  });
  const all = strings.flatMap((some) => some ?? []);
  return strings.includes(undefined) || all.length === 0 ? undefined : all;
}

/** Binds `//` for numeric strings without fractions. Returns undefined for any other operands. */
export function bindWholeDivision(
  binder: Binder,
  operands: readonly Expression[],
  range: TextRange,
): Expression | undefined {
  const { context, variants } = binder;
  const { elementTypes, fields } = context;
  const quotient = (): Expression =>
    binder.invoke(
      "int_div",
      "i64",
      operands.map((operand) => asInteger(binder, operand, range)),
      range,
    );
  const isWhole = (operand: Expression): boolean =>
    operand.type === "i64" ||
    variants.some(({ isWhole, value }) => isWhole && expressionText(value) === expressionText(operand));
  if (operands.every(isWhole)) return quotient();
  const strings = stringsOf(binder, operands);
  const isWholeInAllLogs = (text: Expression): boolean =>
    text.kind === "field" &&
    fields.get(text.name)?.variants?.every((variant) => variant.isWhole || variant.value.type === "i64") === true;
  if (strings?.every(isWholeInAllLogs) === true) return quotient();
  const fraction = connected(
    "or",
    (strings ?? []).map((text) => hasFraction(call("quantity", "f64", text))),
  );
  const isDecimal = (text: Expression): boolean =>
    variants.length === 0 && text.kind === "field" && fields.get(text.name)?.hasFractions === true;
  const inLogs = connected("and", [...variants.map(({ condition }) => condition), fraction]);
  const occurs = strings === undefined || strings.some(isDecimal) || elementTypes?.occurs(inLogs);
  if (occurs === false) return quotient();
  if (elementTypes?.isPending === true) return undefined;
  if (occurs === undefined) {
    // No scan can precede a computed field, so each value decides for itself.
    const kept = call("div", "f64", ...operands.map((operand) => convertedValue(valuesOf(operand), "f64")));
    return call("case", "f64", fraction, kept, call("cast", "f64", quotient()));
  }
  for (const variant of variants) {
    const number = valuesOf(variant.value);
    if (variant.wasWhole && number.type === "f64" && (strings !== undefined || variant.value.type === "f64"))
      context.perLog?.onMisfit({ variant, problem: "fraction", evidence: hasFraction(number) });
  }
  return undefined;
}
