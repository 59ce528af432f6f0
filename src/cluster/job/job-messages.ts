/**
 * Gossip messages about jobs. They are only hints: a node fetches the record itself unless it is small enough to be
 * included.
 */

import type { JobId, NodeId } from "../../base/ids.js";
import { decodeValidJson } from "../../base/json-bytes.js";
import { isShortText, isString, listOf, objectWith, oneOf, optional, unionOf } from "../../base/json-shape.js";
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

const JOB = { jobId: isShortText, manifestDigest: isShortText };
const excerpts = optional(objectWith({ user: isShortText }));
const isBeaconEntry = objectWith({ ...JOB, excerpts, doneBytes: Number.isFinite, doneSpans: Number.isFinite });
const OFFER = {
  incarnation: Number.isSafeInteger,
  records: listOf(objectWith({ jobId: isShortText, version: isShortText }), MAX_OFFERED_RECORDS),
};

const isMessage = unionOf<JobMessage>({
  announce: {
    ...JOB,
    excerpts,
    version: isShortText,
    record: optional(isString),
    state: oneOf(JOB_STATES),
    copies: listOf(objectWith({ node: isShortText, incarnation: Number.isSafeInteger }), MAX_COPIES),
  },
  beacon: { jobs: listOf(isBeaconEntry, MAX_BEACON_JOBS) },
  retired: JOB,
  awaited: { jobIds: listOf(isShortText, MAX_BEACON_JOBS) },
  offer: OFFER,
  "offer-reply": OFFER,
});

/** Returns undefined for a malformed message. */
export const decodeJobMessage = (bytes: Uint8Array): JobMessage | undefined => decodeValidJson(bytes, isMessage);
