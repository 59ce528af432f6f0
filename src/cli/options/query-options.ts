/** The options that `query`, `report`, `submit` and `result` share, and their translation to client settings. */

import { type Command, InvalidArgumentError, Option } from "commander";
import { parseByteSize } from "../../base/byte-size.js";
import { usageError } from "../../client/exit-codes.js";
import { useCountriesOf } from "../../client/local/own-countries.js";
import type { ClientOptions, TimeRange } from "../../client/query-client.js";
import type { TimeFlags } from "../../client/time-range.js";
import { rangeLacksZone, reversedRangeWarning, timesOf } from "../../client/time-range.js";
import { JOB_PRIORITIES, type JobPriority, MAX_EXPECTED_HOLDERS } from "../../job/request.js";
import { machineZone } from "../../runtime/machine-zone.js";
import { parseMemorySize } from "../../runtime/memory-size.js";
import { checkOutputFile, isParquetName } from "../output/output-file.js";
import { OUTPUT_FORMATS, type OutputFormat } from "../output/print-table.js";
import { type NoteFlags, printNotes } from "../output/result-notes.js";
import { stderrObserver } from "../output/stderr-observer.js";
import type { ListingFormat } from "./listing.js";
import { noteLocalFlags } from "./local-flags.js";
import { GROUP } from "./option-groups.js";
import { noSeekOption, seekOption } from "./seek-options.js";
import { zoneOfEnvironment } from "./user-zone.js";
import { oneOf, outputOf, parseDuration, wholeNumber } from "./value-parsers.js";

export interface QueryFlags extends TimeFlags, NoteFlags {
  readonly format?: string;
  readonly countries?: string;
  readonly accessLogs?: boolean;
  /** False with `--no-index`. */
  readonly index?: boolean;
  readonly allowIncomplete?: boolean;
  readonly output?: OutputFormat;
  readonly o?: string;
  readonly maxResult?: number;
  readonly explain?: boolean;
  readonly threads?: number;
  readonly memory?: number;
  readonly node?: string;
  readonly id?: string;
  readonly deadline?: number;
  readonly durability?: number;
  readonly expectHolders?: number;
  readonly priority?: JobPriority;
}

/** The flags of a command that reads logs and prints a listing. */
export type ListingFlags = Omit<QueryFlags, "output"> & { readonly output?: ListingFormat };

export const INPUTS_HELP =
  'files, directories, globs, s3:// or https:// URLs, "-" for standard input, or cluster sources such as web: or web:access.log';

export const OPTIONAL_INPUTS_HELP = `${INPUTS_HELP} (default: piped input, else all sources)`;

const MAX_THREADS = 256;
const MAX_REPLICAS = 16;

export function clientOptionsOf(
  inputs: readonly string[],
  flags: Omit<QueryFlags, "output">,
  waitMs?: number,
): ClientOptions {
  const { node, format, allowIncomplete, threads, durability, expectHolders, priority } = flags;
  return {
    inputs,
    hasNamedInputs: inputs.length > 0,
    node,
    format,
    allowIncomplete,
    threads,
    durability,
    expectHolders,
    priority,
    waitMs,
    accessLogsOnly: flags.accessLogs,
    usesIndexes: flags.index,
    maxResultBytes: flags.maxResult,
    memoryBytes: flags.memory,
    clientKey: flags.id,
    deadlineMs: flags.deadline,
    observer: { ...stderrObserver(flags, waitMs), onCluster: () => noteLocalFlags(flags) },
    cancelsOnInterrupt: true,
  };
}

/** `--format` comes last, so that the help lists `--formats` directly after it. */
export const addFormatOptions = (command: Command): Command =>
  command
    .option("--countries <file>", "use this .mmdb database for country() (default: $LOGMR_COUNTRIES, else built in)")
    .option("--format <format>", "parse with this format name, nginx or Apache template, or re:REGEX (default: detect)")
    .hook("preAction", (_program, action) => {
      useCountriesOf(action.opts<QueryFlags>().countries ?? (process.env.LOGMR_COUNTRIES || undefined));
    });

type DefaultZone = "local" | "UTC";

export const addInputOptions = (command: Command, defaultZone?: DefaultZone): Command =>
  addFormatOptions(addTimeOptions(command, defaultZone));

export const addTimeOptions = (command: Command, defaultZone: DefaultZone = "local"): Command =>
  command
    .optionsGroup(GROUP.input)
    .option(
      "--since <time>",
      "read only rows at or after this time: ISO 8601, 21:32, yesterday, Mar 27 13:06, epoch seconds, or an age such as 1h",
    )
    .option("--until <time>", "read only rows before this time")
    .option(
      "--tz <zone>",
      `use this time zone for days, displayed times and --since: Europe/Berlin, +02:00, local or log (default: $LOGMR_TZ, else ${defaultZone})`,
    )
    .hook("preAction", (_program, action) => {
      const tz = action.opts<QueryFlags>().tz ?? zoneOfEnvironment();
      if (tz !== undefined) action.setOptionValue("tz", tz);
      else if (defaultZone === "local") action.setOptionValue("machineTz", machineZone());
      const reversed = reversedRangeWarning(action.opts());
      printNotes(reversed === undefined ? [] : [reversed], action.opts());
    });

/** Returns the time range of a query. Unless the user has named a zone, its result has timestamps in UTC. */
export const queryTimesOf = (flags: TimeFlags, logZone?: string): TimeRange => ({
  ...timesOf(flags, logZone),
  ...(flags.machineTz !== undefined && { returnsUtc: true }),
  ...(rangeLacksZone(flags) && { rangeLacksZone: true }),
});

