/**
 * Unicode's simple case mappings, which turn one code point into one, whatever its neighbors. JavaScript has the full mappings.
 * They differ for the letters in Unicode's SpecialCasing.txt.
 */

import type { ScalarFunction } from "../scalar-function.js";
import { inKernels, strictFunction, stringFunction } from "./define-function.js";
import { matchesLike } from "./text.js";

/** In full, `İ` becomes two code points, and `Σ` depends on its position in the word. */
export const simpleLower = (text: string): string => text.replaceAll("İ", "i").replaceAll("Σ", "σ").toLowerCase();

function upperLetter(letter: string): string {
  const capital = letter.toUpperCase();
  if (capital.length === letter.length) return capital;
  // As in DuckDB.
  if (letter === "ß") return "ẞ";
  // The capital of a Greek letter with an iota subscript is 8 or 9 code points later.
  const later = [8, 9].map((distance) => String.fromCharCode(letter.charCodeAt(0) + distance));
  return later.find((other) => other.toLowerCase() === letter) ?? letter;
}

export function simpleUpper(text: string): string {
  const full = text.toUpperCase();
  return full.length === text.length ? full : Array.from(text, upperLetter).join("");
}

/** What `lower`, `upper` and ILIKE are bound to. The functions of those names fold only ASCII letters. */
export const LETTER_CASE: readonly ScalarFunction[] = [
  inKernels(stringFunction("unicode_lower", "string", simpleLower)),
  inKernels(stringFunction("unicode_upper", "string", simpleUpper)),
  inKernels(
    strictFunction("unicode_ilike", ["string", "string"], "bool", (text, pattern) =>
      matchesLike(simpleLower(text), simpleLower(pattern)),
    ),
  ),
];
