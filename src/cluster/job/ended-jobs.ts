/** Retention of finished jobs: age and size limits, eviction and tombstones. */

import { assert } from "../../base/assert.js";
import { countBefore } from "../../base/binary-search.js";
import type { JobId } from "../../base/ids.js";
import type { Protocol } from "../protocol.js";
import type { JobEntry } from "./job-entry.js";
import { retainedBytesOf } from "./record-codec.js";
import type { RetentionState } from "./retention-state.js";

/** Number of evicted job IDs to keep, so that late gossip does not resurrect those jobs. */
const MAX_ENDED = 10_000;
/** Jobs checked for expiry per tick, in round-robin order. */
const CHECKED_PER_TICK = 100;

/** A finished job and the size charged to it. */
interface Ended {
  readonly entry: JobEntry;
  readonly endedAtMs: number;
  readonly sizeBytes: number;
}

export class EndedJobs {
  readonly #protocol: Protocol;
  /** Retained jobs, oldest first. */
  readonly #retained: Ended[] = [];
  #retainedBytes = 0;
  /** Cursor of the expiry check. */
  #next = 0;
  readonly #evicted = new Set<JobId>();
  /** Manifest digests of expired jobs. Replicas of these records are refused. */
  readonly #tombstones = new Map<JobId, string>();
  #persistedAtMs: number | undefined;
  #isDirty = false;

  constructor(protocol: Protocol) {
    this.#protocol = protocol;
  }

  /** Restores the persisted tombstones. */
  restore({ tombstones }: RetentionState): void {
    for (const [id, digest] of tombstones) this.#tombstones.set(id, digest);
  }

  isEvicted(id: JobId): boolean {
    return this.#evicted.has(id);
  }

  hasTombstone(id: JobId, manifestDigest: string): boolean {
    return this.#tombstones.get(id) === manifestDigest;
  }

  /** Records that an evicted job is known again. */
  returned(id: JobId): void {
    this.#evicted.delete(id);
  }

  evict(id: JobId): void {
    this.#evicted.add(id);
    forgetOldest(this.#evicted);
  }

  addTombstone(id: JobId, manifestDigest: string): void {
    this.#tombstones.set(id, manifestDigest);
    forgetOldest(this.#tombstones);
    this.#isDirty = true;
  }

  /** Starts retaining a finished job. Time retained before a restart counts toward its age. */
  add(entry: JobEntry, nowMs: number): void {
    const endedAtMs = nowMs - entry.agedMs;
    const sizeBytes = retainedBytesOf(entry.record);
    entry.endedAtMs = endedAtMs;
    this.#retained.splice(this.#indexAfter(endedAtMs), 0, { entry, endedAtMs, sizeBytes });
    this.#retainedBytes += sizeBytes;
  }

  /** Removes a job that was evicted or whose outcome changed. */
  remove(entry: JobEntry): void {
    const { endedAtMs } = entry;
    if (endedAtMs === undefined) return;
    entry.endedAtMs = undefined;
    let at = this.#indexAfter(endedAtMs) - 1;
    while (at >= 0 && this.#retained[at]?.entry !== entry) at -= 1;
    const [removed] = this.#retained.splice(at, 1);
    assert(removed?.entry === entry, "a finished job is in the retention list");
    this.#retainedBytes -= removed.sizeBytes;
  }

  /** Returns the index after all jobs that ended at or before this time. */
  #indexAfter(endedAtMs: number): number {
    return countBefore(this.#retained, (ended) => ended.endedAtMs <= endedAtMs);
  }

  /** Returns the most recently finished jobs, newest first. */
  newest(limit: number): readonly JobEntry[] {
    return this.#retained
      .slice(Math.max(0, this.#retained.length - limit))
      .reverse()
      .map(({ entry }) => entry);
  }

  /** Returns the oldest jobs that exceed the count or size limit. The newest job is always kept. */
  surplus(): readonly JobEntry[] {
    const { endedJobs, endedResultBytes } = this.#protocol;
    let jobs = this.#retained.length;
    let bytes = this.#retainedBytes;
    const surplus: JobEntry[] = [];
    for (const { entry, sizeBytes } of this.#retained) {
      if (jobs <= 1 || (jobs <= endedJobs && bytes <= endedResultBytes)) break;
      surplus.push(entry);
      jobs -= 1;
      bytes -= sizeBytes;
    }
    return surplus;
  }

  /**
   * Checks the next batch of jobs and returns the expired ones. Jobs that were only fetched expire sooner than stored
   * ones, and so do large follow-ups.
   */
  expired(nowMs: number): readonly JobEntry[] {
    const { retentionMs, fetchedMs, followUpMs } = this.#protocol;
    const expired: JobEntry[] = [];
    for (let remaining = Math.min(CHECKED_PER_TICK, this.#retained.length); remaining > 0; remaining -= 1) {
      if (this.#next >= this.#retained.length) this.#next = 0;
      const ended = this.#retained[this.#next];
      this.#next += 1;
      if (ended === undefined) continue;
      const ttlMs = ended.entry.kept ? retentionMs : fetchedMs;
      const isBrief = this.isBrief(ended.entry);
      if (nowMs - ended.endedAtMs >= (isBrief ? Math.min(ttlMs, followUpMs) : ttlMs)) expired.push(ended.entry);
    }
    return expired;
  }

  /** Whether a finished job is a large follow-up. */
  isBrief({ isFollowUp, record }: JobEntry): boolean {
    return isFollowUp && retainedBytesOf(record) > this.#protocol.followUpBytes;
  }

  /** Returns the state to persist, if a write is due. `isLast` is true during shutdown. */
  stateToPersist(nowMs: number, isLast: boolean): RetentionState | undefined {
    this.#persistedAtMs ??= nowMs;
    const isDue = nowMs - this.#persistedAtMs >= this.#protocol.persistAgesMs;
    if (!(isDue || isLast || this.#isDirty)) return undefined;
    const ended = this.#retained.filter(({ entry }) => entry.kept);
    if (!this.#isDirty && ended.length === 0) return undefined;
    this.#isDirty = false;
    this.#persistedAtMs = nowMs;
    const ages = new Map(ended.map(({ entry, endedAtMs }) => [entry.id, nowMs - endedAtMs]));
    return { ages, tombstones: new Map(this.#tombstones) };
  }
}

function forgetOldest(retained: Set<JobId> | Map<JobId, string>): void {
  for (const oldest of retained.keys()) {
    if (retained.size <= MAX_ENDED) return;
    retained.delete(oldest);
  }
}
