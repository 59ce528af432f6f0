/** The file in which a node remembers the files and the gaps of its sources. It has paths, times and checksums, but no log text. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { decryptValue, encryptValue, type Key } from "../../runtime/encryption.js";
import { replaceFile } from "../../runtime/replace-file.js";
import { loadEntries, saveEntries } from "../files/saved-entries.js";
import type { RecordedGap } from "./judge-losses.js";
import type { SeenFile } from "./seen-file.js";

const GAPS_FILE = "gaps.json";
const OWNER_ONLY = 0o600;

export interface SourceRecord {
  readonly directory: string;
  /** When `files` were listed, in Unix milliseconds. */
  readonly polledAtMs: number;
  readonly files: readonly SeenFile[];
  readonly gaps: readonly RecordedGap[];
}

/** Returns the records by source, or none if the file is missing or damaged. */
export function loadRecords(dataDir: string): ReadonlyMap<string, SourceRecord> {
  const isRecord = ({ files, gaps }: SourceRecord): boolean => Array.isArray(files) && Array.isArray(gaps);
  return loadEntries(join(dataDir, GAPS_FILE), isRecord);
}

export function saveRecords(dataDir: string, records: ReadonlyMap<string, SourceRecord>): void {
  // If this fails, the next change saves everything.
  saveEntries(join(dataDir, GAPS_FILE), [...records]);
}

/** Rewrites the file for another key. A file that `oldKey` does not open has been rewritten already. Throws on I/O errors. */
export function convertGapRecords(dataDir: string, keys: Readonly<Record<"key" | "oldKey", Key | undefined>>): void {
  const path = join(dataDir, GAPS_FILE);
  let content: Uint8Array | undefined;
  try {
    content = decryptValue(keys.oldKey, GAPS_FILE, readFileSync(path));
    JSON.parse(String(content));
  } catch {
    return;
  }
  if (content !== undefined) replaceFile(path, encryptValue(keys.key, GAPS_FILE, content), OWNER_ONLY);
}
