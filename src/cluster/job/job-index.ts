/** All job entries of a node, with indexes of those that need attention, so that a tick does not visit thousands. */

import type { JobId } from "../../base/ids.js";
import type { View } from "../member.js";
import { isRunning, isTimeDependent, isUnderReplicated, type JobEntry } from "./job-entry.js";

export class JobIndex {
  readonly #entries = new Map<JobId, JobEntry>();
  /** Jobs that are running or whose outcome is not visible yet. */
  readonly #active = new Set<JobId>();
  /** Jobs for the next tick: they are time-dependent or have changed since the last tick. */
  readonly #awake = new Set<JobId>();
  /** Jobs that may be under-replicated, least recently checked first. */
  readonly #underReplicated = new Set<JobId>();

  get(id: JobId): JobEntry | undefined {
    return this.#entries.get(id);
  }

  add(entry: JobEntry): void {
    this.#entries.set(entry.id, entry);
  }

  delete(id: JobId): void {
    for (const ids of [this.#active, this.#awake, this.#underReplicated]) ids.delete(id);
    this.#entries.delete(id);
  }

  all(): readonly JobEntry[] {
    return [...this.#entries.values()];
  }

  /** Returns the jobs that are running or whose outcome is not visible yet. */
  active(): readonly JobEntry[] {
    return this.#entriesOf(this.#active);
  }

  get activeJobs(): number {
    return this.#active.size;
  }

  /** Returns the jobs that the next tick must visit. */
  awake(): readonly JobEntry[] {
    return this.#entriesOf(this.#awake);
  }

  #entriesOf(ids: Iterable<JobId>): readonly JobEntry[] {
    const entries: JobEntry[] = [];
    for (const id of ids) {
      const entry = this.#entries.get(id);
      if (entry !== undefined) entries.push(entry);
    }
    return entries;
  }

  /** Schedules a job for the next tick. */
  wake(entry: JobEntry): void {
    this.#awake.add(entry.id);
  }

  /** Excludes a job from ticks unless it is time-dependent. */
  sleepIfIdle(entry: JobEntry): void {
    if (!isTimeDependent(entry)) this.#awake.delete(entry.id);
  }

  /** Updates the indexes after an entry changed. */
  reindex(entry: JobEntry, view: View): void {
    if (isRunning(entry) || entry.shown !== entry.record) this.#active.add(entry.id);
    else this.#active.delete(entry.id);
    this.#underReplicated.delete(entry.id);
    if (isUnderReplicated(entry, view)) this.#underReplicated.add(entry.id);
  }

  /** Finds under-replicated jobs after the replica placement changed. */
  findUnderReplicated(view: View): void {
    for (const entry of this.#entries.values()) if (isUnderReplicated(entry, view)) this.#underReplicated.add(entry.id);
  }

  /** Returns the next jobs that may be under-replicated. */
  underReplicated(limit: number): readonly JobEntry[] {
    const next: JobEntry[] = [];
    for (const id of this.#underReplicated) {
      if (next.length >= limit) break;
      const entry = this.#entries.get(id);
      if (entry === undefined) this.#underReplicated.delete(id);
      else next.push(entry);
    }
    return next;
  }
}
