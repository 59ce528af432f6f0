/** `logmr report`: summarizes logs for a terminal, as a web page, or as data. */

import { Command, Option } from "commander";
import { definedOnly } from "../../base/defined-only.js";
import { safeDocument, safeText } from "../../base/safe-text.js";
import { withDefaultInputs } from "../../client/default-inputs.js";
import { usageError } from "../../client/exit-codes.js";
import { openClient } from "../../client/open-client.js";
import { checkCondition } from "../../engine/front/sql.js";
import { type MaskChoice, withDefaultMask } from "../../job/default-mask.js";
import { nodeOption } from "../options/listing.js";
import { noteLocalFlags } from "../options/local-flags.js";
import { GROUP } from "../options/option-groups.js";
import { inputsOrPipe } from "../options/piped-input.js";
import {
  addInputOptions,
  addNoteOptions,
  addOutputFileOption,
  addResourceOptions,
  addSeekOption,
  clientOptionsOf,
  OPTIONAL_INPUTS_HELP,
} from "../options/query-options.js";
import { outputOf, wholeNumber } from "../options/value-parsers.js";
import { writeOutputFile } from "../output/output-file.js";
import { standardError, standardOutput } from "../output/standard-streams.js";
import { REPORT_FORMATS, type ReportFormat, reportFormatOfFile } from "../report/report-formats.js";
import { type ReportSettings, reportText } from "../report/report-text.js";

interface ReportFlags extends Omit<ReportSettings, "form" | "panels"> {
  readonly output?: ReportFormat;
  readonly panels?: string;
  readonly mask?: MaskChoice;
}

const MAX_TOP = 10_000;
const FORMS = Object.keys(REPORT_FORMATS) as ReportFormat[];

export function reportCommand(): Command {
  const command = new Command("report").argument("[inputs...]", OPTIONAL_INPUTS_HELP).action(runReport);
  addInputOptions(addSeekOption(command))
    .optionsGroup("Report options:")
    .option("--where <condition>", 'include only records that match this SQL condition, such as "status >= 500"')
    .option("--top <count>", "show this many rows in each ranking", wholeNumber(1, MAX_TOP), 10)
    .option("--panels <file>", "add the panels defined in this YAML file")
    .option("--anonymize", "reduce addresses to networks, and omit query strings, user names and raw lines")
    .addOption(
      new Option("--live", "update the report on the terminal, or in the -o file, as the logs grow").conflicts("seek"),
    )
    .addOption(new Option("--check", "exit with code 7 if the verdict is bad, or 8 if it is unknown").conflicts("live"))
    .optionsGroup(GROUP.output)
    .option(
      "--output <format>",
      `format as ${FORMS.join(", ")} (default: inferred from the extension of -o, else terminal)`,
      outputOf(FORMS, { markdown: "md" }),
    );
  return addResourceOptions(addNoteOptions(addOutputFileOption(command)))
    .addOption(nodeOption())
    .optionsGroup(GROUP.cluster)
    .option("--allow-incomplete", "report on the available files if some nodes are missing, and exit with code 4");
}

async function runReport(named: readonly string[], flags: ReportFlags): Promise<void> {
  const { o, live, where } = flags;
  const { inputs, node } = await withDefaultInputs(clientOptionsOf(await inputsOrPipe(named, flags), flags));
  if (where !== undefined) checkCondition(where);
  const form = flags.output ?? (o === undefined ? undefined : reportFormatOfFile(o)) ?? "terminal";
  const format = form === "html" ? withDefaultMask(flags.format, flags.mask) : flags.format;
  const settings = {
    ...flags,
    ...definedOnly({ format }),
    inputs,
    form,
    panels: await readPanels(flags),
    quiet: flags.quiet || live,
  };
  const client = await openClient({ ...clientOptionsOf(inputs, settings), node, accessLogsOnly: true });
  // The observer of a live report is quiet.
  if (live && client.node !== undefined) noteLocalFlags(flags);
  if (live) await (await import("../report/follow-report.js")).followReport(client, settings);
  const text = await reportText(client, settings);
  // The other formats escape control characters wherever they are written.
  const textFor = (isTerminal = false): string => (isTerminal && form === "csv" ? safeDocument(text, false) : text);
  if (o === undefined) standardOutput().write(textFor(standardOutput().isTTY));
  else await writeOutputFile(o, (isDevice) => [textFor(isDevice)]);
  if (o !== undefined && !flags.quiet && standardError().isTTY === true)
    standardError().write(`Wrote the report to ${safeText(o)}.\n`);
}

async function readPanels({ panels, anonymize }: ReportFlags): Promise<ReportSettings["panels"]> {
  if (panels === undefined) return undefined;
  if (anonymize) throw usageError("--anonymize cannot be used with --panels, because panels may show any field");
  return (await import("../report/panels-file.js")).readPanelsFile(panels);
}
