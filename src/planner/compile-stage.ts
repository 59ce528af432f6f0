/** Compiles the next scan of a query, and resumes the query with the result of a scan that was not its last. */

import { adaptiveFormat, formatByName, isDetected, keyedSpecOf } from "../engine/front/formats.js";
import {
  type CompileOptions,
  type FieldsOfFiles,
  infersTypes,
  type Misfit,
  nearMissRules,
  QueryError,
  showsAllColumns,
  TOO_MANY_ROWS,
  tooManyValues,
  UnsearchedColumn,
  withUserCode,
} from "../engine/front/sql.js";
import { combinePlans, fromClausesOf, hasJoin, type MapPlan, type QueryPlan } from "../engine/plan.js";
import type { Note } from "../job/note.js";
import { inMemory, type LazyResultTable, NO_COUNTERS, type RowSequence, type Value } from "../job/result.js";
import { exactRangeOf } from "../job/time-bounds.js";
import { fieldsOfFiles } from "../sources/model/format-fields.js";
import { arrayKeysOf, skippedArrayNotes, throughArrays } from "./columns/array-columns.js";
import { allComputedNames, appliedSetsOf, keysOfOtherFiles } from "./columns/computed-fields.js";
import { embeddedFieldColumns } from "./columns/embedded-search.js";
import { emptyColumnSearch } from "./columns/empty-columns.js";
import { nextMisfitProbe } from "./columns/misfits.js";
import { withRecordKeys } from "./columns/named-keys.js";
import { nestedColumns } from "./columns/nested-columns.js";
import { numberSearch, withNumberColumns } from "./columns/number-columns.js";
import { withContainerColumns } from "./columns/query-containers.js";
import { podColumnsOf } from "./columns/query-pods.js";
import { distinctFormats, filesOf, hasDeclaredColumns, type QueryState } from "./columns/query-state.js";
import { QueryVariants } from "./columns/query-variants.js";
import { compileUnlessShadowed } from "./columns/shadowed-aliases.js";
import { type ColumnSearch, nextSearch, nextSearchOf } from "./columns/unknown-columns.js";

/** One scan of a query. */
export interface Stage {
  readonly plan: QueryPlan;
  /** Set if the scan searches for a column that the query names and no sample contains. */
  readonly search?: ColumnSearch;
  /** The logs that the query does not fit. */
  readonly misfits?: readonly Misfit[];
  /** The notes on how the query was compiled. */
  readonly notes?: readonly Note[];
}

/** Throws a QueryError, or a FormatError for an unknown format. */
export function compileStage(state: QueryState): Stage {
  const variants = new QueryVariants(state);
  let compiled: QueryPlan | undefined;
  const numbers = numberSearch(state, (assumed) => {
    if (assumed !== state) return compileQueries(assumed, new QueryVariants(assumed));
    compiled = compileQueries(state, variants);
    return compiled;
  });
  if (numbers !== undefined) return { plan: withInputs(state, variants, numbers.plan), search: numbers };
  return stageFor(state, compiled === undefined ? new QueryVariants(state) : variants, compiled);
}

/** `compiled` is the plan of the queries with these variants, if it is known. */
function stageFor(state: QueryState, variants: QueryVariants, compiled?: QueryPlan): Stage {
  try {
    const { sql, code } = state.request;
    const rows = compiled ?? compileQueries(state, variants);
    const { misfits } = variants;
    const probe = rows.part === undefined ? nextMisfitProbe(state, rows, misfits) : undefined;
    if (probe !== undefined) return { plan: withInputs(state, variants, probe.plan), search: probe };
    const plan = code === undefined ? withNearMisses(state, rows) : withUserCode(sql, rows, code);
    return {
      plan: withInputs(state, variants, plan, showsAllKeys(state)),
      ...(rows.part === undefined && { misfits }),
    };
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    // Some operations, such as count(DISTINCT …), do not take several values.
    const notes = error.code === "type-mismatch" && state.skipsArrays !== true ? skippedArrayNotes(state) : [];
    if (notes.length > 0) return { ...compileStage({ ...state, skipsArrays: true }), notes };
    const values = emptyColumnSearch(state, error, (from) => fieldsOf(state, variants, from).fields);
    if (values) return { plan: withInputs(state, variants, values.plan), search: values };
    const lenient = variants.without(error);
    if (lenient !== undefined) return stageFor(state, lenient);
    const search = searchFor(state, error);
    if (search === undefined) throw error;
    return { plan: search.plan, search };
  }
}

function searchFor(state: QueryState, error: QueryError): ColumnSearch | undefined {
  if (error.column === undefined) return undefined;
  return error instanceof UnsearchedColumn
    ? nextSearchOf(state, error.column, error.logs)
    : nextSearch(state, error.column);
}

