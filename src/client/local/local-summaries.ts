/** Decides which local files have time summaries, and stores those in the user's cache. */

import { lazy } from "../../base/lazy.js";
import { reachOf } from "../../engine/front/formats.js";
import { SEMANTICS_VERSION } from "../../job/manifest.js";
import type { Seek } from "../../job/request.js";
import { GivenFile } from "../../planner/local/given-files.js";
import type { SummaryStore } from "../../ports/summary-store.js";
import { MIN_BYTES_PER_THREAD } from "../../runtime/prestarted-threads.js";
import { userTimesDirectory } from "../../sources/index/index-directories.js";
import { SummaryFiles } from "../../sources/index/summary-files.js";
import type { InputFile } from "../../sources/local/inputs.js";
import { isStale } from "../../sources/sampling/seek-time.js";

/** Reading a smaller file takes about as long as checking and loading its summary. */
const MIN_BYTES = { plain: 1024 * 1024, encoded: 64 * 1024 };

const files = lazy(() => new SummaryFiles(userTimesDirectory(), SEMANTICS_VERSION));

/** A member of an archive has no inode of its own, and the threads of a scan divide a Parquet file in ways of their own. */
function isSummarized({ locator, size = 0, encoding, version, versionPath }: InputFile): boolean {
  const isOwnFile = locator.kind === "file" && version !== undefined && versionPath === undefined;
  const minBytes = encoding === undefined ? MIN_BYTES.plain : MIN_BYTES.encoded;
  return size >= minBytes && isOwnFile && locator.object === undefined && encoding !== "parquet";
}

export const hasStoredSummary = (input: InputFile): boolean => isSummarized(input) && files().has(input.locator.path);

/** Whether a search that starts at a time will probably read enough of a file without a summary to need a second thread. */
export function needsLongPass(input: InputFile, { sinceMs, bisects = false }: Seek): boolean {
  const { size = 0, encoding, mtimeMs } = input;
  if (sinceMs === undefined || bisects) return false;
  const isLarge = encoding === undefined && size >= 2 * MIN_BYTES_PER_THREAD;
  return isLarge && !isStale(mtimeMs, sinceMs) && isSummarized(input) && !hasStoredSummary(input);
}

export const LOCAL_SUMMARY_STORE: SummaryStore = {
  savesEveryScan: true,

  textOf(file) {
    if (!(file instanceof GivenFile) || !isSummarized(file.input)) return undefined;
    const { locator, encoding, version } = file.input;
    const start = locator.within?.start ?? 0;
    const found = version && files().identify(locator.path, version, { start, end: start + file.scanSize });
    if (found === undefined) return undefined;
    // The last record of a block can extend past the end of that block.
    const sealedSize = encoding === undefined ? Math.max(0, found.linesBytes - reachOf(file.format)) : 0;
    return { id: found.id, sealedSize };
  },

  load: ({ id }) => files().load(id),
  save: ({ id }, summary) => files().save(id, summary),
};
