/**
 * Notices that a source's directory has been unmounted or replaced. An empty mount point looks like a source whose files were
 * removed, except that it is another directory: its device or inode differs from that of the one that had the files.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { orElse } from "../../base/or-else.js";
import { replaceFile } from "../../runtime/replace-file.js";

const ROOTS_FILE = "roots.json";

/** By a source's path, the identity of the directory that last had entries. Each thread has its own. */
let identities = new Map<string, string>();
let savedIn: string | undefined;
const keptRoots = new Set<string>();

/** The segments of a kept source answer for a directory that was deleted and created again, so only another device makes it missing. */
export const markKeptRoot = (root: string): void => void keptRoots.add(root);

const deviceOf = (identity: string): string | undefined => identity.split(" ")[0];

/** Makes this thread remember the directories across restarts, because a disk most often fails to mount at boot. */
export function saveRootsIn(dataDir: string): void {
  const path = join(dataDir, ROOTS_FILE);
  identities = orElse(() => new Map<string, string>(JSON.parse(readFileSync(path, "utf8"))), new Map());
  savedIn = path;
}

function save(): void {
  const path = savedIn;
  // A full disk must not stop queries.
  if (path !== undefined) orElse(() => replaceFile(path, JSON.stringify([...identities]), 0o600), undefined);
}

/** Call it with each listing. `hasFiles` tells whether that has found any. */
export function isReplacedByEmpty(root: string, identity: string, hasFiles: boolean): boolean {
  const known = identities.get(root);
  // A directory that cannot be listed is reported for that.
  const hasEntries = hasFiles || orElse(() => readdirSync(root).length > 0, true);
  const isRecreated = keptRoots.has(root) && known !== undefined && deviceOf(known) === deviceOf(identity);
  if (hasEntries ? known === identity : known !== identity && !isRecreated) return !hasEntries && known !== undefined;
  if (hasEntries) identities.set(root, identity);
  else identities.delete(root);
  save();
  return false;
}
