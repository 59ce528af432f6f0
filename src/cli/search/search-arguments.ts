/** The arguments and options that the commands with a search text share. */

import { existsSync } from "node:fs";
import { Command, Option, type ParseOptionsResult } from "commander";
import { splitGlob } from "../../base/glob.js";
import { shellWord } from "../../base/shell-word.js";
import { MAX_CONTEXT, MAX_LIMIT } from "../../client/search/search-request.js";
import {
  type GrepFlags,
  parseSearch,
  phraseTerm,
  regexReadingOf,
  type Search,
  searchTextOf,
} from "../../engine/front/search.js";
import { readingFlags } from "../../planner/reading-flags.js";
import { platform } from "../../runtime/platform.js";
import { isJournalName } from "../../sources/journal/journal-name.js";
import { displayName, isS3Url, isUrl } from "../../sources/model/object-url.js";
import type { CustomFormatFlags } from "../options/formats-option.js";
import { GROUP } from "../options/option-groups.js";
import { hasDefaultCluster, inputsOrPipe } from "../options/piped-input.js";
import { addInputOptions, addQuietOptions, type QueryFlags } from "../options/query-options.js";
import { listOption } from "../options/repeatable-option.js";
import { noSeekOption, seekOption } from "../options/seek-options.js";
import { outputOf, wholeNumber } from "../options/value-parsers.js";
import { printNotes } from "../output/result-notes.js";
import { combinedFlagsHint, foreignFlagHint, misusedFlagHint } from "./foreign-flags.js";
import { RECORD_OUTPUTS, type RecordOutput } from "./record-printer.js";

export interface SearchFlags extends Omit<QueryFlags, "output">, GrepFlags {
  readonly e?: readonly string[];
  readonly filesWithMatches?: boolean;
  readonly lines?: number;
  readonly output?: RecordOutput;
  /** True with `--seek`, and false with `--no-seek`. */
  readonly seek?: boolean;
}

/** A negated term such as `-healthz`, as opposed to an option such as `-n5`. */
export const NEGATED_TERM = /^-(?![nABC]\d+$)[^\s\d-]./;

/** A command whose search text may start with a hyphen. Otherwise `-error` would be read as `-e rror`. */
export class SearchCommand extends Command {
  override parseOptions(args: string[]): ParseOptionsResult {
    const takesValue = (flag = ""): boolean =>
      this.options.some(({ required, short, long }) => required && (short === flag || long === flag));
    const end = args.includes("--") ? args.indexOf("--") : args.length;
    const isTerm = (word: string, index: number): boolean =>
      index < end && NEGATED_TERM.test(word) && !takesValue(args[index - 1]);
    const hints = args.filter(isTerm).flatMap((word) => combinedFlagsHint(word) ?? []);
    printNotes(hints, { quiet: args.includes("--quiet") });
    const misuse = misusedFlagHint((flag) => {
      const at = args.findIndex((word, index) => word === flag && index < end && !takesValue(args[index - 1]));
      return (at >= 0 && takesValue(flag) && args[at + 1]) || "";
    });
    if (misuse !== undefined) this.error(`error: ${misuse}`, { code: "commander.invalidArgument" });
    // A NUL, which no argument can have, hides the hyphen from the parser.
    const parsed = super.parseOptions(args.map((word, index) => (isTerm(word, index) ? `\0${word}` : word)));
    const [unknown = ""] = parsed.unknown;
    const hint = foreignFlagHint(unknown);
    if (hint !== undefined)
      this.error(`error: unknown option '${unknown}'; ${hint}`, { code: "commander.unknownOption" });
    const restored = (words: readonly string[]): string[] => words.map((word) => word.replace("\0", ""));
    return { operands: restored(parsed.operands), unknown: restored(parsed.unknown) };
  }
}

/** Several `-e` are alternatives, as in grep. */
export const searchTextOption = (): Option =>
  listOption("-e <text>", "search for this text; all arguments are then inputs");

export const ignoreCaseOption = (): Option =>
  new Option("-i, --ignore-case", "ignore case even in terms with capitals");

/** Spaces around a text matter to grep. A space before a hyphen only keeps a negated term from being read as a flag. */
const PADDED_WORDS = /^(?=\s[^-]|.*\s$)\s*\w[\w\s.=/-]*$/;

