/** Schedules the passes of `indexer-thread.ts`. No thread exists between passes. */

import type { Log } from "../../ports/log.js";
import { ServiceThread } from "../../runtime/service-thread.js";
import type { IndexingPass, IndexingReport } from "./indexer-thread.js";

/** Leaves the CPU to startup, or to the query that found a new file. */
const SOON_MS = 3_000;
const EVERY_MS = 10 * 60_000;
/** The pause after a pass is at least this many times as long as that pass, up to {@link EVERY_MS}. */
const PAUSE_FACTOR = 10;

export class BackgroundIndexer {
  readonly #log: Log;
  readonly #thread: ServiceThread<Record<never, never>, IndexingReport>;
  #startedMs = 0;
  #timer: NodeJS.Timeout | undefined;
  #isDue = false;
  #isClosed = false;
  #pauseMs = SOON_MS;
  #lastProblem: string | undefined;

  constructor(nextPass: () => IndexingPass, log: Log) {
    this.#thread = new ServiceThread({
      name: "indexer",
      log,
      isOneShot: true,
      workerOptions: () => ({ workerData: nextPass() }),
      onMessage: (report) => this.#finish(report),
      onExit: () => {
        this.#pauseMs = Math.min(EVERY_MS, Math.max(SOON_MS, (performance.now() - this.#startedMs) * PAUSE_FACTOR));
        this.#schedule(this.#isDue ? this.#pauseMs : EVERY_MS);
      },
    });
    this.#log = log;
    this.wake();
  }

  /** Starts a pass soon, because there may be new files. */
  wake(): void {
    if (!this.#isDue && !this.#thread.isRunning) this.#schedule(this.#pauseMs);
    this.#isDue = true;
  }

  /** Ends the current pass, which may rely on the indexes that `remove` deletes, and starts another one soon. */
  async restart(remove: () => Promise<void>): Promise<void> {
    await this.#thread.stop();
    await remove().finally(() => this.#schedule(SOON_MS));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await this.#thread.stop();
  }

  #schedule(delayMs: number): void {
    clearTimeout(this.#timer);
    if (!this.#isClosed) this.#timer = setTimeout(() => this.#run(), delayMs).unref();
  }

  #run(): void {
    [this.#startedMs, this.#isDue] = [performance.now(), false];
    this.#thread.start();
  }

  #finish({ built, hasRecent, problem }: IndexingReport): void {
    if (built > 0) this.#log.info({ files: built }, `Indexed ${built} compressed ${built === 1 ? "file" : "files"}`);
    this.#report(problem);
    this.#isDue ||= hasRecent;
    void this.#thread.stop();
  }

  #report(problem: string | undefined): void {
    if (problem !== undefined && problem !== this.#lastProblem) {
      this.#log.warn({ problem }, `Some compressed files were not indexed, so searches read them in full: ${problem}`);
    }
    this.#lastProblem = problem;
  }
}
