/** `logmr search`: prints the matching records of local files or a cluster's sources, merged by time. */

import { type Command, Option } from "commander";
import { safeJson, safeLines } from "../../base/safe-text.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import { parseCursor } from "../../client/search/cursor.js";
import type { MatchCount } from "../../client/search/histogram.js";
import { explainSearch, type SearchEvents, type SearchSummary, searchLogs } from "../../client/search/search-logs.js";
import { MAX_CONTEXT, type SearchRequest } from "../../client/search/search-request.js";
import { timesOf } from "../../client/time-range.js";
import { parseSearch } from "../../engine/front/search.js";
import { monotonicMs } from "../../runtime/clock.js";
import { GROUP } from "../options/option-groups.js";
import {
  addResourceOptions,
  clientOptionsOf,
  INPUTS_HELP,
  maxResultOption,
  noIndexOption,
} from "../options/query-options.js";
import { wholeNumber } from "../options/value-parsers.js";
import { nodeOption } from "../output/listing.js";
import { notesJson, noteWarnings } from "../output/result-notes.js";
import { standardError, standardOutput } from "../output/standard-streams.js";
import type { Pager } from "../search/pager.js";
import { printerFor, type RecordPrinter, shortNames } from "../search/record-printer.js";
import { addSearchOptions, SearchCommand, type SearchFlags, splitSearchArguments } from "../search/search-arguments.js";
import { histogramLine, summaryLines } from "../search/search-summary.js";

interface Flags extends SearchFlags {
  readonly all?: boolean;
  readonly cursor?: string;
  readonly afterContext?: number;
  readonly beforeContext?: number;
  readonly context?: number;
  readonly stats?: boolean;
}

const DEFAULT_ROWS = 24;
/** The rows of a terminal that the date, the summary and the prompt take. */
const RESERVED_ROWS = 7;

export function searchCommand(): Command {
  const command = new SearchCommand("search")
    .argument("[text]", 'words, "phrases", /regexes/ and field:value filters, with OR, NOT and parentheses')
    .argument("[inputs...]", `${INPUTS_HELP} (default: all sources)`)
    .action(runSearch);
  const count = wholeNumber(0, MAX_CONTEXT);
  addSearchOptions(command, "a screenful on a terminal, else all")
    .optionsGroup("Search options:")
    .addOption(new Option("--all", "print all matches, in a pager on a terminal").conflicts(["lines", "cursor"]))
    .addOption(noIndexOption())
    .option("--cursor <cursor>", "continue an earlier search with the next page of older matches")
    .option("-A, --after-context <count>", "print this many records of the same file after each match", count)
    .option("-B, --before-context <count>", "print this many records before each match", count)
    .option("-C, --context <count>", "print this many records before and after each match", count)
    .optionsGroup(GROUP.output)
    .option("--explain", "print the SQL of the search, without running it")
    .option("--stats", "print statistics as one line of JSON at the end of stderr");
  return addResourceOptions(command)
    .addOption(nodeOption())
    .addOption(maxResultOption().helpGroup(GROUP.cluster))
    .addOption(new Option("--allow-incomplete", "has no effect, because a search always does").hideHelp());
}

async function runSearch(first: string | undefined, others: readonly string[], flags: Flags): Promise<void> {
  const startedMs = monotonicMs();
  const { text, inputs } = splitSearchArguments(first === undefined ? [] : [first, ...others], flags);
  if (text === undefined) {
    throw new CommandError(EXIT.usage, "no search text; write logmr search TEXT INPUT, or '' to match every record");
  }
  const request = requestOf(text, flags);
  const options = clientOptionsOf(inputs, flags, 0);
  if (flags.explain) {
    standardOutput().write(`${safeLines(await explainSearch(options, request))}\n`);
    return;
  }
  const isPaged = flags.all === true && standardOutput().isTTY === true;
  const pager = isPaged ? (await import("../search/pager.js")).openPager() : undefined;
  const output = new SearchOutput(request, flags, pager);
  // A progress bar would draw over the pager.
  const shown = isPaged ? { ...options, observer: undefined } : options;
  const summary = await searchLogs(shown, request, output).finally(() => pager?.close());
  await output.finish(summary, inputs, monotonicMs() - startedMs);
}

