/**
 * Type inference for the columns of records. A sample determines the initial type. If a scan finds values that do not
 * fit, the type is widened, with the same result as if the sample had contained them.
 *
 * The token classes of a column form a bit set. Two columns are unified by taking the type of the union of their sets.
 */

import { type GuessedType, isWrittenTimes, type TextContent, type ValueType, WRITTEN_TIMES } from "../../plan.js";

/** Token classes. Must match assembly/token-classes.ts. */
export const TOKEN_CLASS = {
  /** `12` */
  whole: 1,
  /** `9007199254740993`: an integer that a double cannot represent exactly. */
  large: 2,
  /** `1.5`, `2e3` */
  fraction: 4,
  /** `true` */
  truth: 8,
  /** `2026-01-31T12:00:00Z` */
  time: 16,
  /** `"12"` in JSON, or `9ms`: a string that converts to a number in numeric expressions. */
  quantity: 32,
  /** `n/a`, `-`, `""`: a placeholder for a missing value. */
  placeholder: 64,
  text: 128,
  /** `1,5`: a number with a decimal comma, or a list. */
  comma: 256,
  /** `007`: a code whose leading zeros are significant. */
  code: 512,
  /**
   * An integer beyond 64 bits. Among integers it is an ID, whose digits all matter. Among fractions it is a large
   * number.
   */
  huge: 1024,
  /** `03/04/2026`: a date with either the day or the month first. Detected only in samples. */
  date: 2048,
  /** `Mar 14, 2026 9:33 AM`: another layout of date-layouts.ts. Detected only in samples, like the next two. */
  written: 4096,
  /** `03/14/2026` */
  monthFirst: 8192,
  /** `14/03/2026` */
  dayFirst: 16_384,
} as const;

/** Types that a scan does not widen. A string column stays a string even if it contains numbers. */
export const FINAL_TYPES: ReadonlySet<GuessedType> = new Set(["string", "commas", "dates", "codes", ...WRITTEN_TIMES]);

/** Representative classes for each type: {@link typeOfClasses} maps them back to that type. */
const CLASSES: Readonly<Record<GuessedType, number>> = {
  nothing: 0,
  i64: TOKEN_CLASS.whole,
  f64: TOKEN_CLASS.whole | TOKEN_CLASS.fraction,
  bool: TOKEN_CLASS.truth,
  timestamp: TOKEN_CLASS.time,
  string: TOKEN_CLASS.text,
  times: TOKEN_CLASS.time | TOKEN_CLASS.text,
  truths: TOKEN_CLASS.truth | TOKEN_CLASS.text,
  numbers: TOKEN_CLASS.quantity,
  decimals: TOKEN_CLASS.quantity | TOKEN_CLASS.fraction,
  commas: TOKEN_CLASS.comma,
  dates: TOKEN_CLASS.date,
  "written-times": TOKEN_CLASS.written,
  "month-first": TOKEN_CLASS.monthFirst,
  "day-first": TOKEN_CLASS.dayFirst,
  codes: TOKEN_CLASS.code,
  ids: TOKEN_CLASS.huge,
};

export const GUESSED_TYPES: ReadonlySet<unknown> = new Set(Object.keys(CLASSES));

const { whole, large, fraction, truth, time, quantity, placeholder, comma, code, huge, date } = TOKEN_CLASS;
const { written, monthFirst, dayFirst } = TOKEN_CLASS;
const NUMERIC_DATES = date | monthFirst | dayFirst;
const NUMBERS = whole | large | fraction | quantity | huge;

/** Returns the narrowest type that fits values of all these classes. */
export function typeOfClasses(classes: number): GuessedType {
  const isWithin = (others: number): boolean => (classes & ~others) === 0;
  if (classes === 0) return "nothing";
  if ((classes & code) !== 0) return "codes";
  if ((classes & comma) !== 0) return "commas";
  if (isWithin(whole | large)) return "i64";
  if (isWithin(whole | fraction)) return "f64";
  if (classes === truth) return "bool";
  if (classes === time) return "timestamp";
  if ((classes & huge) !== 0 && (classes & fraction) === 0) return "ids";
  // A column with only placeholders so far may still turn out to be numeric.
  if ((classes & NUMBERS) !== 0 || classes === placeholder) return (classes & fraction) === 0 ? "numbers" : "decimals";
  if ((classes & written) !== 0 && isWithin(written | time | placeholder)) return "written-times";
  if ((classes & time) !== 0) return "times";
  if ((classes & truth) !== 0) return "truths";
  if (!isWithin(NUMERIC_DATES | placeholder)) return "string";
  const order = classes & (monthFirst | dayFirst);
  return order === monthFirst ? "month-first" : order === dayFirst ? "day-first" : "dates";
}

/** Widens a type to fit values of the given classes. */
export const widened = (type: GuessedType, classes: number): GuessedType => typeOfClasses(CLASSES[type] | classes);

/** Returns the type that fits the values of both columns. One file does not prove the order of another file's dates. */
export function widerType(left: GuessedType, right: GuessedType): GuessedType {
  const type = widened(left, CLASSES[right]);
  return isWrittenTimes(type) && (left === "dates" || right === "dates") ? "dates" : type;
}

/** Returns the type that the kernels use for a column. */
export function valueTypeOf(type: GuessedType): Exclude<ValueType, "interval"> {
  return type === "i64" || type === "f64" || type === "bool" || type === "timestamp" ? type : "string";
}

const CONTENTS: Readonly<Partial<Record<GuessedType, TextContent>>> = {
  numbers: "numbers",
  decimals: "numbers",
  codes: "codes",
  times: "times",
  truths: "truths",
  commas: "commas",
  dates: "dates",
  nothing: "nothing",
};

/** Returns what a string column's values look like, such as numbers or timestamps. */
export const contentOfType = (type: GuessedType): TextContent | undefined =>
  isWrittenTimes(type) ? type : CONTENTS[type];
