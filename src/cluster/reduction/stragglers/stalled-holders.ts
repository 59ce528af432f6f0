/**
 * Finds the holders of private files that are alive, but deliver nothing, as with a hung disk or a blocked port. The node
 * that pulls a span detects that, and progress reports carry it up the tree.
 */

import type { NodeId } from "../../../base/ids.js";
import { isListing } from "../../../job/manifest-entry.js";
import type { Protocol } from "../../protocol.js";
import type { AttemptContext } from "../fetching/attempt.js";
import type { VertexFetch } from "../fetching/vertex-fetch.js";
import type { VertexProgress } from "../reduction-events.js";

/** Limits the size of a progress report. Further holders are reported after the job has dropped these. */
const MAX_REPORTED = 64;

/** Returns the part of a progress report that names the stalled holders at or below these fetches. */
export function stalledHolders(
  fetches: readonly VertexFetch[],
  context: AttemptContext,
): Pick<VertexProgress, "stalled"> {
  const stalled = new Set(fetches.flatMap((fetch) => stalledBelow(fetch, context)));
  return stalled.size === 0 ? {} : { stalled: [...stalled].slice(0, MAX_REPORTED) };
}

function stalledBelow(fetch: VertexFetch, { nowMs, protocol }: AttemptContext): readonly NodeId[] {
  if (fetch.isDone || !fetch.context.manifest.mayDropHolders) return [];
  const holder = fetch.file?.node;
  // A holder that has scanned its listed files reports no progress while it merges their partials.
  if (isListing(fetch.file) && fetch.bytes > 0 && fetch.doneBytes >= fetch.bytes && isReporting(fetch, nowMs, protocol))
    return [];
  if (holder) return nowMs - (fetch.advancedAtMs ?? nowMs) >= protocol.stalledHolderMs ? [holder] : [];
  // A holder that one node cannot reach may be working for another.
  const isAdvancing = fetch.attempts.some(({ advancedAtMs }) => nowMs - advancedAtMs < protocol.pullSilenceMs);
  return isAdvancing ? [] : fetch.attempts.flatMap(({ progress }) => progress?.stalled ?? []);
}

const isReporting = ({ attempts }: VertexFetch, nowMs: number, { pullLostMs }: Protocol): boolean =>
  attempts.some(({ reportedAtMs }) => nowMs - reportedAtMs < pullLostMs);
