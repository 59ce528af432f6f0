/** The client of the inspector thread (`inspector.ts`). Starts the thread on demand, and ends it when it is idle. */

import type { Digest } from "../../base/ids.js";
import type { Log } from "../../ports/log.js";
import { IdleTimeout } from "../../runtime/idle-timeout.js";
import { MAX_YOUNG_MB } from "../../runtime/prestarted-threads.js";
import { ServiceThread } from "../../runtime/service-thread.js";
import type { WatchedSource } from "../gaps/gap-watcher.js";
import type { DigestRequest, InspectorOperations, InspectorStart } from "./inspector.js";

/** Gaps are not recorded while the thread is down. */
const RESTART_MS = 5_000;

type Digested = (digests: readonly Digest[] | undefined) => void;

export class FileInspector {
  readonly #thread: ServiceThread<InspectorOperations>;
  #watched: readonly WatchedSource[] = [];
  #closings = 0;
  #pendingCalls = 0;
  readonly #idle = new IdleTimeout();
  #idleTimer: NodeJS.Timeout | undefined;
  #knownFiles: InspectorStart["knownFiles"];
  readonly #undigested: { readonly range: DigestRequest; readonly done: Digested }[] = [];

  constructor(dataDir: string, log?: Log) {
    this.#thread = new ServiceThread({
      name: "inspector",
      log,
      restartMs: RESTART_MS,
      workerOptions: () => ({
        workerData: { dataDir, knownFiles: this.#knownFiles } satisfies InspectorStart,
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
    this.#pendingCalls += 1;
    clearTimeout(this.#idleTimer);
    this.#idleTimer = undefined;
    void this.#thread.call(operation, request).then((result) => {
      this.#pendingCalls -= 1;
      if (this.#pendingCalls === 0)
        this.#idleTimer = setTimeout(() => void this.#endIdle(), this.#idle.afterUse()).unref();
      if (closings === this.#closings) done(result instanceof Error ? undefined : result);
    });
  }

  /** Computes the digests of sampled pages. The files of one span share a message, which costs more than reading a page. */
  digests(range: DigestRequest, done: Digested): void {
    if (this.#undigested.push({ range, done }) > 1) return;
    queueMicrotask(() => {
      const batch = this.#undigested.splice(0);
      if (batch.length === 0) return;
      this.call(
        "digests",
        batch.map((one) => one.range),
        (all) => {
          for (const [index, one] of batch.entries()) one.done(all?.[index]);
        },
      );
    });
  }

  /** Replaces the sources that the thread watches for gaps. A thread that is started later watches them too. */
  watchGaps(sources: readonly WatchedSource[]): void {
    this.#watched = sources;
    if (this.#thread.isRunning) this.call("watchGaps", sources, () => undefined);
    else if (sources.some(({ isKept }) => !isKept)) this.#thread.start();
  }

  /** The thread stays if it watches a source for gaps, or describes objects, whose samples cost requests. */
  async #endIdle(): Promise<void> {
    const timer = this.#idleTimer;
    if (!this.#thread.isRunning || this.#watched.length === 0 || this.#watched.some(({ isKept }) => !isKept)) return;
    const knownFiles = await this.#thread.call("handOver", undefined);
    if (timer !== this.#idleTimer || knownFiles === undefined || knownFiles instanceof Error) return;
    this.#knownFiles = knownFiles;
    await this.#thread.stop();
  }

  /** Terminates the thread. Pending callbacks are never called. */
  async close(): Promise<void> {
    this.#closings += 1;
    this.#undigested.length = 0;
    await this.#thread.stop();
  }
}
