/** `logmr tail`: prints the newest matching records, and then those that are appended, until it is stopped. */

import { existsSync, statSync } from "node:fs";
import type { Command } from "commander";
import { countedWithCommas } from "../../base/counted.js";
import { safeJson, safeText } from "../../base/safe-text.js";
import { EXIT, usageError } from "../../client/exit-codes.js";
import type { TailGap } from "../../client/library/types.js";
import { RateLimit } from "../../client/tail/rate-limit.js";
import { Tail, type TailEvents, type TailStart } from "../../client/tail/tail-logs.js";
import { timesOf } from "../../client/time-range.js";
import { fileKeyOf, type LogRecord, type Search } from "../../engine/front/search.js";
import { ownOutputs } from "../../sources/files/own-outputs.js";
import { isJournalName } from "../../sources/journal/journal-name.js";
import { nodeOption } from "../options/listing.js";
import { clientOptionsOf, OPTIONAL_INPUTS_HELP } from "../options/query-options.js";
import { printRestrictedNotice } from "../options/restricted-notice.js";
import { withLogZone } from "../options/with-log-zone.js";
import { writeNonblocking } from "../output/nonblocking-write.js";
import { printMessage } from "../output/print-message.js";
import { standardError, standardOutput } from "../output/standard-streams.js";
import { terminalRows } from "../output/terminal-columns.js";
import { checkFileOutput, fileLine } from "../search/file-lines.js";
import { newestThatFit, type Runs, splitAtMatches } from "../search/fit-screen.js";
import {
  isVerbatim,
  type PrinterOptions,
  printerFor,
  type RecordOutput,
  RecordPrinter,
} from "../search/record-printer.js";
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
  splitOptionalText,
} from "../search/search-arguments.js";

interface Flags extends RecordFlags {
  readonly output?: RecordOutput | "csv";
}

/** The rows of a terminal that the command, the heading and the date take. */
const RESERVED_ROWS = 4;
/** How often skipped lines are reported. */
const NOTICE_MS = 1_000;
/** After a signal, how long a write to a full pipe may delay the exit. */
const EXIT_TIMEOUT_MS = 1_000;

export function tailCommand(): Command {
  const command = new SearchCommand("tail")
    .argument("[text]", "print only the records that match this search, in the syntax of logmr search")
    .argument("[inputs...]", OPTIONAL_INPUTS_HELP)
    .action(runTail);
  addSearchOptions(command, "a screenful on a terminal, else all", ["csv"])
    .addOption(fieldsOption())
    .optionsGroup("Search options:")
    .option("-f, --follow", "do nothing, because tail always follows")
    .option("--all", "print every new line on a terminal, however fast the logs grow");
  addContextOptions(command);
  command.options.find(({ long }) => long === "--until")?.hideHelp();
  return command.addOption(nodeOption());
}

async function runTail(first: string | undefined, others: readonly string[], flags: Flags): Promise<void> {
  const { texts, inputs } = await splitOptionalText(first === undefined ? [] : [first, ...others], flags);
  await follow(texts, inputs, flags);
}

/** Also runs `logmr search -f`. */
export async function follow(texts: readonly string[], inputs: readonly string[], flags: Flags): Promise<void> {
  if (flags.until !== undefined) throw usageError("a tail has no end; use logmr search with --until");
  if (flags.invertMatch === true && texts.length === 0)
    throw usageError("-v needs the text to exclude, as in logmr tail -v healthz app.log");
  const search = searchOf(texts, flags, true);
  const listsFiles = flags.filesWithMatches === true;
  if (listsFiles) checkFileOutput(flags.output);
  const { context = 0, beforeContext: before = context, afterContext: after = context } = listsFiles ? {} : flags;
  const { isTTY } = standardOutput();
  const screenful = Math.max(1, Math.floor(screenRows() / (before + after + 1)));
  const limit = flags.lines ?? (isTTY === true && !listsFiles ? screenful : undefined);
  const times = timesOf({ ...(await withLogZone(inputs, flags)), seek: false });
  const isLocalJournal = flags.node === undefined && inputs.every(isJournalName);
  const showsOrigin = inputs.length !== 1 || !(inputs[0] === "-" || isFile(inputs[0] ?? "") || isLocalJournal);
  const fields = flags.fields === undefined ? undefined : parseFields(flags.fields);
  const columns = fields && columnsOfFields(fields);
  const output = new TailOutput(flags, highlightedOf(texts, flags), fields, {
    timeZone: times.timeZone,
    showsOrigin,
    marksMatches: before + after > 0,
  });
  const options = { ...clientOptionsOf(inputs, flags, 0), cancelsOnInterrupt: false };
  const tail = new Tail(
    options,
    { ...times, search, limit, before, after, columns, seeks: flags.seek, outputs: ownOutputs() },
    output,
  );
  const finish = (): void => {
    process.exitCode = tail.isComplete ? EXIT.done : EXIT.incomplete;
  };
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    process.once(signal, () => {
      finish();
      setTimeout(() => process.kill(process.pid, signal), EXIT_TIMEOUT_MS);
      void output.close().then(() => process.exit());
    });
  }
  await tail
    .run()
    .catch((error: unknown) => {
      throw unknownFieldError(error, columns) ?? error;
    })
    .finally(() => output.close());
  finish();
}

