/** Validates the arguments that must be constants: units, bucket widths, time formats and patterns. */

import { STRPTIME_SPECIFIERS } from "../../functions/scalar/spelled-times.js";
import { TRUNCATION_UNITS } from "../../functions/scalar/time.js";
import { STRFTIME_SPECIFIERS, unknownSpecifier } from "../../functions/scalar/time-format.js";
import { DATE_PARTS } from "../../functions/scalar/time-parts.js";
import type { Expression } from "../../plan.js";
import { type Operand, quoteOperand } from "../coerce.js";
import { isLiteral, literalOf, normalizedUnit } from "../literals.js";
import { bindPattern } from "./bind-pattern.js";
import type { Binder } from "./binder.js";

/** Returns the normalized argument. Throws a QueryError if the function cannot accept it. */
type ConstantCheck = (binder: Binder, operand: Operand, name: string) => Expression;

/** Synonyms of date parts that are not units. */
const PART_ALIASES: ReadonlyMap<string, string> = new Map([
  ["dayofweek", "dow"],
  ["weekday", "dow"],
  ["dayofyear", "doy"],
  ["dayofmonth", "day"],
  ["weekofyear", "week"],
]);

const oneOf =
  (known: readonly string[]): ConstantCheck =>
  (binder, operand, name) => {
    const { expression } = operand;
    const written = isLiteral(expression) && typeof expression.value === "string" ? expression.value.trim() : "";
    const lower = written.toLowerCase();
    const word = PART_ALIASES.get(lower) ?? (known.includes(lower) ? lower : normalizedUnit(written));
    if (known.includes(word)) return literalOf("string", word);
    const problem = `${name} takes one of '${known.join("', '")}', not ${quoteOperand(binder.context.sql, operand)}`;
    throw binder.failure("bad-literal", operand.start, problem);
  };

const width: ConstantCheck = (binder, operand, name) => {
  const { expression } = operand;
  if (isLiteral(expression) && expression.value !== null && BigInt(expression.value) > 0n) return expression;
  const quoted = quoteOperand(binder.context.sql, operand);
  const problem = `${name} takes a positive constant width, such as '5 minutes', not ${quoted}`;
  throw binder.failure("bad-literal", operand.start, problem);
};

const timeFormat =
  (letters: readonly string[]): ConstantCheck =>
  (binder, operand, name) => {
    const { expression } = operand;
    if (!isLiteral(expression) || typeof expression.value !== "string") {
      throw binder.failure("not-supported", operand.start, `the format of ${name} must be a string constant`);
    }
    const unknown = unknownSpecifier(expression.value, letters);
    if (unknown === undefined) return expression;
    const known = letters.map((letter) => `%${letter}`).join(" ");
    throw binder.failure("bad-literal", operand.start, `${name} does not support ${unknown}; it supports ${known}`);
  };

const CHECKS: ReadonlyMap<string, ConstantCheck> = new Map([
  ["date_trunc 0", oneOf(TRUNCATION_UNITS)],
  ["date_part 0", oneOf([...DATE_PARTS, "epoch"])],
  ["date_diff 0", oneOf(TRUNCATION_UNITS)],
  ["date_sub 0", oneOf(TRUNCATION_UNITS)],
  ["time_bucket 0", width],
  ["strftime 1", timeFormat(STRFTIME_SPECIFIERS)],
  ["strptime 1", timeFormat(STRPTIME_SPECIFIERS)],
  ["regexp_matches 1", bindPattern],
  ["regexp_extract 1", bindPattern],
  ["regexp_extract_all 1", bindPattern],
  ["regexp_replace 1", bindPattern],
]);

/** Validates the argument at `index` if it must be a constant. It has already been converted to its type. */
export function constantArgument(binder: Binder, name: string, index: number, operand: Operand): Expression {
  return CHECKS.get(`${name} ${index}`)?.(binder, operand, name) ?? operand.expression;
}
