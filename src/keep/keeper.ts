/**
 * Keeps one source: copies its logs into segments as they are written. Text and positions are committed in one file, so after
 * a crash the keeper goes on exactly where the segments end. See docs/keeping.md.
 */

import { messageOf } from "../base/message-of.js";
import { serialQueue } from "../base/serial-queue.js";
import type { Gap } from "../job/gaps.js";
import { type PollPolicy, PollSchedule } from "../sources/follow/poll-schedule.js";
import { Commits } from "./commits.js";
import { DiskReserve } from "./disk-reserve.js";
import { Downtime } from "./downtime.js";
import type { KeeperOptions } from "./keeper-options.js";
import type { KeeperStatus } from "./keeper-status.js";
import { Pause } from "./pause.js";
import { Problems } from "./problems.js";
import { joinSpans } from "./sameness/forgotten-text.js";
import { DamageCheck } from "./segments/damage-check.js";
import { renumberProvisional } from "./segments/provisional-segments.js";
import type { SegmentArchive } from "./segments/segment-archive.js";
import type { Eviction, ForgottenSpan } from "./segments/segment-format.js";
import type { Copier } from "./streams/copier.js";
import type { KeeperClock } from "./streams/keeper-ports.js";
import { StreamPods } from "./streams/stream-pods.js";
import { StreamTable } from "./streams/stream-table.js";
import { temporaryCopyText } from "./temporary-copies.js";
import { Upkeep } from "./upkeep.js";

const POLLS: PollPolicy = {
  active: { intervalMs: 200, share: 0.05, maxMs: 1_000 },
  idleAfterMs: 12_000,
  idle: { intervalMs: 2_000, share: 0.003, maxMs: 10_000 },
};
/** A thorough poll precedes that of a commit by up to this long, to show which last records are final. */
const LEAD_MS = 400;
/** The longest time between thorough polls. */
const THOROUGH_MS = 10_000;
/** How often quick rounds check the disk and start the upkeep. */
const UPKEEP_MS = 4_000;
/** Queries wait for a round to end. */
const ROUND_MS = 200;
/** How long a query waits for the keeper. */
const INSPECT_MS = 20_000;
const RETRY_MS = 2_000;
/** How long copying waits for the first response of the destination. */
const CONNECT_MS = 2_000;

/** Returns undefined to have the keeper work on and call it again, unless this `isLast`. */
export type Inspection<Input, Result> = (
  copier: Input,
  turn: { commit(): Promise<void>; commitLocally(): Promise<void>; readonly isLast: boolean },
) => Promise<Result | undefined>;

export class Keeper<Input extends Copier = Copier> {
  readonly options: KeeperOptions<Input>;
  readonly #clock: KeeperClock;
  readonly damage: DamageCheck;
  readonly disk: DiskReserve;
  readonly pods = new StreamPods();
  readonly #table: StreamTable;
  readonly #upkeep: Upkeep;
  readonly #downtime: Downtime;
  readonly #schedule: PollSchedule;
  /** Undefined until the newest segment is known. */
  #copier: Input | undefined;
  readonly #commits: Commits;
  #isLoaded = false;
  /** Whether all segments are known, and have their final numbers. */
  #isConnected = false;
  #hasBacklog = false;
  /** Whether the last poll was quick. See `Copier.poll`. */
  #wasQuick = false;
  #thoroughAtMs = Number.NEGATIVE_INFINITY;
  #upkeepAtMs = Number.NEGATIVE_INFINITY;
  /** The number of unreadable segments. It falls when one is restored. */
  #unreadable = 0;
  readonly #pause: Pause;
  #lossesAtMs = Number.NEGATIVE_INFINITY;
  readonly #startedAtMs: number;
  readonly #problems: Problems;
  readonly #exclusively = serialQueue();
  #isStopped = false;
  /** Resolves after the first attempt to load the segments. */
  readonly #loaded: Promise<void>;

