/** Where substring indexes and the time summaries of local files are stored. */

import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";

/** The user's cache, as the XDG Base Directory Specification defines it. */
function userCacheDirectory(): string {
  const { XDG_CACHE_HOME: cache = "" } = process.env;
  return join(isAbsolute(cache) ? cache : join(homedir(), ".cache"), "logmr");
}

export const userIndexDirectory = (): string => join(userCacheDirectory(), "index");

export const userTimesDirectory = (): string => join(userCacheDirectory(), "times");

export const nodeIndexDirectory = (dataDir: string): string => join(dataDir, "index");
