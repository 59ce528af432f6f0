/** `logmr query`: runs one SQL query over local files or a cluster's sources. */

import { existsSync } from "node:fs";
import { extname } from "node:path";
import { Command } from "commander";
import { safeJson } from "../../base/safe-text.js";
import { shellWord } from "../../base/shell-word.js";
import { withDefaultInputs } from "../../client/default-inputs.js";
import { usageError } from "../../client/exit-codes.js";
import { explainedQuery, isPlainFile } from "../../client/explain-result.js";
import { openClient } from "../../client/open-client.js";
import type { ClientOptions, QueryClient, QueryRequest, QueryResult, TimeRange } from "../../client/query-client.js";
import { layoutOf } from "../../engine/front/output.js";
import { type Note, noteOf, noteTexts } from "../../job/note.js";
import { inMemory, type LazyResultTable } from "../../job/result.js";
import { monotonicMs } from "../../runtime/clock.js";
import { halfOfMemory } from "../../runtime/memory-size.js";
import { nodeOption } from "../options/listing.js";
import { inputsOrPipe } from "../options/piped-input.js";
import {
  addJobOptions,
  addNoteOptions,
  addOutputFileOption,
  addResourceOptions,
  addSqlOptions,
  clientOptionsOf,
  OPTIONAL_INPUTS_HELP,
  type QueryFlags,
  queryTimesOf,
} from "../options/query-options.js";
import { separateQuery } from "../options/sql-argument.js";
import { parseDuration } from "../options/value-parsers.js";
import { withLocalTimes } from "../output/local-times.js";
import { checkNotRead, isParquetName, writeOutputFile } from "../output/output-file.js";
import { defaultFormat, OUTPUT_FORMATS, type OutputFormat, printTable, tableBlocks } from "../output/print-table.js";
import { notesJson, noteWarnings, printNotes } from "../output/result-notes.js";
import { binaryOutput, endWithOutput, standardError, standardOutput } from "../output/standard-streams.js";

export interface Flags extends QueryFlags {
  readonly wait?: number;
  readonly stats?: boolean;
  /** Set by `--output chart`. A result without a chart is printed as `output`. */
  readonly drawsChart?: boolean;
  /** Set instead of `output`, which selects among the text formats. */
  readonly writesParquet?: boolean;
}

/** Flags that a local query would ignore. */
const CLUSTER_FLAGS = ["id", "deadline", "durability", "expectHolders", "priority", "wait"] as const;

const FORMAT_BY_EXTENSION: Readonly<Record<string, OutputFormat>> = {
  ".csv": "csv",
  ".json": "json",
  ".md": "markdown",
  ".markdown": "markdown",
  ".txt": "table",
};

export function queryCommand(): Command {
  const command = new Command("query")
    .argument("<sql>", "a SELECT statement; without FROM, it reads the inputs")
    .argument("[inputs...]", OPTIONAL_INPUTS_HELP)
    .action(runQuery);
  return addRequestOptions(addSqlOptions(command, [...OUTPUT_FORMATS, "parquet", "chart"]));
}

/** Adds the options that {@link runRequest} reads, other than those for the input. */
export function addRequestOptions(command: Command): Command {
  addNoteOptions(addOutputFileOption(command)).option(
    "--stats",
    "print statistics as one line of JSON at the end of stderr",
  );
  return addJobOptions(addResourceOptions(command).addOption(nodeOption())).option(
    "--wait <time>",
    "wait this long for any missing node (default: 60s, and only for restarting nodes)",
    parseDuration,
  );
}

type ParsedFlags = Omit<Flags, "output"> & { readonly output?: OutputFormat | "parquet" | "chart" };

function resolveOutput({ output, ...rest }: ParsedFlags): Flags {
  if (output === undefined) return { ...rest, writesParquet: isParquetName(rest.o) };
  if (output === "chart") return { ...rest, output: "table", drawsChart: true };
  if (output !== "parquet") return { ...rest, output };
  if (rest.o === undefined && standardOutput().isTTY) {
    throw usageError("Parquet cannot be shown on a terminal; add -o FILE.parquet");
  }
  return { ...rest, writesParquet: true };
}

