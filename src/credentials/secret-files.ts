/** Locates and reads the files that contain secrets. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { platform } from "../runtime/platform.js";

const TRUST = "trust";

export const CLUSTER_FILE = "cluster.json";

/** Has the certificate and key of a restricted node, which has no cluster file. */
const ENROLLMENT_FILE = "restricted.json";

export const enrollmentFile = (dataDir: string): string => join(dataDir, TRUST, ENROLLMENT_FILE);

export const trustDirectory = (dataDir: string): string => join(dataDir, TRUST);

export const hasClusterFile = (dataDir: string): boolean => existsSync(join(trustDirectory(dataDir), CLUSTER_FILE));

/** Reads a file, but throws if it is world-readable. */
export function readSecret(path: string, encoding: BufferEncoding = "utf8"): string {
  const exposure = platform.exposureOf(path);
  if (exposure !== undefined) throw new Error(`it ${exposure}`);
  return readFileSync(path, encoding);
}
