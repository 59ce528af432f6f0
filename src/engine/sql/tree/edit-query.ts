/**
 * Rewrites a query at the positions that its syntax tree gives. The rest of the text stays as it is, because it names the
 * result columns. Every function throws a QueryError for a syntax error.
 */

import { isoTime } from "../../../base/iso-time.js";
import { sqlName, sqlString } from "../../../base/sql-text.js";
import { parseStatement, readsLogs } from "../parsing/parse-query.js";
import type { SyntaxLogs, TextRange } from "../parsing/syntax.js";
import { functionOf, isClock, itemName } from "./expression-facts.js";
import { partsOf, selectsOf, type WrittenSelect } from "./walk.js";

/** Replaces the text from `start` up to `end`. */
export type Edit = readonly [start: number, end: number, text: string];

/** Applies edits that do not overlap. Insertions at one offset keep their order, and adjacent words stay apart. */
export function edited(sql: string, edits: readonly Edit[]): string {
  const sorted = edits.toSorted((left, right) => left[0] - right[0] || left[1] - right[1]);
  const pieces = sorted.flatMap(([start, , text], index) => [sql.slice(sorted[index - 1]?.[1] ?? 0, start), text]);
  return [...pieces, sql.slice(sorted.at(-1)?.[1] ?? 0)]
    .filter((piece) => piece !== "")
    .map((piece, index, all) => (/\w\w/.test(`${all[index - 1]?.at(-1) ?? ""}${piece[0]}`) ? ` ${piece}` : piece))
    .join("");
}

/** Returns the edits that replace a range, if there is one. */
export const replacing = (range: TextRange | undefined, text: string): readonly Edit[] =>
  range === undefined ? [] : [[range.start, range.end, text]];

/** Like {@link edited}, but a result column that is named after its text keeps its name. */
export function editedKeepingNames(sql: string, edits: readonly Edit[]): string {
  const aliases = selectsOf(parseStatement(sql).query)
    .flatMap(({ items }) => items)
    .filter((item) => item.alias === null && edits.some(([start, end]) => start >= item.start && end <= item.end))
    .map((item): Edit => [item.end, item.end, ` AS ${sqlName(itemName(sql, item))}`]);
  return edited(sql, [...edits, ...aliases]);
}

/** Returns the edits that add a condition to the WHERE or HAVING of a SELECT. */
export function conditionEdits(
  { places }: WrittenSelect,
  keyword: "where" | "having",
  condition: string,
): readonly Edit[] {
  const { start, end } = places[keyword];
  if (start === end) return [[start, end, ` ${keyword.toUpperCase()} ${condition}`]];
  return [
    [start, start, "("],
    [end, end, `) AND ${condition}`],
  ];
}

/** Adds a condition to every SELECT that reads logs. It must not have a top-level OR. */
export function withCondition(sql: string, condition: string): string {
  if (condition === "true") return sql;
  const selects = selectsOf(parseStatement(sql).query).filter(({ source }) => readsLogs(source));
  return edited(
    sql,
    selects.flatMap((select) => conditionEdits(select, "where", condition)),
  );
}

/** Adds a LIMIT to a query that has neither LIMIT nor OFFSET. */
export function withLimit(sql: string, rows: number): string {
  const { limit, offset, tailPlaces } = parseStatement(sql).query;
  return limit !== null || offset > 0 ? sql : edited(sql, replacing(tailPlaces?.limit, ` LIMIT ${rows}`));
}

/** Makes `now()` and its relatives denote a time in Unix milliseconds, so that every run computes the same result. */
export function withClockAt(sql: string, timeMs: number): string {
  const time = `TIMESTAMP '${isoTime(timeMs)}'`;
  const edits = partsOf([parseStatement(sql).query])
    .filter(isClock)
    .flatMap((call) => replacing(call, functionOf(call) === "today" ? `date_trunc('day', ${time})` : time));
  return editedKeepingNames(sql, edits);
}

/** Makes references to logs read `source`, or the inputs of the request if it is null. */
export function withSource(sql: string, references: readonly SyntaxLogs[], source: string | null): string {
  return edited(
    sql,
    references.map((logs) => sourceEdit(logs, source)),
  );
}

/** Replaces each source or file that the query names. */
export function mapSources(sql: string, map: (source: string) => string): string {
  const edits = parseStatement(sql).references.flatMap((logs): Edit[] => {
    const source = logs.from && map(logs.from);
    return source === logs.from ? [] : [sourceEdit(logs, source)];
  });
  return edits.length === 0 ? sql : edited(sql, edits);
}

function sourceEdit({ reference: [start, end], readsUnparsed, readsAll }: SyntaxLogs, source: string | null): Edit {
  const literal = source === null ? "" : sqlString(source);
  const table = readsUnparsed ? `unparsed(${literal})` : readsAll === true ? `records(${literal})` : literal || "logs";
  return [start, end, start === end ? ` FROM ${table}` : table];
}

/** Spells SEMI and ANTI JOIN with LEFT. Stored rules have that form, so applying one again must produce it too. */
export function withExplicitJoins(sql: string): string {
  const joins = partsOf([parseStatement(sql).query]).filter((part) => part.kind === "join" && part.omitsLeft === true);
  return editedKeepingNames(
    sql,
    joins.map(({ start }) => [start, start, "LEFT "]),
  );
}
