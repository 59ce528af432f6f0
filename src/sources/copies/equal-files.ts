/** Finds copies among the files of a query, such as `access.log.bak` of `access.log`: both count, which is seldom meant. */

import { closeSync, readSync } from "node:fs";
import type { FileLook } from "./file-look.js";
import { repeatedNumbers } from "./repeated-numbers.js";

/** Smaller logs are often alike, such as those of programs that only said that they start. */
const MIN_BYTES = 4096;
/** Of its beginning and its end: a log that differs from another one has other times there. */
const COMPARED_BYTES = 4096;
/** Sums of first bytes there are. */
const HEADS = 2 ** 32;

/** Groups of paths whose files seem to have the same bytes, without those left out. `open` and `headOf`: as for repeated files. */
export function equalFiles(
  look: FileLook,
  leftOut: ReadonlySet<string>,
  open: (path: string) => number | undefined,
  headOf: (place: number) => number = () => 0,
): readonly (readonly [string, ...string[]])[] {
  // Of each file a number that equal files share: most are told apart by that, and need not be opened.
  const keys = new Float64Array(look.size);
  let place = 0;
  for (const [path, seen] of look) {
    const isCompared = seen?.isRegular === true && seen.size >= MIN_BYTES && !leftOut.has(path);
    keys[place] = isCompared ? seen.size * HEADS + headOf(place) : Number.NaN;
    place += 1;
  }
  const repeated = repeatedNumbers(keys);
  const groups = new Map<string, [string, ...string[]]>();
  if (repeated.size === 0) return [];
  place = 0;
  for (const [path, seen] of look) {
    const key = keys[place];
    place += 1;
    if (seen === undefined || key === undefined || !repeated.has(key)) continue;
    const ends = endsOf(path, seen.size, open);
    if (ends === undefined) continue;
    const bytes = `${seen.size} ${ends}`;
    const group = groups.get(bytes);
    if (group === undefined) groups.set(bytes, [path]);
    else group.push(path);
  }
  return [...groups.values()].filter((group) => group.length > 1);
}

function endsOf(path: string, size: number, open: (path: string) => number | undefined): string | undefined {
  const descriptor = open(path);
  if (descriptor === undefined) return undefined;
  try {
    const ends = Buffer.alloc(2 * COMPARED_BYTES);
    readSync(descriptor, ends, 0, COMPARED_BYTES, 0);
    readSync(descriptor, ends, COMPARED_BYTES, COMPARED_BYTES, size - COMPARED_BYTES);
    return ends.toString("latin1");
  } catch {
    return undefined;
  } finally {
    closeSync(descriptor);
  }
}
