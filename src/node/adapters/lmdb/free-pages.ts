/**
 * LMDB keeps deleted values in free pages until it reuses them, and an open file cannot be replaced. So a node that has deleted
 * results on request erases them at its next start.
 */

import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Key } from "../../../runtime/encryption.js";
import { replaceFile } from "../../../runtime/replace-file.js";
import { closeEnvironment, type Environment, openEnvironment } from "./environment.js";
import { convertRecords } from "./record-tables.js";

const markerIn = (dataDir: string): string => join(dataDir, "erase-free-pages");

/** Throws on I/O errors. */
export const requestErasure = (dataDir: string): void => replaceFile(markerIn(dataDir), new Uint8Array(), 0o600);

export const isErasureRequested = (dataDir: string): boolean => existsSync(markerIn(dataDir));

/** Replaces the records file at `path` with a copy of its values, and opens that. If the disk is full, the next start retries. */
export async function withoutFreePages(
  dataDir: string,
  path: string,
  records: Environment,
  key: Key | undefined,
): Promise<Environment> {
  await convertRecords(records, path, { key, oldKey: key }).then(
    () => rmSync(markerIn(dataDir)),
    () => undefined,
  );
  await closeEnvironment(records);
  return openEnvironment(path, false);
}
