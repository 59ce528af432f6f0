/** A buffer for the data that a step produces from one batch. It is allocated on first use, and grows in powers of two. */

import type { Address } from "../kernels/kernel-exports.js";
import { LOAD_SLACK_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import type { Batch } from "./batch.js";

export class ScratchBuffer {
  readonly #batch: Batch;
  #region: Region | undefined;

  constructor(batch: Batch) {
    this.#batch = batch;
  }

  /**
   * Returns the address of `sizeBytes` bytes, followed by slack that vector stores may overwrite. Invalidates the result
   * of the previous call.
   */
  take(sizeBytes: number): Address {
    this.#region = this.#batch.kernels.memory.enlarge(this.#region, sizeBytes + LOAD_SLACK_BYTES);
    return this.#region.address;
  }
}
