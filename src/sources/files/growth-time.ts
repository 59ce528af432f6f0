/** Decides whether the modification time of a file is the time at which its last line was logged. */

import type { FileStat } from "../model/file-state.js";

/** A copy or a download takes at most this long, plus the time for its bytes at this rate. Few logs grow as fast. */
const COPY = { startMs: 500, bytesPerMs: 500 };

/**
 * Returns the modification time, or undefined if the file was written at once. `cp -p`, `tar` and `gzip` keep the time of the
 * original, which then precedes the creation. A file system that records no creation reports 0.
 */
export function growthTimeOf({
  size,
  mtimeMs,
  birthtimeMs,
}: Pick<FileStat, "size" | "mtimeMs" | "birthtimeMs">): number | undefined {
  const writingMs = mtimeMs - birthtimeMs;
  return writingMs >= 0 && writingMs < COPY.startMs + size / COPY.bytesPerMs ? undefined : mtimeMs;
}
