/** A buffer for the data that a step produces from one batch. It grows to the next power of two on demand. */

import type { Address } from "../kernels/kernel-exports.js";
import type { Region } from "../kernels/linear-memory.js";
import type { Batch } from "./batch.js";

const INITIAL_BYTES = 64 * 1024;

export class ScratchBuffer {
  readonly #batch: Batch;
  #region: Region;

  constructor(batch: Batch, initialBytes = INITIAL_BYTES) {
    this.#batch = batch;
    this.#region = batch.kernels.memory.allocate(initialBytes);
  }

  /** Returns the address of at least `sizeBytes` bytes. Invalidates the result of the previous call. */
  take(sizeBytes: number): Address {
    if (sizeBytes > this.#region.sizeBytes) {
      this.#region = this.#batch.kernels.memory.allocate(2 ** Math.ceil(Math.log2(sizeBytes)));
    }
    return this.#region.address;
  }
}
