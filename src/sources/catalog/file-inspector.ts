/** The client of the inspector thread (`inspector.ts`). Starts the thread on demand, and again if it exits. */

import { Worker } from "node:worker_threads";
import { builtFile } from "../../base/package-root.js";
import { MAX_YOUNG_MB } from "../../runtime/prestarted-threads.js";
import type { WatchedSource } from "../gaps/gap-watcher.js";
import type { InspectorOperations } from "./inspector.js";

export class FileInspector {
  #worker: Worker | undefined;
  #nextNumber = 1;
  readonly #pending = new Map<number, (result: undefined) => void>();
  readonly #dataDir: string;
  #watched: readonly WatchedSource[] = [];

  constructor(dataDir: string) {
    this.#dataDir = dataDir;
  }

  /** Runs an operation on the thread. Passes undefined if the operation failed or the thread exited. */
  call<Operation extends keyof InspectorOperations>(
    operation: Operation,
    request: Parameters<InspectorOperations[Operation]>[0],
    done: (result: Awaited<ReturnType<InspectorOperations[Operation]>> | undefined) => void,
  ): void {
    const number = this.#nextNumber++;
    this.#pending.set(number, done);
    this.#worker ??= this.#start();
    this.#worker.postMessage({ number, operation, request });
  }

  /** Replaces the sources that the thread watches for gaps. A thread that is started later watches them too. */
  watchGaps(sources: readonly WatchedSource[]): void {
    this.#watched = sources;
    if (this.#worker !== undefined) this.call("watchGaps", sources, () => undefined);
    else if (sources.some(({ isKept }) => !isKept)) this.#worker = this.#start();
  }

  /** Terminates the thread. Pending callbacks are never called. */
  async close(): Promise<void> {
    this.#pending.clear();
    await this.#worker?.terminate();
  }

  #start(): Worker {
    const worker = new Worker(builtFile("bin/inspector.js"), {
      workerData: this.#dataDir,
      // The old generation has no limit of its own, because it grows with the number of files.
      resourceLimits: { maxYoungGenerationSizeMb: MAX_YOUNG_MB },
      // Scanning threads read archives through descriptors that the inspector opened, so those must outlive it.
      trackUnmanagedFds: false,
    });
    worker.unref();
    if (this.#watched.length > 0) worker.postMessage({ number: 0, operation: "watchGaps", request: this.#watched });
    worker.on("message", ({ number, result }) => {
      const done = this.#pending.get(number);
      this.#pending.delete(number);
      done?.(result);
    });
    // An `exit` event follows, which fails the pending requests.
    worker.on("error", () => undefined);
    worker.on("exit", () => {
      this.#worker = undefined;
      const pending = [...this.#pending.values()];
      this.#pending.clear();
      for (const done of pending) done(undefined);
    });
    return worker;
  }
}
