/** Host side of assembly/side-row-memo.ts: allocates the memo and invalidates it. */

import type { Batch } from "../batches/batch.js";
import type { GroupTable } from "../kernels/group-table.js";
import type { Address, VectorAddress } from "../kernels/kernel-exports.js";
import { BATCH_ROWS } from "../kernels/layout.js";

/** 128 KiB, so that hot entries stay in the L2 cache. */
const ENTRY_BITS = 13;
const ENTRY_BYTES = 16;

export class SideRowMemo {
  /** Row numbers of the cache misses, which need a full lookup. */
  readonly missed: Address;
  /** Side-table row addresses, indexed by position in the selection. */
  readonly found: Address;
  readonly #batch: Batch;
  readonly #address: Address;
  readonly #entries: Address;
  readonly #groupOfRow: Address;
  readonly #tables: readonly GroupTable[];
  #resetCount = -1;

  /** `tables` are the group table and the side table. Resetting either invalidates the memo. */
  constructor(batch: Batch, tables: readonly GroupTable[]) {
    const { memory } = batch.kernels;
    const rowList = (): Address => memory.allocate(BATCH_ROWS * 4 + 4).address;
    this.#batch = batch;
    this.#tables = tables;
    this.#entries = memory.allocate(2 ** ENTRY_BITS * ENTRY_BYTES).address;
    this.found = rowList();
    this.missed = rowList();
    const missedIndexes = rowList();
    this.#groupOfRow = rowList();
    const lists = [this.#groupOfRow, this.found, this.missed, missedIndexes];
    this.#address = batch.storeWords([this.#entries, 64 - ENTRY_BITS, ...lists]);
  }

  /** Records the groups of the first `count` selected rows. Call it before {@link find}. */
  setMemoGroups(count: number): void {
    this.#clearIfStale();
    const { selection, groups, kernels } = this.#batch;
    kernels.call.scatterGroups(selection, groups, count, this.#groupOfRow);
  }

  /** Finds the side-table rows for the first `count` rows of a selection, calling `lookUp` for the misses. */
  find(keys: VectorAddress, selection: Address, count: number, lookUp: (missed: number) => void): void {
    const { call } = this.#batch.kernels;
    const missed = call.probeSideRowMemo(this.#address, selection, count, keys);
    if (missed === 0) return;
    lookUp(missed);
    call.fillSideRowMemo(this.#address, keys, this.#batch.groups, missed);
  }

  #clearIfStale(): void {
    const resetCount = this.#tables.reduce((sum, table) => sum + table.resetCount, 0);
    if (resetCount === this.#resetCount) return;
    this.#resetCount = resetCount;
    const { bytes } = this.#batch.kernels.memory;
    bytes.fill(0, this.#entries, this.#entries + 2 ** ENTRY_BITS * ENTRY_BYTES);
  }
}
