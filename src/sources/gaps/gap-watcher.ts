/**
 * Notices when log text vanishes from a directory that is not kept. It runs on the thread of the file table, and polls only while the
 * files change. A keeper finds the gaps of its source by itself.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { compileLogGlob } from "../../base/log-glob.js";
import { DAY_MS } from "../../base/time-units.js";
import type { GapSummary } from "../../job/gap-summaries.js";
import { scopeOfPath } from "../../job/pods.js";
import { compilePermitted } from "../../job/source-rights.js";
import type { DescribeRequest, FileDescription } from "../../ports/source-catalog.js";
import { processClock } from "../../runtime/clock.js";
import { ConfinedDirectory, type SourceScope } from "../files/confined-directory.js";
import { type PollPolicy, PollSchedule } from "../follow/poll-schedule.js";
import { watchOnce } from "../follow/source-watch.js";
import { describeGaps } from "./describe-gaps.js";
import type { SourceRecord } from "./gap-records.js";
import { judgeLosses } from "./judge-losses.js";
import { SourceCensus } from "./source-census.js";

const POLLS: PollPolicy = {
  active: { intervalMs: 1_000, share: 0.002, maxMs: 30_000 },
  idleAfterMs: 1_500,
  idle: { intervalMs: 120_000, share: 0.002, maxMs: 120_000 },
};
/** A listing can miss a file that is being renamed, so a loss must still be there after this time. */
const CONFIRM_MS = 30;
/** A query always waits for a poll that is this cheap. */
const CHEAP_MS = 5;
/** Growth alone is saved at this interval. */
const SAVE_MS = 60_000;
/** No analysis looks back further. */
const REMEMBERED_MS = 28 * DAY_MS;
const MAX_GAPS = 2_000;

export interface WatchedSource {
  readonly source: string;
  readonly scope: SourceScope;
  /** The format to detect with, which has the source's time zone. */
  readonly requested: string | undefined;
  /** A kept source is not polled. It only reports the gaps from before it was kept. */
  readonly isKept: boolean;
}

export class GapWatcher {
  readonly watched: WatchedSource;
  record: SourceRecord;
  readonly #census: SourceCensus;
  readonly #save: () => void;
  #queue: Promise<unknown> = Promise.resolve();
  readonly #schedule: PollSchedule;
  #savedAtMs = Number.NEGATIVE_INFINITY;
  #isUnsaved = false;
  #isStopped = false;

  constructor(watched: WatchedSource, saved: SourceRecord | undefined, save: () => void) {
    const { scope, requested, isKept } = watched;
    const record = saved?.directory === scope.directory ? saved : undefined;
    this.watched = watched;
    this.record = {
      directory: scope.directory,
      polledAtMs: 0,
      files: [],
      gaps: [],
      ...record,
      ...(isKept && { files: [] }),
    };
    this.#census = new SourceCensus(scope, requested);
    this.#save = save;
    this.#schedule = new PollSchedule(
      POLLS,
      (onChange) => watchOnce(scope.directory, scope.excluded ?? [], onChange),
      processClock,
    );
    if (!isKept) void this.#run();
  }

  stop(): void {
    this.#isStopped = true;
    this.#schedule.stop();
  }

  /** Returns the summaries of the gaps that a request covers. `listed` are the files that it has just found. */
  async describe(
    {
      glob,
      isExact,
      extent,
      permitted,
    }: Pick<DescribeRequest, "glob" | "isExact" | "extent"> & Pick<SourceScope, "permitted">,
    listed: readonly Pick<FileDescription, "path" | "size">[],
  ): Promise<readonly GapSummary[]> {
    const globs = [compileLogGlob({ glob, isExact }), compilePermitted(permitted)];
    const matches = (path: string): boolean => globs.every((each) => each.matches(path));
    if (!this.watched.isKept && (this.#schedule.pollMs < CHEAP_MS || this.#differsFrom(listed, matches)))
      await this.#poll();
    const gaps = this.record.gaps.filter(({ foundMs }) => Date.now() - foundMs < REMEMBERED_MS);
    if (gaps.length === 0) return [];
    const directory = new ConfinedDirectory(this.watched.scope);
    return describeGaps(gaps, extent, ({ path }) => {
      if (path === undefined) return [{}];
      return matches(path) && !directory.excludes(path) ? [{ path, pods: scopeOfPath(path) }] : [];
    });
  }

  /** Whether a log has appeared, disappeared or shrunk since the last poll. */
  #differsFrom(listed: readonly Pick<FileDescription, "path" | "size">[], matches: (path: string) => boolean): boolean {
    const sizes = new Map(listed.map(({ path, size }) => [path, size]));
    for (const { path, size, head } of this.record.files) {
      if (head !== undefined && (sizes.get(path) ?? (matches(path) ? 0 : size)) < size) return true;
      if (size > 0) sizes.delete(path);
    }
    return [...sizes.values()].some((size) => size > 0);
  }

  async #run(): Promise<void> {
    for (await this.#poll(); !this.#isStopped; await this.#poll()) {
      const hasUnread = this.record.files.some(({ size }) => size < 0);
      await this.#schedule.wait(false, (intervalMs) => (hasUnread ? POLLS.active.intervalMs : intervalMs));
    }
  }

  /** Resolves after a poll that began after the call. It never rejects. */
  #poll(): Promise<unknown> {
    const askedAtMs = processClock.nowMs();
    const poll = async (): Promise<void> => {
      if (!this.#isStopped && !this.#schedule.hasPolledSince(askedAtMs))
        await this.#schedule.run(() => this.#compare());
    };
    this.#queue = this.#queue.then(poll).catch(() => undefined);
    return this.#queue;
  }

  async #compare(): Promise<boolean> {
    const { record } = this;
    const nowMs = Date.now();
    let census = await this.#census.take(record.files);
    if (census.lost.length > 0) census = await sleep(CONFIRM_MS).then(() => this.#census.take(record.files));
    const { files } = census;
    const current = record.gaps.filter(
      ({ head, foundMs }) => nowMs - foundMs < REMEMBERED_MS && !(head !== undefined && census.hasReturned(head)),
    );
    const gaps = judgeLosses(current, { ...census, sinceMs: record.polledAtMs, nowMs }).slice(-MAX_GAPS);
    this.record = { ...record, polledAtMs: nowMs, files, gaps };
    const paths = new Map(record.files.map((file) => [file.path, file]));
    const isNew =
      files.length !== record.files.length || files.some((file) => paths.get(file.path)?.identity !== file.identity);
    const hasNews = isNew || census.lost.length + census.fresh.size > 0 || current.length < record.gaps.length;
    const hasGrown = files.some(({ path, size }) => size < 0 || paths.get(path)?.size !== size);
    this.#isUnsaved ||= hasGrown;
    if (!this.#isStopped && (hasNews || (this.#isUnsaved && nowMs - this.#savedAtMs >= SAVE_MS))) {
      [this.#savedAtMs, this.#isUnsaved] = [nowMs, false];
      this.#save();
    }
    return hasNews || hasGrown;
  }
}
