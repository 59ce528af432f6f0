/** Prepares the files of a data directory, other than its store, for another key. */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { NOTES_FILE, SUSPECTS_FILE } from "../../executor/open-thread-pool.js";
import { columnsDirectory } from "../../keep/columns/column-directory.js";
import { convertSegments } from "../../keep/convert-segments.js";
import { ARRIVALS_FILE, SHARED_ARRIVALS_FILE } from "../../sources/arrivals/growth-store.js";
import { convertGapRecords } from "../../sources/gaps/gap-records.js";
import { nodeIndexDirectory } from "../../sources/index/index-directories.js";
import { GENERATIONS_FILE, SHARED_GENERATIONS_FILE } from "../../sources/table/file-generations.js";
import { ZONES_FILE } from "../../sources/zones/remembered-zones.js";
import { convertAuditLogs } from "./audit-log.js";
import type { DataKeys } from "./key-file.js";

/** Rewrites the audit log, the kept logs and the gaps, and deletes the state that the node rebuilds. It can be repeated after a crash. Throws on I/O errors. */
export function convertFiles(dataDir: string, keys: DataKeys, hadKey: boolean): void {
  for (const name of [
    GENERATIONS_FILE,
    SHARED_GENERATIONS_FILE,
    ARRIVALS_FILE,
    SHARED_ARRIVALS_FILE,
    ZONES_FILE,
    NOTES_FILE,
    SUSPECTS_FILE,
  ])
    rmSync(join(dataDir, name), { force: true });
  rmSync(nodeIndexDirectory(dataDir), { recursive: true, force: true });
  rmSync(columnsDirectory(dataDir), { recursive: true, force: true });
  convertAuditLogs(dataDir, keys, hadKey);
  const change = { key: keys.key, oldKey: hadKey ? keys.oldKey : undefined };
  convertSegments(dataDir, change);
  convertGapRecords(dataDir, change);
}
