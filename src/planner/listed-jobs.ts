/** Decides when holders keep the lists of a job's files, and builds the manifest with which a holder scans them. */

import { digestOf } from "../base/digest.js";
import type { MapPlan } from "../engine/plan.js";
import { supports } from "../job/features.js";
import { forbiddenReading } from "../job/job-sources.js";
import { ordinalOf, type SummaryRequest } from "../job/listed-files.js";
import { type Manifest, manifestDigest } from "../job/manifest.js";
import { storedGlobOf } from "../job/stored-view.js";
import type { PlanJob } from "../ports/planner.js";
import { isRepeated } from "./choose-spans.js";
import type { StoredListing } from "./listing-store.js";
import { jobPlanDigest } from "./manifest-state.js";
import { offersOf } from "./source-files.js";
import type { SourceGlob } from "./source-glob.js";

/** So few private files cost little, and a manifest that names them gives finer progress and a finer cover. */
const MAX_EXPLICIT_FILES = 32;

/** Returns undefined if the planner needs the files themselves. `input` is one of `inputs`. */
export function summaryRequestOf(
  { request, view }: PlanJob,
  inputs: readonly SourceGlob[],
  input: SourceGlob,
): SummaryRequest | undefined {
  const holders = inputs.flatMap(({ source }) => offersOf(view, source).private);
  // Other jobs select among the files: by FROM clause, by format, or to read once what two globs match.
  const readsAll =
    request.accessLogsOnly !== true &&
    (inputs.length === 1 || (request.inputs !== undefined && inputs.every(({ isJoined }) => isJoined !== true)));
  const isOnlyGlob = inputs.every((other) => other === input || other.source !== input.source);
  if (!readsAll || !isOnlyGlob || storedGlobOf(input.glob) !== undefined) return undefined;
  if (view.members.length === 1 || holders.length === 0 || !supports(view.members, "listings")) return undefined;
  return {
    maxFiles: Math.floor(MAX_EXPLICIT_FILES / holders.length),
    newestBytes: request.seek?.newestBytes,
    repeats: isRepeated(request),
  };
}

/** Returns the manifest of the files of one listed entry, or undefined if they do not belong to the job. */
export function expandEntry(
  job: Manifest,
  entry: number,
  { spanLevel, files: listed }: StoredListing,
  map: MapPlan,
): Manifest | undefined {
  const byDigest = new Map(job.kinds?.map(({ listedAs, format }) => [listedAs, format]));
  const formats = new Map(
    [...new Set(listed.map(({ format }) => format))].map((text) => [text, byDigest.get(digestOf(text))]),
  );
  if ([...formats.values()].includes(undefined)) return undefined;
  const files = listed.map((file) => ({ ...file, format: formats.get(file.format) ?? file.format }));
  const { zones: _zones, indexed: _indexed, dropped: _dropped, ...common } = job;
  const draft = {
    ...common,
    spanLevel,
    files,
    precedingFiles: ordinalOf(job, entry),
    expandedFrom: manifestDigest(job),
  };
  const manifest = { ...draft, planDigest: jobPlanDigest(map, files, draft) };
  manifestDigest(manifest, digestOf(draft.expandedFrom, String(entry)));
  return forbiddenReading(manifest) === undefined ? manifest : undefined;
}
