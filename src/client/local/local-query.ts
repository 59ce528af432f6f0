/** Runs a query over local files, in as many passes as it needs. */

import { definedOnly } from "../../base/defined-only.js";
import { sqlString } from "../../base/sql-text.js";
import { areRowsWritable } from "../../engine/front/execution.js";
import { unifyTypes } from "../../engine/front/formats.js";
import { CUSTOM_COUNTRIES, hasStages, tablesOfQuery } from "../../engine/front/sql.js";
import { mayHaveRows } from "../../engine/plan-ranges.js";
import { LocalPool } from "../../executor/local-pool.js";
import { newOutputState, type RowOutputOrder, writtenRows } from "../../executor/row-output.js";
import { extentOf } from "../../job/extent.js";
import { onlyMasks } from "../../job/masks.js";
import type { Note } from "../../job/note.js";
import { inMemory, type LazyResultTable, type ResultTable } from "../../job/result.js";
import { hasSeveralAccessLogs, noteOnSkipped, selectAccessLogs } from "../../planner/access-logs.js";
import { mayReportDoubts } from "../../planner/canonical-notes.js";
import { queriesOf } from "../../planner/columns/computed-fields.js";
import { isProbeId } from "../../planner/columns/probe-results.js";
import { joinedTables } from "../../planner/joined-tables.js";
import { LocalPlanner, type LookupTables } from "../../planner/local/local-planner.js";
import { inputPatterns, inspectQuery, type QueryInputs } from "../../planner/local/query-inputs.js";
import { seekInputs } from "../../planner/seek-offsets.js";
import { availableCpus } from "../../runtime/cgroup-limits.js";
import { processClock } from "../../runtime/clock.js";
import { defaultListedBytes, defaultMemoryBytes, threadsWithin } from "../../runtime/memory-size.js";
import { refuseChanged } from "../../sources/files/file-version.js";
import { type InputFile, scanSourceOf } from "../../sources/local/inputs.js";
import { fieldsOfFormats } from "../../sources/model/format-fields.js";
import { InputError } from "../../sources/model/input-error.js";
import { displayName } from "../../sources/model/object-url.js";
import { STDIN_LOCATOR } from "../../sources/reading/open-reader.js";
import { openStdin, STDIN } from "../../sources/reading/stdin-reader.js";
import { MAX_REREAD_BYTES, type QueryResult } from "../query-client.js";
import { leftOutOf } from "./left-out.js";
import { type RuledOut, ruleOutInputs } from "./local-indexes.js";
import { type LocalJobResult, runLocalJob, SELF } from "./local-job.js";
import type { LocalQueryOptions } from "./local-options.js";
import { hasStoredSummary } from "./local-summaries.js";
import { MissingInputs } from "./missing-inputs.js";
import { ownCountries } from "./own-countries.js";

export interface LocalResult<Table extends LazyResultTable = ResultTable> extends QueryResult<Table> {
  readonly stats: LocalJobResult["stats"] & QueryResult["stats"];
  /** The format of each input, with the types that the scan found. */
  readonly formats: readonly string[];
}

/** What the passes of a query share until its files are looked up again. */
interface Attempt extends QueryInputs {
  readonly nowMs: number;
  readonly lookups: LookupTables;
  readonly missing: MissingInputs;
  /** Files of a type that cannot be read. They are missing unless a condition on `_file` rules them out. */
  readonly unsupported: readonly InputError[];
  readonly notes: readonly Note[];
  /** Created by the first pass over these inputs. */
  planner?: LocalPlanner | undefined;
  seekOffsets?: readonly number[] | undefined;
  /** Set once an early spill has failed. Later passes use the whole memory budget. */
  hasFailedSpill?: true;
}

/** The result of a pass, or the reason why another one is needed. */
type Pass =
  | { readonly kind: "done"; readonly result: LocalResult<LazyResultTable> }
  /** The pass completed a subquery, found types or columns that the samples did not show, or could not spill early. */
  | { readonly kind: "plan-changed" }
  /** A file found by a glob or directory was rotated, so the files must be looked up again. */
  | { readonly kind: "file-rotated"; readonly error: unknown }
  /** The query can continue only if the error is about one file and an incomplete result is allowed. */
  | { readonly kind: "failed"; readonly error: unknown };

