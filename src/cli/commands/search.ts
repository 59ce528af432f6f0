/** `logmr search`: prints the matching records of local files or a cluster's sources, merged by time. */

import { existsSync, statSync } from "node:fs";
import { extname } from "node:path";
import { type Command, Option } from "commander";
import { safeJson, safeLines } from "../../base/safe-text.js";
import { usageError } from "../../client/exit-codes.js";
import { cursorOf, parseCursor } from "../../client/search/cursor.js";
import type { MatchCount } from "../../client/search/histogram.js";
import type { MatchingFile } from "../../client/search/matching-files.js";
import type { RecordColumns } from "../../client/search/record-columns.js";
import { explainSearch, type SearchEvents, type SearchSummary, searchLogs } from "../../client/search/search-logs.js";
import type { SearchRequest } from "../../client/search/search-request.js";
import { formatRows, type RowFormat } from "../../engine/front/output.js";
import type { LogRecord, Search } from "../../engine/front/search.js";
import { monotonicMs } from "../../runtime/clock.js";
import { nodeOption } from "../options/listing.js";
import { GROUP } from "../options/option-groups.js";
import { inputsOrPipe } from "../options/piped-input.js";
import {
  addOutputFileOption,
  addResourceOptions,
  clientOptionsOf,
  maxResultOption,
  noIndexOption,
  OPTIONAL_INPUTS_HELP,
  searchTimesOf,
} from "../options/query-options.js";
import { withLogZone } from "../options/with-log-zone.js";
import { checkNotRead } from "../output/output-file.js";
import { notesJson, noteWarnings, printNotes } from "../output/result-notes.js";
import { standardError, standardOutput } from "../output/standard-streams.js";
import { terminalColumns, terminalRows } from "../output/terminal-columns.js";
import { checkFileOutput, fileLine } from "../search/file-lines.js";
import { matchesOf, newestThatFit, type Runs, splitAtMatches } from "../search/fit-screen.js";
import { isVerbatim, printerFor, type RecordOutput, RecordPrinter, shortNames } from "../search/record-printer.js";
import {
  columnsOfFields,
  type OutputField,
  parseFields,
  RecordTable,
  unknownFieldError,
  usualOutput,
} from "../search/record-table.js";
import type { RecordFlags } from "../search/search-arguments.js";
import {
  addContextOptions,
  addSearchOptions,
  fieldsOption,
  highlightedOf,
  SearchCommand,
  searchOf,
  splitSearchArguments,
} from "../search/search-arguments.js";
import { type Destination, STANDARD_OUTPUT, writingToFile } from "../search/search-destination.js";
import { histogramLine, summaryLines } from "../search/search-summary.js";

interface Flags extends RecordFlags {
  readonly output?: RecordOutput | "json" | "csv";
  readonly count?: boolean;
  readonly follow?: boolean;
  readonly cursor?: string;
  readonly stats?: boolean;
}

/** The rows of a terminal that the date, the summary and the prompt take. */
const RESERVED_ROWS = 8;

/** Short hunks are written together, in blocks of this size. */
const BLOCK_CHARACTERS = 64 * 1024;

const PAGING = ["lines", "cursor"];
const NOT_FOLLOWED = ["count", "cursor", "o", "explain", "stats"];
const OUTPUT_OF_EXTENSION: Readonly<Record<string, Flags["output"]>> = {
  ".json": "json",
  ".csv": "csv",
  ".ndjson": "ndjson",
  ".jsonl": "ndjson",
};

export function searchCommand(): Command {
  const command = new SearchCommand("search")
    .argument("[text]", 'words, "phrases", /regexes/ and field:value filters, with OR, NOT and parentheses')
    .argument("[inputs...]", OPTIONAL_INPUTS_HELP)
    .action(runSearch);
  addSearchOptions(command, "a screenful on a terminal, else all", ["json", "csv"])
    .optionsGroup("Search options:")
    .addOption(new Option("--all", "print all matches, in a pager on a terminal").conflicts(PAGING))
    .addOption(new Option("-c, --count", "print only the number of matches").conflicts([...PAGING, "fields"]))
    .addOption(new Option("-f, --follow", "then print new matches, like logmr tail").conflicts(NOT_FOLLOWED))
    .addOption(noIndexOption())
    .option("--cursor <cursor>", "continue an earlier search with the next page of older matches");
  addContextOptions(command)
    .optionsGroup(GROUP.output)
    .addOption(fieldsOption())
    .option("--explain", "print the SQL of the search, without running it")
    .option("--stats", "print statistics as one line of JSON at the end of stderr");
  return addResourceOptions(addOutputFileOption(command))
    .addOption(nodeOption())
    .addOption(maxResultOption().helpGroup(GROUP.cluster));
}

