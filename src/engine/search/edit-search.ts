/** Builds search text from the names and values in a log. Whatever they contain, they never become search syntax. */

import { lazy } from "../../base/lazy.js";
import { type FieldTest, parseSearch, type Search, type SearchNode } from "./parse-search.js";
import { regexOfParts } from "./pattern-regex.js";
import { isNodeTest, NODE } from "./search-scope.js";

const SHORT_NAMES: ReadonlyMap<string, string> = new Map([
  ["_level", "level"],
  ["_node", "node"],
]);
const plainName = lazy(() => /^[\p{L}_@][\p{L}\p{N}_@.-]*$/u);
const plainValue = lazy(() => /^(?!(?:AND|OR|NOT)$)[\p{L}\p{N}_@][\p{L}\p{N}_@.+-]*$/u);
/** A text box drops line breaks, a terminal interprets control characters, and copying may lose or replace the others. */
const invisible = lazy(() => /(?! )[\p{Cc}\p{Cf}\p{Z}\p{Default_Ignorable_Code_Point}]/gu);

/** Returns the source of a `/regex/` term that matches this text, with only visible characters. */
export const literalRegex = (text: string): string =>
  regexOfParts([text], false)
    .replaceAll("/", "\\/")
    .replace(invisible(), (found) => {
      const digits = (found.codePointAt(0) ?? 0).toString(16).padStart(2, "0");
      return digits.length === 2 ? `\\x${digits}` : `\\x{${digits}}`;
    });

/** Returns a term that finds this text anywhere in a record. */
export const phraseTerm = (text: string): string => `"${text.replace(/["\\]/g, "\\$&")}"`;

/** Like {@link phraseTerm}, for a term that is printed and copied. */
export const visibleTerm = (text: string): string =>
  text.search(invisible()) < 0 ? phraseTerm(text) : `/${literalRegex(text)}/`;

function nameText(name: string): string {
  const isPlain = plainName().test(name) && name !== NODE;
  return SHORT_NAMES.get(name) ?? (isPlain ? name : `\`${name.replaceAll("`", "``")}\``);
}

function valueText(value: string, matchesCase: boolean): string {
  if (!matchesCase && value.search(invisible()) < 0) return plainValue().test(value) ? value : phraseTerm(value);
  return `/(?-i)\\A${literalRegex(value)}\\z/`;
}

/**
 * Returns a term such as `version:4.18.0` that tests a column for a value. Like any term without a capital, it ignores
 * case, unless `matchesCase` is set.
 */
export const fieldTerm = (name: string, value: string, matchesCase = false): string =>
  `${nameText(name)}:${valueText(value, matchesCase)}`;

/** A term that selects or excludes values of one field, such as `node:(web-1 OR web-2)` or `-level:debug`. */
export interface FieldFilter {
  readonly name: string;
  /** Each value as a term of its own, in the form of {@link fieldTerm}. */
  readonly terms: readonly string[];
  readonly isExcluded: boolean;
}

const columnOf = (test: FieldTest): string => (isNodeTest(test) ? "_node" : test.name);

/** Returns undefined for any other term. */
export function fieldFilterOf(node: SearchNode): FieldFilter | undefined {
  const inner = node.kind === "not" ? node.operand : node;
  const tests = inner.kind === "or" ? inner.operands : [inner];
  const name = tests[0]?.kind === "field" ? columnOf(tests[0]) : "";
  const terms = tests.flatMap((test) => {
    if (test.kind !== "field" || columnOf(test) !== name || test.operator !== ":") return [];
    const { kind, text } = test.value;
    if (kind === "regex") return `${nameText(name)}:/${text}/`;
    return kind === "word" && text.includes("*") ? [] : fieldTerm(name, text);
  });
  return terms.length === tests.length ? { name, terms, isExcluded: node.kind === "not" } : undefined;
}

/** Returns the text of a search that also requires `term`. */
export function withTerm({ terms }: Pick<Search, "terms">, term: string): string {
  const texts = terms.map(({ text }) => text);
  if (texts.includes(term)) return texts.join(" ");
  // A word such as /api would start a regular expression that a slash in a later term ends.
  const mayOpenRegex = texts.some((text) => /(?:^|[\s:(-])\/[^/]*$/.test(text.replace(/"(?:[^"\\]|\\.)*"/g, "")));
  return (mayOpenRegex ? [term, ...texts] : [...texts, term]).join(" ");
}

/** Selects or excludes the matches of any search, or removes that test if `terms` already have it. */
function withMatches(terms: Search["terms"], search: Search, isExcluded: boolean): string {
  const selected = search.terms.map(({ text }) => text);
  const [only = "", another] = selected;
  const excluded = [another === undefined && /^[^-]\S*$/.test(only) ? `-${only}` : `-(${selected.join(" ")})`];
  const texts = terms.map(({ text }) => text);
  const has = (tests: readonly string[]): boolean => tests.every((test) => texts.includes(test));
  const removed = [selected, excluded].filter(has).flat();
  const wanted = isExcluded ? excluded : selected;
  return (has(wanted) ? [] : wanted).reduce(
    (text, added) => withTerm(parseSearch(text), added),
    texts.filter((text) => !removed.includes(text)).join(" "),
  );
}

/**
 * Selects or excludes a value, given as search text, or removes it if the search already does. A second value of
 * a field is an alternative: `node:(web-1 OR web-2)`.
 */
export function withValue({ terms }: Search, value: string, isExcluded: boolean): string {
  const search = parseSearch(value);
  const { name = "", terms: [term, another] = [], isExcluded: isNegated } = fieldFilterOf(search.root) ?? {};
  if (term === undefined || another !== undefined || isNegated) return withMatches(terms, search, isExcluded);
  const filters = terms.map(({ node }) => fieldFilterOf(node));
  // A value cannot be both selected and excluded, so the last filter of each kind is rewritten.
  const [same = -1, opposite = -1] = [isExcluded, !isExcluded].map((kind) =>
    filters.findLastIndex((filter) => filter?.name === name && filter.isExcluded === kind),
  );
  const without = (index: number): readonly string[] => filters[index]?.terms.filter((other) => other !== term) ?? [];
  const prefix = `${nameText(name)}:`;
  const filterText = (all: readonly string[], isNegated: boolean): string => {
    const values = all.map((one) => one.slice(prefix.length)).join(" OR ");
    return all.length === 0 ? "" : `${isNegated ? "-" : ""}${prefix}${all.length > 1 ? `(${values})` : values}`;
  };
  const toggled = filters[same]?.terms.includes(term) === true ? without(same) : [...without(same), term];
  return [filterText(without(opposite), !isExcluded), filterText(toggled, isExcluded)]
    .filter((text) => text !== "")
    .reduce(
      (text, added) => withTerm(parseSearch(text), added),
      terms.flatMap(({ text }, index) => (index === same || index === opposite ? [] : text)).join(" "),
    );
}
