/** `logmr report`: the report of log files, for a terminal, as a page, or as JSON. */

import { availableParallelism } from "node:os";
import { Command, Option } from "commander";
import { nameList } from "../../base/name-list.js";
import { safeText } from "../../base/safe-text.js";
import { shortName } from "../../engine/formats/formats.js";
import { hintsOnConditions } from "../../engine/sql/condition-hints.js";
import { checkCondition } from "../../engine/sql/parsing/parse-query.js";
import { runEmbedded } from "../../node/embedded/embedded.js";
import { type InputFile, inspectInputs, stateOfInputs } from "../../node/embedded/inputs.js";
import type { LeftOut } from "../../node/embedded/left-out.js";
import { sampleOf } from "../../node/embedded/sampled-inputs.js";
import { isLikeSource } from "../../node/input-error.js";
import type { QueryRunner, ReportOptions } from "../../report/access-report.js";
import { collectPage } from "../../report/collect-page.js";
import { collectReport } from "../../report/collect-report.js";
import type { Cube } from "../../report/cube/cube.js";
import type { LogSample } from "../../report/foresight.js";
import { collectLogPage } from "../../report/logs/collect-log-page.js";
import { collectLogReport } from "../../report/logs/collect-log-report.js";
import type { LogCells } from "../../report/logs/log-cells.js";
import type { Report } from "../../report/report-texts.js";
import { reportedLogs } from "../access-logs.js";
import { CommandError, EXIT } from "../exit-codes.js";
import { withCountries } from "../options/countries-option.js";
import { offsetOfLog, type Peek, zoneOfLog } from "../options/log-zone.js";
import { memoryOption } from "../options/memory-option.js";
import type { AskedPanel } from "../options/panels-file.js";
import { queryArguments } from "../options/query-arguments.js";
import { type TimeFlags, timeOptions, timesOf } from "../options/time-options.js";
import { wholeNumber } from "../options/whole-number.js";
import { nodeOption } from "../output/listing.js";
import { noteLeftOut, strictOption } from "../output/note-left-out.js";
import { checkNotRead, checkOutputFile, writeOutputFile } from "../output/output-file.js";
import { ProgressBar } from "../output/progress-bar.js";
import { formOfFile, REPORT_FORMS, type ReportForm } from "../output/report-forms.js";
import { reportTerminal } from "../output/report-terminal.js";
import { standardError, standardOutput } from "../output/standard-streams.js";
import { withSpooledInput } from "../spooled-input.js";

interface ReportFlags extends TimeFlags {
  readonly node?: string;
  readonly countries?: string;
  readonly allowIncomplete: boolean;
  readonly output?: ReportForm;
  readonly o?: string;
  readonly top: number;
  readonly where?: string;
  readonly anonymize: boolean;
  readonly live: boolean;
  readonly panels?: string;
  /** What `panels` has. */
  readonly askedPanels?: readonly AskedPanel[];
  readonly format?: string;
  readonly threads?: number;
  readonly memory?: number;
  readonly quiet: boolean;
  readonly strict: boolean;
}

const STDIN = "-";
const STDOUT = "-";
const MAX_TOP = 10_000;
const MAX_THREADS = 256;
/** Beyond it, to know each visitor takes more memory than an estimate is worth. */
const MOST_BYTES_FOR_EXACT_VISITORS = 1024 ** 3;

