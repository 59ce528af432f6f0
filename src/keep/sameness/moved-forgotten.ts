/**
 * Finds the forgotten lines of some logs in a text that has their lines in any order. A file that is still open has their text.
 * Otherwise, they are the lines that none of the logs has, as far as their times and sizes fit.
 */

import { countBefore } from "../../base/binary-search.js";
import { bytesOf, union } from "../../job/byte-ranges.js";
import type { ByteRange } from "../../job/tree.js";
import { edgeTimeOf } from "../../sources/sampling/seek-time.js";
import { ALL_TIMES, unionOfTimes } from "../segments/kept-stream.js";
import type { TimeBounds } from "../segments/segment-format.js";
import { changedForgotten, type SourceLog } from "./changed-forgotten.js";
import { type HashedLine, LineIndex, REPEATED, sharesOf, visitLines } from "./line-index.js";
import type { ComparedText } from "./rewritten-range.js";
import { startsInOrder } from "./timed-records.js";

const FORGOTTEN = -2;

export interface MovedLines {
  /** The lines that have the text of a forgotten one, or that are unknown and have exactly the size of the holes. */
  readonly proven: readonly ByteRange[];
  /** Those, and all others that may be forgotten ones. Absent if the lines are in their old order, which is better evidence. */
  readonly suspected?: readonly ByteRange[];
}

export const joinBounds = (all: readonly (TimeBounds | undefined)[]): TimeBounds | undefined =>
  all.reduce((one, other) => (one && other ? unionOfTimes(one, other) : (one ?? other)), undefined);

/** Returns the times of a log's first and last forgotten lines, or all of its times if those are not known. */
function forgottenTimesOf({ text: { forgotten }, times }: SourceLog): TimeBounds {
  const edges = [forgotten?.first.times, forgotten?.last.times];
  return (edges.includes(undefined) ? undefined : joinBounds(edges)) ?? times ?? ALL_TIMES;
}

function extend(ranges: ByteRange[], { start, end }: ByteRange): void {
  const last = ranges.at(-1);
  if (last?.end === start) ranges[ranges.length - 1] = { start: last.start, end };
  else ranges.push({ start, end });
}

/** Yields after each read. `format` is that of the logs. If `next` is an edit of a single log, it starts at the offset `start` of that. */
export async function* movedForgotten(
  logs: readonly SourceLog[],
  next: ComparedText,
  { format, start: from }: { readonly format: string; readonly start: number | undefined },
): AsyncGenerator<void, MovedLines> {
  const holes = logs.flatMap((log) => log.holes);
  const [holeBytes, maxBytes] = [bytesOf(holes), holes.reduce((max, { start, end }) => Math.max(max, end - start), 0)];
  const spans = logs.filter((log) => log.holes.length > 0).map(forgottenTimesOf);
  const [firstMs, lastMs] = joinBounds(logs.map(({ times }) => times)) ?? ALL_TIMES;
  const found: Record<"equal" | "unknown" | "untimed" | "likely", ByteRange[]> = {
    equal: [],
    unknown: [],
    untimed: [],
    likely: [],
  };
  let [isRearranged, unknownBytes, knownBytes] = [from === undefined, 0, 0];
  const onUnknown = (line: HashedLine): void => {
    const timeMs = format === "plain" ? undefined : edgeTimeOf(format, line.text(), 0, "first");
    const isInSpan = timeMs === undefined || spans.some(([min, max]) => min <= timeMs && timeMs <= max);
    // Other lines have expired, or have been appended since.
    if (!isInSpan && (timeMs < firstMs || timeMs >= lastMs)) return;
    unknownBytes += line.end - line.start;
    if (unknownBytes <= holeBytes) extend(found.unknown, line);
    if (unknownBytes <= holeBytes && timeMs === undefined) extend(found.untimed, line);
    if (isInSpan && line.end - line.start <= maxBytes) extend(found.likely, line);
  };
  for (const share of sharesOf(logs.reduce((sum, { text }) => sum + text.size, 0))) {
    const index = new LineIndex();
    for (const { text, holes: own } of logs) {
      yield* visitLines(text, share, ({ hash, start }) => {
        const hole = own[countBefore(own, ({ end }) => end <= start)];
        index.add(hash, hole !== undefined && hole.start <= start ? FORGOTTEN : index.size);
      });
    }
    let lastPlace = 0;
    yield* visitLines(next, share, (line) => {
      const place = index.get(line.hash);
      if (place !== undefined) knownBytes += line.end - line.start;
      if (place === undefined) onUnknown(line);
      else if (place === FORGOTTEN) extend(found.equal, line);
      else if (place !== REPEATED) [isRearranged, lastPlace] = [isRearranged || place < lastPlace, place];
    });
    if (!isRearranged && unknownBytes >= knownBytes && logs[0] !== undefined)
      isRearranged = !(yield* startsInOrder(logs[0].text, next, { format, start: from ?? 0 }));
    // Each share reads both texts again.
    if (!isRearranged && share.count > 1) return { proven: union(found.equal) };
  }
  const restBytes = holeBytes - bytesOf(found.equal);
  const hasAllText = logs.every((log) => log.text.isWhole || log.holes.length === 0);
  const fillsHoles = !hasAllText && unknownBytes === restBytes;
  const proven = union([...found.equal, ...(fillsHoles ? found.unknown : [])]);
  if (!isRearranged) return { proven };
  if (fillsHoles || restBytes <= 0 || unknownBytes === 0) return { proven, suspected: proven };
  const isTimed = logs.every(({ times, holes: own }) => times !== undefined || own.length === 0);
  const changed = isTimed ? yield* changedForgotten(logs, next, format) : undefined;
  // Few unknown lines may have been part of a forgotten record, from which `sort` has separated them.
  const guessed = unknownBytes <= restBytes ? found.unknown : found.likely;
  const rest = changed === undefined ? guessed : [...changed, ...(unknownBytes <= restBytes ? found.untimed : [])];
  return { proven, suspected: union([...proven, ...rest]) };
}
