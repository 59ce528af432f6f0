/** Schedules the passes of `indexer-thread.ts`. No thread exists between passes. */

import { Worker } from "node:worker_threads";
import { messageOf } from "../../base/message-of.js";
import { builtFile } from "../../base/package-root.js";
import type { Log } from "../../ports/log.js";
import type { IndexingPass, IndexingReport } from "./indexer-thread.js";

/** Leaves the CPU to startup, or to the query that found a new file. */
const SOON_MS = 3_000;
const EVERY_MS = 10 * 60_000;
/** The pause after a pass is at least this many times as long as that pass, up to {@link EVERY_MS}. */
const PAUSE_FACTOR = 10;

export class BackgroundIndexer {
  readonly #nextPass: () => IndexingPass;
  readonly #log: Log;
  #worker: Worker | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isDue = false;
  #isClosed = false;
  #pauseMs = SOON_MS;
  #lastProblem: string | undefined;

  constructor(nextPass: () => IndexingPass, log: Log) {
    this.#nextPass = nextPass;
    this.#log = log;
    this.wake();
  }

  /** Starts a pass soon, because there may be new files. */
  wake(): void {
    if (!this.#isDue && this.#worker === undefined) this.#schedule(this.#pauseMs);
    this.#isDue = true;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await this.#worker?.terminate();
  }

  #schedule(delayMs: number): void {
    clearTimeout(this.#timer);
    if (!this.#isClosed) this.#timer = setTimeout(() => this.#run(), delayMs).unref();
  }

  #run(): void {
    const startedMs = performance.now();
    const worker = new Worker(builtFile("bin/indexer.js"), { workerData: this.#nextPass() });
    this.#worker = worker;
    this.#isDue = false;
    worker.unref();
    worker.on("message", ({ built, hasRecent, problem }: IndexingReport) => {
      if (built > 0) this.#log.info({ files: built }, `Indexed ${built} compressed ${built === 1 ? "file" : "files"}`);
      this.#report(problem);
      this.#isDue ||= hasRecent;
      void worker.terminate();
    });
    worker.on("error", (error) => this.#report(messageOf(error)));
    worker.on("exit", () => {
      this.#worker = undefined;
      this.#pauseMs = Math.min(EVERY_MS, Math.max(SOON_MS, (performance.now() - startedMs) * PAUSE_FACTOR));
      this.#schedule(this.#isDue ? this.#pauseMs : EVERY_MS);
    });
  }

  #report(problem: string | undefined): void {
    if (problem !== undefined && problem !== this.#lastProblem) {
      this.#log.warn({ problem }, `Some compressed files were not indexed, so searches read them in full: ${problem}`);
    }
    this.#lastProblem = problem;
  }
}
