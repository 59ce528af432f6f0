/** Reports on stderr, and in the exit code, what a result is missing. */

import {
  isInShortfall,
  keptText,
  namesWithVerb,
  omittedNodes,
  type Shortfall,
  shortfallOf,
} from "../../analysis/shortfall.js";
import { logList } from "../../base/log-names.js";
import { safeText } from "../../base/safe-text.js";
import { printableCommand, shellWord } from "../../base/shell-word.js";
import { EXIT } from "../../client/exit-codes.js";
import { missingText } from "../../client/missing-text.js";
import { type NotesLength, noteLines, rankNotes } from "../../client/note-lines.js";
import type { FirstUnparsedLine, QueryResult, UnparsedLines } from "../../client/query-client.js";
import { parseSpec, printSpec, withoutFieldSets } from "../../engine/front/format-spec.js";
import { coverageText } from "../../job/coverage-text.js";
import { masksOf, withoutMasks } from "../../job/masks.js";
import { type Note, noteOf, noteTexts } from "../../job/note.js";
import { commandFor, printMessage } from "./print-message.js";
import { standardError } from "./standard-streams.js";

const STDIN = "-";
/** With more files than this, the suggested command names only the first file that has unparsed lines. */
const MAX_FILES = 4;
/** LIMIT of the suggested command for a cluster, which may have millions of unparsed lines. */
const CLUSTER_EXAMPLES = 10;

export interface NoteFlags {
  readonly quiet?: boolean;
  readonly verbose?: boolean;
  readonly strict?: boolean;
}

/** How the inputs were read, for the commands that notes suggest. */
interface ReadFlags extends NoteFlags {
  readonly node?: string | undefined;
  readonly format?: string | undefined;
}

export function printNotes(notes: readonly string[], { quiet }: NoteFlags = {}): void {
  if (!quiet) for (const note of notes) printMessage(safeText(note));
}

/** Without `leftOut`, unparsed lines are not reported. */
type NotedResult = Pick<QueryResult, "notes" | "status"> & Partial<Pick<QueryResult, "leftOut" | "patterns">>;

/**
 * Prints the notes of a result that matter, or all of them with `--verbose`, and returns all of them. A preview or an
 * incomplete result is reported even with `--quiet`. It sets the exit code, as do unparsed lines with `--strict`.
 */
export function noteWarnings(result: NotedResult, flags: ReadFlags, length: NotesLength = "usual"): readonly Note[] {
  const shortfall = shortfallOf(result.status, result.notes);
  const coverage = coverageNotes(result.status, shortfall, flags);
  printNotes(noteTexts(coverage));
  if (coverage.length > 0) process.exitCode = EXIT.incomplete;
  const isSaid = (note: Note): boolean => result.status.state === "INCOMPLETE" && isInShortfall(note, shortfall);
  const others = noteInputs({ ...result, notes: result.notes.filter((note) => !isSaid(note)) }, flags, length);
  return rankNotes([...coverage, ...result.notes.filter(isSaid), ...others]);
}

/** Like {@link noteWarnings}, without the status. */
export function noteInputs(
  { notes, leftOut, patterns = [] }: Omit<NotedResult, "status">,
  flags: ReadFlags,
  length: NotesLength = "usual",
): readonly Note[] {
  if (leftOut !== undefined && flags.strict) process.exitCode ??= EXIT.input;
  const all = rankNotes(leftOut === undefined ? notes : [...notes, unparsedNote(leftOut, patterns, flags)]);
  if (flags.quiet) return all;
  const { shown, more } = flags.verbose ? { shown: noteTexts(all), more: [] } : noteLines(all, length);
  // A command gets a line of its own, so that it can be copied.
  const commands = new Map(all.map(({ text, parameters }) => [text, parameters.command]));
  for (const line of shown) {
    const command = commands.get(line);
    printNotes([command === undefined ? line : line.slice(0, -command.length - 1)]);
    if (command !== undefined) standardError().write(`${commandFor(standardError(), `  ${safeText(command)}`)}\n`);
  }
  if (more.length > 0)
    printNotes([`${more.length} more ${more.length === 1 ? "note" : "notes"}; --verbose prints all.`]);
  return all;
}

