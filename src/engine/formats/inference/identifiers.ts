/**
 * Tells identifiers from measurements. Token classes cannot: `1.10` is a version or a price, and `1234` is a user name
 * or a count. An identifier gets a type that keeps its text, and that still converts where a query needs a number.
 */

import type { GuessedType } from "../../plan.js";
import type { RecordToken } from "../lines/tokens.js";
import { TOKEN_CLASS } from "../model/guessed-types.js";
import type { RecordColumn, RecordKind } from "../model/record-spec.js";
import { classOfToken } from "./token-classes.js";

/** Splits `http.appVersion` into `http app version`. Digits remain only inside a word, so `k8s` does not end in the unit `s`. */
const wordsOf = (path: readonly string[]): string =>
  path
    .join(" ")
    .replace(/([a-z\d])([A-Z])/g, "$1 $2")
    .toLowerCase()
    .match(/[a-z]+(?:\d+[a-z]+)*/g)
    ?.join(" ") ?? "";

const IDENTIFIER_NAME =
  /(?:version|\b(?:ver|vsn|release|rel|rev|revision|build|tag|firmware|fw|commit|sha|hash|digest|id|sku|section))(?: (?:no|num|number|name|code))?$/;
const MEASUREMENT_NAME = new RegExp(
  String.raw`\b(?:[mnu]?s|secs?|(?:milli|micro|nano)?seconds|millis|ts|rt|time|timestamp|took|duration|dur|latency|elapsed|` +
    "delay|wait|age|bytes|[kmg]i?b|size|length|count|total|sum|avg|mean|min|max|rate|ratio|pct|percent|usage|load|cpu|" +
    String.raw`mem|memory|temp|temperature|price|cost|amount|balance|weight|score|value|val|lat|lon|lng|status)\b`,
);

const isIdentifierName = (path: readonly string[]): boolean => IDENTIFIER_NAME.test(wordsOf(path));

/** Keeps the text of a column such as `version` once it has fractions. JSON declares its numbers, so it is exempt. */
export const typeForName = (kind: RecordKind, { path, type }: RecordColumn): GuessedType =>
  type === "f64" && kind !== "json" && isIdentifierName(path) ? "decimals" : type;

/** Matches a fraction whose last digit a double loses, such as `1.10`. Many loggers write `1.0` for a whole number. */
const TRAILING_ZERO = /^\d+\.\d+0$/;
/** A column with more distinct values is a measurement. */
const MAX_VERSIONS = 32;

/**
 * Whether fractions are versions such as `1.9` and `1.10`. A number formatter either omits trailing zeros or writes a
 * fixed number of decimals, so it does not produce both.
 */
function areVersions(values: readonly string[]): boolean {
  const decimals = new Set(values.flatMap((value) => /\.(\d+)$/.exec(value)?.[1]?.length ?? []));
  return (
    values.length <= MAX_VERSIONS &&
    decimals.size > 1 &&
    values.every((value) => /^\d+(?:\.\d{1,2})?$/.test(value)) &&
    values.some((value) => TRAILING_ZERO.test(value))
  );
}

const { whole, large, fraction, quantity, huge, text } = TOKEN_CLASS;

/** A name such as `value` or `status` is outweighed by more distinct words per distinct number than this. */
const MEASUREMENT_WORDS_PER_NUMBER = 3;

/** Distinct values are counted, because a measurement can have one frequent word, such as `cached`. */
function areMostlyWords(tokens: readonly RecordToken[], wordsPerNumber: number): boolean {
  const count = (classes: number): number =>
    new Set(tokens.filter((token) => (classOfToken(token) & classes) !== 0).map((token) => token.text)).size;
  return count(text) > wordsPerNumber * Math.max(1, count(whole | large | fraction | quantity | huge));
}

/** Whether {@link refinedType} decides from all values together if a column of fractions keeps its text. */
export function mayBeVersions(kind: RecordKind, { path, type }: RecordColumn): boolean {
  if (type !== "f64" && type !== "decimals") return false;
  return isIdentifierName(path) ? kind === "json" : kind !== "json" && !MEASUREMENT_NAME.test(wordsOf(path));
}

/**
 * Returns the type of a sampled column whose tokens have the given classes. `sampleTokens` returns some of those tokens,
 * and is called only if the name and the classes do not decide.
 */
export function refinedType(
  kind: RecordKind,
  column: RecordColumn,
  classes: number,
  sampleTokens: () => readonly RecordToken[],
): GuessedType {
  const { path } = column;
  const type = typeForName(kind, column);
  const isMixed = (type === "numbers" || type === "decimals") && (classes & text) !== 0;
  if (type !== "f64" && !isMixed) return type;
  const isIdentifier = isIdentifierName(path);
  const isMeasurement = !isIdentifier && MEASUREMENT_NAME.test(wordsOf(path));
  if (isMixed) return areMostlyWords(sampleTokens(), isMeasurement ? MEASUREMENT_WORDS_PER_NUMBER : 1) ? "codes" : type;
  if (isMeasurement || (kind === "json" && !isIdentifier)) return type;
  const values = [...new Set(sampleTokens().map((token) => token.text))];
  const keepsText = isIdentifier ? values.some((value) => TRAILING_ZERO.test(value)) : areVersions(values);
  return keepsText ? "decimals" : type;
}
