/** Translates a search to a SQL condition, given which names are fields. `compile-search.ts` finds that out. */

import { sqlName, sqlString } from "../../base/sql-text.js";
import {
  CONTAINER_TEXT,
  EMBEDDED_NAMES,
  FILLED_MESSAGE,
  IGNORED_LINE,
  isOptionalColumn,
} from "../formats/model/pick.js";
import { asciiLike } from "./ascii-like.js";
import { columnConditions, columnTestsOf } from "./element-sql.js";
import { fieldTest } from "./field-sql.js";
import type { FieldTest, Pattern, Search, SearchNode } from "./parse-search.js";
import { leavesOf } from "./parse-search.js";
import { isNodeTest, NODE, type SearchScope, ZONE } from "./search-scope.js";
import { textTests } from "./text-sql.js";

/** Leaves room for the rest of a query within its limit of 64 KiB. */
export const MAX_PREDICATE_BYTES = 48 * 1024;

/**
 * Returns a condition for `FROM records()`, which can be NULL instead of false. A test of a name that `isField` rejects is
 * searched for as text. If it accepts {@link CONTAINER_TEXT}, text is also found where a container runtime split the line.
 * If it accepts {@link EMBEDDED_NAMES}, a test also matches as text in the logs whose samples lack its field. Unless `decodes` is
 * false, text is also found after decoding its escapes. Throws a QueryError that points into the search text.
 */
export function searchPredicate(
  search: Search,
  isField: (name: string) => boolean = (name) => !isOptionalColumn(name),
  scope: SearchScope = { hasNodes: false },
  decodes = true,
): string {
  const { text, root } = search;
  const isWrapped = isField(CONTAINER_TEXT);
  const textTest = (pattern: Pattern): string =>
    anyOf([
      ...textTests("_raw", pattern, decodes, isWrapped),
      ...(isWrapped ? textTests(sqlName(CONTAINER_TEXT), pattern, decodes) : []),
      ...(isField(FILLED_MESSAGE) && hasSeveralWords(pattern) ? [filledTest(pattern, isWrapped)] : []),
    ]);
  // A key `db` in one log, or one `error=…` inside text, must not hide the matches of `db:5432` and `ERROR:root`.
  const asTextToo = (test: FieldTest): readonly string[] => {
    const { name, asText } = test;
    const isInAllLogs = scope.columns?.has(name) === true && (scope.hasOneFormat === true || name.startsWith("_"));
    if (!decodes || !isField(EMBEDDED_NAMES) || isInAllLogs) return [];
    const isLacking = `contains(${sqlName(EMBEDDED_NAMES)}, ${sqlString(JSON.stringify(name.toLowerCase()))})`;
    const zone = name === ZONE ? [fieldTest(text, '"_zone"', test)] : [];
    return [`${isLacking} AND ${anyOf([...zone, textTest(asText)])}`];
  };
  const compileField = (test: FieldTest): string => {
    const on = (column: string): string => fieldTest(text, column, test);
    if (test.name === "level") return on("_level");
    if (isNodeTest(test)) {
      const own = isField(NODE) ? [on(sqlName(NODE))] : [];
      // The records of a shared source have no node.
      if (scope.hasNodes) return anyOf([on("_node"), ...own.map((condition) => `_node IS NULL AND ${condition}`)]);
      const tests = scope.machine === undefined ? own : [on(scope.machine), ...own];
      return tests.length === 0 ? textTest(test.asText) : anyOf(tests);
    }
    if (test.name !== ZONE) return textTest(test.asText);
    return `(${on('"_zone"')} OR _zone IS NULL AND ${textTest(test.asText)})`;
  };
  const nested = (node: SearchNode): string => ("operands" in node ? `(${compile(node)})` : compile(node));
  const compile = (node: SearchNode): string => {
    const column = columnTestsOf(node);
    if (column !== undefined && isField(column.name)) {
      const asText = [...new Set(column.tests.flatMap(asTextToo))];
      const conditions = [...columnConditions(text, column, scope), ...asText];
      return node.kind === "or" ? conditions.join(" OR ") : anyOf(conditions);
    }
    if ("operands" in node) return node.operands.map(nested).join(` ${node.kind.toUpperCase()} `) || "true";
    // A record that lacks a field passes the negated test.
    if (node.kind === "not") return `(${compile(node.operand)}) IS NOT TRUE`;
    return node.kind === "field" ? compileField(node) : textTest(node);
  };
  const isEmpty = "operands" in root ? root.operands.length === 0 : isStar(root);
  const skipsIgnored = isField(IGNORED_LINE) && !needsPositiveTerm(root) && (!isEmpty || scope.hasHeaders === true);
  // A header, a comment or an empty line matches only a positive term.
  const isRecord = (): string =>
    anyOf([`${sqlName(IGNORED_LINE)} IS NOT TRUE`, ...positiveTextsOf(root).map(textTest)]);
  const matches = root.kind === "or" ? nested(root) : compile(root);
  const predicate = skipsIgnored ? [...(isEmpty ? [] : [matches]), isRecord()].join(" AND ") : matches;
  // Decoding doubles the size of a search for a long list of IDs.
  const isTooLong = decodes && Buffer.byteLength(predicate) > MAX_PREDICATE_BYTES;
  if (!isTooLong) return predicate;
  const hasSampledNames = scope.hasOneFormat !== true && fieldNamesOf(search).some((name) => scope.columns?.has(name));
  return searchPredicate(search, isField, { ...scope, hasOneFormat: true }, hasSampledNames);
}

