/**
 * Distinguishes a burst from a standing queue. A burst arrives within a few seconds and then drains, however long that takes. A queue
 * that keeps growing after that time stands, because work arrives faster than it ends.
 */

/** The load must exceed that of the burst by this much, because clients that each await an answer cause small variations. */
const MIN_GROWTH = { count: 2, share: 0.25 };
/** A queue no longer stands after this long without a refusal. If many nodes share a surge, each refuses only every few seconds. */
const QUIET_MS = 30_000;

export class QueueTrend {
  /** When the queue formed, and the highest load during its burst. Undefined while nothing waits. */
  #burst: { readonly startMs: number; load: number } | undefined;
  #standsUntilMs = Number.NEGATIVE_INFINITY;

  isStanding(nowMs: number): boolean {
    return nowMs < this.#standsUntilMs;
  }

  /** Records an arrival that must wait. `load` counts the running and the waiting work, and `burstMs` is how long a burst may last. */
  queued(nowMs: number, load: number, burstMs: number): void {
    this.#burst ??= { startMs: nowMs, load };
    const burst = this.#burst;
    if (nowMs - burst.startMs <= burstMs) burst.load = Math.max(burst.load, load);
    else if (load - burst.load >= Math.max(MIN_GROWTH.count, MIN_GROWTH.share * burst.load)) this.overflowed(nowMs);
  }

  /** Records an arrival that was refused, because the queue is full. */
  rejected(nowMs: number, burstMs: number): void {
    if (nowMs - (this.#burst?.startMs ?? nowMs) > burstMs) this.overflowed(nowMs);
  }

  /** Records that the queue has grown or waited beyond what a burst explains. */
  overflowed(nowMs: number): void {
    this.#standsUntilMs = nowMs + QUIET_MS;
  }

  /** Makes the queue stand until at least `untilMs`. */
  standUntil(untilMs: number): void {
    this.#standsUntilMs = Math.max(this.#standsUntilMs, untilMs);
  }

  emptied(): void {
    this.#burst = undefined;
  }
}
