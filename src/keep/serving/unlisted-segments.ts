/** Reports what a keeper lacks until it has listed its destination, as after a start during a bucket outage. */

import type { Extent } from "../../job/extent.js";
import type { Listing } from "../../ports/source-catalog.js";
import { ALL_TIMES, type SegmentSet } from "../segments/segment-set.js";
import { overlaps } from "./describe-kept.js";
import { unavailablePart } from "./unreachable-frames.js";

export interface UnlistedSegments {
  readonly node: string;
  /** The segments that are local, or whose footers are. */
  readonly set: SegmentSet;
  /** Why the destination has not been listed. */
  readonly problem: string;
  /** Whether the cluster had an earlier member with this node's name. */
  readonly hasPredecessor: boolean;
}

/** Returns the Unix time up to which the destination must have further segments, or undefined if nothing shows that it has any. */
function unknownUntilMs({ set, hasPredecessor }: UnlistedSegments): number | undefined {
  const own = set.segments.findIndex(({ isProvisional }) => isProvisional);
  if (own > 0 || (own === 0 && hasPredecessor)) return set.segments[own]?.startMs;
  if (set.segments.length === 0 && hasPredecessor) return Date.now();
  return set.gaps.findLast(({ kind }) => kind === "segment-missing")?.toMs;
}

/** A node without any sign of a history is most likely new, so its results stay complete and only get a note. */
export function describeUnlisted(unlisted: UnlistedSegments, extent: Extent | undefined): Omit<Listing, "files"> {
  const { node, problem } = unlisted;
  const untilMs = unknownUntilMs(unlisted);
  if (untilMs === undefined) return { notes: [{ text: `Logs that were kept earlier may be missing: ${problem}` }] };
  return overlaps([ALL_TIMES[0], untilMs], extent)
    ? { unreadable: [{ part: unavailablePart(node, untilMs), problem }] }
    : {};
}
