/** Omits the notes about pods and times that the filter of a job excludes. */

import type { MapPlan, QueryPlan } from "../engine/plan.js";
import { filtersByPath, mayHaveRows } from "../engine/plan-ranges.js";
import { isOutside, timeLimitsOf } from "../engine/plan-time.js";
import type { GapSummary } from "../job/gap-summaries.js";
import type { Manifest } from "../job/manifest.js";
import type { Note } from "../job/note.js";
import { type PodScope, scopeOfPath } from "../job/pods.js";
import { loadNotes } from "../job/stored-notes.js";
import { podValueOf } from "../sources/model/pod-columns.js";
import { endOf, gapNotes } from "./finding/gap-notes.js";

type Draft = Pick<Manifest, "gaps" | "notes" | "typedNotes" | "parts" | "request">;

const microsOf = (timeMs: number): bigint => BigInt(Math.floor(timeMs)) * 1000n;

/** Returns the notes of a job whose next scan has this plan. */
export function relevantNotes(draft: Draft, plan: QueryPlan): readonly Note[] {
  // The other scans of a query have other filters. Those with negative IDs only determine columns and types.
  const hasSubquery = plan.part !== undefined || draft.parts?.some(({ id }) => id >= 0) === true;
  const map: MapPlan | undefined = hasSubquery ? undefined : plan.map;
  const mayMatch = (pods: PodScope | undefined): boolean =>
    pods === undefined ||
    map === undefined ||
    !filtersByPath(map) ||
    mayHaveRows(map, { resultOf: (call) => podValueOf(pods, call) });
  const notes = loadNotes(draft).filter(
    ({ code, files }) =>
      code !== "mixed-formats" || files.length === 0 || files.some((file) => mayMatch(scopeOfPath(file))),
  );
  if (draft.gaps === undefined) return notes;
  // The last job of a series supplies the notes of a search, but may read only part of its time range.
  const limits = map && draft.request.continues === undefined ? timeLimitsOf(map) : undefined;
  const isRelevant = (gaps: GapSummary): boolean =>
    mayMatch(gaps.pods) &&
    !(limits && isOutside({ min: microsOf(gaps.fromMs), max: microsOf(endOf(gaps) + 1) }, limits));
  return [
    ...draft.gaps.flatMap(({ source, summaries }) => gapNotes({ source, summaries: summaries.filter(isRelevant) })),
    ...notes.filter(({ code }) => code !== "gaps" && code !== "evicted"),
  ];
}
