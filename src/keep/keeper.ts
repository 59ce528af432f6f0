/**
 * Keeps one source: copies its logs into segments as they are written. Text and positions are committed in one file, so after
 * a crash the keeper goes on exactly where the segments end. See docs/keeping.md.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { shortDuration } from "../base/duration.js";
import { messageOf } from "../base/message-of.js";
import type { Gap } from "../job/gaps.js";
import type { Log } from "../ports/log.js";
import { processClock } from "../runtime/clock.js";
import type { SourceScope } from "../sources/files/confined-directory.js";
import { keptPlace } from "./copying/kept-place.js";
import { SourceCopier } from "./copying/source-copier.js";
import { DISK_BYTES, type KeepSettings } from "./keep-settings.js";
import type { KeeperStatus } from "./keeper-status.js";
import { PollSchedule } from "./poll-schedule.js";
import { type Limits, mergedBytesOf, retainedSegment, retentionAt } from "./retention.js";
import { FIRST_PROVISIONAL_COMMIT, renumberProvisional } from "./segments/provisional-segments.js";
import type { SegmentArchive } from "./segments/segment-archive.js";
import type { Retention } from "./segments/segment-format.js";
import { writeSegment } from "./segments/write-segment.js";
import { SteadyTime } from "./steady-time.js";
import type { SegmentStore } from "./stores/segment-store.js";
import { Upkeep } from "./upkeep.js";

/** Queries wait for a round to end. */
const ROUND_MS = 200;
const MAX_PENDING_BYTES = 8 * 2 ** 20;
/** An idle keeper commits this often, which advances the watermark. */
const HEARTBEAT_MS = 60_000;
const RETRY_MS = 2_000;
/** How long copying waits for the first response of the destination. */
const CONNECT_MS = 2_000;

export interface KeeperOptions extends Limits, Pick<KeepSettings, "delayMs" | "minFreeShare"> {
  readonly source: string;
  readonly node: string;
  readonly zone: string;
  readonly scope: SourceScope;
  /** The format to detect with, which has the source's time zone. */
  readonly requested: string | undefined;
  readonly archive: SegmentArchive;
  /** The archive's local store. */
  readonly local: SegmentStore;
  readonly log: Log;
  nextChange(): number;
  onStatus(): void;
}

export class Keeper {
  readonly options: KeeperOptions;
  readonly #upkeep: Upkeep;
  readonly #schedule: PollSchedule;
  /** Undefined until the newest segment is known. */
  #copier: SourceCopier | undefined;
  #retention: Retention;
  #sinceMs = Date.now();
  #watermarkMs = 0;
  #lastCommit = 0;
  #committedAtMs = Number.NEGATIVE_INFINITY;
  #time = new SteadyTime(processClock);
  #isLoaded = false;
  /** Whether all segments are known, and have their final numbers. */
  #isConnected = false;
  #hasBacklog = false;
  #pause: KeeperStatus["pause"] = "starting";
  readonly #problems = new Map<string, string>();
  #queue: Promise<unknown> = Promise.resolve();
  #isStopped = false;
  /** Resolves after the first attempt to load the segments. */
  readonly #loaded: Promise<void>;

