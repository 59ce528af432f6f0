/**
 * Finds the forgotten lines of some logs in a text that has their lines in any order. A file that is still open has their text.
 * Otherwise, they are the lines that none of the logs has, as far as their times and sizes fit.
 */

import { countBefore } from "../../base/binary-search.js";
import type { ByteRange } from "../../job/tree.js";
import { edgeTimeOf } from "../../sources/sampling/seek-time.js";
import type { TimeBounds } from "../segments/segment-format.js";
import { bytesOf, union } from "../segments/stream-ranges.js";
import { type HashedLine, LineIndex, REPEATED, sharesOf, visitLines } from "./line-index.js";
import type { ComparedText, OldText } from "./rewritten-range.js";

const FORGOTTEN = -2;
const ANY_TIME: TimeBounds = [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];

export interface SourceLog {
  readonly text: OldText;
  /** Its forgotten ranges. */
  readonly holes: readonly ByteRange[];
  readonly times: TimeBounds | undefined;
}

export interface MovedLines {
  /** Whether the lines that the texts share are in another order. */
  readonly isRearranged: boolean;
  /** The lines that have the text of a forgotten one, or that are unknown and have exactly the size of the holes. */
  readonly proven: readonly ByteRange[];
  /** Those, and all others that may be forgotten ones. */
  readonly suspected: readonly ByteRange[];
}

export const joinBounds = (all: readonly (TimeBounds | undefined)[]): TimeBounds | undefined =>
  all.reduce(
    (one, other) => (one && other ? [Math.min(one[0], other[0]), Math.max(one[1], other[1])] : (one ?? other)),
    undefined,
  );

/** Returns the times of a log's first and last forgotten lines, or all of its times if those are not known. */
function forgottenTimesOf({ text: { forgotten }, times }: SourceLog): TimeBounds {
  const edges = [forgotten?.first.times, forgotten?.last.times];
  return (edges.includes(undefined) ? undefined : joinBounds(edges)) ?? times ?? ANY_TIME;
}

function extend(ranges: ByteRange[], { start, end }: ByteRange): void {
  const last = ranges.at(-1);
  if (last?.end === start) ranges[ranges.length - 1] = { start: last.start, end };
  else ranges.push({ start, end });
}

/** Yields after each read. `format` is that of the logs. */
export async function* movedForgotten(
  logs: readonly SourceLog[],
  next: ComparedText,
  format: string,
): AsyncGenerator<void, MovedLines> {
  const holes = logs.flatMap((log) => log.holes);
  const [holeBytes, maxBytes] = [bytesOf(holes), holes.reduce((max, { start, end }) => Math.max(max, end - start), 0)];
  const spans = logs.filter((log) => log.holes.length > 0).map(forgottenTimesOf);
  const [firstMs, lastMs] = joinBounds(logs.map(({ times }) => times)) ?? ANY_TIME;
  const found: Record<"equal" | "unknown" | "likely", ByteRange[]> = { equal: [], unknown: [], likely: [] };
  let [isRearranged, unknownBytes] = [false, 0];
  const onUnknown = (line: HashedLine): void => {
    const timeMs = format === "plain" ? undefined : edgeTimeOf(format, line.text(), 0, "first");
    const isInSpan = timeMs === undefined || spans.some(([min, max]) => min <= timeMs && timeMs <= max);
    // Other lines have expired, or have been appended since.
    if (!isInSpan && (timeMs < firstMs || timeMs >= lastMs)) return;
    unknownBytes += line.end - line.start;
    if (unknownBytes <= holeBytes) extend(found.unknown, line);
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
      if (place === undefined) onUnknown(line);
      else if (place === FORGOTTEN) extend(found.equal, line);
      else if (place !== REPEATED) [isRearranged, lastPlace] = [isRearranged || place < lastPlace, place];
    });
  }
  const restBytes = holeBytes - bytesOf(found.equal);
  const hasAllText = logs.every((log) => log.text.isWhole || log.holes.length === 0);
  return {
    isRearranged,
    proven: union([...found.equal, ...(!hasAllText && unknownBytes === restBytes ? found.unknown : [])]),
    suspected: union([
      ...found.equal,
      ...(restBytes <= 0 ? [] : unknownBytes <= restBytes ? found.unknown : found.likely),
    ]),
  };
}
