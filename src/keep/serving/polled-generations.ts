/** Tells when a query needs no poll of the keeper, because its own listing shows that the keeper's files have only grown. */

import { orElse } from "../../base/or-else.js";
import type { SourceCopier } from "../copying/source-copier.js";
import type { TrackedFile } from "../copying/tracked-file.js";
import type { DirectoryListing, ListedFile } from "./file-snapshot.js";

/** The generation that each file had in a listing before one of its polls. An append does not change it, and anything else does. */
const polled = new WeakMap<TrackedFile, string>();

/** Call it after a poll that has followed the listing. */
export function notePolled({ tracker }: SourceCopier, { files }: DirectoryListing): void {
  for (const { identity = "", generation } of files) {
    const file = tracker.withIdentity(identity);
    if (file !== undefined && generation !== undefined) polled.set(file, generation);
  }
}

/** Whether a poll would leave a listed file as it is. */
function isKnown(copier: SourceCopier, listed: ListedFile): boolean {
  const file = copier.tracker.withIdentity(listed.identity ?? "");
  if (file?.path !== listed.path || !file.isListed || listed.generation === undefined) return false;
  if (polled.get(file) !== listed.generation) return false;
  // The lines that a query has seen are kept, even if their file is then truncated.
  return file.hasStat(listed) && !file.reader?.hasUnread;
}

/** A file that has been removed can still grow. */
const hasEnded = (file: TrackedFile): boolean =>
  file.text === undefined ||
  (!file.reader?.hasUnread && orElse(() => file.hasStat(file.text?.stat() ?? file.stat), false));

/** Whether the listing has exactly the files that the keeper follows, each with the path and the text that the keeper knows. */
export function hasOnlyGrown(copier: SourceCopier, { files, duplicates, moved }: DirectoryListing): boolean {
  const tracked = [...copier.tracker.files];
  return (
    duplicates.length + moved.length === 0 &&
    tracked.filter(({ isListed }) => isListed).length === files.length &&
    tracked.every((file) => !file.isPending && !copier.isUndecided(file) && (file.isListed || hasEnded(file))) &&
    files.every((listed) => isKnown(copier, listed))
  );
}
