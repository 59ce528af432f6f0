/**
 * Answers a query within this process: a cluster of one member, with in-memory adapters and the production driver. There
 * is no other executor.
 */

import { nodeId } from "../../base/ids.js";
import type { NodeDescription } from "../../cluster/member.js";
import { protocolWith } from "../../cluster/protocol.js";
import { areRowsWritable } from "../../engine/finish/row-writer.js";
import { OWN_COUNTRIES } from "../../engine/sql/compile-options.js";
import { hasStages, tablesOfQuery } from "../../engine/sql/compile-query.js";
import { EmbeddedPool, type LocalRunResult } from "../../executor/embedded-pool.js";
import { newOutputState, type RowOutputOrder, writtenRows } from "../../executor/row-output.js";
import { SEMANTICS_VERSION } from "../../job/manifest.js";
import { DEFAULT_DEADLINE_MS, type JobRequest, jobIdOf } from "../../job/request.js";
import { type AnswerTable, inMemory, type ResultTable } from "../../job/result.js";
import { MemoryExchanges } from "../../node/adapters/memory/exchange.js";
import { MemoryStore } from "../../node/adapters/memory/store.js";
import { NodeDriver } from "../../node/driver/node-driver.js";
import type { FinishedJob } from "../../node/node-service.js";
import { noteOnSkipped } from "../../planner/access-logs.js";
import { EmbeddedPlanner, type LookupTables } from "../../planner/local/embedded-planner.js";
import { GIVEN_FILES } from "../../planner/local/given-files.js";
import { inputPatterns, inspectQuery, type QueryInputs } from "../../planner/local/query-inputs.js";
import { availableCpus } from "../../runtime/cgroup-limits.js";
import { processClock, processRandom } from "../../runtime/clock.js";
import { defaultMemoryBytes } from "../../runtime/memory-size.js";
import { refuseChanged } from "../../sources/files/file-version.js";
import { InputError } from "../../sources/input-error.js";
import { type InputFile, scanSourceOf } from "../../sources/local/inputs.js";
import { openStdin, STDIN } from "../../sources/stdin-reader.js";
import type { QueryRequest, QueryResult } from "../query-client.js";
import { selectAccessLogs } from "./access-logs.js";
import type { KeptGroups } from "./kept-groups.js";
import { LackingInputs } from "./lacking-inputs.js";
import { leftOutOf } from "./left-out.js";
import { ownCountries } from "./own-countries.js";

export interface EmbeddedOptions extends QueryRequest {
  /** Paths, globs, directories, `-`; empty when the query's FROM names the files. */
  readonly files: readonly string[];
  /** What `files` mean, looked at before, where several queries are to read the same bytes. */
  readonly inputs?: readonly InputFile[];
  /** For a query that is asked again and again while its files grow. */
  readonly kept?: KeptGroups | undefined;
  /** Overrides detection. */
  readonly format?: string;
  readonly accessLogsOnly?: boolean;
  /** Whether an answer may lack ranges that no process survives reading. */
  readonly allowIncomplete?: boolean;
  /** Defaults to the processors this process may use. */
  readonly threads?: number;
  /** For the groups of all threads together; what is beyond goes to temporary files. */
  readonly memoryBytes?: number;
  /** Called while the answer is computed; the total is undefined for standard input. */
  readonly onProgress?: (doneBytes: number, totalBytes: number | undefined) => void;
}

interface EmbeddedStats {
  readonly threads: number;
  readonly groups: number;
  readonly coverage: number;
  readonly spilledBytes: number;
  /** Of all threads together, without planning and finishing. */
  readonly scanMs: number;
  /** To merge the threads' groups then. */
  readonly mergeMs: number;
}

/** The query was sound, the input was there, and still there is no answer; the message says why. */
class FailedJobError extends Error {
  readonly code = "job-failed";

  constructor(message: string) {
    super(message);
    this.name = "FailedJobError";
  }
}

