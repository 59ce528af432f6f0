/** Where substring indexes are stored. */

import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";

/** The indexes of local queries, in the user's cache as the XDG Base Directory Specification defines it. */
export function userIndexDirectory(): string {
  const { XDG_CACHE_HOME: cache = "" } = process.env;
  return join(isAbsolute(cache) ? cache : join(homedir(), ".cache"), "logmr", "index");
}

export const nodeIndexDirectory = (dataDir: string): string => join(dataDir, "index");
