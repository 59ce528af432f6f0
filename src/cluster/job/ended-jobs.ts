/** Retention of finished jobs: age and size limits, eviction and tombstones. */

import { assert } from "../../base/assert.js";
import type { JobId } from "../../base/ids.js";
import type { Protocol } from "../protocol.js";
import type { JobEntry } from "./job-entry.js";
import type { JobMemory } from "./job-memory.js";

/** Number of evicted job IDs to keep, so that late gossip does not resurrect those jobs. */
const MAX_ENDED = 10_000;
/** Jobs checked for expiry per tick, in round-robin order. */
const LOOKED_AT_ONCE = 100;

/** A finished job and the result size charged to it. */
interface Ended {
  readonly entry: JobEntry;
  readonly endedAtMs: number;
  readonly resultBytes: number;
}

export class EndedJobs {
  readonly #protocol: Protocol;
  /** Retained jobs, oldest first. */
  readonly #kept: Ended[] = [];
  #keptBytes = 0;
  /** Cursor of the expiry check. */
  #next = 0;
  readonly #gone = new Set<JobId>();
  /** Manifest digests of expired jobs. Replicas of these records are refused. */
  readonly #tombstones = new Map<JobId, string>();
  #rememberedAtMs: number | undefined;
  #isUnwritten = false;

  constructor(protocol: Protocol) {
    this.#protocol = protocol;
  }

  /** Restores the persisted tombstones. */
  recall({ tombstones }: JobMemory): void {
    for (const [id, digest] of tombstones) this.#tombstones.set(id, digest);
  }

  isGone(id: JobId): boolean {
    return this.#gone.has(id);
  }

  isBuried(id: JobId, manifestDigest: string): boolean {
    return this.#tombstones.get(id) === manifestDigest;
  }

  /** Records that an evicted job is known again. */
  returned(id: JobId): void {
    this.#gone.delete(id);
  }

  letGo(id: JobId): void {
    this.#gone.add(id);
    forgetOldest(this.#gone);
  }

  bury(id: JobId, manifestDigest: string): void {
    this.#tombstones.set(id, manifestDigest);
    forgetOldest(this.#tombstones);
    this.#isUnwritten = true;
  }

  /** Starts retaining a finished job. Time retained before a restart counts toward its age. */
  add(entry: JobEntry, nowMs: number): void {
    const endedAtMs = nowMs - entry.agedMs;
    const resultBytes = entry.record.result?.sizeBytes ?? 0;
    entry.endedAtMs = endedAtMs;
    this.#kept.splice(this.#placeAfter(endedAtMs), 0, { entry, endedAtMs, resultBytes });
    this.#keptBytes += resultBytes;
  }

  /** Removes a job that was evicted or whose outcome changed. */
  remove(entry: JobEntry): void {
    const { endedAtMs } = entry;
    if (endedAtMs === undefined) return;
    entry.endedAtMs = undefined;
    let at = this.#placeAfter(endedAtMs) - 1;
    while (at >= 0 && this.#kept[at]?.entry !== entry) at -= 1;
    const [removed] = this.#kept.splice(at, 1);
    assert(removed?.entry === entry, "an ended job is among those that are kept");
    this.#keptBytes -= removed.resultBytes;
  }

  /** Returns the index after all jobs that ended at or before this time. */
  #placeAfter(endedAtMs: number): number {
    let low = 0;
    let high = this.#kept.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const ended = this.#kept[middle];
      if (ended !== undefined && ended.endedAtMs <= endedAtMs) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Returns the most recently finished jobs, newest first. */
  youngest(most: number): readonly JobEntry[] {
    return this.#kept
      .slice(Math.max(0, this.#kept.length - most))
      .reverse()
      .map(({ entry }) => entry);
  }

  /** Returns the oldest jobs that exceed the count or size limit. The newest job is always kept. */
  surplus(): readonly JobEntry[] {
    const { endedJobs, endedResultBytes } = this.#protocol;
    let jobs = this.#kept.length;
    let bytes = this.#keptBytes;
    const surplus: JobEntry[] = [];
    for (const { entry, resultBytes } of this.#kept) {
      if (jobs <= 1 || (jobs <= endedJobs && bytes <= endedResultBytes)) break;
      surplus.push(entry);
      jobs -= 1;
      bytes -= resultBytes;
    }
    return surplus;
  }

  /**
   * Checks the next batch of jobs and returns the expired ones. Jobs that were only fetched expire sooner than stored
   * ones.
   */
  overdue(nowMs: number): readonly JobEntry[] {
    const { retentionMs, fetchedMs } = this.#protocol;
    const overdue: JobEntry[] = [];
    for (let looked = Math.min(LOOKED_AT_ONCE, this.#kept.length); looked > 0; looked -= 1) {
      if (this.#next >= this.#kept.length) this.#next = 0;
      const ended = this.#kept[this.#next];
      this.#next += 1;
      if (ended === undefined) continue;
      const lifeMs = ended.entry.kept ? retentionMs : fetchedMs;
      if (nowMs - ended.endedAtMs >= lifeMs) overdue.push(ended.entry);
    }
    return overdue;
  }

  /** Returns the state to persist, if a write is due. `isLast` is true during shutdown. */
  memory(nowMs: number, isLast: boolean): JobMemory | undefined {
    this.#rememberedAtMs ??= nowMs;
    const isDue = nowMs - this.#rememberedAtMs >= this.#protocol.rememberAgesMs;
    if (!(isDue || isLast || this.#isUnwritten)) return undefined;
    const ended = this.#kept.filter(({ entry }) => entry.kept);
    if (!this.#isUnwritten && ended.length === 0) return undefined;
    this.#isUnwritten = false;
    this.#rememberedAtMs = nowMs;
    const ages = new Map(ended.map(({ entry, endedAtMs }) => [entry.id, nowMs - endedAtMs]));
    return { ages, tombstones: new Map(this.#tombstones) };
  }
}

function forgetOldest(remembered: Set<JobId> | Map<JobId, string>): void {
  for (const oldest of remembered.keys()) {
    if (remembered.size <= MAX_ENDED) return;
    remembered.delete(oldest);
  }
}