export interface EmbeddedAnswer<Table extends AnswerTable = ResultTable> extends QueryResult<Table> {
  readonly stats: EmbeddedStats;
  /** Returns the format of the input at an index, and why it was chosen. */
  readonly formatAt: (index: number) => { readonly format: string; readonly reason: string };
}

type Run = Pick<EmbeddedAnswer<AnswerTable>, "table" | "also" | "status" | "stats">;

const SELF: NodeDescription = {
  id: nodeId("embedded"),
  name: "embedded",
  incarnation: 1,
  listen: "",
  grpc: "embedded",
  http: "",
  threads: 1,
  zone: "",
  sources: [],
  protocolVersion: 1,
  semanticsVersion: SEMANTICS_VERSION,
};

/** Rows are made as they are read: a cap would be on what nobody keeps. */
const PROTOCOL = protocolWith({ maxResultBytes: Number.MAX_SAFE_INTEGER });

/** As {@link askEmbedded}, with all rows in memory. */
export const runEmbedded = (options: EmbeddedOptions): Promise<EmbeddedAnswer> =>
  askEmbedded(options, async (answer) => ({ ...answer, table: inMemory(answer.table) }));

/**
 * Runs one query over files of this machine, and gives its answer to `use`, while which its rows are good: they are made
 * as they are read. Throws a `QueryError` for the query, a `FormatError` for an unknown format, an {@link InputError} for a
 * file, also for one that changed while it was read, a `SpillError` where groups do not fit memory and disk, a
 * FailedJobError for what no process survives reading.
 */
export async function askEmbedded<Used>(
  options: EmbeddedOptions,
  use: (answer: EmbeddedAnswer<AnswerTable>) => Promise<Used>,
): Promise<Used> {
  for (let attempt = 1; ; attempt += 1) {
    const answer = await askOnce(options, use, attempt === MAX_ATTEMPTS);
    if (answer !== MOVED) return answer;
  }
}

/** How often a query begins over files that are rotated while it reads them; then it is refused. */
const MAX_ATTEMPTS = 5;
const MOVED = Symbol("moved");

/** Whether the error is that a file was changed, and not one that was named: a glob may find all of it again. */
function hasMoved(error: unknown, options: EmbeddedOptions): boolean {
  const isOfFile = error instanceof Error && "path" in error && typeof error.path === "string";
  if (!isOfFile || !("code" in error) || error.code !== "changed" || options.inputs !== undefined) return false;
  const patterns = inputPatterns(options);
  return !patterns.includes(error.path as string) && !patterns.includes(STDIN);
}

/** A file that is missing or damaged now was neither when the query began: another one has its name. */
function changeBehind(error: unknown, inputs: readonly InputFile[]): unknown {
  if (!(error instanceof Error && error.name === "InputError")) return error;
  try {
    refuseChanged(inputs);
    return error;
  } catch (change) {
    return change;
  }
}

