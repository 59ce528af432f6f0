/** Finds the parts of a string that the terms of a search match, for highlighting. */

import { compilePattern } from "../regex/compiled-pattern.js";
import type { Pattern, Search, SearchNode } from "./parse-search.js";
import { ignoresCase, partsOf, regexOf } from "./pattern-regex.js";

/** A half-open range of UTF-16 code units. */
export type MatchRange = readonly [start: number, end: number];

/** Returns a function that finds the ranges in a string, in order and without overlaps. Negated terms are ignored. */
export function matchFinder({ root }: Search): (text: string) => readonly MatchRange[] {
  const patterns = patternsOf(root).map((pattern) => ({
    matcher: compilePattern(regexOf(pattern)).matcher,
    literal:
      pattern.kind !== "regex" && partsOf(pattern).length === 1 && isAscii(pattern.text) ? pattern.text : undefined,
    isCaseIgnored: ignoresCase(pattern),
  }));
  return (text) => {
    let bytes: Buffer | undefined;
    const isPlain = isAscii(text);
    const found: [number, number][] = [];
    for (const { matcher, literal, isCaseIgnored } of patterns) {
      if (isPlain && literal !== undefined) {
        addOccurrences(found, isCaseIgnored ? text.toLowerCase() : text, literal);
        continue;
      }
      bytes ??= Buffer.from(text);
      for (const [start = 0, end = 0] of matcher.findAll(bytes, bytes.length))
        if (start < end) found.push([start, end]);
    }
    const merged: [number, number][] = [];
    for (const range of found.sort(([left], [right]) => left - right)) {
      const last = merged.at(-1);
      if (last !== undefined && range[0] <= last[1]) last[1] = Math.max(last[1], range[1]);
      else merged.push(range);
    }
    if (isPlain || bytes === undefined) return merged;
    let [byte, unit] = [0, 0];
    const unitAt = (offset: number): number => {
      unit += bytes.toString("utf8", byte, offset).length;
      byte = offset;
      return unit;
    };
    return merged.map(([start, end]) => [unitAt(start), unitAt(end)]);
  };
}

const isAscii = (text: string): boolean => Buffer.byteLength(text) === text.length;

function addOccurrences(found: [number, number][], text: string, literal: string): void {
  if (literal === "") return;
  for (let at = text.indexOf(literal); at >= 0; at = text.indexOf(literal, at + literal.length)) {
    found.push([at, at + literal.length]);
  }
}

function patternsOf(node: SearchNode): readonly Pattern[] {
  if ("operands" in node) return node.operands.flatMap(patternsOf);
  if (node.kind === "not") return [];
  const pattern = node.kind === "field" ? node.asText : node;
  // A leading or trailing wildcard would highlight the rest of the line.
  return [pattern.kind === "word" ? { ...pattern, text: pattern.text.replace(/^\*+|\*+$/g, "") } : pattern];
}
