/** Implements `-i` by removing the capitals from a search, so that every node and command understands the result. */

import { BRACKETS } from "../regex/case-folding.js";
import { type Pattern, parseSearch, type SearchNode } from "./parse-search.js";
import { ignoresCase, partsOf, regexOfParts } from "./pattern-regex.js";

/** In lowercase, these names would select something else. */
const RESERVED_NAME = /^(?:level|node|zone)[:<>=]/i;

/** Returns the text of the same search with case ignored in every term. Throws a QueryError. */
export function ignoringCase(text: string): string {
  let result = text;
  for (const { start, end, replace } of editsOf(parseSearch(text).root).sort(
    (left, right) => right.start - left.start,
  )) {
    result = result.slice(0, start) + replace(text.slice(start, end)) + result.slice(end);
  }
  return result;
}

interface Edit {
  readonly start: number;
  readonly end: number;
  replace(written: string): string;
}

function editsOf(node: SearchNode): Edit[] {
  // The tests of a group such as `Host:(a OR b)` share their name.
  if ("operands" in node)
    return [...new Map(node.operands.flatMap(editsOf).map((edit) => [edit.start, edit])).values()];
  if (node.kind === "not") return editsOf(node.operand);
  if (node.kind !== "field") return patternEdits(node).map((edit) => (needsRegex(node) ? asRegex(edit, node) : edit));
  if (node.operator !== ":") return [];
  // The name counts if the test is searched for as text. A column is found in any case.
  const replace = (name: string): string => (RESERVED_NAME.test(name) ? name : lowercase(name));
  return [{ ...node.nameSpan, replace }, ...patternEdits(node.value)];
}

function patternEdits(pattern: Pattern): Edit[] {
  const { kind, span } = pattern;
  if (span === undefined || ignoresCase(pattern)) return [];
  return [{ ...span, replace: kind === "regex" ? lowercaseRegex : lowercase }];
}

/** A capital that stays would make the whole term case-sensitive. */
const needsRegex = ({ kind, text }: Pattern): boolean =>
  kind !== "regex" && !ignoresCase({ kind, text: lowercase(text) });

const asRegex = (edit: Edit, pattern: Pattern): Edit => ({
  ...edit,
  replace: () => `/(?i)${regexOfParts(partsOf(pattern), false).replaceAll("/", "\\/")}/`,
});

/** A text with a capital that has no single lowercase letter, such as İ, stays as it is. */
const lowercase = (text: string): string => (text.toLowerCase().length === text.length ? text.toLowerCase() : text);

/**
 * Escapes such as `\S` keep their case, and so do brackets, where `[A-z]` is not `[a-z]`. If that leaves a capital, a flag is
 * needed too.
 */
function lowercaseRegex(written: string): string {
  const text = written.slice(1, -1).replace(CASED_TOKEN, (found, capital) => (capital ? lowercase(found) : found));
  const flag = ignoresCase({ kind: "regex", text }) ? "" : "(?i)";
  return `/${flag}${text}/`;
}

const CASED_TOKEN = new RegExp(String.raw`\\.|\(\?P|${BRACKETS}|(\p{Lu})`, "gu");
