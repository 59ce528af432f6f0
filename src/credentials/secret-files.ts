/** Locates and reads the files that contain secrets. */

import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";

const TRUST = "trust";

export const CLUSTER_FILE = "cluster.json";

export const trustDirectory = (dataDir: string): string => join(dataDir, TRUST);

export const hasClusterFile = (dataDir: string): boolean => existsSync(join(trustDirectory(dataDir), CLUSTER_FILE));

/** Reads a file, but throws if it is world-readable. */
export function readSecret(path: string, encoding: BufferEncoding = "utf8"): string {
  if ((statSync(path).mode & 0o004) !== 0) throw new Error("it is world-readable; restrict it with chmod 600");
  return readFileSync(path, encoding);
}
