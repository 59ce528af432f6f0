/** Host side of assembly/key-memo.ts: allocates the memo and resets it. */

import type { Address } from "../../kernels/kernel-exports.js";
import type { Kernels } from "../../kernels/kernels.js";
import type { Region } from "../../kernels/linear-memory.js";
import type { Batch } from "../batch.js";

/** A set holds two entries. */
const PLACE_BYTES = 32;
/**
 * 64 KiB. Nearby log lines have few distinct keys, such as those of one hour. A memo of all keys would be slower,
 * because it would not fit in the CPU caches.
 */
const PLACE_BITS = 11;

export class KeyMemo {
  readonly address: Address;
  readonly #kernels: Kernels;
  readonly #places: Region;

  constructor(batch: Batch) {
    this.#kernels = batch.kernels;
    this.#places = batch.kernels.memory.allocate(2 ** PLACE_BITS * PLACE_BYTES);
    this.address = batch.storeWords([this.#places.address, 0]);
    this.reset();
  }

  /** The next ID to assign. IDs are unique until the next reset. */
  get numbered(): number {
    return this.#kernels.memory.view.getUint32(this.address + 4, true);
  }

  /** Clears the memo and restarts the IDs. */
  reset(): void {
    this.#kernels.call.clearMemory(this.#places.address, this.#places.sizeBytes);
    this.#kernels.memory.view.setUint32(this.address + 4, 1, true);
  }
}
