/** Creates plan literals from SQL text and from values. */

import { fitsI64 } from "../../base/fits-i64.js";
import type { Value } from "../../job/result.js";
import { FIXED_UNITS } from "../functions/scalar/time.js";
import type { Expression, LiteralExpression, ValueType } from "../plan.js";

/** The names of types in messages. */
export const TYPE_NAMES: Readonly<Record<ValueType, string>> = {
  i64: "an integer",
  f64: "a number",
  bool: "a boolean",
  string: "text",
  timestamp: "a timestamp",
  interval: "an interval",
};

export const isLiteral = (expression: Expression): expression is LiteralExpression => expression.kind === "literal";
export const isNull = (expression: Expression): boolean => isLiteral(expression) && expression.value === null;

export const literalOf = (type: ValueType, value: Value): LiteralExpression => ({
  kind: "literal",
  type,
  value: typeof value === "bigint" ? value.toString() : value,
});

/** The largest double below all 64-bit integers. */
const BELOW_I64 = -(2 ** 63 + 2 ** 11);

/** Returns an integer if the number fits in 64 bits, otherwise a double, or undefined if it overflows a double. */
export function numberLiteral(text: string): LiteralExpression | undefined {
  if (/^-?\d+$/.test(text)) {
    const integer = BigInt(text);
    if (fitsI64(integer)) return literalOf("i64", integer);
    // -2^63 - 1 would round to -2^63, and so equal an integer.
    if (integer < 0n && Number(text) > BELOW_I64) return literalOf("f64", BELOW_I64);
  }
  const number = Number(text);
  return Number.isFinite(number) ? literalOf("f64", number) : undefined;
}

const MICROS_PER_WEEK = 7n * (FIXED_UNITS.get("day") ?? 0n);
const UNIT_ALIASES: ReadonlyMap<string, string> = new Map([
  ["us", "microsecond"],
  ["ms", "millisecond"],
  ["s", "second"],
  ["sec", "second"],
  ["m", "minute"],
  ["min", "minute"],
  ["h", "hour"],
  ["hr", "hour"],
  ["d", "day"],
]);

/** Normalizes a unit of time: `Hours` and `h` become `hour`. The caller checks that the unit exists. */
export function normalizedUnit(text: string): string {
  const word = text.toLowerCase();
  const singular = word.length > 2 && word.endsWith("s") ? word.slice(0, -1) : word;
  return UNIT_ALIASES.get(singular) ?? UNIT_ALIASES.get(word) ?? singular;
}

/**
 * Parses `5 minutes`, `1 day 12 hours`, `-90s` or `01:30:00` into microseconds. Returns undefined for anything else,
 * including months and years, which have no fixed length.
 */
export function parseInterval(text: string): bigint | undefined {
  const clock = /^\s*(-?)(\d{1,9}):(\d{2})(?::(\d{2}))?\s*$/.exec(text);
  if (clock !== null) {
    const [, sign, hours = "0", minutes = "0", seconds = "0"] = clock;
    const total = (BigInt(hours) * 3600n + BigInt(minutes) * 60n + BigInt(seconds)) * 1_000_000n;
    return sign === "-" ? -total : total;
  }
  if (!/^\s*(?:[+-]?\d{1,12}\s*[a-z]+\s*)+$/i.test(text)) return undefined;
  let total = 0n;
  for (const [, count = "0", word = ""] of text.matchAll(/([+-]?\d+)\s*([a-z]+)/gi)) {
    const unit = normalizedUnit(word);
    const micros = unit === "week" || unit === "w" ? MICROS_PER_WEEK : FIXED_UNITS.get(unit);
    if (micros === undefined) return undefined;
    total += BigInt(count) * micros;
  }
  return fitsI64(total) ? total : undefined;
}

/** Functions that can return a value when an argument is NULL. */
export const NON_STRICT: ReadonlySet<string> = new Set([
  "is_null",
  "coalesce",
  "case",
  "in",
  "greatest",
  "least",
  "concat",
  "concat_ws",
  "is_distinct",
]);
