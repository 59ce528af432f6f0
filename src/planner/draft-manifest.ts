/** Builds the manifest of a new job from the files that the holders described. */

import { definedOnly } from "../base/defined-only.js";
import type { PlanRefusal } from "../cluster/job/job-events.js";
import { fullView, isFull } from "../cluster/member.js";
import { isPlaced } from "../cluster/placement/ring.js";
import { MAX_HINTED_MEMBERS } from "../cluster/placement/runs.js";
import { isInferred, withTextForBlanks } from "../engine/front/formats.js";
import { type FileKind, holderOf } from "../job/manifest.js";
import { fileCountOf, type ManifestEntry } from "../job/manifest-entry.js";
import { snapshotOf } from "../job/manifest-parts.js";
import { fileName } from "../job/missing-input.js";
import { distinctNotes, type Note, type NoteCode, noMatchNote, noteTexts } from "../job/note.js";
import { listedExtentOf, usesIndexes } from "../job/request.js";
import { loadNotes, storeNotes } from "../job/stored-notes.js";
import { storedGlobOf } from "../job/stored-view.js";
import type { PlanJob } from "../ports/planner.js";
import type { TextOfFormat } from "../sources/model/format-fields.js";
import { hasSeveralAccessLogs, noteOnSkipped, selectAccessLogs } from "./access-logs.js";
import { chooseSpans, isRepeated } from "./choose-spans.js";
import { type FilesByFrom, formatsToScan, mergeSelections } from "./columns/query-state.js";
import { kindsOf, MAX_PATHS, notedFilesOf } from "./file-kinds.js";
import { fileNotes } from "./finding/file-notes.js";
import type { FoundFiles, SourceFile, SourceList } from "./finding/source-files.js";
import { formatNotes, queryNotes } from "./format-notes.js";
import { jobZonesOf } from "./job-zones.js";
import { joinedTables } from "./joined-tables.js";
import { compareDescribed, describedKeyOf, manifestFiles } from "./manifest-files.js";
import { type ManifestDraft, stateOf, withFormats } from "./manifest-state.js";
import {
  type FoundInput,
  hasReadableFiles,
  isReadable,
  missingFilesRefusal,
  missingInputOf,
  unreachedNotes,
  versionNotes,
  withUnmatchedNames,
} from "./missing-files.js";
import { withRestrictions } from "./restricted-scans.js";
import { noFilesIn } from "./source-glob.js";
import { hasUntrustedFiles } from "./untrusted-files.js";

type Header = Omit<ManifestDraft, "files" | "spanLevel">;

