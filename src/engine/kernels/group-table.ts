/**
 * The host's half of the group table: it gives the kernels slots and arena blocks, and goes on where they stopped for want
 * of room. Blocks hold whole rows, so each can be merged elsewhere as it is.
 */

import { assert } from "../../base/assert.js";
import type { Address, VectorAddress } from "./kernel-exports.js";
import type { Kernels } from "./kernels.js";
import { BATCH_ROWS, DIRECT_KEYS, GROUP_TABLE, ROW, SLOT_BYTES, SORT_ENTRY_BYTES } from "./layout.js";
import type { Region } from "./linear-memory.js";

const INITIAL_SLOT_BITS = 14;
/** Growing copies slots alone, which is cheap; slots that are few stay near. */
const GROWTH_BITS = 1;
/** Rows by slots at which the table grows. */
const FULLEST_LOAD = 5 / 8;
/** The same for what comes last: growing would cost more than the longer searches. */
const FULLEST_LAST_LOAD = 7 / 8;
/** Rows that a batch adds at most, a few times over: a table that has room for fewer is about to grow. */
const BATCH_GROWTH_ROWS = 8 * BATCH_ROWS;
/** Rows are handed to other threads in blocks of this size; only a single larger row gets a larger block. */
const ARENA_BLOCK_BYTES = 512 * 1024;

/** What finding the first rows takes for each. */
const SORTED_ROW_BYTES = 2 * SORT_ENTRY_BYTES;

interface Block {
  readonly region: Region;
  /** Address behind its last row. */
  end: Address;
}