async function runQuery(first: string, others: readonly string[], parsed: ParsedFlags): Promise<void> {
  const flags = resolveOutput(parsed);
  const [sql, inputs] = separateQuery(first, others);
  const startedMs = monotonicMs();
  if (inputs.length === 0 && existsSync(sql)) {
    const problem = `"${sql}" is a file, but a query is expected first: logmr query "SELECT …" ${shellWord(sql)}`;
    throw usageError(problem);
  }
  const read = await inputsOrPipe(inputs, flags, { sql });
  // Encoding Parquet needs memory while the result is still held.
  const budget = flags.writesParquet && flags.memory !== undefined && { memoryBytes: halfOfMemory(flags.memory) };
  const given = { ...clientOptionsOf(read, flags, flags.wait), ...budget, countsThreads: flags.stats };
  const options = await withDefaultInputs(given, sql);
  const client = await openClient(options, sql);
  await runRequest(client, options, { sql }, flags, startedMs);
}

/** Runs a query or a job, and prints its result with the notes. `shown` converts the result for an output format. */
export async function runRequest(
  client: QueryClient,
  options: ClientOptions,
  request: Pick<QueryRequest, "sql" | "code">,
  flags: Flags,
  startedMs: number,
  shown = (table: LazyResultTable, _format: OutputFormat): LazyResultTable => table,
): Promise<void> {
  const [{ sql }, { inputs }] = [request, options];
  if (client.node === undefined) rejectClusterFlags(flags);
  // The query for the time zone is a job of its own, so it must not use the key of --id.
  const usesLogZone = flags.tz === "log" && !inputs.includes("-");
  const requestNotes: Note[] = [];
  const onOffsets = (text: string): void => void requestNotes.push(noteOf("several-offsets", text));
  const zone = usesLogZone
    ? await logZone(await openClient({ ...options, clientKey: undefined }, sql), sql, onOffsets)
    : undefined;
  const times = queryTimesOf(flags, zone);
  requestNotes.push(...emptyRangeNotes(times));
  if (flags.explain) {
    printNotes(noteTexts(requestNotes), flags);
    return await print(await client.explain({ sql, ...times }), flags);
  }
  try {
    const whole = { ...request, ...times, ...directOutput(flags), explainsRange: flags.quiet !== true };
    const { result, printed } = await explainedQuery(client, options, whole, async (result) => {
      if (flags.o !== undefined) checkNotRead(flags.o, result.paths);
      const warnings = [...result.notes, ...requestNotes];
      const chart =
        flags.drawsChart && (await import("../output/print-chart.js")).chartOutput(sql, result.table, times);
      const notes = [...warnings, ...(chart ? chart.notes : [])];
      const report = (): readonly Note[] => noteWarnings({ ...result, notes }, { ...flags, node: client.node });
      // On a terminal, the rows would scroll the notes away. In a pipe, a reader that exits early ends this process, so
      // the notes come first, unless they are only hints or a count of unparsed lines.
      const isUrgent = warnings.some(({ code }) => code !== "suspect-condition") || result.status.state !== "COMPLETED";
      const reported = isUrgent && standardOutput().isTTY !== true ? report() : undefined;
      if (chart && chart.print !== undefined) await chart.print(flags.o);
      else if (!result.isWritten) await print(shown(result.table, formatOf(flags)), flags);
      else if (formatOf(flags) === "json") standardOutput().write(layoutOf("json", []).footer ?? "");
      return { result, printed: reported ?? report() };
    });
    const later =
      flags.quiet && !flags.stats ? [] : await notesOnProxies({ ...options, node: client.node }, sql, result);
    printNotes(noteTexts(later), flags);
    if (flags.stats) standardError().write(`${statsLine(result, [...printed, ...later], monotonicMs() - startedMs)}\n`);
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "output-failed") endWithOutput(error.message);
    throw error;
  }
}