async function runSearch(first: string | undefined, others: readonly string[], flags: Flags): Promise<void> {
  const startedMs = monotonicMs();
  const { texts, inputs: named } = splitSearchArguments(first === undefined ? [] : [first, ...others], flags);
  if (texts.length === 0) {
    throw usageError("no search text; write logmr search TEXT INPUT, or '' to match every record");
  }
  printNotes(swallowedTextNotes(first, flags), flags);
  const inputs = await inputsOrPipe(named, flags);
  if (flags.follow === true) return await followSearch(texts, inputs, flags);
  const search = searchOf(texts, flags);
  const layout = layoutOf(flags, highlightedOf(texts, flags));
  const request = requestOf(search, await withLogZone(inputs, flags), layout);
  const options = clientOptionsOf(inputs, flags, 0);
  if (flags.explain) {
    standardOutput().write(`${safeLines(await explainSearch(options, request))}\n`);
    return;
  }
  const isPaged = flags.all === true && layout.isTTY && !printsNoRecords(flags);
  const pager = isPaged ? (await import("../search/pager.js")).openPager() : undefined;
  // A progress bar would draw over the pager.
  const shown = isPaged ? { ...options, observer: { onCluster: () => options.observer?.onCluster?.() } } : options;
  const searchInto = async (destination: Destination) => {
    const output = new SearchOutput(request, flags, layout, destination);
    const summary = await searchLogs(shown, request, output).catch(async (error: unknown) => {
      await output.flush();
      throw unknownFieldError(error, request.columns) ?? error;
    });
    await output.end();
    return { output, summary };
  };
  const { output, summary } = await (flags.o === undefined
    ? searchInto(pager ?? STANDARD_OUTPUT).finally(() => pager?.close())
    : writingToFile(flags.o, searchInto));
  await output.finish(summary, inputs, monotonicMs() - startedMs);
}

/** In grep, `-o` and `-n` take no value. Here they take the search text, whose place then goes to the first file. */
function swallowedTextNotes(first: string | undefined, { e, o, lines }: Flags): readonly string[] {
  const flag = o !== undefined ? "-o takes the name of an output file" : lines !== undefined ? "-n takes a count" : "";
  if (flag === "" || e !== undefined || first === undefined) return [];
  const isFile = /[./]/.test(first) && existsSync(first) && statSync(first).isFile();
  return isFile ? [`${flag}, so the search text is "${first}", although it names a file`] : [];
}

async function followSearch(
  texts: readonly string[],
  inputs: readonly string[],
  { output, ...flags }: Flags,
): Promise<void> {
  if (output === "json") throw usageError("-f cannot print json; use --output ndjson");
  await (await import("./tail.js")).follow(texts, inputs, { ...flags, ...(output && { output }) });
}

/** How the records are printed. */
interface Layout {
  readonly output: NonNullable<Flags["output"]>;
  readonly fields: readonly OutputField[] | undefined;
  readonly isTTY: boolean;
  readonly highlighted: Search;
}

const printsNoRecords = ({ count, filesWithMatches }: Flags): boolean => count === true || filesWithMatches === true;

function layoutOf(flags: Flags, highlighted: Search): Layout {
  const isTTY = flags.o === undefined && standardOutput().isTTY === true;
  const fields = flags.fields === undefined ? undefined : parseFields(flags.fields);
  const usual = usualOutput(isTTY, fields);
  const output = flags.output ?? OUTPUT_OF_EXTENSION[extname(flags.o ?? "").toLowerCase()] ?? usual;
  if (flags.filesWithMatches === true) checkFileOutput(output);
  return { output, fields, isTTY, highlighted };
}

const screenRows = (): number => terminalRows(standardOutput()) - RESERVED_ROWS;

