/** `logmr tail`: prints the newest matching records, and then those that are appended, until it is stopped. */

import { existsSync, statSync } from "node:fs";
import type { Command } from "commander";
import { safeJson, safeText } from "../../base/safe-text.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import type { TailGap } from "../../client/library/types.js";
import { MAX_CONTEXT } from "../../client/search/search-request.js";
import { counted, RateLimit } from "../../client/tail/rate-limit.js";
import { Tail, type TailEvents, type TailStart } from "../../client/tail/tail-logs.js";
import { timesOf } from "../../client/time-range.js";
import { ignoringCase, type LogRecord, parseSearch, type Search } from "../../engine/front/search.js";
import { ownOutputs } from "../../sources/files/own-outputs.js";
import { isJournalName } from "../../sources/journal/journal-name.js";
import { clientOptionsOf, OPTIONAL_INPUTS_HELP } from "../options/query-options.js";
import { wholeNumber } from "../options/value-parsers.js";
import { nodeOption } from "../output/listing.js";
import { writeNonblocking } from "../output/nonblocking-write.js";
import { standardError, standardOutput } from "../output/standard-streams.js";
import { isVerbatim, type PrinterOptions, printerFor, type RecordPrinter } from "../search/record-printer.js";
import { addSearchOptions, SearchCommand, type SearchFlags, splitOptionalText } from "../search/search-arguments.js";

interface Flags extends SearchFlags {
  readonly all?: boolean;
  readonly afterContext?: number;
  readonly beforeContext?: number;
  readonly context?: number;
}

const DEFAULT_ROWS = 24;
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
  const count = wholeNumber(0, MAX_CONTEXT);
  addSearchOptions(command, "a screenful on a terminal, else all")
    .optionsGroup("Search options:")
    .option("--all", "print every new line on a terminal, however fast the logs grow")
    .option("-A, --after-context <count>", "print this many records of the same file after each match", count)
    .option("-B, --before-context <count>", "print this many records before each match", count)
    .option("-C, --context <count>", "print this many records before and after each match", count);
  command.options.find(({ long }) => long === "--until")?.hideHelp();
  return command.addOption(nodeOption());
}

async function runTail(first: string | undefined, others: readonly string[], flags: Flags): Promise<void> {
  const { text = "", inputs } = await splitOptionalText(first === undefined ? [] : [first, ...others], flags);
  await follow(text, inputs, flags);
}

/** Also runs `logmr search -f`. */
export async function follow(text: string, inputs: readonly string[], flags: Flags): Promise<void> {
  if (flags.until !== undefined) throw new CommandError(EXIT.usage, "a tail has no end; use logmr search with --until");
  const search = parseSearch(flags.ignoreCase === true ? ignoringCase(text) : text);
  const { context = 0, beforeContext: before = context, afterContext: after = context } = flags;
  const { isTTY, rows } = standardOutput();
  const screenful = Math.max(1, Math.floor(((rows || DEFAULT_ROWS) - RESERVED_ROWS) / (before + after + 1)));
  const limit = flags.lines ?? (isTTY === true ? screenful : undefined);
  const times = timesOf({ ...flags, seek: false });
  const isLocalJournal = flags.node === undefined && inputs.every(isJournalName);
  const showsOrigin = inputs.length !== 1 || !(inputs[0] === "-" || isFile(inputs[0] ?? "") || isLocalJournal);
  const output = new TailOutput(flags, search, {
    timeZone: times.timeZone,
    showsOrigin,
    marksMatches: before + after > 0,
  });
  const options = { ...clientOptionsOf(inputs, flags, 0), cancelsOnInterrupt: false };
  const tail = new Tail(
    options,
    { ...times, search, limit, before, after, seeks: flags.seek, outputs: ownOutputs() },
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
  await tail.run().finally(() => output.close());
  finish();
}

const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

class TailOutput implements TailEvents {
  readonly #printer: RecordPrinter;
  readonly #isQuiet: boolean;
  readonly #limit: RateLimit | undefined;
  readonly #notices: NodeJS.Timeout;
  /** The latest write. Undefined once the output is closed. */
  #writing: Promise<void> | undefined = Promise.resolve();

  constructor(flags: Flags, search: Search, options: Partial<PrinterOptions>) {
    this.#printer = printerFor(flags, search, options);
    this.#isQuiet = flags.quiet === true;
    const { output, isTTY } = this.#printer.options;
    this.#limit = output === "text" && isTTY && flags.all !== true ? new RateLimit() : undefined;
    this.#notices = setInterval(() => this.#reportSkipped(), NOTICE_MS).unref();
  }

  onStart({ files, nodes }: TailStart): void {
    if (this.#isQuiet || files === undefined) return;
    const where =
      nodes === undefined ? "" : ` on ${nodes.count - nodes.missing.length} of ${counted(nodes.count, "node")}`;
    const prefix = this.#printer.options.output === "text" ? "" : "logmr: ";
    standardError().write(`${prefix}Following ${counted(files, "file")}${where}. Ctrl-C stops.\n`);
  }

  onRecords(records: readonly LogRecord[], isLive: boolean): Promise<void> {
    const shown = isLive ? (this.#limit?.admit(records) ?? records) : records;
    if (this.#printer.options.output === "text") this.#printer.align(shown);
    return this.#write(shown.map((record) => this.#printer.format(record)).join(""));
  }

  /** Gaps are shown even with `--quiet`. Raw output has only log lines, so they go to standard error there. */
  async onGap(gap: TailGap): Promise<void> {
    const { output } = this.#printer.options;
    if (isVerbatim(output)) standardError().write(`logmr: ${safeText(gap.message)}\n`);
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
