/** Inspects and rewrites the SQL of a rule. Every function throws a QueryError for a syntax error. */

import { isoTime } from "../../base/iso-time.js";
import { sqlString } from "../../base/sql-text.js";
import {
  compileQuery,
  isAggregateName,
  parseStatement,
  QueryError,
  type SyntaxItem,
  type SyntaxQuery,
  type SyntaxSource,
  sourcesOfQuery,
  tokenize,
} from "../../engine/front/sql.js";
import type { Bounds, Labels } from "../../job/alert-rule.js";

/** Replaces the text from `start` up to `end`. */
export type Edit = readonly [start: number, end: number, text: string];

export const edited = (sql: string, edits: readonly Edit[]): string =>
  edits
    .toSorted(([left], [right]) => right - left)
    .reduce((text, [start, end, replacement]) => text.slice(0, start) + replacement + text.slice(end), sql);

/** Finds the mistakes that do not depend on the columns of the logs. */
export function checkRuleSql(sql: string): void {
  const [lookup] = parseStatement(sql).lookups;
  if (lookup !== undefined) {
    throw new QueryError(
      "not-supported",
      sql,
      sql.indexOf(lookup),
      "a rule cannot join a file; use IN or CASE instead",
    );
  }
  // Throws if the query reads both `logs` and a named source.
  sourcesOfQuery(sql);
  try {
    compileQuery(sql, { nowMs: 0, fields: [], areFieldsOpen: true });
  } catch (error) {
    if (!(error instanceof QueryError && ["type-mismatch", "unknown-column"].includes(error.code))) throw error;
  }
}

/** Returns the sources that the query names in FROM. */
export const sourcesOfRuleSql = (sql: string): readonly string[] => [
  ...new Set(parseStatement(sql).logs.flatMap(({ from }) => from ?? [])),
];

/** If the query names a single source, makes it read `FROM logs`, so that a backtest can supply other inputs. */
export function withoutSource(sql: string): string {
  if (sourcesOfRuleSql(sql).length !== 1) return sql;
  const edits = parseStatement(sql).logs.map(({ reference, readsUnparsed, readsAll }): Edit => {
    return [...reference, readsUnparsed ? "unparsed()" : readsAll === true ? "records()" : "logs"];
  });
  return edited(sql, edits);
}

/** Makes `now()` and its relatives denote the tick, so that every node and a backtest compute the same result. */
export function atTick(sql: string, tickMs: number): string {
  const tokens = tokenize(sql);
  const edits = tokens.flatMap(({ kind, text, start, end }, index): Edit[] => {
    const [open, close] = tokens.slice(index + 1, index + 3);
    const callEnd = open?.text === "(" && close?.text === ")" ? close.end : undefined;
    const names =
      callEnd === undefined ? /^current_(?:date|timestamp)$/i : /^(?:now|today|current_(?:date|timestamp))$/i;
    if (kind !== "word" || !names.test(text)) return [];
    const time = `TIMESTAMP '${isoTime(tickMs)}'`;
    return [[start, callEnd ?? end, /date|day/i.test(text) ? `date_trunc('day', ${time})` : time]];
  });
  return edited(sql, edits);
}

export const usesCurrentTime = (sql: string): boolean => atTick(sql, 0) !== sql;

/** Adds a LIMIT to a query that has none. */
export function withLimit(sql: string, rows: number): string {
  const { limit, offset } = parseStatement(sql).query;
  return limit !== null || offset > 0 ? sql : `${sql.slice(0, endOf(sql))} LIMIT ${rows}`;
}