/** Returns the advice for a text that grep reads differently. */
export function grepNotes(text: string, { invertMatch, wordRegexp }: GrepFlags, follows: boolean): readonly string[] {
  if (PADDED_WORDS.test(text))
    return [`spaces only separate terms; to match them, write the phrase ${shellWord(phraseTerm(text))}`];
  // Any other search gets its advice once it has found nothing.
  if (!invertMatch && !wordRegexp && !follows) return [];
  const search = parseSearch(text);
  const reading = regexReadingOf(search);
  if (reading !== undefined && (invertMatch || wordRegexp || reading.isClear || reading.word.includes("|")))
    return [`${reading.word} is searched for as text; for a regular expression, write -E ${shellWord(reading.source)}`];
  const isPhrase = search.terms.length > 1 && search.terms.every(({ node }) => node.kind === "word");
  return invertMatch && isPhrase
    ? ["-v omits the records that have all of these words, in any order; for the exact phrase, add -F"]
    : [];
}

/** Parses the search of a command line from its alternatives. Throws a QueryError that points at a mistake. */
export function searchOf(
  texts: readonly string[],
  flags: GrepFlags & Pick<SearchFlags, "quiet">,
  follows = false,
): Search {
  const search = parseSearch(searchTextOf(texts, flags));
  if (!flags.fixedStrings && !flags.extendedRegexp)
    printNotes(texts.flatMap((text) => grepNotes(text, flags, follows)).slice(0, 1), flags);
  return search;
}

/** Returns the search whose terms are highlighted. That of `-w` would include the characters around a word. */
export const highlightedOf = (texts: readonly string[], flags: GrepFlags): Search =>
  parseSearch(searchTextOf(texts, { ...flags, wordRegexp: false }));

const NOT_LISTED = ["lines", "cursor", "fields", "explain"];

/** `defaultLines` describes the default of `-n`. `moreOutputs` are further values of `--output`. */
export function addSearchOptions(command: Command, defaultLines: string, moreOutputs: readonly string[] = []): Command {
  command
    .optionsGroup("Search options:")
    .addOption(searchTextOption())
    .addOption(ignoreCaseOption())
    .option("-v, --invert-match", "select the records that do not match")
    .option("-w, --word-regexp", "match only whole words")
    .addOption(new Option("-F, --fixed-strings", "take the text literally").conflicts("extendedRegexp"))
    .option("-E, --extended-regexp", "take the text as a regular expression")
    .addOption(
      new Option("-l, --files-with-matches", "print only the names of the files with a match").conflicts(NOT_LISTED),
    )
    .option(
      "-n, --lines <count>",
      `print only the newest matches (default: ${defaultLines})`,
      wholeNumber(0, MAX_LIMIT),
    )
    .addOption(seekOption())
    .addOption(noSeekOption());
  const outputs = [...RECORD_OUTPUTS, ...moreOutputs];
  const output = new Option(
    "--output <format>",
    `print as ${outputs.join(", ")} (default: text on a terminal, else raw)`,
  );
  addInputOptions(command)
    .optionsGroup(GROUP.output)
    .addOption(output.argParser(outputOf(outputs)));
  return addQuietOptions(command, "notes, progress and the summary");
}

/** The flags of the commands that print records. */
export interface RecordFlags extends Omit<SearchFlags, "output"> {
  readonly fields?: string;
  readonly all?: boolean;
  readonly afterContext?: number;
  readonly beforeContext?: number;
  readonly context?: number;
}

/** Adds `-A`, `-B` and `-C`. */
export function addContextOptions(command: Command): Command {
  const count = wholeNumber(0, MAX_CONTEXT);
  return command
    .option("-A, --after-context <count>", "print this many records of the same file after each match", count)
    .option("-B, --before-context <count>", "print this many records before each match", count)
    .option("-C, --context <count>", "print this many records before and after each match", count);
}

export const fieldsOption = (): Option =>
  new Option(
    "--fields <names>",
    "print only these fields, such as time,status,message (in a pipe, as ndjson)",
  ).helpGroup(GROUP.output);

/** The first argument is the search text, unless `-e` gives it. */
export function splitSearchArguments(
  args: readonly string[],
  { e }: Pick<SearchFlags, "e">,
): { readonly texts: readonly string[]; readonly inputs: readonly string[] } {
  return e === undefined ? { texts: args.slice(0, 1), inputs: args.slice(1) } : { texts: e, inputs: args };
}

