/** Finds the other logs whose lines a new file has, as after `cat app.log.1 app.log` or `sort -m`. */

import { basename, dirname } from "node:path";
import { unrotatedPath } from "../../base/rotated-names.js";
import type { ByteRange } from "../../job/tree.js";
import { containmentOf, hasAllLines, type IndexedText, indexOf } from "../sameness/contained-range.js";
import { areCopies } from "../sameness/verdict.js";
import type { Stream } from "../segments/segment-format.js";
import type { StreamCopy } from "../streams/stream-copy.js";
import type { StreamTable } from "../streams/stream-table.js";
import { type NewVersion, timesOf } from "./new-version.js";
import { isVisible, type StreamMatcher } from "./stream-matcher.js";

/** Of the other logs in the directory, this many of the newest are compared. All rotated files of the log itself are. */
const MAX_NEIGHBORS = 16;

export interface MergedLog {
  readonly copy: StreamCopy;
  readonly range: ByteRange;
  /** The text may lack lines of that range, and is not an edit of them. */
  readonly isPartial: boolean;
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

/** Returns the candidates that the text has merged with the streams that it has `replaced` or `extended`. It yields after each read. */
export async function* mergedLogs(
  version: NewVersion,
  { replaced, extended }: Readonly<Record<"replaced" | "extended", readonly StreamCopy[]>>,
  candidates: readonly StreamCopy[],
  matcher: StreamMatcher,
): AsyncGenerator<void, readonly MergedLog[]> {
  const merged: MergedLog[] = [];
  const indexes = new Map<StreamCopy, IndexedText>();
  for (const copy of candidates) {
    const text = matcher.textOf(copy);
    // Only a new version of a log can be an edit of that log's earlier lines.
    const isOwn = replaced.some(
      (one) =>
        one === copy ||
        (isSameLog(one.stream.log, copy.stream.log) && (timesOf(copy)?.[0] ?? 0) < (timesOf(one)?.[0] ?? 1)),
    );
    const found = yield* version.containmentOf(copy, text, !isOwn);
    const hasMost = found !== undefined && found.ofLog >= 0.5;
    const hasAll = hasMost && found.range.start === 0 && found.range.end === text.size;
    const changed = isOwn && !hasAll ? yield* version.changedRangeOf(copy, text) : undefined;
    const range = changed ?? (hasMost || isOwn ? found?.range : undefined);
    if (range === undefined) continue;
    // A program may write the same records to two logs, such as one for errors and one for everything.
    let isShared = false;
    const others = [...(isOwn ? [] : extended), ...merged.map((one) => one.copy)].filter(
      (one) => !areCopies(one.stream, copy.stream),
    );
    for (const old of [...replaced, ...others]) {
      if (isShared || old === copy || !isVisible(old.stream)) continue;
      const index = indexes.get(old) ?? (yield* indexOf(matcher.textOf(old)));
      indexes.set(old, index);
      isShared = (yield* containmentOf(text, index, copy.recordFormat)) !== undefined;
    }
    if (isShared) continue;
    const isEdited = isOwn && (hasMost || changed !== undefined);
    merged.push({ copy, range, isPartial: !isEdited && !(yield* hasAllLines(text, range, version.text)) });
  }
  return merged;
}
