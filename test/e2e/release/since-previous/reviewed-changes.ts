/** Reads the list of intended differences from the previous release. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { compileGlob } from "../../../../src/base/glob.js";

const LIST = join(import.meta.dirname, "../reviewed-changes.txt");

/** Where a difference occurs. */
export interface Place {
  readonly input: string;
  readonly kind: string;
  readonly command: string;
  readonly aspect: string;
}

/** Parses lines such as `corpus/cri-*  *  {query,why}  rows  # A crash on stderr is one record.` Throws if one lacks its reason. */
export function readReviewedChanges(): { readonly count: number; isReviewed(place: Place): boolean } {
  const lines = readFileSync(LIST, "utf8").split("\n");
  const entries = lines.flatMap((line) => {
    if (line.trim() === "" || line.startsWith("#")) return [];
    const [, ...globs] = /^([^\s*]+\/\S+) +(\S+) +(\S+) +([^\s*]+) +# \S/.exec(line) ?? [];
    if (globs.length === 0) throw new Error(`expected SET/INPUT KIND COMMAND ASPECT # REASON in ${LIST}: ${line}`);
    return [globs.map((glob) => compileGlob(glob))];
  });
  return {
    count: entries.length,
    isReviewed: ({ input, kind, command, aspect }) =>
      entries.some((globs) => [input, kind, command, aspect].every((word, index) => globs[index].matches(word))),
  };
}
