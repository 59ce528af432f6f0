/** Sockets in directories, which a file system shows to all processes of its machine. */

import { join } from "node:path";

/** Systems take 92 to 108, and some versions of Node cut what is longer. */
const MAX_PATH_BYTES = 91;

/** Undefined where the path is too long for a socket. */
export function socketPath(directory: string, name: string): string | undefined {
  const path = join(directory, name);
  return Buffer.byteLength(path) > MAX_PATH_BYTES ? undefined : path;
}
