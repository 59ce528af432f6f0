/** A job's progress and outcome, as reported by any node. */

import type { JobId, NodeId } from "../base/ids.js";
import type { Absence } from "./holder-failure.js";
import type { Note } from "./note.js";
import type { QueryErrorDetails } from "./query-error-details.js";
import type { JobRequest } from "./request.js";

/** In lattice order: a job only moves to a later state. */
export const JOB_STATES = ["RUNNING", "FAILED", "CANCELLED", "INCOMPLETE", "COMPLETED"] as const;
export type JobState = (typeof JOB_STATES)[number];

export const isTerminal = (state: JobState): boolean => state !== "RUNNING";

export interface JobStatus {
  readonly id: JobId;
  readonly state: JobState;
  readonly sql: string;
  /** Absent if the node does not report it. */
  readonly selection?: JobSelection;
  /** Display name in job lists. If null, the query is shown. */
  readonly title: string | null;
  /** The job whose snapshot this job reuses, if any. */
  readonly continues: JobId | null;
  /** ISO 8601 in UTC, by the clock of the node that accepted the job. Null if the node does not report it. */
  readonly submitted: string | null;
  /** When the reporting node first saw the job end, by its own clock. Null while the job runs. */
  readonly ended: string | null;
  /** The requested format, or null if formats were detected. */
  readonly format: string | null;
  /** Fraction of the job's bytes that the result covers so far, from 0 to 1. */
  readonly coverage: number;
  /** True if the size of some missing input is unknown. `coverage` is then an estimate, such as the share of holders. */
  readonly isMissingSizeUnknown?: boolean;
  readonly bytesDone: number;
  readonly bytesTotal: number;
  /** The part of `bytesTotal` that seeking skips. Absent if zero. */
  readonly bytesSkipped?: number;
  /** The decoded size of the files that an index ruled out. They are not part of `bytesTotal`. Absent if zero. */
  readonly bytesRuledOut?: number;
  /** Number of finished spans, out of `chunksTotal`. */
  readonly chunksDone: number;
  readonly chunksTotal: number;
  /** Names of the members that run the job. */
  readonly nodes: readonly string[];
  /** Number of durable replicas known to this node. */
  readonly copies: number;
  /** Files currently missing from the result, as `NAME:path`, or as `NAME:glob` if their names are unknown. */
  readonly missing: readonly string[];
  /** Available holders, out of `holdersTotal`. A private source counts once per node, and a shared source once. */
  readonly holders: number;
  readonly holdersTotal: number;
  /**
   * Names of the missing holders: `a or b` for a shared source, and `unknown` for one implied by `--expect-holders`.
   */
  readonly absentHolders: readonly string[];
  /** The same by ID, with the causes. It is not sent to clients. */
  readonly absences?: readonly Absence[];
  /** Set if `missing` has input that an available holder could not read. Null if the node does not say. */
  readonly hasUnreadableInput?: boolean | null;
  /** Set if a query without a title reads access logs of different names. */
  readonly hasSeveralAccessLogs?: boolean;
  /** Set if the request has `countsNearMisses`. */
  readonly countsNearMisses?: boolean;
  /** Number of unparsed lines. It is 0 until the job ends. */
  readonly unparsed: number;
  /** Columns with values that did not fit the inferred type and became NULL. */
  readonly unfitting: readonly string[];
  /** Notes from planning, for example that a compressed duplicate was skipped. */
  readonly notes: readonly string[];
  /** The same notes with their codes. */
  readonly typedNotes: readonly Note[];
  readonly manifestDigest: string;
  /** The node believed to be computing the root. */
  readonly root: NodeId | null;
  /** The reason for a failure, or null. */
  readonly error: string | null;
  /** Set if the job failed because a scan showed the query to be invalid. It is not sent to clients. */
  readonly isQueryInvalid?: boolean;
  /** Set if the job failed because its input was truncated, rewritten or deleted. A new job may succeed. */
  readonly hasInputChanged?: boolean;
  /** The mistake in such a query. Clients receive it with the error of `GetResult`. */
  readonly queryError?: QueryErrorDetails;
  /** Null for the node's own user, and on nodes without credentials. */
  readonly submitter: string | null;
  /** Names of the sources that the job reads. */
  readonly sources: readonly string[];
  /** What a user must be permitted to read to see the job; see `reachOf`. Absent if it equals `sources`. Not sent to clients. */
  readonly reach?: readonly string[];
  /** Set if the job reads text that users of its sources may not, such as redacted lines. Not sent to clients. */
  readonly isForAdmins?: boolean;
  /** Progress per node. Only the node that computes the root fills this in. */
  readonly nodeProgress: readonly NodeProgress[];
  /** What a running job is doing. Absent once it has ended. */
  readonly phase?: JobPhase;
  /** The name of the node with the most work left in that phase. Absent if it is not known. */
  readonly slowestNode?: string;
}

const PHASES = {
  scanning: "scanning",
  merging: "merging groups",
  finishing: "computing the result",
  storing: "storing the result",
} as const;

export type JobPhase = keyof typeof PHASES;

export const isJobPhase = (text: unknown): text is JobPhase => typeof text === "string" && Object.hasOwn(PHASES, text);

/** What the root of a job reports about it. */
export interface JobActivity {
  /** Hash buckets are being merged, and making progress that the coverage does not show. */
  readonly isShuffling?: boolean;
  /** Everything is scanned, and other merges or the finish are making progress. */
  readonly isMerging?: boolean;
  readonly phase: JobPhase;
  readonly slowest?: NodeId;
}

/** Describes what remains, as in `merging groups, waiting for web-2`. Empty for a job that has ended. */
export function phaseText({ phase, slowestNode }: Pick<JobStatus, "phase" | "slowestNode">): string {
  if (phase === undefined) return "";
  return slowestNode === undefined ? PHASES[phase] : `${PHASES[phase]}, waiting for ${slowestNode}`;
}

/** The parts of a request that select the rows of its SQL. */
export type JobSelection = Pick<JobRequest, "inputs" | "sinceMs" | "untilMs" | "timeZone">;

export interface NodeProgress {
  /** Name of the member. */
  readonly node: string;
  readonly bytesDone: number;
  /** Total size of the node's spans. */
  readonly bytesTotal: number;
}

/** Hides jobs that were continued by the same submitter, so that a report takes one row. */
export function withoutContinued(jobs: readonly JobStatus[]): readonly JobStatus[] {
  const nameOf = (id: string | null, { submitter }: JobStatus): string => `${id} ${submitter}`;
  const continued = new Set(jobs.map((job) => nameOf(job.continues, job)));
  return jobs.filter((job) => !continued.has(nameOf(job.id, job)));
}

/** Whether a job has ended at an unknown time, because a node of 0.2 stored it without one. */
export const isEndUnknown = ({ state, ended }: JobStatus): boolean => isTerminal(state) && ended === null;
