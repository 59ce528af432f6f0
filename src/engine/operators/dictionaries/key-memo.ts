/** The host's half of assembly/key-memo.ts: its memory, and when what it knows is void. */

import type { Address } from "../../kernels/kernel-exports.js";
import type { Kernels } from "../../kernels/kernels.js";
import type { Region } from "../../kernels/linear-memory.js";
import type { Batch } from "../batch.js";

/** Two entries. */
const PLACE_BYTES = 32;
/**
 * 64 KiB. Rows that are close in a log have few different keys, such as those of one hour. A memo of all keys would be slower: it
 * does not stay in the processor's caches.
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

  /** The next number of a pair; none is given twice until all are void. */
  get numbered(): number {
    return this.#kernels.memory.view.getUint32(this.address + 4, true);
  }

  /** Forgets all, and begins with the first number. */
  reset(): void {
    this.#kernels.call.clearMemory(this.#places.address, this.#places.sizeBytes);
    this.#kernels.memory.view.setUint32(this.address + 4, 1, true);
  }
}
