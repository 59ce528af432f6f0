/**
 * Host side of the group table. It allocates slots and arena blocks, and resumes kernels that stopped because the table
 * was full. Blocks hold only whole rows, so each block can be merged elsewhere as is.
 */

import { assert } from "../../base/assert.js";
import type { Address, VectorAddress } from "./kernel-exports.js";
import type { Kernels } from "./kernels.js";
import { BATCH_ROWS, DIRECT_KEYS, GROUP_TABLE, ROW, SLOT_BYTES, SORT_ENTRY_BYTES } from "./layout.js";
import type { Region } from "./linear-memory.js";

const INITIAL_SLOT_BITS = 14;
/** Grow by doubling. Growth is cheap because it copies only the slots, and a small slot array stays in the cache. */
const GROWTH_BITS = 1;
/** Load factor at which the table grows. */
const MAX_LOAD = 5 / 8;
/** Load factor for the final inserts, where growing would cost more than the longer probes. */
const MAX_FINAL_LOAD = 7 / 8;
/** A table with capacity for fewer new rows than this, two batches' worth, is about to grow. */
const BATCH_GROWTH_ROWS = 2 * BATCH_ROWS;
/** Rows are passed to other threads in blocks of this size. Only an oversized row gets a larger block. */
const ARENA_BLOCK_BYTES = 512 * 1024;

/** Memory per row for sorting: an entry, and as much scratch space. */
export const SORTED_ROW_BYTES = 2 * SORT_ENTRY_BYTES;

interface Block {
  readonly region: Region;
  /** Address after the block's last row. */
  end: Address;
}

/** A half-open range of addresses. */
export interface AddressRange {
  readonly start: Address;
  readonly end: Address;
}

export class GroupTable {
  readonly address: Address;
  readonly accumulatorBytes: number;
  readonly #kernels: Kernels;
  readonly #scratch: Address;
  readonly #slotRegions: Region[] = [];
  readonly #blocks: Block[] = [];
  #currentBlock = 0;
  /** Total size of the blocks in use. */
  #arenaBytes = 0;
  #slotBits = INITIAL_SLOT_BITS;
  #resetCount = 0;
  #hasSlots: boolean;
  /** For an append-only table, the `RowOrder` whose top rows are kept. Otherwise 0. */
  order: Address = 0;

  /**
   * `seed` affects slot placement, but never the order of a partial. Set `hasSlots` to false if every row is unique:
   * rows are then appended without a lookup.
   */
  constructor(kernels: Kernels, accumulatorBytes: number, seed: bigint, hasSlots = true) {
    this.#kernels = kernels;
    this.#hasSlots = hasSlots;
    this.accumulatorBytes = accumulatorBytes;
    this.address = kernels.memory.allocate(GROUP_TABLE.sizeBytes).address;
    this.#scratch = kernels.memory.allocate(8).address;
    const direct = kernels.memory.allocate(DIRECT_KEYS * 4).address;
    const { view } = kernels.memory;
    view.setBigUint64(this.address + GROUP_TABLE.seed, BigInt.asUintN(64, seed | 1n), true);
    view.setUint32(this.address + GROUP_TABLE.accumulatorBytes, accumulatorBytes, true);
    view.setUint32(this.address + GROUP_TABLE.direct, direct, true);
    this.reset();
  }

  get rowCount(): number {
    return this.#get(GROUP_TABLE.rowCount);
  }

  /** Address after the last row that the `probeRows` kernel read. */
  get probedTo(): Address {
    return this.#get(GROUP_TABLE.probedTo);
  }

  /** Increases whenever row addresses become invalid. */
  get resetCount(): number {
    return this.#resetCount;
  }

