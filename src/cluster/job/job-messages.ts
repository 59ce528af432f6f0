/**
 * Gossip messages about jobs. They are only hints: a node fetches the record itself unless it is small enough to be
 * included.
 */

import type { JobId, NodeId } from "../../base/ids.js";
import { decodeFields, encodeJson } from "../../base/json-bytes.js";
import { usesExcerpts } from "../../job/excerpt.js";
import { JOB_STATES, type JobActivity, type JobState } from "../../job/status.js";
import { type JobRecord, recordVersion } from "./job-record.js";

/** A durable replica of the announced record, valid for this generation of the node. */
export interface AnnouncedReplica {
  readonly node: NodeId;
  readonly incarnation: number;
}

export interface ExcerptNotice {
  /** Set for a running job whose pulls carry excerpts, so that the receiver needs no record. `user` is its submitter, or empty. */
  readonly excerpts?: { readonly user: string };
}

export const excerptNoticeOf = (record: JobRecord): ExcerptNotice =>
  record.state === "RUNNING" && usesExcerpts(record.manifest)
    ? { excerpts: { user: record.manifest.request.submitter?.name ?? "" } }
    : {};

/** The sender has the job's record in this state. */
export interface JobAnnouncement extends ExcerptNotice {
  readonly kind: "announce";
  readonly jobId: JobId;
  readonly state: JobState;
  readonly manifestDigest: string;
  /** The record version. Two records in the same state may have different results. */
  readonly version: string;
  /** Replicas known to the sender, so that receivers do not create them again. */
  readonly copies: readonly AnnouncedReplica[];
  /** The job was just planned, so owners may start their spans. */
  readonly isNew?: true;
  /** The record as encoded by the driver, included if it is new and small. */
  readonly record?: string;
}

export interface BeaconEntry extends ExcerptNotice {
  readonly jobId: JobId;
  readonly manifestDigest: string;
  /** Finished bytes and spans, as seen by the root. */
  readonly doneBytes: number;
  readonly doneSpans: number;
  readonly activity?: JobActivity;
}

/** The sender is computing the roots of these jobs. */
export interface Beacon {
  readonly kind: "beacon";
  readonly jobs: readonly BeaconEntry[];
}

/** The job has expired on the sender, which refuses further replicas. Receivers may drop it too. */
export interface Retirement {
  readonly kind: "retired";
  readonly jobId: JobId;
  readonly manifestDigest: string;
}

export interface OfferedRecord {
  readonly jobId: JobId;
  readonly version: string;
  /** Set in a reply if this version is on the sender's disk. */
  readonly isStored?: boolean;
}

/** Asks a successor which of these records it stores. Its reply repeats them. */
export interface ReplicaOffer {
  readonly kind: "offer" | "offer-reply";
  /** The successor's incarnation, as known to the node that asks. */
  readonly incarnation: number;
  readonly records: readonly OfferedRecord[];
}

/** Clients wait at the sender for these jobs, which end with their callers. */
export interface AwaitedJobs {
  readonly kind: "awaited";
  readonly jobIds: readonly JobId[];
}

export type JobMessage = JobAnnouncement | Beacon | Retirement | ReplicaOffer | AwaitedJobs;

/** Keeps a beacon under the gossip limit of 64 KiB. */
export const MAX_BEACON_JOBS = 300;
/** Keeps an offer and its reply under the same limit. */
export const MAX_OFFERED_RECORDS = 200;
/** Maximum replicas listed in one announcement. */
const MAX_COPIES = 64;

/** Builds the announcement of a record and its known replicas. */
export const announcementFor = (
  jobId: JobId,
  record: JobRecord,
  copies: readonly AnnouncedReplica[] = [],
): JobAnnouncement => ({
  kind: "announce",
  jobId,
  state: record.state,
  manifestDigest: record.manifestDigest,
  version: recordVersion(record),
  copies: copies.slice(0, MAX_COPIES),
  ...excerptNoticeOf(record),
});

export const encodeJobMessage = (message: JobMessage): Uint8Array => encodeJson(message);

/** Returns undefined for a malformed message. */
export function decodeJobMessage(bytes: Uint8Array): JobMessage | undefined {
  const message = decodeFields(bytes) as Partial<JobMessage>;
  if (message.kind === "announce") return isAnnouncement(message) ? message : undefined;
  if (message.kind === "beacon") return isBeacon(message) ? message : undefined;
  if (message.kind === "retired") return isRetirement(message) ? message : undefined;
  if (message.kind === "awaited") return isAwaited(message) ? message : undefined;
  if (message.kind === "offer" || message.kind === "offer-reply") return isOffer(message) ? message : undefined;
  return undefined;
}

/** Splits a node's beacon entries into messages that fit the gossip limit. */
export function beaconsOf(jobs: readonly BeaconEntry[]): readonly Beacon[] {
  const beacons: Beacon[] = [];
  // The name of a user can triple the size of an entry, and an activity can double it.
  const weight = (jobs.some(({ excerpts }) => excerpts?.user) ? 3 : 1) + Number(jobs.some(({ activity }) => activity));
  const count = MAX_BEACON_JOBS / weight;
  for (let first = 0; first < jobs.length; first += count) {
    beacons.push({ kind: "beacon", jobs: jobs.slice(first, first + count) });
  }
  return beacons;
}

const isText = (value: unknown): value is string => typeof value === "string" && value.length <= 256;

const isNotice = ({ excerpts }: ExcerptNotice): boolean => excerpts === undefined || isText(excerpts?.user);

const isAnnouncement = (message: Partial<JobAnnouncement>): message is JobAnnouncement =>
  isText(message.jobId) &&
  isText(message.manifestDigest) &&
  isText(message.version) &&
  isNotice(message) &&
  (message.record === undefined || typeof message.record === "string") &&
  JOB_STATES.some((state) => state === message.state) &&
  Array.isArray(message.copies) &&
  message.copies.length <= MAX_COPIES &&
  message.copies.every(
    (copy: Partial<AnnouncedReplica> | null) => isText(copy?.node) && Number.isSafeInteger(copy.incarnation),
  );

const isRetirement = (message: Partial<Retirement>): message is Retirement =>
  isText(message.jobId) && isText(message.manifestDigest);

const isAwaited = (message: Partial<AwaitedJobs>): message is AwaitedJobs =>
  Array.isArray(message.jobIds) && message.jobIds.length <= MAX_BEACON_JOBS && message.jobIds.every(isText);

const isOffer = (message: Partial<ReplicaOffer>): message is ReplicaOffer =>
  Number.isSafeInteger(message.incarnation) &&
  Array.isArray(message.records) &&
  message.records.length <= MAX_OFFERED_RECORDS &&
  message.records.every((record: Partial<OfferedRecord> | null) => isText(record?.jobId) && isText(record.version));

const isBeacon = (message: Partial<Beacon>): message is Beacon =>
  Array.isArray(message.jobs) &&
  message.jobs.length <= MAX_BEACON_JOBS &&
  message.jobs.every(
    (entry: Partial<BeaconEntry> | null) =>
      isText(entry?.jobId) &&
      isText(entry.manifestDigest) &&
      isNotice(entry) &&
      Number.isFinite(entry.doneBytes) &&
      Number.isFinite(entry.doneSpans),
  );
