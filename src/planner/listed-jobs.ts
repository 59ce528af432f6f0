/** Decides when holders keep the lists of a job's files, and builds the manifest with which a holder scans them. */

import { isDeepStrictEqual } from "node:util";
import { digestOf } from "../base/digest.js";
import { groupsOf } from "../base/group-by.js";
import type { MapPlan } from "../engine/plan.js";
import { forbiddenReading } from "../job/job-sources.js";
import { ordinalOf, type SummaryRequest } from "../job/listed-files.js";
import { type Manifest, type ManifestFile, manifestDigest, type ScanHeader } from "../job/manifest.js";
import type { ManifestEntry } from "../job/manifest-entry.js";
import { scanHeaderOf } from "../job/manifest-parts.js";
import { storedGlobOf } from "../job/stored-view.js";
import type { PlanJob } from "../ports/planner.js";
import { isRepeated } from "./choose-spans.js";
import { offersOf } from "./finding/source-files.js";
import type { StoredListing } from "./holder/listing-store.js";
import { jobPlanDigest } from "./manifest-state.js";
import type { SourceGlob } from "./source-glob.js";
import { isJournalSource } from "./source-glob.js";

/** So few private files cost little, and a manifest that names them gives finer progress and a finer cover. */
const MAX_EXPLICIT_FILES = 32;

/** Divides the inputs into those that one request lists. A shared source is compared between its holders, glob by glob. */
export function requestGroupsOf(
  { view }: Pick<PlanJob, "view">,
  inputs: readonly SourceGlob[],
): readonly (readonly [SourceGlob, ...SourceGlob[]])[] {
  const mayCombine = ({ source, glob }: SourceGlob): boolean =>
    offersOf(view, source).shared.length === 0 && !isJournalSource(source, view) && storedGlobOf(glob) === undefined;
  return groupsOf(inputs, (input, index) => (mayCombine(input) ? input.source : `:${index}`));
}

/** Whether each holder can keep the list of its files, so that the planner needs none of them. */
export const areListable = (job: Pick<PlanJob, "view">, inputs: readonly SourceGlob[]): boolean =>
  requestGroupsOf(job, inputs).every(
    (group) => mayBeSummarized(inputs, group) && offersOf(job.view, group[0].source).shared.length === 0,
  );

function mayBeSummarized(inputs: readonly SourceGlob[], group: readonly [SourceGlob, ...SourceGlob[]]): boolean {
  const [{ source, glob }] = group;
  const mayOverlap = inputs.some((other) => other.source === source && !group.includes(other));
  return !mayOverlap && storedGlobOf(glob) === undefined;
}

/** Returns undefined if the planner needs the files themselves. `group` is one of {@link requestGroupsOf}. */
export function summaryRequestOf(
  { request, view, small }: PlanJob,
  inputs: readonly SourceGlob[],
  group: readonly [SourceGlob, ...SourceGlob[]],
): SummaryRequest | undefined {
  const holders = inputs.flatMap((input) => offersOf(view, input.source).private);
  if (!mayBeSummarized(inputs, group) || holders.length === 0) return undefined;
  if (view.members.length === 1 && small === undefined) return undefined;
  return {
    maxFiles: Math.floor(MAX_EXPLICIT_FILES / holders.length),
    newestBytes: request.seek?.newestBytes,
    repeats: isRepeated(request),
    separatesAccessLogs: request.accessLogsOnly === true,
    separatesSelections: request.inputs === undefined && inputs.length > 1,
  };
}

/** Returns the files of a list in the formats of a scan, or undefined if its kinds lack one of them. */
export function listedFilesOf(
  header: Pick<ScanHeader, "kinds">,
  { clauses, seekOffset }: Pick<ManifestEntry, "clauses" | "seekOffset">,
  listed: readonly ManifestFile[],
): readonly ManifestFile[] | undefined {
  const kinds = header.kinds?.filter((kind) => isDeepStrictEqual(kind.clauses, clauses));
  // The planner decides whether the files are a table, to which seeking does not apply.
  const selection = clauses && { clauses, ...(seekOffset === undefined && { seekOffset: 0 }) };
  const byDigest = new Map(kinds?.map(({ listedAs, format }) => [listedAs, format]));
  const formats = new Map(
    [...new Set(listed.map(({ format }) => format))].map((text) => [text, byDigest.get(digestOf(text))]),
  );
  if ([...formats.values()].includes(undefined)) return undefined;
  return listed.map((file) => ({ ...file, ...selection, format: formats.get(file.format) ?? file.format }));
}

/** Returns the manifest of the files of one listed entry, or undefined if they do not belong to the job. */
export function expandEntry(
  job: Manifest,
  entry: number,
  { spanLevel, files: listed }: StoredListing,
  map: MapPlan,
): Manifest | undefined {
  const files = listedFilesOf(job, job.files[entry] ?? {}, listed);
  if (files === undefined) return undefined;
  const place = { precedingFiles: ordinalOf(job, entry), expandedFrom: manifestDigest(job) };
  const draft = { ...scanHeaderOf(job), spanLevel, files, ...place };
  const manifest = { ...draft, planDigest: jobPlanDigest(map, files, draft) };
  manifestDigest(manifest, digestOf(draft.expandedFrom, String(entry)));
  return forbiddenReading(manifest) === undefined ? manifest : undefined;
}