  /** Drops all groups, but keeps the memory. */
  reset(): void {
    this.#resetCount += 1;
    const { bytes } = this.#kernels.memory;
    const direct = this.#get(GROUP_TABLE.direct);
    bytes.fill(0, direct, direct + DIRECT_KEYS * 4);
    if (this.#hasSlots) this.#useSlots(INITIAL_SLOT_BITS);
    this.#emptyArena();
  }

  /** Whether the table has no slots, so that rows are appended without a lookup. */
  get isAppendOnly(): boolean {
    return !this.#hasSlots;
  }

  /** Indexes the rows so that duplicates are detected from here on, for example when a partial is merged twice. */
  enableSlots(): void {
    if (this.#hasSlots) return;
    this.#hasSlots = true;
    this.#indexAll();
  }

  /** Makes the table append-only. The memory of its slots then serves for new rows. */
  stopIndexing(): void {
    this.#hasSlots = false;
  }

  /** Empties the table and makes it append-only. */
  disableSlots(): void {
    this.stopIndexing();
    this.reset();
  }

  /** Drops the rows that sort after an order's bound. See assembly/top-n.ts. */
  keepUpToBound(order: Address): void {
    const blocks = this.blocks();
    this.#emptyArena();
    for (const { start, end } of blocks) {
      let from = start;
      while (from < end) {
        from = this.#kernels.call.keepUpToBound(this.address, order, from, end) >>> 0;
        if (from < end) this.#useNextBlock();
      }
    }
    if (this.#hasSlots) this.#indexAll();
  }

  /**
   * Removes the block at `start` from an append-only table, unless it is still being filled. `rescue` may read its rows and append
   * them again before its memory is released. Returns the number of rows that it had, or undefined if it stays.
   */
  removeBlock(start: Address, rescue: (rows: Uint8Array) => void): number | undefined {
    const index = this.#blocks.findIndex(({ region }) => region.address === start);
    const block = this.#blocks[index];
    if (this.#hasSlots || block === undefined || index >= this.#currentBlock) return undefined;
    let rows = 0;
    for (let row = start; row < block.end; row += this.bytesOfRow(row)) rows += 1;
    this.#blocks.splice(index, 1);
    this.#currentBlock -= 1;
    this.#arenaBytes -= block.region.sizeBytes;
    this.#set(GROUP_TABLE.rowCount, this.rowCount - rows);
    rescue(this.#kernels.memory.bytes.subarray(start, block.end));
    this.#kernels.memory.release(block.region);
    return rows;
  }

  #emptyArena(): void {
    this.#set(GROUP_TABLE.rowCount, 0);
    for (const block of this.#blocks) block.end = block.region.address;
    this.#currentBlock = 0;
    this.#arenaBytes = 0;
    if (this.#blocks.length > 0) {
      this.#useBlock(0);
      return;
    }
    this.#set(GROUP_TABLE.arenaTop, 0);
    this.#set(GROUP_TABLE.arenaEnd, 0);
  }

  #indexAll(): void {
    const neededSlots = Math.max(2 ** INITIAL_SLOT_BITS, (this.rowCount + 1) / MAX_LOAD);
    this.#useSlots(Math.ceil(Math.log2(neededSlots)));
    for (const { start, end } of this.blocks()) this.#kernels.call.indexRows(this.address, start, end);
  }

  /** Drops all groups, and returns the memory to the allocator. */
  release(): void {
    const { memory } = this.#kernels;
    this.reset();
    for (const { region } of this.#blocks.splice(0)) memory.release(region);
    this.#emptyArena();
    const isKept = ({ sizeBytes }: Region): boolean => sizeBytes === 2 ** INITIAL_SLOT_BITS * SLOT_BYTES;
    const slotRegions = this.#slotRegions.splice(0);
    this.#slotRegions.push(...slotRegions.filter(isKept));
    for (const region of slotRegions) if (!isKept(region)) memory.release(region);
  }

  /** Returns the nonempty blocks, in the order in which they were filled. */
  blocks(): readonly AddressRange[] {
    this.#saveBlockEnd();
    return this.#blocks
      .map((block) => ({ start: block.region.address, end: block.end }))
      .filter((range) => range.end > range.start);
  }

  get rowsBytes(): number {
    return this.blocks().reduce((sum, block) => sum + block.end - block.start, 0);
  }

  /** Total size of the blocks in use. */
  get arenaBytes(): number {
    return this.#arenaBytes;
  }

  /** Estimated memory use: rows, current and outgrown slots, and the next slots if the table is about to grow. */
  get heldBytes(): number {
    if (!this.#hasSlots) return this.#arenaBytes + this.rowCount * SORTED_ROW_BYTES;
    const isAboutToGrow = this.rowCount + BATCH_GROWTH_ROWS > this.#get(GROUP_TABLE.rowLimit);
    return this.#arenaBytes + this.#get(GROUP_TABLE.slotCount) * (isAboutToGrow ? 4 : 2) * SLOT_BYTES;
  }

  /** Appends `count` rows whose keys are new, without indexing them. The table must be reset before the next lookup. */
  appendUnindexed(start: Address, end: Address, count: number): void {
    // The copy may overwrite one more word.
    const neededBytes = end - start + 8;
    if (this.#get(GROUP_TABLE.arenaEnd) - this.#get(GROUP_TABLE.arenaTop) < neededBytes) {
      this.#set(GROUP_TABLE.neededBytes, neededBytes);
      this.#useNextBlock();
    }
    const top = this.#get(GROUP_TABLE.arenaTop);
    this.#kernels.call.copyMemory(top, start, end - start);
    this.#set(GROUP_TABLE.arenaTop, top + end - start);
    this.#set(GROUP_TABLE.rowCount, this.rowCount + count);
  }

  /** Call this before the final inserts. It allows a higher load factor until the table next grows. */
  raiseLoadLimit(): void {
    this.#set(GROUP_TABLE.rowLimit, this.#get(GROUP_TABLE.slotCount) * MAX_FINAL_LOAD);
  }

  /** Fills the first `count` entries of `groups` with the row of the empty key. */
  lookupSingle(groups: Address, count: number): void {
    this.#resume(count, () => this.#kernels.call.lookupSingleGroup(this.address, groups, count));
  }

  lookupFixed(column: VectorAddress, selection: Address, groups: Address, count: number): void {
    const { call } = this.#kernels;
    this.#resume(count, (from) =>
      call.lookupFixed(this.address, column, selection, groups, this.#scratch, from, count),
    );
  }

  /** Finds or inserts the rows for the probed keys. An append-only table does not report the rows' addresses. */
  lookup(probe: Address, count: number): void {
    const { call } = this.#kernels;
    this.#resume(count, (from) =>
      this.#hasSlots
        ? call.lookupGroups(this.address, probe, from, count)
        : call.appendRows(this.address, probe, this.order, from, count),
    );
  }

  #resume(count: number, lookUp: (from: number) => number): void {
    let done = 0;
    while (done < count) {
      done = lookUp(done);
      if (done < count) this.#grow();
    }
  }

  #grow(): void {
    if (this.#hasSlots && this.rowCount >= this.#get(GROUP_TABLE.rowLimit)) this.#growSlots();
    else this.#useNextBlock();
  }

  #useNextBlock(): void {
    this.#saveBlockEnd();
    const neededBytes = this.#get(GROUP_TABLE.neededBytes);
    let next = this.#blocks.length === 0 ? 0 : this.#currentBlock + 1;
    while (next < this.#blocks.length && (this.#blocks[next]?.region.sizeBytes ?? 0) < neededBytes) next += 1;
    if (next === this.#blocks.length) {
      const region = this.#blockMemory(Math.max(neededBytes, ARENA_BLOCK_BYTES));
      this.#blocks.push({ region, end: region.address });
    }
    this.#useBlock(next);
  }

  /** Allocates a block. Prefers to recycle outgrown slot arrays, whose pages are already mapped. */
  #blockMemory(sizeBytes: number): Region {
    const { memory } = this.#kernels;
    if (sizeBytes > ARENA_BLOCK_BYTES || memory.hasReleased(sizeBytes)) return memory.allocate(sizeBytes);
    const current = this.#hasSlots ? this.#get(GROUP_TABLE.slots) : 0;
    const outgrown = this.#slotRegions.findIndex((slots) => slots.address !== current && slots.sizeBytes >= sizeBytes);
    for (const slots of outgrown < 0 ? [] : this.#slotRegions.splice(outgrown, 1)) {
      for (let offset = slots.sizeBytes - sizeBytes; offset >= 0; offset -= sizeBytes) {
        memory.release({ address: slots.address + offset, sizeBytes, isFresh: false });
      }
    }
    return memory.allocate(sizeBytes);
  }

  #useBlock(index: number): void {
    const block = this.#blocks[index];
    assert(block !== undefined, `arena block ${index} exists`);
    this.#currentBlock = index;
    this.#arenaBytes += block.region.sizeBytes;
    this.#set(GROUP_TABLE.arenaTop, block.region.address);
    this.#set(GROUP_TABLE.arenaEnd, block.region.address + block.region.sizeBytes);
  }

  #saveBlockEnd(): void {
    const current = this.#blocks[this.#currentBlock];
    if (current !== undefined) current.end = this.#get(GROUP_TABLE.arenaTop);
  }

  #growSlots(): void {
    const from = this.#get(GROUP_TABLE.slots);
    const end = from + this.#get(GROUP_TABLE.slotCount) * SLOT_BYTES;
    this.#useSlots(this.#slotBits + GROWTH_BITS);
    this.#kernels.call.rehashSlots(this.address, from, end);
  }

