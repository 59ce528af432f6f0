/**
 * Returns a long-lived thread's garbage to the system. V8 collects when a thread allocates, so the buffers of a large job would
 * otherwise stay for as long as the node is quiet, and it lets the heap of a busy thread grow to several times its live data.
 * See docs/internals/decisions/0051-documented-node-apis-only.md.
 */

import { performance } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";
import { type DerivedState, registerDerived } from "../base/derived-state.js";

const CHECK_MS = 5_000;
/** A collection takes about a tenth of a second, so it must be able to free this much. */
const MIN_GARBAGE_BYTES = 16 * 2 ** 20;
/** A thread is idle if its event loop was busy for less than this share of the last interval. */
const IDLE_UTILIZATION = 0.05;
/** A busy thread spends at most this share of its time on such collections. */
const BUSY_SHARE = 0.004;
/** Data that survives a collection may become garbage later. The pause between such attempts doubles. */
const RETRY_MS = { min: 60_000, max: 3_600_000 };

/** A busy thread that has been short of CPU is left alone for this long. */
const STARVED_MS = 30_000;

/** Decides when a collection is worthwhile. Sizes are in bytes, and times are monotonic. */
export class CollectionPolicy {
  #lowestBytes: number;
  #lastBytes: number;
  #collectedAtMs = 0;
  #retryMs = RETRY_MS.min;
  #costMs = 0;
  #starvedAtMs = Number.NEGATIVE_INFINITY;

  constructor(bytes: number) {
    this.#lowestBytes = bytes;
    this.#lastBytes = bytes;
  }

  /**
   * Records how long the thread was active in an interval, and the CPU time of the whole process. If the thread mostly waited for
   * a CPU, a collection would block it for seconds, and the node would appear frozen to its peers.
   */
  noteInterval(activeMs: number, processCpuMs: number, nowMs: number): void {
    if (processCpuMs < activeMs / 2) this.#starvedAtMs = nowMs;
  }

  isDue(bytes: number, nowMs: number, isBusy = false): boolean {
    if (isBusy && nowMs - this.#starvedAtMs < STARVED_MS) return false;
    if (isBusy && nowMs - this.#collectedAtMs < this.#costMs / BUSY_SHARE) return false;
    if (bytes > this.#lastBytes + Math.max(MIN_GARBAGE_BYTES, this.#lastBytes / 5)) return true;
    return bytes > this.#lowestBytes + 4 * MIN_GARBAGE_BYTES && nowMs - this.#collectedAtMs >= this.#retryMs;
  }

  /** `bytes` have survived a collection that took `costMs`. */
  noteCollection(bytes: number, nowMs: number, costMs = 0): void {
    this.#costMs = costMs;
    const hasGrown = bytes > this.#lastBytes + MIN_GARBAGE_BYTES;
    this.#retryMs = hasGrown ? RETRY_MS.min : Math.min(RETRY_MS.max, 2 * this.#retryMs);
    this.#lowestBytes = Math.min(this.#lowestBytes, bytes);
    [this.#lastBytes, this.#collectedAtMs] = [bytes, nowMs];
  }
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

function usedBytes(): number {
  const { total_physical_size: heapBytes, external_memory: bufferBytes } = getHeapStatistics();
  return heapBytes + bufferBytes;
}

/** Collects the calling thread's garbage, unless Node.js was built without the inspector. The session opens no port. */
export function collectGarbage(done: () => void = () => undefined): void {
  if (!process.features.inspector) return;
  const session = new (process.getBuiltinModule("node:inspector").Session)();
  session.connect();
  // A session cannot be closed from within its own callback.
  session.post("HeapProfiler.collectGarbage", () =>
    setImmediate(() => {
      session.disconnect();
      done();
    }),
  );
}

/** Collects the calling thread's garbage if the resident size of the process exceeds `bytes`, and returns whether it did. */
export async function collectAbove(bytes: number): Promise<boolean> {
  const isDue = process.features.inspector && process.memoryUsage.rss() > bytes;
  if (isDue) await new Promise<void>(collectGarbage);
  return isDue;
}

/** Emptying the caches frees no memory until a collection. */
const COLLECTOR: DerivedState = { resetDerived: () => void setImmediate(() => collectGarbage()) };

/** Applies to the calling thread. */
export function returnGarbage(): void {
  registerDerived(COLLECTOR);
  const policy = new CollectionPolicy(usedBytes());
  let last = { loop: performance.eventLoopUtilization(), cpuMs: cpuMs() };
  setInterval(() => {
    const { utilization, active } = performance.eventLoopUtilization(last.loop);
    const [startMs, startCpuMs, isBusy] = [performance.now(), cpuMs(), utilization >= IDLE_UTILIZATION];
    if (isBusy) policy.noteInterval(active, startCpuMs - last.cpuMs, startMs);
    last = { loop: performance.eventLoopUtilization(), cpuMs: startCpuMs };
    if (!policy.isDue(usedBytes(), startMs, isBusy)) return;
    collectGarbage(() => {
      // On a busy machine, most of the elapsed time is spent waiting for a CPU.
      const costMs = Math.min(performance.now() - startMs, cpuMs() - startCpuMs);
      policy.noteCollection(usedBytes(), performance.now(), costMs);
    });
  }, CHECK_MS).unref();
}