/** Half-open range of addresses. */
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
  /** Of the blocks up to the current one. */
  #arenaBytes = 0;
  #slotBits = INITIAL_SLOT_BITS;
  #emptiedTimes = 0;
  #hasSlots: boolean;
  /** The `RowOrder` of the kernels in which the first rows are wanted, for a table without slots; else 0. */
  order: Address = 0;

  /**
   * `seed` varies the places of slots, never the order of partials. `hasSlots` is false for rows that come once each: they are
   * appended, and nothing searches for them.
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

  /** Address behind the last row that the kernel `probeRows` looked at. */
  get probedTo(): Address {
    return this.#get(GROUP_TABLE.probedTo);
  }

  /** Grows whenever addresses of rows become void. */
  get emptiedTimes(): number {
    return this.#emptiedTimes;
  }

  /** Drops all groups and keeps the memory. */
  reset(): void {
    this.#emptiedTimes += 1;
    const { bytes } = this.#kernels.memory;
    const direct = this.#get(GROUP_TABLE.direct);
    bytes.fill(0, direct, direct + DIRECT_KEYS * 4);
    if (this.#hasSlots) this.#useSlots(INITIAL_SLOT_BITS);
    this.#emptyArena();
  }

  /** False once {@link giveSlots} or the constructor gave it slots. */
  get isAppended(): boolean {
    return !this.#hasSlots;
  }

  /** From here on rows may come again, as those of a partial that is merged twice. */
  giveSlots(): void {
    if (this.#hasSlots) return;
    this.#hasSlots = true;
    this.#enterAll();
  }

  /** Empties the table; from here on rows come once each. */
  dropSlots(): void {
    this.#hasSlots = false;
    this.reset();
  }

  /** Drops the rows that come behind the bound of an order; see assembly/order-rows.ts. */
  keepAhead(order: Address): void {
    const blocks = this.blocks();
    this.#emptyArena();
    for (const { start, end } of blocks) {
      let from = start;
      while (from < end) {
        from = this.#kernels.call.keepAhead(this.address, order, from, end) >>> 0;
        if (from < end) this.#useNextBlock();
      }
    }
    if (this.#hasSlots) this.#enterAll();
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

  #enterAll(): void {
    const neededSlots = Math.max(2 ** INITIAL_SLOT_BITS, (this.rowCount + 1) / FULLEST_LOAD);
    this.#useSlots(Math.ceil(Math.log2(neededSlots)));
    for (const { start, end } of this.blocks()) this.#kernels.call.enterRows(this.address, start, end);
  }

  /** Drops all groups, and leaves the memory to whoever asks for some next. */
  release(): void {
    const { memory } = this.#kernels;
    this.reset();
    for (const { region } of this.#blocks.splice(0)) memory.release(region);
    this.#arenaBytes = 0;
    this.#set(GROUP_TABLE.arenaTop, 0);
    this.#set(GROUP_TABLE.arenaEnd, 0);
    const isKept = ({ sizeBytes }: Region): boolean => sizeBytes === 2 ** INITIAL_SLOT_BITS * SLOT_BYTES;
    const slotRegions = this.#slotRegions.splice(0);
    this.#slotRegions.push(...slotRegions.filter(isKept));
    for (const region of slotRegions) if (!isKept(region)) memory.release(region);
  }

  /** The blocks that hold rows, in the order in which they were filled. */
  blocks(): readonly AddressRange[] {
    this.#noteBlockEnd();
    return this.#blocks
      .map((block) => ({ start: block.region.address, end: block.end }))
      .filter((range) => range.end > range.start);
  }

  get rowsBytes(): number {
    return this.blocks().reduce((sum, block) => sum + block.end - block.start, 0);
  }

  /** Memory of the blocks that hold rows. */
  get arenaBytes(): number {
    return this.#arenaBytes;
  }

  /** Memory in use: rows, slots, those from before the table grew, and those it is about to get. */
  get heldBytes(): number {
    if (!this.#hasSlots) return this.#arenaBytes + this.rowCount * SORTED_ROW_BYTES;
    const isAboutToGrow = this.rowCount + BATCH_GROWTH_ROWS > this.#get(GROUP_TABLE.rowLimit);
    return this.#arenaBytes + this.#get(GROUP_TABLE.slotCount) * (isAboutToGrow ? 4 : 2) * SLOT_BYTES;
  }

  /** To be called before the last rows come in: until the table grows after all, it may get fuller. */
  expectLast(): void {
    this.#set(GROUP_TABLE.rowLimit, this.#get(GROUP_TABLE.slotCount) * FULLEST_LAST_LOAD);
  }

  /** Puts the row of the empty key at each of `count` places of `groups`. */
  lookupSingle(groups: Address, count: number): void {
    this.#resume(count, (from) =>
      from < count ? this.#kernels.call.lookupSingleGroup(this.address, groups, count) : count,
    );
  }

  lookupFixed(column: VectorAddress, selection: Address, groups: Address, count: number): void {
    const { call } = this.#kernels;
    this.#resume(count, (from) =>
      call.lookupFixed(this.address, column, selection, groups, this.#scratch, from, count),
    );
  }

  /** Finds or makes the rows of the keys; one that is appended has its place nowhere else. */
  lookup(probe: Address, count: number): void {
    const { call } = this.#kernels;
    this.#resume(count, (from) =>
      this.#hasSlots
        ? call.lookupGroups(this.address, probe, from, count)
        : call.appendRows(this.address, probe, this.order, from, count),
    );
  }

  #resume(count: number, look: (from: number) => number): void {
    let done = 0;
    while (done < count) {
      done = look(done);
      if (done < count) this.#makeRoom();
    }
  }

  #makeRoom(): void {
    if (this.#hasSlots && this.rowCount >= this.#get(GROUP_TABLE.rowLimit)) this.#growSlots();
    else this.#useNextBlock();
  }

  #useNextBlock(): void {
    this.#noteBlockEnd();
    const wantedBytes = this.#get(GROUP_TABLE.wantedBytes);
    let next = this.#blocks.length === 0 ? 0 : this.#currentBlock + 1;
    while (next < this.#blocks.length && (this.#blocks[next]?.region.sizeBytes ?? 0) < wantedBytes) next += 1;
    if (next === this.#blocks.length) {
      const region = this.#blockMemory(Math.max(wantedBytes, ARENA_BLOCK_BYTES));
      this.#blocks.push({ region, end: region.address });
    }
    this.#useBlock(next);
  }

  /** Memory for a block: of slots that the table has outgrown, whose pages are there already, or else new. */
  #blockMemory(sizeBytes: number): Region {
    const { memory } = this.#kernels;
    if (sizeBytes > ARENA_BLOCK_BYTES || memory.hasReleased(sizeBytes)) return memory.allocate(sizeBytes);
    const current = this.#get(GROUP_TABLE.slots);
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
    assert(block !== undefined, `the arena has a block ${index}`);
    this.#currentBlock = index;
    this.#arenaBytes += block.region.sizeBytes;
    this.#set(GROUP_TABLE.arenaTop, block.region.address);
    this.#set(GROUP_TABLE.arenaEnd, block.region.address + block.region.sizeBytes);
  }

  #noteBlockEnd(): void {
    const current = this.#blocks[this.#currentBlock];
    if (current !== undefined) current.end = this.#get(GROUP_TABLE.arenaTop);
  }

  #growSlots(): void {
    const from = this.#get(GROUP_TABLE.slots);
    const end = from + this.#get(GROUP_TABLE.slotCount) * SLOT_BYTES;
    this.#useSlots(this.#slotBits + GROWTH_BITS);
    this.#kernels.call.reenterSlots(this.address, from, end);
  }

  /** Points the table at 2^bits empty slots. Regions are kept for the next vertex. */
  #useSlots(bits: number): void {
    const sizeBytes = 2 ** bits * SLOT_BYTES;
    let region = this.#slotRegions.find((known) => known.sizeBytes === sizeBytes);
    if (region === undefined) {
      region = this.#kernels.memory.allocate(sizeBytes);
      this.#slotRegions.push({ ...region, isFresh: false });
    }
    // A page that is read before it is written is mapped twice, the second time with an interrupt to the other cores.
    if (region.isFresh) this.#kernels.memory.touch(region);
    else this.#kernels.call.clearMemory(region.address, sizeBytes);
    this.#slotBits = bits;
    this.#set(GROUP_TABLE.slots, region.address);
    this.#set(GROUP_TABLE.slotCount, 2 ** bits);
    this.#set(GROUP_TABLE.slotShift, 32 - bits);
    this.#set(GROUP_TABLE.rowLimit, 2 ** bits * FULLEST_LOAD);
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

  /** Size of a row whose key has `keyLength` bytes. */
  rowBytes(keyLength: number): number {
    return ROW.accumulators + this.accumulatorBytes + Math.ceil(keyLength / 8) * 8;
  }
}
