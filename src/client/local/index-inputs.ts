/** Builds the substring indexes of local files, for `logmr index`. */

import { messageOf } from "../../base/message-of.js";
import { IndexBuilder } from "../../engine/front/text-index.js";
import { isSource } from "../../sources/files/is-source.js";
import { userIndexDirectory } from "../../sources/index/index-directories.js";
import { indexFile } from "../../sources/index/index-file.js";
import { type IndexSizes, IndexStore, indexNameOf, isIndexable } from "../../sources/index/index-store.js";
import { type InputFile, inspectInputs } from "../../sources/local/inputs.js";
import { asInputError, InputError } from "../../sources/model/input-error.js";
import { STDIN } from "../../sources/reading/stdin-reader.js";
import { CommandError, EXIT, usageError } from "../exit-codes.js";

export interface IndexedInputs extends IndexSizes {
  /** The number of indexes that were built, and of those that were up to date. */
  readonly built: number;
  readonly current: number;
  /** The files that have no index by design, such as plain text. */
  readonly skipped: readonly string[];
  readonly failures: readonly Error[];
}

/** An index that no query has used for this long is deleted. Its log is probably gone. */
const MAX_UNUSED_MS = 90 * 86_400_000;

/** `onProgress` receives stored bytes. Throws an InputError for a pattern that matches nothing, or a {@link CommandError}. */
export async function indexInputs(
  patterns: readonly string[],
  onProgress?: (doneBytes: number, totalBytes: number) => void,
): Promise<IndexedInputs> {
  for (const pattern of patterns) {
    if (!(await isSource(pattern))) continue;
    throw usageError(`"${pattern}" is not a local file; nodes index their sources in the background`);
  }
  if (patterns.includes(STDIN)) throw usageError("standard input cannot be indexed; name the files");
  const failures: Error[] = [];
  const onUnreadable = (error: unknown, path: string): void => void failures.push(asInputError(error, path));
  const inputs = await inspectInputs(patterns, { keepsDuplicates: true, findsDoubts: false, onUnreadable });
  const directory = userIndexDirectory();
  const store = new IndexStore(directory);
  const builder = new IndexBuilder();
  const files = inputs.filter(isIndexable);
  const totalBytes = files.reduce((sum, { size = 0 }) => sum + size, 0);
  const totals = { built: 0, current: 0, textBytes: 0, indexBytes: 0 };
  const index = (file: InputFile): void => {
    const name = indexNameOf(file);
    const known = store.verify(name);
    const { textBytes, indexBytes } = known ?? indexFile(file, name, store, builder);
    totals[known === undefined ? "built" : "current"] += 1;
    totals.textBytes += textBytes;
    totals.indexBytes += indexBytes;
  };
  let doneBytes = 0;
  for (const file of files) {
    try {
      index(file);
    } catch (error) {
      if (!(error instanceof InputError)) throw unwritable(directory, error);
      failures.push(error);
    }
    doneBytes += file.size ?? 0;
    onProgress?.(doneBytes, totalBytes);
  }
  for (const name of store.names)
    if ((store.statOf(name)?.mtimeMs ?? 0) < Date.now() - MAX_UNUSED_MS) store.remove(name);
  store.removeUnfinished();
  return { ...totals, skipped: inputs.flatMap((input) => (isIndexable(input) ? [] : input.path)), failures };
}

function unwritable(directory: string, error: unknown): unknown {
  if (!(error instanceof Error && "errno" in error)) return error;
  const problem = `cannot store an index in ${directory}: ${messageOf(error)}`;
  const advice = "free some space, or set XDG_CACHE_HOME to another directory";
  return new CommandError(EXIT.failed, `${problem}; ${advice}`, error);
}
