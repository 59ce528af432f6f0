/**
 * The list of a holder's private files stays on that holder. The job's manifest has one entry for all of them, which is one
 * span of the tree. The holder expands that entry into a manifest of its own, and computes the span as that manifest's root.
 */

import { getOrCreate } from "../base/get-or-create.js";
import type { FileKind, Manifest } from "./manifest.js";
import { fileCountOf } from "./manifest-entry.js";

/** Asks a holder to keep the list of its files, and to return a summary in their place. */
export interface SummaryRequest {
  /** The holder returns the files themselves if it has at most this many. */
  readonly maxFiles: number;
  /** See `Seek`. The holder computes the offsets. */
  readonly newestBytes?: number | undefined;
  /** Whether growing spans are divided. See `ManifestFile.tailDigests`. */
  readonly repeats: boolean;
  /** Whether access logs get a list of their own. */
  readonly separatesAccessLogs: boolean;
  /** Whether the selections are separate tables. Only the files that the same selections match then share a list. */
  readonly separatesSelections: boolean;
}

/** One of several globs of a source that a holder lists at once. */
export interface Selection {
  readonly glob: string;
  /** The right side of a JOIN may be a table, so the requested format and extent do not apply to it. */
  readonly isJoined: boolean;
  /** See `DescribeRequest.glob`. */
  readonly isExact?: boolean;
}

/** What a planner needs to know about the files whose list a holder keeps.  */
export interface ListingSummary {
  readonly fileCount: number;
  /** Set for a small query, if the files are so few that a job would name them. */
  readonly paths?: readonly string[];
  readonly kinds: readonly FileKind[];
  /** The first distinct notes of the files. */
  readonly notes: readonly string[];
  /** The paths and sizes of the first files that are not read from segments, to name them while the holder is down. */
  readonly onDisk: readonly (readonly [path: string, bytes: number])[];
}

const ordinals = new WeakMap<Manifest, readonly number[]>();

/** Returns the number of the job's files that precede an entry. Rows are ordered by it. */
export function ordinalOf(manifest: Manifest, entry: number): number {
  if (manifest.kinds === undefined) return entry;
  const known = getOrCreate(ordinals, manifest, () => {
    let next = manifest.precedingFiles ?? 0;
    return manifest.files.map((entry) => {
      next += fileCountOf(entry);
      return next - fileCountOf(entry);
    });
  });
  return known[entry] ?? 0;
}
