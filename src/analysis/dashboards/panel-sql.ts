/** Turns the SQL of a panel into a query that can run. Every function throws a QueryError for a syntax error. */

import { sqlBucket } from "../../base/sql-text.js";
import { MINUTE_MS } from "../../base/time-units.js";
import { type Edit, edited, parseStatement, positionOfSource, QueryError, selectsOf } from "../../engine/front/sql.js";
import type { Dashboard, Item, Panel } from "../../job/dashboard.js";
import { checkRuleSql, withoutSource } from "../rules/rule-sql.js";

/** Matches strings, quoted names and comments too, in order to skip them. */
const PLACEHOLDER = /'[^']*'|"[^"]*"|--[^\n]*|\/\*[\s\S]*?\*\/|(?<![\p{L}\p{N}_$])\$\{?(\w+)\}?/gu;
const TIME = "$time";

function timeOffsets(sql: string): readonly number[] {
  return [...sql.matchAll(PLACEHOLDER)].flatMap(({ 0: text, 1: name, index }) => {
    if (name === undefined) return [];
    if (text.toLowerCase() === TIME) return [index];
    const problem = "only $time can be used in SQL; a variable filters every panel without being named";
    throw new QueryError("syntax", sql, index, problem);
  });
}

/** `$time` is read as `_time`, which has the same length, so all offsets refer to `sql`. */
function parsePanelSql(sql: string): ReturnType<typeof parseStatement> {
  const edits = timeOffsets(sql).map((start): Edit => [start, start + TIME.length, "_time"]);
  try {
    return parseStatement(edited(sql, edits));
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    throw new QueryError(error.code, sql, error.position, error.problem);
  }
}

export const usesTimeBucket = (sql: string): boolean =>
  [...sql.matchAll(PLACEHOLDER)].some(([text]) => text.toLowerCase() === TIME);

/** Like {@link withTimeBucket}, but the query then reads `FROM logs`. */
export const expandPanelSql = (sql: string, stepMs: number): string => withoutSource(withTimeBucket(sql, stepMs));

/** Replaces `$time` with a time bucket, which is named `time` if it is selected. */
export function withTimeBucket(sql: string, stepMs: number): string {
  const items = selectsOf(parsePanelSql(sql).query).flatMap((select) => select.items);
  const edits = timeOffsets(sql).flatMap((start): readonly Edit[] => {
    const bucket: Edit = [start, start + TIME.length, sqlBucket(stepMs / 1000)];
    const item = items.find(({ expression }) => expression.kind === "name" && expression.start === start);
    return item?.alias === null ? [bucket, [item.end, item.end, " AS time"]] : [bucket];
  });
  return edited(sql, edits);
}

/** Finds the mistakes that do not depend on the columns of the logs. */
export function checkPanelSql(sql: string): void {
  const { query, lookups, logs } = parsePanelSql(sql);
  const [, second = lookups[0]] = new Set(logs.flatMap(({ from }) => from ?? []));
  if (second !== undefined) {
    const problem = 'a panel cannot name a second log in its SQL; list both in "sources", and write FROM logs';
    throw new QueryError("not-supported", sql, positionOfSource(query, second), problem);
  }
  checkRuleSql(expandPanelSql(sql, MINUTE_MS));
}

/** Returns the source or the files that the SQL names in FROM. */
export const sourceOfPanelSql = (sql: string): string | undefined =>
  parsePanelSql(sql).logs.find(({ from }) => from !== null)?.from ?? undefined;

/** Returns what a panel reads, or nothing if it reads all inputs. */
export function sourcesOfPanel({ sources = [] }: Dashboard, panel: Panel): readonly string[] {
  const named = panel.sql === undefined ? undefined : sourceOfPanelSql(panel.sql);
  return named === undefined ? (panel.sources ?? sources) : [named];
}

/** Returns the inputs that a valid dashboard or view reads, or `all` if a part of it names none. */
export function sourcesOfItem({ definition }: Item): readonly string[] | "all" {
  const { sources = [] } = definition;
  if (!("panels" in definition)) return sources.length === 0 ? "all" : [...new Set(sources)];
  const queries = definition.panels.filter(({ text }) => text === undefined);
  // Text without any query may concern every source of its dashboard.
  const parts = (queries.length > 0 ? queries : definition.panels).map((panel) => sourcesOfPanel(definition, panel));
  return parts.some(({ length }) => length === 0) ? "all" : [...new Set([...sources, ...parts.flat()])];
}