/** Matches a file name that was probably mistyped. */
const LIKE_LOG_PATH = /^\S+[.](?:log|jsonl?|txt|gz)$|^(?:[.]|\/var)\/\S+$/;

/** Matches what could be the name of a file or directory. A /regex/ is not one. */
const LIKE_PATH = /^(?!\/[^/]+\/$)[^:"]*(?:\/|\.\w)[^:"]*$/;

/**
 * Like {@link splitSearchArguments}, but a first argument that names an existing input is an input, and piped data is the
 * default input. If there is nothing else to read, an argument that matches `likePath` is an input too, so that the error names it.
 */
export async function splitOptionalText(
  args: readonly string[],
  flags: Pick<SearchFlags, "e" | "node" | "quiet">,
  likePath = LIKE_PATH,
): Promise<ReturnType<typeof splitSearchArguments>> {
  const [first] = args;
  if (flags.e === undefined && first !== undefined && NEGATED_TERM.test(first) && !existsSync(first))
    return { texts: [first], inputs: await inputsOrPipe(args.slice(1), flags) };
  if (
    flags.e !== undefined ||
    first === undefined ||
    startsWithUrlInput(args, flags.node) ||
    (await namesInput(first, flags.node))
  )
    return { texts: flags.e ?? [], inputs: await inputsOrPipe(args, flags) };
  const { texts, inputs: named } = splitSearchArguments(args, flags);
  const inputs = await inputsOrPipe(named, flags);
  if (inputs.length === 0 && likePath.test(first) && flags.node === undefined && !hasDefaultCluster())
    return { texts: [], inputs: args };
  if (LIKE_LOG_PATH.test(first)) printNotes([`no file is named "${first}", so it is the search text`], flags);
  return { texts, inputs };
}

/** An HTTP URL is also plausible search text, and must not be requested by accident. */
function startsWithUrlInput(args: readonly string[], node: string | undefined): boolean {
  const [first = ""] = args;
  if (!isUrl(first) || node !== undefined) return false;
  return isS3Url(first) || args.every(isUrl) || LIKE_LOG_PATH.test(first.replace(/\?.*/, ""));
}

/** Whether an argument names an existing input. `level:error` has the form of a source, so the cluster is asked. */
async function namesInput(name: string, node: string | undefined): Promise<boolean> {
  if (name === "-" || existsSync(name) || (isJournalName(name) && !/\s/.test(name))) return true;
  const { directory, below } = splitGlob(platform.withSlashes(name));
  if (/[*?[{]/.test(name) && existsSync(directory || ".")) {
    const { walkFiles } = await import("../../sources/files/walk-files.js");
    // A glob in a named directory counts even if it matches nothing yet, unless it is a /regex/.
    if (directory.length > 1 && !name.endsWith("/")) return true;
    if (!name.endsWith("/") && (await walkFiles(directory, below)).paths.length > 0) return true;
  }
  if (isUrl(name) || platform.hasDrive(name)) return false;
  const [, source, glob] = /^([\w.-]+:)(\S*)$/.exec(name) ?? [];
  if (source === undefined || glob === "") return source !== undefined;
  const { allSources } = await import("../../client/remote/all-sources.js");
  // If the cluster is needed and unavailable, the command itself reports that.
  const { inputs = [] } = await allSources(node).catch(() => ({ inputs: [] }));
  return inputs.some((input) => input === source);
}

/** Returns the shell words with which a suggested command reads the same logs. */
export function inputWords(
  inputs: readonly string[],
  { node, format, formatFlags, seek }: Pick<SearchFlags, "node" | "format" | "seek"> & CustomFormatFlags,
): readonly string[] {
  const flags = flagWords({ node, ...readingFlags(format), ...formatFlags });
  const paths = inputs.map((input) => (/^-./.test(input) ? `./${input}` : displayName(input)));
  return [...paths, ...flags, ...(seek === undefined ? [] : [seek ? "--seek" : "--no-seek"])].map(shellWord);
}

/** Returns `--NAME` and the value for each flag that has one. */
export const flagWords = (flags: Readonly<Record<string, string | undefined>>): readonly string[] =>
  Object.entries(flags).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, value]));
