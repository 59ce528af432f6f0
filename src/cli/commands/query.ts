/** `logmr query`: one question over files of this machine, in this process, or over a cluster with `--node`. */

import { existsSync } from "node:fs";
import { Command, InvalidArgumentError } from "commander";
import { safeText } from "../../base/safe-text.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import type { EmbeddedOptions } from "../../client/local/embedded.js";
import type { JobPriority } from "../../job/request.js";
import type { ResultTable, ScanCounters } from "../../job/result.js";
import { availableCpus } from "../../runtime/cgroup-limits.js";
import { monotonicMs } from "../../runtime/clock.js";
import { isLikeSource } from "../../sources/input-error.js";
import { durabilityOption, expectHoldersOption, priorityOption } from "../cluster/job-options.js";
import { withCountries } from "../options/countries-option.js";
import { parseDuration } from "../options/durations.js";
import { memoryOption } from "../options/memory-option.js";
import { maxResultOption, refuseLargeAnswer } from "../options/result-cap.js";
import { noteEmptyRange, type TimeFlags, timeOptions, timesOf } from "../options/time-options.js";
import { wholeNumber } from "../options/whole-number.js";
import { nodeOption } from "../output/listing.js";
import { noteEmpty } from "../output/note-empty.js";
import { noteIncomplete } from "../output/note-incomplete.js";
import { noteLeftOut, noteLeftOutOfCluster, strictOption } from "../output/note-left-out.js";
import { defaultFormat, isOutputFormat, OUTPUT_FORMATS, type OutputFormat, printTable } from "../output/print-table.js";
import { ProgressBar } from "../output/progress-bar.js";
import { endWithOutput, standardError, standardOutput } from "../output/standard-streams.js";
import { questionFirst } from "../output/written-order.js";
import { shellWord } from "../shell-word.js";

interface QueryFlags extends TimeFlags {
  readonly node?: string;
  readonly format?: string;
  readonly output?: OutputFormat;
  readonly threads?: number;
  readonly memory?: number;
  readonly id?: string;
  readonly deadline?: number;
  readonly durability?: number;
  readonly expectHolders?: number;
  readonly wait?: number;
  readonly priority?: JobPriority;
  readonly maxResult?: number;
  readonly allowIncomplete: boolean;
  readonly explain: boolean;
  readonly quiet: boolean;
  readonly strict: boolean;
  readonly stats: boolean;
}

/** What `--stats` shows. */
interface RunStats {
  readonly counters: ScanCounters;
  readonly threads: number;
  readonly groups: number;
  readonly spilledBytes: number;
  readonly coverage: number;
}

const MAX_THREADS = 256;

/** What only a cluster has a use for. */
const CLUSTER_FLAGS = ["node", "id", "deadline", "durability", "expectHolders", "priority", "wait"] as const;

export function queryCommand(): Command {
  const command = new Command("query")
    .description("answer a question over log files, or over those of a cluster")
    .argument("<sql>", "SELECT …; FROM may be left out, or name files or a cluster's sources")
    .argument("[files...]", 'log files: paths, directories, globs, "-" for standard input')
    .addOption(
      nodeOption(
        "ask a cluster through this node's gRPC address (default: $LOGMR_NODE without files, else this machine's node for a source)",
      ),
    )
    .option(
      "--format <format>",
      "the files' format: a name, a template of nginx or Apache, or re:REGEX (default: detect)",
    )
    .option(
      "--output <format>",
      `${OUTPUT_FORMATS.join(", ")} (default: table on a terminal, else ndjson)`,
      outputFormat,
    )
    .option("--threads <count>", "scanning threads (default: one a processor)", wholeNumber(1, MAX_THREADS))
    .addOption(memoryOption())
    .option("--id <key>", "client key of the job, with --node: the same key is the same job")
    .option(
      "--deadline <time>",
      "how long a job may wait for what is missing, with --node: 30s, 2h (default: 10m)",
      parseDuration,
    )
    .option(
      "--wait <time>",
      "how long to wait for any node that is missing, with --node (default: 60s, for nodes that restart)",
      parseDuration,
    )
    .addOption(durabilityOption())
    .addOption(expectHoldersOption())
    .addOption(priorityOption())
    .addOption(maxResultOption("64MiB with --node, none without"))
    .option("--allow-incomplete", "take an answer that lacks files or ranges of them", false)
    .option("--explain", "show the plan, the files, who holds them and what will be read; run nothing", false)
    .addOption(strictOption())
    .option("--quiet", "no notes and no progress", false)
    .option("--stats", "end stderr with one line of JSON about the run", false)
    .action(runQuery);
  for (const option of timeOptions()) command.addOption(option);
  return withCountries(command);
}

