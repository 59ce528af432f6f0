/** Decides how long an idle thread stays. It holds about 20 MB, but a new one must compile its code again. */

const SHORT_MS = 40_000;
/** Rules that run every minute or two keep their threads. */
const LONG_MS = 150_000;

export class IdleTimeout {
  #usedAtMs = Number.NEGATIVE_INFINITY;
  #isPeriodic = false;

  /** Call it whenever the thread is used. Returns the timeout in milliseconds. `nowMs` is monotonic. */
  afterUse(nowMs = performance.now()): number {
    const pauseMs = nowMs - this.#usedAtMs;
    if (pauseMs >= SHORT_MS) this.#isPeriodic = pauseMs < LONG_MS;
    this.#usedAtMs = nowMs;
    return this.#isPeriodic ? LONG_MS : SHORT_MS;
  }
}
