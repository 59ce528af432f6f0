/** Decides how often a tail polls its files. A batch costs far more than a line, so fewer and larger batches save CPU time. */

const INTERVAL_MS = { min: 100, steady: 500, max: 1_000, starved: 2_000 };
/** Logs are steady once they have grown for this long without a pause. */
const STEADY_AFTER_MS = 2_000;
/** With many files, polls are spaced so that they take at most this share of the time. */
const MAX_POLL_SHARE = 0.1;
/** Late timers show that the machine is short of CPU. The interval is at least this multiple of their average delay. */
const LAG_FACTOR = 40;
/** The weight of the latest delay in that average. */
const LAG_WEIGHT = 0.1;
/** One long pause, such as a garbage collection, must not slow the tail down for long. */
const MAX_LAG_MS = 50;

/** Times are in milliseconds, on a monotonic clock. */
export interface Poll {
  readonly startMs: number;
  readonly endMs: number;
  readonly hasNewText: boolean;
  /** A log has just rotated. If it rotates quickly, slow polls could miss a whole file. */
  readonly hasRotated: boolean;
}

export class PollPace {
  readonly #isOnNode: boolean;
  #lagMs = 0;
  #last: Poll | undefined;
  /** The first and the latest poll with new text since the last pause. */
  #growth: { readonly fromMs: number; readonly toMs: number } | undefined;

  /** Only a node slows down for steady logs, because each of its batches passes through several processes. */
  constructor(isOnNode: boolean) {
    this.#isOnNode = isOnNode;
  }

  /** The time from the start of the last poll to that of the next. */
  get intervalMs(): number {
    const { startMs = 0, endMs = 0 } = this.#last ?? {};
    const { fromMs = 0, toMs = 0 } = this.#growth ?? {};
    const usualMs = this.#isOnNode && toMs - fromMs >= STEADY_AFTER_MS ? INTERVAL_MS.steady : INTERVAL_MS.min;
    const ownMs = Math.min(INTERVAL_MS.max, Math.max(usualMs, (endMs - startMs) / MAX_POLL_SHARE));
    return Math.max(ownMs, Math.min(this.#isOnNode ? INTERVAL_MS.starved : INTERVAL_MS.max, this.#lagMs * LAG_FACTOR));
  }

  polled(poll: Poll): void {
    const { startMs, hasNewText, hasRotated } = poll;
    this.#last = poll;
    if (hasRotated) this.#growth = undefined;
    else if (hasNewText) this.#growth = { fromMs: this.#growth?.fromMs ?? startMs, toMs: startMs };
    else if (this.#growth !== undefined && startMs - this.#growth.toMs >= INTERVAL_MS.steady) this.#growth = undefined;
  }

  /** Call it after each wait, with the time by which the timer was late. */
  wokeLate(delayMs: number): void {
    this.#lagMs += LAG_WEIGHT * (Math.min(delayMs, MAX_LAG_MS) - this.#lagMs);
  }
}
