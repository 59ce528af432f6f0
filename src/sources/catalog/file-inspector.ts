/** The client of the inspector thread (`inspector.ts`). Starts the thread on demand, and again if it exits. */

import type { Log } from "../../ports/log.js";
import { MAX_YOUNG_MB } from "../../runtime/prestarted-threads.js";
import { ServiceThread } from "../../runtime/service-thread.js";
import type { WatchedSource } from "../gaps/gap-watcher.js";
import type { InspectorOperations } from "./inspector.js";

/** Gaps are not recorded while the thread is down. */
const RESTART_MS = 5_000;

export class FileInspector {
  readonly #thread: ServiceThread<InspectorOperations>;
  #watched: readonly WatchedSource[] = [];
  #closings = 0;

  constructor(dataDir: string, log?: Log) {
    this.#thread = new ServiceThread({
      name: "inspector",
      log,
      restartMs: RESTART_MS,
      workerOptions: () => ({
        workerData: dataDir,
        // The old generation has no limit of its own, because it grows with the number of files.
        resourceLimits: { maxYoungGenerationSizeMb: MAX_YOUNG_MB },
        // Scanning threads read archives through descriptors that the inspector opened, so those must outlive it.
        trackUnmanagedFds: false,
      }),
      onStart: () => void this.#thread.call("watchGaps", this.#watched),
    });
  }

  /** Runs an operation on the thread. Passes undefined if the operation failed or the thread exited. */
  call<Operation extends keyof InspectorOperations>(
    operation: Operation,
    request: Parameters<InspectorOperations[Operation]>[0],
    done: (result: Awaited<ReturnType<InspectorOperations[Operation]>> | undefined) => void,
  ): void {
    const closings = this.#closings;
    void this.#thread.call(operation, request).then((result) => {
      if (closings === this.#closings) done(result instanceof Error ? undefined : result);
    });
  }

  /** Replaces the sources that the thread watches for gaps. A thread that is started later watches them too. */
  watchGaps(sources: readonly WatchedSource[]): void {
    this.#watched = sources;
    if (this.#thread.isRunning) this.call("watchGaps", sources, () => undefined);
    else if (sources.some(({ isKept }) => !isKept)) this.#thread.start();
  }

  /** Terminates the thread. Pending callbacks are never called. */
  async close(): Promise<void> {
    this.#closings += 1;
    await this.#thread.stop();
  }
}
