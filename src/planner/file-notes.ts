/** What holders tell of their files, as an answer repeats it. */

import { nameList } from "../base/name-list.js";
import type { SourceFile } from "./source-files.js";

/** A thousand nodes may rotate their logs at once. */
const MAX_NOTES = 20;

/** One note for all holders that say the same: `web on web-1, web-2: "a.log.1.gz" is left out: …`. */
export function fileNotes(files: readonly Pick<SourceFile, "source" | "holders" | "description">[]): readonly string[] {
  const holdersOf = new Map<string, Set<string>>();
  for (const { source, holders, description } of files) {
    if (description.note === undefined) continue;
    const key = `${source}\0${description.note}`;
    const names = holdersOf.get(key) ?? new Set<string>();
    for (const { name } of holders) names.add(name);
    holdersOf.set(key, names);
  }
  const notes = [...holdersOf].map(([key, names]) => {
    const [source = "", note = ""] = key.split("\0");
    return `${source} on ${nameList([...names].sort())}: ${note}`;
  });
  const more = notes.length - MAX_NOTES;
  return [...notes.sort().slice(0, MAX_NOTES), ...(more > 0 ? [`There are ${more} more notes on files.`] : [])];
}