/** A lone `*` asks for all records, as an empty search does. */
const isStar = (node: SearchNode): boolean => node.kind === "word" && node.text === "*";

/** Whether every match of a search has the text or the field of a term that is not negated. */
function needsPositiveTerm(node: SearchNode): boolean {
  if (!("operands" in node)) return node.kind !== "not" && !isStar(node);
  return node.kind === "or" ? node.operands.every(needsPositiveTerm) : node.operands.some(needsPositiveTerm);
}

const positiveTextsOf = (root: SearchNode): readonly Pattern[] =>
  leavesOf(root, false).flatMap((node) => (node.kind === "field" || isStar(node) ? [] : node));

/** Whether a search has text that can span a template and its values. A single word is in one of them, and so in the record. */
export const hasSeveralWords = (root: SearchNode): boolean =>
  leavesOf(root).some(
    (node) => node.kind !== "field" && (node.kind === "regex" ? / |\\s|\.[*+]/ : /[ *]/).test(node.text),
  );

/**
 * Finds a pattern in a message whose template is filled in. The record itself has the words of such a text, so requiring one of
 * the two longest keeps the prefilter and the index usable. Either may be made of two adjacent values.
 */
function filledTest(pattern: Pattern, isWrapped: boolean): string {
  const test = anyOf(textTests(sqlName(FILLED_MESSAGE), pattern, false));
  const words = pattern.kind === "regex" || isWrapped ? [] : (pattern.text.match(/[A-Za-z]+|\d+/g) ?? []);
  const longest = [...new Set(words)].sort((left, right) => right.length - left.length).slice(0, 2);
  return longest.length < 2 ? test : `${anyOf(longest.map((word) => asciiLike("_raw", `%${word}%`)))} AND ${test}`;
}

/** Returns the distinct names that a search tests, except for `level` and `node`, which every log has. */
export function fieldNamesOf({ root }: Search): readonly string[] {
  const tests = fieldTestsOf(root).filter((test) => test.name !== "level" && !isNodeTest(test));
  return [...new Set(tests.map(({ name }) => name))];
}

export const fieldTestsOf = (root: SearchNode): readonly FieldTest[] =>
  leavesOf(root).filter((node) => node.kind === "field");

function anyOf(tests: readonly string[]): string {
  const distinct = [...new Set(tests)];
  return distinct.length === 1 ? distinct.join("") : `(${distinct.join(" OR ")})`;
}
