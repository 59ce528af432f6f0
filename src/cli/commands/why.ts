/** `logmr why`: shows when the matching records began to rise, and what sets them apart. */

import { type Command, Option } from "commander";
import { safeDocument } from "../../base/safe-text.js";
import { shellWord } from "../../base/shell-word.js";
import { type WhyLogsRequest, whyJson, whyLogs, windowOf } from "../../client/why-logs.js";
import { nodeOption } from "../options/listing.js";
import { GROUP } from "../options/option-groups.js";
import {
  addInputOptions,
  addQuietOptions,
  addResourceOptions,
  clientOptionsOf,
  OPTIONAL_INPUTS_HELP,
  searchTimesOf,
} from "../options/query-options.js";
import { listOption } from "../options/repeatable-option.js";
import { noSeekOption, seekOption } from "../options/seek-options.js";
import { oneOf, outputOf } from "../options/value-parsers.js";
import { withLogZone } from "../options/with-log-zone.js";
import { reportTerminal } from "../output/report-terminal.js";
import { noteWarnings } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";
import {
  ignoreCaseOption,
  inputWords,
  SearchCommand,
  type SearchFlags,
  searchOf,
  searchTextOption,
  splitOptionalText,
} from "../search/search-arguments.js";
import { whyText } from "../search/why-text.js";

interface Flags extends Omit<SearchFlags, "output"> {
  readonly slow?: boolean;
  readonly duration?: string;
  readonly from?: string;
  readonly to?: string;
  readonly baseline?: WhyLogsRequest["baseline"];
  readonly baselineInput?: readonly string[];
  readonly output?: "text" | "json";
}

export function whyCommand(): Command {
  const command = new SearchCommand("why")
    .argument("[text]", "explain the records that match this search (default: errors)")
    .argument("[inputs...]", OPTIONAL_INPUTS_HELP)
    .action(runWhy)
    .optionsGroup("Search options:")
    .addOption(searchTextOption())
    .addOption(ignoreCaseOption())
    .option("--slow", "explain slow requests, above the duration at which their rise is clearest")
    .option("--duration <field>", "read durations from this field; implies --slow (default: detect)")
    .option("--from <time>", "compare the matches from this time on, instead of finding the onset")
    .option("--to <time>", "compare only the matches before this time; needs --from")
    .option(
      "--baseline <period>",
      "choose the records to compare with: same-time or before (default: chosen for each value)",
      oneOf(["same-time", "before"]),
    )
    .addOption(
      listOption(
        "--baseline-input <input>",
        "treat the errors in these healthy logs as normal, and all others as an incident; repeatable",
      ),
    )
    .addOption(seekOption())
    .addOption(noSeekOption());
  const output = new Option("--output <format>", "print text or json (default: text)").argParser(
    outputOf(["text", "json"]),
  );
  addQuietOptions(addInputOptions(command).optionsGroup(GROUP.output).addOption(output));
  return addResourceOptions(command).addOption(nodeOption());
}

async function runWhy(first: string | undefined, others: readonly string[], given: Flags): Promise<void> {
  const { texts, inputs } = await splitOptionalText(first === undefined ? [] : [first, ...others], given);
  const flags = await withLogZone(inputs, given);
  const request: WhyLogsRequest = {
    ...searchTimesOf(flags),
    slow: flags.duration ?? flags.slow,
    window: windowOf(flags),
    baseline: flags.baseline,
    baselineLogs: flags.baselineInput && clientOptionsOf(flags.baselineInput, flags, 0),
    seeks: flags.seek,
    searchesEarlier: true,
    search: texts.length === 0 ? undefined : searchOf(texts, flags),
  };
  const analyzed = await whyLogs(clientOptionsOf(inputs, flags, 0), request);
  const stream = standardOutput();
  if (flags.output === "json") {
    const json = JSON.stringify(whyJson(analyzed), null, 2);
    stream.write(`${stream.isTTY === true ? safeDocument(json, true) : json}\n`);
  } else {
    const { timeZone } = request;
    const slow = flags.duration === undefined ? (flags.slow ? ["--slow"] : []) : ["--duration", flags.duration];
    const matchWords = [...texts.flatMap((text) => ["-e", text]), ...slow].map(shellWord);
    const undated = (["from", "since", "until"] as const).find((name) => /^\d\d?:/.test(flags[name] ?? ""));
    const words = { matchWords, inputWords: inputWords(inputs, flags), undatedFlag: undated && `--${undated}` };
    const terminal = { ...reportTerminal(stream), isTTY: stream.isTTY, height: stream.rows || undefined };
    stream.write(whyText(analyzed.value, { ...terminal, timeZone, ...words }));
  }
  noteWarnings(analyzed, flags, "brief");
}