/** Turns the query of a chart into one with a row per series, by removing its time buckets, ORDER BY and LIMIT. */
export function withoutTimeBuckets(sql: string): string {
  const { query } = parseStatement(sql);
  if (query.kind !== "select") return sql;
  const clauses = clausesOf(sql, query.items);
  const items = query.items.map(({ start }, index) =>
    sql.slice(start, query.items[index + 1]?.start ?? clauses[0]?.start).replace(/,?\s*$/, ""),
  );
  const kept = items.filter((item) => !/^(?:time_bucket|date_trunc)\s*\(/i.test(item));
  if (kept.length === items.length || kept.length === 0) return sql;
  const rest = clauses.flatMap(({ keyword, start }, index) => {
    if (keyword === "group") return kept.every(callsAggregate) ? [] : "GROUP BY ALL";
    return ["", "order", "limit"].includes(keyword) ? [] : sql.slice(start, clauses[index + 1]?.start).trim();
  });
  return [sql.slice(0, query.items[0]?.start) + kept.join(", "), ...rest].join("\n");
}

/** Returns the offset after the last token, ignoring a semicolon. */
const endOf = (sql: string): number =>
  tokenize(sql).findLast(({ kind, text }) => kind !== "end" && !(kind === "symbol" && text === ";"))?.end ?? 0;

/**
 * Returns a test for the result columns that measure something: those computed from an aggregate or a window function,
 * and `value`. They change from tick to tick, whereas the other columns identify an alert.
 */
export function measurementTest(sql: string): (column: string) => boolean {
  const names = new Set(["value"]);
  const isMeasured = (expression: string): boolean =>
    callsAggregate(expression) ||
    tokenize(expression).some(({ kind, text }) => kind !== "string" && names.has(text.toLowerCase()));
  for (const { alias, start, end } of itemsOf(parseStatement(sql).query)) {
    const expression = sql.slice(start, end);
    if (isMeasured(expression)) names.add(alias?.toLowerCase() ?? compact(expression));
  }
  return (column) => names.has(column.toLowerCase()) || names.has(compact(column));
}

const compact = (expression: string): string => expression.toLowerCase().replace(/[\s"]/g, "");

const callsAggregate = (expression: string): boolean =>
  tokenize(expression).some(({ kind, text }, index, tokens) => {
    const word = kind === "word" ? text.toLowerCase() : "";
    return word === "over" || (isAggregateName(word) && tokens[index + 1]?.text === "(");
  });

/** Returns the select items of a query and its subqueries, innermost first. A CTE is visited once. */
function itemsOf(node: SyntaxQuery | SyntaxSource, seen = new Set<unknown>()): readonly SyntaxItem[] {
  if (node.kind === "logs" || seen.has(node)) return [];
  seen.add(node);
  if (node.kind === "select") return [...itemsOf(node.source, seen), ...node.items];
  const children = node.kind === "query" ? [node.query] : node.kind === "join" ? [node.left, node.right] : node.arms;
  return children.flatMap((child) => itemsOf(child, seen));
}

/** A query that computes the results of many windows at once. */
export interface WindowedSql {
  /** Returns the query with `key` as one more group key and column, then `aggregates`, and without its LIMIT. */
  readonly keyedBy: (key: string, ...aggregates: readonly string[]) => string;
  readonly limit: number | null;
  /** False if the query has no GROUP BY, and so may return a row for a window without records. */
  readonly isGrouped: boolean;
}

/** Returns undefined unless the query is a single aggregation whose text does not depend on the tick. */
export function windowedSql(sql: string): WindowedSql | undefined {
  const { query, hasStages } = parseStatement(sql);
  if (query.kind !== "select" || hasStages || query.source.kind !== "logs" || usesCurrentTime(sql)) return undefined;
  const { items, groupBy, source, limit } = query;
  const isGrouped = groupBy === "all" || groupBy.length > 0;
  const aggregates = items.map(({ start, end }) => callsAggregate(sql.slice(start, end)));
  const isPlain = !query.distinct && query.offset === 0 && !source.readsUnparsed && source.readsAll !== true;
  if (!isPlain || !/^\s*select\b/i.test(sql) || !(isGrouped || aggregates.includes(true))) return undefined;
  const clauses = clausesOf(sql, items);
  const startOf = (...keywords: readonly string[]): number | undefined =>
    clauses.find(({ keyword }) => keyword === "" || keywords.includes(keyword))?.start;
  const [listEnd, groupEnd] = [clauses[0]?.start, startOf("having", "order", "limit")];
  const position = items.length + 1;
  const grouping = groupBy === "all" ? " " : isGrouped ? `\n, ${position} ` : `\nGROUP BY ${position} `;
  const tail = sql.slice(groupEnd, startOf("limit"));
  return {
    keyedBy: (...columns) =>
      `${sql.slice(0, listEnd)}\n, ${columns.join(", ")} ${sql.slice(listEnd, groupEnd)}${grouping}${tail}`,
    limit,
    isGrouped: isGrouped && aggregates.includes(false),
  };
}

const COUNTING_CALL = /^(?:count|count_if|countif|approx_count_distinct|sum)\(/;

/** Tests whether a column of the outermost SELECT is a count or a sum, and so is 0 for a group without records. */
export function isCountColumn(sql: string, column: string): boolean {
  const { query } = parseStatement(sql);
  return (query.kind === "select" ? query.items : []).some(({ alias, start, end }) => {
    const expression = compact(sql.slice(start, end));
    return compact(alias ?? expression) === compact(column) && COUNTING_CALL.test(expression);
  });
}

/** Returns the query's windowed form if every group that has records is in its result, and no key is a time. */
export function everyGroupSql(sql: string): WindowedSql | undefined {
  const windowed = windowedSql(sql);
  const { query } = parseStatement(sql);
  if (windowed?.isGrouped !== true || windowed.limit !== null || query.kind !== "select") return undefined;
  const keys = query.items.map(({ start, end }) => sql.slice(start, end)).filter((item) => !callsAggregate(item));
  const hasTimeKey = keys.flatMap(tokenize).some(({ text }) => /^[_@]?(?:time|timestamp|ts)$/i.test(text));
  const hasHaving = clausesOf(sql, query.items).some(({ keyword }) => keyword === "having");
  return hasTimeKey || hasHaving ? undefined : windowed;
}

/**
 * Tests whether a grouped query waits for `count(*)` to be 0 where it cannot be, because a group without records has no
 * row: in HAVING, or through `below` in a query that {@link everyGroupSql} does not support.
 */
export function awaitsEmptyGroup(sql: string, { above, below }: Bounds): boolean {
  const { query } = parseStatement(sql);
  if (query.kind !== "select" || (query.groupBy !== "all" && query.groupBy.length === 0)) return false;
  const items = query.items.map(({ alias, start, end }) => ({ alias, expression: sql.slice(start, end) }));
  const isRowCount = (expression: string): boolean => /^count\([*1]?\)$/.test(compact(expression));
  const clauses = clausesOf(sql, query.items);
  const index = clauses.findIndex(({ keyword }) => keyword === "having");
  const having = index < 0 ? "" : compact(sql.slice(clauses[index]?.end, clauses[index + 1]?.start));
  const [, operand = ""] = /^(.+?)(?:==?0|<=0|<1)$/.exec(having) ?? [];
  if (isRowCount(items.find(({ alias }) => alias?.toLowerCase() === operand)?.expression ?? operand)) return true;
  const measured = items.filter(({ alias, expression }) => alias === "value" || callsAggregate(expression));
  const isCounted = measured.length === 1 && measured.every(({ expression }) => isRowCount(expression));
  return isCounted && above === undefined && (below ?? 2) <= 1 && everyGroupSql(sql) === undefined;
}

/** Returns a condition for the records that make up the row with these labels, or undefined if the query reads no logs directly. */
export function recordsOfRow(sql: string, labels: Labels): string | undefined {
  let { query } = parseStatement(sql);
  while (query.kind === "select" && query.source.kind === "query") query = query.source.query;
  if (query.kind !== "select" || query.source.kind !== "logs") return undefined;
  const keys = query.items.flatMap(({ alias, start, end }) => {
    const expression = sql.slice(start, end);
    const label = Object.entries(labels).find(([name]) => compact(name) === compact(alias ?? expression));
    // A label shows a timestamp in ISO 8601, and NULL as empty text.
    if (label === undefined || /^\d{4}-\d\d-\d\dT/.test(label[1])) return [];
    return `coalesce(CAST(${expression} AS VARCHAR), '') = ${sqlString(label[1])}`;
  });
  const clauses = clausesOf(sql, query.items);
  const index = clauses.findIndex(({ keyword }) => keyword === "where");
  const where = index < 0 ? "true" : sql.slice(clauses[index]?.end, clauses[index + 1]?.start);
  return [`(${where}\n)`, ...keys].join(" AND ");
}

interface Clause {
  /** In lowercase. Empty for the end of the SELECT. */
  readonly keyword: string;
  readonly start: number;
  readonly end: number;
}

/** Returns the keywords that begin the clauses after a select list, followed by the end of its SELECT. */
function clausesOf(sql: string, items: readonly SyntaxItem[]): readonly Clause[] {
  const clauses: Clause[] = [];
  let depth = 0;
  for (const { kind, text, start, end } of tokenize(sql).filter((token) => token.start >= (items.at(-1)?.end ?? 0))) {
    if (kind === "symbol") depth += Number(text === "(") - Number(text === ")");
    if (depth < 0) return [...clauses, { keyword: "", start, end }];
    const keyword = kind === "word" && depth === 0 ? text.toLowerCase() : "";
    if (/^(?:from|where|group|having|qualify|order|limit)$/.test(keyword)) clauses.push({ keyword, start, end });
  }
  return [...clauses, { keyword: "", start: endOf(sql), end: endOf(sql) }];
}
