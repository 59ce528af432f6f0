/** The client of the inspector thread (`inspector.ts`). Starts the thread on demand, and ends it when it is idle. */

import type { CacheSizes } from "../../base/cache.js";
import type { Log } from "../../ports/log.js";
import { IdleTimeout } from "../../runtime/idle-timeout.js";
import { MAX_YOUNG_MB } from "../../runtime/prestarted-threads.js";
import { ServiceThread } from "../../runtime/service-thread.js";
import type { InspectorOperations, InspectorStart } from "./inspector.js";

export class FileInspector {
  readonly #thread: ServiceThread<InspectorOperations>;
  #isClosed = false;
  #pendingCalls = 0;
  readonly #idle = new IdleTimeout();
  #idleTimer: NodeJS.Timeout | undefined;

  constructor(dataDir: string, log?: Log) {
    this.#thread = new ServiceThread({
      name: "inspector",
      log,
      workerOptions: () => ({
        workerData: { dataDir } satisfies InspectorStart,
        // The old generation has no limit of its own, because it grows with the number of files.
        resourceLimits: { maxYoungGenerationSizeMb: MAX_YOUNG_MB },
        // Scanning threads read archives through descriptors that the inspector opened, so those must outlive it.
        trackUnmanagedFds: false,
      }),
    });
  }

  /** Resolves with an Error if the operation throws or the thread exits, and never once the inspector is closed. */
  readonly call: ServiceThread<InspectorOperations>["call"] = async (operation, request) => {
    this.#pendingCalls += 1;
    clearTimeout(this.#idleTimer);
    this.#idleTimer = undefined;
    const result = this.#isClosed ? undefined : await this.#thread.call(operation, request);
    if (this.#isClosed) return await new Promise<never>(() => undefined);
    this.#pendingCalls -= 1;
    if (this.#pendingCalls === 0)
      this.#idleTimer = setTimeout(() => void this.#endIdle(), this.#idle.afterUse()).unref();
    return result as never;
  };

  /** Does not count as a use. */
  async cacheSizes(): Promise<CacheSizes> {
    const sizes = this.#thread.isRunning ? await this.#thread.call("cacheSizes", undefined) : {};
    return sizes instanceof Error ? {} : sizes;
  }

  async #endIdle(): Promise<void> {
    const timer = this.#idleTimer;
    const mayEnd = this.#thread.isRunning && (await this.#thread.call("mayEnd", undefined));
    if (mayEnd === true && timer === this.#idleTimer) await this.#thread.stop();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#thread.stop();
  }
}
