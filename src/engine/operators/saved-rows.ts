/** A copy of what a parser overwrites in a batch: its lines, its records and `live`. */

import type { Batch } from "../batches/batch.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS, LINE_BYTES } from "../kernels/layout.js";

interface RowBuffer {
  readonly original: Address;
  readonly copy: Address;
  readonly rowBytes: number;
}

export class SavedRows {
  readonly #batch: Batch;
  readonly #buffers: readonly RowBuffer[];

  constructor(batch: Batch) {
    const bufferOf = (original: Address, rowBytes: number): RowBuffer => ({
      original,
      copy: batch.kernels.memory.allocate(BATCH_ROWS * rowBytes).address,
      rowBytes,
    });
    this.#batch = batch;
    this.#buffers = [bufferOf(batch.lines, LINE_BYTES), bufferOf(batch.records, LINE_BYTES), bufferOf(batch.live, 1)];
  }

  /** The saved entries of the lines. */
  get lines(): Address {
    return this.#buffers[0]?.copy ?? 0;
  }

  save(rows: number): void {
    const { call } = this.#batch.kernels;
    for (const { original, copy, rowBytes } of this.#buffers) call.copyMemory(copy, original, rows * rowBytes);
  }

  restore(rows: number): void {
    const { call } = this.#batch.kernels;
    for (const { original, copy, rowBytes } of this.#buffers) call.copyMemory(original, copy, rows * rowBytes);
  }
}
