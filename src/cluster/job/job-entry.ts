/** One node's state for one job. */

import type { Digest, JobId, NodeId } from "../../base/ids.js";
import { isTerminal, type JobActivity } from "../../job/status.js";
import { isAlerting } from "../../job/submitter.js";
import { fullView, generationOf, isRetired, type Member, type View } from "../member.js";
import { successorsOf } from "../placement/successors.js";
import type { Protocol } from "../protocol.js";
import type { Caller, ClientAction } from "./job-events.js";
import { type AnnouncedReplica, announcementFor, type JobAnnouncement } from "./job-messages.js";
import { type JobRecord, jobIdOfRecord, recordVersion } from "./job-record.js";
import type { OutcomeFetches } from "./outcome-fetches.js";
import { replicaPlacementKey } from "./replica-placement-key.js";

/** A durable replica: the record version, and the incarnation of the node that confirmed it. */
export interface Replica {
  readonly version: string;
  readonly incarnation: number;
}

export interface PendingSubmit {
  readonly caller: Caller;
  /** Digest of the request. A different request with the same key may replace the record. */
  readonly request: Digest;
  /** The value of `--durability`, if given. */
  readonly wanted: number | undefined;
  readonly sinceMs: number;
}

export interface WaitingClient {
  readonly caller: Caller;
  readonly action: ClientAction;
  /** The last status sent to a watcher, as JSON. */
  lastSent: string;
}

export interface JobEntry {
  readonly id: JobId;
  /** An alert rule submitted the job. */
  readonly isOfRule: boolean;
  /** See `Manifest.isFollowUp`. */
  readonly isFollowUp: boolean;
  /** The job is part of a search, a page or a rule, whose client reads the result immediately. */
  readonly isReadImmediately: boolean;
  /** The lattice join of all versions seen. */
  record: JobRecord;
  /** When this version was created or received. */
  changedAtMs: number;
  /** The requested durability, cached because every tick needs it and decoding the record is expensive. */
  durability: number;
  /** The version visible to clients and peers. A terminal record becomes visible only once it is replicated. */
  shown: JobRecord;
  /** Whether this node stores and replicates the record. Otherwise it only works on the job. */
  kept: boolean;
  /** Whether the current version originated here. The originator replicates immediately; other nodes wait. */
  isOriginator: boolean;
  readonly copies: Map<NodeId, Replica>;
  /** Members that could not store the current version because of a full or broken disk. They are still retried. */
  readonly refusals: Set<NodeId>;
  /** The replica placement key under which all successors confirmed the current version. */
  settledIn: string | undefined;
  /** When the current version was last sent or offered to each successor. */
  readonly sentAtMs: Map<NodeId, number>;
  /** The successors that were asked during the current repair whether they store this version. */
  offers?: Map<NodeId, { readonly generation: number; attempts: number; isMissing: boolean }> | undefined;
  /** Set once a peer has announced an outcome that is not here. */
  outcomeFetches?: OutcomeFetches;
  /** When the terminal record became visible here. */
  endedAtMs: number | undefined;
  /**
   * The same as Unix milliseconds, for a record without an end time. Cached because each clock conversion can give a
   * different value. Null if the job ended before this node started.
   */
  endedWallMs: number | null | undefined;
  /** How long the finished job was retained before this node restarted. */
  agedMs: number;
  doneBytes: number;
  doneSpans: number;
  /** As of the latest beacon. */
  activity?: JobActivity | undefined;
  /** The node last reported to be computing the root. */
  root: NodeId | null;
  /** When the published coverage last increased, or when the job first became known. */
  progressedAtMs: number;
  /** When a beacon for the job last arrived, or -Infinity. */
  beaconAtMs: number;
  rootHere: boolean;
  /** The holders that the local root reports as stalled. */
  stalled: readonly NodeId[];
  /** When a root last reported progress in merging or finishing, which another root would repeat. */
  mergedAtMs?: number;
  /** The job was announced as new, so little work has been done on it. */
  isNew: boolean;
  working: boolean;
  /** The deadline has passed, and the local root is assembling a cover. */
  covering: boolean;
  /** The deadline passed before a restart with wider types, so the next wait is shorter. */
  isOverdue: boolean;
  refreshedAtMs: number;
  readonly submits: PendingSubmit[];
  readonly clients: WaitingClient[];
  readonly confirmations: { readonly caller: Caller; readonly version: string }[];
}

/** Returns the requested durability, or 0 if none was requested. */
export const durabilityOf = (record: JobRecord): number => record.manifest.request.durability ?? 0;