/** A plan without any rule stays as it is, so that it shares cached partials with requests that count no near misses. */
function withNearMisses(state: QueryState, plan: QueryPlan): QueryPlan {
  const { request } = state;
  if (request.countsNearMisses !== true || hasJoin(plan)) return plan;
  // A computed field may supply what a record lacks.
  const isGuessed = isDetected(request.format) && allComputedNames(state, plan.from).length === 0;
  const formats = distinctFormats(state, plan.from).map((text) =>
    isGuessed ? adaptiveFormat(text) : formatByName(text),
  );
  const map: MapPlan = { ...plan.map, countsNearMisses: true, ...(isGuessed && { checksGuesses: true }) };
  return nearMissRules(map, formats).length === 0 ? plan : { ...plan, map };
}

const showsAllKeys = ({ request }: QueryState): boolean => showsAllColumns(request.sql) && !hasDeclaredColumns(request);

/** Sets the record keys of each map phase and, in a join, its files. With `wantsAllKeys`, it looks for those that no sample has. */
function withInputs(state: QueryState, variants: QueryVariants, plan: QueryPlan, wantsAllKeys = false): QueryPlan {
  const keyed = (map: MapPlan, from: string | null): MapPlan => {
    const formats = distinctFormats(state, from);
    const nested = [...nestedColumns(state, from, formats).keys, ...keysOfOtherFiles(state, from)];
    const withKeys = variants.withVariedKeys(withRecordKeys(map, state, formats, nested), from);
    const isAdaptive = isDetected(state.request.format);
    const findsKeys = wantsAllKeys && [...filesOf(state, from)].some((file) => state.traitsOf(file).hasUnlistedKeys);
    return {
      ...withKeys,
      ...(isAdaptive && { isAdaptive }),
      ...(findsKeys && { findsKeys }),
    };
  };
  if (plan.map.input === undefined) return { ...plan, map: keyed(plan.map, plan.from) };
  const isSelfJoin = fromClausesOf(plan).length === 1;
  const sideOf = ({ also: _, ...map }: MapPlan): MapPlan => {
    const from = map.input?.from ?? null;
    const files = new Set([...filesOf(state, from)].map((file) => state.traitsOf(file).name));
    return { ...keyed(map, from), input: isSelfJoin ? { from } : { from, files: [...files] } };
  };
  return { ...plan, map: { ...sideOf(plan.map), also: (plan.map.also ?? []).map(sideOf) } };
}

/** How a query continues: from the start with new formats, or with one more entry in `QueryState.results`. */
export type Resumption =
  | { readonly formats: readonly string[]; readonly notes: readonly Note[] }
  | { readonly result: LazyResultTable; readonly notes?: readonly Note[] };

/** Takes the result of a stage whose plan has a `part`. The returned rows stay valid after that scan has ended. */
export function resumeAfter(state: QueryState, stage: Stage, result: LazyResultTable): Resumption {
  const { plan, search } = stage;
  if (plan.maxPartRows !== undefined) return { result: asConstants(result, plan.maxPartRows) };
  if (plan.maxListValues !== undefined) return { result: asList(result, plan.maxListValues) };
  if (search?.explain !== undefined) {
    const notes = Array.from(result.rows, search.explain);
    return { result: inMemory({ ...result, rows: notes.map(() => [""]) }), notes };
  }
  const valuesOf = (): readonly string[] => Array.from(result.rows, ([value]) => String(value));
  if (search?.summarize !== undefined)
    return { result: inMemory({ ...result, rows: [[search.summarize(valuesOf())]] }) };
  if (search?.learn === undefined || result.rows.length === 0) return { result: inMemory(result) };
  const values = valuesOf();
  const formats = search.learn(values);
  // The next search only needs to know that there was a match, and the record can be large.
  return formats.every((format, file) => format === state.formats[file])
    ? { result: inMemory({ ...result, rows: [[""]] }) }
    : { formats, notes: search.notesOn?.(values) ?? [] };
}

/** Limit on the right side of a JOIN as constants, of which every thread and node holds a copy. */
const MAX_CONSTANT_BYTES = 8 * 2 ** 20;
const VALUE_BYTES = 8;

/** Records that the right side of a JOIN is too large for a lookup. The hash join reads its lines again, and counts them then. */
export const tooLarge = ({ columns }: LazyResultTable): LazyResultTable => ({
  columns,
  rows: TOO_MANY_ROWS,
  counters: NO_COUNTERS,
});

function asConstants(result: LazyResultTable, maxRows: number): LazyResultTable {
  const { columns, counters, rows: all } = result;
  const copy = all.copy ?? ((maxBytes) => copyValues(all, maxBytes));
  const rows = all.length > maxRows ? undefined : copy(MAX_CONSTANT_BYTES);
  return rows === undefined ? tooLarge(result) : { columns, counters, rows };
}

/** A text counts as one more value for each of this many characters. */
const CHARACTERS_PER_VALUE = 128;