const screenRows = (): number => terminalRows(standardOutput()) - RESERVED_ROWS;

const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

class TailOutput implements TailEvents {
  readonly #printer: RecordPrinter;
  /** Replaces the printer for records. */
  readonly #table: RecordTable | undefined;
  readonly #isQuiet: boolean;
  /** The value of `--node`. */
  readonly #node: string | undefined;
  /** Whether the earlier matches are limited to what fits on the screen. */
  readonly #fitsScreen: boolean;
  readonly #limit: RateLimit | undefined;
  /** With `-l`, the keys of the files that have been named. */
  readonly #listed: Set<string> | undefined;
  readonly #notices: NodeJS.Timeout;
  /** The latest write. Undefined once the output is closed. */
  #writing: Promise<void> | undefined = Promise.resolve();

  constructor(
    flags: Flags,
    search: Search,
    fields: readonly OutputField[] | undefined,
    options: Partial<PrinterOptions>,
  ) {
    const chosen = flags.output ?? usualOutput(standardOutput().isTTY === true, fields);
    this.#printer = printerFor({ output: chosen === "csv" ? "raw" : chosen }, search, options);
    this.#isQuiet = flags.quiet === true;
    this.#node = flags.node;
    const { output, isTTY, width } = this.#printer.options;
    const isTable = fields !== undefined || chosen === "csv";
    this.#table = isTable ? new RecordTable(chosen, fields, isTTY ? width : undefined) : undefined;
    this.#fitsScreen = isTTY && !isTable && flags.lines === undefined && options.marksMatches !== true;
    this.#limit = output === "text" && isTTY && flags.all !== true ? new RateLimit() : undefined;
    this.#listed = flags.filesWithMatches === true ? new Set() : undefined;
    this.#notices = setInterval(() => this.#reportSkipped(), NOTICE_MS).unref();
  }

  onStart({ files, nodes }: TailStart): void {
    if (nodes !== undefined && !this.#isQuiet) printRestrictedNotice(this.#node);
    if (this.#isQuiet || files === undefined) return;
    const where =
      nodes === undefined
        ? ""
        : ` on ${nodes.count - nodes.missing.length} of ${countedWithCommas(nodes.count, "node")}`;
    const prefix = this.#printer.options.output === "text" ? "" : "logmr: ";
    standardError().write(`${prefix}Following ${countedWithCommas(files, "file")}${where}. Ctrl-C stops.\n`);
  }

  onRecords(records: readonly LogRecord[], isLive: boolean): Promise<void> {
    if (this.#listed !== undefined) return this.#write(this.#newNames(records, this.#listed));
    const shown = isLive ? (this.#limit?.admit(records) ?? records) : this.#earlier(records);
    if (this.#table !== undefined) return this.#write(shown.length === 0 ? "" : this.#table.format(shown));
    return this.#write(this.#printer.formatAll(shown));
  }

  #newNames(records: readonly LogRecord[], listed: Set<string>): string {
    const { output, isTTY } = this.#printer.options;
    const isNew = (record: LogRecord): boolean => listed.size < listed.add(fileKeyOf(record)).size;
    return records.map((record) => (isNew(record) ? fileLine(record, output, isTTY) : "")).join("");
  }

  #earlier(records: readonly LogRecord[]): readonly LogRecord[] {
    if (!this.#fitsScreen) return records;
    const { options } = this.#printer;
    const trialText = (runs: Runs): string => new RecordPrinter(options).formatAll(runs.flat());
    return newestThatFit(splitAtMatches(records, 0), trialText, options.width, screenRows()).flat();
  }

  /** Gaps are shown even with `--quiet`. Raw output and CSV have only records, so gaps go to standard error there. */
  async onGap(gap: TailGap): Promise<void> {
    const { output } = this.#printer.options;
    if (isVerbatim(output)) printMessage(safeText(gap.message));
    else if (output === "ndjson") await this.#write(`${safeJson(JSON.stringify(gap))}\n`);
    else await this.#writeRule(gap.kind === "resumed" ? "●" : "■", gap.message);
  }

  /** Resolves when the last line is complete. Nothing more is written. */
  async close(): Promise<void> {
    clearInterval(this.#notices);
    this.#reportSkipped();
    const writing = this.#writing;
    this.#writing = undefined;
    await writing;
  }

  #reportSkipped(): void {
    const notice = this.#limit?.takeNotice();
    if (notice !== undefined) void this.#writeRule("◆", `${notice} --all prints all.`);
  }

  #writeRule(mark: string, text: string): Promise<void> {
    return this.#write(this.#printer.rule(`${this.#printer.drawn(mark)} ${text}`));
  }

  async #write(text: string): Promise<void> {
    this.#writing = this.#writing?.then(() => writeNonblocking(text));
    await this.#writing;
  }
}
