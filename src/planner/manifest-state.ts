/** Converts between the manifest of a cluster job and the state of its query. */

import { canonicalJson } from "../base/canonical-json.js";
import { digestOf } from "../base/digest.js";
import type { Digest } from "../base/ids.js";
import { decodeResult } from "../cluster/job/result-codec.js";
import { indexNeedlesOf } from "../engine/front/sql.js";
import { fromClausesOf, type MapPlan, mapPlanDigest } from "../engine/plan.js";
import { lackingInJob } from "../job/features.js";
import { allFilesOf, type IndexedFiles, type Manifest, type ManifestFile, seekOffsetOf } from "../job/manifest.js";
import { fileName } from "../job/missing-input.js";
import type { IndexNeedles } from "../job/needles.js";
import { distinctNotes } from "../job/note.js";
import { parsePodPath } from "../job/pods.js";
import { EMBEDDED_FIELDS, INDEX_REVISIONS, LISTINGS, usesLegacyReaders } from "../job/revisions.js";
import { loadNotes, storeNotes } from "../job/stored-notes.js";
import { compileStage } from "./compile-stage.js";
import { convertsJoinedText } from "./converted-tables.js";
import { isEmptyFile, plannedFilesOf } from "./file-kinds.js";
import { placeholderPods } from "./listed-pods.js";
import { type QueryParameters, type QueryState, scannedFiles } from "./query-state.js";
import { fallbackNotes } from "./revisions/fallback-notes.js";
import { planRevisions } from "./revisions/used-revisions.js";

/** A manifest whose next scan is not planned yet. */
export type ManifestDraft = Omit<Manifest, "planDigest">;

export const decodeLookups = ({ lookups = [] }: QueryParameters): QueryState["lookups"] =>
  new Map(lookups.map(({ name, table }) => [name, decodeResult(Buffer.from(table))]));

export function stateOf(manifest: ManifestDraft, files = plannedFilesOf(manifest)): QueryState {
  const { request, nowMs, inputs, parts = [] } = manifest;

  return {
    request,
    nowMs,
    formats: files.map(({ format }) => format),
    traitsOf: (file) => ({
      name: fileName(files[file]),
      isEmpty: files[file] !== undefined && isEmptyFile(files[file]),
      offsetMinutes: files[file]?.offsetMinutes,
      pod: files[file]?.pod,
      doubts: files[file]?.doubts,
      hasUnlistedKeys: files[file]?.hasUnlistedKeys === true,
    }),
    filesByFrom: inputs && new Map(inputs.filesByFrom),
    lookups: decodeLookups(request),
    placeholderPods: placeholderPods(manifest),
    readsEmbeddedFields: manifest.revisions?.[EMBEDDED_FIELDS] !== undefined,
    lacking: lackingInJob(manifest),
    isLegacy: usesLegacyReaders(manifest),
    results: new Map(parts.map(({ id, answer }) => [id, decodeResult(Buffer.from(answer))])),
  };
}

/** Compiles the next scan, and returns the manifest that runs it. Throws what `compileStage` throws. */
export function planNextScan(draft: ManifestDraft): Manifest {
  const state = stateOf(draft);
  const { plan, fallbacks } = compileStage(state);
  const notes = fallbackNotes(state, fallbacks);
  const { map } = plan;
  const all = allFilesOf(draft);
  const { indexed, ...rest } = draft;
  const isIndexed =
    indexed !== undefined && indexed.needles === needlesDigest(indexNeedlesOf(map, scannedFormats(draft)));
  const scanned = draft.kinds === undefined ? scannedFiles(state, plan) : [...all.keys()];
  const files = withoutRuledOut(all, isIndexed ? indexed.ruledOut : [], scanned);
  const revisions = {
    ...planRevisions(plan),
    ...draft.revisions,
    ...(isIndexed && INDEX_REVISIONS),
    ...(draft.kinds && { [LISTINGS]: 1 }),
  };
  const [current = "", ...joined] = fromClausesOf(plan).map((from) => from ?? "");
  const inputs = draft.inputs && { inputs: { ...draft.inputs, current, joined } };
  const inferred = convertsJoinedText(plan) && { hasInferredTypes: true };
  return {
    ...(isIndexed ? draft : rest),
    ...inputs,
    ...inferred,
    ...(notes.length > 0 && storeNotes(distinctNotes([...loadNotes(draft), ...notes]))),
    files,
    revisions,
    planDigest: withKindsDigest(jobPlanDigest(map, files, draft), draft),
  };
}

