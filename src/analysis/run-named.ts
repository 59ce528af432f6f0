/** Runs several queries in one scan, and returns each result under the name of its query. */

import { assert } from "../base/assert.js";
import { definedOnly } from "../base/defined-only.js";
import { getOrCreate } from "../base/get-or-create.js";
import { groupsOf } from "../base/group-by.js";
import { sqlString } from "../base/sql-text.js";
import { HOUR_MS } from "../base/time-units.js";
import type { AnalysisRequest, QueryAnswer, RunQuery } from "./run-query.js";
import type { TimeWindow } from "./series/why-model.js";

/** SQL by name, alone or in lists. An undefined query is not run. */
export type Queries =
  | string
  | undefined
  | readonly string[]
  | ReadonlyMap<unknown, string | readonly string[]>
  | QueryGroup;
type QueryGroup = { readonly [name: string]: Queries };

/** The same nesting, with a result in place of each query. */
export type Answers<Given> = Given extends string
  ? QueryAnswer
  : Given extends undefined
    ? undefined
    : Given extends ReadonlyMap<infer Name, infer Query>
      ? ReadonlyMap<Name, Answers<Query>>
      : Given extends readonly string[]
        ? readonly QueryAnswer[]
        : { readonly [Name in keyof Given]: Answers<Given[Name]> };

/** All queries must be aggregates over the same table, unless there is only one. Rethrows errors of `run`. */
export const runNamed = <Given extends Queries>(run: RunQuery, queries: Given): Promise<Answers<Given>> =>
  sharedScans(run)(queries);

/** The records that some queries need. */
export interface ScanScope extends TimeWindow {
  /** Values of `_file`. The default is all files. */
  readonly files?: readonly string[] | undefined;
}

/** Returns the smallest scope that contains the given ones. There must be at least one. */
export const scopeOfAll = (scopes: readonly ScanScope[]): ScanScope => ({
  fromMs: Math.min(...scopes.map(({ fromMs }) => fromMs)),
  untilMs: Math.max(...scopes.map(({ untilMs }) => untilMs)),
  files: scopes.every(({ files }) => files) ? [...new Set(scopes.flatMap(({ files = [] }) => files))] : undefined,
});

/** Returns the parts of a request that let its scan skip the records outside a scope. */
export const limitsOf = ({ fromMs, untilMs, files }: ScanScope): Omit<AnalysisRequest, "sql"> => ({
  sinceMs: fromMs,
  untilMs,
  ...(files && { selectedFiles: new Set(files) }),
});

/** A longer list of files would slow down the planning more than it saves. */
export const MAX_LISTED_FILES = 200;

/** Returns a condition with which the nodes of a cluster skip the other files, if the list is short. */
export const filesSql = (scope: ScanScope | undefined): string | undefined =>
  scope?.files !== undefined && scope.files.length <= MAX_LISTED_FILES
    ? `_file IN (${scope.files.map(sqlString).join(", ")})`
    : undefined;

/** Answers aggregate queries. The scan covers at least the `window`, so a count must test the time and the file too. */
export type Ask = <Given extends Queries>(queries: Given, window?: ScanScope) => Promise<Answers<Given>>;

/** Queries get a scan of their own if the others need hours and this many times their period, so that their fields are not parsed for the rest. */
const NARROW_FACTOR = 8;

/** A job has at most this many queries. */
const MAX_QUERIES = 100;

interface Request {
  readonly sql: string;
  readonly window: ScanScope | undefined;
}

/**
 * Returns a function whose calls in one turn of the event loop share a scan or two. It remembers the results, so a query that is
 * repeated for the same window costs nothing. Each call rejects with the error of a scan.
 */
export function sharedScans(run: RunQuery): Ask {
  const known = new Map<string, Promise<QueryAnswer | undefined>>();
  const waiting: Request[] = [];
  let next: Promise<ReadonlyMap<Request, QueryAnswer>>;
  const answerOf = (request: Request): Promise<QueryAnswer | undefined> =>
    getOrCreate(known, JSON.stringify(request), () => {
      if (waiting.length === 0)
        next = new Promise((resolve) => setImmediate(resolve)).then(() => scanAll(run, waiting.splice(0)));
      waiting.push(request);
      return next.then((answers) => answers.get(request));
    });
  return async (queries, window) => {
    const all = listQueries(queries);
    const answers = await Promise.all(all.map((sql) => answerOf({ sql, window })));
    return mapQueries(queries, (sql) => answers[all.indexOf(sql)]) as Answers<typeof queries>;
  };
}

async function scanAll(run: RunQuery, requests: readonly Request[]): Promise<ReadonlyMap<Request, QueryAnswer>> {
  const lengthOf = ({ window }: Request): number => (window === undefined ? 0 : window.untilMs - window.fromMs);
  const longestMs = Math.max(...requests.map(lengthOf));
  const isNarrow = (request: Request): boolean =>
    lengthOf(request) > 0 && longestMs > Math.max(2 * HOUR_MS, NARROW_FACTOR * lengthOf(request));
  const answers = new Map<Request, QueryAnswer>();
  for (const group of groupsOf(requests, isNarrow)) {
    for (let start = 0; start < group.length; start += MAX_QUERIES) {
      const part = group.slice(start, start + MAX_QUERIES);
      const windows = part.map(({ window }) => window);
      const limits = windows.every((window) => window !== undefined) && limitsOf(scopeOfAll(windows));
      const [sql = "", ...also] = new Set(part.map((request) => request.sql));
      const { table, stats, notes, ...result } = await run({ sql, also, ...limits });
      for (const request of part) {
        const answer = request.sql === sql ? { table, groups: stats.groups } : result.also[also.indexOf(request.sql)];
        assert(answer !== undefined, "the runner returns a result for each query");
        answers.set(request, { ...answer, ...definedOnly({ notes }) });
      }
    }
  }
  return answers;
}

/** Returns the SQL of all queries, in order. */
function listQueries(queries: Queries): readonly string[] {
  const all: string[] = [];
  mapQueries(queries, (sql) => all.push(sql));
  return all;
}

/** Returns a runner whose concurrent calls share a scan. The first scan also runs the queries in `ahead`. It ignores time ranges. */
export function sharedRunner(run: RunQuery, ahead?: Queries): RunQuery {
  const ask = sharedScans(run);
  return async ({ sql, also = [] }) => {
    const [{ first, others }] = await Promise.all([ask({ first: sql, others: also }), ask(ahead)]);
    const { table, groups, notes } = first;
    return { table, stats: { groups }, also: others, ...definedOnly({ notes }) };
  };
}

function mapQueries(queries: Queries, convert: (sql: string) => unknown): unknown {
  if (queries === undefined) return undefined;
  if (typeof queries === "string") return convert(queries);
  if (Array.isArray(queries)) return queries.map((query) => mapQueries(query, convert));
  if (queries instanceof Map) return new Map([...queries].map(([name, query]) => [name, mapQueries(query, convert)]));
  return Object.fromEntries(Object.entries(queries).map(([name, query]) => [name, mapQueries(query, convert)]));
}
