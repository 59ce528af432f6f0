/** Reports the directories at the destination that have segments, but that no query reads. */

import { nameList } from "../../base/name-list.js";
import { safeText } from "../../base/safe-text.js";
import type { Listing } from "../../ports/source-catalog.js";
import { keepersOfDirectory } from "../segments/keeper-store.js";
import type { SegmentArchive } from "../segments/segment-archive.js";
import { segmentsAmong, strayDirectoriesAmong } from "../segments/stored-segments.js";
import { nodeDirectory, type SegmentStore } from "../stores/segment-store.js";

type Notes = NonNullable<Listing["notes"]>;

/** Returns a note for each of these subdirectories of a source that has segments, and is not named like a node's. */
export async function misnamedDirectoryNotes(source: SegmentStore, names: readonly string[]): Promise<Notes> {
  const notes: { readonly text: string }[] = [];
  for (const name of names.filter((one) => keepersOfDirectory(one).length === 0)) {
    const store = source.below(name);
    // Such a directory may be anything, such as `lost+found`.
    const objects = await store.list().catch(() => []);
    if (segmentsAmong(objects).length + strayDirectoriesAmong(objects).length === 0) continue;
    const problem = `No query reads the kept logs in ${store.location}, because that is not the directory of any node name`;
    notes.push({ text: safeText(`${problem}. Rename it to ${nodeDirectory(name)}, or move it away.`) });
  }
  return notes;
}

export function nestedDirectoryNotes({ strayDirectories, stores }: SegmentArchive): Notes {
  if (strayDirectories.length === 0) return [];
  const problem = `No query reads the kept logs in ${nameList(strayDirectories)}, inside a node's directory in ${stores.remote?.location}`;
  return [{ text: safeText(`${problem}. Move each of them up, beside the directories of the nodes.`) }];
}