/** Maximum number of attempts if files are rotated while they are read. */
const MAX_ATTEMPTS = 5;
const PLAN_CHANGED: Pass = { kind: "plan-changed" };
const CANNOT_REREAD =
  "this query reads its input more than once, but standard input could not be copied because the disk is full; read from a file instead";

/** Like {@link streamLocalQuery}, but buffers the rows. */
export const runLocalQuery = (options: LocalQueryOptions): Promise<LocalResult> =>
  streamLocalQuery(options, async (result) => ({ ...result, table: inMemory(result.table) }));

/**
 * Runs a query and passes its result to `consume`. Rows are produced on demand, and are valid only until `consume` returns.
 * Throws a `QueryError`, a `FormatError`, an {@link InputError} for a file that is unreadable or changed, a `SpillError` if
 * the groups fit neither in memory nor on disk, or a `FailedJobError` if a range crashes its reader.
 */
export async function streamLocalQuery<Output>(
  options: LocalQueryOptions,
  consume: (result: LocalResult<LazyResultTable>) => Promise<Output>,
): Promise<Output> {
  const { threads = availableCpus(), memoryBytes = defaultMemoryBytes() } = options;
  let attempt = await startAttempt(options, threads);
  let attempts = 1;
  const scanThreads = threadsWithin(memoryBytes, threads, options.also?.length);
  for (;;) {
    const hasSteps = options.code !== undefined || hasStages(options.sql);
    const pool = new LocalPool(scanThreads, memoryBytes, hasSteps, undefined, options.spare?.take());
    // A failed spill loses its rows, so an early one is safe only if the inputs can be read again.
    const maySpillEarly = !hasSteps && !attempt.hasFailedSpill && !attempt.inputs.some(isPiped);
    if (options.memoryBytes === undefined && maySpillEarly) pool.listedBytes = defaultListedBytes(memoryBytes);
    let pass: Pass;
    try {
      pass = await runPass(options, attempt, pool).catch((error: unknown) => classify(error, options, attempt));
      if (pass.kind === "done") {
        const output = await consume(pass.result);
        options.spare?.keep(pool);
        return output;
      }
    } finally {
      pool.close();
    }
    if (pass.kind === "file-rotated" && attempts < MAX_ATTEMPTS) {
      attempts += 1;
      attempt = await startAttempt(options, threads);
    } else if (pass.kind !== "plan-changed") {
      attempt = {
        ...attempt,
        inputs: attempt.missing.without(pass.error, attempt.inputs),
        planner: undefined,
        seekOffsets: undefined,
      };
    }
  }
}

/**
 * Reads the small tables that queries need: the `files` that they join, unless the queries scan them as `inputs`, and the user's
 * country database. The masks in `format` apply to the tables too, so that pseudonyms join.
 */
export async function readLookups(
  queries: readonly string[],
  files: readonly string[],
  inputs?: QueryInputs,
  format?: string,
): Promise<LookupTables> {
  const tables = new Map<string, LazyResultTable>();
  const countries = ownCountries(queries);
  if (countries !== undefined) tables.set(CUSTOM_COUNTRIES, countries);
  for (const path of files.filter((from) => inputs?.sources?.has(from) !== true)) {
    const sql = `SELECT * FROM ${sqlString(path)}`;
    const options = {
      sql,
      files: [],
      ...definedOnly({ inputs: inputs?.tables?.get(path), format: onlyMasks(format) }),
    };
    await streamLocalQuery(options, async ({ table: { columns: shown, counters, rows }, formats }) => {
      // Numeric strings and columns without values convert as they do when the file is queried alone.
      const contents = new Map(fieldsOfFormats(unifyTypes(formats)).map(({ name, holds }) => [name, holds]));
      const columns = shown.map((column) => ({ ...column, ...definedOnly({ holds: contents.get(column.name) }) }));
      tables.set(path, { columns, counters, rows: rows.copy?.(Number.POSITIVE_INFINITY) ?? [...rows] });
    });
  }
  return tables;
}

