/**
 * `columns/` in the data directory has one subdirectory with a random name. Scans never create it, so after it has been renamed,
 * a scan that still reads removed text cannot store that text again.
 */

import { randomUUID } from "node:crypto";
import { existsSync, readdirSync, renameSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";

const DELETED = "deleted.";

export const columnsDirectory = (dataDir: string): string => join(dataDir, "columns");

/** Deletes all stored columns, except in the subdirectory `spared`. They are unusable as soon as this is called. Rejects with a system error. */
export async function deleteColumns(dataDir: string, spared?: string): Promise<void> {
  const root = columnsDirectory(dataDir);
  const names = existsSync(root) ? readdirSync(root).filter((name) => name !== spared) : [];
  const paths = names.map((name) => {
    if (name.startsWith(DELETED)) return join(root, name);
    const path = join(root, DELETED + randomUUID());
    renameSync(join(root, name), path);
    return path;
  });
  for (const path of paths) await rm(path, { recursive: true, force: true, maxRetries: 3 });
}
