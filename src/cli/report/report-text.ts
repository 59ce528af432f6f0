/** A report as the text of one of its forms, of files or of a cluster. */

import { nameList } from "../../base/name-list.js";
import { safeDocument, safeText } from "../../base/safe-text.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import { hintsOnConditions } from "../../engine/sql/condition-hints.js";
import type { Report } from "../../report/report-texts.js";
import { queryArguments } from "../options/query-arguments.js";
import { timesOf } from "../options/time-options.js";
import { REPORT_FORMS, type ReportForm } from "../output/report-forms.js";
import { reportTerminal } from "../output/report-terminal.js";
import { standardError, standardOutput } from "../output/standard-streams.js";
import { type Collected, collectWithPanels, MAX_BYTES_FOR_EXACT_VISITORS, usualZone } from "./collect-panels.js";
import type { ReportFlags } from "./report-flags.js";
import { reportOfFiles } from "./report-of-files.js";

/** Throws what queries throw. */
export async function reportText(files: readonly string[], flags: ReportFlags, form: ReportForm): Promise<string> {
  const { report, ...ofPage } =
    flags.node === undefined
      ? await reportOfFiles(files, flags, form)
      : await reportOfCluster(files, { ...flags, node: flags.node }, form);
  noteNothingFits(report, flags);
  const terminal = reportTerminal(flags.o === undefined ? standardOutput() : undefined);
  const { tone } = report.verdict;
  if (flags.check && (tone === "bad" || tone === "unknown")) process.exitCode = EXIT[tone];
  const text = REPORT_FORMS[form](report, { terminal, cube: undefined, ...ofPage });
  return form === "csv" && flags.o === undefined && standardOutput().isTTY ? safeDocument(text, false) : text;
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

async function reportOfCluster(
  sources: readonly string[],
  flags: ReportFlags & { readonly node: string },
  form: ReportForm,
): Promise<Collected> {
  const [source, other] = sources;
  if (source === undefined || other !== undefined) {
    throw new CommandError(EXIT.usage, "with --node, name one source, such as 'web:access*'");
  }
  const { clusterSource, zoneOfSource } = await import("./cluster-source.js");
  const { timeZone, ...range } = timesOf(flags, flags.tz === "log" ? await zoneOfSource(source, flags) : undefined);
  const { run, peek, areAccessLogs, fields, bytes } = await clusterSource(source, flags, range);
  const areVisitorsEstimated = bytes > MAX_BYTES_FOR_EXACT_VISITORS;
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
