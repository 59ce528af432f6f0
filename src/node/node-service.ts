/**
 * A node's interface to clients, whether they use gRPC or run a local query in the same process. Every method works on
 * any node, for any job.
 */

import type { JobId, NodeId } from "../base/ids.js";
import type { JobBacklog } from "../cluster/job/job-core.js";
import type { PlanRefusal, WaitLimits } from "../cluster/job/job-events.js";
import type { View } from "../cluster/member.js";
import type { AbsentMember } from "../job/absent-member.js";
import type { JobRequest } from "../job/request.js";
import type { LazyResultTable } from "../job/result.js";
import type { JobState, JobStatus } from "../job/status.js";
import type { Cancel } from "../ports/clock.js";

export interface Submitted {
  readonly jobId: JobId;
  /** Number of durable replicas when the job was acknowledged. N replicas survive the loss of N - 1 disks. */
  readonly copies: number;
  /** Number of zones that have those replicas. Undefined unless the cluster spans zones. */
  readonly zones?: number | undefined;
}

/**
 * Why a job was not accepted:
 *
 * - `key-conflict`: the client key belongs to a job with a different request.
 * - `not-joined`: the node has seeds but has not reached a member yet.
 * - `leaving`: the node is shutting down.
 * - `full`: the node has reached its limit on active jobs.
 * - `too-many-jobs`: the submitter has reached the per-user limit.
 * - `result-cap`: the requested result size limit exceeds the node's.
 * - `too-few-copies`: fewer replicas were stored than requested. The job keeps running; resubmit with the same key.
 */
export type SubmitRefusal =
  | PlanRefusal
  | {
      readonly code: "key-conflict" | "not-joined" | "leaving" | "full" | "too-many-jobs" | "result-cap";
      readonly message: string;
    }
  | { readonly code: "too-few-copies"; readonly message: string; readonly jobId: JobId; readonly copies: number };

/** Per-call options of a submission, which are not part of the job's request. */
export interface SubmitTerms {
  readonly waitLimits?: WaitLimits;
  /** Maximum number of unfinished jobs for the submitter. If absent, the node's limit applies. */
  readonly maxJobs?: number;
  /** Called whenever the submission starts waiting for members. */
  readonly onWaiting?: (members: readonly AbsentMember[]) => void;
  /** Aborted when the caller disconnects, which cancels a submission that is waiting for members. */
  readonly gone?: AbortSignal;
}

export interface FinishedJob {
  readonly status: JobStatus;
  /** Absent when the job failed or was canceled. */
  readonly table?: LazyResultTable;
}

/**
 * Receives undefined if no member that responded has the job. `silent` lists the members that did not respond and might
 * have it; the job is known not to exist only if there are none.
 */
export type JobCallback<Answer> = (answer: Answer | undefined, silent?: readonly NodeId[]) => void;

/** The work queued at this node. */
export interface Backlog extends JobBacklog {
  /** Bytes of input waiting for a thread. */
  readonly queuedBytes: number;
}

export interface NodeService {
  submit(
    clientKey: string,
    request: JobRequest,
    done: (outcome: Submitted | SubmitRefusal) => void,
    terms?: SubmitTerms,
  ): void;
  status(id: JobId, done: JobCallback<JobStatus>): Cancel;
  /** Reports the current status and every change, ending with the terminal state. */
  watch(id: JobId, onStatus: JobCallback<JobStatus>): Cancel;
  /** Waits for the job to finish. */
  result(id: JobId, done: JobCallback<FinishedJob>): Cancel;
  /** Returns a running job's result so far, with its coverage, or a finished job's final result. */
  preview(id: JobId, done: JobCallback<FinishedJob>): Cancel;
  cancel(id: JobId, done: JobCallback<JobStatus>): void;
  /** Fetches the records of the running jobs that this node has seen only in gossip, so that {@link jobs} includes them. */
  fetchRunningJobs(done: () => void): void;
  /** The running jobs and the most recently finished ones. */
  jobs(): readonly JobStatus[];
  /** Counts all jobs on this node by state. States with no jobs may be omitted. */
  jobCounts(): ReadonlyMap<JobState, number>;
  view(): View;
  /** Whether the node has joined its cluster, or timed out trying, and is not shutting down. */
  isReady(): boolean;
  /** Whether the node has seeds but has not reached a member yet. This has no timeout. */
  isJoining(): boolean;
  /** How long a member has been dead or away, counting only this node's uptime. 0 if the member is present. */
  absentMs(member: NodeId): number;
  /**
   * Permanently removes another member. A live member first finishes its work for running jobs. `copies` is the number
   * of nodes that have stored the retirement.
   */
  retire(member: NodeId, done: (copies: number) => void): void;
  /** Bytes of input scanned since this node started. */
  scannedBytes(): number;
  backlog(): Backlog;
}
