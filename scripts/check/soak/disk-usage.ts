/** Measures files and directories that change meanwhile. */

import { lstatSync, readdirSync } from "node:fs";
import { join } from "node:path";

export interface DiskUsage {
  /** The allocated blocks, because LMDB's files are sparse. */
  readonly bytes: number;
  readonly files: number;
}

export const totalOf = (parts: readonly DiskUsage[]): DiskUsage => ({
  bytes: parts.reduce((sum, { bytes }) => sum + bytes, 0),
  files: parts.reduce((sum, { files }) => sum + files, 0),
});

export function diskUsageOf(path: string): DiskUsage {
  try {
    const stats = lstatSync(path);
    const own = { bytes: stats.blocks * 512, files: Number(stats.isFile()) };
    return stats.isDirectory() ? totalOf([own, ...Object.values(entriesOf(path))]) : own;
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return totalOf([]);
    throw error;
  }
}

/** Returns the usage of each entry of a directory, by its name. */
export const entriesOf = (directory: string): Readonly<Record<string, DiskUsage>> =>
  Object.fromEntries(readdirSync(directory).map((name) => [name, diskUsageOf(join(directory, name))]));
