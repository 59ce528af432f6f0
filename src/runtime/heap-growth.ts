/**
 * How much more memory than is in use V8 lets a process keep: garbage, and gaps between objects. Left alone, it grows the limit
 * of its heap by up to four times of what is in use: a node that answers many small questions, each of which lives for
 * seconds, would take as much memory again for nothing. But partials that pass through a node count as well. With little in
 * use, a share of it is soon full of them, and each collection marks all that lives: of a large group-by over eight nodes that
 * was a third of the processor time.
 */

import { constants, type PerformanceEntry, PerformanceObserver } from "node:perf_hooks";
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { monotonicMs } from "./clock.js";

/** Of what is in use after a collection, in percent. */
const GROWTH_PERCENT = 50;

/**
 * Whatever is in use, a process may have so much before all of it is looked at again. So its memory stays the same while what
 * is in use grows a little, as it does with the jobs that a node has seen.
 */
const USUAL_BYTES = 128 * 1024 * 1024;

/**
 * The growth to be allowed to the heap where it and the memory outside that it refers to have so much in use, in percent. V8
 * applies it to the heap alone, and counts against it what is added outside.
 */
export function growthPercent(heapBytes: number, externalBytes: number): number {
  const usedBytes = heapBytes + externalBytes;
  const garbageBytes = Math.max((GROWTH_PERCENT / 100) * usedBytes, USUAL_BYTES - usedBytes);
  return Math.ceil((100 * garbageBytes) / Math.max(1, heapBytes));
}

/**
 * How often a collection closes the gaps that others leave. V8 moves objects off pages that are almost empty alone, so that the
 * same objects lie on more and more pages, for ten minutes. Done each time, it makes the process's memory go up and down by a
 * quarter; a job through which many partials pass has several collections a second, and no time for it.
 */
const GAPS_CLOSED_EVERY_MS = 60_000;

/** For processes that run for long, beside others. V8 looks at the flags with each collection. */
export function limitHeapGrowth(): void {
  let closedAtMs = monotonicMs();
  let isClosing = false;
  const adjust = (): void => {
    const { used_heap_size: heapBytes, external_memory: externalBytes } = getHeapStatistics();
    setFlagsFromString(`--heap-growing-percent=${growthPercent(heapBytes, externalBytes)}`);
    if (isClosing) closedAtMs = monotonicMs();
    isClosing = monotonicMs() - closedAtMs >= GAPS_CLOSED_EVERY_MS;
    setFlagsFromString(isClosing ? "--optimize-for-size" : "--no-optimize-for-size");
  };
  adjust();
  const observer = new PerformanceObserver((collections) => {
    if (collections.getEntries().some(isOfAll)) adjust();
  });
  observer.observe({ entryTypes: ["gc"] });
}

/** Not of young objects alone. */
const isOfAll = (collection: PerformanceEntry): boolean =>
  "detail" in collection && (collection.detail as { kind?: number }).kind === constants.NODE_PERFORMANCE_GC_MAJOR;
