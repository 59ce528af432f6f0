/**
 * CAST. A value that does not convert is NULL, because a malformed field in a log must not abort the query. The binder
 * rejects constants that do not convert.
 */

import { fitsI64 } from "../../../base/fits-i64.js";
import type { Value } from "../../../job/result.js";
import type { ValueType } from "../../plan.js";
import { parseTimestamp, timestampParts } from "../../time/calendar.js";
import type { ScalarFunction } from "../scalar-function.js";
import { kernelFunction, sameType } from "./define-function.js";
import { parseSpelledTime } from "./spelled-times.js";

/** The number of digits in the largest 64-bit integers. */
const MAX_DIGITS = 19;

/** Rounds half to even, as DuckDB does for a DOUBLE. */
function integerOf(value: number): bigint | null {
  if (!Number.isFinite(value)) return null;
  const floor = Math.floor(value);
  const distance = value - floor;
  const roundsUp = distance > 0.5 || (distance === 0.5 && floor % 2 !== 0);
  const rounded = BigInt(roundsUp ? floor + 1 : floor);
  return fitsI64(rounded) ? rounded : null;
}

function toInteger(value: Value): bigint | null {
  if (typeof value === "bigint") return value;
  if (typeof value === "boolean") return value ? 1n : 0n;
  if (typeof value === "number") return integerOf(value);
  return value === null ? null : integerOfText(value);
}

const NUMBER = /^[ \t-\r]*([+-]?)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?[ \t-\r]*$/i;

/** Parses `12`, `-3.50` or `1e5`. Rounds half away from zero, as DuckDB does for a string. */
function integerOfText(text: string): bigint | null {
  const [, sign, whole = "", fraction = "", exponent = "0"] = NUMBER.exec(text) ?? [];
  const digits = whole + fraction;
  if (digits === "") return null;
  const kept = whole.length + Number(exponent);
  const significant = digits.replace(/^0+/, "");
  // The integer part has too many digits for 64 bits.
  if (significant !== "" && kept - (digits.length - significant.length) > MAX_DIGITS) return null;
  const rounded = kept < 0 || significant === "" ? 0n : BigInt(`0${digits.padEnd(kept, "0").slice(0, kept)}`);
  const parsed = rounded + (kept >= 0 && (digits[kept] ?? "0") >= "5" ? 1n : 0n);
  const value = sign === "-" ? -parsed : parsed;
  return fitsI64(value) ? value : null;
}

const DECIMAL = /^\s*[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?\s*$/i;

function toDouble(value: Value): number | null {
  if (typeof value === "number" || value === null) return value;
  if (typeof value !== "string") return Number(value);
  return DECIMAL.test(value) ? Number(value) : null;
}

function toBoolean(value: Value): boolean | null {
  if (typeof value === "boolean" || value === null) return value;
  if (typeof value === "bigint") return value !== 0n;
  if (typeof value === "number") return value !== 0;
  const word = value.toLowerCase();
  if (word === "true" || word === "t" || word === "1" || word === "yes" || word === "y") return true;
  return word === "false" || word === "f" || word === "0" || word === "no" || word === "n" ? false : null;
}

/** Scientific notation is used from this power of ten upward, and below the next. */
const LARGE_EXPONENT = 16;
const SMALL_EXPONENT = -4;

/**
 * Formats a double as DuckDB does: the shortest string that round-trips, with `.0` if it would look like an integer.
 */
function doubleText(value: number): string {
  if (Number.isNaN(value)) return "nan";
  if (!Number.isFinite(value)) return value > 0 ? "inf" : "-inf";
  const [, mantissa = "", sign = "", exponent = ""] = /^(.*)e([+-])(\d+)$/.exec(value.toExponential()) ?? [];
  const power = Number(sign + exponent);
  if (power >= LARGE_EXPONENT || power < SMALL_EXPONENT) return `${mantissa}e${sign}${exponent.padStart(2, "0")}`;
  const text = String(value);
  return /^-?\d+$/.test(text) ? `${text}.0` : text;
}

function toText(value: Value, from: ValueType): string | null {
  if (value === null || typeof value === "string") return value;
  if (typeof value === "number") return doubleText(value);
  if (typeof value !== "bigint" || from !== "timestamp") return String(value);
  const { date, time, fraction } = timestampParts(value);
  return `${date} ${time}${fraction === "" ? "" : `.${fraction}`}`;
}

function toTimestamp(value: Value): bigint | null {
  if (typeof value === "bigint") return value;
  return typeof value === "string" ? (parseTimestamp(value) ?? parseSpelledTime(value) ?? null) : null;
}

/** Converts a value from type `from` to type `to`. Returns NULL if it does not convert. */
export function castValue(value: Value, from: ValueType, to: ValueType): Value {
  switch (to) {
    case "i64":
      return toInteger(value);
    case "f64":
      return toDouble(value);
    case "bool":
      return toBoolean(value);
    case "string":
      return toText(value, from);
    case "timestamp":
      return toTimestamp(value);
    case "interval":
      return typeof value === "bigint" ? value : null;
  }
}

const KERNEL_CASTS: ReadonlySet<string> = new Set([
  "i64 f64",
  "bool f64",
  "bool i64",
  "f64 i64",
  "string i64",
  "timestamp interval",
  "interval timestamp",
  "interval i64",
  "i64 interval",
]);

/** Returns whether a kernel implements this cast. The others are computed in JavaScript. */
export const isKernelCast = (from: ValueType, to: ValueType): boolean => KERNEL_CASTS.has(`${from} ${to}`);

export const CASTS: readonly ScalarFunction[] = [
  kernelFunction(
    "cast",
    sameType(1, 1),
    ([operand = "string"]) => operand,
    ([value = null], types) => castValue(value, types.arguments[0] ?? types.result, types.result),
  ),
];
