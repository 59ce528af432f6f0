/** Finds the other logs whose lines a new file has, as after `cat app.log.1 app.log` or `sort -m`. */

import { basename, dirname } from "node:path";
import { unrotatedPath } from "../../base/rotated-names.js";
import type { ByteRange } from "../../job/tree.js";
import { containmentOf, type IndexedText, indexOf } from "../sameness/contained-range.js";
import type { Stream } from "../segments/segment-format.js";
import type { StreamCopy } from "../streams/stream-copy.js";
import type { StreamTable } from "../streams/stream-table.js";
import type { NewVersion } from "./new-version.js";
import { isVisible, type StreamMatcher } from "./stream-matcher.js";

/** Of the other logs in the directory, this many of the newest are compared. All rotated files of the log itself are. */
const MAX_NEIGHBORS = 16;

export interface MergedLog {
  readonly copy: StreamCopy;
  readonly range: ByteRange;
}

const isBelow = (path: string, other: string): boolean =>
  dirname(other) === "." || path.startsWith(`${dirname(other)}/`);

/** Whether two paths are of one log, of which one may have been rotated into a subdirectory. */
export const isSameLog = (one: string, other: string): boolean =>
  basename(unrotatedPath(one)) === basename(unrotatedPath(other)) && (isBelow(one, other) || isBelow(other, one));

/** Returns the streams next to the `known` ones, whose lines the text is known to have, that may also be in it. */
export async function mergeCandidates(
  version: NewVersion,
  known: readonly StreamCopy[],
  { table, withNeighbors }: { readonly table: StreamTable; readonly withNeighbors: boolean },
): Promise<readonly StreamCopy[]> {
  const isOwn = ({ log }: Stream): boolean => known.some(({ stream }) => isSameLog(stream.log, log));
  const isNeighbor = ({ path }: Stream): boolean =>
    withNeighbors && known.some(({ stream }) => dirname(stream.path) === dirname(path));
  const isOther = (one: Stream): boolean => isVisible(one) && known.every(({ stream }) => stream.id !== one.id);
  const streams = table
    .filter((one) => isOther(one) && (isOwn(one) || isNeighbor(one)))
    .toSorted((one, other) => other.mtimeMs - one.mtimeMs);
  const candidates: StreamCopy[] = [];
  for (const stream of [...streams.filter(isOwn), ...streams.filter((one) => !isOwn(one)).slice(0, MAX_NEIGHBORS)]) {
    const copy = table.open(stream);
    const mayFit = isOwn(stream) && copy.keptBytes < version.text.size && candidates.length < MAX_NEIGHBORS;
    if (copy.keptBytes > 0 && ((await version.overlaps(copy)) ?? mayFit)) candidates.push(copy);
  }
  return candidates;
}

/** Returns the candidates that the text has merged. It yields after each read. */
export async function* mergedLogs(
  version: NewVersion,
  known: readonly StreamCopy[],
  candidates: readonly StreamCopy[],
  matcher: StreamMatcher,
): AsyncGenerator<void, readonly MergedLog[]> {
  const merged: MergedLog[] = [];
  const indexes: IndexedText[] = [];
  for (const copy of candidates) {
    const text = matcher.textOf(copy);
    const found = yield* version.containmentOf(copy, text, true);
    if (found === undefined || found.ofLog < 0.5) continue;
    // A program may write the same records to two logs, such as one for errors and one for everything.
    let isShared = false;
    for (const [at, old] of [...known, ...merged.map((one) => one.copy)].entries()) {
      indexes[at] ??= yield* indexOf(matcher.textOf(old));
      isShared ||= (yield* containmentOf(text, indexes[at], copy.recordFormat)) !== undefined;
    }
    if (!isShared) merged.push({ copy, range: found.range });
  }
  return merged;
}