export function outputFormat(text: string): OutputFormat {
  if (isOutputFormat(text)) return text;
  throw new InvalidArgumentError(`It is one of ${OUTPUT_FORMATS.join(", ")}.`);
}

async function runQuery(first: string, others: readonly string[], flags: QueryFlags): Promise<void> {
  const [sql, files] = questionFirst(first, others);
  const startedMs = monotonicMs();
  if (files.length === 0 && existsSync(sql)) {
    const problem = `"${sql}" is a file, and the query comes first: logmr query "SELECT …" ${shellWord(sql)}`;
    throw new CommandError(EXIT.usage, problem);
  }
  const node = files.length > 0 ? undefined : (flags.node ?? (process.env.LOGMR_NODE || (await nodeOfQuery(sql))));
  if (node === undefined) refuseClusterFlags(files, flags);
  const times = await timesOfQuery(sql, files, node, flags);
  noteEmptyRange(times, flags.quiet);
  if (flags.explain) {
    await printTable(await explain(sql, files, node, flags, times), flags.output, standardOutput());
    return;
  }
  const stats =
    node === undefined ? await askFiles(sql, files, flags, times) : await askCluster(sql, node, flags, times);
  if (flags.stats) standardError().write(`${statsLine(stats, monotonicMs() - startedMs)}\n`);
}

/** The node of this machine, if the query asks a source: `FROM 'web:*.log'`, and no file has that name. */
async function nodeOfQuery(sql: string): Promise<string | undefined> {
  const { sourcesOfQuery } = await import("../../engine/sql/compile-query.js");
  const [named = null] = sourcesOfQuery(sql);
  if (named === null || !isLikeSource(named)) return undefined;
  const { nodeOfSource } = await import("../../client/remote/default-node.js");
  return nodeOfSource(named);
}

type Times = ReturnType<typeof timesOf>;

async function timesOfQuery(
  sql: string,
  files: readonly string[],
  node: string | undefined,
  flags: QueryFlags,
): Promise<Times> {
  if (flags.tz !== "log" || files.includes("-")) return timesOf(flags);
  const { zoneOfLog } = await import("../options/log-zone.js");
  const { sourcesOfQuery } = await import("../../engine/sql/compile-query.js");
  const [from = null] = sourcesOfQuery(sql);
  const format = flags.format === undefined ? {} : { format: flags.format };
  if (node === undefined) {
    const { runEmbedded } = await import("../../client/local/embedded.js");
    return timesOf(
      flags,
      await zoneOfLog((question) => runEmbedded({ sql: question, files, ...format }), from, flags.quiet),
    );
  }
  const { runOnCluster } = await import("../cluster/cluster-client.js");
  const { allowIncomplete } = flags;
  const ask = (question: string) => runOnCluster({ node, sql: question, allowIncomplete, quiet: true, ...format });
  return timesOf(flags, await zoneOfLog(ask, from, flags.quiet));
}

