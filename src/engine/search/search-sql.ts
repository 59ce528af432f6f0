/** Compiles a search to a SQL condition. The condition does not depend on the types of the columns. */

import { sqlString } from "../../base/sql-string.js";
import { LEVELS } from "../formats/model/levels.js";
import { CONTAINER_TEXT } from "../formats/model/pick.js";
import { isCidrRange } from "../functions/scalar/addresses.js";
import { QueryError } from "../sql/query-error.js";
import type { FieldTest, Pattern, Search, SearchNode } from "./parse-search.js";
import { ignoresCase, partsOf, regexOf, regexOfParts } from "./pattern-regex.js";

const CANONICAL_COLUMNS: ReadonlyMap<string, string> = new Map([
  ["level", "_level"],
  ["node", "_node"],
]);
/** Many logs have a field of this name. In the others it means `_zone`, or text where that is NULL. */
export const ZONE = "zone";
const LEVEL_ALIASES: ReadonlyMap<string, string> = new Map([
  ["warning", "warn"],
  ["err", "error"],
]);
const NUMBER = /^-?\d+(?:\.\d+)?$/;
/** Matches what is meant as an IPv4 or IPv6 range, even if it is invalid. */
const RANGE_SHAPE = /^(?:\d+(?:\.\d+){2,}|[\da-f]*(?::[\da-f.]*){2,})\/\d*$/i;

export const sqlName = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/**
 * Returns a condition for `FROM records()`. A test of a name that `isField` rejects is searched for as text. If
 * it accepts {@link CONTAINER_TEXT}, text is also found where a container runtime split the line. Throws a
 * QueryError that points into the search text.
 */
export function searchPredicate(
  { text, root }: Search,
  isField: (name: string) => boolean = (name) => name !== CONTAINER_TEXT,
): string {
  const hasContainers = isField(CONTAINER_TEXT);
  const textTest = (pattern: Pattern): string =>
    anyOf(["_raw", ...(hasContainers ? [`"${CONTAINER_TEXT}"`] : [])].flatMap((column) => textTests(column, pattern)));
  const nested = (node: SearchNode): string => ("operands" in node ? `(${compile(node)})` : compile(node));
  const compile = (node: SearchNode): string => {
    if ("operands" in node) return node.operands.map(nested).join(` ${node.kind.toUpperCase()} `) || "true";
    if (node.kind === "field") {
      if (CANONICAL_COLUMNS.has(node.name) || isField(node.name)) return fieldTest(text, node);
      if (node.name !== ZONE) return textTest(node.asText);
      return `(${fieldTest(text, { ...node, name: "_zone" })} OR _zone IS NULL AND ${textTest(node.asText)})`;
    }
    if (node.kind !== "not") return textTest(node);
    // A record that lacks a field passes the negated test.
    const operand = `(${compile(node.operand)})`;
    return !hasContainers && fieldTestsOf(node.operand).length === 0 ? `NOT ${operand}` : `${operand} IS NOT TRUE`;
  };
  return root.kind === "or" ? nested(root) : compile(root);
}

/** Returns the distinct names that a search tests and that may not be fields. */
export const fieldNamesOf = ({ root }: Search): readonly string[] =>
  [...new Set(fieldTestsOf(root).map(({ name }) => name))].filter((name) => !CANONICAL_COLUMNS.has(name));

export function fieldTestsOf(node: SearchNode): readonly FieldTest[] {
  if ("operands" in node) return node.operands.flatMap(fieldTestsOf);
  if (node.kind === "not") return fieldTestsOf(node.operand);
  return node.kind === "field" ? [node] : [];
}

function anyOf(tests: readonly string[]): string {
  const distinct = [...new Set(tests)];
  return distinct.length === 1 ? distinct.join("") : `(${distinct.join(" OR ")})`;
}

function textTests(column: string, pattern: Pattern): readonly string[] {
  if (pattern.kind === "regex") return [`${column} ~ ${sqlString(regexOf(pattern))}`];
  const parts = partsOf(pattern).filter((part) => part !== "");
  if (parts.length === 0) return ["true"];
  return SPELLINGS.map((spell) => substringTest(column, parts.map(spell), ignoresCase(pattern)));
}