async function startAttempt(options: LocalQueryOptions, threads: number): Promise<Attempt> {
  const { sql, format } = options;
  const nowMs = processClock.wallMs();
  const { missing = new MissingInputs(options.allowIncomplete ?? false) } = options;
  const sampling = { format, threads, extent: extentOf(options), findsDoubts: mayReportDoubts(options) };
  const unsupported: InputError[] = [];
  const onUnreadable = (error: unknown, path: string): void => {
    if (error instanceof InputError && error.code === "unsupported" && /\b_file\b/i.test(sql)) unsupported.push(error);
    else missing.add(error, path);
  };
  const inspected: QueryInputs =
    options.inputs === undefined
      ? await inspectQuery(options, { onUnreadable, ...sampling })
      : { inputs: options.inputs, sources: undefined };
  const { inputs: found, sources } = inspected;
  const { logs: inputs, skipped } = options.accessLogsOnly ? selectAccessLogs(found) : { logs: found, skipped: [] };
  // A condition on one side of a join says nothing about the files of the other.
  if (inputs.length === 0 || sources !== undefined || tablesOfQuery(sql).length > 0)
    for (const error of unsupported.splice(0)) missing.add(error, error.path);
  missing.check(inputs);
  const lookups = await readLookups(queriesOf(options), tablesOfQuery(sql), inspected, format);
  return { nowMs, inputs, sources, lookups, missing, unsupported, notes: noteOnSkipped(skipped) };
}

async function runPass(options: LocalQueryOptions, attempt: Attempt, pool: LocalPool): Promise<Pass> {
  const { nowMs, inputs, sources, lookups, missing } = attempt;
  pool.groupStore = options.kept?.storeFor(inputs);
  attempt.seekOffsets ??= seekOffsetsOf(options, attempt);
  const { seekOffsets } = attempt;
  const { also = [], format, memoryBytes = defaultMemoryBytes() } = options;
  const plannerOf = (): LocalPlanner => {
    attempt.planner ??= new LocalPlanner(SELF.id, nowMs, inputs, format, {
      also,
      lookups,
      sources,
      seekOffsets,
      memoryBytes,
    });
    return attempt.planner;
  };
  const ruledOut = await ruleOutInputs(options, inputs, () => (sources ? undefined : plannerOf().needlesOf(options)));
  // Threads start before planning, so that they are ready when the scan begins.
  if (pool.groupStore === undefined)
    expectScan(pool, inputs, seekOffsets, ruledOut, (options.seek ?? extentOf(options)) !== undefined);
  const planner = plannerOf();
  planner.ruledOut = ruledOut;
  pool.output = directOutput(options, planner);
  const { map, part } = planner.compile(options);
  const isProbe = part !== undefined && isProbeId(part);
  for (const error of isProbe ? [] : attempt.unsupported)
    if (part !== undefined || mayHaveRows(map, { _file: displayName(error.path) })) missing.add(error, error.path);
  const stdin = inputs.some(isPiped) ? openStdin(0) : undefined;
  if (part !== undefined || planner.mayWiden(options)) stdin?.keepCopy();
  // An empty time range is explained by another query.
  else if (extentOf(options) !== undefined) stdin?.keepCopy(MAX_REREAD_BYTES);
  let job: LocalJobResult;
  try {
    job = await runLocalJob(options, inputs, planner, pool);
  } catch (error) {
    if (codeOf(error) === "fields-changed" && stdin?.rewind() !== false && planner.findChanges()) return PLAN_CHANGED;
    const spillsEarly = pool.listedBytes !== undefined && pool.output === undefined && map.rows?.limit === null;
    if (!spillsEarly || !(error instanceof Error && error.name === "SpillError")) throw error;
    attempt.hasFailedSpill = true;
    return PLAN_CHANGED;
  }
  refuseChanged(inputs);
  const counters = planner.seenBefore(job.table.counters);
  const canReread = stdin?.rewind() !== false;
  if (canReread && planner.takeOver(job.table.counters.findings ?? [])) return PLAN_CHANGED;
  if (part !== undefined) {
    if (!canReread) throw new InputError("none", STDIN, CANNOT_REREAD);
    planner.takePart(part, job.table, pool.firstUnparsed);
    return PLAN_CHANGED;
  }
  const written = pool.output === undefined ? 0 : writtenRows(pool.output.shared);
  const ruledOutBytes = [...ruledOut.values()].reduce((sum, bytes) => sum + bytes, 0);
  const result: LocalResult<LazyResultTable> = {
    table: { ...job.table, counters },
    also: job.also,
    status: {
      ...missing.complete(job.status, inputs),
      ...(options.inputs === undefined && hasSeveralAccessLogs(inputs) && { hasSeveralAccessLogs: true }),
    },
    stats: { ...job.stats, ...(written > 0 && { groups: written }), ...(ruledOut.size > 0 && { ruledOutBytes }) },
    notes: [...missing.notes, ...attempt.notes, ...planner.notes(counters)],
    leftOut: map.ofUnparsed ? undefined : leftOutOf(counters, pool.firstUnparsed ?? planner.firstUnparsed, inputs),
    patterns: (options.inputs === undefined ? inputPatterns(options) : options.files).map(displayName),
    paths: inputs.map(({ path }) => path),
    isWritten: written > 0,
    formats: planner.formats,
  };
  return { kind: "done", result };
}

