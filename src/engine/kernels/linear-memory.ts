/**
 * Allocator for one thread's kernel memory. Regions are bump-allocated, and released individually or all at once.
 * Released regions are reused, because a page's first fault costs more than all later work on it. For the same reason,
 * memory is not cleared before its first use.
 *
 * The memory is shared even though only one thread writes to it. Other threads read its groups during a merge, and an
 * unshared memory of 64 MiB or more makes V8 collect garbage in every thread.
 */

import { KernelError } from "./kernel-error.js";
import type { Address } from "./kernel-exports.js";
import { LOAD_SLACK_BYTES } from "./layout.js";

const MIB = 2 ** 20;
const PAGE_BYTES = 65_536;
/** Minimum page size of the operating system. */
const OS_PAGE_BYTES = 4096;
const MAX_PAGES = 65_536;
const INITIAL_PAGES = 16;
/** Grow in large steps: each costs a system call, whereas untouched pages are free. */
const GROW_PAGES = 64;
const ALIGNMENT = 64;
/** An arena cuts small regions from chunks, so that it need not list each of them. */
const CHUNK_BYTES = 64 * 1024;
const MAX_CHUNKED_BYTES = 1024;

export interface Region {
  readonly address: Address;
  readonly sizeBytes: number;
  /** Whether the region has never been used, and is therefore zeroed. */
  readonly isFresh: boolean;
}

/** The current views of a memory, which are replaced when it grows. */
interface Views {
  bytes: Uint8Array;
  view: DataView;
  texts: Buffer | undefined;
}

const viewsOf = ({ buffer }: WebAssembly.Memory): Views => ({
  bytes: new Uint8Array(buffer),
  view: new DataView(buffer),
  texts: undefined,
});

export class LinearMemory {
  readonly memory: WebAssembly.Memory;
  /** For an arena: the allocator that supplies its regions, and those regions. */
  readonly #parent: LinearMemory | undefined;
  readonly #borrowed: Region[] = [];
  /** The unused rest of the arena's last chunk. */
  #chunk: Region | undefined;
  #base: Address = 0;
  #top: Address = 0;
  #highest: Address = 0;
  /** Free lists by region size. */
  readonly #released = new Map<number, Region[]>();
  readonly #views: Views;

  /** With `parent`, creates an arena in its memory. {@link releaseAll} then returns only the arena's regions to the parent. */
  constructor(parent?: LinearMemory) {
    this.#parent = parent;
    this.memory =
      parent?.memory ?? new WebAssembly.Memory({ initial: INITIAL_PAGES, maximum: MAX_PAGES, shared: true });
    this.#views = parent === undefined ? viewsOf(this.memory) : parent.#views;
  }

  /** Starts the heap after `base`. The memory below it holds the module's static data. */
  startAt(base: Address): void {
    this.#base = Math.ceil((base + 1) / ALIGNMENT) * ALIGNMENT;
    this.#top = this.#base;
    this.#highest = this.#base;
  }

  /** A view of all memory. Any allocation may replace it, so do not cache it. */
  get bytes(): Uint8Array {
    return this.#views.bytes;
  }

  /** A view of all memory. Any allocation may replace it, so do not cache it. */
  get view(): DataView {
    return this.#views.view;
  }

  /** All memory as a Buffer, for encoding and decoding UTF-8 in place. TextDecoder would require an unshared copy. */
  get texts(): Buffer {
    this.#views.texts ??= Buffer.from(this.memory.buffer);
    return this.#views.texts;
  }

  /** The size of all regions, including the released ones. */
  get allocatedBytes(): number {
    return this.#top - this.#base;
  }

  /** Copies bytes to `address`. See `copyInto`. */
  write(source: Uint8Array, address: Address): void {
    if (source.length > 0) this.texts.fill(source, address, address + source.length);
  }

