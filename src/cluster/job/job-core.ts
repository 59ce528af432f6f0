/**
 * The job state machine of one node: records, replicas, roots and client requests. It has no clock or network. Every
 * node runs the same code, and its role in a job depends only on its position on the ring.
 *
 * This file dispatches inputs. `submit-handler` and `client-handler` serve clients, `replica-handler` handles
 * replication, `job-gossip` handles gossip, and `job-table` holds the jobs and reacts to their changes.
 */

import type { JobId } from "../../base/ids.js";
import { usesExcerpts } from "../../job/excerpt.js";
import { type Manifest, submittedMsOf } from "../../job/manifest.js";
import type { JobState, JobStatus } from "../../job/status.js";
import { isAlerting } from "../../job/submitter.js";
import type { View } from "../member.js";
import type { Protocol } from "../protocol.js";
import { CallerWatch } from "./caller-watch.js";
import { ClientHandler } from "./client-handler.js";
import { coveredRecord, isComputable, retiredFiles, unreadableFiles, versionFailure } from "./deadline.js";
import { FailedHolders } from "./failed-holders.js";
import { announcementOf, isRunning, isUnderReplicated, type JobEntry } from "./job-entry.js";
import type { Input, JobEffect, JobInput, RootEvent } from "./job-events.js";
import { JobGossip } from "./job-gossip.js";
import { failedRecord, type JobRecord, recordVersion } from "./job-record.js";
import { type JobEnvironment, JobTable } from "./job-table.js";
import { Lookups } from "./lookups.js";
import { ReplicaHandler } from "./replica-handler.js";
import { EARLIER_PLACEMENT } from "./replica-placement-key.js";
import { endedRecord } from "./skipped-record.js";
import { SubmitHandler } from "./submit-handler.js";
import type { KnownJob } from "./user-job-limit.js";

export interface JobBacklog {
  /** Submission time of the oldest running job, as Unix milliseconds. Undefined if none is running. */
  readonly oldestSubmitMs: number | undefined;
  /** Number of stored jobs with an unconfirmed replica. */
  readonly underReplicatedJobs: number;
}

const ALONE: JobEnvironment = {
  doneByNode: () => new Map(),
  compact: (record) => record,
  wallMsAt: (atMs = 0) => atMs,
};

export class JobCore {
  readonly #protocol: Protocol;
  readonly #table: JobTable;
  readonly #lookups: Lookups;
  readonly #submits: SubmitHandler;
  readonly #clients: ClientHandler;
  readonly #replicas: ReplicaHandler;
  readonly #gossip: JobGossip;
  readonly #failed: FailedHolders;
  readonly #callers: CallerWatch;

  constructor(view: View, joined: boolean, protocol: Protocol, environment: JobEnvironment = ALONE) {
    this.#protocol = protocol;
    this.#table = new JobTable(view, joined, protocol, environment);
    this.#lookups = new Lookups(protocol);
    this.#submits = new SubmitHandler(this.#table, this.#lookups, protocol);
    this.#clients = new ClientHandler(this.#table, this.#lookups);
    this.#replicas = new ReplicaHandler(this.#table);
    this.#gossip = new JobGossip(this.#table, protocol);
    this.#failed = new FailedHolders(view, protocol);
    this.#callers = new CallerWatch(this.#table, protocol);
  }

  /** Handles one input and returns effects to apply in order. `nowMs` is monotonic. */
  step(nowMs: number, input: JobInput): readonly JobEffect[] {
    this.#table.effects = [];
    this.#handle(nowMs, input);
    for (const { id, silent } of this.#lookups.advance(this.#table.view, nowMs, this.#table.effects)) {
      this.#submits.notFound(nowMs, id);
      this.#clients.notFound(id, silent);
    }
    this.#table.flowControl.offers.flush(this.#table.effects);
    return this.#table.effects;
  }

  /** Whether frequent ticks are needed. An idle node needs only occasional ticks to repair replicas. */
  get isBusy(): boolean {
    return this.#submits.isBusy || this.#clients.isBusy || this.#table.isBusy;
  }

