/**
 * The jobs known to one node, and the consequences of changing one: replication, replies, and starting or stopping
 * work.
 */

import type { JobId, NodeId } from "../../base/ids.js";
import type { Manifest } from "../../job/manifest.js";
import { isTerminal, type JobActivity, type JobStatus } from "../../job/status.js";
import type { View } from "../member.js";
import type { Protocol } from "../protocol.js";
import { AnnouncedJobs } from "./announced-jobs.js";
import { Corrections } from "./corrections.js";
import { DecodedRecords } from "./decoded-records.js";
import { EndedJobs } from "./ended-jobs.js";
import {
  aliveMembers,
  announcementOf,
  createEntry,
  durabilityOf,
  isRunning,
  isTimeDependent,
  isUnderReplicated,
  type JobEntry,
} from "./job-entry.js";
import type { Caller, JobEffect } from "./job-events.js";
import { lacksHolder } from "./job-holders.js";
import { JobIndex } from "./job-index.js";
import type { JobAnnouncement, Retirement } from "./job-messages.js";
import { type JobRecord, jobIdOfRecord, mergeRecords, recordVersion, runningRecord } from "./job-record.js";
import { type DoneByNode, statusOf } from "./job-status.js";
import { ReplicaFlowControl, type ReplicaIdentity } from "./replica-flow-control.js";
import { replicaPlacementKey } from "./replica-placement-key.js";
import type { RetentionState } from "./retention-state.js";
import { isRootDue } from "./root-watch.js";
import { settle } from "./settle.js";

/** Maximum jobs per listing. A much longer list would be unreadable and would block the event loop. */
const MAX_LISTED = 1000;

export interface JobEnvironment {
  /** Supplies the per-node progress of jobs with a local root. */
  readonly doneByNode: DoneByNode;
  /** Returns what a local root is doing. */
  readonly activityOf?: (id: JobId) => JobActivity | undefined;
  /** Compacts the record of a finished job to its encoded form, if it has one. */
  readonly compact: (record: JobRecord) => JobRecord;
  /** Converts a monotonic time to Unix milliseconds. Undefined means now. */
  readonly wallMsAt: (atMs: number | undefined) => number;
}

/** Records checked when a peer confirms a replica, so that the next one is sent without waiting for a tick. */
const CHECKED_PER_REPLY = 4;

export class JobTable {
  readonly #protocol: Protocol;
  readonly #index = new JobIndex();
  readonly #ended: EndedJobs;
  /** The jobs of alert rules are retained separately, so that they never evict the jobs of users. */
  readonly #endedEvaluations: EndedJobs;
  readonly environment: JobEnvironment;
  readonly flowControl: ReplicaFlowControl;
  readonly #records = new DecodedRecords();
  readonly #corrections: Corrections;
  readonly announced = new AnnouncedJobs();
  view: View;
  joined: boolean;
  /** When this node joined its cluster, or -Infinity if it did not have to join. */
  joinedAtMs = Number.NEGATIVE_INFINITY;
  /** This node is shutting down. It starts no work, and other nodes take over its jobs. */
  isLeaving = false;
  /** Effects produced by the methods below, in order. The caller collects them. */
  effects: JobEffect[] = [];

  constructor(view: View, joined: boolean, protocol: Protocol, environment: JobEnvironment) {
    this.environment = environment;
    this.view = view;
    this.joined = joined;
    this.#protocol = protocol;
    this.#ended = new EndedJobs(protocol);
    const { endedEvaluations: endedJobs, endedEvaluationBytes: endedResultBytes } = protocol;
    this.#endedEvaluations = new EndedJobs({ ...protocol, endedJobs, endedResultBytes });
    this.flowControl = new ReplicaFlowControl(protocol);
    this.#corrections = new Corrections(protocol);
  }

  get(id: JobId): JobEntry | undefined {
    return this.#index.get(id);
  }

  all(): readonly JobEntry[] {
    return this.#index.all();
  }

  /** Returns the jobs that are running or whose outcome is not visible yet. */
  active(): readonly JobEntry[] {
    return this.#index.active();
  }

  /** Returns the jobs that the next tick must visit. */
  awake(): readonly JobEntry[] {
    return this.#index.awake();
  }

