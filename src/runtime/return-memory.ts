/**
 * Returns a long-lived thread's garbage to the system. V8 collects when a thread allocates, so the buffers of a large job would
 * otherwise stay for as long as the node is quiet. See docs/internals/decisions/0051-documented-node-apis-only.md.
 */

import { performance } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";

const CHECK_MS = 5_000;
/** A collection takes about a tenth of a second, so it must be able to free this much. */
const MIN_GARBAGE_BYTES = 16 * 2 ** 20;
/** A thread is idle if its event loop was busy for less than this share of the last interval. */
const IDLE_UTILIZATION = 0.05;
/** Data that survives a collection may become garbage later. The pause between such attempts doubles. */
const RETRY_MS = { min: 60_000, max: 3_600_000 };

/** Decides when a collection is worthwhile. Sizes are in bytes, and times are monotonic. */
export class CollectionPolicy {
  #lowestBytes: number;
  #lastBytes: number;
  #collectedAtMs = 0;
  #retryMs = RETRY_MS.min;

  constructor(bytes: number) {
    this.#lowestBytes = bytes;
    this.#lastBytes = bytes;
  }

  isDue(bytes: number, nowMs: number): boolean {
    if (bytes > this.#lastBytes + Math.max(MIN_GARBAGE_BYTES, this.#lastBytes / 5)) return true;
    return bytes > this.#lowestBytes + 4 * MIN_GARBAGE_BYTES && nowMs - this.#collectedAtMs >= this.#retryMs;
  }

  /** `bytes` have survived a collection. */
  noteCollection(bytes: number, nowMs: number): void {
    const hasGrown = bytes > this.#lastBytes + MIN_GARBAGE_BYTES;
    this.#retryMs = hasGrown ? RETRY_MS.min : Math.min(RETRY_MS.max, 2 * this.#retryMs);
    this.#lowestBytes = Math.min(this.#lowestBytes, bytes);
    [this.#lastBytes, this.#collectedAtMs] = [bytes, nowMs];
  }
}

function usedBytes(): number {
  const { total_physical_size: heapBytes, external_memory: bufferBytes } = getHeapStatistics();
  return heapBytes + bufferBytes;
}

/** Uses a session within the thread, which opens no port. */
function collectGarbage(done: () => void): void {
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

/** Applies to the calling thread. Does nothing if Node.js was built without the inspector. */
export function returnMemoryWhenIdle(): void {
  if (!process.features.inspector) return;
  const policy = new CollectionPolicy(usedBytes());
  let last = performance.eventLoopUtilization();
  setInterval(() => {
    const { utilization } = performance.eventLoopUtilization(last);
    last = performance.eventLoopUtilization();
    if (utilization < IDLE_UTILIZATION && policy.isDue(usedBytes(), performance.now()))
      collectGarbage(() => policy.noteCollection(usedBytes(), performance.now()));
  }, CHECK_MS).unref();
}
