/** Extends `(?i)`, which covers only ASCII, to the letters of other alphabets. */

import { getOrCreate } from "../../base/get-or-create.js";
import { lazy } from "../../base/lazy.js";
import { parseClass } from "./parse-class.js";
import type { CodeRange } from "./pattern.js";
import { PatternReader } from "./pattern-reader.js";
import { hexEscape, nonWordClass } from "./word-boundary.js";

/** The blocks outside ASCII that have lowercase letters. Testing every code point would delay each search. */
const CASED_BLOCKS: readonly CodeRange[] = [
  [0xb5, 0x586],
  [0x10d0, 0x13fd],
  [0x1c80, 0x2d2d],
  [0xa640, 0xabbf],
  [0xff41, 0xff5a],
  [0x10428, 0x105bc],
  [0x10cc0, 0x10d85],
  [0x118c0, 0x118df],
  [0x16e60, 0x16e7f],
  [0x1e922, 0x1e943],
];

const singleOr = (text: string, fallback: string): string => ([...text].length === 1 ? text : fallback);

/** A letter such as `ß` has no capital of one character, so it stands for its cases itself: `ẞ` maps to it. */
function capitalOf(letter: string): string {
  const small = singleOr(letter.toLowerCase(), letter);
  return singleOr(small.toUpperCase(), small);
}

/** Maps each letter outside ASCII to all letters with the same capital, such as `σ`, `ς` and `Σ`. */
const casesByLetter = lazy((): ReadonlyMap<number, readonly string[]> => {
  const byCapital = new Map<string, string[]>();
  for (const [first, last] of CASED_BLOCKS) {
    for (let point = first; point <= last; point += 1) {
      const letter = String.fromCodePoint(point);
      const capital = capitalOf(letter);
      if (capital !== letter) getOrCreate(byCapital, capital, () => []).push(letter);
    }
  }
  const groups = Array.from(byCapital, ([capital, letters]) => [...letters, capital]);
  return new Map(
    groups.flatMap((cases) => cases.filter((one) => one > "\x7f").map((one) => [pointOf(one), cases] as const)),
  );
});

/** Omits `ı` and `ſ`, whose capitals are ASCII. In SQL, `(?i)[À-ž]` would otherwise match `i` and `s`. */
export const casesBeyondAscii = lazy(
  (): ReadonlyMap<number, readonly string[]> =>
    new Map([...casesByLetter()].filter(([, cases]) => cases.every((one) => one > "\x7f"))),
);

const pointOf = (character: string): number => character.codePointAt(0) ?? 0;

/** A bracket expression in RE2 syntax. */
export const BRACKETS = String.raw`\[\^?\]?(?:\[:\^?\w+:\]|[^\]\\]|\\.)*\]`;

/** A group with flags, a parenthesis, a bracket expression, an escape, or a character outside ASCII. */
const TOKEN = new RegExp(
  String.raw`\(\?([ims]*)(?:-([ims]+))?[:)]|[()]|${BRACKETS}|\\x(?:\{\w+\}|\w\w)|\\.|[^\0-\x7f]`,
  "gu",
);

/**
 * Adds the other cases of each letter outside ASCII, wherever a valid regex ignores case: `é` becomes `[éÉ]`. `isIgnored`
 * applies until a flag changes it.
 */
export function withBothCases(source: string, isIgnored: boolean, table = casesByLetter): string {
  if (!/[^\0-\x7f]|\\x/.test(source)) return source;
  const outer: boolean[] = [];
  let isFolded = isIgnored;
  return source.replace(TOKEN, (token: string, on: string | undefined, off: string | undefined) => {
    if (token === ")") isFolded = outer.pop() ?? isIgnored;
    else if (!token.startsWith("(")) return isFolded ? folded(token, table) : token;
    else if (!token.endsWith(")")) outer.push(isFolded);
    if (on !== undefined) isFolded = (isFolded || on.includes("i")) && off?.includes("i") !== true;
    return token;
  });
}

function folded(token: string, table: typeof casesByLetter): string {
  const isClass = token.startsWith("[");
  if (token === nonWordClass() || !/[^\0-\x7f]|\\x/.test(token)) return token;
  if (!isClass && !token.startsWith("\\")) {
    const cases = table().get(pointOf(token));
    return cases === undefined ? token : `[${cases.join("")}]`;
  }
  const start = token.startsWith("[^") ? "[^" : "[";
  const members = isClass ? token.slice(start.length, -1).replace(/^\^/, "\\^") : token;
  const ranges = parseClass(new PatternReader(`[${members}]`), false);
  const has = (point: number): boolean => ranges.some(([first, last]) => first <= point && point <= last);
  const cases = [...table()].flatMap(([point, letters]) => (has(point) ? letters : []));
  const added = [...new Set(cases)].filter((letter) => !has(pointOf(letter)));
  if (added.length === 0) return token;
  // The members are written again, because a letter after a final hyphen would form a range.
  const written = ranges.map(([first, last]) => hexEscape(first) + (last > first ? `-${hexEscape(last)}` : ""));
  return `${start}${written.join("")}${added.join("")}]`;
}
