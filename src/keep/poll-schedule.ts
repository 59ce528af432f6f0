/** Decides when a keeper polls its source: often while logs are written, and on a change while they are idle. */

import type { Gap } from "../job/gaps.js";
import type { Clock } from "../ports/clock.js";
import type { SourceFiles } from "./streams/keeper-ports.js";

/** While logs are written, polls are at least this far apart, and take at most this share of the time. */
const ACTIVE = { intervalMs: 200, share: 0.05, maxMs: 1_000 };
/** After {@link IDLE_AFTER_MS} the directories are watched. Polls go on, because network file systems send no events. */
const IDLE = { intervalMs: 2_000, share: 0.003, maxMs: 10_000 };
const IDLE_AFTER_MS = 12_000;
/** After a longer pause between polls, files may have come and gone unseen. */
const DOWNTIME_MS = { active: 3_500, watched: 20_000 };
/** File times come from a coarser clock than the wall clock. */
const CLOCK_MARGIN_MS = 1_000;

export class PollSchedule {
  readonly #files: Pick<SourceFiles, "lastChangeMs" | "watch">;
  readonly #clock: Clock;
  /** When the last poll began, or undefined before the first one. */
  #polledAtMs: number | undefined;
  #polledWallMs: number | undefined;
  #pollMs = 0;
  #minPollMs = Number.POSITIVE_INFINITY;
  /** Whether the directories were watched when the last poll began. */
  #wasWatched = false;
  /** The change that ended the last watch. The poll that it caused has seen it. */
  #seenChangeMs: number | undefined;
  #activeAtMs: number;
  #unwatch: (() => void) | undefined;
  #wake: () => void = () => undefined;

  constructor(files: Pick<SourceFiles, "lastChangeMs" | "watch">, clock: Clock) {
    this.#files = files;
    this.#clock = clock;
    this.#activeAtMs = clock.nowMs();
  }

  /** Whether a poll has begun after this monotonic time. */
  hasPolledSince(timeMs: number): boolean {
    return (this.#polledAtMs ?? Number.NEGATIVE_INFINITY) > timeMs;
  }

  /** Whether a source that is being written needs another poll. */
  get isDue(): boolean {
    return !this.hasPolledSince(this.#clock.nowMs() - this.#intervalOf(ACTIVE));
  }

  /**
   * Runs `poll`, which returns whether anything has changed. Reports a gap first if files may have come and gone unseen.
   * `keptUntilMs` is when the previous process last polled, if there was one.
   */
  async run(poll: () => Promise<boolean>, keptUntilMs: number | undefined, onGap: (gap: Gap) => void): Promise<void> {
    const [nowMs, startMs] = [this.#clock.wallMs(), this.#clock.nowMs()];
    const seenMs = this.#polledWallMs ?? keptUntilMs;
    const maxPauseMs = (this.#wasWatched ? DOWNTIME_MS.watched : DOWNTIME_MS.active) + this.#minPollMs;
    const wasDown = this.#polledAtMs === undefined || startMs - this.#polledAtMs > maxPauseMs;
    const hasWoken = this.#wasWatched && this.#unwatch === undefined;
    this.#wasWatched = this.#unwatch !== undefined;
    const changeMs = wasDown || hasWoken ? this.#files.lastChangeMs() : 0;
    if (seenMs !== undefined && wasDown && changeMs >= seenMs - CLOCK_MARGIN_MS && changeMs !== this.#seenChangeMs)
      onGap({ kind: "downtime", fromMs: seenMs - CLOCK_MARGIN_MS, toMs: nowMs });
    if (hasWoken && Number.isFinite(changeMs)) this.#seenChangeMs = changeMs;
    [this.#polledAtMs, this.#polledWallMs] = [startMs, nowMs];
    const hasChanged = await poll();
    this.#pollMs = this.#clock.nowMs() - startMs;
    this.#minPollMs = Math.min(this.#minPollMs, this.#pollMs);
    if (hasChanged) this.#activate();
  }

  /**
   * Resolves when the next poll is due. `waitMsOf` may change the interval until then, and `isBusy` keeps it short although the
   * logs are idle.
   */
  async wait(isBusy: boolean, waitMsOf: (intervalMs: number) => number): Promise<void> {
    const isIdle = this.#clock.nowMs() - this.#activeAtMs > IDLE_AFTER_MS;
    if (isIdle && this.#unwatch === undefined) {
      this.#unwatch = this.#files.watch(() => this.#activate());
      // One more poll finds what was written before the watch began.
      if (this.#unwatch !== undefined) return;
      this.#activeAtMs = this.#clock.nowMs();
    }
    await new Promise<void>((resolve) => {
      const cancel = this.#clock.setTimer(waitMsOf(this.#intervalOf(isIdle && !isBusy ? IDLE : ACTIVE)), resolve);
      this.#wake = () => {
        cancel();
        resolve();
      };
    });
  }

  /** Stops watching, and ends a wait. */
  stop(): void {
    this.#unwatch?.();
    this.#wake();
  }

  #activate(): void {
    this.#activeAtMs = this.#clock.nowMs();
    if (this.#unwatch === undefined) return;
    this.stop();
    this.#unwatch = undefined;
  }

  #intervalOf({ intervalMs, share, maxMs }: typeof ACTIVE): number {
    return Math.min(Math.max(intervalMs, this.#pollMs / share), maxMs);
  }
}