export function reportCommand(): Command {
  const command = new Command("report")
    .description(
      "show what logs say: is everything all right, what changed; requests and visitors, or errors and messages",
    )
    .argument("[files...]", "files, globs, directories, - for standard input, or a cluster's source: 'web:access*'")
    .addOption(nodeOption("ask the cluster of this node for a source (default: $LOGMR_NODE, else this machine's node)"))
    .addOption(
      new Option("--output <form>", "what to write (default: what the name of -o ends in, else terminal)").choices(
        Object.keys(REPORT_FORMS),
      ),
    )
    .option("-o <file>", "write to a file instead of standard output; it appears whole or not at all")
    .option("--where <condition>", 'only requests for which this is true, in SQL: "status >= 500"')
    .option("--anonymize", "name no person: networks for addresses, no query strings, user names or lines", false)
    .option("--live", "make it again whenever the logs grow, on the terminal or in the file of -o", false)
    .option("--panels <file>", "YAML file with panels of your own: title, sql, chart")
    .option("--top <count>", "rows of the rankings", wholeNumber(1, MAX_TOP), 10)
    .option("--format <name>", "the files' format (default: detect)")
    .option("--threads <count>", "scanning threads (default: one a processor)", wholeNumber(1, MAX_THREADS))
    .addOption(memoryOption())
    .option("--allow-incomplete", "take a report that lacks files, with --node", false)
    .addOption(strictOption())
    .option("--quiet", "no notes and no progress", false)
    .action(async (files: readonly string[], given: ReportFlags) => {
      if (files.length === 0) throw new CommandError(EXIT.usage, 'No input: name files, directories, globs or "-"');
      const node = given.node ?? (await nodeOfFiles(files));
      const { o, ...others } = node === undefined ? given : { ...given, node };
      const asked: ReportFlags = o === STDOUT || o === undefined ? others : { ...others, o };
      if (asked.o !== undefined) checkOutputFile(asked.o);
      if (asked.where !== undefined) checkCondition(asked.where);
      const flags = { ...asked, ...(await askedPanels(asked)) };
      const form = flags.output ?? (flags.o === undefined ? undefined : formOfFile(flags.o)) ?? "terminal";
      if (flags.live) await followReport(files, { ...flags, quiet: true }, form);
      const text = await textOf(files, flags, form);
      if (flags.o === undefined) standardOutput().write(text);
      else writeOutputFile(flags.o, text);
    });
  for (const option of timeOptions("as in the log; UTC for --since and JSON")) command.addOption(option);
  return withCountries(command);
}

/** The node of this machine, or of the cluster where this user is signed in, if a source is named and no file. */
async function nodeOfFiles([file = "", other]: readonly string[]): Promise<string | undefined> {
  if (other !== undefined || !isLikeSource(file)) return undefined;
  const { nodeOfSource } = await import("../cluster/default-node.js");
  return nodeOfSource(file);
}

async function askedPanels({ panels, anonymize }: ReportFlags): Promise<Pick<ReportFlags, "askedPanels">> {
  if (panels === undefined) return {};
  if (anonymize) {
    throw new CommandError(EXIT.usage, "--anonymize cannot know what your panels show: leave out one of both");
  }
  const { readPanelsFile } = await import("../options/panels-file.js");
  return { askedPanels: readPanelsFile(panels) };
}

async function textOf(files: readonly string[], flags: ReportFlags, form: ReportForm): Promise<string> {
  const { report, ...ofPage } =
    flags.node === undefined
      ? await reportOn(files, flags, form)
      : await reportOnCluster(files, { ...flags, node: flags.node }, form);
  noteNothingFits(report, flags);
  const terminal = reportTerminal(flags.o === undefined ? standardOutput() : undefined);
  return REPORT_FORMS[form](report, { terminal, cube: undefined, ...ofPage });
}

/** `--since 24h` counts from now, and many a log has ended before. */
function noteNothingFits({ summary }: Report, flags: ReportFlags): void {
  const found = "requests" in summary ? summary.requests : summary.records;
  const filters = (["since", "until", "where"] as const).filter((name) => flags[name] !== undefined);
  if (found > 0 || summary.lines === 0 || filters.length === 0 || flags.quiet) return;
  const names = nameList(filters.map((name) => `--${name}`));
  standardError().write(
    `logmr: no line fits ${names}; without ${filters.length === 1 ? "it" : "them"}, the report is of the whole log\n`,
  );
  const hints = flags.where === undefined ? [] : hintsOnConditions(`SELECT 1 WHERE (${flags.where}\n)`);
  for (const hint of hints) standardError().write(`logmr: ${safeText(hint)}\n`);
}

/** How often a cluster is asked again. */
const CLUSTER_MS = 5000;

