/**
 * LMDB keeps deleted values in free pages until it reuses them, so erasing them takes a new file. The old file stays open, without
 * a name, until its replacement is in use.
 */

import { existsSync, readdirSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { replaceFile } from "../../../runtime/replace-file.js";
import { createLockFile, type Environment, openEnvironment } from "./environment.js";

/** Exists while an erasure is unfinished, so that the next start repeats it. */
const markerIn = (dataDir: string): string => join(dataDir, "erase-free-pages");

/** Throws on I/O errors. */
export const beginErasure = (dataDir: string): void => replaceFile(markerIn(dataDir), new Uint8Array(), 0o600);

export const endErasure = (dataDir: string): void => rmSync(markerIn(dataDir), { force: true });

export const hasUnfinishedErasure = (dataDir: string): boolean => existsSync(markerIn(dataDir));

/** Removes the cache file at `path`, its lock and its damaged copies, and opens an empty one. Throws on I/O errors. */
export function recreateCache(path: string): Environment {
  const related = readdirSync(dirname(path)).filter((name) => name.startsWith(basename(path)));
  for (const name of related) rmSync(join(dirname(path), name));
  createLockFile(path);
  return openEnvironment(path, true);
}
