/** Measures how late the event loop of the calling process is. */

import { monitorEventLoopDelay } from "node:perf_hooks";

const RESOLUTION_MS = 20;

export interface EventLoop {
  readonly meanDelayMs: number;
  readonly maxDelayMs: number;
  readonly heapBytes: number;
}

/** Returns a function that reports on the time since its previous call. */
export function watchEventLoop(): () => EventLoop {
  const histogram = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  histogram.enable();
  // The histogram has the intervals between the ticks of a timer, and is empty before the second tick.
  const delayMsOf = (nanoseconds: number): number => Math.max(0, nanoseconds / 1e6 - RESOLUTION_MS) || 0;
  return () => {
    const delays = { meanDelayMs: delayMsOf(histogram.mean), maxDelayMs: delayMsOf(histogram.max) };
    histogram.reset();
    return { ...delays, heapBytes: process.memoryUsage().heapUsed };
  };
}
