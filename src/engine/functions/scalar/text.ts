/**
 * Basic string functions. `length` counts code points. LIKE supports `%` and `_` and, as in DuckDB, has no default
 * escape character. Case folding here is ASCII-only; sql/expressions/bind-case.ts extends it to Unicode.
 */

import type { ScalarFunction } from "../scalar-function.js";
import { documented, inKernels, strictFunction, stringFunction } from "./define-function.js";

const ofText: typeof stringFunction = (...parts) => inKernels(stringFunction(...parts));

const textTest = (name: string, holds: (text: string, other: string) => boolean): ScalarFunction =>
  inKernels(strictFunction(name, ["string", "string"], "bool", holds));

function countCodePoints(text: string): bigint {
  let count = 0n;
  for (const _ of text) count += 1n;
  return count;
}

/**
 * Matches all of `text` against a LIKE pattern. On a mismatch, only the last `%` is extended. That suffices because `%`
 * matches anything, and it bounds the time by |text| · |pattern|.
 */
export function matchesLike(text: string, pattern: string): boolean {
  const subject = Array.from(text);
  const tokens = Array.from(pattern);
  let at = 0;
  let token = 0;
  let afterRun = -1;
  let runEnd = 0;
  while (at < subject.length) {
    if (tokens[token] === "%") {
      token += 1;
      afterRun = token;
      runEnd = at;
    } else if (token < tokens.length && (tokens[token] === "_" || tokens[token] === subject[at])) {
      at += 1;
      token += 1;
    } else if (afterRun >= 0) {
      runEnd += 1;
      at = runEnd;
      token = afterRun;
    } else {
      return false;
    }
  }
  while (tokens[token] === "%") token += 1;
  return token === tokens.length;
}

export const lowerCase = (text: string): string => text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
const upperCase = (text: string): string => text.replace(/[a-z]+/g, (letters) => letters.toUpperCase());

/** Returns whether a pattern has non-ASCII letters, which ILIKE does not fold. */
export const hasCaseBeyondAscii = (text: string): boolean =>
  Array.from(text).some((point) => point > "\u007f" && point.toLowerCase() !== point.toUpperCase());

export const TEXT: readonly ScalarFunction[] = [
  textTest("like", matchesLike),
  textTest("ilike", (text, pattern) => matchesLike(lowerCase(text), lowerCase(pattern))),
  documented(
    ["lower(text)", "Converts to lowercase.", "lower('GET')", "get"],
    ofText("lower", "string", lowerCase),
    "lcase",
  ),
  documented(
    ["upper(text)", "Converts to uppercase.", "upper('get')", "GET"],
    ofText("upper", "string", upperCase),
    "ucase",
  ),
  documented(
    [
      "length(text)",
      "The length in characters (code points), or the number of elements of a list.",
      "length('café')",
      "4",
    ],
    ofText("length", "i64", countCodePoints),
    "len",
    "char_length",
    "character_length",
  ),
  documented(
    [
      "contains(text, substring)",
      "Whether a string contains a substring, or a list an element.",
      "contains('/cart/7', 'cart')",
      "true",
    ],
    textTest("contains", (text, part) => text.includes(part)),
  ),
  documented(
    [
      "starts_with(text, substring)",
      "Whether a string starts with a substring.",
      "starts_with('/cart/7', '/cart')",
      "true",
    ],
    textTest("starts_with", (text, part) => text.startsWith(part)),
    "prefix",
  ),
  documented(
    ["ends_with(text, substring)", "Whether a string ends with a substring.", "ends_with('logo.png', '.png')", "true"],
    textTest("ends_with", (text, part) => text.endsWith(part)),
    "suffix",
  ),
];
