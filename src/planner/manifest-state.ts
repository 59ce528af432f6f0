/** Converts between the manifest of a cluster job and the state of its query. */

import { canonicalJson } from "../base/canonical-json.js";
import { digestOf } from "../base/digest.js";
import type { Digest } from "../base/ids.js";
import { decodeResult } from "../cluster/job/result-codec.js";
import { fieldsOfMap, indexNeedlesOf } from "../engine/front/sql.js";
import { fromClausesOf, type MapPlan, mapPlanDigest } from "../engine/plan.js";
import { containerIdOf, containerOf } from "../job/containers.js";
import { allFilesOf, type IndexedFiles, type Manifest, type ManifestFile, seekOffsetOf } from "../job/manifest.js";
import { fileCountOf, isFile, isListing, type ManifestEntry, pathOf } from "../job/manifest-entry.js";
import { fileName } from "../job/missing-input.js";
import type { IndexNeedles } from "../job/needles.js";
import { distinctNotes } from "../job/note.js";
import { isPodField, parsePodPath } from "../job/pods.js";
import { storeNotes } from "../job/stored-notes.js";
import { misfitNotes } from "./columns/misfits.js";
import { labelColumnsOf } from "./columns/query-pods.js";
import type { FilesByFrom, QueryParameters, QueryState } from "./columns/query-state.js";
import { scannedFiles } from "./columns/query-state.js";
import { convertsJoinedText } from "./converted-tables.js";
import { isEmptyFile, notedFilesOf, type PlannedFile, plannedFilesOf } from "./file-kinds.js";
import { stageOf } from "./known-stages.js";
import { relevantNotes } from "./relevant-notes.js";
import { checkDisclosure } from "./restricted-scans.js";
import { fromTextsOf } from "./source-glob.js";

/** A manifest whose next scan is not planned yet. */
export type ManifestDraft = Omit<Manifest, "planDigest">;

export const decodeLookups = ({ lookups = [] }: QueryParameters): QueryState["lookups"] =>
  new Map(lookups.map(({ name, table }) => [name, decodeResult(Buffer.from(table))]));

export function stateOf(manifest: Omit<ManifestDraft, "spanLevel">, files = plannedFilesOf(manifest)): QueryState {
  const { request, nowMs, inputs, kinds, parts = [] } = manifest;

  return {
    request,
    nowMs,
    formats: files.map(({ format }) => format),
    traitsOf: (file) => ({
      name: fileName(files[file]),
      isEmpty: files[file] !== undefined && isEmptyFile(files[file]),
      source: files[file]?.source,
      pod: files[file]?.pod,
      doubts: files[file]?.doubts,
      fieldSets: files[file]?.fieldSets,
      hasUnlistedKeys: files[file]?.hasUnlistedKeys === true,
    }),
    filesByFrom: kinds ? byClause(request, files) : inputs && new Map(inputs.filesByFrom),
    lookups: decodeLookups(request),
    ...(kinds?.some(({ hasRestrictedHolder }) => hasRestrictedHolder) && { maxListValues: 0 }),
    hasSeveralLogs: kinds?.[0]?.hasSeveralLogs,
    results: new Map(parts.map(({ id, answer }) => [id, decodeResult(Buffer.from(answer))])),
  };
}

/** Returns undefined if every FROM clause selects all files. An excerpt has no `inputs`, so the kinds decide. */
function byClause(request: QueryParameters, kinds: readonly PlannedFile[]): FilesByFrom | undefined {
  if (kinds[0]?.clauses === undefined) return undefined;
  const indexesOf = (from: string): number[] => kinds.flatMap(({ clauses }, at) => (clauses?.includes(from) ? at : []));
  return new Map(fromTextsOf(request).map((from) => [from ?? "", indexesOf(from ?? "")]));
}

/** Compiles the next scan, and returns the manifest that runs it. Throws what `compileStage` throws. */
export function planNextScan(draft: ManifestDraft): Manifest {
  const state = stateOf(draft);
  const { plan, misfits = [], notes: ofStage = [] } = stageOf(draft, state);
  const notes = distinctNotes([
    ...relevantNotes(draft, plan),
    ...ofStage,
    ...(misfits.length === 0 ? [] : misfitNotes(stateOf(draft, notedFilesOf(draft)), misfits)),
  ]);
  const { map } = plan;
  const all = allFilesOf(draft);
  const { indexed, ...rest } = draft;
  const isIndexed =
    indexed !== undefined && indexed.needles === needlesDigest(indexNeedlesOf(map, scannedFormats(draft)));
  const filesByFrom = draft.inputs && new Map(draft.inputs.filesByFrom);
  const scanned = filesByFrom ? scannedFiles({ formats: all, filesByFrom }, plan) : [...all.keys()];
  const files = withoutRuledOut(all, isIndexed ? indexed.ruledOut : [], scanned);
  checkDisclosure({ ...draft, files }, state, map);
  const [current = "", ...joined] = fromClausesOf(plan).map((from) => from ?? "");
  const inputs = draft.inputs && { inputs: { ...draft.inputs, current, joined } };
  const inferred = convertsJoinedText(plan) && { hasInferredTypes: true };
  return {
    ...(isIndexed ? draft : rest),
    ...inputs,
    ...inferred,
    ...((notes.length > 0 || draft.notes !== undefined) && storeNotes(notes)),
    files,
    planDigest: withKindsDigest(jobPlanDigest(map, files, draft), draft),
  };
}

