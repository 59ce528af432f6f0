/** A client's request. Submission is idempotent: the same client key with the same request identifies the same job. */

import { canonicalJson } from "../base/canonical-json.js";
import { digestOf } from "../base/digest.js";
import { getOrCreate } from "../base/get-or-create.js";
import type { Digest, JobId } from "../base/ids.js";
import type { ArrivalRequest } from "./arrivals.js";
import { type Extent, extentOf } from "./extent.js";
import { masksOf } from "./masks.js";
import type { Submitter } from "./submitter.js";

export interface JobRequest {
  readonly sql: string;
  /** Additional aggregate queries over the same files, computed in the same scan. */
  readonly also?: readonly string[];
  /** Display name in job lists, such as `report of web:access*`. Defaults to the query. */
  readonly title?: string;
  /** An earlier job whose snapshot of the files this job reuses. */
  readonly continues?: JobId;
  /**
   * The first job of the series that this one continues. If `continues` is lost, the first job takes its place.
   * Like `dropsHolders`, it is not part of the digest.
   */
  readonly series?: JobId;
  /** Name of the format. If absent, it is detected per file. It also has the masks; see `masks.ts`. */
  readonly format?: string;
  /** The `NAME:glob` inputs that `FROM logs` reads. Absent if the query names its inputs. */
  readonly inputs?: readonly string[];
  /** If some of the files are access logs, the others are skipped. Absent otherwise. */
  readonly accessLogsOnly?: true;
  /** Inclusive lower bound on `time`, as Unix milliseconds. */
  readonly sinceMs?: number;
  /** Exclusive upper bound on `time`, as Unix milliseconds. */
  readonly untilMs?: number;
  /** Added to `sinceMs`: 1 to 999. See `time-bounds.ts`. */
  readonly sinceOffsetMicros?: number;
  /** Added to `untilMs`: -999 to -1. */
  readonly untilOffsetMicros?: number;
  /** Time zone for day boundaries and display, such as `Europe/Berlin` or `+02:00`. Defaults to UTC. */
  readonly timeZone?: string;
  /** Skips the old parts of the files. It does not filter the rows of the rest. */
  readonly seek?: Seek;
  /** The times that this job and those that continue it need. See {@link listedExtentOf}. */
  readonly extent?: Extent;
  /** Reads the files that a substring index rules out too. Absent otherwise. */
  readonly ignoresIndexes?: true;
  /** `timeZone` applies to calendar functions and literals, but the result has timestamps, and not text with an offset. */
  readonly returnsUtc?: true;
  /** The user wrote the time range as a date, and named no zone. Only a note depends on this. */
  readonly rangeLacksZone?: true;
  /** The result has notes on the records that the filter of `sql` almost matches. See near-miss-notes.ts. */
  readonly countsNearMisses?: true;
  /** The query will run again as the files grow, so the sealed parts of growing spans are cached too. Absent otherwise. */
  readonly repeats?: true;
  /** Set for the queries of alert rules, in which a record without a timestamp has the time of its arrival. */
  readonly arrivals?: ArrivalRequest;
  readonly allowIncomplete: boolean;
  /**
   * With `allowIncomplete`, continues without a holder that fails, instead of waiting until the deadline. It is not
   * part of the request's digest, and a manifest has `mayDropHolders` in its place.
   */
  readonly dropsHolders?: true;
  /** The job is canceled when no client waits for it. It is not part of the digest, and a manifest has it as a field of its own. */
  readonly endsWithCaller?: true;
  /** How long the job may run without its coverage increasing. */
  readonly deadlineMs: number;
  /** Maximum size of the encoded result. */
  readonly maxResultBytes: number;
  /**
   * Durable replicas required for the acknowledgment. By default, the node waits for min(2, members) but accepts fewer.
   */
  readonly durability?: number;
  /** Number of holders that the client expects. Any shortfall counts as missing. */
  readonly expectHolders?: number;
  /** Contents of the files that the query joins. */
  readonly lookups?: readonly LookupTable[];
  /** User code, whose `map` receives the rows of `sql`. */
  readonly code?: JobCode;
  /** The job's share of the scan threads relative to other jobs. Defaults to normal. */
  readonly priority?: JobPriority;
  /** Absent for the node's own user, and on nodes without credentials. */
  readonly submitter?: Submitter;
}

/** Indexes and stored columns describe the original text, so what they skip would reveal masked values. */
export const usesIndexes = ({ ignoresIndexes, format }: Pick<JobRequest, "ignoresIndexes" | "format">): boolean =>
  ignoresIndexes !== true && masksOf(format) === undefined;

export interface JobCode {
  /** The name of the job file, for display. */
  readonly name: string;
  /** The job file and its imports; see `CodeBundle` in the engine. */
  readonly bundle: string;
}

/** Every node that works on a job receives its code in the manifest. */
export const MAX_CODE_BYTES = 2 * 1024 * 1024;

/** Identifies the code in job listings and in the audit log. */
export const codeDigest = ({ bundle }: Pick<JobCode, "bundle">): Digest => digestOf(bundle);

/** What a query may skip without counting it. If both bounds are set, either excludes data. */
export interface Seek {
  /**
   * The query needs no record before this time, in Unix milliseconds. A record without a time counts at that of its neighbors.
   * Time summaries and old modification times then rule out data.
   */
  readonly sinceMs?: number;
  /** Finds `sinceMs` by binary search instead, which assumes that the logs are roughly in time order. */
  readonly bisects?: boolean;
  /** Reads at most this much from the end of each plain file, and of the newest archives together. */
  readonly newestBytes?: number;
}

/** `seeks` is true for `--seek`, false for `--no-seek`, and undefined by default. */
export function seekTo(sinceMs: number | undefined, seeks: boolean | undefined): Seek | undefined {
  if (sinceMs === undefined || seeks === false) return undefined;
  return seeks === true ? { sinceMs, bisects: true } : { sinceMs };
}

/**
 * Returns the extent for which the sources list a job's files. By default it is the job's time range, except in a series of
 * jobs, where the next one may need more.
 */
export const listedExtentOf = (request: JobRequest): Extent | undefined =>
  request.extent ?? (request.continues === undefined ? extentOf(request) : undefined);

/** A small table that is sent with a job. */
export interface LookupTable {
  /** The name used in the query, as in `JOIN 'hosts.csv'`. */
  readonly name: string;
  /** Encoded with `encodeResult`. */
  readonly table: string;
}

export const JOB_PRIORITIES = ["low", "normal", "high"] as const;
export type JobPriority = (typeof JOB_PRIORITIES)[number];

export const DEFAULT_DEADLINE_MS = 600_000;
export const DEFAULT_MAX_RESULT_BYTES = 64 * 1024 * 1024;

/** Bounds the size of the manifest and status, which list every missing holder. */
export const MAX_EXPECTED_HOLDERS = 10_000;

const digests = new WeakMap<JobRequest, Digest>();

export function requestDigest(request: JobRequest): Digest {
  const { dropsHolders: _, series: _series, endsWithCaller: _ends, ...identity } = request;
  return getOrCreate(digests, request, () => digestOf(canonicalJson(identity)));
}

/**
 * Derives a job ID from a client key. Hashing makes IDs short, safe in paths and evenly spread over the ring. Keys are
 * scoped to the submitter's `name`; see {@link JobRequest.submitter}.
 */
export function jobIdOf(clientKey: string, name?: string): JobId {
  const owner = name === undefined ? ["logmr job\0"] : ["logmr job of\0", name, "\0"];
  return digestOf(...owner, clientKey).slice(0, 20) as JobId;
}
