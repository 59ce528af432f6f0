/** Host side of assembly/key-memo.ts: allocates the memo and resets it. */

import type { Batch } from "../../batches/batch.js";
import type { Address } from "../../kernels/kernel-exports.js";
import type { Kernels } from "../../kernels/kernels.js";
import type { Region } from "../../kernels/linear-memory.js";

/** A set holds two entries. */
const SET_BYTES = 32;
/**
 * 64 KiB. Nearby log lines have few distinct keys, such as those of one hour. A memo of all keys would be slower,
 * because it would not fit in the CPU caches.
 */
const SET_BITS = 11;

export class KeyMemo {
  readonly address: Address;
  readonly #kernels: Kernels;
  readonly #sets: Region;

  constructor(batch: Batch) {
    this.#kernels = batch.kernels;
    this.#sets = batch.kernels.memory.allocate(2 ** SET_BITS * SET_BYTES);
    this.address = batch.storeWords([this.#sets.address, 0]);
    this.reset();
  }

  /** The next ID to assign. IDs are unique until the next reset. */
  get nextId(): number {
    return this.#kernels.memory.view.getUint32(this.address + 4, true);
  }

  /** Clears the memo and restarts the IDs. */
  reset(): void {
    this.#kernels.call.clearMemory(this.#sets.address, this.#sets.sizeBytes);
    this.#kernels.memory.view.setUint32(this.address + 4, 1, true);
  }
}