export function createEntry(record: JobRecord, nowMs: number): JobEntry {
  const [isOfRule, durability] = [isAlerting(record.manifest.request.submitter?.name), durabilityOf(record)];
  return {
    id: jobIdOfRecord(record),
    isFollowUp: record.manifest.isFollowUp === true,
    isOfRule,
    isReadImmediately: durability === 0 && (isOfRule || record.manifest.mayDropHolders === true),
    record,
    changedAtMs: nowMs,
    durability,
    shown: record,
    kept: false,
    isOriginator: false,
    copies: new Map(),
    refusals: new Set(),
    settledIn: undefined,
    sentAtMs: new Map(),
    endedAtMs: undefined,
    endedWallMs: undefined,
    agedMs: 0,
    doneBytes: 0,
    doneSpans: 0,
    root: null,
    progressedAtMs: nowMs,
    beaconAtMs: Number.NEGATIVE_INFINITY,
    rootHere: false,
    stalled: [],
    isNew: false,
    working: false,
    covering: false,
    isOverdue: false,
    refreshedAtMs: nowMs,
    submits: [],
    clients: [],
    confirmations: [],
  };
}

/**
 * Returns the nodes with a known durable replica of the current version, including this one. Confirmations from a node's
 * earlier generation do not count, because it may have lost its disk. Neither do those of ephemeral members.
 */
function confirmedNodes(entry: JobEntry, view: View): readonly NodeId[] {
  const version = recordVersion(entry.record);
  return [...entry.copies].flatMap(([node, copy]) =>
    copy.version === version && isCurrentGeneration(node, copy, view) && !isEphemeral(node, view) ? [node] : [],
  );
}

export const replicaCount = (entry: JobEntry, view: View): number => confirmedNodes(entry, view).length;

const isEphemeral = (node: NodeId, { members }: View): boolean =>
  members.find(({ id }) => id === node)?.ephemeral === true;

function isCurrentGeneration(node: NodeId, copy: Replica, view: View): boolean {
  if (node === view.self) return true;
  const member = view.members.find(({ id }) => id === node);
  return member !== undefined && generationOf(member.incarnation) === generationOf(copy.incarnation);
}

/** Returns the announcement of the visible record and its known replicas. */
export function announcementOf({ id, shown, copies: known }: JobEntry, view: View): JobAnnouncement {
  const version = recordVersion(shown);
  const copies: AnnouncedReplica[] = [];
  for (const [node, copy] of known) {
    const incarnation = view.members.find((member) => member.id === node)?.incarnation;
    if (copy.version !== version || incarnation === undefined || !isCurrentGeneration(node, copy, view)) continue;
    copies.push({ node, incarnation });
  }
  return announcementFor(id, shown, copies);
}

export const aliveMembers = (view: View): readonly Member[] =>
  fullView(view).members.filter((member) => member.state === "alive");

/**
 * Returns the number of replicas required before a record is acknowledged or shown as finished: two, or fewer if fewer
 * members can store one. If all refuse, the job still runs and its status reports zero replicas.
 */
export const requiredReplicas = (entry: JobEntry, view: View, protocol: Protocol): number =>
  Math.min(protocol.acknowledgeCopies, ableNodes(entry, view, protocol).length);

/** Returns the nodes that should store the record and have not refused it. */
function ableNodes(entry: JobEntry, view: View, protocol: Protocol): readonly NodeId[] {
  const targets = new Set([view.self, ...successorsOf(entry.id, view, replicaTargets(entry, protocol))]);
  return [...targets].filter((id) => !entry.refusals.has(id) && !isEphemeral(id, view));
}

/** Tests whether losing one zone would lose the current version, and a replica in another zone is still expected. */
export function awaitsSecondZone(entry: JobEntry, view: View, protocol: Protocol, nowMs: number): boolean {
  if (nowMs - entry.changedAtMs >= protocol.zoneReplicaMs) return false;
  return zoneCount(ableNodes(entry, view, protocol), view) > 1 && zoneCount(confirmedNodes(entry, view), view) <= 1;
}

/** Returns the number of zones with a durable replica, or undefined if the members that store jobs are all in one zone. */
export function confirmedZones(entry: JobEntry, view: View): number | undefined {
  const durable = fullView(view).members.filter((member) => member.ephemeral !== true && !isRetired(member));
  const zones = new Set(durable.map(({ zone }) => zone));
  return zones.size > 1 ? zoneCount(confirmedNodes(entry, view), view) : undefined;
}

const zoneCount = (nodes: readonly NodeId[], { members }: View): number =>
  new Set(members.filter(({ id }) => nodes.includes(id)).map(({ zone }) => zone)).size;

/** Returns the number of successors that should store the record. */
export const replicaTargets = (entry: JobEntry, protocol: Protocol): number =>
  Math.max(protocol.recordCopies, entry.durability);

export const isRunning = (entry: JobEntry): boolean => !isTerminal(entry.record.state);

/** Tests whether the job needs ticks, because time alone can change what its clients see. */
export const isTimeDependent = (entry: JobEntry): boolean =>
  isRunning(entry) || entry.shown !== entry.record || entry.submits.length > 0;

/**
 * Tests whether any successor has not confirmed the current version. A finished job that is read immediately is replicated
 * only once. Such jobs fill most of the table, so repairing them would slow down queries after every failure and restart.
 */
export function isUnderReplicated(entry: JobEntry, view: View): boolean {
  if (!entry.kept) return false;
  if (entry.isReadImmediately && !isTimeDependent(entry)) return entry.settledIn === undefined;
  return entry.settledIn !== replicaPlacementKey(view);
}
