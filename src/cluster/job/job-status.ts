/** Builds the status of a job from this node's state. */

import { compare } from "../../base/compare.js";
import { definedOnly } from "../../base/defined-only.js";
import type { JobId, NodeId } from "../../base/ids.js";
import { isoTime } from "../../base/iso-time.js";
import { nameList } from "../../base/name-list.js";
import { replacedBy } from "../../job/dropped-holders.js";
import { malformedNotes, mismatchedColumns } from "../../job/findings.js";
import { guessNotes } from "../../job/guess-notes.js";
import { reachOfJob, sourcesOfJob } from "../../job/job-sources.js";
import { parseLegacyQueryError } from "../../job/legacy-messages.js";
import {
  holderOf,
  isDropped,
  type Manifest,
  ruledOutBytesOf,
  seekOffsetOf,
  submittedMsOf,
  treeShapeOf,
} from "../../job/manifest.js";
import type { ManifestEntry } from "../../job/manifest-entry.js";
import { withoutPseudonymKey } from "../../job/masks.js";
import {
  absencesOf,
  fileNames,
  isMissingSizeUnknown,
  missingNames,
  plannedFraction,
  unresponsiveHolders,
} from "../../job/missing-input.js";
import { type Note, noteOf } from "../../job/note.js";
import { skippedBytes, skippedNames } from "../../job/skipped.js";
import { isTerminal, type JobStatus, type NodeProgress } from "../../job/status.js";
import { loadNotes, storeNotes } from "../../job/stored-notes.js";
import { bytesOf, rootOf } from "../../job/tree.js";
import type { View } from "../member.js";
import { placementOf } from "../placement/placement.js";
import { type JobEntry, replicaCount } from "./job-entry.js";
import { blockedHolderText, holderNames } from "./job-holders.js";

/** Returns the bytes scanned per node, as tracked by a local root. */
export type DoneByNode = (id: JobId) => ReadonlyMap<NodeId, number>;

export function statusOf(entry: JobEntry, view: View, doneByNode: DoneByNode): JobStatus {
  const { manifest, state, coverage, counters } = entry.shown;
  const shape = treeShapeOf(manifest);
  const bytesTotal = bytesOf(shape, rootOf(shape));
  const bytesSkipped = manifest.files.reduce(
    (sum, file) => sum + (isDropped(manifest, file) ? 0 : seekOffsetOf(manifest, file)),
    0,
  );
  const ended = isTerminal(state);
  const endedMs = entry.shown.endedMs ?? entry.endedWallMs;
  const hasAll = state === "COMPLETED" || (state === "INCOMPLETE" && entry.shown.missing.length === 0);
  const { skipped } = entry.shown;
  const bytesDone = (hasAll ? bytesTotal : Math.min(entry.doneBytes, bytesTotal)) - skippedBytes(skipped);
  const placement = placementOf(manifest, view);
  const { spans, owners } = placement;
  const unread = hasAll ? [] : state === "INCOMPLETE" ? entry.shown.missing : placement.unreadableFiles();
  const doneShare = bytesTotal === 0 ? 0 : (bytesDone / bytesTotal) * plannedFraction(manifest);
  const { inputs, sinceMs, untilMs, timeZone } = manifest.request;
  const holders = holdersOf(manifest, unread, view);
  return {
    id: entry.id,
    state,
    sql: manifest.request.sql,
    selection: definedOnly({ inputs, sinceMs, untilMs, timeZone }),
    title: manifest.request.title ?? null,
    continues: manifest.request.continues ?? null,
    submitted: isoTime(submittedMsOf(manifest)),
    ended: ended && typeof endedMs === "number" ? isoTime(endedMs) : null,
    format: withoutPseudonymKey(manifest.request.format) ?? null,
    coverage: ended ? coverage : doneShare,
    ...(isMissingSizeUnknown(manifest) && { isMissingSizeUnknown: true }),
    bytesDone,
    bytesTotal,
    ...(bytesSkipped > 0 && { bytesSkipped }),
    ...(manifest.indexed && { bytesRuledOut: ruledOutBytesOf(manifest) }),
    chunksDone: hasAll ? spans.length : Math.min(entry.doneSpans, spans.length),
    chunksTotal: spans.length,
    nodes: view.members.filter((member) => owners.has(member.id)).map((member) => member.name),
    copies: replicaCount(entry, view),
    missing: [
      ...missingNames(manifest),
      ...unread.flatMap((index) => fileNames(manifest.files[index])),
      ...skippedNames(manifest, skipped),
    ],
    ...holders,
    ...((skipped.length > 0 || manifest.lacking?.parts.some(({ holder }) => holder === null)) && {
      hasUnreadableInput: true,
    }),
    ...(manifest.hasSeveralAccessLogs && { hasSeveralAccessLogs: true }),
    ...(manifest.request.countsNearMisses && { countsNearMisses: true }),
    unparsed: counters.unparsed,
    unfitting: mismatchedColumns(counters.findings, counters.malformedFields),
    ...storeNotes([
      ...loadNotes(manifest).filter((note) => !hasAbsentStandIn(note, holders.absentHolders)),
      ...(ended ? malformedNotes(counters, manifest.hasInferredTypes === true) : waitingNote(manifest, unread, view)),
      ...(ended ? guessNotes(counters, loadNotes(manifest), onlyFileOf(manifest)) : []),
    ]),
    manifestDigest: entry.shown.manifestDigest,
    root: entry.root,
    error: entry.shown.failure?.message ?? null,
    ...invalidQueryOf(entry.shown.failure),
    ...(entry.shown.failure?.code === "INPUT_CHANGED" && { hasInputChanged: true }),
    submitter: manifest.request.submitter?.name ?? null,
    ...accessOf(manifest),
    nodeProgress: entry.rootHere && !ended ? progressByNode(entry, view, doneByNode(entry.id)) : [],
    ...(!ended && phaseOf(entry, view, bytesDone >= bytesTotal)),
  };
}

