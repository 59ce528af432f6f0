/**
 * What a node does for its clients, whichever way they reach it: gRPC, or a call in the same process when embedded. Every
 * method may be asked of any node about any job.
 */

import type { JobId, NodeId } from "../base/ids.js";
import type { JobBacklog } from "../cluster/job/job-core.js";
import type { Patience, PlanRefusal } from "../cluster/job/job-events.js";
import type { View } from "../cluster/member.js";
import type { JobRequest } from "../job/request.js";
import type { AnswerTable } from "../job/result.js";
import type { JobState, JobStatus } from "../job/status.js";
import type { Cancel } from "../ports/clock.js";

export interface Submitted {
  readonly jobId: JobId;
  /** Durable copies of the job when it was acknowledged; N copies survive N - 1 lost disks. */
  readonly copies: number;
}

/**
 * `key-conflict`: the client key belongs to a job with another request. `not-joined`: the node was told to join and has
 * not met a peer yet. `leaving`: it goes. `full`: it has as many jobs under way as it takes. `too-many-jobs`: the submitter has as
 * many as one person may. `result-cap`: the cap on the result is above the node's own. `too-few-copies`: fewer durable copies than
 * asked for; the job stays, submit again with its key.
 */
export type SubmitRefusal =
  | PlanRefusal
  | {
      readonly code: "key-conflict" | "not-joined" | "leaving" | "full" | "too-many-jobs" | "result-cap";
      readonly message: string;
    }
  | { readonly code: "too-few-copies"; readonly message: string; readonly jobId: JobId; readonly copies: number };

/** A member that is dead or away, as the asked node knows it. */
export interface AbsentMember {
  readonly name: string;
  readonly absentMs: number;
  /** How long queries wait for it at most, counted from when it went; undefined if nobody expects it back. */
  readonly returnMs: number | undefined;
}

/** On which terms a job is submitted: how long for members that are missing, and beside how many others. */
export interface SubmitTerms {
  readonly patience?: Patience;
  /** Unfinished jobs that the submitter may have at a time; the node's own limit when absent. */
  readonly maxJobs?: number;
  /** Called each time that the submit begins to wait for members. */
  readonly onWaiting?: (members: readonly AbsentMember[]) => void;
  /** Aborted when the caller is gone: a submit that waits for members is given up then. */
  readonly gone?: AbortSignal;
}

export interface FinishedJob {
  readonly status: JobStatus;
  /** Absent when the job failed or was cancelled. */
  readonly table?: AnswerTable;
}

/**
 * `undefined`: nobody who answered knows the job. `silent` names members that did not answer and may know it: only when
 * there are none is the job unknown. Absent for none.
 */
export type Told<Answer> = (answer: Answer | undefined, silent?: readonly NodeId[]) => void;

/** What waits at this node. */
export interface Backlog extends JobBacklog {
  /** Bytes of input that wait for a thread. */
  readonly queuedBytes: number;
}

export interface NodeService {
  submit(
    clientKey: string,
    request: JobRequest,
    done: (outcome: Submitted | SubmitRefusal) => void,
    terms?: SubmitTerms,
  ): void;
  status(id: JobId, done: Told<JobStatus>): Cancel;
  /** Reports now and at every change, the terminal state last. */
  watch(id: JobId, onStatus: Told<JobStatus>): Cancel;
  /** Waits for a running job. */
  result(id: JobId, done: Told<FinishedJob>): Cancel;
  /** Of a running job, the answer over what is finished now, and how much that covers; its result once it has ended. */
  preview(id: JobId, done: Told<FinishedJob>): Cancel;
  cancel(id: JobId, done: Told<JobStatus>): void;
  /** Those that run, and the youngest of those that have ended. */
  jobs(): readonly JobStatus[];
  /** Of all that this node remembers; a state that no job is in may lack. */
  jobCounts(): ReadonlyMap<JobState, number>;
  view(): View;
  /** Whether it has met its cluster, or has looked for it for long, and is not about to stop. */
  isReady(): boolean;
  /** For how long a member has been dead or away, while this node was running; 0 for one that is there. */
  absentMs(member: NodeId): number;
  /**
   * Takes another member out for good. One that lives ends first what running jobs need of it. `copies` nodes have it on
   * disk then.
   */
  retire(member: NodeId, done: (copies: number) => void): void;
  /** Bytes of input that this node has scanned since it started. */
  scannedBytes(): number;
  backlog(): Backlog;
}
