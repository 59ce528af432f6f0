/**
 * Handles submissions. A job is planned once, however often it is submitted. Its ring successors are queried during
 * planning, so that a retry through another node finds the existing job.
 *
 * Looking up the key before planning would add a round trip to every submission. The lookup is only an optimization: two
 * sides of a partition can still plan one job twice, and the manifest with the lower digest then wins.
 */

import type { JobId, NodeId } from "../../base/ids.js";
import { take } from "../../base/take.js";
import type { Manifest } from "../../job/manifest.js";
import { requestDigest } from "../../job/request.js";
import { RULES_SUBMITTER } from "../../job/submitter.js";
import type { Protocol } from "../protocol.js";
import { AbsentHolders } from "./absent-holders.js";
import { announcementOf, isRunning, type JobEntry } from "./job-entry.js";
import type { Caller, PlanRefusal, Submit, SubmitOutcome } from "./job-events.js";
import { runningRecord } from "./job-record.js";
import type { JobTable } from "./job-table.js";
import type { Lookups } from "./lookups.js";
import { type KnownJob, tooManyJobs } from "./user-job-limit.js";

/** A submitted job that has no record here yet. */
interface Planning {
  /** At least one, all with the same request. */
  submits: Submit[];
  /** Callers that have disconnected. Their submissions may still start the job, but do not wait for members. */
  readonly gone: Set<Caller>;
  /** The lookup finished without finding the job. */
  isUnknown: boolean;
  outcome: Manifest | PlanRefusal | undefined;
  readonly holders: AbsentHolders;
}

export class SubmitHandler {
  readonly #table: JobTable;
  readonly #lookups: Lookups;
  readonly #protocol: Protocol;
  readonly #planning = new Map<JobId, Planning>();
  /** Jobs queued for planning, in arrival order. */
  readonly #queue: JobId[] = [];
  readonly #inProgress = new Set<JobId>();
  #isRejecting = false;

  constructor(table: JobTable, lookups: Lookups, protocol: Protocol) {
    this.#table = table;
    this.#lookups = lookups;
    this.#protocol = protocol;
  }

  get isBusy(): boolean {
    return this.#planning.size > 0;
  }

