/** Finds the text that an absent node still has in its files, although it has expired, or was too old to be copied. A stand-in cannot serve it. */

import { compileLogGlob } from "../../base/log-glob.js";
import { leadingBytesOf } from "../sameness/forgotten-text.js";
import type { KeptFile } from "../segments/segment-format.js";
import type { SegmentSet } from "../segments/segment-set.js";
import type { StreamFilter } from "./select-streams.js";

/** Returns the paths of the selected files whose expired text may be in the time range. */
export function filesWithExpiredText(set: SegmentSet, { request, excludes, selects }: StreamFilter): readonly string[] {
  if (set.state === undefined) return [];
  const sinceMs = request.extent?.sinceMs ?? Number.NEGATIVE_INFINITY;
  if (selects !== undefined) return (set.segments[0]?.first ?? 1) > 1 && sinceMs < set.oldestMs ? ["the journal"] : [];
  const { matches } = compileLogGlob(request);
  return set.state.files
    .filter(({ position: { path } }) => matches(path) && !excludes(path))
    .filter((file) => sinceMs < endOfExpiredMs(set, file))
    .map(({ position }) => position.path)
    .sort();
}

/** Returns a Unix time that no expired line of a file exceeds, or negative infinity if all of its text is kept. */
function endOfExpiredMs(set: SegmentSet, { position, keptBytes, seen, readAtMs }: KeptFile): number {
  const kept = set.streams.get(position.stream);
  const [first] = kept?.frames ?? [];
  const { isGone, repeats, forgotten } = kept?.stream ?? {};
  // Forgotten lines were erased on purpose.
  const start = leadingBytesOf(forgotten);
  // The start of a stream that repeats another one is kept there.
  if (isGone || repeats !== undefined || (first?.offset ?? keptBytes) <= start) return Number.NEGATIVE_INFINITY;
  // The last expired line can have the timestamp of the first one that is kept.
  return (first === undefined ? seen?.mtimeMs || readAtMs : (first.times?.[0] ?? first.segment.endMs)) + 1;
}