  /** Throws a {@link KernelError} if the 4 GiB address space is exhausted. */
  allocate(sizeBytes: number): Region {
    const alignedBytes = Math.ceil(sizeBytes / ALIGNMENT) * ALIGNMENT;
    const released = this.#released.get(alignedBytes)?.pop();
    if (released !== undefined) return { ...released, isFresh: false };
    if (this.#parent !== undefined) return this.#borrow(this.#parent, alignedBytes);
    const address = this.#top;
    const end = address + alignedBytes;
    this.#growTo(end + LOAD_SLACK_BYTES);
    const isFresh = address >= this.#highest;
    this.#top = end;
    this.#highest = Math.max(this.#highest, end);
    return { address, sizeBytes: end - address, isFresh };
  }

  /**
   * Writes to every page of a fresh region that would otherwise be read first. A page that is read before it is written
   * faults twice, and the second fault interrupts the other cores for a TLB shootdown.
   */
  touch({ address, sizeBytes }: Region): void {
    for (let at = address; at < address + sizeBytes; at += OS_PAGE_BYTES) this.#views.bytes[at] = 0;
  }

  /** Releases a region for reuse by a later allocation of the same size. */
  release(region: Region): void {
    const freeList = this.#released.get(region.sizeBytes);
    if (freeList === undefined) this.#released.set(region.sizeBytes, [region]);
    else freeList.push(region);
  }

  /** Whether a released region of this size is available. */
  hasReleased(sizeBytes: number): boolean {
    return (this.#released.get(sizeBytes)?.length ?? 0) > 0;
  }

  /**
   * Returns `region` if it has at least `sizeBytes`, and otherwise replaces it. The new size is a power of two to favor
   * reuse; untouched pages use no memory.
   */
  enlarge(region: Region | undefined, sizeBytes: number): Region {
    if (region !== undefined && region.sizeBytes >= sizeBytes) return region;
    if (region !== undefined) this.release(region);
    return this.allocate(2 ** Math.ceil(Math.log2(Math.max(ALIGNMENT, sizeBytes))));
  }

  /** Releases all regions. */
  releaseAll(): void {
    for (const region of this.#borrowed.splice(0)) this.#parent?.release(region);
    this.#chunk = undefined;
    this.#top = this.#base;
    this.#released.clear();
  }

  #borrow(parent: LinearMemory, sizeBytes: number): Region {
    this.#top += sizeBytes;
    const take = (bytes: number): Region => {
      const region = parent.allocate(bytes);
      this.#borrowed.push(region);
      return region;
    };
    if (sizeBytes > MAX_CHUNKED_BYTES) return take(sizeBytes);
    const chunk = this.#chunk !== undefined && this.#chunk.sizeBytes >= sizeBytes ? this.#chunk : take(CHUNK_BYTES);
    this.#chunk = {
      address: chunk.address + sizeBytes,
      sizeBytes: chunk.sizeBytes - sizeBytes,
      isFresh: chunk.isFresh,
    };
    return { address: chunk.address, sizeBytes, isFresh: chunk.isFresh };
  }

  #growTo(end: number): void {
    const missing = Math.ceil(end / PAGE_BYTES) - this.#views.bytes.length / PAGE_BYTES;
    if (missing <= 0) return;
    const availablePages = MAX_PAGES - 1 - this.#views.bytes.length / PAGE_BYTES;
    const pages = Math.max(missing, Math.min(GROW_PAGES, availablePages));
    try {
      if (missing > availablePages) throw new RangeError("the address space is exhausted");
      this.memory.grow(pages);
    } catch (cause) {
      throw new KernelError(
        "memory-exhausted",
        `A scan thread could not allocate ${Math.ceil(end / MIB)} MiB of memory (the limit is 4096 MiB): the query has too many groups, or a line is too long. Group by fewer distinct values, or filter with WHERE`,
        { cause },
      );
    }
    Object.assign(this.#views, viewsOf(this.memory));
  }
}
