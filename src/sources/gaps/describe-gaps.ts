/** Summarizes the gaps of one node for the planner, which merges those of all nodes into one note. */

import { definedOnly } from "../../base/defined-only.js";
import type { Extent } from "../../job/extent.js";
import { type Gap, latestGaps } from "../../job/gaps.js";
import type { GapSummary } from "../../ports/source-catalog.js";

/** Returns one summary if the request covers any gaps, and otherwise none. `isRead` says whether it reads the log with a path. */
export function describeGaps(
  all: readonly Gap[],
  { sinceMs = Number.NEGATIVE_INFINITY, untilMs = Number.POSITIVE_INFINITY }: Extent = {},
  isRead: (path: string, gap: Gap) => boolean,
): readonly GapSummary[] {
  const relevant = all.filter(
    (gap) => gap.toMs >= sinceMs && gap.fromMs < untilMs && (gap.path === undefined || isRead(gap.path, gap)),
  );
  if (relevant.length === 0) return [];
  const gaps = {
    count: relevant.length,
    kinds: [...new Set(relevant.map(({ kind }) => kind))],
    fromMs: relevant.reduce((min, { fromMs }) => Math.min(min, fromMs), Number.POSITIVE_INFINITY),
    latest: latestGaps(relevant).map(({ fromMs, toMs, path }) => ({ fromMs, toMs, ...definedOnly({ path }) })),
  };
  return [gaps];
}