  constructor(options: KeeperOptions<Input>) {
    this.#clock = options.clock;
    this.#table = new StreamTable(options.archive.set, options.parser, options.newStreamId);
    this.#problems = new Problems(options);
    this.options = options;
    this.damage = new DamageCheck(options.archive);
    this.disk = new DiskReserve(options);
    this.#pause = new Pause(options, this.disk);
    this.#startedAtMs = options.clock.nowMs();
    this.#commits = new Commits(options, this.#table, this.pods, this.disk);
    this.#schedule = new PollSchedule(POLLS, (onChange) => options.files.watch(onChange), options.clock);
    this.#downtime = new Downtime(options.files, options.clock);
    this.#upkeep = new Upkeep({
      archive: options.archive,
      clock: options.clock,
      evictions: this.#commits.evictions,
      time: () => this.#commits.time,
      limits: () => this.#commits.limits,
      commit: () => this.#commitState(),
      defersUpload: () => this.#commits.defersUpload,
      isExtra: (segment) => this.#commits.extras.has(segment),
      disk: this.disk,
      onOutcome: (task, problem) => this.#problems.report(task, problem),
    });
    this.#loaded = this.#load();
  }

  /** The time by which segments age, in Unix milliseconds. */
  get steadyMs(): number {
    return this.#commits.time.nowMs();
  }

  /** Why the segments at the destination are not known, if they are not. */
  get unlistedReason(): string | undefined {
    return this.#isConnected
      ? undefined
      : (this.#problems.get("list") ?? "the destination of --keep-in is not responding");
  }

  get hasPositions(): boolean {
    return this.#isConnected || this.options.archive.set.segments.at(-1)?.local !== undefined;
  }

  get gaps(): readonly Gap[] {
    const uncommitted = [...this.#table.gaps, ...(this.#copier?.likelyGaps ?? [])];
    return [...this.options.archive.set.gaps, ...uncommitted.map(this.#pause.attribute)];
  }

  get evictions(): readonly Eviction[] {
    return this.#commits.evictions.all;
  }

  /** How long a line may have waited for this process to read and commit it. Unlike the watermark, it does not grow while logs are idle. */
  get lagMs(): number {
    const readMs = this.#clock.wallMs() - this.#commits.watermarkMs;
    const commitMs = this.#problems.has("copy") ? this.options.delayMs - this.#commits.dueInMs(false) : 0;
    return Math.min(Math.max(0, readMs, commitMs), this.#clock.nowMs() - this.#startedAtMs);
  }

  get status(): KeeperStatus {
    const { source, archive } = this.options;
    const { limits, rules } = this.#commits;
    const { oldestMs, storedBytes } = archive.set;
    return {
      source,
      rules: rules.statusesOf(limits),
      delayMs: this.options.delayMs,
      oldestMs: Number.isFinite(oldestMs) ? oldestMs : undefined,
      storedBytes,
      spoolBytes: archive.spoolBytes,
      watermarkMs: archive.newestStored?.watermarkMs,
      pause: this.#pause.reason,
      problems: this.#problems.failures,
      evictedMs: this.#commits.evictions.latestMs,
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
        if (this.#wasQuick || !this.#schedule.hasPolledSince(askedAtMs)) await this.#poll(copier);
        if (this.#pause.reason === "starting" || this.#commits.isFull) await this.#pause.update();
        if (this.#commits.isFull) await this.#commit(copier);
        await this.#copy(copier, true);
        return await this.#inspectNow(inspect, copier, askedAtMs > deadlineMs);
      });
      if (result !== undefined) return result;
    }
  }

  /** Like {@link inspect}, but only once, and without polling or copying. Returns undefined while the keeper has not begun. */
  async peek<Result>(inspect: Inspection<Input, Result>): Promise<Result | undefined> {
    await this.#loaded;
    return await this.#exclusively(async () => {
      const copier = this.#copier;
      if (copier === undefined || this.#isStopped || this.#pause.reason !== undefined) return undefined;
      return await this.#inspectNow(inspect, copier, false);
    });
  }

  #inspectNow<Result>(inspect: Inspection<Input, Result>, copier: Input, isLast: boolean): Promise<Result | undefined> {
    const commitLocally = (): Promise<void> => this.#commits.write(copier, this.#isConnected, true);
    return inspect(copier, { commit: () => this.#commit(copier), commitLocally, isLast });
  }

  /** Commits the text that has been written so far, unless copying it takes long, and returns the rest. Throws like {@link inspect}. */
  async commitNow(): Promise<Copier["uncopied"]> {
    return await this.inspect(async (copier, { commit, isLast }) => {
      if ((await this.#copy(copier, false)) && !isLast) return undefined;
      if (this.#pause.reason === undefined) await commit();
      return copier.uncopied;
    });
  }

  /** Records the text that is about to be forgotten, by the ID of its stream. Throws like {@link inspect}. */
  async markForgotten(spans: ReadonlyMap<string, ForgottenSpan>): Promise<void> {
    await this.inspect(async (_copier, { commit }) => {
      for (const [id, span] of spans) {
        const copy = this.#table.find(id);
        copy?.update({ forgotten: joinSpans(span, copy.stream.forgotten) });
      }
      await commit();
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
    this.#commits.isStopping = true;
    this.#schedule.stop();
    await this.#attempt("copy", () => this.#exclusively(() => this.#round(true)));
    await this.#exclusively(async () => this.#copier?.close());
    await this.#attempt("upload", () => this.#upkeep.stop());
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
          this.#commits.resetNumber();
          this.#isConnected = true;
          this.#copier?.reconcile();
          if (this.#copier !== undefined) this.#commits.evictions.adoptStored();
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
    if (!this.#isUpkeepDue) return;
    this.#upkeepAtMs = this.#clock.nowMs();
    if (this.#isConnected) await this.#attempt("delete", () => this.#upkeep.run());
    this.options.onStatus();
  }

  get #isUpkeepDue(): boolean {
    return !this.#wasQuick || this.#clock.nowMs() - this.#upkeepAtMs >= UPKEEP_MS;
  }

  /** Whether a commit is scheduled, and is not imminent. */
  get #mayPollQuickly(): boolean {
    const commits = this.#commits;
    if (this.options.files.changes === undefined || this.#pause.reason !== undefined || this.#schedule.isWatching)
      return false;
    if (!commits.hasNews || commits.isDue || this.#hasBacklog) return false;
    return this.#clock.nowMs() - this.#thoroughAtMs < (commits.dueInMs(false) > LEAD_MS ? THOROUGH_MS : LEAD_MS);
  }

  /** Resumes from the newest segment. Returns undefined if that is not known. */
  #begin(): Input | undefined {
    const { archive, log, source } = this.options;
    if (!this.#isLoaded || this.#isStopped) return undefined;
    // A listing that failed halfway has only old segments.
    const state = this.hasPositions ? archive.set.state : undefined;
    if (!this.hasPositions && this.options.awaitsPositions) return undefined;
    const quotaOf = (path?: string) => this.#commits.rules.quotaOf(this.#commits.limits, path);
    this.#copier = this.options.openCopier({
      table: this.#table,
      clock: this.#clock,
      state: this.#commits.resume(state),
      horizonMs: (path) => this.steadyMs - quotaOf(path).ageMs,
      importsOldText: (path) => {
        const { glob, storedBytes, maxBytes } = quotaOf(path);
        return storedBytes < Math.min(maxBytes, this.disk.capacityOf(glob)) / 2;
      },
      isOff: (path) => this.#commits.rules.ruleOf(path)?.ageMs === 0,
      globOf: (path) => this.#commits.rules.ruleOf(path)?.glob,
      onProblem: (reason) => log.warn({ source, reason }, "A file is not kept"),
      onTemporaryCopy: (copy) => log.warn({ source }, temporaryCopyText(copy)),
    });
    return this.#copier;
  }

  /** Returns whether there is more to copy at once. */
  async #round(isLast: boolean): Promise<boolean> {
    const copier = this.#copier ?? this.#begin();
    if (copier === undefined || (this.#isStopped && !isLast)) return false;
    // A backlog is copied in many rounds, between which a large source is not listed each time.
    if (!this.#hasBacklog || isLast || this.#wasQuick || this.#schedule.isDue)
      await this.#poll(copier, !isLast && this.#mayPollQuickly);
    const wasPaused = this.#pause.reason !== undefined;
    if (this.#isUpkeepDue) await this.#pause.update();
    if (this.#unreadable > this.options.archive.set.unreadable.size) copier.reconcile();
    this.#unreadable = this.options.archive.set.unreadable.size;
    const hasMore = await this.#copy(copier, false);
    if (this.#pause.reason !== undefined) {
      await (wasPaused ? this.#commitLosses(copier, isLast) : this.#commit(copier));
      return false;
    }
    if (this.#wasQuick) return hasMore || this.#commits.isDue;
    if (isLast || this.#commits.isDue) await this.#commit(copier);
    return hasMore;
  }

  /** Returns whether it has stopped early. */
  async #copy(copier: Input, isUrgent: boolean): Promise<boolean> {
    const deadlineMs = this.#clock.nowMs() + ROUND_MS;
    const hasRoom = (): boolean => this.#clock.nowMs() < deadlineMs && !this.#commits.isFull;
    const copy = () => copier.copy({ hasRoom, isUrgent, isPaused: this.#pause.reason !== undefined });
    // An import can take minutes, so it shares the thread.
    const copied = this.#hasBacklog ? copy() : (this.#clock.urgently?.(copy) ?? copy());
    this.#commits.watermarkMs = (await copied) ?? this.#commits.watermarkMs;
    this.pods.applyTo(this.#table);
    this.options.containers?.applyTo(this.#table, this.#clock.nowMs(), isUrgent);
    return !hasRoom();
  }

  async #poll(copier: Input, isQuick = false): Promise<void> {
    this.#wasQuick = isQuick;
    if (!isQuick) this.#thoroughAtMs = this.#clock.nowMs();
    const gap = this.#downtime.beginPoll(this.#schedule.isWatching, this.options.archive.set);
    if (gap !== undefined) this.#table.gaps.push(gap);
    const poll = (): Promise<boolean> => copier.poll(isQuick);
    await this.#schedule.run(() => this.#clock.urgently?.(poll) ?? poll());
    this.#downtime.endPoll();
  }

  /** Makes an extra commit, if it can. The next regular one reports a failure. */
  async #commitState(): Promise<void> {
    await this.#exclusively(async () => this.#copier && this.#commit(this.#copier, true)).catch(() => undefined);
  }

  #commit(copier: Input, isExtra = false): Promise<void> {
    this.#upkeepAtMs = Number.NEGATIVE_INFINITY;
    const { gaps } = this.#table;
    for (const [index, gap] of gaps.entries()) gaps[index] = this.#pause.attribute(gap);
    this.#commits.isPaused = this.#pause.reason !== undefined;
    return this.#commits.write(copier, this.#isConnected, isExtra);
  }

  /** A restart must not forget what a pause has lost. A disk without room for that is already reported as the pause. */
  async #commitLosses(copier: Input, isLast: boolean): Promise<void> {
    const hasNews = this.#table.gaps.length > 0 || (isLast && !this.options.archive.set.state?.isPaused);
    if (!hasNews || (!isLast && this.#clock.nowMs() - this.#lossesAtMs < this.options.delayMs)) return;
    this.#lossesAtMs = this.#clock.nowMs();
    await this.#commit(copier).catch(() => undefined);
  }

  async #wait(): Promise<void> {
    const { archive } = this.options;
    if (this.#isStopped) return;
    await this.#schedule.wait(archive.spoolBytes > 0, (intervalMs) => {
      if (this.#problems.has("copy")) return RETRY_MS;
      const commitMs = this.#commits.dueInMs(this.#pause.reason !== undefined);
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
