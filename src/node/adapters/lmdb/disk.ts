/** Reports the usage of the disk that holds a data directory. */

import { statfsSync } from "node:fs";

/** `freeBytes` counts only the space available to unprivileged users. */
export interface DiskUse {
  readonly freeBytes: number;
  readonly totalBytes: number;
}

/** Throws if the path does not exist. */
export function diskUseAt(path: string): DiskUse {
  const { bavail, blocks, bsize } = statfsSync(path);
  return { freeBytes: bavail * bsize, totalBytes: blocks * bsize };
}