  /** Returns the active jobs of users, followed by the most recently finished ones. */
  listed(): readonly JobEntry[] {
    const unsettled = this.all().filter((entry) => entry.endedAtMs === undefined && !entry.isOfRule);
    return [...unsettled, ...this.#ended.newest(Math.max(0, MAX_LISTED - unsettled.length))];
  }

  get isBusy(): boolean {
    return this.activeJobs > 0;
  }

  /** Number of jobs that are running or whose outcome is not visible yet. */
  get activeJobs(): number {
    return this.#index.activeJobs;
  }

  /** Whether every stored record is replicated, or there is no other node to replicate to. */
  get isHandedOver(): boolean {
    if (!aliveMembers(this.view).some((member) => member.id !== this.view.self)) return true;
    return this.all().every((entry) => !isUnderReplicated(entry, this.view));
  }

  /** Whether only this node has some files of a running job. */
  get isNeeded(): boolean {
    const { self } = this.view;
    return this.active().some(
      (entry) => isRunning(entry) && entry.record.manifest.files.some(({ node }) => node === self),
    );
  }

  /** Returns the running jobs with a local root. */
  localRoots(): readonly JobEntry[] {
    return this.active().filter((entry) => entry.rootHere && isRunning(entry));
  }

  hasEnded(id: JobId): boolean {
    return this.#ended.isEvicted(id) || this.#endedEvaluations.isEvicted(id);
  }

  statusOf(entry: JobEntry): JobStatus {
    const shown = this.#records.read(entry.shown);
    if (isTerminal(shown.state) && entry.endedWallMs === undefined)
      entry.endedWallMs = this.environment.wallMsAt(entry.endedAtMs);
    return statusOf(shown === entry.shown ? entry : { ...entry, shown }, this.view, this.environment.doneByNode);
  }

  /** Starts, takes over or stops this node's work on a job. */
  scheduleWork(nowMs: number, entry: JobEntry): void {
    if (!isRunning(entry)) {
      if (entry.working) this.effects.push({ kind: "rest", jobId: entry.id });
      entry.working = false;
      entry.rootHere = false;
      return;
    }
    if (this.isLeaving) entry.rootHere = false;
    const takesRoot = !this.isLeaving && !entry.rootHere && this.#isRootDue(nowMs, entry);
    const isAnnounced = nowMs - entry.beaconAtMs < this.#protocol.beaconLifeMs;
    const wanted = entry.rootHere || takesRoot || (isAnnounced && !this.isLeaving);
    if (takesRoot) entry.root = this.view.self;
    entry.rootHere ||= takesRoot;
    if (wanted && (takesRoot || !entry.working)) {
      this.work(entry);
    } else if (!wanted && entry.working) {
      this.effects.push({ kind: "rest", jobId: entry.id });
    }
    entry.working = wanted;
  }

  #isRootDue(nowMs: number, { id, record, root, isNew, beaconAtMs, progressedAtMs, mergedAtMs }: JobEntry): boolean {
    const { rankDelayMs } = this.#protocol;
    const isRootAlive = this.view.members.some((member) => member.id === root && member.state === "alive");
    const isRootActive = isRootAlive && root !== this.view.self && nowMs - beaconAtMs < rankDelayMs;
    // Another root would wait for the same holder.
    if (isRootActive && lacksHolder(record.manifest, this.view)) return false;
    const isElsewhere = isRootActive || (!isNew && nowMs - this.joinedAtMs < rankDelayMs);
    const { manifest } = record;
    const grownAtMs = Math.max(progressedAtMs, mergedAtMs ?? progressedAtMs);
    return isRootDue(
      { id, isElsewhere, needs: manifest, planner: manifest.planner },
      this.view,
      this.joined,
      nowMs - grownAtMs,
      this.#protocol,
    );
  }

  work({ id, record, rootHere, isNew }: JobEntry): void {
    this.effects.push({ kind: "work", jobId: id, record, root: rootHere, isNew });
  }

  /** Merges a record into its entry, creating the entry if necessary. */
  adopt(nowMs: number, record: JobRecord): JobEntry {
    const id = jobIdOfRecord(record);
    const known = this.#index.get(id);
    if (known !== undefined) {
      this.merge(nowMs, known, record);
      return known;
    }
    const entry = createEntry(record, nowMs);
    this.#index.add(entry);
    this.announced.delete(id);
    this.#retentionOf(entry).returned(id);
    if (!isRunning(entry)) entry.shown = runningRecord(record.manifest);
    else if (aliveMembers(this.view).length > 1) entry.beaconAtMs = nowMs;
    return entry;
  }