async function askOnce<Used>(
  options: EmbeddedOptions,
  use: (answer: EmbeddedAnswer<AnswerTable>) => Promise<Used>,
  isLast: boolean,
): Promise<Used | typeof MOVED> {
  const nowMs = processClock.wallMs();
  const lacking = new LackingInputs(options.allowIncomplete ?? false);
  const found: QueryInputs =
    options.inputs === undefined
      ? await inspectQuery(options, {
          onUnreadable: lacking.add,
          format: options.format,
          threads: options.threads ?? availableCpus(),
        })
      : { inputs: options.inputs, sources: undefined };
  const selected = options.accessLogsOnly ? selectAccessLogs(found.inputs, options.format) : undefined;
  const skipped = noteOnSkipped(selected?.skipped ?? []);
  let inputs = selected?.logs ?? found.inputs;
  lacking.check(inputs);
  const lookups = await readLookups([options.sql, ...(options.also ?? [])], tablesOfQuery(options.sql));
  let planner: EmbeddedPlanner | undefined;
  let isAnswered = false;
  while (true) {
    const memoryBytes = options.memoryBytes ?? defaultMemoryBytes();
    const pool = new EmbeddedPool(options.threads ?? availableCpus(), memoryBytes, hasStages(options.sql));
    try {
      pool.shelf = options.kept?.shelfFor(inputs);
      if (pool.shelf === undefined) pool.expect(inputs, scanSourceOf);
      planner ??= new EmbeddedPlanner(SELF.id, nowMs, inputs, options.format, {
        also: options.also ?? [],
        lookups,
        sources: found.sources,
      });
      const answer = await answerWith(options, inputs, planner, pool, (answer) => {
        isAnswered = true;
        const status = lacking.complete(answer.status, inputs);
        return use({ ...answer, status, notes: [...lacking.reasons, ...skipped, ...answer.notes] });
      });
      if (answer !== AGAIN) return answer;
    } catch (reason) {
      if (isAnswered) throw reason;
      const error = changeBehind(reason, inputs);
      if (!isLast && hasMoved(error, options)) return MOVED;
      inputs = lacking.without(error, inputs);
      planner = undefined;
    } finally {
      pool.close();
    }
  }
}

const ONCE_ONLY =
  "This query reads its input several times, and standard input has no copy: the disk is full. Name a file.";

/**
 * The small tables that queries need: `files` of any format that they join with logs, and the user's countries. Throws what
 * {@link runEmbedded} throws.
 */
export async function readLookups(queries: readonly string[], files: readonly string[]): Promise<LookupTables> {
  const tables = new Map<string, ResultTable>();
  const countries = ownCountries(queries);
  if (countries !== undefined) tables.set(OWN_COUNTRIES, countries);
  for (const path of files) {
    const answer = await runEmbedded({ sql: `SELECT * FROM '${path.replaceAll("'", "''")}'`, files: [] });
    tables.set(path, answer.table);
  }
  return tables;
}

/** The first lines of a file did not tell its types or columns: the planner knows them now, and the query begins anew. */
const AGAIN = Symbol("again");

async function answerWith<Used>(
  options: EmbeddedOptions,
  inputs: readonly InputFile[],
  planner: EmbeddedPlanner,
  pool: EmbeddedPool,
  use: (answer: EmbeddedAnswer<AnswerTable>) => Promise<Used>,
): Promise<Used | typeof AGAIN> {
  pool.output = outputOf(options, planner);
  const { map, part } = planner.compile(options);
  const stdin = inputs.some(({ path }) => path === STDIN) ? openStdin(0) : undefined;
  if (part !== undefined || planner.mayWiden(options)) stdin?.keepCopy();
  const answer = execute(options, inputs, planner, pool, async (run) => {
    refuseChanged(inputs);
    const counters = planner.seenBefore(run.table.counters);
    const isReadable = stdin?.rewind() !== false;
    if (isReadable && planner.takeOver(run.table.counters.findings ?? [])) return AGAIN;
    if (part !== undefined) {
      if (!isReadable) throw new InputError("none", STDIN, ONCE_ONLY);
      planner.takePart(part, inMemory(run.table), pool.firstUnparsed);
      return AGAIN;
    }
    const { formats } = planner;
    const notes = planner.notes(counters);
    const firstUnparsed = pool.firstUnparsed ?? planner.firstUnparsed;
    const leftOut = map.ofUnparsed ? undefined : leftOutOf(counters, firstUnparsed, inputs);
    const table = { ...run.table, counters };
    const rows = pool.output === undefined ? 0 : writtenRows(pool.output.shared);
    const formatAt = (index: number): ReturnType<EmbeddedAnswer["formatAt"]> => ({
      format: formats[index] ?? "plain",
      reason: planner.reasonOf(index),
    });
    const stats = rows === 0 ? run.stats : { ...run.stats, groups: rows };
    const read = { patterns: inputPatterns(options), paths: inputs.map(({ path }) => path) };
    return await use({ ...run, ...read, table, stats, formatAt, leftOut, notes, isWritten: rows > 0 });
  });
  return await answer.catch((error: unknown) => {
    const isOfColumns = error instanceof Error && "code" in error && error.code === "fields-changed";
    if (isOfColumns && stdin?.rewind() !== false && planner.findChanges()) return AGAIN;
    throw error;
  });
}