/** Keeps the distinct values for an IN, unless they are too many. The hash join then reads the lines again, and counts them. */
function asList({ columns, counters, rows }: LazyResultTable, maxValues: number): LazyResultTable {
  const values = new Set<Value>();
  let weight = 0;
  for (const [value = null] of rows) {
    if ((weight > maxValues && value !== null) || values.has(value)) continue;
    values.add(value);
    weight += 1 + (typeof value === "string" ? value.length / CHARACTERS_PER_VALUE : 0);
  }
  if (weight > maxValues) return { columns, rows: tooManyValues(values.has(null)), counters: NO_COUNTERS };
  return { columns, counters, rows: Array.from(values, (value) => [value]) };
}

/** Like `RowSequence.copy`, for any rows. */
function copyValues(all: RowSequence, maxBytes: number): RowSequence | undefined {
  const rows: (readonly Value[])[] = [];
  let bytes = 0;
  for (const row of all) {
    for (const value of row) bytes += VALUE_BYTES + (typeof value === "string" ? value.length : 0);
    // Bytes that are not UTF-8 have been replaced, so the constant would no longer equal them.
    const isAltered = row.some((value) => typeof value === "string" && value.includes("\ufffd"));
    if (bytes > maxBytes || isAltered) return undefined;
    rows.push(row);
  }
  return rows;
}

/** Returns the columns that a query can name in the files of one FROM clause. */
function fieldsOf(state: QueryState, variants: QueryVariants, from: string | null): FieldsOfFiles {
  const formats = distinctFormats(state, from);
  const files = fieldsOfFiles(formats, podColumnsOf(state), allComputedNames(state, from));
  const columns = variants.resolve(from, [
    ...nestedColumns(state, from, formats).columns,
    ...withContainerColumns(withNumberColumns(state, from, files.fields), formats, state),
  ]);
  return {
    ...files,
    ...(state.request.arrivals && { hasTime: true }),
    computed: appliedSetsOf(state, from).map((applied) => ({
      ...applied,
      absenceOf: (column) => {
        if (nextSearch(state, column) !== undefined) return "unsearched";
        return applied.set.isTested === true || state.isExcerpt === true ? "null" : "mistake";
      },
    })),
    fields: [...embeddedFieldColumns(state, formats), ...throughArrays(state, from, columns)],
  };
}

function compileQueries(state: QueryState, variants: QueryVariants): QueryPlan {
  const { request, nowMs, lookups, results, filesByFrom } = state;
  const { timeZone } = request;
  const options: CompileOptions = {
    nowMs,
    lookups,
    parts: results,
    perLog: variants,
    arrayKeys: arrayKeysOf(state),
    ...(state.maxListValues !== undefined && { maxListValues: state.maxListValues }),
    mayBeColumn: (name, searchesText) => nextSearch(state, name, searchesText ? "embedded" : "key") !== undefined,
    mayHaveColumn: (name, logs) => nextSearchOf(state, name, logs) !== undefined,
    ...fieldsOf(state, variants, null),
    ...(filesByFrom && {
      fieldsOf: new Map([...filesByFrom.keys()].map((from) => [from, fieldsOf(state, variants, from)])),
    }),
    ...exactRangeOf(request),
    ...(timeZone !== undefined && { timeZone, returnsUtc: request.returnsUtc === true }),
  };
  const hasKeys = [...new Set(state.formats)].some((format) => keyedSpecOf(format) !== undefined);
  const queries = [request.sql, ...(request.also ?? [])].map((sql) => ({
    sql,
    plan: compileUnlessShadowed(sql, options, hasKeys),
  }));
  const plans = queries.map(({ plan }) => plan);
  const inference = plans.find(infersTypes);
  if (inference !== undefined) return { ...inference, from: inference.from ?? plans[0]?.from ?? null };
  for (const { sql, plan } of queries) {
    const problem = plans.length === 1 ? undefined : sharedScanProblem(plan, plans[0] ?? plan);
    if (problem !== undefined) throw new QueryError("not-supported", sql, 0, problem);
  }
  return combinePlans(plans);
}

/** Explains why a query cannot share a scan with the first query of its job, or returns undefined if it can. */
function sharedScanProblem(plan: QueryPlan, first: QueryPlan): string | undefined {
  const { map, from, part } = plan;
  if (hasJoin(plan)) return "a query that needs a hash join must be a separate job";
  if (from !== null && from !== first.from)
    return `all queries of a job must read the same files; use FROM '${first.from ?? "…"}'`;
  if (part !== undefined) return "a query that scans the logs more than once must be a separate job";
  if (map.rows !== undefined) return "a query that returns individual rows must be a separate job";
  if (map.ofUnparsed === true) return "a query of unparsed lines must be a separate job";
  return map.withUnparsed === first.map.withUnparsed
    ? undefined
    : "either all queries of a job must read FROM records(), or none";
}
