/**
 * The compiled programs of a scan, in bounded memory. A scan needs a program for each format, and a thousand JSON files can
 * have a thousand formats. Programs share buffers and lookup tables through their batch, so they live in one arena and are
 * evicted together.
 */

import { getOrCreate } from "../base/get-or-create.js";
import { withTransientValues } from "../base/recovering-cache.js";
import { Batch } from "./batches/batch.js";
import { PlanColumns } from "./columns/plan-columns.js";
import type { BatchProgram } from "./pipeline/batch-program.js";

/**
 * The capacity starts low, because V8 frees a short-lived program at once, but an older one only in a full collection. It doubles
 * whenever an evicted program is needed again.
 */
const INITIAL_CAPACITY = 2;
const MAX_CAPACITY = 16;
/** The capacity counts programs of at least this size. Smaller ones count in proportion, by their part of the arena. */
const LARGE_PROGRAM_BYTES = 4 * 2 ** 20;
/** Estimated size of a program's JavaScript objects. */
const PROGRAM_HEAP_BYTES = 256 * 2 ** 10;

export class ProgramCache {
  readonly #rows: Batch;
  readonly #programs = new Map<string, BatchProgram>();
  readonly #columns = new Map<BatchProgram, PlanColumns>();
  /** The names of the programs that were evicted since the capacity last changed. */
  readonly #evicted = new Set<string>();
  #capacity = INITIAL_CAPACITY;
  #hasEvicted = false;
  #batch: Batch;

  /** The programs run on the rows of `rows`. */
  constructor(rows: Batch) {
    this.#rows = rows;
    this.#batch = this.#newBatch();
  }

  /** The batch of the current programs. */
  get batch(): Batch {
    return this.#batch;
  }

  values(): Iterable<BatchProgram> {
    return this.#programs.values();
  }

  /** Returns a program, compiling it if necessary. That invalidates the programs and the batch that were returned earlier. */
  get(name: string, compile: (batch: Batch) => BatchProgram): BatchProgram {
    return getOrCreate(this.#programs, name, () => {
      if (this.#evicted.has(name)) this.#grow();
      if (this.#isFull) this.#evictAll();
      const compiled = (): BatchProgram => this.#batch.compileProgram(() => compile(this.#batch));
      // The formats of so many programs would displace the cached ones, and outlive the programs.
      return this.#hasEvicted ? withTransientValues(compiled) : compiled();
    });
  }

  /** Returns the stored columns that a current program reads. */
  columnsOf(program: BatchProgram): PlanColumns {
    return getOrCreate(this.#columns, program, () => new PlanColumns(this.#batch, program));
  }

  get #isFull(): boolean {
    const count = this.#programs.size;
    const bytes = this.#batch.kernels.memory.allocatedBytes + count * PROGRAM_HEAP_BYTES;
    return Math.min(count, bytes / LARGE_PROGRAM_BYTES) >= this.#capacity;
  }

  #grow(): void {
    this.#capacity = Math.min(MAX_CAPACITY, 2 * this.#capacity);
    this.#evicted.clear();
  }

  #evictAll(): void {
    if (this.#capacity < MAX_CAPACITY) for (const name of this.#programs.keys()) this.#evicted.add(name);
    this.#hasEvicted = true;
    this.#programs.clear();
    this.#columns.clear();
    this.#batch.kernels.memory.releaseAll();
    this.#batch = this.#newBatch();
  }

  #newBatch(): Batch {
    return new Batch(this.#rows.kernels.withArena(), this.#rows.capacity, this.#rows);
  }
}