function requestOf(search: Search, flags: Flags, { output, fields, isTTY }: Layout): SearchRequest {
  const {
    context = 0,
    beforeContext: before = context,
    afterContext: after = context,
  } = printsNoRecords(flags) ? {} : flags;
  const rowsPerMatch = before + after === 0 ? 1 : before + after + 2;
  const screenful = Math.max(1, Math.floor(screenRows() / rowsPerMatch));
  const limit = printsNoRecords(flags) ? 0 : (flags.lines ?? (isTTY && flags.all !== true ? screenful : undefined));
  if (flags.cursor !== undefined && limit === undefined) throw usageError("--cursor needs -n, the size of a page");
  return {
    ...searchTimesOf(flags),
    search,
    limit,
    before,
    after,
    seeks: flags.seek,
    cursor: flags.cursor === undefined ? undefined : parseCursor(flags.cursor),
    explainsRange: flags.quiet !== true,
    countsAll: printsNoRecords(flags),
    columns: fields && columnsOfFields(fields),
    isRawOnly: fields === undefined && isVerbatim(output),
  };
}

class SearchOutput implements SearchEvents {
  readonly #request: SearchRequest;
  readonly #flags: Flags;
  readonly #layout: Layout;
  readonly #destination: Destination;
  /** Replaces the printer for records. */
  #table: RecordTable | undefined;
  readonly #newTable: () => RecordTable | undefined;
  readonly #hasContext: boolean;
  #printer: RecordPrinter;
  #isFirst = true;
  #unwritten = "";
  /** Collects a screenful, which is written once it is known how much of it fits. */
  readonly #held: (readonly LogRecord[])[] | undefined;
  /** Replaces parts of the summary if the oldest matches did not fit on the screen. */
  #fitted: Pick<SearchSummary, "matches" | "cursor"> | undefined;
  #counts: readonly MatchCount[] | undefined;
  #files: readonly MatchingFile[] | undefined;
  readonly onCounts: SearchEvents["onCounts"];
  readonly onFiles: SearchEvents["onFiles"];
  readonly onColumns: SearchEvents["onColumns"];

  constructor(request: SearchRequest, flags: Flags, layout: Layout, destination: Destination) {
    this.#request = request;
    this.#flags = flags;
    this.#layout = layout;
    this.#destination = destination;
    const { output, fields, isTTY } = layout;
    const isTable = !printsNoRecords(flags) && (fields !== undefined || output === "json" || output === "csv");
    const width = isTTY ? terminalColumns(standardOutput()) : undefined;
    this.#newTable = () => (isTable ? new RecordTable(output, fields, width) : undefined);
    this.#table = this.#newTable();
    this.#hasContext = (request.before ?? 0) + (request.after ?? 0) > 0;
    this.#held = request.limit !== undefined && flags.lines === undefined ? [] : undefined;
    this.#printer = this.#printerFor([]);
    if (!isTTY && output !== "text" && output !== "unwrapped")
      this.onColumns = (table) => this.#writeColumns(table, output === "raw" ? "text" : output);
    // As in grep, -l overrides -c.
    if (flags.filesWithMatches === true) {
      this.onFiles = (files) => {
        this.#files = files;
      };
    } else if (flags.count === true || (output === "text" && flags.quiet !== true)) {
      this.onCounts = (counts) => {
        this.#counts = counts;
      };
    }
  }

