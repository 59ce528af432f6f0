/** Translates the operators of other query languages, which the search syntax reads as plain words. */

import { lazy } from "../../base/lazy.js";
import type { Search, SearchTerm } from "./parse-search.js";

/** A field test with spaces around its operator, or with `=` in place of the colon. */
const looseTest = lazy(() => /^([\p{L}_@][\p{L}\p{N}_@.-]*) ?(:|==?|!=|[<>]=?) ?([^\s=<>:].*)$/su);
/** As in `grep -E 'a|b'` and `grep 'a\|b'`. */
const ALTERNATIVES = /^[^|]+(?:\|[^|]+)+$/;
/** `status >= 500` is three words. */
const MAX_TEST_TERMS = 3;

/**
 * Returns the search that the user probably meant, such as `status:404 OR status>=500` for `status: 404 or status >= 500`.
 * Undefined if there is no other reading. Only the outermost terms are translated.
 */
export function respelledSearch({ terms }: Search, isField: (name: string) => boolean): string | undefined {
  const texts: string[] = [];
  for (let at = 0; at < terms.length; ) {
    const { text, length } = respelledStart(terms.slice(at, at + MAX_TEST_TERMS), isField);
    texts.push(text);
    at += length;
  }
  const respelled = texts.join(" ");
  return respelled === joined(terms) ? undefined : respelled;
}

const joined = (terms: readonly SearchTerm[]): string => terms.map(({ text }) => text).join(" ");

/** Translates the first terms. `length` is how many of them `text` replaces. */
function respelledStart(
  terms: readonly SearchTerm[],
  isField: (name: string) => boolean,
): { readonly text: string; readonly length: number } {
  const first = joined(terms.slice(0, 1));
  for (let length = 1; length <= terms.length; length += 1) {
    const text = joined(terms.slice(0, length));
    if (!/[:=<>]/.test(text)) continue;
    const [, name = "", operator = "", value = ""] = looseTest().exec(text) ?? [];
    // Messages often have `name=` and `name:`, but seldom a comparison.
    if (/^[<>]/.test(operator)) return { text: name + operator + value, length };
    if (isField(name)) return { text: `${operator === "!=" ? "-" : ""}${name}:${value}`, length };
  }
  if (terms[0]?.node.kind === "word" && ALTERNATIVES.test(first))
    return { text: `(${first.split(/\\?\|/).join(" OR ")})`, length: 1 };
  // Before a word, "not" is more likely a part of a message, as in "not found".
  const isKeyword = /^(?:and|or)$/i.test(first) || (/^not$/i.test(first) && terms[1]?.node.kind === "field");
  return { text: isKeyword ? first.toUpperCase() : first, length: 1 };
}
