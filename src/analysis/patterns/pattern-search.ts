/** Selects the lines of a template, in SQL or in a search. */

import { fieldTerm } from "../../engine/front/search.js";
import { ANY } from "./merge-patterns.js";

/** A template that stands for too many values of `_pattern` to list them. */
export interface Wildcard {
  readonly template: string;
  /** The number of words of the longest such value. A variable that a value lacks counts as one word. */
  readonly maxWords: number;
}

/** Up to this many words that are missing from a template are counted in its regular expression. */
const MAX_EXTRA_WORDS = 3;

/** Matches a variable or a metacharacter. A variable that is a whole word may be absent, so its match includes one space. */
const SPECIAL = /(?<![^ ])<\*> | <\*>$|<\*>|[\\^$.*+?()[\]{}|/]/g;

export const countWords = (pattern: string): number => pattern.split(" ").length;

/** Counts the variables of a template that a pattern may lack, because the text on their two sides is adjacent in it. */
export function countAbsent(template: string, pattern: string): number {
  // The newlines stand for the start and the end.
  const parts = `\n ${template} \n`.split(` ${ANY} `).map((part) => part.split(ANY));
  const text = `\n ${pattern} \n`;
  return parts.slice(1).filter(([after], index) => text.includes(`${parts[index]?.at(-1)} ${after}`)).length;
}

/** Returns a regular expression for `_pattern`. A variable matches no more words than it does in the known values. */
export function wildcardRegex({ template, maxWords }: Wildcard): string {
  const extra = maxWords - countWords(template);
  const words = extra > MAX_EXTRA_WORDS ? ".*" : extra > 0 ? `[^ ]*(?: [^ ]*){0,${extra}}` : "[^ ]*";
  // A template such as `<*>` merges only patterns without words, so it must not match the others.
  const variable = /\p{L}/u.test(template) ? words : "(?:[^A-Za-z]|[KMGT]?i?B)*";
  const regex = template.replace(SPECIAL, (part) => {
    if (!part.includes(ANY)) return `\\${part}`;
    return part === ANY ? variable : `(?:${part.replace(ANY, variable)})?`;
  });
  return `^${regex}$`;
}

export const wildcardSearch = (wildcard: Wildcard): string => `_pattern:/${wildcardRegex(wildcard)}/`;

/** Returns search text for exactly these values. `hasTwin` tests whether another pattern differs from one only in case. */
export function listSearch(
  patterns: readonly string[],
  hasTwin: (pattern: string) => boolean,
  column = "_pattern",
): string {
  const terms = patterns.map((pattern) => fieldTerm(column, pattern, hasTwin(pattern))).join(" OR ");
  return patterns.length === 1 ? terms : `(${terms})`;
}
