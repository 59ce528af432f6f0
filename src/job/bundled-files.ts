/** A bundle is one entry of a manifest that holds many short files, one after another. Only its holder sees the files. */

import type { ByteRange } from "./tree.js";

/** The range of a bundle that is one file. Its records have this `_file`, and offsets from `start`. */
export interface BundledFile extends ByteRange {
  readonly fileName: string;
}

/** A holder lists at least this many of its newest removed logs singly, so a shorter listing has no bundles of logs. */
export const MIN_UNBUNDLED_LOGS = 1024;
