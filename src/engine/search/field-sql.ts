/** Compiles a field test to a SQL condition. The condition does not depend on the type of the column. */

import { sqlString } from "../../base/sql-text.js";
import { QueryError } from "../errors/query-error.js";
import { LEVELS } from "../formats/model/levels.js";
import { hasNumericParts, isCidrRange } from "../functions/scalar/addresses.js";
import { asciiLike } from "./ascii-like.js";
import type { FieldTest, Pattern } from "./parse-search.js";
import { ignoresCase, partsOf, regexOf, regexOfParts } from "./pattern-regex.js";

const LEVEL_ALIASES: ReadonlyMap<string, string> = new Map([
  ["warning", "warn"],
  ["err", "error"],
]);
const NUMBER = /^-?\d+(?:\.\d+)?$/;
/** Matches what is meant as an IPv4 or IPv6 range, even if it is invalid. */
const RANGE_SHAPE = /^(?:\d+(?:\.\d+){2,}|[\da-f]*(?::[\da-f.]*){2,})\/\d*$/i;
/** Matches a part of a timestamp, or of a regular expression for one. */
const TIME_SHAPE = /\d{4}[-/][\d*]|\d\d:[\d*]|(?:^|[\d*}d])T[\d*[(\\]|[\d*]Z\$?$/i;
const ISO_TIME = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)?$/i;

/** `column` is any SQL expression. Throws a QueryError that points into `search`, the text that has the test. */
export function fieldTest(search: string, column: string, test: FieldTest, comparesParts = false): string {
  const { name, operator, value } = test;
  const isLiteral = value.kind !== "regex" && partsOf(value).length === 1;
  if (operator !== ":" && !isLiteral) {
    throw new QueryError("syntax", search, test.position, `${operator} needs a plain value, such as 500 or 1.5s`);
  }
  if (column === "_level" && isLiteral) return levelTest(search, test);
  const isNumber = NUMBER.test(value.text);
  if (comparesParts && isOrderedByParts(test))
    return `compare_parts(${column}, ${sqlString(value.text)}) ${operator} 0`;
  if (operator !== ":") return `${column} ${operator} ${isNumber ? value.text : sqlString(value.text)}`;
  if (value.kind === "word" && value.text === "*") return `${column} IS NOT NULL`;
  const text = `CAST(${column} AS VARCHAR)`;
  if (isLiteral && isNumber) return numberTest(column, value.text);
  if (value.kind !== "regex" && isCidrRange(value.text)) {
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
  if (value.kind !== "regex" && /^\dxx$/i.test(value.text)) {
    const digit = value.text.charAt(0);
    return name === "status" ? `${text} ILIKE '${digit}%'` : `${text} ~ '(?i)^${digit}(?:[0-9]{2}|xx)$'`;
  }
  const asCast = valueTest(text, value);
  return TIME_SHAPE.test(value.text) ? `(${asCast} OR ${timestampTest(column, test)})` : asCast;
}

/** Whether a test compares addresses or versions. `14.03.2026` is a date. */
const isOrderedByParts = ({ operator, value: { text } }: FieldTest): boolean =>
  operator !== ":" && hasNumericParts(text) && !/^\d\d\.\d\d\.20\d\d$/.test(text);

/** A regular expression matches anywhere in the text, and any other pattern must match all of it. */
function valueTest(text: string, value: Pattern): string {
  if (value.kind === "regex") return `${text} ~ ${sqlString(regexOf(value))}`;
  const [parts, isCaseIgnored] = [partsOf(value), ignoresCase(value)];
  if (/[%_]|[^ -~]/.test(value.text))
    return `${text} ~ ${sqlString(`(?s)^(?:${regexOfParts(parts, isCaseIgnored)})$`)}`;
  return isCaseIgnored ? asciiLike(text, parts.join("%")) : `${text} LIKE ${sqlString(parts.join("%"))}`;
}

function numberTest(column: string, number: string): string {
  const [whole = "", fraction = ""] = number.split(".");
  const text = `CAST(${column} AS VARCHAR)`;
  // A string constant takes the type of the column. An integer column cannot hold this one, and turns to text if a record has it.
  const equality = `${column} = ${sqlString(number)}`;
  if (BigInt.asIntN(64, BigInt(whole)) !== BigInt(whole)) {
    return `(${text} = ${sqlString(number)} OR typeof(${column}) = 'DOUBLE' AND TRY_CAST(${text} AS DOUBLE) = ${whole}.${fraction || 0})`;
  }
  // A fraction would be rounded for a column of integers.
  return /[1-9]/.test(fraction) ? `(${equality} AND ${text} !~ '^-?[0-9]+$')` : equality;
}

/**
 * A timestamp column has lost the text that the user sees in the log, so the text is taken from the record if it follows
 * the name of the field. Otherwise it is the ISO 8601 form in UTC. A complete timestamp also matches the same instant.
 */
function timestampTest(column: string, { name, value }: FieldTest): string {
  const text = `CAST(${column} AS VARCHAR)`;
  const key = regexOfParts([name.slice(name.lastIndexOf(".") + 1)], true);
  const pattern = String.raw`(?:^|[\s".])${key}\\?"?\s*[:=]\s*\\?"?(\d[\d/-]+[T ]\d[\d:.]*(?:,\d+)?(?: ?(?:Z|UTC|[+-][\d:]+))?)`;
  const written = `nullif(regexp_extract(_raw, ${sqlString(pattern)}, 1), '')`;
  const tests = [valueTest(`coalesce(${written}, replace(${text}, ' ', 'T') || 'Z')`, value)];
  if (ISO_TIME.test(value.text)) {
    tests.push(`${text} = CAST(TRY_CAST(${sqlString(value.text.toUpperCase())} AS TIMESTAMP) AS VARCHAR)`);
  }
  return `typeof(${column}) = 'TIMESTAMP' AND ${column} IS NOT NULL AND (${tests.join(" OR ")})`;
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