/** Whether a note says that a node's kept logs are included, although the node that reads them has failed since. */
const hasAbsentStandIn = ({ code, parameters: { standIn } }: Note, absentHolders: readonly string[]): boolean =>
  code === "kept-until" && standIn !== undefined && absentHolders.includes(standIn);

/** The scanned bytes can be newer than the activity. */
function phaseOf(
  { record, activity }: JobEntry,
  { members }: View,
  isAllScanned: boolean,
): Pick<JobStatus, "phase" | "slowestNode"> {
  if (isTerminal(record.state)) return { phase: "storing" };
  const { phase = "scanning", slowest } = activity ?? {};
  const slowestNode = slowest && members.find(({ id }) => id === slowest)?.name;
  return { phase: phase === "scanning" && isAllScanned ? "merging" : phase, ...definedOnly({ slowestNode }) };
}

function accessOf(manifest: Manifest): Pick<JobStatus, "sources" | "reach" | "isForAdmins"> {
  const sources = sourcesOfJob(manifest);
  return { sources, ...reachOfJob(manifest, sources), ...(manifest.readsStoredView && { isForAdmins: true }) };
}

function invalidQueryOf(failure: JobEntry["shown"]["failure"]): Pick<JobStatus, "isQueryInvalid" | "queryError"> {
  if (failure?.code !== "INVALID_QUERY") return {};
  const { message, queryError = parseLegacyQueryError(message) } = failure;
  return { isQueryInvalid: true, ...definedOnly({ queryError }) };
}

/** Returns the progress of every node that owns spans, sorted by name. */
function progressByNode({ shown }: JobEntry, view: View, done: ReadonlyMap<NodeId, number>): readonly NodeProgress[] {
  const shape = treeShapeOf(shown.manifest);
  const placement = placementOf(shown.manifest, view);
  const progress = view.members.map(({ id, name }): NodeProgress => {
    const bytesTotal = placement.spansOwnedBy(id).reduce((sum, span) => sum + bytesOf(shape, span), 0);
    return { node: name, bytesDone: Math.min(bytesTotal, done.get(id) ?? 0), bytesTotal };
  });
  return progress.filter(({ bytesTotal }) => bytesTotal > 0).sort((left, right) => compare(left.node, right.node));
}

/** Says which unavailable nodes a running job is blocked on. */
function waitingNote(manifest: Manifest, unread: readonly number[], view: View): readonly Note[] {
  const isAwaited = ({ node }: ManifestEntry): boolean =>
    !manifest.mayDropHolders || (node !== null && view.awaited?.has(node) === true);
  const blocked = unread.flatMap((index) => manifest.files[index] ?? []).filter(isAwaited);
  if (blocked.length === 0) {
    const text = manifest.mayDropHolders ? undefined : blockedHolderText(manifest, view);
    return text === undefined ? [] : [noteOf("waiting-for-nodes", `The job may be waiting for a node: ${text}.`)];
  }
  const oneFilePerHolder = new Map(blocked.map((file) => [holderOf(file), file])).values();
  const holders = nameList([...new Set([...oneFilePerHolder].map((file) => holderNames(file, view)))]);
  const names = [...new Set(blocked.flatMap(fileNames))];
  const text = `The job is waiting for ${holders} to read ${nameList(names)}. Start the missing nodes, or cancel the job.`;
  return [noteOf("waiting-for-nodes", text, names)];
}

type Holders = Pick<JobStatus, "holders" | "holdersTotal" | "absentHolders" | "absences">;

function holdersOf(manifest: Manifest, unread: readonly number[], view: View): Holders {
  const { files, lacking: missing, dropped = [], replaced = [] } = manifest;
  const gone = [
    ...new Map(unread.flatMap((index) => files[index] ?? []).map((file) => [holderOf(file), file])).values(),
  ];
  const failed = [...unresponsiveHolders(missing), ...gone.map((file) => holderNames(file, view))];
  const unreplaced = replacedBy({ replaced }, [...dropped, ...gone]).map(({ name }) => name);
  const total = missing?.holders ?? new Set(files.map(holderOf)).size;
  return {
    holders: total - failed.length,
    holdersTotal: total + unreplaced.length,
    absentHolders: [...failed, ...unreplaced],
    ...(failed.length > 0 && { absences: absencesOf(manifest, gone) }),
  };
}

function onlyFileOf({ files }: Manifest): string | undefined {
  const [name, other] = files.slice(0, 2).flatMap(fileNames);
  return other === undefined ? name : undefined;
}
