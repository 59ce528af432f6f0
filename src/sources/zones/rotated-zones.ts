/** Finds the zone of a log in its other files. They are looked up in the directory, so the result does not depend on the query. */

import { lstatSync, readdirSync, type Stats, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { groupBy } from "../../base/group-by.js";
import { orElse } from "../../base/or-else.js";
import { isCompressedPath, rotationOf, unrotatedPath } from "../../base/rotated-names.js";
import { EDGE_BYTES, formatAsOf, wallClockOf } from "../../engine/front/formats.js";
import { withFile } from "../../runtime/with-file.js";
import { readerAt, readRange } from "../files/read-at.js";
import { type ObservedZone, zoneByCreation, zoneByModification } from "./zone-evidence.js";

/** Only the newest files of a log are examined. */
const MAX_FILES = 4;
/** An estimate of the memory of an entry, apart from its names. */
const ENTRY_BYTES = 200;

interface RotatedFiles {
  readonly mtimeMs: number;
  /** The names of the newest uncompressed files of each log that has been rotated, newest first. */
  readonly byLog: ReadonlyMap<string, readonly string[]>;
}

const directories = new Cache<string, RotatedFiles>({
  ...CACHES.rotatedFiles,
  bytesOf: ({ byLog }) => ENTRY_BYTES * (1 + byLog.size),
});

const observed = new Cache<string, ObservedZone | undefined>({
  ...CACHES.rotatedZones,
  bytesOf: (_, key) => ENTRY_BYTES + key.length,
});

function rotatedFilesIn(directory: string): RotatedFiles["byLog"] {
  const { mtimeMs } = statSync(directory);
  const known = directories.get(directory);
  if (known?.mtimeMs === mtimeMs) return known.byLog;
  const byLog = new Map<string, readonly string[]>();
  for (const [log, names] of groupBy(readdirSync(directory), unrotatedPath)) {
    if (names.length === 1) continue;
    const plain = names.filter((name) => !isCompressedPath(name)).map((name) => ({ name, age: rotationOf(name).age }));
    // Names with a date sort by it.
    plain.sort((left, right) => left.age - right.age || (left.name < right.name ? 1 : -1));
    byLog.set(log, [
      ...new Set([...(names.includes(log) ? [log] : []), ...plain.slice(0, MAX_FILES).map(({ name }) => name)]),
    ]);
  }
  directories.set(directory, { mtimeMs, byLog });
  return byLog;
}

function readZone(path: string, stats: Stats, format: string, machine: string | undefined): ObservedZone | undefined {
  const { size, mtimeMs, birthtimeMs: createdMs } = stats;
  return withFile(path, (descriptor) => {
    const edgeAt = (start: number): Uint8Array => readRange(readerAt(descriptor), start, Math.min(size, EDGE_BYTES));
    const edges = { bytes: edgeAt(0), end: edgeAt(Math.max(0, size - EDGE_BYTES)) };
    const clock = wallClockOf(formatAsOf(format, mtimeMs), edges);
    const times = { mtimeMs, createdMs };
    return clock && (zoneByModification(clock, times, { machine }) ?? zoneByCreation(clock, times, machine));
  });
}

function zoneOfFile(path: string, format: string, machine: string | undefined): ObservedZone | undefined {
  // A symlink may lead out of a source.
  const stats = lstatSync(path);
  if (!stats.isFile() || stats.size === 0) return undefined;
  const key = JSON.stringify([path, stats.ino, stats.size, stats.mtimeMs, format, machine]);
  if (observed.has(key)) return observed.get(key);
  const zone = readZone(path, stats, format, machine);
  observed.set(key, zone);
  return zone;
}

/** `location` is the absolute path of one file of a log, and `format` is its format. Files that cannot be read are ignored. */
export function zoneByRotation(
  location: string,
  format: string,
  machine: string | undefined,
): ObservedZone | undefined {
  const [directory, own] = [dirname(location), basename(location)];
  for (const name of orElse(() => rotatedFilesIn(directory).get(unrotatedPath(own)), undefined) ?? []) {
    const zone = name === own ? undefined : orElse(() => zoneOfFile(join(directory, name), format, machine), undefined);
    if (zone !== undefined) return zone;
  }
  return undefined;
}
