/** Stores a node's name in its data directory, so that `--name` is needed only once. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { replaceFile } from "../../runtime/replace-file.js";

const NAME_FILE = "name";

/** Returns `given`, the stored name, or `fallback`, in that order of preference. Throws on I/O errors. */
export function resolveName(dataDir: string, given: string | undefined, fallback: string): string {
  const path = join(dataDir, NAME_FILE);
  const stored = existsSync(path) ? readFileSync(path, "utf8").trim() : "";
  if (given === undefined) return stored === "" ? fallback : stored;
  if (given !== stored) replaceFile(path, `${given}\n`, 0o644);
  return given;
}
