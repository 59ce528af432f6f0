/** Resolves the inputs of a local query: paths, globs, directories, URLs, `journal:`, and `-` for standard input. */

import { existsSync } from "node:fs";
import { limitNotes } from "../../base/limit-notes.js";
import type { Extent } from "../../job/extent.js";
import type { ScanRange } from "../../ports/executor.js";
import type { OpenedFile } from "../../ports/source-catalog.js";
import { Discovery, listAll } from "../discover.js";
import { readContainer } from "../files/container-config.js";
import { isJournalName } from "../journal/journal-name.js";
import { confinement } from "../model/confinement.js";
import { isUrl } from "../model/object-url.js";
import type { InputFile, Listing, Source } from "../model/source.js";
import { STDIN } from "../reading/stdin-reader.js";
import { FileSource, type SamplingOptions } from "./file-source.js";
import { stdinSource } from "./stdin-source.js";

export type { InputFile };

export interface InspectionOptions extends SamplingOptions {
  /** Called for each path that cannot be read. By default, the error is thrown. */
  readonly onUnreadable?: (error: unknown, path: string) => void;
  /** See `DiscoveryRequest`. */
  readonly keepsDuplicates?: boolean;
  /** A source may omit the records outside this range. */
  readonly extent?: Extent | undefined;
  /** See `ObjectSourceOptions`. */
  readonly estimates?: boolean;
}

/** Returns the function that selects the type of source for a pattern or path. */
async function sourcesFor(
  patterns: readonly string[],
  options: InspectionOptions,
): Promise<(name: string) => Source<InputFile>> {
  const files = new FileSource(options);
  // A glob can match a file that is named `-`.
  const stdin = patterns.includes(STDIN) && confinement() === undefined ? stdinSource(options.format) : files;
  // An existing file wins over a URL. A confined process must not reveal which files exist.
  const hasUrls = patterns.some((name) => isUrl(name) && (confinement() !== undefined || !existsSync(name)));
  const objects = hasUrls ? new (await import("./object-source.js")).ObjectSource(options) : files;
  const journals = patterns.filter(isJournalName);
  const journal =
    journals.length === 0 ? files : (await import("../journal/journal-source.js")).journalSource(journals, options);
  return (name) => (name === STDIN ? stdin : isJournalName(name) ? journal : isUrl(name) ? objects : files);
}

/** Discovers and samples the inputs. Throws an InputError. */
export async function inspectInputs(
  patterns: readonly string[],
  options: InspectionOptions = {},
): Promise<readonly InputFile[]> {
  const { onUnreadable, keepsDuplicates } = options;
  const request = { patterns, sourceOf: await sourcesFor(patterns, options), wallMs: Date.now(), keepsDuplicates };
  const { files, problems } = await new Discovery().discover(request);
  for (const file of files) {
    const pod = readContainer(file.path);
    if (pod !== undefined) file.pod = pod;
  }
  const [first] = files;
  const notes: string[] = [];
  // Without any file, a note is an error too, but a real error is more likely to be the cause.
  const isNote = (problem: (typeof problems)[number]): boolean => problem.code === "skipped";
  for (const problem of [...problems.filter((one) => !isNote(one)), ...problems.filter(isNote)]) {
    if (isNote(problem) && first !== undefined) notes.push(problem.message);
    else if (onUnreadable === undefined) throw problem;
    else onUnreadable(problem, problem.path);
  }
  if (first !== undefined && notes.length > 0) first.note = [first.note ?? [], limitNotes(notes)].flat().join(" ");
  return files;
}

/** Lists the inputs without reading them. Throws an InputError. */
export const listInputs = async (patterns: readonly string[]): Promise<Listing> =>
  await listAll({ patterns, sourceOf: await sourcesFor(patterns, {}) });

/** Returns a string that changes when a file is written, rotated, added or removed. Throws an InputError. */
export async function stateOfInputs(patterns: readonly string[]): Promise<string> {
  const { files } = await listInputs(patterns);
  const states = JSON.stringify([...files].map(([path, stat]) => [path, stat?.ino, stat?.size, stat?.mtimeMs]));
  const journals = patterns.filter(isJournalName);
  return journals.length === 0
    ? states
    : states + (await import("../journal/journal-source.js")).stateOfJournals(journals);
}

export const openedInput = ({ locator, encoding }: InputFile): OpenedFile =>
  encoding === undefined ? { locator } : { locator, encoding };

/** Returns the whole input as a range to scan. */
export const scanSourceOf = (input: InputFile): OpenedFile & Pick<ScanRange, "fileName" | "start" | "end"> => ({
  fileName: input.path,
  start: 0,
  end: input.size ?? 0,
  ...openedInput(input),
});