/** Returns what remains to be scanned of the files at some positions. */
export function withoutRuledOut(
  files: readonly ManifestFile[],
  ruledOut: IndexedFiles["ruledOut"],
  positions: readonly number[] = [...files.keys()],
): readonly ManifestFile[] {
  const rests = new Map(ruledOut.map((entry) => [entry[0], entry]));
  return positions.flatMap((position) => {
    const [file, rest] = [files[position], rests.get(position)];
    if (file === undefined || rest === undefined) return file ?? [];
    const [, , generation, sizes] = rest;
    return generation === undefined ? [] : { ...file, ...sizes, generation };
  });
}

/** An empty file has no format. */
export const scannedFormats = (draft: ManifestDraft): readonly string[] => [
  ...new Set(plannedFilesOf(draft).flatMap((file) => (isEmptyFile(file) ? [] : file.format))),
];

export const needlesDigest = (needles: IndexNeedles | undefined): Digest => digestOf(canonicalJson(needles ?? null));

/** Replaces the formats of all files. This discards the subquery results, which were computed with the previous types. */
export function withFormats({ parts: _, ...before }: ManifestDraft, formats: readonly string[]): ManifestDraft {
  const kinds = before.kinds?.map((kind, index) => ({ ...kind, format: formats[index] ?? kind.format }));
  const byFormat = new Map(before.kinds?.map(({ format }, index) => [format, formats[index]]));
  const draft = { ...before, ...(kinds && { kinds }) };
  const files = allFilesOf(draft).map((file, index) => {
    const format = kinds === undefined ? formats[index] : byFormat.get(file.format);
    return file.listed === undefined ? { ...file, format: format ?? file.format } : file;
  });
  if (draft.indexed !== undefined) return { ...draft, indexed: { ...draft.indexed, files } };
  return draft.inputs === undefined ? { ...draft, files } : { ...draft, inputs: { ...draft.inputs, files } };
}

/**
 * The rows of a row query contain their file's index in the manifest, so they are valid only for the same list of files.
 * The partials of a job that seeks are valid only for the same offsets, and those of listed pods for the same labels.
 */
export function jobPlanDigest(map: MapPlan, files: readonly ManifestFile[], draft: ManifestDraft): Digest {
  const hasRows = [map, ...(map.also ?? [])].some(({ rows }) => rows !== undefined);
  const pods =
    placeholderPods(draft) &&
    new Set(files.map(({ path, pod }) => canonicalJson([parsePodPath(path)?.key ?? null, pod ?? null])));
  const digest = pods === undefined ? mapPlanDigest(map) : digestOf(mapPlanDigest(map), [...pods].join());
  if (!hasRows && draft.request.seek === undefined) return digest;
  const names = files.map((file) => [file.source, file.node, file.path, seekOffsetOf(draft, file)]);
  const counts =
    hasRows && draft.kinds ? canonicalJson([draft.precedingFiles ?? 0, ...files.map(({ listed = 1 }) => listed)]) : "";
  return digestOf(digest, canonicalJson(names) + counts);
}

/** The key of a file has its format, but that of a listed entry has only the formats as they were listed. */
const withKindsDigest = (digest: Digest, { kinds }: ManifestDraft): Digest =>
  kinds === undefined
    ? digest
    : digestOf(digest, ...new Set(kinds.map(({ listedAs, format }) => `${listedAs}${format}\0`).sort()));