/** Returns the time range of a search or an analysis, which applies `--seek` to each of its queries. */
export const searchTimesOf = (flags: TimeFlags): TimeRange => ({
  ...timesOf({ ...flags, seek: false }),
  rangeLacksZone: rangeLacksZone(flags),
});

/** Removes `log` from the help of `--tz`, for a command that does not read the logs itself. */
export function withoutLogZone<Given extends Command>(command: Given): Given {
  const option = command.options.find(({ long }) => long === "--tz");
  if (option !== undefined) option.description = option.description.replace(", local or log", " or local");
  return command;
}

export const tableFormatOption = (formats: readonly string[] = OUTPUT_FORMATS): Option =>
  new Option("--output <format>", `print as ${formats.join(", ")} (default: table on a terminal, else ndjson)`)
    .argParser(outputOf(formats, { md: "markdown" }))
    .helpGroup(GROUP.output);

/** `-o -` means standard output. */
export const addOutputFileOption = (command: Command): Command =>
  command
    .optionsGroup(GROUP.output)
    .option("-o <file>", "write to this file atomically; its extension sets the default for --output")
    .hook("preAction", (_program, action) => {
      const { o } = action.opts<QueryFlags>();
      if (o === "-") action.setOptionValue("o", undefined);
      else if (o === "md" || OUTPUT_FORMATS.some((format) => format === o)) {
        const advice = `use --output ${o} to select the format, or -o ./${o} for a file of that name`;
        throw usageError(`-o takes a file name; ${advice}`);
      } else if (isParquetName(o) && action.name() !== "query" && action.getOptionValueSource("output") !== "cli") {
        throw usageError("only logmr query writes Parquet; use it, or choose another -o");
      } else if (o !== undefined) checkOutputFile(o);
    });

export const verboseOption = (): Option => new Option("--verbose", "print all notes in full");

/** Adds `--quiet` and `--verbose` to the output options. */
export const addQuietOptions = (command: Command, suppressed = "notes and progress"): Command =>
  command.optionsGroup(GROUP.output).option("--quiet", `suppress ${suppressed}`).addOption(verboseOption());

export const addNoteOptions = (command: Command): Command =>
  addQuietOptions(
    command
      .optionsGroup(GROUP.output)
      .option("--strict", "print the result, then exit with code 3 if any line did not parse"),
  );

export const addResourceOptions = (command: Command): Command =>
  command
    .optionsGroup(GROUP.local)
    .option("--threads <count>", "scan with this many threads (default: one per CPU)", wholeNumber(1, MAX_THREADS))
    .option(
      "--memory <size>",
      "limit the query's memory, and spill to temporary files above it (default: half of available memory, up to 4GiB)",
      memoryBytes,
    );

export const maxResultOption = (): Option =>
  new Option("--max-result <size>", "fail if the result is larger than this (default: 64MiB on a cluster)").argParser(
    resultBytes,
  );

export const noIndexOption = (): Option =>
  new Option("--no-index", "read all text, without using indexes or stored columns");

export const addSeekOption = (command: Command): Command =>
  command
    .optionsGroup(GROUP.input)
    .addOption(seekOption())
    // These commands always read old files.
    .addOption(noSeekOption().hideHelp())
    .hook("preAction", (_program, action) => {
      const { seek, since } = action.opts<QueryFlags>();
      if (seek === true && since === undefined) throw usageError("--seek needs --since, the time to seek to");
    });

/** Adds the options for the input and the result of a query or a job. */
export function addScanOptions(command: Command, formats?: readonly string[]): Command {
  command
    .optionsGroup(GROUP.input)
    .option("--allow-incomplete", "return a partial result if some input is unavailable, and exit with code 4")
    .option("--access-logs", "skip the inputs that are not access logs, as logmr report does");
  return addInputOptions(addSeekOption(command))
    .addOption(tableFormatOption(formats))
    .optionsGroup(GROUP.output)
    .addOption(maxResultOption());
}

/** Adds the options of a single SQL query, for `query` and `submit`. */
export const addSqlOptions = (command: Command, formats?: readonly string[]): Command =>
  addScanOptions(command, formats)
    .addOption(noIndexOption().helpGroup(GROUP.input))
    .option("--explain", "print the plan and the files to read, without running the query");

export const addJobOptions = (command: Command): Command =>
  command
    .optionsGroup(GROUP.cluster)
    .option("--id <key>", "set an idempotency key: the same request with the same key is the same job")
    .option("--deadline <time>", "fail the job after this long without progress (default: 10m)", parseDuration)
    .option("--durability <count>", "fail unless this many nodes have stored the job", wholeNumber(1, MAX_REPLICAS))
    .option(
      "--expect-holders <count>",
      "fail unless at least this many nodes provide the source; a shared source counts as one",
      wholeNumber(1, MAX_EXPECTED_HOLDERS),
    )
    .option(
      "--priority <priority>",
      "set the job's share of a busy cluster: low (a quarter of normal), normal, or high (four times normal)",
      oneOf(JOB_PRIORITIES),
    );

function memoryBytes(text: string): number {
  const bytes = parseMemorySize(text);
  if (bytes !== undefined) return bytes;
  throw new InvalidArgumentError("Expected a size of 64MiB or more, such as 512MB or 4GiB.");
}

function resultBytes(text: string): number {
  const bytes = parseByteSize(text);
  if (bytes !== undefined && bytes >= 1 && Number.isSafeInteger(bytes)) return bytes;
  throw new InvalidArgumentError("Expected a size such as 100MB or 256MiB.");
}