async function followReport(files: readonly string[], flags: ReportFlags, form: ReportForm): Promise<never> {
  const { o, node } = flags;
  const screen = standardOutput();
  if (files.includes(STDIN)) throw new CommandError(EXIT.usage, "--live reads files again and again: name them, not -");
  if (o === undefined && (screen.isTTY !== true || form !== "terminal")) {
    throw new CommandError(EXIT.usage, "--live draws on a terminal; name a file with -o, which it writes anew");
  }
  const { drawScreen, followLogs } = await import("../output/live-report.js");
  const look = node === undefined ? () => stateOfInputs(files) : async () => `${Math.floor(Date.now() / CLUSTER_MS)}`;
  return await followLogs(look, async () => {
    const text = await textOf(files, flags, form);
    if (o === undefined) drawScreen(screen, text);
    else writeOutputFile(o, text);
  });
}

interface Collected {
  readonly report: Report;
  /** For a page alone. */
  readonly cube?: Cube | undefined;
  readonly cells?: LogCells | undefined;
}

interface Wanted {
  readonly areAccessLogs: boolean;
  readonly form: ReportForm;
  readonly command: Pick<Cube, "arguments" | "range" | "from">;
  readonly flags: ReportFlags;
  readonly sample?: LogSample | undefined;
}

async function collectWithPanels(
  run: QueryRunner,
  options: ReportOptions,
  { areAccessLogs, form, command, flags, sample }: Wanted,
): Promise<Collected> {
  const collected: Collected = !areAccessLogs
    ? form === "html"
      ? await collectLogPage(run, options)
      : { report: await collectLogReport(run, options) }
    : form === "html"
      ? await collectPage(run, options, command, sample)
      : { report: await collectReport(run, options, sample) };
  if (flags.askedPanels === undefined) return collected;
  const { answerPanels } = await import("../options/panels-file.js");
  return { ...collected, report: { ...collected.report, ownPanels: await answerPanels(run, flags.askedPanels) } };
}

async function reportOnCluster(
  sources: readonly string[],
  flags: ReportFlags & { readonly node: string },
  form: ReportForm,
): Promise<Collected> {
  const [source, other] = sources;
  if (source === undefined || other !== undefined) {
    throw new CommandError(EXIT.usage, "with --node, name one source, such as 'web:access*'");
  }
  const { clusterSource, zoneOfSource } = await import("../cluster/cluster-report.js");
  const { timeZone, ...range } = timesOf(flags, flags.tz === "log" ? await zoneOfSource(source, flags) : undefined);
  const { run, peek, areAccessLogs, fields, bytes } = await clusterSource(source, flags, range);
  const areVisitorsEstimated = bytes > MOST_BYTES_FOR_EXACT_VISITORS;
  const options = {
    files: [source],
    fields,
    top: flags.top,
    where: flags.where,
    isAnonymous: flags.anonymize,
    timeZone: timeZone ?? (await usualZone(peek, form, fields)),
    areVisitorsEstimated,
  };
  const command = { ...queryArguments([], { ...flags, ...range }), from: source };
  return await collectWithPanels(run, options, { areAccessLogs, form, command, flags });
}

async function reportOn(files: readonly string[], flags: ReportFlags, form: ReportForm): Promise<Collected> {
  if (!files.includes(STDIN)) return await collect(files, files, flags, form);
  return await withSpooledInput(async (spooled) => {
    const read = files.map((file) => (file === STDIN ? spooled : file));
    return await collect(files, read, flags, form);
  });
}

