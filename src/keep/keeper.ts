/**
 * Keeps one source: copies its logs into segments as they are written. Text and positions are committed in one file, so after
 * a crash the keeper goes on exactly where the segments end. See docs/keeping.md.
 */

import { shortDuration } from "../base/duration.js";
import { messageOf } from "../base/message-of.js";
import type { Gap } from "../job/gaps.js";
import type { Log } from "../ports/log.js";
import { DISK_BYTES, type KeepSettings } from "./keep-settings.js";
import type { KeeperStatus } from "./keeper-status.js";
import { PollSchedule } from "./poll-schedule.js";
import { Problems } from "./problems.js";
import { type Limits, mergedBytesOf, retainedSegment, retentionAt } from "./retention.js";
import { FIRST_PROVISIONAL_COMMIT, renumberProvisional } from "./segments/provisional-segments.js";
import type { SegmentArchive } from "./segments/segment-archive.js";
import type { Retention } from "./segments/segment-format.js";
import { writeSegment } from "./segments/write-segment.js";
import { SteadyTime } from "./steady-time.js";
import type { SegmentStore } from "./stores/segment-store.js";
import type { Copier, CopierContext } from "./streams/copier.js";
import type { KeeperClock, SourceFiles, TextParser } from "./streams/keeper-ports.js";
import { StreamTable } from "./streams/stream-table.js";
import { Upkeep } from "./upkeep.js";

/** Queries wait for a round to end. */
const ROUND_MS = 200;
const MAX_PENDING_BYTES = 8 * 2 ** 20;
/** An idle keeper commits this often, which advances the watermark. */
const HEARTBEAT_MS = 60_000;
/** How long a query waits for the keeper. */
const INSPECT_MS = 20_000;
const RETRY_MS = 2_000;
/** How long copying waits for the first response of the destination. */
const CONNECT_MS = 2_000;

export interface KeeperOptions<Input extends Copier> extends Limits, Pick<KeepSettings, "delayMs" | "minFreeShare"> {
  readonly source: string;
  readonly node: string;
  readonly zone: string;
  readonly clock: KeeperClock;
  readonly files: Pick<SourceFiles, "lastChangeMs" | "watch">;
  readonly parser: TextParser;
  openCopier(context: CopierContext): Input;
  newStreamId(): string;
  /** Nothing is copied until the saved positions are known, because the input can wait. */
  readonly awaitsPositions?: boolean;
  readonly archive: SegmentArchive;
  /** The archive's local store. */
  readonly local: SegmentStore;
  readonly log: Log;
  onStatus(): void;
}

/** Returns undefined to have the keeper work on and call it again, unless this `isLast`. */
type Inspection<Input, Result> = (
  copier: Input,
  turn: { commit(): Promise<void>; readonly isLast: boolean },
) => Promise<Result | undefined>;

export class Keeper<Input extends Copier = Copier> {
  readonly options: KeeperOptions<Input>;
  readonly #clock: KeeperClock;
  readonly #table: StreamTable;
  readonly #upkeep: Upkeep;
  readonly #schedule: PollSchedule;
  /** Undefined until the newest segment is known. */
  #copier: Input | undefined;
  #retention: Retention;
  #sinceMs: number;
  #watermarkMs = 0;
  #lastCommit = 0;
  #committedAtMs = Number.NEGATIVE_INFINITY;
  #time: SteadyTime;
  #isLoaded = false;
  /** Whether all segments are known, and have their final numbers. */
  #isConnected = false;
  #hasBacklog = false;
  /** The number of unreadable segments. It falls when one is restored. */
  #unreadable = 0;
  #pause: KeeperStatus["pause"] = "starting";
  readonly #problems: Problems;
  #queue: Promise<unknown> = Promise.resolve();
  #isStopped = false;
  /** Resolves after the first attempt to load the segments. */
  readonly #loaded: Promise<void>;

