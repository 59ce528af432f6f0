/**
 * The compiled programs of a scan, in bounded memory. A scan needs a program for each format, and a thousand JSON files can
 * have a thousand formats. Programs share buffers and lookup tables through their batch, so they live in one arena and are
 * evicted together.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import { Batch } from "../batches/batch.js";
import { PlanColumns } from "../columns/plan-columns.js";
import type { BatchProgram } from "./batch-program.js";

/** Limit for the arena and the programs' JavaScript objects. Most pages of the arena are never touched. */
const MAX_BYTES = 32 * 2 ** 20;
/** Estimated size of a program's JavaScript objects. */
const PROGRAM_HEAP_BYTES = 128 * 2 ** 10;
/** This many programs are kept whatever their size, so that a few alternating formats are compiled only once. */
const MIN_PROGRAMS = 8;

export class ProgramCache {
  readonly #rows: Batch;
  readonly #programs = new Map<string, BatchProgram>();
  readonly #columns = new Map<BatchProgram, PlanColumns>();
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
      if (this.#isFull) this.#evictAll();
      return this.#batch.compileProgram(() => compile(this.#batch));
    });
  }

  /** Returns the stored columns that a current program reads. */
  columnsOf(program: BatchProgram): PlanColumns {
    return getOrCreate(this.#columns, program, () => new PlanColumns(this.#batch, program));
  }

  get #isFull(): boolean {
    const count = this.#programs.size;
    return count >= MIN_PROGRAMS && this.#batch.kernels.memory.allocatedBytes + count * PROGRAM_HEAP_BYTES > MAX_BYTES;
  }

  #evictAll(): void {
    this.#programs.clear();
    this.#columns.clear();
    this.#batch.kernels.memory.releaseAll();
    this.#batch = this.#newBatch();
  }

  #newBatch(): Batch {
    return new Batch(this.#rows.kernels.withArena(), this.#rows.capacity, this.#rows);
  }
}
