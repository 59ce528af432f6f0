/** Watches the directories of a source while its logs are idle, so that they need not be polled often. */

import { type FSWatcher, readdirSync, statSync, watch } from "node:fs";
import { join, relative } from "node:path";

/** Each takes one of the user's inotify watches. */
const MAX_DIRECTORIES = 4096;

/** Returns the root and the directories below it, or undefined if there are too many. */
function directoriesIn(root: string, excluded: readonly string[]): readonly string[] | undefined {
  const found = [root];
  for (const directory of found) {
    try {
      for (const entry of readdirSync(directory, { withFileTypes: true })) {
        const path = join(directory, entry.name);
        if (entry.isDirectory() && !excluded.includes(path)) found.push(path);
      }
    } catch {
      // The follower reports a directory that cannot be listed.
    }
    if (found.length > MAX_DIRECTORIES) return undefined;
  }
  return found;
}

/** Returns when a file was last created, renamed or removed, in Unix milliseconds, or Infinity if that is unknown. */
export function lastChangeMs(root: string, excluded: readonly string[]): number {
  const changeMsOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
  return Math.max(...(directoriesIn(root, excluded)?.map(changeMsOf) ?? [Infinity]));
}

export interface ChangedDirectory {
  /** Relative to the root, with a trailing slash. It is empty for the root itself. */
  readonly path: string;
  readonly names: readonly string[];
  /** When an entry was last added or removed, in Unix milliseconds. */
  readonly changedMs: number;
}

/** Returns the directories whose entries have changed since a Unix time in milliseconds, or undefined if that is unknown. */
export function changedDirectories(
  root: string,
  excluded: readonly string[],
  sinceMs: number,
): readonly ChangedDirectory[] | undefined {
  try {
    return directoriesIn(root, excluded)
      ?.map((path) => ({ path, changedMs: statSync(path).mtimeMs }))
      .filter(({ changedMs }) => changedMs >= sinceMs)
      .map(({ path, changedMs }) => ({
        path: path === root ? "" : `${relative(root, path)}/`,
        names: readdirSync(path),
        changedMs,
      }));
  } catch {
    return undefined;
  }
}

/**
 * Calls `onChange` once, at the first change, because a busy log would cause an event for every line. Returns a function that
 * stops watching, or undefined if the directories cannot be watched.
 */
export function watchOnce(root: string, excluded: readonly string[], onChange: () => void): (() => void) | undefined {
  const watchers: FSWatcher[] = [];
  const stop = (): void => {
    for (const watcher of watchers.splice(0)) watcher.close();
  };
  const fire = (): void => {
    stop();
    onChange();
  };
  try {
    for (const directory of directoriesIn(root, excluded) ?? [])
      watchers.push(watch(directory, fire).on("error", fire));
  } catch {
    stop();
  }
  return watchers.length === 0 ? undefined : stop;
}
