/** A node's interface to the clients of small queries. */

import type { JobRequest } from "../../job/request.js";
import type { LazyResultTable } from "../../job/result.js";
import type { JobStatus } from "../../job/status.js";
import type { OpenedSnapshot } from "../../planner/snapshot-facts.js";
import type { Cancel } from "../../ports/clock.js";
import type { SubmitRefusal } from "../node-service.js";
import type { Trouble } from "./recent-trouble.js";

/** Describes a snapshot completely, so that any node can serve its next query. */
export interface SnapshotTerms {
  /** Unique to the snapshot, like the client key of a job. */
  readonly key: string;
  /** The query for which the files are listed. It is planned, but not run. */
  readonly request: JobRequest;
  /** The latest `SmallOutcome.state`. Without it, the files are listed. */
  readonly state?: Uint8Array | undefined;
  /** Whether its queries are jobs, even if they are small. */
  readonly isForJobs?: boolean;
}

export interface SmallRequest {
  readonly clientKey: string;
  /** Absent if the snapshot is only to be opened. */
  readonly request?: JobRequest | undefined;
  /** Absent for a single query. */
  readonly snapshot?: SnapshotTerms | undefined;
  /** Whether the facts of a snapshot may be those of an earlier one. Its first query then lists the files. */
  readonly mayGuess?: boolean | undefined;
  /** See `SubmitTerms`. */
  readonly maxJobs?: number | undefined;
  /** Whether an earlier query of the same search was admitted. A snapshot's `state` implies it. */
  readonly isFollowUp?: boolean | undefined;
  /** Whether a result that may be incomplete omits the holders that are late. */
  readonly omitsLateNodes?: boolean | undefined;
  /** See `Applicant`. */
  readonly isInSurge?: boolean | undefined;
  /** Receives the names of the nodes for which the query has long been waiting. */
  readonly onStalled?: ((nodes: readonly string[]) => void) | undefined;
}

/**
 * - `job`: submit the request as a job, with the same key. It may continue the snapshot.
 * - `declined`: this node cannot list the files now. A job waits until it can, or says why not.
 */
export type SmallOutcome = (
  | { readonly kind: "opened" | "job" | "declined" }
  | { readonly kind: "result"; readonly status: JobStatus; readonly table: LazyResultTable }
  | { readonly kind: "canceled"; readonly status: JobStatus }
  | { readonly kind: "refused"; readonly refusal: SubmitRefusal }
) & {
  /** Set if the call has opened the snapshot. */
  readonly opened?: OpenedSnapshot | undefined;
  /** Set if the call has listed the snapshot's files or widened their types. See `snapshot-state.ts`. */
  readonly state?: Uint8Array | undefined;
};

export interface SmallService {
  /** Calls `done` once, unless the returned function is called first. */
  run(request: SmallRequest, done: (outcome: SmallOutcome) => void): Cancel;
  /** Whether the cluster is short of CPU time for the queries of users. */
  isStrained(): boolean;
}

export interface JobAdmission {
  /**
   * Calls `done` once, possibly at once, with a refusal or with nothing if the job may be submitted. Call the returned function
   * when the submission has ended, or its client has left.
   */
  admitJob(clientKey: string, request: JobRequest, done: (refusal?: SubmitRefusal) => void): Cancel;
}

export interface QueryLoad extends Trouble {
  /** The queries of clients that wait for a slot, and the tasks of searches that wait on this node as a holder. */
  readonly waiting: Readonly<Record<"queries" | "tasks", number>>;
}
