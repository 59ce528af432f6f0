/**
 * Holds the scan and decoder threads that the launcher starts speculatively. A thread takes 25 ms to start, which
 * overlaps with loading the client. The launcher imports this module, so keep its imports minimal.
 */

import type { Worker, WorkerOptions } from "node:worker_threads";

/** Minimum input per thread that justifies starting it. */
export const MIN_BYTES_PER_THREAD = 48 * 1024 * 1024;

/**
 * Groups and strings are in WebAssembly memory, so a thread needs little JavaScript heap. A thread that exceeds this
 * limit is terminated before it can take the process down.
 */
const MAX_HEAP_MB = 1024;

/**
 * Limit on the young generation. Without it, a node's thread grows to 48 MB within minutes without holding more
 * live data.
 */
export const MAX_YOUNG_MB = 12;

/** Options for a node's scan, feed and keeper threads. */
export const THREAD_OPTIONS: WorkerOptions = {
  resourceLimits: { maxOldGenerationSizeMb: MAX_HEAP_MB, maxYoungGenerationSizeMb: MAX_YOUNG_MB },
};

/**
 * Options for a helper of one local scan. Its spill files outlive the thread and are closed by the pool. It writes nothing
 * to its standard streams, and forwarding them would make the main thread load `node:net`.
 */
export const HELPER_OPTIONS: WorkerOptions = {
  resourceLimits: { maxOldGenerationSizeMb: MAX_HEAP_MB },
  trackUnmanagedFds: false,
  stdout: true,
  stderr: true,
};

/** A scan thread is started with {@link HELPER_OPTIONS}, and a decoder thread with the defaults. */
export type PrestartedKind = "scan" | "decode";
export type PrestartedThreads = ReadonlyMap<PrestartedKind, Worker>;

const kept = new Map<PrestartedKind, Worker>();

/** Registers prestarted threads for later use. The caller must have unreferenced them. */
export function registerPrestarted(threads: PrestartedThreads): void {
  for (const [kind, worker] of threads) {
    kept.set(kind, worker);
    const forget = (): void => {
      if (kept.get(kind) === worker) kept.delete(kind);
    };
    worker.on("error", forget);
    worker.on("exit", forget);
  }
}

export const hasPrestarted = (kind: PrestartedKind): boolean => kept.has(kind);

/** Removes and returns the prestarted thread of a kind, if any. The caller attaches the listeners. */
export function takePrestarted(kind: PrestartedKind): Worker | undefined {
  const worker = kept.get(kind);
  kept.delete(kind);
  worker?.removeAllListeners("error").removeAllListeners("exit").ref();
  return worker;
}