/** Returns what remains to be scanned of the files at some positions. */
export function withoutRuledOut(
  files: readonly ManifestEntry[],
  ruledOut: IndexedFiles["ruledOut"],
  positions: readonly number[] = [...files.keys()],
): readonly ManifestEntry[] {
  const rests = new Map(ruledOut.map((entry) => [entry[0], entry]));
  return positions.flatMap<ManifestEntry>((position) => {
    const [file, rest] = [files[position], rests.get(position)];
    if (file === undefined || rest === undefined) return file ?? [];
    const [, , generation, sizes] = rest;
    if (generation === undefined) return [];
    return isListing(file) ? { ...file, ...sizes, digest: generation } : { ...file, generation };
  });
}

/** An empty file has no format. */
export const scannedFormats = (draft: Parameters<typeof plannedFilesOf>[0]): readonly string[] => [
  ...new Set(plannedFilesOf(draft).flatMap((file) => (isEmptyFile(file) ? [] : file.format))),
];

export const needlesDigest = (needles: IndexNeedles | undefined): Digest => digestOf(canonicalJson(needles ?? null));

/** Replaces the formats of all files. This discards the subquery results, which were computed with the previous types. */
export function withFormats({ parts: _, ...before }: ManifestDraft, formats: readonly string[]): ManifestDraft {
  const kinds = before.kinds?.map((kind, index) => ({ ...kind, format: formats[index] ?? kind.format }));
  const keyOf = ({ clauses, format }: Pick<ManifestFile, "clauses" | "format">): string =>
    JSON.stringify([clauses, format]);
  const byFormat = new Map(before.kinds?.map((kind, index) => [keyOf(kind), formats[index]]));
  const draft = { ...before, ...(kinds && { kinds }) };
  const files = allFilesOf(draft).map((file, index) => {
    if (isListing(file)) return file;
    const format = kinds === undefined ? formats[index] : byFormat.get(keyOf(file));
    return { ...file, format: format ?? file.format };
  });
  if (draft.indexed !== undefined) return { ...draft, indexed: { ...draft.indexed, files } };
  return draft.inputs === undefined ? { ...draft, files } : { ...draft, inputs: { ...draft.inputs, files } };
}

/**
 * The rows of a row query contain their file's index in the manifest, so they are valid only for the same list of files.
 * The partials of a job that seeks are valid only for the same offsets and time, and those of pod fields for the same labels.
 */
export function jobPlanDigest(map: MapPlan, files: readonly ManifestEntry[], draft: ManifestDraft): Digest {
  const hasRows = [map, ...(map.also ?? [])].some(({ rows }) => rows !== undefined);
  const pods = new Set(
    (labelColumnsOf(draft.request) === undefined ? [] : files.filter(isFile)).flatMap(({ path, pod }) =>
      pod === undefined ? [] : canonicalJson([parsePodPath(path)?.key ?? null, pod]),
    ),
  );
  if ([...fieldsOfMap(map)].some(isPodField))
    for (const { path, pod } of files.filter(isFile))
      if (containerOf(pod)) pods.add(canonicalJson([containerIdOf(path) ?? null, pod]));
  const digest = pods.size === 0 ? mapPlanDigest(map) : digestOf(mapPlanDigest(map), [...pods].join());
  if (!hasRows && draft.request.seek === undefined) return digest;
  const names = files.map((file) => [file.source, file.node, pathOf(file), seekOffsetOf(draft, file)]);
  const counts = hasRows && draft.kinds ? canonicalJson([draft.precedingFiles ?? 0, ...files.map(fileCountOf)]) : "";
  // Time summaries skip what is older than `sinceMs`, even if the filter accepts it.
  const { sinceMs = "" } = draft.request.seek ?? {};
  return digestOf(digest, `${canonicalJson(names)}${counts}${sinceMs}`);
}

/** The key of a file has its format, but that of a listed entry has only the formats as they were listed. */
const withKindsDigest = (digest: Digest, { kinds }: ManifestDraft): Digest =>
  kinds === undefined
    ? digest
    : digestOf(
        digest,
        ...new Set(kinds.map(({ listedAs, format, clauses = [] }) => `${listedAs}${format}${clauses}\0`).sort()),
      );
