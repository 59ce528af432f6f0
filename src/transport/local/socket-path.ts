/** Paths of Unix sockets. */

import { join } from "node:path";

/** Operating systems allow 92 to 108 bytes, and some Node versions silently truncate longer paths. */
const MAX_PATH_BYTES = 91;

/** Returns undefined if the path is too long for a Unix socket. */
export function socketPath(directory: string, name: string): string | undefined {
  const path = join(directory, name);
  return Buffer.byteLength(path) > MAX_PATH_BYTES ? undefined : path;
}
