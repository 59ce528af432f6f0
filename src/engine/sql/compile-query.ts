/**
 * SQL → plan. The stages, a file or two each: text → tokens → syntax (`parse-*`) → bound, typed, canonical expressions
 * (`bind-*`, `canonical`) → the two halves of the plan: what is computed for every row, here made the same for all ways of
 * asking the same, and what is done once with the groups.
 *
 * The parser is our own because a general one gave neither the places of names nor a bound on its time.
 */

import type { QueryPlan } from "../plan.js";
import type { CompileOptions } from "./compile-options.js";
import { parseStatement } from "./parsing/parse-query.js";
import { QueryError } from "./query-error.js";
import { QueryBinder } from "./selects/bind-query.js";
import { showingTimes } from "./time-forms.js";

/**
 * The plan of a query; of one with others in it, that of the first of these whose answer is not among the options yet. Throws
 * a QueryError for what is wrong or not supported.
 */
export function compileQuery(sql: string, options: CompileOptions): QueryPlan {
  const statement = parseStatement(sql);
  const { query } = statement;
  const binder = new QueryBinder(sql, statement, options);
  const { plan, columns } = binder.bind(query);
  const interval = columns.findIndex(({ type }) => type === "interval");
  if (interval < 0) return binder.pending ?? showingTimes(plan, columns, binder.zone);
  const { start } = (query.kind === "select" ? query.items[interval]?.expression : undefined) ?? query;
  const problem = "an interval cannot be shown; for its seconds, write date_diff('second', START, END)";
  throw new QueryError("not-supported", sql, start, problem);
}

/**
 * The quoted texts of FROM, each once; null for `logs` and for none. They are known before the fields are, because they say which
 * files these are the fields of. Throws a QueryError for what does not parse, and for files of the command line beside others.
 */
export function sourcesOfQuery(sql: string): readonly (string | null)[] {
  const { logs, queried } = parseStatement(sql);
  const sources = new Set(logs.map(({ from }) => from));
  if (!sources.has(null)) return [...new Set([...sources, ...queried])];
  const other = logs.find(({ from }) => from !== logs[0]?.from);
  if (other === undefined) return [null];
  const problem = "FROM logs means the files of the command line, and this query names others, too";
  throw new QueryError("not-supported", sql, other.start, `${problem}: name all of them in FROM`);
}

/** The one text of FROM that a cluster reads. Throws a QueryError for several. */
export function sourceOfQuery(sql: string): string | null {
  const [first, ...others] = parseStatement(sql).logs;
  const other = others.find(({ from }) => from !== first?.from);
  if (other === undefined) return first?.from ?? null;
  const advice = "write FROM 'web:{a,b}.log' everywhere, and WHERE _file LIKE '%a.log' to tell them apart";
  const problem = `on a cluster, all FROM of a query name the same files: ${advice}`;
  throw new QueryError("not-supported", sql, other.start, problem);
}

/** Files that a query joins its logs with, which are read first. Throws a QueryError for what does not parse. */
export const lookupsOfQuery = (sql: string): readonly string[] => parseStatement(sql).lookups;

/** Those that are no logs beside others, where one process reads all. Throws as {@link sourcesOfQuery}. */
export function tablesOfQuery(sql: string): readonly string[] {
  const sources = sourcesOfQuery(sql);
  return lookupsOfQuery(sql).filter((from) => !sources.includes(from));
}

/** Whether a query asks for the lines that are no rows. Throws a QueryError for what does not parse. */
export const isOfUnparsed = (sql: string): boolean => parseStatement(sql).logs.every((logs) => logs.isOfUnparsed);

/** Whether the query has a `*` that means all columns of the logs. Throws a QueryError for what does not parse. */
export const showsAllColumns = (sql: string): boolean => parseStatement(sql).hasStars;

/** Whether the query may run in several stages, which need memory of their own. Throws a QueryError for a syntax error. */
export const hasStages = (sql: string): boolean => parseStatement(sql).hasStages;

/** Rewrites `FROM logs`, `unparsed()` and omitted FROM clauses to read `source`. Throws a QueryError for a syntax error. */
export function bindSource(sql: string, source: string): string {
  const literal = `'${source.replaceAll("'", "''")}'`;
  const unbound = parseStatement(sql).logs.filter(({ from }) => from === null);
  return unbound
    .sort((left, right) => right.start - left.start)
    .reduce((text, { reference: [start, end], isOfUnparsed }) => {
      const table = isOfUnparsed ? `unparsed(${literal})` : literal;
      return text.slice(0, start) + (start === end ? ` FROM ${table}` : table) + text.slice(end);
    }, sql);
}