function requestOf(text: string, flags: Flags): SearchRequest {
  const { context = 0, beforeContext: before = context, afterContext: after = context, output, lines } = flags;
  const { isTTY, rows } = standardOutput();
  const rowsPerMatch = before + after === 0 ? 1 : before + after + 2;
  const screenful = Math.max(1, Math.floor(((rows || DEFAULT_ROWS) - RESERVED_ROWS) / rowsPerMatch));
  const limit = lines ?? (isTTY === true && flags.all !== true ? screenful : undefined);
  if (flags.cursor !== undefined && limit === undefined)
    throw new CommandError(EXIT.usage, "--cursor needs -n, the size of a page");
  return {
    ...timesOf({ ...flags, seek: false }),
    ...{ search: parseSearch(text), limit, before, after, seeks: flags.seek },
    cursor: flags.cursor === undefined ? undefined : parseCursor(flags.cursor),
    explainsEmptyRange: flags.quiet !== true,
    isRawOnly: output === "raw" || (output === undefined && isTTY !== true),
  };
}

class SearchOutput implements SearchEvents {
  readonly #request: SearchRequest;
  readonly #flags: Flags;
  readonly #pager: Pager | undefined;
  readonly #hasContext: boolean;
  #printer: RecordPrinter;
  #isFirst = true;
  #counts: readonly MatchCount[] | undefined;
  readonly onCounts: SearchEvents["onCounts"];

  constructor(request: SearchRequest, flags: Flags, pager: Pager | undefined) {
    this.#request = request;
    this.#flags = flags;
    this.#pager = pager;
    this.#hasContext = (request.before ?? 0) + (request.after ?? 0) > 0;
    this.#printer = this.#printerFor([]);
    const keep = (counts: readonly MatchCount[]): void => {
      this.#counts = counts;
    };
    this.onCounts = this.#printer.options.output === "text" && flags.quiet !== true ? keep : undefined;
  }

  onStart(paths: readonly string[]): void {
    this.#printer = this.#printerFor(paths);
  }

  #printerFor(paths: readonly string[]): RecordPrinter {
    const origin = { showsOrigin: paths.length !== 1 && !this.#hasContext, shortName: shortNames(paths) };
    const { search, timeZone, limit } = this.#request;
    const folds = !this.#hasContext && limit !== undefined && this.#flags.lines === undefined;
    return printerFor(this.#flags, search, { ...origin, timeZone, folds, marksMatches: this.#hasContext });
  }

  async onRecords(records: Parameters<SearchEvents["onRecords"]>[0]): Promise<void> {
    const printer = this.#printer;
    const { output } = printer.options;
    const [first] = records;
    if (first === undefined) return;
    let text = "";
    if (output === "text") printer.align(records);
    if (this.#hasContext && output === "text") text = printer.rule([first.node ?? [], first.file].flat().join(" "));
    if (this.#hasContext && output === "raw" && !this.#isFirst) text = "--\n";
    this.#isFirst = false;
    for (const record of records) text += printer.format(record);
    if (this.#pager !== undefined) await this.#pager.write(text);
    else await new Promise<void>((resolve) => standardOutput().write(text, () => resolve()));
  }

  async finish(summary: SearchSummary, inputs: readonly string[], elapsedMs: number): Promise<void> {
    const { quiet, stats } = this.#flags;
    const errors = standardError();
    if (quiet !== true) {
      const isText = this.#printer.options.output === "text";
      const histogram = histogramLine(this.#counts ?? [], this.#request, this.#printer);
      const lines = summaryLines(summary, this.#counts, elapsedMs).map((line) => `${isText ? "" : "logmr: "}${line}\n`);
      const footer = histogram === "" ? undefined : await import("../search/rise-footer.js");
      const rise = footer?.riseFooter(this.#counts ?? [], this.#request, inputs, this.#flags) ?? "";
      errors.write([isText && !this.#isFirst ? "\n" : "", histogram, ...lines, rise].join(""));
    }
    const notes = noteWarnings(summary, this.#flags);
    if (stats !== true) return;
    const { matches, lines, bytes, skippedBytes, ruledOutBytes = 0, cursor, status } = summary;
    const line = {
      matches,
      lines,
      bytes,
      skippedBytes: skippedBytes + ruledOutBytes,
      elapsedMs: Math.round(elapsedMs),
      coverage: status.coverage,
      cursor,
      notes: notesJson(notes),
    };
    errors.write(`${safeJson(JSON.stringify(line))}\n`);
  }
}
