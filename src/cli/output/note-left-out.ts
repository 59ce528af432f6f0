/** Tells of lines that are no rows: how many, why the first one is none, and the command that shows them. */

import { Option } from "commander";
import { nameList } from "../../base/name-list.js";
import { safeText } from "../../base/safe-text.js";
import { EXIT } from "../../client/exit-codes.js";
import type { FirstLeftOut, LeftOut } from "../../client/local/left-out.js";
import type { ScanCounters } from "../../job/result.js";
import type { JobStatus } from "../../job/status.js";
import { shellWord } from "../shell-word.js";
import { standardError } from "./standard-streams.js";

const STDIN = "-";
/** More files than these are not repeated: the command shows the lines of the first one that has any. */
const MAX_FILES = 4;
/** A broken log can have millions of such lines, and a cluster many logs. */
const SHOWN_OF_CLUSTER = 10;

/** How the command was asked to treat such lines. */
export interface LeftOutFlags {
  readonly quiet: boolean;
  readonly strict: boolean;
}

export const strictOption = (): Option =>
  new Option(
    "--strict",
    "exit with code 3, behind the answer, if lines are left out that do not fit the format",
  ).default(false);

/** What was read: arguments as they were given, or the text of FROM. */
export interface ReadFiles {
  readonly files: readonly string[];
  readonly format: string | undefined;
}

/** Says on stderr what an answer over files of this machine left out; with `--strict`, also by the exit code. */
export function noteLeftOut(leftOut: LeftOut | undefined, read: ReadFiles, flags: LeftOutFlags): void {
  if (leftOut === undefined) return;
  const { lines, unparsed, first } = leftOut;
  const isWrongFormat = read.format !== undefined && unparsed * 2 > lines;
  note(leftOut, first, isWrongFormat ? detectCommand(read) : showCommand(read, first?.path), flags);
}

/** The same of a cluster's answer, which does not say where the first such line is. */
export async function noteLeftOutOfCluster(
  counters: Counted,
  { sql, format, unfitting, notes }: Pick<JobStatus, "sql" | "format" | "unfitting" | "notes">,
  node: string,
  flags: LeftOutFlags,
): Promise<void> {
  if (!flags.quiet) for (const text of notes) standardError().write(`logmr: ${safeText(text)}\n`);
  if (unfitting.length > 0 && !flags.quiet) {
    const columns = nameList(unfitting.map(safeText));
    standardError().write(
      `logmr: values of ${columns} do not fit their type and are NULL here: --explain shows types, --format sets them.\n`,
    );
  }
  if (counters.unparsed === 0) return;
  // Most answers left out nothing, and need no parser.
  const { isOfUnparsed, sourceOfQuery } = await import("../../engine/sql/compile-query.js");
  if (isOfUnparsed(sql)) return;
  const source = (sourceOfQuery(sql) ?? "").replaceAll("'", "''");
  const shown = inDoubleQuotes(`SELECT _file, _raw FROM unparsed('${source}') LIMIT ${SHOWN_OF_CLUSTER}`);
  const wayOut = `See some: logmr query ${shown}${formatFlag(format)} --node ${shellWord(node)}`;
  note(counters, undefined, wayOut, flags);
}

/** A job's status does not say how many lines were read. */
type Counted = Pick<ScanCounters, "unparsed"> & Partial<Pick<ScanCounters, "lines">>;

function note(
  { lines, unparsed }: Counted,
  first: FirstLeftOut | undefined,
  wayOut: string,
  { quiet, strict }: LeftOutFlags,
): void {
  if (strict) process.exitCode ??= EXIT.input;
  if (quiet) return;
  const amount = lines === undefined ? `${unparsed}` : `${unparsed} of ${lines}`;
  const noun = (lines ?? unparsed) === 1 ? "line" : "lines";
  const why = first === undefined ? "" : ` ${whyFirst(first)}`;
  const text = `${amount} ${noun} left out: not in the file's format.${why}`;
  standardError().write(`logmr: ${safeText(text)}\n  ${safeText(wayOut)}\n`);
}

const whyFirst = ({ place, path, format, reason }: FirstLeftOut): string =>
  `The first is ${place} of ${path === STDIN ? "standard input" : path}, read as ${format}: ${reason}.`;

const formatFlag = (format: string | null | undefined): string =>
  format === undefined || format === null ? "" : ` --format ${shellWord(format)}`;

function showCommand({ files, format }: ReadFiles, firstPath: string | undefined): string {
  const shown = files.length > MAX_FILES && firstPath !== undefined ? [firstPath] : files;
  const columns = shown.length === 1 && !/[*?[{]/.test(shown[0] ?? "") ? "_raw" : "_file, _raw";
  const command = `logmr query "SELECT ${columns} FROM unparsed()"${formatFlag(format)} ${shown.map(fileWord).join(" ")}`;
  return shown.includes(STDIN) ? `See them: send the same input to ${command}` : `See them: ${command}`;
}

const detectCommand = ({ files }: ReadFiles): string =>
  `See what the files are: logmr detect ${files.slice(0, MAX_FILES).map(fileWord).join(" ")}`;

/** A name that begins with a dash would be taken for a flag. */
const fileWord = (path: string): string => shellWord(path !== STDIN && path.startsWith("-") ? `./${path}` : path);

const inDoubleQuotes = (text: string): string => `"${text.replace(/[\\"$`]/g, String.raw`\$&`)}"`;
