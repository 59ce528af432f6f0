/**
 * Extends `lower`, `upper` and ILIKE beyond ASCII. A constant pattern gets the cases of its other letters spelled out, so
 * kernels, prefilters and indexes need no tables of letters.
 */

import { simpleLower, simpleUpper } from "../../functions/scalar/letter-case.js";
import { hasCaseBeyondAscii } from "../../functions/scalar/text.js";
import type { Expression } from "../../plan.js";
import type { Operand } from "../coerce.js";
import { isLiteral, literalOf } from "../literals.js";
import type { TextRange } from "../parsing/syntax.js";
import { compiledPattern } from "./bind-pattern.js";
import type { Binder } from "./binder.js";

/** Binds `lower` or `upper` of a string. */
export function bindCaseConversion(
  binder: Binder,
  name: "lower" | "upper",
  text: Expression,
  range: TextRange,
): Expression {
  const isAscii = isLiteral(text) && !hasCaseBeyondAscii(String(text.value));
  return binder.invoke(isAscii ? name : `unicode_${name}`, "string", [text], range);
}

/** Binds `ILIKE … COLLATE "C"`. Returns undefined if the pattern is a constant that the kernel for ASCII takes. */
export function bindAsciiLike(
  binder: Binder,
  text: Expression,
  { expression: pattern }: Operand,
  range: TextRange,
): Expression | undefined {
  if (isLiteral(pattern) && !hasCaseBeyondAscii(String(pattern.value))) return undefined;
  const operands = [text, pattern].map((operand) => binder.invoke("lower", "string", [operand], range));
  return binder.invoke("like", "bool", operands, range);
}

/** Binds ILIKE as LIKE of the lowercase strings. Returns undefined if folding ASCII is enough. Throws a QueryError. */
export function bindUnicodeLike(
  binder: Binder,
  text: Expression,
  pattern: Operand,
  range: TextRange,
): Expression | undefined {
  const { expression } = pattern;
  if (!isLiteral(expression)) {
    const operands = [text, expression].map((operand) => bindCaseConversion(binder, "lower", operand, range));
    return binder.invoke("like", "bool", operands, range);
  }
  if (!hasCaseBeyondAscii(String(expression.value))) {
    if (!/[ik]/i.test(String(expression.value))) return undefined;
    return binder.invoke("unicode_ilike", "bool", [text, expression], range);
  }
  const regex = literalOf("string", regexOfLike(String(expression.value)));
  compiledPattern(binder, { ...pattern, expression: regex }, "ILIKE");
  return binder.invoke("regexp_matches", "bool", [text, regex], range);
}

/** The letters that are not the uppercase of their own lowercase: `İ`, the Kelvin, ohm and angstrom signs, `ϴ`, and title case. */
const OTHER_CAPITALS = [..."İ\u212a\u2126\u212bϴǅǈǋǲ"];

/** `%é_` becomes `(?is)[éÉ].\z`. */
function regexOfLike(pattern: string): string {
  const body = Array.from(pattern.replace(/^%+|%+$/g, ""), (character) => {
    if (character === "%" || character === "_") return character === "%" ? ".*" : ".";
    const lower = simpleLower(character);
    const candidates = [character, lower, simpleUpper(lower), ...OTHER_CAPITALS];
    const cases = [...new Set(candidates.filter((other) => simpleLower(other) === lower))].join("");
    return hasCaseBeyondAscii(cases) ? `[${cases}]` : character.replace(/[\\^$.*+?()[\]{}|]/, "\\$&");
  });
  return `(?is)${pattern.startsWith("%") ? "" : "\\A"}${body.join("")}${pattern.endsWith("%") ? "" : "\\z"}`;
}
