/** Inputs and effects of the job core. */

import type { JobId, NodeId } from "../../base/ids.js";
import type { FailedHolder } from "../../job/dropped-holders.js";
import type { Manifest } from "../../job/manifest.js";
import type { QueryErrorDetails } from "../../job/query-error-details.js";
import type { JobRequest } from "../../job/request.js";
import type { ScanCounters } from "../../job/result.js";
import type { SkippedRange } from "../../job/skipped.js";
import type { JobStatus } from "../../job/status.js";
import type { View } from "../member.js";
import type { JobMessage } from "./job-messages.js";
import type { JobFailure, JobRecord, JobResult } from "./job-record.js";
import type { RetentionState } from "./retention-state.js";

/** The driver's ID for a client call, or for a peer waiting for a confirmation. */
export type Caller = number;

/** Identifies the root that an input comes from. A root of a replaced manifest has another digest. */
export interface RootEvent {
  readonly jobId: JobId;
  readonly manifestDigest: string;
}

export type JobInput =
  | { readonly kind: "view"; readonly view: View; readonly joined: boolean }
  /** Records restored from the store at startup. */
  | { readonly kind: "loaded"; readonly records: readonly JobRecord[]; readonly memory: RetentionState | undefined }
  | {
      readonly kind: "submit";
      readonly caller: Caller;
      readonly jobId: JobId;
      readonly clientKey: string;
      readonly request: JobRequest;
      readonly waitLimits?: WaitLimits;
      /** The submitter's limit on unfinished jobs. Defaults to the protocol's `jobsPerUser`. */
      readonly maxJobs?: number;
      /** The submitter's running small queries, which count toward that limit. */
      readonly smallQueries?: readonly JobId[];
    }
  /** This node is about to stop. Submissions that are waiting for a member must move to another node. */
  | { readonly kind: "turn-away" }
  | { readonly kind: "planned"; readonly jobId: JobId; readonly outcome: Manifest | PlanRefusal }
  | { readonly kind: "ask"; readonly what: ClientAction; readonly caller: Caller; readonly jobId: JobId }
  | { readonly kind: "caller-gone"; readonly caller: Caller }
  /** A peer pulled for a manifest of this job that differs from the local one. */
  | { readonly kind: "wanted"; readonly jobId: JobId }
  /** A peer asks this node to store a replica. */
  | { readonly kind: "replicate"; readonly caller: Caller; readonly record: JobRecord }
  | {
      readonly kind: "fetched";
      readonly jobId: JobId;
      readonly from: NodeId;
      readonly outcome: JobRecord | "unreachable" | undefined;
    }
  | { readonly kind: "stored"; readonly jobId: JobId; readonly version: string; readonly durable: boolean }
  | {
      readonly kind: "replicated";
      readonly jobId: JobId;
      readonly version: string;
      readonly to: NodeId;
      readonly incarnation: number;
      /** `false`: the peer cannot store it. `declined`: the peer has a better version and announces it. */
      readonly durable: boolean | "declined" | "unreachable";
    }
  | { readonly kind: "message"; readonly from: NodeId; readonly message: JobMessage }
  /** Progress of the local root. */
  | {
      readonly kind: "progress";
      readonly jobId: JobId;
      readonly doneBytes: number;
      readonly doneSpans: number;
      readonly stalled?: readonly NodeId[];
    }
  | (RootEvent & {
      readonly kind: "root-done";
      readonly result: JobResult;
      readonly counters: ScanCounters;
      /** Ranges omitted because reading them crashes the reader. */
      readonly skipped?: readonly SkippedRange[];
    })
  /** The result assembled after the deadline, if any. */
  | (RootEvent & {
      readonly kind: "root-covered";
      readonly answer: CoverAnswer | undefined;
      /** Indexes of the files that were not fully read. */
      readonly missing: readonly number[];
    })
  /** Values did not fit the manifest's types. Its result is invalid, and the manifest `wider` replaces it. */
  | (RootEvent & { readonly kind: "root-void"; readonly wider: Manifest })
  | (RootEvent & { readonly kind: "root-failed"; readonly failure: JobFailure })
  | { readonly kind: "tick" }
  /** This node scans for a query that has no job. That slows the repair of replicas, as a job does. */
  | { readonly kind: "small-query" }
  /** Deletes all finished jobs, as if their retention period had ended. */
  | { readonly kind: "delete-finished" }
  /** This node is shutting down. It gives up its roots and accepts no new work. */
  | { readonly kind: "leave" };

/**
 * The reason why a request cannot become a job.
 *
 * - `invalid-query`, `invalid-argument`: the client must fix the request.
 * - `source-unknown`, `no-files`: the input does not exist.
 * - `holders-missing`: holders are unavailable, and a retry may succeed.
 * - `forbidden`: the submitter may not read the source.
 */
export interface PlanRefusal {
  readonly code: "invalid-query" | "invalid-argument" | "source-unknown" | "no-files" | "holders-missing" | "forbidden";
  readonly message: string;
  /**
   * Planning can succeed once one member of each group returns. An empty group stands for an unknown member. Absent if
   * waiting cannot help.
   */
  readonly absent?: readonly (readonly NodeId[])[];
  /** Set if the SQL has a mistake. */
  readonly queryError?: QueryErrorDetails;
}

