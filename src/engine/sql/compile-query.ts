/**
 * Compiles SQL to a plan: text → tokens → syntax tree (`parsing/`) → typed, canonical expressions (`expressions/`) →
 * plan (`selects/`). A plan has two phases. The map phase runs on every row and is identical for equivalent queries. The
 * finish phase runs once on the groups.
 *
 * The parser is hand-written because a general-purpose one provided neither source positions nor a bound on its running
 * time.
 */

import { QueryError } from "../errors/query-error.js";
import type { QueryPlan } from "../plan.js";
import { QueryBinder } from "./bind-query.js";
import type { CompileOptions } from "./compile-options.js";
import { withJoinedScans } from "./joins/bind-join.js";
import { forgetNodeTexts } from "./node-text.js";
import { parseStatement } from "./parsing/parse-query.js";
import type { SyntaxQuery } from "./parsing/syntax.js";
import { checksAssumptions, MISFIT_PART, NeedsScan } from "./selects/element-types.js";
import { withTimeDisplay } from "./time-forms.js";
import { withSource } from "./tree/edit-query.js";

/**
 * Returns the plan of a query, or of its first subquery whose result is not yet in `options.parts`. Throws a QueryError
 * if the query is invalid or unsupported.
 */
export function compileQuery(sql: string, options: CompileOptions): QueryPlan {
  const statement = parseStatement(sql);
  const binder = new QueryBinder(sql, statement, options);
  const plan = withJoinedScans(sql, nextPlan(binder, statement.query, options.returnsUtc));
  if (!binder.hasAssumed || checksAssumptions(plan)) return plan;
  return compileQuery(sql, { ...options, parts: new Map(options.parts).set(MISFIT_PART, { rows: [] }) });
}

function nextPlan(binder: QueryBinder, query: SyntaxQuery, returnsUtc = false): QueryPlan {
  try {
    const { plan, columns } = binder.bind(query);
    return binder.pending ?? withTimeDisplay(plan, columns, returnsUtc ? undefined : binder.zone);
  } catch (error) {
    if (error instanceof NeedsScan) return error.plan;
    throw error;
  } finally {
    forgetNodeTexts();
  }
}

/**
 * Returns the distinct FROM strings, with null for `logs` or an omitted FROM. They are needed before compiling, because
 * they determine the columns. Throws a QueryError on a syntax error, or if the query mixes `logs` with named files.
 */
export function sourcesOfQuery(sql: string): readonly (string | null)[] {
  const { logs, queried } = parseStatement(sql);
  const sources = new Set(logs.map(({ from }) => from));
  if (logs.length > 0 && !sources.has(null)) return [...new Set([...sources, ...queried])];
  const other = logs.find(({ from }) => from !== logs[0]?.from);
  if (other === undefined) return [null];
  const problem = "FROM logs refers to the files on the command line, but this query also names others";
  throw new QueryError("not-supported", sql, other.start, `${problem}: name all of them in FROM`);
}

/** Returns the column names that a query refers to, as they are spelled. Throws a QueryError for a syntax error. */
export const columnNamesOf = (sql: string): readonly string[] => parseStatement(sql).columnNames;

/** Returns the files on the right of a JOIN, which are read first. Throws a QueryError on a syntax error. */
export const lookupsOfQuery = (sql: string): readonly string[] => parseStatement(sql).lookups;

/** Returns the joined files that are not among {@link sourcesOfQuery}. Throws a QueryError on a syntax error. */
export const tablesOfQuery = (sql: string): readonly string[] => parseStatement(sql).tables;

/** Returns whether a query reads only unparsed lines. Throws a QueryError on a syntax error. */
export const readsUnparsed = (sql: string): boolean => {
  const { logs } = parseStatement(sql);
  return logs.length > 0 && logs.every((each) => each.readsUnparsed);
};

/** Returns whether a `*` selects all columns of the logs. Throws a QueryError on a syntax error. */
export const showsAllColumns = (sql: string): boolean => parseStatement(sql).hasStars;

/** Whether the query may run in several stages, which need memory of their own. Throws a QueryError for a syntax error. */
export const hasStages = (sql: string): boolean => parseStatement(sql).hasStages;

/** Rewrites `FROM logs`, table functions and omitted FROM clauses to read `source`. Throws a QueryError for a syntax error. */
export function bindSource(sql: string, source: string): string {
  const unbound = parseStatement(sql).logs.filter(({ from }) => from === null);
  return withSource(sql, unbound, source);
}
