/** Releases up to 0.4 round large inode numbers. These conversions let a node resume after an upgrade or a rollback. */

import { roundedIdentity } from "../../sources/files/file-identity.js";
import type { ListedLog } from "../streams/keeper-ports.js";
import type { TrackedFile } from "./tracked-file.js";

/**
 * Returns the rounded identities to save for the files with large inode numbers. Of the files that share one, an older release
 * lists only the first path. The others get none, so that it reads their segments.
 */
export function roundedIdentities(files: Iterable<TrackedFile>): ReadonlyMap<TrackedFile, string> {
  const firsts = new Map<string, TrackedFile>();
  for (const file of files) {
    if (file.largeInode !== "exact" || !file.isListed) continue;
    const rounded = roundedIdentity(file.identity);
    if (file.path <= (firsts.get(rounded) ?? file).path) firsts.set(rounded, file);
  }
  return new Map([...firsts].map(([rounded, file]) => [file, rounded]));
}

/** Returns the exact identities of those files with a rounded one that are listed. Their text must still be verified. */
export function exactIdentities(
  files: Iterable<TrackedFile>,
  listed: ReadonlyMap<string, ListedLog>,
): ReadonlyMap<TrackedFile, string> {
  const byOrigin = new Map([...files].map((file) => [file.origin, file]));
  const found = new Map<TrackedFile, string>();
  const likenessOf = (file: TrackedFile, entry: ListedLog | undefined): number =>
    entry === undefined
      ? -1
      : 4 * Number(entry.path === file.path) +
        2 * Number(entry.path.startsWith(file.log)) +
        Number(file.hasStat(entry.stat));
  for (const [identity, entry] of listed) {
    if (typeof entry.stat.ino === "number") continue;
    const file = byOrigin.get(`${roundedIdentity(identity)} ${entry.stat.birthtimeMs}`);
    if (file && likenessOf(file, entry) > likenessOf(file, listed.get(found.get(file) ?? "")))
      found.set(file, identity);
  }
  return found;
}
