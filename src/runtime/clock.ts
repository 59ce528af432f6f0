/** The real clock and random number generator. */

import type { Clock, Random } from "../ports/clock.js";

/** Monotonic time. Avoids `performance`, which takes 0.8 ms to load. */
export const monotonicMs = (): number => process.uptime() * 1000;

export const processClock: Clock = {
  nowMs: monotonicMs,
  wallMs: () => Date.now(),
  setTimer: (delayMs, fire) => {
    const timer = setTimeout(fire, delayMs);
    return () => clearTimeout(timer);
  },
};

export const processRandom: Random = { next: () => Math.random() };
