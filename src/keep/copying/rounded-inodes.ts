/** Releases up to 0.4 round large inode numbers. This conversion lets a node resume after an upgrade. */

import { roundedIdentity } from "../../sources/files/file-identity.js";
import type { ListedLog } from "../streams/keeper-ports.js";
import type { TrackedFile } from "./tracked-file.js";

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
