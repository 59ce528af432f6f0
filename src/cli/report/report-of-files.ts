/** The report of files of this machine. */

import { nameList } from "../../base/name-list.js";
import { safeText } from "../../base/safe-text.js";
import { runEmbedded } from "../../client/local/embedded.js";
import type { LeftOut } from "../../client/local/left-out.js";
import { withSpooledInput } from "../../client/local/spooled-input.js";
import { shortName } from "../../engine/formats/formats.js";
import type { QueryRunner, ReportOptions } from "../../report/access-report.js";
import { availableCpus } from "../../runtime/cgroup-limits.js";
import { type InputFile, inspectInputs } from "../../sources/local/inputs.js";
import { sampleOf } from "../../sources/local/sampled-inputs.js";
import { LARGE_LIVE_BYTES, withWholeLines } from "../../sources/local/whole-lines.js";
import { STDIN } from "../../sources/stdin-reader.js";
import { type Peek, zoneOfLog } from "../options/log-zone.js";
import { queryArguments } from "../options/query-arguments.js";
import { timesOf } from "../options/time-options.js";
import { noteLeftOut } from "../output/note-left-out.js";
import { checkNotRead } from "../output/output-file.js";
import { ProgressBar } from "../output/progress-bar.js";
import type { ReportForm } from "../output/report-forms.js";
import { standardError } from "../output/standard-streams.js";
import { reportedLogs } from "./access-logs.js";
import { type Collected, collectWithPanels, MAX_BYTES_FOR_EXACT_VISITORS, usualZone } from "./collect-panels.js";
import type { ReportFlags } from "./report-flags.js";

/** `-` is standard input. Throws what queries over files throw. */
export async function reportOfFiles(
  files: readonly string[],
  flags: ReportFlags,
  form: ReportForm,
): Promise<Collected> {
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
  const threads = flags.threads ?? availableCpus();
  const found = await inspectInputs(read, { format: flags.format, threads });
  const inputs = flags.live ? withWholeLines(found, Date.now()) : found;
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
    areExamplesBare: flags.live && logBytes >= LARGE_LIVE_BYTES,
    areVisitorsEstimated: logBytes > MAX_BYTES_FOR_EXACT_VISITORS,
  };
  // A query would read the other logs of a folder too.
  const named = others.every(({ path }) => read.includes(path)) ? files : logs.map(({ path }) => nameOfFile(path));
  const command = queryArguments(named, { ...flags, ...range, format });
  // What a sample foresees changes as the log grows, and with it the plan for which groups are kept.
  const sampled = areAccessLogs && !flags.live ? sampleOf(logs, flags.format) : undefined;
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
        kept: flags.kept,
        threads: flags.threads ?? availableCpus(),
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
