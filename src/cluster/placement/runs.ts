/**
 * A run is the spans of a file that have the same parent. They share a position on the ring, so one node usually scans and
 * merges all of them, and one pull replaces up to 16. Each span is still a checkpoint, and can move by itself.
 */

import type { Manifest } from "../../job/manifest.js";
import { isEvaluation } from "../../job/submitter.js";
import { FAN_IN, type Vertex } from "../../job/tree.js";
import type { View } from "../member.js";
import { isPlaced } from "./ring.js";

/** Each node sends its hints to every member of its zone, so a larger zone sends none. */
export const MAX_HINTED_MEMBERS = 32;

/**
 * Tests whether a job is placed in runs. Runs need equal loads, so they change owners more often than single spans, and
 * depend on cache hints. Rules, large clusters and local queries, which have no revisions, have none.
 */
export function hasRuns(manifest: Manifest, spans: readonly Vertex[], { members }: View): boolean {
  if (manifest.revisions === undefined || isEvaluation(manifest.request)) return false;
  // A single run is divided among the members, so it saves no pull.
  if (spans.length <= FAN_IN) return false;
  const followers = spans.filter(
    (span) => span.kind === "range" && span.index > 0 && manifest.files[span.file]?.node === null,
  );
  return 2 * followers.length >= spans.length && members.filter(isPlaced).length <= MAX_HINTED_MEMBERS;
}

export const firstOfRun = (span: Vertex): Vertex =>
  span.kind === "range" ? { ...span, index: span.index - (span.index % FAN_IN) } : span;
