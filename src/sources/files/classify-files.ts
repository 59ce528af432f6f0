/**
 * Compares two listings by inode, for tail, gap detection and the keeper. It does no I/O. Each caller proves by its own text
 * whether an added file is a copy of a lost one. See docs/internals/decisions/0140-file-identity.md.
 */

import type { FileStat } from "../model/file-state.js";

/** Where a file of the earlier listing was. */
export interface Sighting {
  readonly path: string;
  readonly identity: string;
  /** Undefined if the inode cannot have been reused, as while the file is open. */
  readonly birthtimeMs?: number | undefined;
}

interface Entry {
  readonly path: string;
  readonly stat?: Pick<FileStat, "birthtimeMs">;
}

/** A `truncated` file has lost its text. The inode of a `replaced` one belongs to a new file. In both cases, the entry is also `added`. */
export type FileChange<Known, Listed> =
  | { readonly kind: "unmoved" | "renamed"; readonly file: Known; readonly entry: Listed }
  | { readonly kind: "truncated" | "replaced" | "removed"; readonly file: Known }
  | { readonly kind: "added"; readonly entry: Listed };

export interface FileEvidence<Known, Listed> {
  sightingOf(file: Known): Sighting;
  /** Returns false if the inode is known to have another text now. `entry` is undefined if the inode is not listed. */
  hasText(file: Known, entry: Listed | undefined): boolean;
}

/** Yields one change for each known file, and then the added files. `listed` is by identity. */
export function* classifyFiles<Known, Listed extends Entry>(
  known: Iterable<Known>,
  listed: ReadonlyMap<string, Listed>,
  { sightingOf, hasText }: FileEvidence<Known, Listed>,
): Generator<FileChange<Known, Listed>> {
  const unclaimed = new Map(listed);
  for (const file of known) {
    const { path, identity, birthtimeMs } = sightingOf(file);
    const entry = unclaimed.get(identity);
    const isReused = birthtimeMs !== undefined && birthtimeMs !== entry?.stat?.birthtimeMs;
    if (!hasText(file, entry)) yield { kind: isReused ? "replaced" : "truncated", file };
    else if (entry === undefined) yield { kind: "removed", file };
    else {
      unclaimed.delete(identity);
      yield { kind: entry.path === path ? "unmoved" : "renamed", file, entry };
    }
  }
  for (const entry of unclaimed.values()) yield { kind: "added", entry };
}