/** The result has been printed, so a failure to compare its logs must not fail the command. */
async function notesOnProxies(options: ClientOptions, sql: string, result: QueryResult): Promise<readonly Note[]> {
  if (result.status.hasSeveralAccessLogs !== true || !result.paths.every(isPlainFile)) return [];
  const { proxiedRequestNotes } = await import("../../client/proxied-requests.js");
  const { sourcesOfQuery } = await import("../../engine/front/sql.js");
  const [from = null, ...others] = new Set(sourcesOfQuery(sql));
  // A query that names each side in a FROM clause of its own tells them apart.
  if (others.length > 0) return [];
  const inputs = from === null ? options.inputs : [from];
  return await proxiedRequestNotes({ ...options, inputs }, sql).catch(() => []);
}

async function logZone(client: QueryClient, sql: string, onNote: (text: string) => void): Promise<string> {
  const { zoneOfLog } = await import("../../client/log-zone.js");
  const { sourcesOfQuery } = await import("../../engine/front/sql.js");
  const peek = (request: QueryRequest) => client.query(request, async ({ table }) => ({ table: inMemory(table) }));
  return await zoneOfLog(peek, sourcesOfQuery(sql)[0] ?? null, onNote);
}

/** An empty range is not an error, because scripts that poll may pass one. */
function emptyRangeNotes({ sinceMs, untilMs }: TimeRange): readonly Note[] {
  if (sinceMs === undefined || untilMs === undefined || sinceMs < untilMs) return [];
  return [noteOf("empty-range", "--until is not later than --since, so the time range is empty")];
}

function rejectClusterFlags(flags: Flags): void {
  const given = CLUSTER_FLAGS.find((name) => flags[name] !== undefined);
  if (given === undefined) return;
  const flag = `--${given.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
  const problem = `${flag} applies only to a cluster, but this query is local`;
  throw usageError(`${problem}; omit it, or query a source with --node`);
}

/** CSV, JSON and NDJSON in a pipe can be written during the scan. A terminal needs escaping, and a file is replaced atomically. */
function directOutput({ output, o, writesParquet }: Flags): Pick<QueryRequest, "writing"> {
  if (writesParquet) return {};
  const format = output ?? defaultFormat(standardOutput());
  if (o !== undefined || standardOutput().isTTY || format === "table" || format === "markdown") return {};
  return { writing: { format, descriptor: 1 } };
}

const formatOf = ({ output, o }: Flags): OutputFormat =>
  output ??
  (o === undefined ? defaultFormat(standardOutput()) : (FORMAT_BY_EXTENSION[extname(o).toLowerCase()] ?? "ndjson"));

async function writeParquet(table: LazyResultTable, path: string | undefined): Promise<void> {
  const { parquetFormat } = await import("../output/parquet-format.js");
  if (path !== undefined) return await writeOutputFile(path, () => parquetFormat(table));
  const output = binaryOutput();
  for await (const block of parquetFormat(table)) output.write(block);
}

async function print(result: LazyResultTable, flags: Flags): Promise<void> {
  if (flags.writesParquet) return await writeParquet(result, flags.o);
  const table = withLocalTimes(result, formatOf(flags), flags.machineTz);
  if (flags.o === undefined) return await printTable(table, formatOf(flags), standardOutput());
  await writeOutputFile(flags.o, (isTTY) => tableBlocks(table, formatOf(flags), { isTTY }));
}

function statsLine(
  { table, stats, status: { coverage } }: QueryResult,
  notes: readonly Note[],
  elapsedMs: number,
): string {
  const { lines, bytes, unparsed, malformedFields } = table.counters;
  const { threads, groups, spilledBytes, skippedBytes, ruledOutBytes = 0 } = stats;
  const scanned = { lines, bytes, unparsed, malformedFields, skippedBytes: skippedBytes + ruledOutBytes };
  const line = { ...scanned, elapsedMs: Math.round(elapsedMs), threads, groups, spilledBytes, coverage };
  return safeJson(JSON.stringify({ ...line, notes: notesJson(notes) }));
}
