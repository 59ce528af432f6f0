/** Decides when a source is polled: often while logs are written, and on a change while they are idle. */

import type { Clock } from "../../ports/clock.js";

/** Polls are `intervalMs` apart, or further up to `maxMs` so that they take at most a `share` of the time. */
type Pace = Readonly<Record<"intervalMs" | "share" | "maxMs", number>>;

export interface PollPolicy {
  readonly active: Pace;
  /** After this long without a change, the source is watched. Polls go on, because network file systems send no events. */
  readonly idleAfterMs: number;
  readonly idle: Pace;
}

/** Returns the function that ends the watch, or undefined if the source cannot be watched. */
type Watch = (onChange: () => void) => (() => void) | undefined;

export class PollSchedule {
  readonly #policy: PollPolicy;
  readonly #watch: Watch;
  readonly #clock: Clock;
  /** When the last poll began, or undefined before the first one. */
  #polledAtMs: number | undefined;
  #pollMs = 0;
  #activeAtMs: number;
  #unwatch: (() => void) | undefined;
  #wake: () => void = () => undefined;

  constructor(policy: PollPolicy, watch: Watch, clock: Clock) {
    this.#policy = policy;
    this.#watch = watch;
    this.#clock = clock;
    this.#activeAtMs = clock.nowMs();
  }

  get isWatching(): boolean {
    return this.#unwatch !== undefined;
  }

  /** How long a poll typically takes. */
  get pollMs(): number {
    return this.#pollMs;
  }

  /** Whether a poll has begun after this monotonic time. */
  hasPolledSince(timeMs: number): boolean {
    return (this.#polledAtMs ?? Number.NEGATIVE_INFINITY) > timeMs;
  }

  /** Whether a source that is being written needs another poll. */
  get isDue(): boolean {
    return !this.hasPolledSince(this.#clock.nowMs() - this.#intervalOf(this.#policy.active));
  }

  /** Runs `poll`, which returns whether anything has changed. */
  async run(poll: () => Promise<boolean>): Promise<void> {
    const startMs = this.#clock.nowMs();
    this.#polledAtMs = startMs;
    const hasChanged = await poll();
    // One slow poll, as on a busy machine or with many new files, must not delay the next ones.
    this.#pollMs = Math.min(this.#clock.nowMs() - startMs, 2 * this.#pollMs + 1);
    if (hasChanged) this.#activate();
  }

  /**
   * Resolves when the next poll is due. `waitMsOf` may change the interval until then, and `isBusy` keeps it short although the
   * logs are idle.
   */
  async wait(isBusy: boolean, waitMsOf: (intervalMs: number) => number): Promise<void> {
    const isIdle = this.#clock.nowMs() - this.#activeAtMs > this.#policy.idleAfterMs;
    if (isIdle && this.#unwatch === undefined) {
      this.#unwatch = this.#watch(() => this.#activate());
      // One more poll finds what was written before the watch began.
      if (this.#unwatch !== undefined) return;
      this.#activeAtMs = this.#clock.nowMs();
    }
    await new Promise<void>((resolve) => {
      const cancel = this.#clock.setTimer(
        waitMsOf(this.#intervalOf(this.isWatching && !isBusy ? this.#policy.idle : this.#policy.active)),
        resolve,
      );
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

  #intervalOf({ intervalMs, share, maxMs }: Pace): number {
    return Math.min(Math.max(intervalMs, this.#pollMs / share), maxMs);
  }
}
