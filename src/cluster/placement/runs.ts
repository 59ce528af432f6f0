/**
 * A job is *placed in runs* if the spans of a file that have the same parent share a position on the ring. One node then usually
 * scans and merges all of them, and one pull replaces up to 16. That does not depend on whether they are scanned as runs.
 */

import type { Manifest } from "../../job/manifest.js";
import { isEvaluation } from "../../job/submitter.js";
import { FAN_IN, type SpanLevel, type Vertex, withoutRun } from "../../job/tree.js";
import type { View } from "../member.js";
import { isFull } from "../member.js";
import { isPlaced } from "./ring.js";

/** Each node sends its hints to every member of its zone, so a larger zone sends none. */
export const MAX_HINTED_MEMBERS = 32;

/**
 * Tests whether a job is placed in runs. Runs need equal loads, so they change owners more often than single spans, and
 * depend on cache hints. Rules, large clusters and local queries have none.
 */
export function hasRuns(manifest: Manifest, scanned: readonly Vertex[], { members }: View): boolean {
  if (!manifest.isClusterJob || isEvaluation(manifest.request)) return false;
  const spans = scanned.flatMap(withoutRun);
  // A single run is divided among the members, so it saves no pull.
  if (spans.length <= FAN_IN) return false;
  const followers = spans.filter(
    (span) => span.kind === "range" && span.index > 0 && manifest.files[span.file]?.node === null,
  );
  return 2 * followers.length >= spans.length && members.filter(isFull).filter(isPlaced).length <= MAX_HINTED_MEMBERS;
}

/** The leaves at the end of a file go with the spans before them. */
export function firstOfRun(span: Vertex, { level }: SpanLevel): Vertex {
  if (span.kind !== "range") return span;
  return { ...span, index: span.index - (span.index % FAN_IN ** (1 + Math.max(0, level - span.level))) };
}
