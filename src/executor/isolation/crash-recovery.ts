/**
 * The crash-recovery policy of both scan schedulers. When a thread dies, the chunk that it was scanning becomes a suspect and runs
 * alone in a child process. The thread's other chunks are scanned again. A chunk that no process survives is skipped.
 */

import { Lifetime } from "../../base/lifetime.js";
import type { SkippedRange } from "../../job/skipped.js";
import type { ScanRange, ScanTask } from "../../ports/executor.js";
import type { ChunkLedger } from "../chunk-ledger.js";
import { type Chunk, rangesOf } from "../chunks.js";
import { pieceOf } from "./piece.js";
import type { SoloOutcome, SoloRuns } from "./solo-runs.js";

/** If more threads than this die in one scan, the input is not the cause. */
const MAX_DEATHS = 8;

export interface ThreadDeath {
  /** The thread's number in the ledger. */
  readonly thread: number;
  readonly error: Error;
}

export interface RecoveryActions {
  solos(): SoloRuns | Promise<SoloRuns>;
  /** Scans chunks in a new thread, and recovers if that thread dies too. The list may be empty. */
  rescan(chunks: readonly Chunk[]): Promise<void>;
  /** Receives the partial of a suspect that was scanned successfully. */
  absorb(partial: Uint8Array): void;
}

export class CrashRecovery {
  readonly skipped: SkippedRange[] = [];
  readonly #task: Pick<ScanTask, "work" | "map">;
  readonly #actions: RecoveryActions;
  readonly #lifetime = new Lifetime();
  #deaths = 0;

  constructor({ work, map }: Pick<ScanTask, "work" | "map">, actions: RecoveryActions) {
    this.#task = { work, map };
    this.#actions = actions;
  }

  /** Redoes the work of dead threads. Call it after every thread in `ledger` has finished or died. */
  async recover(chunks: readonly Chunk[], ledger: ChunkLedger, deaths: readonly ThreadDeath[]): Promise<void> {
    this.#deaths += deaths.length;
    if (this.#deaths > MAX_DEATHS) throw deaths[0]?.error;
    const lost = new Set([...ledger.untaken, ...deaths.flatMap(({ thread }) => ledger.takenBy(thread))]);
    const current = new Set(deaths.map(({ thread }) => ledger.currentOf(thread)));
    const again: Chunk[] = [];
    const suspects: ScanRange[] = [];
    for (const [index, chunk] of chunks.entries()) {
      if (!lost.has(index)) continue;
      if (!current.has(index)) again.push(chunk);
      // Only one file of a multi-file chunk is to blame, so each becomes a chunk of its own.
      else if (chunk.following !== undefined) again.push(...rangesOf(chunk));
      else suspects.push(chunk);
    }
    await Promise.all([...suspects.map((suspect) => this.runAlone(suspect)), this.#actions.rescan(again)]);
  }

  /** Scans a suspect in a child process, unless it is quarantined. */
  async runAlone(chunk: ScanRange): Promise<void> {
    const solos = await this.#actions.solos();
    const outcome = await new Promise<SoloOutcome>((resolve) => {
      if (this.#lifetime.isOver) return;
      this.#lifetime.own(solos.run(pieceOf(this.#task.work, chunk), this.#task.map, chunk, resolve));
    });
    if (outcome.kind === "failed") throw outcome.error;
    if (outcome.kind === "partial") this.#actions.absorb(outcome.partial);
    else this.skipped.push({ file: chunk.fileIndex, start: chunk.start, end: chunk.end });
  }

  /** Stops the child processes. Pending promises never settle. */
  cancel(): void {
    this.#lifetime.end();
  }
}
