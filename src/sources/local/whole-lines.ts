/**
 * Excludes the incomplete last line that a buffered writer leaves in a log. Groups that include it cannot be updated
 * incrementally, so every refresh would read all logs again.
 */

import { endOfLastLine } from "../files/read-at.js";
import { copyOf, type InputFile } from "../model/source.js";
import { withReader } from "../reading/open-reader.js";

/** Smaller inputs are read again just as quickly. */
const LARGE_LIVE_BYTES = 8 * 1024 * 1024;
/** The last line of a file that has been idle this long is treated as complete. */
const QUIET_MS = 60_000;

/** `wallMs` is the current time in milliseconds since the epoch. Throws an InputError if a file is gone. */
export function withWholeLines(inputs: readonly InputFile[], wallMs: number): readonly InputFile[] {
  if (inputs.reduce((sum, { size = 0 }) => sum + size, 0) < LARGE_LIVE_BYTES) return inputs;
  return inputs.map((input) => {
    const { size, mtimeMs, encoding, versionPath } = input;
    if (size === undefined || encoding !== undefined || versionPath !== undefined || wallMs - mtimeMs >= QUIET_MS)
      return input;
    return { ...copyOf(input), size: withReader(input, (read) => endOfLastLine(read, size)) || size };
  });
}