export function draftManifest(
  job: PlanJob,
  header: Header,
  inputs: readonly FoundInput[],
): ManifestDraft | PlanRefusal {
  const { request } = job;
  // Where an incomplete result is allowed, one input with files is enough for `FROM logs`.
  const hasFiles = inputs.some(({ found }) => hasReadableFiles(found));
  const isEnough = hasFiles && request.inputs !== undefined && request.allowIncomplete && job.waitsForMissing !== true;
  const [refusal] = inputs.flatMap(
    (input) =>
      formatRefusal(input) ?? (isEnough ? undefined : (missingFilesRefusal(input, job) ?? emptyRefusal(input))) ?? [],
  );
  if (refusal !== undefined) return refusal;
  const matched = inputs.flatMap(matchesOf);
  const { logs, skipped } = request.accessLogsOnly ? selectAccessLogs(matched) : { logs: matched, skipped: [] };
  const { files: found, filesByFrom } = mergeSelections(
    request.inputs === undefined
      ? inputs.map(({ from }) => ({ from, files: logs.filter((file) => file.from === from) }))
      : [{ from: "logs", files: logs }],
    describedKeyOf,
    compareDescribed,
  );
  const explicit = found.filter((entry) => entry.list === undefined);
  const { spanLevel, dividesTails } = chooseSpans(explicit, {
    ...request,
    threads: threadsOf(explicit),
    seek: request.seek,
    extent: listedExtentOf(request),
    repeats: isRepeated(request),
    allowsRuns: fullView(job.view).members.filter(isPlaced).length <= MAX_HINTED_MEMBERS,
    nowMs: header.nowMs,
  });
  const described = found.map(({ format }) => format);
  const scanned = formatsToScan(described, request.format);
  const isUntrusted = hasUntrustedFiles(found, job.view);
  // A restricted node receives only its own entries, so the kinds must determine the plan.
  const isListed =
    isUntrusted ||
    explicit.length < found.length ||
    found.some(({ node, holders }) => node !== null && !holders.every(isFull));
  const formats = isListed ? scanned : withTextForBlanks(scanned, (file) => found[file]?.description?.doubts);
  const tables = joinedTables(request.sql, filesByFrom, (file) => {
    const listed = found[file]?.list?.kinds.flatMap(({ format, isEmpty }) => (isEmpty ? [] : format));
    return listed ?? (found[file]?.isEmpty ? undefined : formats[file]);
  });
  const reading = { spanLevel, formats, tables, seek: request.seek, dividesTails, nowMs: header.nowMs };
  const files = withClauses(manifestFiles(found, reading), isListed ? filesByFrom : undefined);
  const unmatched = inputs.filter((input) => isUnmatchedGlob(input, job));
  const [lacking, zones] = [
    withUnmatchedNames(missingInputOf(inputs, request), inputs, unmatched),
    jobZonesOf(found, job.view),
  ];
  const frozen: ManifestDraft = {
    ...header,
    spanLevel,
    files,
    ...(zones && { zones }),
    ...(filesByFrom && { inputs: { files, filesByFrom: [...filesByFrom], current: "" } }),
    ...(lacking && { lacking }),
    ...(request.title === undefined && hasSeveralAccessLogs(logs) && { hasSeveralAccessLogs: true }),
    ...(inputs.some(({ glob }) => storedGlobOf(glob) !== undefined) && { readsStoredView: true }),
    ...definedOnly({ seek: request.seek, extent: listedExtentOf(request), gaps: gapsOf(inputs) }),
    ...replacedIn(inputs),
  };
  const kinds = isListed && withRestrictions(kindsOf(found, files, request.format), found);
  const typed = kinds ? withKinds(frozen, kinds) : frozen;
  const draft = { ...typed, ...([...new Set(stateOf(typed).formats)].some(isInferred) && { hasInferredTypes: true }) };
  const noted = notedFilesOf(draft);
  const notes = distinctNotes([
    ...unmatched.map(({ from }) => noMatchNote(from)),
    ...inputs.flatMap((input) => holderNotes(input.found)),
    ...versionNotes(inputs),
    ...inputs.flatMap(unreachedNotes),
    ...noteOnSkipped(skippedFiles(skipped)),
    ...formatNotes(stateOf(draft, noted), {
      nameOf: (file) => fileName(noted[file]),
      hasInvalidUtf8: (file) => (isListed ? noted[file] : found[file]?.description)?.hasInvalidUtf8 === true,
    }),
  ]);
  return notes.length === 0 ? draft : { ...draft, ...storeNotes(notes) };
}

/** A readable file or a list, with the FROM clause that selects it. */
type Match = ((SourceFile & { readonly list?: undefined }) | (SourceList & { readonly description?: undefined })) &
  TextOfFormat & { readonly from: string };

const matchesOf = ({ from, source, found }: FoundInput): readonly Match[] => [
  ...found.files.filter(isReadable).map((file) => {
    const { path, format, scanSize, hasEmptyText = false } = file.description;
    return { ...file, from, path: `${source}:${path}`, format, isEmpty: scanSize === 0 || hasEmptyText };
  }),
  ...found.lists.map((listed) => {
    const { glob, sampleFormat: format, scanSize } = listed.list;
    return { ...listed, from, path: `${source}:${glob}`, format, isEmpty: scanSize === 0 };
  }),
];

/** A plan cannot name the files of a listing, so each entry names the FROM clauses that select it. */
function withClauses(
  entries: readonly ManifestEntry[],
  filesByFrom: FilesByFrom | undefined,
): readonly ManifestEntry[] {
  if (filesByFrom === undefined) return entries;
  const clauses = entries.map((): string[] => []);
  for (const [from, indexes] of filesByFrom) for (const index of indexes) clauses[index]?.push(from);
  return entries.map((entry, index) => ({ ...entry, clauses: clauses[index] ?? [] }));
}

