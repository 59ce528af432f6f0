/**
 * An approximate LRU cache of finished vertices. Small ones are stored in LMDB and large ones in separate files. Writes
 * are synchronous, so they survive a process crash. They are not flushed, so they never wait for the disk; anything
 * lost in a power failure is recomputed.
 */

import { type DiskSpace, usableBytesOf } from "../../../base/disk-space.js";
import type { VertexKey } from "../../../base/ids.js";
import { orElse, succeeds } from "../../../base/or-else.js";
import { sealedBytes, sealValue } from "../../../base/sealed-value.js";
import type {
  PartialDraft,
  ReceivingDraft,
  StoredPartial,
  VertexFiles as VertexFilesPort,
} from "../../../ports/stored-partial.js";
import { dataKey, encryptValue } from "../../../runtime/encryption.js";
import { removeFile } from "../../../runtime/replace-file.js";
import { type Environment, readSealed, type Table } from "./environment.js";
import { COMMIT_OVERHEAD_BYTES, type Preallocator } from "./preallocator.js";
import { isReceived, type VertexFiles } from "./vertex-files.js";

/** LMDB's map size grows automatically, so it does not limit the cache. */
const DEFAULT_QUOTA_BYTES = 16 * 1024 ** 3;

/**
 * LMDB's free pages take disk space, so they count toward the quota. Its file never shrinks, so they count only up to this
 * fraction, or they could crowd out every vertex.
 */
const MAX_FREE_PAGE_FRACTION = 1 / 3;

/** The cache leaves 5% of the disk free, up to this many bytes, for job records and other programs. */
const MAX_RESERVED_BYTES = 1024 ** 3;
const RESERVED_FRACTION = 1 / 20;
const DISK_CHECK_INTERVAL_MS = 1_000;

/** Size of the LRU list, at about 100 bytes per entry. The cache itself may hold millions of small vertices. */
const DEFAULT_LRU_SIZE = 20_000;
/** Number of keys read per batch during eviction. */
const EVICTION_BATCH_KEYS = 100;

/** Values up to this size reuse one buffer, to avoid page faults and garbage collection. */
const MAX_SEALING_BYTES = 16 * 1024 ** 2;

export interface VertexCacheOptions {
  /** Maximum size of the cache. */
  readonly vertexQuotaBytes?: number;
  /** Size of the LRU list. */
  readonly lruSize?: number;
  readonly disk: () => DiskSpace;
}

export class VertexCache implements VertexFilesPort {
  readonly quotaBytes: number;
  /** The part of the quota that is not reserved. */
  #availableBytes: number;
  readonly #lruSize: number;
  readonly #disk: VertexCacheOptions["disk"];
  /** The disk space still available to the cache, and when it was measured. */
  #diskBudget: { bytes: number; readonly seenAtMs: number } | undefined;
  #preallocator: Preallocator;
  #table: Table;
  readonly #files: VertexFiles;
  readonly #dataKey = dataKey();
  /** Recently used vertices, oldest first. Their checksums have been verified. */
  readonly #used = new Set<VertexKey>();
  #sealed = Buffer.allocUnsafeSlow(0);
  /** The key at which the last eviction scan stopped. */
  #evictionCursor: VertexKey | undefined;

  constructor(environment: Environment, files: VertexFiles, { disk, vertexQuotaBytes, lruSize }: VertexCacheOptions) {
    this.#files = files;
    this.quotaBytes = vertexQuotaBytes ?? DEFAULT_QUOTA_BYTES;
    this.#availableBytes = this.quotaBytes;
    this.#lruSize = lruSize ?? DEFAULT_LRU_SIZE;
    this.#disk = disk;
    this.#preallocator = environment.preallocator;
    this.#table = openTable(environment);
  }

  /** Total size of the cache's files. */
  get storedBytes(): number {
    return this.#preallocator.fileBytes + this.#files.totalBytes;
  }

