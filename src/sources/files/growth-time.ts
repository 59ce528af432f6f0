/** Decides whether the modification time of a file is the time at which its last line was logged. */

import type { FileStat } from "../model/file-state.js";

/** A copy or a download takes at most this long, plus the time for its bytes at this rate. Few logs grow as fast. */
const COPY = { startMs: 500, bytesPerMs: 500 };

type Times = Pick<FileStat, "size" | "mtimeMs" | "birthtimeMs">;

/** Whether the modification time is that of a copy. A file system that records no creation reports 0. */
export function isWrittenAtOnce({ size, mtimeMs, birthtimeMs }: Times): boolean {
  const writingMs = mtimeMs - birthtimeMs;
  return writingMs >= 0 && writingMs < COPY.startMs + size / COPY.bytesPerMs;
}

/** Returns the modification time, unless the file is a copy, or that time was set to one before its creation. */
export const growthTimeOf = (file: Times): number | undefined =>
  file.mtimeMs < file.birthtimeMs || isWrittenAtOnce(file) ? undefined : file.mtimeMs;
