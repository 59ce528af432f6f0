/**
 * The replicated record of a job: its manifest, state and result. Records form a lattice, so replicas converge
 * regardless of delivery order and duplication.
 */

import { digestOf } from "../../base/digest.js";
import { getOrCreate } from "../../base/get-or-create.js";
import type { Digest, JobId } from "../../base/ids.js";
import { type Manifest, manifestDigest } from "../../job/manifest.js";
import { plannedFraction } from "../../job/missing-input.js";
import type { QueryErrorDetails } from "../../job/query-error-details.js";
import { NO_COUNTERS, type ScanCounters } from "../../job/result.js";
import { NOTHING_SKIPPED, type SkippedRange } from "../../job/skipped.js";
import { JOB_STATES, type JobState } from "../../job/status.js";

/** The reason why a job has no result. `message` is shown to the client. */
export interface JobFailure {
  readonly code:
    | "INPUT_CHANGED"
    | "INPUT_SKIPPED"
    | "DEADLINE"
    | "RESULT_TOO_LARGE"
    | "SCAN_FAILED"
    | "INVALID_QUERY"
    | "CANCELLED";
  readonly message: string;
  /** Set if a scan showed a mistake in the SQL, unless the root was a node of 0.2. */
  readonly queryError?: QueryErrorDetails;
}

/** A result that is encoded only when it leaves the process. */
export interface JobResult {
  encoded(): Uint8Array;
  /** Encoded size, or 0 if the result stays in this process and is never encoded. */
  readonly sizeBytes: number;
}

export interface JobRecord {
  readonly manifest: Manifest;
  readonly manifestDigest: Digest;
  readonly state: JobState;
  /** Fraction of the manifest's bytes covered by the result, from 0 to 1. */
  readonly coverage: number;
  readonly counters: ScanCounters;
  readonly failure: JobFailure | null;
  readonly result: JobResult | null;
  /** Indexes of the files that an INCOMPLETE result does not fully cover. */
  readonly missing: readonly number[];
  /** Ranges of other files that were omitted because reading them crashes the reader. */
  readonly skipped: readonly SkippedRange[];
  /**
   * When the job ended, in Unix milliseconds. Absent while it runs, and in records from nodes of 0.2. It is not part of
   * the record's version, so two roots with the same outcome still produce the same version.
   */
  readonly endedMs?: number | undefined;
}

export const jobIdOfRecord = (record: JobRecord): JobId => record.manifest.jobId;

export const runningRecord = (manifest: Manifest): JobRecord => ({
  manifest,
  manifestDigest: manifestDigest(manifest),
  state: "RUNNING",
  coverage: 0,
  counters: NO_COUNTERS,
  failure: null,
  result: null,
  missing: [],
  skipped: NOTHING_SKIPPED,
});

/**
 * Ends a job whose root covered the whole manifest. The state is COMPLETED unless input was already missing during
 * planning.
 */
export const completedRecord = (record: JobRecord, result: JobResult, counters: ScanCounters): JobRecord => ({
  ...record,
  state: record.manifest.lacking === undefined ? "COMPLETED" : "INCOMPLETE",
  coverage: plannedFraction(record.manifest),
  counters,
  result,
});

/** Ends a job with the best result available at its deadline. */
export const incompleteRecord = (
  record: JobRecord,
  answer: Pick<JobRecord, "counters" | "coverage" | "missing" | "skipped"> & { readonly result: JobResult },
): JobRecord => ({ ...record, state: "INCOMPLETE", ...answer });

export const failedRecord = (record: JobRecord, failure: JobFailure): JobRecord => ({
  ...record,
  state: failure.code === "CANCELLED" ? "CANCELLED" : "FAILED",
  failure,
});

/** Returns a positive number if `left` is the later state. */
export const compareStates = (left: JobState, right: JobState): number =>
  JOB_STATES.indexOf(left) - JOB_STATES.indexOf(right);

/**
 * Returns the lattice join of two records of one job. The winner has, in order of precedence:
 *
 * 1. the later state
 * 2. the higher coverage, if both are INCOMPLETE
 * 3. more dropped holders
 * 4. less missing input
 * 5. more restarts
 * 6. the lower manifest digest
 * 7. the lower content digest
 */
export function mergeRecords(left: JobRecord, right: JobRecord): JobRecord {
  if (left === right) return left;
  const byState = compareStates(left.state, right.state);
  if (byState !== 0) return byState > 0 ? left : right;
  if (left.state === "INCOMPLETE" && left.coverage !== right.coverage) {
    return left.coverage > right.coverage ? left : right;
  }
  const byDropped = droppedHolders(left) - droppedHolders(right);
  if (byDropped !== 0) return byDropped > 0 ? left : right;
  const byMissing = missingFileSets(left) - missingFileSets(right);
  if (byMissing !== 0) return byMissing < 0 ? left : right;
  const byWidenings = widenings(left) - widenings(right);
  if (byWidenings !== 0) return byWidenings > 0 ? left : right;
  if (left.manifestDigest !== right.manifestDigest) return left.manifestDigest < right.manifestDigest ? left : right;
  return contentDigest(left) <= contentDigest(right) ? left : right;
}

const droppedHolders = (record: JobRecord): number => record.manifest.dropped?.length ?? 0;
const missingFileSets = (record: JobRecord): number => record.manifest.lacking?.parts.length ?? 0;

const widenings = (record: JobRecord): number => record.manifest.widenings ?? 0;

const contentDigests = new WeakMap<JobRecord, Digest | "">();

/**
 * Returns the digest of a job's outcome, or "" while it runs. A result that is never encoded is never compared with
 * another.
 */
function contentDigest(record: JobRecord): Digest | "" {
  if (record.state === "RUNNING") return "";
  return getOrCreate(contentDigests, record, () => {
    const { failure, coverage, missing, skipped, result } = record;
    const answer = result === null || result.sizeBytes === 0 ? "" : result.encoded();
    return digestOf(JSON.stringify([failure, coverage, missing, skipped]), "\0", answer);
  });
}

/** Returns `copy`, which must have the content of `original`. Its version is then known without reading it. */
export function withVersionOf(original: JobRecord, copy: JobRecord): JobRecord {
  contentDigests.set(copy, contentDigest(original));
  return copy;
}

/** Returns a string that identifies a record exactly, so that replicas can be compared without their bytes. */
export const recordVersion = (record: JobRecord): string =>
  `${record.state}:${record.manifestDigest}:${contentDigest(record)}`;