function seekOffsetsOf(
  { sql, seek, readFiles, kept }: LocalQueryOptions,
  { inputs, sources }: Attempt,
): readonly number[] {
  const tables = joinedTables(sql, sources, (file) => (inputs[file]?.isEmpty ? undefined : inputs[file]?.format));
  const offsets = seekInputs(inputs, seek).map((offset, file) => (tables.has(file) ? 0 : offset));
  // Cached groups cover all files.
  if (readFiles === undefined || kept !== undefined) return offsets;
  return inputs.map(({ path, size = 0 }, file) => (readFiles.has(path) ? (offsets[file] ?? 0) : size));
}

/** `isNarrow` says that the query has a start or an end time, so that a summary probably rules out most of its file. */
function expectScan(
  pool: LocalPool,
  inputs: readonly InputFile[],
  seekOffsets: readonly number[],
  ruledOut: RuledOut,
  isNarrow: boolean,
): void {
  if (seekOffsets.length === 0 && ruledOut.size === 0 && !isNarrow) {
    pool.expect(inputs, scanSourceOf);
    return;
  }
  const rests = inputs.flatMap((input, index) => {
    const start = seekOffsets[index] ?? 0;
    const isLeftOut =
      start === input.size || ruledOut.has(index) || (isNarrow && start === 0 && hasStoredSummary(input));
    return isLeftOut ? [] : { ...scanSourceOf(input), start };
  });
  pool.expect(rests, (rest) => rest);
}

/** The scan may write rows directly only if nothing that it finds can change the plan or invalidate those rows. */
function directOutput(options: LocalQueryOptions, planner: LocalPlanner): RowOutputOrder | undefined {
  const { writing, allowIncomplete = false } = options;
  if (writing === undefined || allowIncomplete || planner.mayWiden(options)) return undefined;
  const plan = planner.compile(options);
  if (!areRowsWritable(plan) || planner.mayChange) return undefined;
  return { ...writing, finish: plan.finish, shared: newOutputState() };
}

/** A changed file counts as rotated only if the user did not name it: a glob can find its lines again under a new name. */
function classify(thrown: unknown, options: LocalQueryOptions, { inputs }: Attempt): Pass {
  const error = rootCause(thrown, inputs);
  const path = error instanceof Error && "path" in error ? error.path : undefined;
  if (typeof path !== "string" || codeOf(error) !== "changed" || options.inputs !== undefined) {
    return { kind: "failed", error };
  }
  const patterns = inputPatterns(options);
  return { kind: patterns.includes(path) || patterns.includes(STDIN) ? "failed" : "file-rotated", error };
}

/** A file that appears missing or corrupt may have been replaced since the query began. If so, that is the real error. */
function rootCause(error: unknown, inputs: readonly InputFile[]): unknown {
  if (!(error instanceof Error && error.name === "InputError")) return error;
  try {
    refuseChanged(inputs);
    return error;
  } catch (change) {
    return change;
  }
}

const isPiped = ({ path, locator }: InputFile): boolean => path === STDIN && locator.kind === STDIN_LOCATOR.kind;

const codeOf = (error: unknown): unknown => (error instanceof Error && "code" in error ? error.code : undefined);
