/**
 * Passes the calling thread's kernels from one query of a snapshot to the next. A new instance would fault in its pages again,
 * invalidate the optimized code that calls the old one, and leave the old memory to a garbage collection.
 */

import type { Kernels } from "../../engine/front/bytes.js";
import type { LocalPool } from "../../executor/local-pool.js";
import { collectAbove } from "../../runtime/return-memory.js";

/** Garbage is collected before a scan if the process has this share of its memory budget, and may hold unused kernels. */
const GARBAGE_SHARE = 0.75;

export class SpareKernels {
  readonly #budgetBytes: number;
  readonly #threads: number;
  #kernels: Kernels | undefined;
  /** Whether a query has left other memory behind since the last collection. */
  #hasGarbage = false;

  constructor(budgetBytes: number, threads: number) {
    this.#budgetBytes = budgetBytes;
    this.#threads = threads;
  }

  /** Call it before a query. V8 does not count shared memory, so it would keep that of every earlier scan. */
  async makeRoom(): Promise<void> {
    const share = this.#hasGarbage || this.#kernels === undefined ? GARBAGE_SHARE : 1;
    if (await collectAbove(this.#budgetBytes * share)) this.#hasGarbage = false;
  }

  /** Returns undefined if there are none, as while another query uses them. */
  take(): Kernels | undefined {
    const kernels = this.#kernels;
    this.#kernels = undefined;
    return kernels;
  }

  /** Takes a pool whose rows have all been read. Memory cannot shrink, so it is kept only up to one thread's share of the budget. */
  keep({ kernels, hasOtherMemory }: Pick<LocalPool, "kernels" | "hasOtherMemory">): void {
    const fits = kernels.memory.bytes.length <= this.#budgetBytes / this.#threads;
    this.#hasGarbage ||= hasOtherMemory || !fits || this.#kernels !== undefined;
    if (fits) this.#kernels = kernels;
  }
}