  merge(nowMs: number, entry: JobEntry, record: JobRecord): void {
    const before = entry.record;
    if (recordVersion(record) === recordVersion(before)) return;
    entry.record = mergeRecords(before, record);
    if (entry.record === before) return;
    if (isTerminal(before.state)) this.#corrections.add(entry.id, nowMs);
    entry.durability = durabilityOf(entry.record);
    entry.changedAtMs = nowMs;
    entry.sentAtMs.clear();
    entry.offers = undefined;
    entry.refusals.clear();
    entry.isOriginator = false;
    entry.settledIn = undefined;
    if (entry.record.manifestDigest !== before.manifestDigest && isRunning(entry)) this.#supersede(nowMs, entry);
  }

  /** Restarts the work because another manifest won, after a partition or a type widening. */
  #supersede(nowMs: number, entry: JobEntry): void {
    entry.progressedAtMs = nowMs;
    if (entry.working) this.effects.push({ kind: "rest", jobId: entry.id });
    entry.working = false;
    entry.rootHere = false;
    entry.covering = false;
    entry.stalled = [];
    entry.doneBytes = 0;
    entry.doneSpans = 0;
    entry.activity = undefined;
  }

  /** Applies a record version that originated here, then stores and replicates it. */
  originate(nowMs: number, entry: JobEntry, version: JobRecord): void {
    const record = isTerminal(version.state)
      ? { ...version, endedMs: Math.round(this.environment.wallMsAt(nowMs)) }
      : version;
    this.merge(nowMs, entry, record);
    entry.kept = true;
    entry.isOriginator = entry.record === record;
    this.settle(nowMs, entry);
    this.scheduleWork(nowMs, entry);
  }

  /**
   * Restarts a job with a new manifest and keeps the root here. Any other root that finishes the old manifest derives
   * the same new one.
   */
  restart(nowMs: number, entry: JobEntry, manifest: Manifest): void {
    entry.isOverdue ||= entry.covering;
    const record = runningRecord(manifest);
    this.merge(nowMs, entry, record);
    if (entry.record !== record) return;
    entry.kept = true;
    entry.isOriginator = true;
    entry.isNew = true;
    entry.rootHere = !this.isLeaving;
    entry.working = entry.rootHere;
    this.settle(nowMs, entry);
    this.effects.push({ kind: "publish", message: { ...announcementOf(entry, this.view), isNew: true }, record });
    if (!entry.rootHere) return;
    entry.root = this.view.self;
    entry.beaconAtMs = nowMs;
    this.work(entry);
  }

  /** Moves a finished job out of the tick loop and into retention, evicting older jobs if necessary. */
  age(nowMs: number, entry: JobEntry): void {
    this.#index.sleepIfIdle(entry);
    if (isRunning(entry) || entry.shown !== entry.record) {
      this.#retentionOf(entry).remove(entry);
    } else if (entry.endedAtMs === undefined && this.#index.get(entry.id) === entry) {
      entry.record = this.environment.compact(entry.record);
      entry.shown = entry.record;
      this.#retentionOf(entry).add(entry, nowMs);
      for (const surplus of this.#retentionOf(entry).surplus()) this.#evict(surplus);
    }
  }

  /** Removes stored jobs whose retention has expired, and fetched jobs that are no longer requested. */
  retire(nowMs: number): void {
    for (const entry of this.#ended.expired(nowMs)) {
      // If a replica brings a brief job back, it soon expires again, so it needs no tombstone.
      if (entry.kept && !this.#ended.isBrief(entry)) this.#retire(entry);
      else this.#evict(entry);
    }
    for (const entry of this.#endedEvaluations.expired(nowMs)) this.#evict(entry);
  }

  #retentionOf(entry: JobEntry): EndedJobs {
    return entry.isOfRule ? this.#endedEvaluations : this.#ended;
  }

  /** Restores the persisted retention state. */
  restore(memory: RetentionState): void {
    this.#ended.restore(memory);
  }

  /** Persists the retention state if a write is due. */
  persist(nowMs: number): void {
    const memory = this.#ended.stateToPersist(nowMs, this.isLeaving);
    if (memory !== undefined) this.effects.push({ kind: "remember-jobs", memory });
  }

  /**
   * Handles a job that expired on a peer. No node accepts replicas of it any more, so waiting clients are answered
   * first.
   */
  onRetired(nowMs: number, { jobId, manifestDigest }: Retirement): void {
    const entry = this.#index.get(jobId);
    if (entry?.record.manifestDigest !== manifestDigest || isRunning(entry)) return;
    for (const { id } of this.view.members) entry.refusals.add(id);
    this.settle(nowMs, entry);
    if (!isTimeDependent(entry)) this.#retire(entry);
  }

  /** Records that a job has started, possibly under a key that was used before. */
  begun({ jobId, manifestDigest }: JobAnnouncement): void {
    if (!this.#ended.hasTombstone(jobId, manifestDigest)) this.#ended.returned(jobId);
  }

  /** Tests whether this record has expired here. Another run under the same key is a different record. */
  isRetired(record: JobRecord): boolean {
    return this.#ended.hasTombstone(jobIdOfRecord(record), record.manifestDigest);
  }

  /** Declines a replica of an expired record and announces the expiry. Returns whether it did. */
  refusesRetired(caller: Caller, record: JobRecord): boolean {
    if (!this.isRetired(record)) return false;
    const jobId = jobIdOfRecord(record);
    const { manifestDigest } = record;
    const message = { kind: "retired" as const, jobId, manifestDigest };
    this.effects.push({ kind: "confirm", caller, durable: "declined" }, { kind: "publish", message });
    return true;
  }

  #retire(entry: JobEntry): void {
    this.#evict(entry);
    this.#ended.addTombstone(entry.id, entry.record.manifestDigest);
  }

  /** Removes a job from memory and disk without a tombstone, so a later replica is accepted. */
  #evict(entry: JobEntry): void {
    this.drop(entry);
    if (entry.kept) this.effects.push({ kind: "delete", jobId: entry.id });
  }

  drop(entry: JobEntry): void {
    if (entry.working) this.effects.push({ kind: "rest", jobId: entry.id });
    this.#corrections.delete(entry.id);
    this.#index.delete(entry.id);
    this.#retentionOf(entry).remove(entry);
    this.#retentionOf(entry).evict(entry.id);
  }

  settle(nowMs: number, entry: JobEntry): void {
    this.#index.wake(entry);
    this.#settle(nowMs, entry);
  }

  #settle(nowMs: number, entry: JobEntry): void {
    const surroundings = { view: this.view, protocol: this.#protocol, flowControl: this.flowControl };
    this.effects.push(...settle(entry, surroundings, nowMs, (settled) => this.statusOf(settled)));
    this.#index.reindex(entry, this.view);
  }

  /** Applies a new view. Idle records are revisited only if the replica placement changed. */
  setView(nowMs: number, view: View): void {
    const isMoved = replicaPlacementKey(view) !== replicaPlacementKey(this.view);
    this.view = view;
    for (const entry of this.awake()) this.#settle(nowMs, entry);
    if (!isMoved) return;
    this.flowControl.resetBackoff();
    this.#corrections.resetBackoff(nowMs);
    this.#index.findUnderReplicated(view);
    this.checkReplicas(nowMs);
  }

  /** Announces changed outcomes once they are visible. */
  announceCorrections(nowMs: number): void {
    for (const id of this.#corrections.due(nowMs)) {
      const entry = this.#index.get(id);
      if (entry === undefined || entry.shown !== entry.record) continue;
      this.#corrections.announced(id, nowMs);
      this.effects.push({ kind: "publish", message: announcementOf(entry, this.view) });
    }
  }

  /** Checks the next batch of records that may be under-replicated. */
  checkReplicas(nowMs: number, limit = this.#protocol.recordsCheckedPerTick): void {
    for (const entry of this.#index.underReplicated(limit))
      if (this.isLeaving || this.flowControl.pace.allows(nowMs)) this.#settle(nowMs, entry);
  }

  /** Handles a reply or failed call for a replica, which may free capacity for the next one. */
  answered(nowMs: number, by: NodeId, replica: ReplicaIdentity, isAccepted: boolean): void {
    if (this.flowControl.end(by, replica, isAccepted, nowMs)) this.checkReplicas(nowMs, CHECKED_PER_REPLY);
  }
}
