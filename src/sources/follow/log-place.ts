/** Where followed logs are: the local file system, or a directory that a node serves. */

import { constants, existsSync, lstatSync, openSync, readdirSync, realpathSync } from "node:fs";
import { basename, dirname, join, normalize } from "node:path";
import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { orElse } from "../../base/or-else.js";
import { firstWordOf, unrotatedPath } from "../../base/rotated-names.js";
import { ConfinedDirectory, type SourceScope } from "../files/confined-directory.js";
import { directoryState } from "../files/directory-state.js";
import { identityOf } from "../files/file-identity.js";
import { snapshotOf } from "../files/snapshot.js";
import { FileSource } from "../local/file-source.js";
import type { FileStat } from "../model/file-state.js";
import { asInputError, InputError } from "../model/input-error.js";
import type { Listing } from "../model/source.js";

export interface LogPlace {
  /** Returns one listing for each pattern. A pattern that matches nothing is not an error. */
  list(): Promise<readonly Listing[]>;
  /** Returns a descriptor for the caller to close, or undefined if the file is gone. Throws an InputError. */
  open(path: string): number | undefined;
  namesIn(directory: string): readonly string[];
  /** Maps a path to its location in the file system. */
  locate(path: string): string;
  /** Returns the path next to which a log is rotated. For a symlink, that may be its target. */
  rotatedAt(path: string): string;
  /** The identities of files that are never followed. */
  readonly excluded?: ReadonlySet<string>;
}

/** `patterns` are files, directories and globs. */
export function localPlace(patterns: readonly string[]): LogPlace {
  const source = new FileSource({});
  const listOrEmpty = (pattern: string): Promise<Listing> =>
    source.list(pattern).catch((error: unknown) => {
      if (!(error instanceof InputError)) throw error;
      return { files: new Map(), problems: error.code === "no-match" ? [] : [error] };
    });
  return {
    list: () => Promise.all(patterns.map(listOrEmpty)),
    open(path) {
      try {
        return openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
      } catch (cause) {
        const error = asInputError(cause, path);
        if (error instanceof InputError && error.code === "missing") return undefined;
        throw error;
      }
    },
    namesIn: (directory) => readdirSync(directory),
    locate: (path) => path,
    // Ignores errors, which listing or opening the matched files reports.
    rotatedAt: (path) => orElse(() => (lstatSync(path).isSymbolicLink() ? realpathSync(path) : path), path),
  };
}

/** Paths are relative to the source's directory, and confined to it. */
export function sourcePlace(scope: SourceScope, globs: readonly string[]): LogPlace {
  const directory = new ConfinedDirectory(scope);
  const names = new Cache<string, { readonly state: string; readonly names: readonly string[] }>({
    ...CACHES.directoryNames,
    bytesOf: (entry, path) => entry.names.reduce((sum, { length }) => sum + length + 24, 150 + path.length),
  });
  const withPath = (error: InputError): InputError =>
    error.code === "skipped" ? error : InputError.about(error.code, error.path, error.message);
  const list = async (glob: string): Promise<Listing> => {
    const listing = await directory.list(glob);
    return { ...listing, problems: listing.problems.map(withPath) };
  };
  return {
    list: () => Promise.all(globs.map(list)),
    open(path) {
      const file = directory.open(path);
      if (file instanceof InputError) throw withPath(file);
      return file?.descriptor;
    },
    namesIn(path) {
      const { state, isLocal } = directoryState(directory.locate(path));
      const known = names.get(path);
      if (known !== undefined && known.state === state) return known.names;
      const found = directory.namesIn(path);
      if (isLocal && state !== undefined) names.set(path, { state, names: found });
      return found;
    },
    locate: (path) => directory.locate(path),
    rotatedAt: (path) => path,
  };
}

export interface ListedFile {
  readonly path: string;
  readonly stat: FileStat;
  /**
   * - `matched`: a pattern matches the path.
   * - `rotated`: the name is that of a rotated file of a matched log.
   * - `nearby`: the name is similar, as in `access.log.old`. Such a file counts only if a followed file was moved there.
   */
  readonly relation: "matched" | "rotated" | "nearby";
}

export interface ListedLogs {
  /** By identity, so a file with several names occurs once. */
  readonly files: Map<string, ListedFile>;
  readonly problems: readonly InputError[];
}

/**
 * Lists the files that the patterns match, and the files to which they may have been rotated. `followed` are normalized paths
 * that matched earlier: between a rename and the creation of its successor, a log matches nothing.
 */
export async function listLogs(place: LogPlace, followed: readonly string[]): Promise<ListedLogs> {
  const listings = await place.list();
  const matched = new Map(listings.flatMap(({ files }) => [...files]));
  const files = new Map<string, ListedFile>();
  const add = (path: string, stat: FileStat | undefined, relation: ListedFile["relation"]): void => {
    if (stat?.isRegular !== true) return;
    const identity = identityOf(stat);
    if (!files.has(identity) && !place.excluded?.has(identity)) files.set(identity, { path, stat, relation });
  };
  for (const [path, stat] of matched) add(path, stat, "matched");
  const logs = new Set([...matched].map(([path, stat]) => normalize(stat?.isSymlink ? place.rotatedAt(path) : path)));
  for (const path of followed) logs.add(path);
  const nearby = nearbyPaths(place, logs).filter((path) => !matched.has(path));
  for (const [path, stat] of snapshotOf(nearby, place.locate)) {
    add(path, stat, logs.has(unrotatedPath(path)) ? "rotated" : "nearby");
  }
  return { files, problems: listings.flatMap(({ problems }) => problems) };
}

/**
 * If a file's directory is gone, returns its nearest remaining ancestor, with a trailing slash. The top of a relative path is
 * the empty string.
 */
export function parentOfRemovedDirectory(place: LogPlace, path: string): string | undefined {
  let directory = dirname(path);
  while (directory !== dirname(directory) && !existsSync(place.locate(directory))) directory = dirname(directory);
  if (directory === dirname(path)) return undefined;
  return directory === "." ? "" : join(directory, "/");
}

/** Returns the files in the directories of `logs` whose names start with the same word as one of them. */
function nearbyPaths(place: LogPlace, logs: ReadonlySet<string>): readonly string[] {
  const wordsByDirectory = new Map<string, Set<string>>();
  for (const path of logs) {
    const words = wordsByDirectory.get(dirname(path)) ?? new Set();
    wordsByDirectory.set(dirname(path), words.add(firstWordOf(basename(path))));
  }
  return [...wordsByDirectory].flatMap(([directory, words]) =>
    // Ignores errors, which listing or opening the matched files reports.
    orElse(() => place.namesIn(directory), [])
      .filter((name) => words.has(firstWordOf(name)))
      .map((name) => join(directory, name)),
  );
}