/** Replaces the listings with their first files. */
function skippedFiles(skipped: readonly Match[]): Parameters<typeof noteOnSkipped>[0] {
  const files = skipped.flatMap(
    ({ source, list, path, format }) =>
      list?.kinds.flatMap((kind) => kind.paths.map((own) => ({ path: `${source}:${own}`, format: kind.format }))) ?? {
        path,
        format,
      },
  );
  if (skipped.every(({ list }) => list === undefined)) return files;
  return [...new Map(files.map((file) => [file.path, file])).values()].slice(0, MAX_PATHS);
}

function withKinds(draft: ManifestDraft, given: readonly FileKind[]): ManifestDraft {
  const hasSeveralLogs = draft.files.reduce((sum, entry) => sum + fileCountOf(entry), 0) > 1;
  const kinds = given.map((kind) => (hasSeveralLogs ? { ...kind, hasSeveralLogs } : kind));
  const listed = { ...draft, kinds };
  const state = stateOf(listed);
  const formats = withTextForBlanks(state.formats, (file) => state.traitsOf(file).doubts);
  return withFormats(listed, formats);
}

const QUERY_NOTES: readonly string[] = ["missing-unit", "mixed-types"] satisfies NoteCode[];

/** Builds the manifest of a job that reads the same files as an earlier one. */
export function continueManifest(earlier: ManifestDraft, header: Omit<Header, "nowMs">): ManifestDraft {
  const { indexed, ...snapshot } = snapshotOf(earlier);
  const files = indexed && (usesIndexes(header.request) ? { indexed } : { files: indexed.files });
  const draft = { ...snapshot, ...files, ...header };
  const noted = notedFilesOf(earlier);
  const nameOf = (file: number): string => fileName(noted[file]);
  const obsolete = noteTexts(queryNotes(stateOf(earlier, noted), nameOf));
  const kept = loadNotes(earlier).filter(({ code, text }) => !QUERY_NOTES.includes(code) && !obsolete.includes(text));
  const notes = [...kept, ...queryNotes(stateOf(draft, noted), nameOf)];
  return notes.length === 0 ? draft : { ...draft, ...storeNotes(notes) };
}

function formatRefusal({ found }: FoundInput): PlanRefusal | undefined {
  const message = found.files.find(({ description }) => description.hasFormatError)?.description.problem;
  return message === undefined ? undefined : { code: "invalid-query", message };
}

function emptyRefusal(input: FoundInput): PlanRefusal | undefined {
  if (hasReadableFiles(input.found)) return undefined;
  const refusal = noFilesIn(input);
  return { ...refusal, message: [refusal.message, ...noteTexts(holderNotes(input.found))].join("; ") };
}

/**
 * Whether every holder has answered, and none has a file for the glob. A whole source does not count, because only the client
 * can distinguish a source that the user named from a default one.
 */
const isUnmatchedGlob = (input: FoundInput, { request }: PlanJob): boolean =>
  input.glob !== "**" &&
  input.omitsHolders !== true &&
  !hasReadableFiles(input.found) &&
  missingInputOf([input], request) === undefined;

function replacedIn(inputs: readonly FoundInput[]): Pick<ManifestDraft, "replaced"> {
  const byHolder = new Map(inputs.flatMap(({ found }) => found.replaced ?? []).map((one) => [holderOf(one), one]));
  return byHolder.size === 0 ? {} : { replaced: [...byHolder.values()] };
}

const gapsOf = (inputs: readonly FoundInput[]): ManifestDraft["gaps"] =>
  inputs.some(({ found }) => found.gaps) ? [...new Set(inputs.flatMap(({ found }) => found.gaps ?? []))] : undefined;

const holderNotes = ({ files, lists, notes }: FoundFiles): readonly Note[] => [
  ...notes,
  ...fileNotes([
    ...files,
    ...lists.flatMap((listed) => listed.list.notes.map((note) => ({ ...listed, description: { note } }))),
  ]),
];

/** Returns the number of scan threads on the live holders of the files; at least one. */
function threadsOf(files: readonly SourceFile[]): number {
  const holders = new Map(files.flatMap((file) => file.holders).map((holder) => [holder.id, holder]));
  const alive = [...holders.values()].filter((holder) => holder.state === "alive");
  return alive.reduce((sum, holder) => sum + holder.threads, 0) || 1;
}
