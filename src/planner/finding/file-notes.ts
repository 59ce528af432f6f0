/** The notes that holders attach to their files, merged for display with a result. */

import { nameList } from "../../base/name-list.js";
import type { Member } from "../../cluster/member.js";
import { limitSimilarNotes, type Note, noteOf } from "../../job/note.js";
import type { FileDescription } from "../../ports/source-catalog.js";

interface Remark {
  readonly source: string;
  readonly holders: readonly Member[];
  readonly description: Pick<FileDescription, "note">;
}

/** Holders that report the same thing share one note: `web on web-1, web-2: "a.log.1.gz" was skipped: …`. */
export function fileNotes(files: readonly Remark[]): readonly Note[] {
  const holdersByNote = new Map<string, Set<string>>();
  for (const {
    source,
    holders,
    description: { note: text },
  } of files) {
    if (text === undefined) continue;
    const key = `${source}\0${text}`;
    const names = holdersByNote.get(key) ?? new Set<string>();
    for (const { name } of holders) names.add(name);
    holdersByNote.set(key, names);
  }
  const notes = [...holdersByNote].map(([key, names]) => {
    const [source = "", note = ""] = key.split("\0");
    return `${source} on ${nameList([...names].sort())}: ${note}`;
  });
  return limitSimilarNotes(notes.sort().map((text) => noteOf("file-remark", text)));
}