  /** Returns the record that is visible to other nodes. See {@link JobEntry.shown}. */
  shownRecord(id: JobId): JobRecord | undefined {
    return this.#table.get(id)?.shown;
  }

  /** Returns the latest record, which drives the work. */
  workingRecord(id: JobId): JobRecord | undefined {
    return this.#table.get(id)?.record;
  }

  /**
   * Returns the manifest that a status refers to. It may differ from the working record's, because an outcome from a
   * peer becomes visible later. Returns undefined if the job is unknown or the status is stale.
   */
  manifestOf({ id, manifestDigest }: JobStatus): Manifest | undefined {
    const shown = this.shownRecord(id);
    return shown?.manifestDigest === manifestDigest ? shown.manifest : undefined;
  }

  /** Whether a running job reads files that only this node has. */
  get isNeeded(): boolean {
    return this.#table.isNeeded;
  }

  /** Whether every record stored here is also replicated elsewhere. */
  get isHandedOver(): boolean {
    return this.#table.isHandedOver;
  }

  /** Returns the statuses of running and recently finished jobs. */
  statuses(): readonly JobStatus[] {
    return this.#table.listed().map((entry) => this.#table.statusOf(entry));
  }

  /** Returns the running jobs of users that {@link statuses} lacks, because their records are not here. */
  runningElsewhere(): readonly JobId[] {
    return [...this.#table.announced.values()].flatMap(({ id, user }) => (isAlerting(user) ? [] : id));
  }

  runningJobs(): readonly KnownJob[] {
    return this.#submits.runningJobs();
  }

  /** Counts the jobs of users by state. States without jobs may be absent. */
  countByState(): ReadonlyMap<JobState, number> {
    const counts = new Map<JobState, number>();
    const elsewhere = this.runningElsewhere().length;
    if (elsewhere > 0) counts.set("RUNNING", elsewhere);
    for (const { shown, isOfRule } of this.#table.all()) {
      if (!isOfRule) counts.set(shown.state, (counts.get(shown.state) ?? 0) + 1);
    }
    return counts;
  }

  /** Returns the figures for the backlog metrics. */
  backlog(): JobBacklog {
    const submitted = this.#table
      .active()
      .filter(isRunning)
      .map(({ record }) => submittedMsOf(record.manifest));
    const underReplicatedJobs = this.#table.all().filter((entry) => isUnderReplicated(entry, this.#table.view)).length;
    return { oldestSubmitMs: submitted.length === 0 ? undefined : Math.min(...submitted), underReplicatedJobs };
  }

  #handle(nowMs: number, input: JobInput): void {
    switch (input.kind) {
      case "view":
        this.#onView(nowMs, input);
        break;
      case "loaded":
        this.#onLoaded(nowMs, input);
        return;
      case "submit":
        this.#submits.submit(nowMs, input);
        break;
      case "turn-away":
        this.#submits.rejectWaiting(nowMs);
        break;
      case "planned":
        this.#submits.planned(nowMs, input.jobId, input.outcome);
        break;
      case "ask":
        this.#clients.handle(nowMs, input.jobId, { caller: input.caller, action: input.what });
        break;
      case "caller-gone":
        this.#clients.forget(input.caller);
        this.#submits.forget(nowMs, input.caller);
        break;
      case "wanted":
        this.#onWanted(nowMs, input.jobId);
        break;
      case "replicate":
        this.#replicas.replicate(nowMs, input);
        this.#gossip.found(input.record.manifest.jobId);
        break;
      case "fetched":
        this.#onFetched(nowMs, input);
        break;
      case "stored":
        this.#replicas.stored(nowMs, input);
        break;
      case "replicated":
        this.#replicas.replicated(nowMs, input);
        break;
      case "message":
        if (input.message.kind === "awaited") this.#callers.onAwaited(input.message.jobIds);
        else this.#gossip.receive(nowMs, input.from, input.message);
        break;
      case "progress":
        this.#onProgress(nowMs, input);
        break;
      case "root-done":
        this.#onRootEnd(nowMs, input, (record) => endedRecord(record, input));
        break;
      case "root-covered":
        this.#onRootEnd(nowMs, input, (record) => coveredRecord(record, input, this.#table.view));
        break;
      case "root-void":
        this.#onRootVoid(nowMs, input);
        break;
      case "root-failed":
        this.#onRootEnd(nowMs, input, (record) => failedRecord(record, input.failure));
        break;
      case "tick":
        this.#onTick(nowMs);
        break;
      case "small-query":
        this.#table.flowControl.pace.noteWork(nowMs);
        return;
      case "delete-finished":
        this.#deleteFinished(nowMs);
        break;
      case "leave":
        this.#onLeave(nowMs);
        break;
    }
  }