  onStart(paths: readonly string[]): void {
    if (this.#flags.o !== undefined) checkNotRead(this.#flags.o, paths);
    this.#printer = this.#printerFor(paths);
  }

  #printerFor(paths: readonly string[]): RecordPrinter {
    const origin = { showsOrigin: paths.length !== 1 && !this.#hasContext, shortName: shortNames(paths) };
    const { timeZone } = this.#request;
    const folds = !this.#hasContext && this.#held !== undefined;
    const { output, highlighted } = this.#layout;
    const inFile = this.#flags.o !== undefined && { isTTY: false, colors: false };
    return printerFor({ output: output === "json" || output === "csv" ? "ndjson" : output }, highlighted, {
      ...origin,
      ...inFile,
      timeZone,
      folds,
      marksMatches: this.#hasContext,
    });
  }

  async onRecords(records: readonly LogRecord[], continues = false): Promise<void> {
    if (this.#held === undefined) return await this.#write(records, continues);
    this.#held.push(continues ? [...(this.#held.pop() ?? []), ...records] : records);
  }

  async #write(records: readonly LogRecord[], continues = false): Promise<void> {
    if (records.length === 0) return;
    this.#unwritten += this.#table?.format(records) ?? this.#textOf(records, this.#printer, continues);
    this.#isFirst = false;
    if (this.#unwritten.length >= BLOCK_CHARACTERS || this.#layout.isTTY) await this.flush();
  }

  async flush(): Promise<void> {
    const text = this.#unwritten;
    this.#unwritten = "";
    if (text !== "") await this.#destination.write(text);
  }

  async #writeColumns(table: RecordColumns, format: RowFormat): Promise<void> {
    this.#table = undefined;
    for (const block of formatRows(table, format)) await this.#destination.write(block);
  }

  #textOf(records: readonly LogRecord[], printer: RecordPrinter, continues = false): string {
    const { output } = printer.options;
    const { node = null, file = "", container } = records[0] ?? {};
    let text = "";
    const startsHunk = this.#hasContext && !continues;
    if (startsHunk && output === "text") text = printer.rule([node ?? [], container?.name ?? file].flat().join(" "));
    if (startsHunk && output === "raw" && !this.#isFirst) text = "--\n";
    return text + printer.formatAll(records);
  }

  /** Writes the newest matches that fit on the screen. */
  async #writeScreenful(batches: Runs): Promise<void> {
    const runs = batches.flatMap((batch) => splitAtMatches(batch, this.#request.before ?? 0));
    const batchesOf = (some: Runs): Runs => {
      const kept = new Set(some.flat());
      return batches.map((batch) => batch.filter((record) => kept.has(record))).filter(({ length }) => length > 0);
    };
    const trialText = (some: Runs): string => {
      const [table, printer] = [this.#newTable(), new RecordPrinter(this.#printer.options)];
      return batchesOf(some)
        .map((batch) => table?.format(batch) ?? this.#textOf(batch, printer))
        .join("");
    };
    const shown = newestThatFit(runs, trialText, this.#printer.options.width, screenRows());
    const matches = matchesOf(shown);
    if (matches[0] !== undefined && shown.length < runs.length)
      this.#fitted = { matches: matches.length, cursor: cursorOf(matches[0]) };
    for (const batch of batchesOf(shown)) await this.#write(batch);
  }

  /** Writes what follows the last record. */
  async end(): Promise<void> {
    if (this.#held !== undefined) await this.#writeScreenful(this.#held);
    const names = this.#files?.map((file) => fileLine(file, this.#layout.output, this.#layout.isTTY)).join("");
    this.#unwritten += names ?? (this.#flags.count === true ? `${this.#total()}\n` : (this.#table?.end() ?? ""));
    await this.flush();
  }

  #total(): number {
    return (this.#counts ?? []).reduce((sum, [, count]) => sum + count, 0);
  }

  async finish(whole: SearchSummary, inputs: readonly string[], elapsedMs: number): Promise<void> {
    const summary = { ...whole, ...this.#fitted };
    const { quiet, stats, count } = this.#flags;
    const errors = standardError();
    if (quiet !== true && !printsNoRecords(this.#flags)) {
      const isText = this.#printer.options.output === "text";
      const width = errors.isTTY === true ? terminalColumns(errors) : Number.POSITIVE_INFINITY;
      const histogram = histogramLine(this.#counts ?? [], this.#request, this.#printer);
      const showsCursor = (this.#flags.lines ?? this.#flags.cursor ?? this.#flags.verbose) !== undefined;
      const style = { prefix: isText ? "" : "logmr: ", width, showsCursor };
      const lines = summaryLines(summary, this.#counts, elapsedMs, style);
      const footer = histogram === "" ? undefined : await import("../search/rise-footer.js");
      const rise = footer?.riseFooter(this.#counts ?? [], this.#request, inputs, this.#flags) ?? "";
      errors.write([isText && !this.#isFirst ? "\n" : "", histogram, ...lines, rise].join(""));
    }
    const notes = noteWarnings(summary, this.#flags, "brief");
    if (stats !== true) return;
    const { matches, lines, bytes, skippedBytes, ruledOutBytes = 0, cursor, status } = summary;
    const line = {
      matches: count === true ? this.#total() : matches,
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