  /** Switches the table to 2^bits empty slots. Regions are kept for reuse by the next vertex. */
  #useSlots(bits: number): void {
    const sizeBytes = 2 ** bits * SLOT_BYTES;
    let region = this.#slotRegions.find((candidate) => candidate.sizeBytes === sizeBytes);
    if (region === undefined) {
      region = this.#kernels.memory.allocate(sizeBytes);
      this.#slotRegions.push({ ...region, isFresh: false });
    }
    // See `LinearMemory.touch` for why fresh pages are written first.
    if (region.isFresh) this.#kernels.memory.touch(region);
    else this.#kernels.call.clearMemory(region.address, sizeBytes);
    this.#slotBits = bits;
    this.#set(GROUP_TABLE.slots, region.address);
    this.#set(GROUP_TABLE.slotCount, 2 ** bits);
    this.#set(GROUP_TABLE.slotShift, 32 - bits);
    this.#set(GROUP_TABLE.rowLimit, 2 ** bits * MAX_LOAD);
  }

  #get(field: number): number {
    return this.#kernels.memory.view.getUint32(this.address + field, true);
  }

  #set(field: number, value: number): void {
    this.#kernels.memory.view.setUint32(this.address + field, value, true);
  }

  bytesOfRow(row: Address): number {
    return this.rowBytes(this.#kernels.memory.view.getUint32(row + ROW.keyLength, true));
  }

  /** Returns the size of a row whose key has `keyLength` bytes. */
  rowBytes(keyLength: number): number {
    return ROW.accumulators + this.accumulatorBytes + Math.ceil(keyLength / 8) * 8;
  }
}