async function collect(
  shown: readonly string[],
  read: readonly string[],
  flags: ReportFlags,
  form: ReportForm,
): Promise<Collected> {
  const nameOfFile = (path: string): string => shown[read.indexOf(path)] ?? path;
  const threads = flags.threads ?? availableParallelism();
  const inputs = await inspectInputs(read, { format: flags.format, threads });
  if (flags.o !== undefined) {
    checkNotRead(
      flags.o,
      inputs.map(({ path }) => path),
    );
  }
  const { areAccessLogs, logs, others, fields, format } = reportedLogs(inputs, flags.format);
  if (others.length > 0 && !flags.quiet) {
    const names = others.map(({ path, format }) => `${nameOfFile(path)} (${shortName(format)})`);
    const noun = others.length === 1 ? "file that is no access log" : "files that are no access logs";
    standardError().write(`logmr: the report leaves out ${others.length} ${noun}: ${safeText(nameList(names))}\n`);
  }
  const otherPaths = new Set(others.map(({ path }) => path));
  const files = shown.filter((_, index) => !otherPaths.has(read[index] ?? ""));
  const onLeftOut = (leftOut: LeftOut): void => {
    const path = leftOut.first?.path ?? "";
    const first = leftOut.first && { ...leftOut.first, path: nameOfFile(path) };
    noteLeftOut({ ...leftOut, first }, { files, format: flags.format }, flags);
  };
  const logBytes = logs.reduce((sum, { size }) => sum + (size ?? 0), 0);
  const peek = firstLogPeek(read, logs, flags);
  const { timeZone, ...range } = timesOf(
    flags,
    flags.tz === "log" ? await zoneOfLog(peek, null, flags.quiet) : undefined,
  );
  const run = embeddedRunner(read, logs, { ...flags, ...range }, onLeftOut);
  const options: ReportOptions = {
    files,
    nameOfFile,
    fields,
    top: flags.top,
    where: flags.where,
    isAnonymous: flags.anonymize,
    timeZone: timeZone ?? (await usualZone(peek, form, fields)),
    areVisitorsEstimated: logBytes > MOST_BYTES_FOR_EXACT_VISITORS,
  };
  // A query would read the other logs of a folder too.
  const named = others.every(({ path }) => read.includes(path)) ? files : logs.map(({ path }) => nameOfFile(path));
  const command = queryArguments(named, { ...flags, ...range, format });
  const sampled = areAccessLogs ? sampleOf(logs, flags.format) : undefined;
  const quietly = { ...flags, ...range, quiet: true, threads: 1 };
  const sample = sampled && {
    run: embeddedRunner(read, sampled.inputs, quietly, () => undefined),
    share: sampled.share,
  };
  return await collectWithPanels(run, options, { areAccessLogs, form, command, flags, sample });
}

/** Answers all queries of a call by one scan of the files. What there is to note is noted at the first. */
function embeddedRunner(
  files: readonly string[],
  inputs: readonly InputFile[],
  flags: ReportFlags & { readonly sinceMs?: number; readonly untilMs?: number },
  onLeftOut: (leftOut: LeftOut) => void,
): QueryRunner {
  let isFirst = true;
  return async ([sql = "", ...also], isTimeless = false) => {
    const { sinceMs, untilMs } = isTimeless ? {} : flags;
    const progress = new ProgressBar(standardError(), flags.quiet);
    try {
      const answer = await runEmbedded({
        sql,
        also,
        files,
        inputs,
        threads: flags.threads ?? availableParallelism(),
        ...(sinceMs === undefined ? {} : { sinceMs }),
        ...(untilMs === undefined ? {} : { untilMs }),
        ...(flags.memory === undefined ? {} : { memoryBytes: flags.memory }),
        ...(flags.format === undefined ? {} : { format: flags.format }),
        onProgress: (doneBytes, totalBytes = 0) => progress.update(doneBytes, totalBytes),
      });
      progress.clear();
      if (isFirst && !flags.quiet) {
        for (const note of answer.notes) standardError().write(`logmr: ${safeText(note)}\n`);
      }
      if (isFirst && answer.leftOut !== undefined) onLeftOut(answer.leftOut);
      isFirst = false;
      return [{ table: answer.table, groups: answer.stats.groups }, ...answer.also];
    } finally {
      progress.clear();
    }
  };
}

/** Asks the first log that is not empty. */
function firstLogPeek(files: readonly string[], logs: readonly InputFile[], { format }: ReportFlags): Peek {
  const first = logs.find(({ sample }) => sample.length > 0);
  const inputs = first === undefined ? logs : [first];
  return (sql) => runEmbedded({ sql, files, inputs, threads: 1, ...(format === undefined ? {} : { format }) });
}

/** The zone without `--tz`: people get the days of the log's own clock, programs that read JSON those of UTC. */
async function usualZone(peek: Peek, form: ReportForm, fields: ReadonlySet<string>): Promise<string | undefined> {
  return form === "json" || !fields.has("time") ? undefined : await offsetOfLog(peek);
}