  #deleteFinished(nowMs: number): void {
    for (const { id, record } of this.#table.all()) {
      this.#table.onRetired(nowMs, { kind: "retired", jobId: id, manifestDigest: record.manifestDigest });
    }
    this.#table.persist(nowMs);
  }

  #onView(nowMs: number, input: Input<"view">): void {
    if (input.joined && !this.#table.joined) this.#table.joinedAtMs = nowMs;
    this.#table.joined = input.joined;
    this.#failed.setView(nowMs, input.view);
    this.#table.setView(nowMs, input.view);
  }

  #onProgress(nowMs: number, input: Input<"progress">): void {
    const entry = this.#table.get(input.jobId);
    if (entry !== undefined) entry.stalled = input.stalled ?? [];
    this.#gossip.advance(nowMs, input.jobId, input, this.#table.view.self);
  }

  #onLoaded(nowMs: number, { records, memory }: Input<"loaded">): void {
    if (memory !== undefined) this.#table.restore(memory);
    // The node cannot know yet whether the cluster is busy.
    this.#table.flowControl.pace.noteWork(nowMs);
    for (const record of records) {
      const entry = this.#table.adopt(nowMs, record);
      entry.kept = true;
      entry.settledIn = EARLIER_PLACEMENT;
      if (record.state !== "RUNNING") entry.endedWallMs = null;
      entry.agedMs = memory?.ages.get(entry.id) ?? 0;
      entry.copies.set(this.#table.view.self, { version: recordVersion(record), incarnation: 0 });
      this.#table.settle(nowMs, entry);
    }
  }

  /** Hands off this node's roots to the next members on the ring, and replicates its records without delay. */
  #onLeave(nowMs: number): void {
    this.#table.isLeaving = true;
    for (const entry of this.#table.all()) {
      entry.isOriginator = true;
      this.#table.scheduleWork(nowMs, entry);
      this.#table.settle(nowMs, entry);
    }
    this.#table.persist(nowMs);
  }

  /** Looks up an unknown job, or announces the local manifest so that the two nodes converge. */
  #onWanted(nowMs: number, id: JobId): void {
    const entry = this.#table.get(id);
    if (entry === undefined) {
      this.#table.effects.push(...this.#lookups.start(id, "successors", this.#table.view, nowMs));
      return;
    }
    this.#table.effects.push({ kind: "publish", message: announcementOf(entry, this.#table.view) });
  }

  #onFetched(nowMs: number, { jobId, from, outcome }: Input<"fetched">): void {
    this.#gossip.fetched(nowMs, jobId, from, outcome === "unreachable" ? undefined : outcome);
    if (outcome === "unreachable") {
      this.#lookups.unanswered(jobId, from);
      return;
    }
    // A lagging peer may still report an expired job as running. Do not restart it.
    if (outcome === undefined || this.#table.isRetired(outcome)) {
      this.#lookups.answered(jobId, from);
      return;
    }
    this.#lookups.finish(jobId);
    const entry = this.#table.adopt(nowMs, outcome);
    this.#gossip.found(entry.id);
    // A record that a peer shows is already replicated, so it can be shown here too.
    if (entry.record === outcome) entry.shown = outcome;
    this.#submits.found(nowMs, entry);
    this.#clients.found(nowMs, entry);
    this.#table.settle(nowMs, entry);
    this.#table.scheduleWork(nowMs, entry);
  }

  #onRootEnd(nowMs: number, input: RootEvent, end: (record: JobRecord) => JobRecord): void {
    const entry = this.#table.get(input.jobId);
    if (entry === undefined || entry.record.manifestDigest !== input.manifestDigest || !isRunning(entry)) return;
    this.#table.originate(nowMs, entry, end(entry.record));
  }

  #onRootVoid(nowMs: number, { jobId, manifestDigest, wider }: Input<"root-void">): void {
    const entry = this.#table.get(jobId);
    if (entry === undefined || entry.record.manifestDigest !== manifestDigest || !isRunning(entry)) return;
    this.#table.restart(nowMs, entry, wider);
  }

  #onTick(nowMs: number): void {
    this.#submits.tick(nowMs);
    this.#callers.tick(nowMs);
    for (const entry of this.#table.awake()) {
      this.#table.settle(nowMs, entry);
      this.#table.scheduleWork(nowMs, entry);
      this.#refresh(nowMs, entry);
      const failed = entry.rootHere ? this.#failed.of(nowMs, entry) : [];
      if (failed.length > 0) this.#table.effects.push({ kind: "drop-holders", record: entry.record, failed });
      else this.#expire(nowMs, entry);
      this.#table.age(nowMs, entry);
    }
    this.#table.checkReplicas(nowMs);
    this.#table.retire(nowMs);
    this.#gossip.tick(nowMs);
    this.#table.announceCorrections(nowMs);
    this.#table.persist(nowMs);
  }

  /** Polls the successors of a job whose root is silent, in case the announcement of its outcome was lost. */
  #refresh(nowMs: number, entry: JobEntry): void {
    const { refreshMs } = this.#protocol;
    if (!isRunning(entry) || nowMs - entry.beaconAtMs < refreshMs || nowMs - entry.refreshedAtMs < refreshMs) return;
    // The record grows with the cluster, and a node that has an outcome replies to the beacons of the root anyway.
    if (entry.rootHere && usesExcerpts(entry.record.manifest)) return;
    entry.refreshedAtMs = nowMs;
    this.#table.effects.push(...this.#lookups.start(entry.id, "successors", this.#table.view, nowMs));
  }

  /**
   * Enforces the deadline, which limits time without progress rather than total run time. The root ends the job, with
   * an incomplete result if that is allowed. If every file has a live holder, the root must try a cover to find out
   * what is missing. If no member can be the root, every node fails the job identically.
   */
  #expire(nowMs: number, entry: JobEntry): void {
    if (!isRunning(entry)) return;
    const { manifest } = entry.record;
    const failure = versionFailure(manifest, this.#table.view);
    if (failure !== undefined) {
      this.#table.originate(nowMs, entry, failedRecord(entry.record, failure));
      return;
    }
    const { deadlineMs, allowIncomplete } = manifest.request;
    // Files of a retired member never return, so wait only for work that is in progress.
    const isShort = entry.isOverdue || retiredFiles(manifest, this.#table.view).length > 0;
    const timeoutMs = isShort ? Math.min(deadlineMs, this.#protocol.overdueMs) : deadlineMs;
    if (nowMs - entry.progressedAtMs < timeoutMs) return;
    const hasRoot = isComputable(manifest, this.#table.view);
    if (hasRoot && !entry.rootHere) return;
    if (hasRoot && (allowIncomplete || unreadableFiles(manifest, this.#table.view).length === 0)) {
      if (!entry.covering) this.#table.effects.push({ kind: "cover", jobId: entry.id, record: entry.record });
      entry.covering = true;
      return;
    }
    this.#table.originate(nowMs, entry, coveredRecord(entry.record, { missing: [] }, this.#table.view));
  }
}