  constructor(options: KeeperOptions) {
    this.options = options;
    this.#retention = { ageMs: options.ageMs };
    this.#schedule = new PollSchedule(options.scope);
    this.#upkeep = new Upkeep({
      archive: options.archive,
      time: () => this.#time,
      limits: () => this.#limits,
      hasRoom: (side) => this.#hasRoom(side),
      onOutcome: (task, problem) => this.#report(task, problem),
    });
    this.#loaded = this.#load();
    void this.#run();
  }

  get #limits(): Limits {
    return { ageMs: this.#retention.ageMs, maxBytes: this.options.maxBytes };
  }

  /** The time by which segments age, in Unix milliseconds. */
  get steadyMs(): number {
    return this.#time.nowMs();
  }

  /** Why the segments at the destination are not known, if they are not. */
  get unlistedReason(): string | undefined {
    return this.#isConnected ? undefined : (this.#problems.get("list") ?? "the destination does not respond");
  }

  get gaps(): readonly Gap[] {
    return [...this.options.archive.set.gaps, ...(this.#copier?.gaps ?? []), ...(this.#copier?.likelyGaps ?? [])];
  }

  get status(): KeeperStatus {
    const { source, archive, maxBytes, local } = this.options;
    const { segments, oldestMs, storedBytes } = archive.set;
    return {
      source,
      location: (archive.stores.remote ?? local).location,
      ageMs: this.#retention.ageMs,
      maxBytes: Number.isFinite(maxBytes) ? maxBytes : undefined,
      delayMs: this.options.delayMs,
      oldestMs: Number.isFinite(oldestMs) ? oldestMs : undefined,
      segments: segments.length,
      storedBytes,
      spoolBytes: archive.spoolBytes,
      textBytes: segments.reduce((sum, { textBytes }) => sum + textBytes, 0),
      watermarkMs: archive.newestStored?.watermarkMs,
      pause: this.#pause,
      problems: [...this.#problems.values()],
      gaps: this.gaps,
    };
  }

  /**
   * Polls, commits the text that only the segments will have, and passes the copier to `inspect` before anything changes
   * again. Throws if the segments are not known, or if the commit fails.
   */
  async inspect<Result>(inspect: (copier: SourceCopier) => Result): Promise<Result> {
    await this.#loaded;
    const askedAtMs = performance.now();
    return await this.#exclusively(async () => {
      const copier = this.#copier ?? this.#begin();
      if (copier === undefined) throw new Error(this.#problems.get("start") ?? "the keeper has stopped");
      if (!this.#schedule.hasPolledSince(askedAtMs)) await this.#poll(copier);
      if (this.#pause === "starting") await this.#updatePause();
      for (let isDone = false; !isDone; ) {
        if (this.#pause === undefined)
          await copier.copy(
            () => !this.#isFull(copier),
            ({ isGone }) => isGone,
          );
        isDone = !this.#isFull(copier);
        if (!isDone || [...copier.copies].some(({ needsCommit }) => needsCommit)) await this.#commit(copier);
      }
      return inspect(copier);
    });
  }

  /** Commits the text that has been written so far, unless there is a backlog. Throws like {@link inspect}. */
  async commitNow(): Promise<void> {
    await this.inspect(() => undefined);
    await this.#exclusively(() => this.#round(true));
  }

  async loadedArchive(): Promise<SegmentArchive> {
    await this.#loaded;
    return this.options.archive;
  }

  /** Commits and uploads what has been written so far, for a stand-in. Throws if either fails. */
  async flush(): Promise<void> {
    const { archive } = this.options;
    if (archive.stores.remote === undefined) return;
    await this.commitNow();
    while (await archive.uploadNext());
  }

  /** Commits and uploads what has been written so far, and ends. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#schedule.stop();
    await this.#attempt("copy", () => this.#exclusively(() => this.#round(true)));
    this.#copier?.close();
    await this.#attempt("upload", () => this.#upkeep.stop());
  }

  #exclusively<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#queue.then(work);
    this.#queue = result.catch(() => undefined);
    return result;
  }

  #load(): Promise<void> {
    return this.#attempt("start", async () => {
      const { archive } = this.options;
      await archive.load();
      this.#isConnected = archive.isListed;
      await Promise.race([this.#connect(), sleep(CONNECT_MS, undefined, { ref: false })]);
      this.#isLoaded = true;
    });
  }

  async #connect(): Promise<void> {
    const { archive } = this.options;
    while (!this.#isStopped && !this.#isConnected) {
      await this.#attempt("list", async () => {
        // Copying goes on until the destination responds.
        await archive.stores.remote?.directories();
        await this.#exclusively(async () => {
          await archive.sync(true);
          await renumberProvisional(archive);
          [this.#lastCommit, this.#isConnected] = [0, true];
        });
      });
      if (!this.#isConnected) await sleep(RETRY_MS);
    }
  }

  async #run(): Promise<void> {
    await this.#loaded;
    while (!this.#isStopped && !this.#isLoaded) {
      await sleep(RETRY_MS);
      await this.#load();
    }
    while (!this.#isStopped) {
      await this.#attempt("copy", async () => {
        this.#hasBacklog = await this.#exclusively(() => this.#round(false));
      });
      if (this.#isConnected) await this.#attempt("delete", () => this.#upkeep.run());
      this.options.onStatus();
      if (!this.#hasBacklog || this.#problems.has("copy")) await this.#wait();
    }
  }

  /** Resumes from the newest segment. Returns undefined if that is not known. */
  #begin(): SourceCopier | undefined {
    const { archive, ageMs, scope, requested, nextChange, log, source } = this.options;
    if (!this.#isLoaded || this.#isStopped) return undefined;
    const { segments } = archive.set;
    // A listing that failed halfway has only old segments.
    const state = this.#isConnected || segments.at(-1)?.local ? archive.set.state : undefined;
    this.#time = new SteadyTime(processClock, segments.at(-1));
    this.#sinceMs = state?.sinceMs ?? this.#sinceMs;
    this.#watermarkMs = segments.at(-1)?.watermarkMs ?? 0;
    this.#retention = retentionAt(state?.retention, ageMs, this.steadyMs);
    if (this.#retention.shorter !== undefined) {
      const [from, age] = [
        new Date(this.#retention.shorter.fromMs).toISOString(),
        shortDuration(this.#retention.ageMs),
      ];
      log.warn(
        { source, from },
        `The shorter age in --keep takes effect at ${from}; until then, "${source}" is kept for ${age}`,
      );
    }
    this.#copier = new SourceCopier({
      place: keptPlace(scope),
      segments: archive.set,
      requested,
      nextChange,
      steadyMs: () => this.steadyMs,
      state: { sinceMs: this.#sinceMs, retention: this.#retention, files: state?.files ?? [] },
      importsOldArchives: () => archive.set.storedBytes < this.options.maxBytes / 2,
      onProblem: (reason) => log.warn({ source, reason }, "A file is not kept"),
    });
    return this.#copier;
  }

  /** Returns whether there is more to copy at once. */
  async #round(isLast: boolean): Promise<boolean> {
    const copier = this.#copier ?? this.#begin();
    if (copier === undefined || (this.#isStopped && !isLast)) return false;
    // A backlog is copied in many rounds, between which a large source is not listed each time.
    if (!this.#hasBacklog || isLast || this.#schedule.isDue) await this.#poll(copier);
    const wasPaused = this.#pause !== undefined;
    await this.#updatePause();
    if (this.#pause !== undefined) {
      // Removed files must not occupy a disk that is nearly full.
      copier.close();
      if (!wasPaused) await this.#commit(copier);
      return false;
    }
    const deadlineMs = performance.now() + ROUND_MS;
    const readAtMs = await copier.copy(() => performance.now() < deadlineMs && !this.#isFull(copier));
    this.#watermarkMs = readAtMs ?? this.#watermarkMs;
    const isFull = this.#isFull(copier);
    const sinceCommitMs = performance.now() - this.#committedAtMs;
    const isDue = sinceCommitMs >= (this.#hasNews(copier) ? this.options.delayMs : this.#heartbeatMs);
    if (isFull || isDue || isLast) await this.#commit(copier);
    return isFull || performance.now() >= deadlineMs;
  }

  get #heartbeatMs(): number {
    return Math.max(this.options.delayMs, Math.min(HEARTBEAT_MS, this.#retention.ageMs / 2));
  }

  #hasNews(copier: SourceCopier): boolean {
    // One more commit after the last lines moves the watermark past them.
    const hadFrames = (this.options.archive.set.segments.at(-1)?.frames.length ?? 0) > 0;
    return hadFrames || copier.gaps.length > 0 || [...copier.copies].some(({ isChanged }) => isChanged);
  }

  #isFull(copier: SourceCopier): boolean {
    let bytes = 0;
    for (const { pendingBytes } of copier.copies) bytes += pendingBytes;
    return bytes >= Math.min(MAX_PENDING_BYTES, mergedBytesOf(this.#limits));
  }

  #poll(copier: SourceCopier): Promise<void> {
    const newest = this.options.archive.set.segments.at(-1);
    return this.#schedule.run(
      () => copier.poll(),
      newest?.watermarkMs || newest?.endMs,
      (gap) => copier.gaps.push(gap),
    );
  }

  async #commit(copier: SourceCopier): Promise<void> {
    const { source, node, zone, archive, local, ageMs } = this.options;
    const nowMs = Date.now();
    // A number is not reused even if its segment has been deleted, so that the gap shows.
    const isProvisional = !this.#isConnected && (archive.provisional.length > 0 || !archive.set.segments.at(-1)?.local);
    const number = Math.max(
      archive.set.lastCommit + 1,
      this.#lastCommit + 1,
      isProvisional ? FIRST_PROVISIONAL_COMMIT : 0,
    );
    this.#retention = retentionAt(this.#retention, ageMs, this.steadyMs);
    await copier.commit(async ({ frames, index, streams, gaps, files }) => {
      const newBytes = frames.reduce((sum, { storedBytes }) => sum + storedBytes, 0);
      const retained = isProvisional
        ? undefined
        : (archive.set.lostStart ?? retainedSegment(archive.set.segments, this.#limits, newBytes, this.#time));
      const header = {
        source,
        node,
        zone,
        first: number,
        last: number,
        revision: 0,
        isMerged: false,
        startMs: nowMs,
        endMs: nowMs,
        steady: this.#time.read(),
        ...(isProvisional && { isProvisional }),
        watermarkMs: this.#watermarkMs,
        streams,
        gaps,
        state: { sinceMs: this.#sinceMs, retention: this.#retention, files, retained },
      };
      archive.addOwn(await writeSegment(local, header, frames, () => index));
    });
    this.#lastCommit = number;
    this.#committedAtMs = performance.now();
  }

  async #hasRoom(side: "local" | "remote"): Promise<boolean> {
    const { archive, minFreeShare } = this.options;
    return ((await archive.stores[side]?.freeShare()) ?? 1) >= minFreeShare;
  }

  async #updatePause(): Promise<void> {
    const { archive, source, log, local } = this.options;
    const before = this.#pause;
    const isSpoolFull = archive.spoolBytes >= Math.min(DISK_BYTES, this.options.maxBytes / 2);
    this.#pause = (await this.#hasRoom("local")) ? (isSpoolFull ? "spool-full" : undefined) : "disk-full";
    if (this.#pause === before) return;
    if (this.#pause === "disk-full")
      log.warn(
        { source, path: local.location },
        "Keeping is paused, because the disk has less free space than --keep-min-free",
      );
    else if (this.#pause === "spool-full") log.warn({ source }, "Keeping is paused until segments have been uploaded");
    else if (before !== "starting") log.info({ source }, "Keeping has resumed");
  }

  async #wait(): Promise<void> {
    const { delayMs, archive } = this.options;
    if (this.#isStopped) return;
    await this.#schedule.wait(archive.spoolBytes > 0, (intervalMs) => {
      if (this.#problems.has("copy")) return RETRY_MS;
      const hasNews = this.#copier !== undefined && this.#hasNews(this.#copier) && this.#pause === undefined;
      const commitMs = this.#committedAtMs + (hasNews ? delayMs : this.#heartbeatMs) - performance.now();
      return commitMs > 0 ? Math.min(intervalMs, commitMs) : intervalMs;
    });
  }

  async #attempt(task: string, work: () => Promise<unknown>): Promise<void> {
    try {
      await work();
      this.#report(task, undefined);
    } catch (error) {
      if (task === "copy") this.#copier?.close();
      this.#report(task, messageOf(error));
    }
  }

  /** Logs a problem once, and its end. */
  #report(task: string, reason: string | undefined): void {
    const { log, source } = this.options;
    const isKnown = this.#problems.has(task);
    if (reason === undefined) this.#problems.delete(task);
    else this.#problems.set(task, reason);
    if (reason !== undefined && !isKnown) log.error({ source, task, reason }, "Keeping has failed; retrying");
    if (reason === undefined && isKnown) log.info({ source, task }, "Keeping has recovered");
    if (isKnown !== (reason !== undefined) || task === "upload") this.options.onStatus();
  }
}