/** Returns the `notes` of `--stats`. */
export const notesJson = (notes: readonly Note[]): readonly Pick<Note, "code" | "text" | "files">[] =>
  notes.map(({ code, text, files }) => ({ code, text, files }));

function coverageNotes(status: QueryResult["status"], shortfall: Shortfall, { verbose }: NoteFlags): readonly Note[] {
  if (status.state === "RUNNING") return [noteOf("preview", `preview: ${coverageText(status)}; the job is running`)];
  if (status.state !== "INCOMPLETE") return [];
  const [kept, omitted] = [keptText(shortfall), omittedNodes(shortfall)];
  const cause = omitted.length === 0 ? "" : `${namesWithVerb(omitted)} unavailable, so `;
  const missing = missingText({ ...status, absentHolders: omitted }, verbose ? (files) => files.join(", ") : logList);
  const parts = [kept, !shortfall.lacksOnlyLater && `${cause}${coverageText(status)}. The rest is missing: ${missing}`];
  return [noteOf("incomplete", `incomplete result: ${parts.filter(Boolean).join("; ")}`, [...new Set(status.missing)])];
}

/** Says how many lines did not parse, why the first did not, and which command shows them. */
function unparsedNote({ lines, unparsed, first }: UnparsedLines, patterns: readonly string[], flags: ReadFlags): Note {
  const amount = lines === undefined ? `${unparsed}` : `${unparsed} of ${lines}`;
  const noun = (lines ?? unparsed) === 1 ? "line" : "lines";
  const text = `skipped ${amount} ${noun} that did not parse (counted as unparsed).${first === undefined ? "" : ` ${describe(first)}`}`;
  const isWrongFormat = givenFormat(flags) !== undefined && unparsed * 2 > (lines ?? Number.POSITIVE_INFINITY);
  const command = isWrongFormat ? detectCommand(patterns, flags) : showCommand(patterns, first?.path, flags);
  return noteOf("unparsed-lines", `${text} ${command}`, first === undefined ? [] : [first.path], { command });
}

const describe = ({ place, path, format, reason }: FirstUnparsedLine): string =>
  `The first is ${place} of ${path === STDIN ? "standard input" : path}, read as ${format}: ${reason}.`;

function showCommand(patterns: readonly string[], firstPath: string | undefined, flags: ReadFlags): string {
  const { node } = flags;
  const files = patterns.length > MAX_FILES && firstPath !== undefined ? [firstPath] : patterns;
  const isOneFile = node === undefined && files.length === 1 && !/[*?[{]/.test(files[0] ?? "");
  const limit = node === undefined ? "" : ` LIMIT ${CLUSTER_EXAMPLES}`;
  const sql = `SELECT ${isOneFile ? "_raw" : "_file, _raw"} FROM unparsed()${limit}`;
  const command = `logmr query "${sql}"${flag("format", givenFormat(flags))}${flag("mask", masksOf(flags.format)?.requested)} ${files.map(fileWord).join(" ")}${flag("node", node)}`;
  return `To see them, ${files.includes(STDIN) ? "pipe the same input to" : "run"}: ${command}`;
}

/** Returns the value of `--format` without computed fields and what `--log-tz` added. */
function givenFormat(flags: ReadFlags): string | undefined {
  const format = withoutFieldSets(withoutMasks(flags.format));
  if (format === undefined) return undefined;
  const { prefixes, base } = parseSpec(format);
  if (base.kind === "detect" && base.custom.length === 0) return undefined;
  return printSpec({ prefixes: prefixes.slice(prefixes[0]?.kind === "zone" ? 1 : 0), base });
}

const detectCommand = (patterns: readonly string[], { node }: ReadFlags): string =>
  `To check the format, run: logmr detect ${patterns.slice(0, MAX_FILES).map(fileWord).join(" ")}${flag("node", node)}`;

const flag = (name: string, value: string | undefined): string =>
  value === undefined ? "" : ` --${name} ${printableCommand(shellWord(value))}`;

/** A name that begins with a dash would be parsed as a flag. */
const fileWord = (path: string): string =>
  printableCommand(shellWord(path !== STDIN && path.startsWith("-") ? `./${path}` : path));