/** How long a submission waits for missing members. */
export interface WaitLimits {
  /**
   * Wait this long for any missing member, even if an incomplete result is allowed. By default, only members that are
   * expected back are awaited.
   */
  readonly waitMs?: number;
  /** The caller's own timeout. */
  readonly timeoutMs?: number;
}

/**
 * `status` returns the current status, `watch` streams changes, `result` waits for the end, and `cancel` ends the job.
 */
export type ClientAction = "status" | "watch" | "result" | "cancel";

export interface CoverAnswer {
  readonly result: JobResult;
  readonly counters: ScanCounters;
  /** Ranges within `doneBytes` that were omitted because reading them crashes the reader. */
  readonly skipped?: readonly SkippedRange[];
  readonly doneBytes: number;
}

/** `copies` is the number of durable replicas at the time of the reply. */
export type SubmitOutcome =
  | { readonly kind: "acknowledged"; readonly copies: number; readonly zones: number | undefined }
  | { readonly kind: "key-conflict" | "not-joined" | "leaving" }
  /** This node has `jobs` active jobs and allows `limit`. */
  | { readonly kind: "full"; readonly jobs: number; readonly limit: number }
  /** The submitter has these unfinished jobs and is allowed `limit`. */
  | { readonly kind: "too-many-jobs"; readonly name: string; readonly jobs: readonly JobId[]; readonly limit: number }
  /** The requested result limit exceeds this node's maximum. */
  | { readonly kind: "result-cap"; readonly requestedBytes: number; readonly maxBytes: number }
  | { readonly kind: "too-few-copies"; readonly copies: number; readonly wanted: number };

export type JobEffect =
  /** `shouldWait`: report missing holders instead of omitting their files. */
  | {
      readonly kind: "plan";
      readonly jobId: JobId;
      readonly clientKey: string;
      readonly request: JobRequest;
      readonly waitsForMissing: boolean;
    }
  /** The submission is waiting for these members. */
  | { readonly kind: "waiting"; readonly callers: readonly Caller[]; readonly absent: readonly NodeId[] }
  /** Delete an expired record. */
  | { readonly kind: "delete"; readonly jobId: JobId }
  /** Persist the retention state for the next start. */
  | { readonly kind: "remember-jobs"; readonly memory: RetentionState }
  | { readonly kind: "store"; readonly jobId: JobId; readonly record: JobRecord; readonly version: string }
  | {
      readonly kind: "replicate";
      readonly to: NodeId;
      readonly incarnation: number;
      readonly jobId: JobId;
      readonly record: JobRecord;
      readonly version: string;
    }
  /** `record` is set if the announcement included it. */
  | { readonly kind: "fetch"; readonly from: NodeId; readonly jobId: JobId; readonly record?: string }
  /**
   * `record` is attached to the message if it is small, since every node needs it. `endedJob` is set when an outcome that this
   * node replicates becomes visible.
   */
  | { readonly kind: "publish"; readonly message: JobMessage; readonly record?: JobRecord; readonly endedJob?: JobId }
  | { readonly kind: "send"; readonly to: NodeId; readonly message: JobMessage }
  /** Reports whether a peer's replica was stored. `declined`: the job has a different outcome here, or has expired. */
  | { readonly kind: "confirm"; readonly caller: Caller; readonly durable: boolean | "declined" }
  | {
      readonly kind: "submitted";
      readonly callers: readonly Caller[];
      readonly jobId: JobId;
      readonly outcome: SubmitOutcome;
    }
  | { readonly kind: "refuse-plan"; readonly callers: readonly Caller[]; readonly refusal: PlanRefusal }
  /** `status` is undefined if the job was not found. The members in `silent` did not answer and might have it. */
  | {
      readonly kind: "status";
      readonly caller: Caller;
      readonly status: JobStatus | undefined;
      readonly silent?: readonly NodeId[];
    }
  /** The terminal record and its status, or undefined as for `status`. */
  | {
      readonly kind: "ended";
      readonly caller: Caller;
      readonly record: JobRecord | undefined;
      readonly status: JobStatus | undefined;
      readonly silent?: readonly NodeId[];
    }
  /** Work on the job: compute its root if `root` is set, and start this node's spans if `isNew` is set. */
  | {
      readonly kind: "work";
      readonly jobId: JobId;
      readonly record: JobRecord;
      readonly root: boolean;
      readonly isNew: boolean;
    }
  /** The local root's deadline has passed. Assemble the best result available now. */
  | { readonly kind: "cover"; readonly jobId: JobId; readonly record: JobRecord }
  /** Plan the job without these holders, and reply with `root-void`. */
  | { readonly kind: "drop-holders"; readonly record: JobRecord; readonly failed: readonly FailedHolder[] }
  | { readonly kind: "rest"; readonly jobId: JobId };

/** The input of one kind. */
export type Input<Kind extends JobInput["kind"]> = Extract<JobInput, { readonly kind: Kind }>;
export type Submit = Input<"submit">;