  /** Sets how much of the quota another cache takes, and evicts vertices to make room for it. */
  reserve(bytes: number): void {
    const before = this.#availableBytes;
    this.#availableBytes = Math.max(0, this.quotaBytes - bytes);
    // If the disk is full or failing, the next write evicts again.
    if (this.#availableBytes < before) succeeds(() => this.#evictFor(0));
  }

  get(key: VertexKey): Uint8Array | undefined {
    const partial = this.#files.read(key) ?? readSealed(this.#table, key, this.#dataKey);
    this.#touch(key, partial !== undefined);
    return partial;
  }

  has(key: VertexKey): boolean {
    if (!this.#used.has(key) && !this.#files.has(key)) return this.get(key) !== undefined;
    this.#touch(key, true);
    return true;
  }

  /** Stores the vertex if it fits on the disk and within the quota. */
  put(key: VertexKey, partial: Uint8Array): void {
    // A vertex's value never changes, and the file may be in use.
    if (this.#files.has(key)) return;
    try {
      if (!this.#reserveDisk(partial.length) || !this.#evictFor(partial.length)) return;
      this.#preallocator.extendFor(partial.length);
      const value =
        this.#dataKey === undefined
          ? sealValue(key, partial, this.#bufferFor(sealedBytes(partial)))
          : encryptValue(this.#dataKey, key, partial);
      this.#table.putSync(key, value);
    } catch {
      // The disk is full or failing. The vertex will be recomputed when needed.
      return;
    }
    this.#touch(key, true);
  }

  draft(key: VertexKey): PartialDraft {
    const path = this.#files.draftPath(key);
    const roomBytes = (): number =>
      Math.min(this.#availableBytes - this.#files.heldBytes, this.#currentDiskBudget().bytes);
    // If the free space cannot be determined, assume that there is none.
    return { key, path, maxBytes: orElse(roomBytes, 0) };
  }

  receive(): ReceivingDraft {
    const key = this.#files.draftKey("received");
    const reserve = (bytes: number): boolean => orElse(() => this.#reserveDisk(bytes), false);
    return { key, path: this.#files.draftPath(key), reserve };
  }

  keep(draft: StoredPartial): StoredPartial | undefined {
    try {
      if (!isReceived(draft.key)) {
        if (!this.#evictFor(draft.bytes)) return undefined;
        this.#currentDiskBudget().bytes -= draft.bytes;
      }
      this.#files.put(draft);
    } catch {
      return undefined;
    }
    return this.hold(draft.key);
  }

  discard({ path }: StoredPartial): void {
    removeFile(path);
  }

  hold(key: VertexKey): StoredPartial | undefined {
    const file = this.#files.hold(key);
    if (file !== undefined) this.#touch(key, true);
    return file;
  }

  release(key: VertexKey): void {
    this.#files.release(key);
  }

  drop(key: VertexKey): void {
    this.#files.remove(key);
    this.#touch(key, false);
  }

  /** Deletes all vertices. A running job recomputes the ones it still needs. */
  clear(): void {
    for (const key of [...this.#files.keys]) this.#files.remove(key);
    this.#used.clear();
    this.#preallocator.extendFor(0);
    this.#table.clearSync();
  }

  /** Continues in an empty environment, after {@link clear}. The caller closes the previous one. */
  moveTo(environment: Environment): void {
    this.#table = openTable(environment);
    this.#preallocator = environment.preallocator;
  }

  /** Returns a buffer that is valid until the next call. Writes are synchronous, so it can be reused. */
  #bufferFor(bytes: number): Buffer {
    if (bytes > MAX_SEALING_BYTES) return Buffer.allocUnsafe(bytes);
    if (this.#sealed.length < bytes) this.#sealed = Buffer.allocUnsafeSlow(bytes);
    return this.#sealed.subarray(0, bytes);
  }

  /** Marks a vertex as most recently used, or removes it from the list if it is missing. */
  #touch(key: VertexKey, exists: boolean): void {
    this.#used.delete(key);
    if (!exists || isReceived(key)) return;
    this.#used.add(copyOf(key));
    for (const oldest of this.#used) {
      if (this.#used.size <= this.#lruSize) return;
      this.#used.delete(oldest);
    }
  }

  /** Evicts vertices until `bytes` more fit within the quota. Returns false if that is impossible. */
  #evictFor(bytes: number): boolean {
    if (bytes > this.#availableBytes) return false;
    const tableBytes = this.#tableBytes();
    const freePageBytes = Math.min(
      Math.max(0, this.#preallocator.pageBytes - tableBytes - COMMIT_OVERHEAD_BYTES),
      this.#availableBytes * MAX_FREE_PAGE_FRACTION,
    );
    let excessBytes = tableBytes + freePageBytes + this.#files.totalBytes + bytes - this.#availableBytes;
    if (excessBytes <= 0) return true;
    for (const key of this.#evictionOrder()) {
      if (this.#files.isHeld(key)) continue;
      excessBytes -= this.#remove(key);
      if (excessBytes <= 0) return true;
    }
    // Free pages alone never keep a vertex out, because a large one would stay in memory instead.
    return excessBytes <= freePageBytes;
  }

  /** Returns the number of bytes freed. */
  #remove(key: VertexKey): number {
    this.#touch(key, false);
    const fileBytes = this.#files.remove(key);
    if (fileBytes > 0) return fileBytes;
    const bytes = this.#table.getBinaryFast(key)?.length ?? 0;
    this.#preallocator.extendFor(0);
    this.#table.removeSync(key);
    return bytes;
  }

  /** Yields the vertices outside the LRU list, resuming from the last eviction, and then the list, oldest first. */
  *#evictionOrder(): Iterable<VertexKey> {
    for (const key of this.#files.keys) if (!this.#used.has(key)) yield key;
    if (this.#stats().entryCount + this.#files.count > this.#used.size) {
      const begin = this.#evictionCursor;
      yield* this.#unusedBetween(begin, undefined);
      yield* this.#unusedBetween(undefined, begin);
    }
    yield* this.#used;
  }

  *#unusedBetween(start: VertexKey | undefined, end: VertexKey | undefined): Iterable<VertexKey> {
    let next = start;
    for (;;) {
      const range = { ...(next && { start: next }), ...(end && { end }), limit: EVICTION_BATCH_KEYS };
      const keys = [...(this.#table.getKeys(range) as Iterable<VertexKey>)].filter((key) => key !== next);
      for (const key of keys) {
        this.#evictionCursor = key;
        if (!this.#used.has(key)) yield key;
      }
      next = keys.at(-1);
      if (next === undefined) return;
    }
  }

  /** The size of the pages that hold vertices. */
  #tableBytes(): number {
    const { pageSize, treeBranchPageCount, treeLeafPageCount, overflowPages } = this.#stats();
    return pageSize * (treeBranchPageCount + treeLeafPageCount + overflowPages);
  }

  #stats(): TreeStats {
    return this.#table.getStats() as TreeStats;
  }

  #reserveDisk(bytes: number): boolean {
    const budget = this.#currentDiskBudget();
    if (bytes > budget.bytes) return false;
    budget.bytes -= bytes;
    return true;
  }

  /** Measures the free space periodically. In between, callers subtract what they write. */
  #currentDiskBudget(): { bytes: number } {
    const nowMs = performance.now();
    if (this.#diskBudget === undefined || nowMs - this.#diskBudget.seenAtMs >= DISK_CHECK_INTERVAL_MS) {
      const disk = this.#disk();
      const { freeBytes } = disk;
      const reserved = Math.min(MAX_RESERVED_BYTES, usableBytesOf(disk) * RESERVED_FRACTION);
      this.#diskBudget = { bytes: freeBytes - reserved, seenAtMs: nowMs };
    }
    return this.#diskBudget;
  }
}

const openTable = ({ root }: Environment): Table => root.openDB({ name: "vertices", encoding: "binary" });

/** Keys are slices of longer strings, which V8 would otherwise keep alive at more than twice the key's size. */
const copyOf = (key: VertexKey): VertexKey => Buffer.from(key, "latin1").toString("latin1") as VertexKey;

/** The result of `getStats` on a table, for which the package has no type. */
interface TreeStats {
  readonly pageSize: number;
  readonly treeBranchPageCount: number;
  readonly treeLeafPageCount: number;
  readonly overflowPages: number;
  readonly entryCount: number;
}
