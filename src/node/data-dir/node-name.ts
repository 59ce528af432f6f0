/** Stores a node's name in its data directory, so that `--name` is needed only once and a new hostname changes nothing. */

import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { succeeds } from "../../base/or-else.js";
import { replaceFile } from "../../runtime/replace-file.js";

const NAME_FILE = "name";
/** The hostname at the first start. deploy/systemd/logmr-join reads both files. */
const DEFAULT_NAME_FILE = "default-name";

const readName = (path: string): string | undefined =>
  (existsSync(path) && readFileSync(path, "utf8").trim()) || undefined;

/** Returns `given`, the name given last, or the first `fallback`, in that order of preference. Throws on I/O errors. */
export function resolveName(dataDir: string, given: string | undefined, fallback: string): string {
  const path = join(dataDir, NAME_FILE);
  const stored = readName(path);
  if (given === undefined) return stored ?? defaultName(dataDir, fallback);
  if (given !== stored) replaceFile(path, `${given}\n`, 0o644);
  return given;
}

function defaultName(dataDir: string, fallback: string): string {
  const path = join(dataDir, DEFAULT_NAME_FILE);
  const stored = readName(path);
  if (stored !== undefined) return stored;
  // A node must be able to start on a full disk. The next start stores the name.
  succeeds(() => replaceFile(path, `${fallback}\n`, 0o644));
  return fallback;
}

/** Lets the copy of a data directory take the name of its own machine. */
export const deleteDefaultName = (dataDir: string): void => rmSync(join(dataDir, DEFAULT_NAME_FILE), { force: true });
