/** The notes that holders attach to their files, merged for display with a result. */

import { groupsOf } from "../../base/group-by.js";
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
  const remarks = files.filter(({ description }) => description.note !== undefined);
  const notes = groupsOf(remarks, ({ source, description }) => `${source}\0${description.note}`).map((same) => {
    const [{ source, description }] = same;
    const names = new Set(same.flatMap(({ holders }) => holders.map(({ name }) => name)));
    return `${source} on ${nameList([...names].sort())}: ${description.note}`;
  });
  return limitSimilarNotes(notes.sort().map((text) => noteOf("file-remark", text)));
}
