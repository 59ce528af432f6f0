/** `logmr patterns`: prints the message templates of local files or a cluster's sources, new ones first. */

import { type Command, Option } from "commander";
import type { PatternResult } from "../../analysis/patterns/find-patterns.js";
import { seekNotes } from "../../client/explain-result.js";
import { logPatterns } from "../../client/log-patterns.js";
import { MAX_LIMIT } from "../../client/search/search-request.js";
import { parseSearch } from "../../engine/front/search.js";
import { noteTexts } from "../../job/note.js";
import { formatCount } from "../../report/figures.js";
import { jsonLine, type ListingFormat, listingOutputOption, nodeOption } from "../options/listing.js";
import { GROUP } from "../options/option-groups.js";
import { inputsOrPipe } from "../options/piped-input.js";
import {
  addInputOptions,
  addQuietOptions,
  addResourceOptions,
  clientOptionsOf,
  maxResultOption,
  OPTIONAL_INPUTS_HELP,
  searchTimesOf,
} from "../options/query-options.js";
import { noSeekOption, seekOption } from "../options/seek-options.js";
import { wholeNumber } from "../options/value-parsers.js";
import { withLogZone } from "../options/with-log-zone.js";
import { wrappedFor } from "../output/print-message.js";
import { noteWarnings, printNotes } from "../output/result-notes.js";
import { standardError, standardOutput } from "../output/standard-streams.js";
import { terminalRows } from "../output/terminal-columns.js";
import { patternRows, patternSummary } from "../search/pattern-table.js";
import { printerFor } from "../search/record-printer.js";
import {
  ignoreCaseOption,
  NEGATED_TERM,
  SearchCommand,
  type SearchFlags,
  searchOf,
  searchTextOption,
  splitOptionalText,
} from "../search/search-arguments.js";

interface Flags extends Omit<SearchFlags, "output"> {
  readonly output?: ListingFormat;
  readonly all?: boolean;
}

/** The rows of a terminal that the summary and the prompt take. */
const RESERVED_ROWS = 4;

export function patternsCommand(): Command {
  const command = new SearchCommand("patterns")
    .argument("[text]", "read only the records that match this search")
    .argument("[inputs...]", OPTIONAL_INPUTS_HELP)
    .action(runPatterns)
    .optionsGroup("Pattern options:")
    .addOption(searchTextOption())
    .addOption(ignoreCaseOption())
    .option(
      "-n, --lines <count>",
      "print only the first patterns (default: a screenful on a terminal, else all)",
      wholeNumber(0, MAX_LIMIT),
    )
    .addOption(new Option("--all", "print all patterns").conflicts("lines"))
    .addOption(seekOption())
    .addOption(noSeekOption());
  addQuietOptions(addInputOptions(command).addOption(listingOutputOption()), "notes, progress and the summary");
  return addResourceOptions(command).addOption(nodeOption()).addOption(maxResultOption().helpGroup(GROUP.cluster));
}

/** A path is an input even if it does not exist, so that a mistyped name is an error. A /regex/ is not a path. */
const isPath = (word: string): boolean =>
  !NEGATED_TERM.test(word) && !/[\s:"]|^\/[^/]+\/$/.test(word) && /\/|\.(?:log|jsonl?|txt|csv|gz|zst)\b/.test(word);

async function textAndInputs(args: readonly string[], flags: Flags): ReturnType<typeof splitOptionalText> {
  if (isPath(args[0] ?? "")) return { texts: flags.e ?? [], inputs: await inputsOrPipe(args, flags) };
  // With nothing else to read, a word alone is more likely a mistyped directory.
  return await splitOptionalText(args, flags, /^[^\s:"]+$/);
}

async function runPatterns(first: string | undefined, others: readonly string[], flags: Flags): Promise<void> {
  const { texts, inputs } = await textAndInputs(first === undefined ? [] : [first, ...others], flags);
  const times = searchTimesOf(await withLogZone(inputs, flags));
  const search = texts.length === 0 ? undefined : searchOf(texts, flags);
  const { output = standardOutput().isTTY === true ? "table" : "json" } = flags;
  // Programs select rows by their template, so JSON lists every template of an exception.
  const request = { ...times, search, seeks: flags.seek, mergesExceptions: output !== "json" };
  const result = await logPatterns(clientOptionsOf(inputs, flags, 0), request);
  if (output === "json") standardOutput().write(jsonLine(result.value.patterns.slice(0, flags.lines), 2));
  else printTable(result.value, flags, times.timeZone);
  noteWarnings(result.value.includesUnparsed ? { ...result, leftOut: undefined } : result, flags);
  if (flags.seek === true) printNotes(noteTexts(seekNotes(result.skippedBytes)), flags);
}

function printTable(result: PatternResult, { lines, all, quiet }: Flags, timeZone: string | undefined): void {
  const printer = printerFor({}, parseSearch(""), { timeZone });
  const [header = "", ...rows] = patternRows(result, printer);
  const fitsScreen = standardOutput().isTTY === true && all !== true && lines === undefined;
  let space = fitsScreen ? terminalRows(standardOutput()) - RESERVED_ROWS - 2 : Number.POSITIVE_INFINITY;
  const shown = rows.slice(0, lines).filter((row, index) => {
    space -= row.split("\n").length - 1;
    return space >= 0 || index === 0;
  });
  if (shown.length > 0) standardOutput().write(header + shown.join(""));
  const more = shown.length < rows.length ? ` ${formatCount(shown.length)} shown; --all prints all.` : "";
  const summary = wrappedFor(standardError(), patternSummary(result, printer) + more);
  if (quiet !== true) standardError().write(`${shown.length > 0 ? "\n" : ""}${summary}\n`);
}