  constructor(options: KeeperOptions<Input>) {
    this.#clock = options.clock;
    this.#time = new SteadyTime(options.clock);
    this.#sinceMs = options.clock.wallMs();
    this.#table = new StreamTable(options.archive.set, options.parser, options.newStreamId);
    this.#problems = new Problems(options);
    this.options = options;
    this.#retention = { ageMs: options.ageMs };
    this.#schedule = new PollSchedule(options.files, options.clock);
    this.#upkeep = new Upkeep({
      archive: options.archive,
      clock: options.clock,
      time: () => this.#time,
      limits: () => this.#limits,
      hasRoom: (side) => this.#hasRoom(side),
      onOutcome: (task, problem) => this.#problems.report(task, problem),
    });
    this.#loaded = this.#load();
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

  get hasPositions(): boolean {
    return this.#isConnected || this.options.archive.set.segments.at(-1)?.local !== undefined;
  }

  get gaps(): readonly Gap[] {
    return [...this.options.archive.set.gaps, ...this.#table.gaps, ...(this.#copier?.likelyGaps ?? [])];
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
      problems: this.#problems.reasons,
      gaps: this.gaps,
    };
  }

  /** Polls, copies, and passes the copier to `inspect` before anything changes again. Throws if the segments are not known, or if a commit fails. */
  async inspect<Result>(inspect: Inspection<Input, Result>): Promise<Result> {
    await this.#loaded;
    for (const deadlineMs = this.#clock.nowMs() + INSPECT_MS; ; await this.#clock.pause()) {
      const askedAtMs = this.#clock.nowMs();
      const result = await this.#exclusively(async () => {
        const copier = this.#copier ?? this.#begin();
        if (copier === undefined || this.#isStopped)
          throw new Error(this.#problems.get("start") ?? "the keeper has stopped");
        if (!this.#schedule.hasPolledSince(askedAtMs)) await this.#poll(copier);
        if (this.#pause === "starting" || this.#isFull) await this.#updatePause();
        if (this.#isFull) await this.#commit(copier);
        await this.#copy(copier, true);
        return await inspect(copier, { commit: () => this.#commit(copier), isLast: askedAtMs > deadlineMs });
      });
      if (result !== undefined) return result;
    }
  }

  /** Commits the text that has been written so far, unless copying it takes long. Throws like {@link inspect}. */
  async commitNow(): Promise<void> {
    await this.inspect(async (copier, { commit, isLast }) => {
      if ((await this.#copy(copier, false)) && !isLast) return undefined;
      if (this.#pause === undefined) await commit();
      return true;
    });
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
      await Promise.race([this.#connect(), this.#sleep(CONNECT_MS)]);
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
          this.#copier?.reconcile();
        });
      });
      if (!this.#isConnected) await this.#sleep(RETRY_MS);
    }
  }

  #sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.#clock.setTimer(delayMs, resolve));
  }

  /** Keeps the source until it is stopped. */
  async run(): Promise<void> {
    await this.#loaded;
    while (!this.#isStopped && !this.#isLoaded) {
      await this.#sleep(RETRY_MS);
      await this.#load();
    }
    while (!this.#isStopped) {
      await this.step();
      await (this.#hasBacklog && !this.#problems.has("copy") ? this.#clock.pause() : this.#wait());
    }
  }

  /** Runs one round, and starts the upkeep that is due. */
  async step(): Promise<void> {
    await this.#attempt("copy", async () => {
      this.#hasBacklog = await this.#exclusively(() => this.#round(false));
    });
    if (this.#isConnected) await this.#attempt("delete", () => this.#upkeep.run());
    this.options.onStatus();
  }

  /** Resumes from the newest segment. Returns undefined if that is not known. */
  #begin(): Input | undefined {
    const { archive, ageMs, log, source } = this.options;
    if (!this.#isLoaded || this.#isStopped) return undefined;
    const { segments } = archive.set;
    // A listing that failed halfway has only old segments.
    const state = this.hasPositions ? archive.set.state : undefined;
    if (!this.hasPositions && this.options.awaitsPositions) return undefined;
    this.#time = new SteadyTime(this.#clock, segments.at(-1));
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
    this.#copier = this.options.openCopier({
      table: this.#table,
      clock: this.#clock,
      state: { files: [], ...state, sinceMs: this.#sinceMs, retention: this.#retention },
      horizonMs: () => this.steadyMs - this.#retention.ageMs,
      importsOldText: () => archive.set.storedBytes < this.options.maxBytes / 2,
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
    if (this.#unreadable > this.options.archive.set.unreadable.size) copier.reconcile();
    this.#unreadable = this.options.archive.set.unreadable.size;
    const hasMore = await this.#copy(copier, false);
    if (this.#pause !== undefined) {
      if (!wasPaused) await this.#commit(copier);
      return false;
    }
    const sinceCommitMs = this.#clock.nowMs() - this.#committedAtMs;
    const isDue = sinceCommitMs >= (this.#hasNews ? this.options.delayMs : this.#heartbeatMs);
    if (this.#isFull || isDue || isLast || this.#table.hasUncommittedEdit) await this.#commit(copier);
    return hasMore;
  }

  /** Returns whether it has stopped early. */
  async #copy(copier: Input, isUrgent: boolean): Promise<boolean> {
    const deadlineMs = this.#clock.nowMs() + ROUND_MS;
    const hasRoom = (): boolean => this.#clock.nowMs() < deadlineMs && !this.#isFull;
    this.#watermarkMs =
      (await copier.copy({ hasRoom, isUrgent, isPaused: this.#pause !== undefined })) ?? this.#watermarkMs;
    return !hasRoom();
  }

  get #heartbeatMs(): number {
    return Math.max(this.options.delayMs, Math.min(HEARTBEAT_MS, this.#retention.ageMs / 2));
  }

  get #hasNews(): boolean {
    // One more commit after the last lines moves the watermark past them.
    const hadFrames = (this.options.archive.set.segments.at(-1)?.frames.length ?? 0) > 0;
    return hadFrames || this.#table.hasChanges;
  }

  get #isFull(): boolean {
    return this.#table.pendingBytes >= Math.min(MAX_PENDING_BYTES, mergedBytesOf(this.#limits));
  }

  #poll(copier: Input): Promise<void> {
    const newest = this.options.archive.set.segments.at(-1);
    return this.#schedule.run(
      () => copier.poll(),
      newest?.watermarkMs || newest?.endMs,
      (gap) => this.#table.gaps.push(gap),
    );
  }

  async #commit(copier: Input): Promise<void> {
    const { source, node, zone, archive, local, ageMs } = this.options;
    const nowMs = this.#clock.wallMs();
    // A number is not reused even if its segment has been deleted, so that the gap shows.
    const isProvisional = !this.#isConnected && (archive.provisional.length > 0 || !archive.set.segments.at(-1)?.local);
    const number = Math.max(
      archive.set.lastCommit + 1,
      this.#lastCommit + 1,
      isProvisional ? FIRST_PROVISIONAL_COMMIT : 0,
    );
    this.#retention = retentionAt(this.#retention, ageMs, this.steadyMs);
    await this.#table.commit(async ({ frames, index, streams, gaps }) => {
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
        afterMicros: archive.set.state?.journal?.timeMicros ?? copier.startMicros,
        steady: this.#time.read(),
        ...(isProvisional && { isProvisional }),
        watermarkMs: this.#watermarkMs,
        streams,
        gaps,
        state: { sinceMs: this.#sinceMs, retention: this.#retention, ...copier.saved, retained },
      };
      archive.addOwn(await writeSegment(local, header, frames, () => index));
    }, copier.streamsInUse);
    this.#lastCommit = number;
    this.#committedAtMs = this.#clock.nowMs();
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
      const hasNews = this.#hasNews && this.#pause === undefined;
      const commitMs = this.#committedAtMs + (hasNews ? delayMs : this.#heartbeatMs) - this.#clock.nowMs();
      return commitMs > 0 ? Math.min(intervalMs, commitMs) : intervalMs;
    });
  }

  async #attempt(task: string, work: () => Promise<unknown>): Promise<void> {
    const problem = await work().then(() => undefined, messageOf);
    // Removed files must not occupy a disk that is full.
    if (problem !== undefined && task === "copy") await this.#exclusively(async () => this.#copier?.close());
    this.#problems.report(task, problem);
  }
}