/** Uses the simplest operator that fits, because those are the fastest. */
function substringTest(column: string, parts: readonly string[], isCaseIgnored: boolean): string {
  const [text = ""] = parts;
  const foldsCase = isCaseIgnored && /\p{L}/u.test(parts.join(""));
  if (parts.length === 1 && !foldsCase) return `contains(${column}, ${sqlString(text)})`;
  if (parts.length === 1 && !/[%_]|[^ -~]/.test(text)) return `${column} ILIKE ${sqlString(`%${text}%`)}`;
  return `${column} ~ ${sqlString(regexOfParts(parts, foldsCase))}`;
}

const inJson = (text: string): string => JSON.stringify(text).slice(1, -1);
const unicodeEscape = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
const inAsciiJson = (text: string): string => inJson(text).replace(/[^ -~]/g, unicodeEscape);
const hexEscapes = (text: string): string => Buffer.from(text).toString("hex").toUpperCase().replace(/../g, "\\x$&");

/** The ways in which loggers escape text: not at all, as JSON, and like Python, PHP, Go and nginx. */
const SPELLINGS: readonly ((text: string) => string)[] = [
  (text) => text,
  inJson,
  inAsciiJson,
  (text) => inAsciiJson(text).replaceAll("/", "\\/"),
  (text) => inJson(text).replace(/[<>&]/g, unicodeEscape),
  (text) => text.replace(/["\\]|[^ -~]/gu, hexEscapes),
];

function fieldTest(search: string, test: FieldTest): string {
  const { name, operator, value } = test;
  const column = CANONICAL_COLUMNS.get(name) ?? sqlName(name);
  const isLiteral = value.kind !== "regex" && partsOf(value).length === 1;
  if (operator !== ":" && !isLiteral) {
    throw new QueryError("syntax", search, test.position, `${operator} needs a plain value, such as 500 or 1.5s`);
  }
  if (column === "_level" && isLiteral) return levelTest(search, test);
  const isNumber = NUMBER.test(value.text);
  if (operator !== ":") return `${column} ${operator} ${isNumber ? value.text : sqlString(value.text)}`;
  if (value.kind === "word" && value.text === "*") return `${column} IS NOT NULL`;
  const text = `CAST(${column} AS VARCHAR)`;
  if (isLiteral && isNumber) {
    // A string constant takes the type of the column, which would round a fraction for a column of integers.
    const equality = `${column} = ${sqlString(value.text)}`;
    return Number.isInteger(Number(value.text)) ? equality : `(${equality} AND ${text} !~ '^-?[0-9]+$')`;
  }
  if (value.kind === "regex") return `${text} ~ ${sqlString(regexOf(value))}`;
  if (isCidrRange(value.text)) {
    // The field may hold a range itself, as in a firewall's log.
    const range = sqlString(value.text);
    return `(ip_in_network(${text}, ${range}) OR ${text} ${ignoresCase(value) ? "ILIKE" : "LIKE"} ${range})`;
  }
  if (value.kind === "word" && RANGE_SHAPE.test(value.text)) {
    const problem =
      `"${value.text}" is not a valid CIDR range; write an address and a prefix length of at most 32 (IPv6: 128), ` +
      "such as 10.0.0.0/8, or put the value in quotes to match it as text";
    throw new QueryError("bad-literal", search, test.position, problem);
  }
  const parts = name === "status" && /^\dxx$/.test(value.text) ? [value.text.charAt(0), ""] : partsOf(value);
  const isCaseIgnored = ignoresCase(value);
  if (!/[%_]|[^ -~]/.test(value.text))
    return `${text} ${isCaseIgnored ? "ILIKE" : "LIKE"} ${sqlString(parts.join("%"))}`;
  return `${text} ~ ${sqlString(`(?s)^(?:${regexOfParts(parts, isCaseIgnored)})$`)}`;
}

function levelTest(search: string, { operator, value, position }: FieldTest): string {
  const name = value.text.toLowerCase();
  const rank = LEVELS.findIndex((level) => level === (LEVEL_ALIASES.get(name) ?? name));
  if (rank < 0) {
    const problem = `"${value.text}" is not a level; the levels are ${LEVELS.join(", ")}`;
    throw new QueryError("bad-literal", search, position, problem);
  }
  const below = operator.startsWith("<") ? LEVELS.slice(0, rank) : [];
  const same = operator === "<" || operator === ">" ? [] : LEVELS.slice(rank, rank + 1);
  const above = operator.startsWith(">") ? LEVELS.slice(rank + 1) : [];
  const levels = [...below, ...same, ...above].map(sqlString).join(", ");
  return levels === "" ? "false" : operator === ":" ? `_level = ${levels}` : `_level IN (${levels})`;
}
