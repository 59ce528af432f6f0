/** `logmr report`: the report of log files, for a terminal, as a page, or as JSON. */

import { Command, Option } from "commander";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import { checkCondition } from "../../engine/sql/parsing/parse-query.js";
import { isLikeSource } from "../../sources/input-error.js";
import { withCountries } from "../options/countries-option.js";
import { memoryOption } from "../options/memory-option.js";
import { timeOptions } from "../options/time-options.js";
import { wholeNumber } from "../options/whole-number.js";
import { nodeOption } from "../output/listing.js";
import { strictOption } from "../output/note-left-out.js";
import { checkOutputFile, writeOutputFile } from "../output/output-file.js";
import { formOfFile, REPORT_FORMS } from "../output/report-forms.js";
import { standardOutput } from "../output/standard-streams.js";
import type { ReportFlags } from "../report/report-flags.js";
import { reportText } from "../report/report-text.js";

const STDOUT = "-";
const MAX_TOP = 10_000;
const MAX_THREADS = 256;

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
    .addOption(new Option("--check", "exit with code 7 if the verdict is bad, or 8 if it is unknown").conflicts("live"))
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
      if (flags.live) {
        const { followReport } = await import("../report/follow-report.js");
        await followReport(files, { ...flags, quiet: true }, form);
      }
      const text = await reportText(files, flags, form);
      if (flags.o === undefined) standardOutput().write(text);
      else writeOutputFile(flags.o, text);
    });
  for (const option of timeOptions("as in the log; UTC for --since and JSON")) command.addOption(option);
  return withCountries(command);
}

/** The node of this machine, or of the cluster where this user is signed in, if a source is named and no file. */
async function nodeOfFiles([file = "", other]: readonly string[]): Promise<string | undefined> {
  if (other !== undefined || !isLikeSource(file)) return undefined;
  const { nodeOfSource } = await import("../../client/remote/default-node.js");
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
