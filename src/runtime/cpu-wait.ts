/** Measures how long the main thread waits for a CPU or for its quota. Source: Documentation/scheduler/sched-stats.rst in the Linux kernel. */

import { type ReadText, readTextOrEmpty } from "./cgroup-limits.js";
import { monotonicMs } from "./clock.js";

const MIN_PERIOD_MS = 10_000;
const MAX_WAITING_SHARE = 1 / 3;

/**
 * Returns a function that says whether the thread was waiting for much of the time between its last two readings. A call takes a new
 * reading if the last is ten seconds old. It is always false on systems other than Linux.
 */
export function cpuShortageTest(read: ReadText = readTextOrEmpty, nowMs: () => number = monotonicMs): () => boolean {
  let last = { atMs: Number.NEGATIVE_INFINITY, waitedMs: 0, isShort: false };
  return () => {
    const atMs = nowMs();
    if (atMs - last.atMs < MIN_PERIOD_MS) return last.isShort;
    // The fields are the nanoseconds on a CPU, the nanoseconds in a run queue, and the number of time slices: "26752887642 468618061942 76606".
    const waitedMs = Number(read("/proc/self/schedstat").split(" ")[1] ?? 0) / 1e6;
    last = { atMs, waitedMs, isShort: (waitedMs - last.waitedMs) / (atMs - last.atMs) > MAX_WAITING_SHARE };
    return last.isShort;
  };
}
