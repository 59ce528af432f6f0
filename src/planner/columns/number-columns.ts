/**
 * Types a column of a text format from its values, as a sample types the keys of JSON. Such a column is a string, unless its name
 * is a standard one. If a query would treat numbers differently, as `max(field5)` does, a probe reads the first values.
 */

import { partitionPoint } from "../../base/binary-search.js";
import { sqlName } from "../../base/sql-text.js";
import { areNumbers, COMMON_FIELDS, isInferred, isOptionalColumn, mayBeNumeric } from "../../engine/front/formats.js";
import { compileQuery, type FieldName, QueryError, queryFactsOf, showsAllColumns } from "../../engine/front/sql.js";
import type { QueryPlan } from "../../engine/plan.js";
import { fieldsOfFormats } from "../../sources/model/format-fields.js";
import { namedColumnsOf, queriesOf } from "./computed-fields.js";
import { type Lookup, probeId, probeRows } from "./probe-results.js";
import { distinctFormats, type QueryState } from "./query-state.js";
import type { ColumnSearch } from "./unknown-columns.js";

const SAMPLED_VALUES = 200;

const isUntyped = ({ name, type, holds, definition }: FieldName): boolean =>
  type === "string" && holds === undefined && definition === undefined && mayBeNumeric(name) && !isOptionalColumn(name);

/** The result of a probe that has found numbers. The values themselves must not reach a restricted node in the manifest. */
const NUMBERS = "numbers";

const hasNumbers = (lookup: Lookup): boolean => [...(probeRows(lookup, "numbers") ?? [])][0]?.[0] === NUMBERS;

/** Marks the columns in which a probe has found numbers. They keep their text. */
export function withNumberColumns(
  state: QueryState,
  from: string | null,
  fields: readonly FieldName[],
): readonly FieldName[] {
  if (state.results.size === 0) return fields;
  return fields.map((field) =>
    isUntyped(field) && hasNumbers({ state, from, name: field.name }) ? { ...field, holds: "numbers" } : field,
  );
}

const sortsStarByPosition = (sql: string): boolean => showsAllColumns(sql) && queryFactsOf(sql).sortsByPosition;

/** Returns the untyped columns of text formats that the query may use, and that no probe has read. */
function unreadColumns(state: QueryState): readonly Lookup[] {
  const names = namedColumnsOf(state.request);
  const named = new Set(names.map((name) => name.toLowerCase()).filter(mayBeNumeric));
  const maySortByAny = queriesOf(state.request).some(sortsStarByPosition);
  if (named.size === 0 && !maySortByAny) return [];
  return [...(state.filesByFrom?.keys() ?? [null])].flatMap((from) =>
    fieldsOfFormats(distinctFormats(state, from).filter((format) => !isInferred(format)))
      .filter((field) => (maySortByAny || named.has(field.name.toLowerCase())) && isUntyped(field))
      .map(({ name }): Lookup => ({ state, from, name }))
      .filter((lookup) => probeRows(lookup, "numbers") === undefined),
  );
}

function conversionsIn(part: unknown): number {
  if (typeof part !== "object" || part === null) return 0;
  const own = Number("function" in part && part.function === "quantity");
  return Object.values(part).reduce<number>((sum, inner) => sum + conversionsIn(inner), own);
}

/** Returns how often a query converts text to a number, or the message of its error. */
function outcomeOf(compile: () => QueryPlan): number | string {
  try {
    return conversionsIn(compile());
  } catch (error) {
    if (error instanceof QueryError) return error.message;
    throw error;
  }
}

/** Returns the last column of the shortest prefix that changes the query. Bisects, because each test compiles the query. */
function firstThatMatters(
  columns: readonly Lookup[],
  changesQuery: (assumed: readonly Lookup[]) => boolean,
): Lookup | undefined {
  if (!changesQuery(columns)) return undefined;
  return columns[partitionPoint(columns.length - 1, (last) => !changesQuery(columns.slice(0, last + 1)))];
}

/** Returns the probe of a column that would change the query if it had numbers. */
export function numberSearch(state: QueryState, compile: (state: QueryState) => QueryPlan): ColumnSearch | undefined {
  const unread = unreadColumns(state);
  if (unread.length === 0) return undefined;
  const ofText = outcomeOf(() => compile(state));
  const lookup = firstThatMatters(unread, (assumed) => {
    const results = new Map(state.results);
    for (const one of assumed) results.set(probeId(one, "numbers"), { rows: [[NUMBERS]] });
    return outcomeOf(() => compile({ ...state, results })) !== ofText;
  });
  if (lookup === undefined) return undefined;
  const { name, from } = lookup;
  const sql = `SELECT left(${sqlName(name)}, 100) FROM records() WHERE ${sqlName(name)} IS NOT NULL LIMIT ${SAMPLED_VALUES}`;
  const plan = compileQuery(sql, { nowMs: 0, fields: [...COMMON_FIELDS, { name, type: "string" }] });
  return {
    plan: { ...plan, from, part: probeId(lookup, "numbers") },
    name,
    learn: undefined,
    summarize: (values) => (areNumbers(name, values) ? NUMBERS : ""),
  };
}