  submit(nowMs: number, submit: Submit): void {
    const { jobId } = submit;
    const entry = this.#table.get(jobId);
    if (entry !== undefined) {
      this.#resubmit(nowMs, entry, submit);
      return;
    }
    const planning = this.#planning.get(jobId);
    const refusal = planning === undefined ? this.#refusal(submit) : conflict(planning, submit);
    if (refusal !== undefined) this.#answer(submit, refusal);
    else if (planning !== undefined) planning.submits.push(submit);
    else {
      const holders = new AbsentHolders(nowMs, submit, this.#protocol);
      this.#planning.set(jobId, { submits: [submit], gone: new Set(), isUnknown: false, outcome: undefined, holders });
      this.#queue.push(jobId);
      this.#beginNext(nowMs);
    }
  }

  /** Handles the outcome of planning. The job is created once the lookup confirms that it does not exist elsewhere. */
  planned(nowMs: number, jobId: JobId, outcome: Manifest | PlanRefusal): void {
    const planning = this.#planning.get(jobId);
    if (planning === undefined || ("files" in outcome && !isPlanOf(planning, outcome))) return;
    if ("absent" in outcome && outcome.absent !== undefined) {
      if (planning.holders.miss(nowMs, outcome.absent, this.#table.view)) {
        this.#wait(nowMs, jobId, planning, outcome.absent.flat());
        return;
      }
    }
    planning.outcome = outcome;
    this.#conclude(nowMs, jobId, planning);
  }

  /** Parks a submission and releases its planning slot. */
  #wait(nowMs: number, jobId: JobId, planning: Planning, absent: readonly NodeId[]): void {
    if (this.#isRejecting) {
      for (const submit of this.#take(nowMs, jobId)) this.#answer(submit, { kind: "leaving" });
      return;
    }
    if (!this.#dropGone(nowMs, jobId, planning)) return;
    this.#table.effects.push({ kind: "waiting", callers: planning.submits.map(({ caller }) => caller), absent });
    this.#inProgress.delete(jobId);
    this.#beginNext(nowMs);
  }

  /** Requeues submissions that were waiting for members. */
  tick(nowMs: number): void {
    for (const [jobId, planning] of this.#planning) {
      if (!planning.holders.isReadyToReplan(nowMs, this.#table.view)) continue;
      planning.isUnknown = false;
      this.#queue.push(jobId);
    }
    this.#beginNext(nowMs);
  }

  /** Rejects waiting submissions before a shutdown. Their clients retry elsewhere with the same key. */
  rejectWaiting(nowMs: number): void {
    this.#isRejecting = true;
    for (const [jobId, { holders }] of [...this.#planning]) {
      if (!holders.isWaiting) continue;
      for (const submit of this.#take(nowMs, jobId)) this.#answer(submit, { kind: "leaving" });
    }
  }

  /** Removes the submission of a caller that disconnected, now if it is waiting, or else if it starts to wait. */
  forget(nowMs: number, caller: Caller): void {
    for (const [jobId, planning] of this.#planning) {
      if (!planning.submits.some((submit) => submit.caller === caller)) continue;
      planning.gone.add(caller);
      if (planning.holders.isWaiting) this.#dropGone(nowMs, jobId, planning);
      return;
    }
  }

  /** Removes the submissions of disconnected callers. Returns whether any submission remains. */
  #dropGone(nowMs: number, jobId: JobId, planning: Planning): boolean {
    planning.submits = planning.submits.filter(({ caller }) => !planning.gone.has(caller));
    planning.gone.clear();
    if (planning.submits.length === 0) this.#take(nowMs, jobId);
    return planning.submits.length > 0;
  }

  /** A peer already has the job. Its manifest wins over any local plan. */
  found(nowMs: number, entry: JobEntry): void {
    for (const submit of this.#take(nowMs, entry.id)) this.#resubmit(nowMs, entry, submit);
  }

  /** No reachable successor has the job. */
  notFound(nowMs: number, jobId: JobId): void {
    const planning = this.#planning.get(jobId);
    if (planning === undefined) return;
    planning.isUnknown = true;
    this.#conclude(nowMs, jobId, planning);
  }

  /** Starts queued plans. Limiting concurrency lets the first submissions of a burst finish on time. */
  #beginNext(nowMs: number): void {
    while (this.#inProgress.size < this.#protocol.concurrentPlans) {
      const at = this.#queue.findIndex((id) => !this.#isUserBusy(id));
      const [id] = at < 0 ? [] : this.#queue.splice(at, 1);
      if (id === undefined) return;
      const planning = this.#planning.get(id);
      const submit = planning?.submits[0];
      if (planning === undefined || submit === undefined) continue;
      this.#inProgress.add(id);
      const { jobId, clientKey, request } = submit;
      this.#table.effects.push(...this.#lookups.start(jobId, "successors", this.#table.view, nowMs));
      const waitsForMissing = planning.holders.shouldWait(nowMs);
      this.#table.effects.push({ kind: "plan", jobId, clientKey, request, waitsForMissing });
    }
  }

  /** Each user's jobs are planned one at a time, which gives gossip about that user's other jobs time to arrive. */
  #isUserBusy(id: JobId): boolean {
    const name = this.#submitterOf(id);
    return (
      name !== undefined &&
      name !== RULES_SUBMITTER &&
      [...this.#inProgress].some((begun) => this.#submitterOf(begun) === name)
    );
  }

  #submitterOf(id: JobId): string | undefined {
    return this.#planning.get(id)?.submits[0]?.request.submitter?.name;
  }

  /**
   * Returns the reason for rejecting a new job, if any. An excessive result limit is not clamped, because that would
   * change the request.
   */
  #refusal(submit: Submit): SubmitOutcome | undefined {
    if (!this.#table.joined) return { kind: "not-joined" };
    const { maxResultBytes: requestedBytes } = submit.request;
    const { maxResultBytes: maxBytes } = this.#protocol;
    if (requestedBytes > maxBytes) return { kind: "result-cap", requestedBytes, maxBytes };
    const jobs = this.#planning.size + this.#table.activeJobs;
    const { activeJobs: limit } = this.#protocol;
    if (jobs >= limit) return { kind: "full", jobs, limit };
    const planned = [...this.#planning].flatMap(([id, { submits }]) =>
      submits.slice(0, 1).map(({ request }) => ({ id, user: request.submitter?.name })),
    );
    return tooManyJobs(submit, planned, this.#protocol.jobsPerUser);
  }

  /**
   * Checks the user's limit after planning. The job itself is excluded, since a replica of it may have arrived
   * meanwhile.
   */
  #lateRefusal(submit: Submit): SubmitOutcome | undefined {
    const known = this.runningJobs().filter(({ id }) => id !== submit.jobId);
    return tooManyJobs(submit, known, this.#protocol.jobsPerUser);
  }

  /** Returns the running jobs in the whole cluster. */
  runningJobs(): readonly KnownJob[] {
    const running = this.#table.active().filter(isRunning);
    return [
      ...running.map(({ id, record }) => ({ id, user: record.manifest.request.submitter?.name })),
      ...this.#table.announced.values(),
    ];
  }

  #conclude(nowMs: number, jobId: JobId, { isUnknown, outcome }: Planning): void {
    if (!isUnknown || outcome === undefined) return;
    const submits = this.#take(nowMs, jobId);
    if (!("files" in outcome)) {
      const callers = submits.map((submit) => submit.caller);
      this.#table.effects.push({ kind: "refuse-plan", callers, refusal: outcome });
      return;
    }
    const refusal = submits[0] && this.#lateRefusal(submits[0]);
    if (refusal !== undefined) {
      for (const submit of submits) this.#answer(submit, refusal);
      return;
    }
    const entry = this.#table.adopt(nowMs, runningRecord(outcome));
    entry.beaconAtMs = nowMs;
    entry.kept = true;
    entry.isOriginator = true;
    entry.isNew = true;
    const announcement = { ...announcementOf(entry, this.#table.view), isNew: true as const };
    this.#table.effects.push({ kind: "publish", message: announcement, record: entry.record });
    for (const submit of submits) this.#resubmit(nowMs, entry, submit);
    this.#table.scheduleWork(nowMs, entry);
  }

  /**
   * Handles a submission for a known job: acknowledges it once it is replicated, or rejects it if the request differs.
   */
  #resubmit(nowMs: number, entry: JobEntry, submit: Submit): void {
    const { caller } = submit;
    const request = requestDigest(submit.request);
    if (request !== requestDigest(entry.record.manifest.request)) {
      this.#answer(submit, { kind: "key-conflict" });
      return;
    }
    entry.submits.push({ caller, request, wanted: submit.request.durability, sinceMs: nowMs });
    entry.kept = true;
    if (!entry.isOriginator) entry.sentAtMs.clear();
    entry.isOriginator = true;
    this.#table.settle(nowMs, entry);
  }

  #take(nowMs: number, jobId: JobId): readonly Submit[] {
    const submits = take(this.#planning, jobId)?.submits ?? [];
    if (this.#inProgress.delete(jobId)) this.#beginNext(nowMs);
    return submits;
  }

  #answer({ caller, jobId }: Submit, outcome: SubmitOutcome): void {
    this.#table.effects.push({ kind: "submitted", callers: [caller], jobId, outcome });
  }
}

function conflict(planning: Planning, submit: Submit): SubmitOutcome | undefined {
  const [first] = planning.submits;
  const isSame = first === undefined || requestDigest(first.request) === requestDigest(submit.request);
  return isSame ? undefined : { kind: "key-conflict" };
}

/** A plan can arrive late, after its key was released and reused for another request. */
const isPlanOf = ({ submits }: Planning, manifest: Manifest): boolean =>
  submits[0] !== undefined && requestDigest(submits[0].request) === requestDigest(manifest.request);