/** Where the scan may write rows: nothing that it finds may change the plan, or leave out what was written. */
function outputOf(options: EmbeddedOptions, planner: EmbeddedPlanner): RowOutputOrder | undefined {
  const { writing, allowIncomplete = false } = options;
  if (writing === undefined || allowIncomplete || planner.mayWiden(options)) return undefined;
  const plan = planner.compile(options);
  if (!areRowsWritable(plan) || planner.mayChange) return undefined;
  return { ...writing, finish: plan.finish, shared: newOutputState() };
}

async function execute<Used>(
  options: EmbeddedOptions,
  inputs: readonly InputFile[],
  planner: EmbeddedPlanner,
  pool: EmbeddedPool,
  use: (run: Run) => Promise<Used>,
): Promise<Used> {
  let failure: Error | undefined;
  let result: LocalRunResult | undefined;
  const totalBytes = inputs.some((input) => input.size === undefined)
    ? undefined
    : inputs.reduce((sum, input) => sum + (input.size ?? 0), 0);
  pool.observe({
    onProgress: (doneBytes) => options.onProgress?.(doneBytes, totalBytes),
    onFailed: (error) => {
      failure = error;
    },
    onFinished: (finished) => {
      result = finished;
    },
  });
  const driver = new NodeDriver(
    {
      clock: processClock,
      random: processRandom,
      peerNetwork: null,
      exchange: new MemoryExchanges().at(SELF.grpc),
      store: new MemoryStore(),
      executor: pool,
      catalog: GIVEN_FILES,
      planner,
    },
    { self: SELF, seeds: [], protocol: PROTOCOL, scanSlots: 1, isDurable: false },
  );
  const { signal } = options;
  signal?.throwIfAborted();
  const cancel = (): void => driver.cancel(jobIdOf(ONLY_JOB), () => undefined);
  signal?.addEventListener("abort", cancel);
  driver.start();
  try {
    const { status, table } = await submitAndWait(driver, options);
    signal?.throwIfAborted();
    if (failure !== undefined) throw failure;
    if (table === undefined || result === undefined)
      throw new FailedJobError(status.error ?? "it ended without a result");
    return await use({ table, also: result.also, status, stats: { ...result.stats, coverage: status.coverage } });
  } finally {
    signal?.removeEventListener("abort", cancel);
    driver.stop(() => undefined);
  }
}

/** Client key: nobody else submits to the member of one answer. */
const ONLY_JOB = "embedded";

function submitAndWait(driver: NodeDriver, options: EmbeddedOptions): Promise<FinishedJob> {
  const request: JobRequest = {
    sql: options.sql,
    ...(options.format === undefined ? {} : { format: options.format }),
    ...(options.sinceMs === undefined ? {} : { sinceMs: options.sinceMs }),
    ...(options.untilMs === undefined ? {} : { untilMs: options.untilMs }),
    ...(options.timeZone === undefined ? {} : { timeZone: options.timeZone }),
    allowIncomplete: options.allowIncomplete ?? false,
    deadlineMs: DEFAULT_DEADLINE_MS,
    maxResultBytes: PROTOCOL.maxResultBytes,
  };
  return new Promise((resolve, reject) => {
    driver.submit(ONLY_JOB, request, (outcome) => {
      if ("code" in outcome) {
        reject(new Error(outcome.message));
        return;
      }
      driver.result(outcome.jobId, (job) => {
        if (job === undefined) reject(new Error("the job was lost within its own process"));
        else resolve(job);
      });
    });
  });
}