/** Throws a {@link CommandError} for a flag that a query over files of this machine would ignore. */
function refuseClusterFlags(files: readonly string[], flags: QueryFlags): void {
  const given = CLUSTER_FLAGS.find((name) => flags[name] !== undefined);
  if (given === undefined) return;
  const flag = `--${given.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
  const wayOut =
    files.length > 0
      ? "and FILEs are of this machine: leave one of them out"
      : "which this query does not ask: name a node of it with --node";
  throw new CommandError(EXIT.usage, `${flag} is for a cluster, ${wayOut}`);
}

async function explain(
  sql: string,
  files: readonly string[],
  node: string | undefined,
  flags: QueryFlags,
  times: Times,
): Promise<ResultTable> {
  const question = { sql, ...times, ...(flags.format === undefined ? {} : { format: flags.format }) };
  if (node !== undefined) {
    const { explainOnCluster } = await import("../cluster/explain-on-cluster.js");
    return explainOnCluster(node, question);
  }
  const { explainEmbedded } = await import("../../client/local/explain.js");
  return explainEmbedded({ ...question, files, threads: flags.threads ?? availableCpus() });
}

async function askFiles(sql: string, files: readonly string[], flags: QueryFlags, times: Times): Promise<RunStats> {
  const { askEmbedded } = await import("../../client/local/embedded.js");
  const { inputPatterns } = await import("../../planner/local/query-inputs.js");
  const progress = new ProgressBar(standardError(), flags.quiet);
  const options = {
    sql,
    files,
    allowIncomplete: flags.allowIncomplete,
    threads: flags.threads ?? availableCpus(),
    ...times,
    ...(flags.format === undefined ? {} : { format: flags.format }),
    ...(flags.memory === undefined ? {} : { memoryBytes: flags.memory }),
    ...writingOf(flags),
    onProgress: (doneBytes: number, totalBytes: number | undefined) => progress.update(doneBytes, totalBytes),
  };
  try {
    return await askEmbedded(options, async ({ table, status, stats, leftOut, notes, isWritten }) => {
      refuseLargeAnswer(table, flags.maxResult);
      progress.clear();
      if (!flags.quiet) for (const note of notes) standardError().write(`logmr: ${safeText(note)}\n`);
      noteIncomplete(status);
      if (!isWritten) await printTable(table, flags.output, standardOutput());
      if (!isWritten) await noteEmpty(sql, table, flags.quiet);
      noteLeftOut(leftOut, { files: inputPatterns(options), format: flags.format }, flags);
      return { counters: table.counters, ...stats };
    });
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "output-failed") endWithOutput(error.message);
    throw error;
  } finally {
    progress.clear();
  }
}

/** Rows for programs are written as they are read. A person sees the whole table aligned, and a cap is on the whole answer. */
function writingOf({ output, maxResult }: QueryFlags): Pick<EmbeddedOptions, "writing"> {
  const format = output ?? defaultFormat(standardOutput());
  if (maxResult !== undefined || standardOutput().isTTY || (format !== "csv" && format !== "ndjson")) return {};
  return { writing: { format, descriptor: 1 } };
}

async function askCluster(sql: string, node: string, flags: QueryFlags, times: Times): Promise<RunStats> {
  const { runOnCluster } = await import("../cluster/cluster-client.js");
  const { table, status, threads } = await runOnCluster({
    node,
    sql,
    allowIncomplete: flags.allowIncomplete,
    quiet: flags.quiet,
    countsThreads: flags.stats,
    ...times,
    ...(flags.format === undefined ? {} : { format: flags.format }),
    ...(flags.id === undefined ? {} : { id: flags.id }),
    ...(flags.deadline === undefined ? {} : { deadlineMs: flags.deadline }),
    ...(flags.durability === undefined ? {} : { durability: flags.durability }),
    ...(flags.expectHolders === undefined ? {} : { expectHolders: flags.expectHolders }),
    ...(flags.wait === undefined ? {} : { waitMs: flags.wait }),
    ...(flags.priority === undefined ? {} : { priority: flags.priority }),
    ...(flags.maxResult === undefined ? {} : { maxResultBytes: flags.maxResult }),
  });
  noteIncomplete(status);
  await printTable(table, flags.output, standardOutput());
  await noteEmpty(sql, table, flags.quiet);
  await noteLeftOutOfCluster(table.counters, status, node, flags);
  const { coverage } = status;
  return { counters: table.counters, threads, groups: table.rows.length, spilledBytes: 0, coverage };
}

function statsLine({ counters, threads, groups, spilledBytes, coverage }: RunStats, elapsedMs: number): string {
  const { lines, bytes, unparsed, malformedFields } = counters;
  return JSON.stringify({
    lines,
    bytes,
    unparsed,
    malformedFields,
    elapsedMs: Math.round(elapsedMs),
    threads,
    groups,
    spilledBytes,
    coverage,
  });
}
