/**
 * Finished vertices, under a quota: those go first that were not used of late. Small ones are in LMDB, large ones in files of
 * their own. A put is in the file when it returns, so that a killed node finds every vertex that it finished; nothing is flushed,
 * so that no put waits for a disk, and what the loss of power takes is computed again.
 */

import type { VertexKey } from "../../../base/ids.js";
import { sealedBytes, sealValue } from "../../../base/sealed-value.js";
import type { PartialDraft, StoredPartial, VertexFiles as VertexFilesPort } from "../../../ports/stored-partial.js";
import { removeFile } from "../../../runtime/replace-file.js";
import type { DiskUse } from "./disk.js";
import { type Environment, readSealed, type Table } from "./environment.js";
import type { FileRoom } from "./file-room.js";
import type { VertexFiles } from "./vertex-files.js";

/** LMDB's own map size is no cap. */
const DEFAULT_QUOTA_BYTES = 16 * 1024 ** 3;

/**
 * What vertices leave free, of a disk that others use too: a twentieth of it, or this where that is less. Records, which
 * are small, may use it.
 */
const MAX_SPARED_BYTES = 1024 ** 3;
const SPARED_SHARE = 1 / 20;
const LOOK_AT_DISK_EVERY_MS = 1_000;

/** A hundred bytes each: of small vertices there are millions under the quota. */
const USES_REMEMBERED = 20_000;
/** Keys that are read at a time where room is made. */
const KEYS_AT_ONCE = 100;

/** Larger values get memory of their own; for the others it is kept, as fresh memory costs pages and a collection. */
const MAX_SEALING_BYTES = 16 * 1024 ** 2;

export interface VertexCacheOptions {
  /** What vertices may take of the file. */
  readonly vertexQuotaBytes?: number;
  /** Of how many vertices it is known that they were used of late. */
  readonly vertexUses?: number;
  readonly disk: () => DiskUse;
}

export class VertexCache implements VertexFilesPort {
  readonly #quotaBytes: number;
  readonly #mostUses: number;
  readonly #disk: VertexCacheOptions["disk"];
  /** What vertices may still use of the disk, as it was when it was looked at. */
  #spareOnDisk: { bytes: number; readonly seenAtMs: number } | undefined;
  readonly #room: FileRoom;
  readonly #table: Table;
  readonly #files: VertexFiles;
  /** Vertices that this process used of late, the last one at the end: it has seen their checksums to be right. */
  readonly #used = new Set<VertexKey>();
  #sealed = Buffer.allocUnsafeSlow(0);
  /** Up to which key room was last made. */
  #cleared: VertexKey | undefined;

  constructor(
    environment: Environment,
    files: VertexFiles,
    { disk, vertexQuotaBytes, vertexUses }: VertexCacheOptions,
  ) {
    this.#files = files;
    this.#quotaBytes = vertexQuotaBytes ?? DEFAULT_QUOTA_BYTES;
    this.#mostUses = vertexUses ?? USES_REMEMBERED;
    this.#disk = disk;
    this.#room = environment.room;
    this.#table = environment.root.openDB({ name: "vertices", encoding: "binary" });
  }

  /** Size of all its files. */
  get storedBytes(): number {
    return this.#room.fileBytes + this.#files.totalBytes;
  }

  get(key: VertexKey): Uint8Array | undefined {
    const partial = this.#files.read(key) ?? readSealed(this.#table, key);
    this.#note(key, partial !== undefined);
    return partial;
  }

  has(key: VertexKey): boolean {
    if (!this.#used.has(key) && !this.#files.has(key)) return this.get(key) !== undefined;
    this.#note(key, true);
    return true;
  }

  /** Keeps the vertex if there is room for it, on the disk and under the quota. */
  put(key: VertexKey, partial: Uint8Array): void {
    // A vertex has one value, and somebody may be reading this file.
    if (this.#files.has(key)) return;
    try {
      if (!this.#isSpareOnDisk(partial.length) || !this.#makeRoomFor(partial.length)) return;
      this.#room.extendFor(partial.length);
      this.#table.putSync(key, sealValue(key, partial, this.#memoryFor(sealedBytes(partial))));
    } catch {
      // The disk is full, or fails: what is not kept is computed again.
      return;
    }
    this.#note(key, true);
  }

  draft(key: VertexKey): PartialDraft {
    const path = this.#files.draftPath(key);
    try {
      return { key, path, mostBytes: Math.min(this.#quotaBytes - this.#files.heldBytes, this.#lookAtDisk().bytes) };
    } catch {
      // Of a disk that cannot be looked at nothing is known to be free.
      return { key, path, mostBytes: 0 };
    }
  }

  keep(draft: StoredPartial): StoredPartial | undefined {
    try {
      if (!this.#makeRoomFor(draft.bytes)) return undefined;
      this.#lookAtDisk().bytes -= draft.bytes;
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
    if (file !== undefined) this.#note(key, true);
    return file;
  }

  release(key: VertexKey): void {
    this.#files.release(key);
  }

  drop(key: VertexKey): void {
    this.#files.remove(key);
    this.#note(key, false);
  }

  /** Deletes all vertices. A running job recomputes the ones it still needs. */
  clear(): void {
    for (const key of [...this.#files.keys]) this.#files.remove(key);
    this.#used.clear();
    this.#room.extendFor(0);
    this.#table.clearSync();
  }

  /** Memory for a value that is in the file when its put returns. */
  #memoryFor(bytes: number): Buffer {
    if (bytes > MAX_SEALING_BYTES) return Buffer.allocUnsafe(bytes);
    if (this.#sealed.length < bytes) this.#sealed = Buffer.allocUnsafeSlow(bytes);
    return this.#sealed.subarray(0, bytes);
  }

  /** A vertex was read or written now, or is not there. */
  #note(key: VertexKey, isThere: boolean): void {
    this.#used.delete(key);
    if (!isThere) return;
    this.#used.add(copyOf(key));
    for (const oldest of this.#used) {
      if (this.#used.size <= this.#mostUses) return;
      this.#used.delete(oldest);
    }
  }

  /** Removes the vertices that were used least of late until one of so many bytes fits; false if it never does. */
  #makeRoomFor(bytes: number): boolean {
    if (bytes > this.#quotaBytes) return false;
    let excessBytes = this.#storedBytes() + bytes - this.#quotaBytes;
    if (excessBytes <= 0) return true;
    for (const key of this.#leastUsed()) {
      if (this.#files.isHeld(key)) continue;
      excessBytes -= this.#remove(key);
      if (excessBytes <= 0) return true;
    }
    return false;
  }

  /** Returns the bytes of the vertex. */
  #remove(key: VertexKey): number {
    this.#note(key, false);
    const fileBytes = this.#files.remove(key);
    if (fileBytes > 0) return fileBytes;
    const bytes = this.#table.getBinaryFast(key)?.length ?? 0;
    this.#room.extendFor(0);
    this.#table.removeSync(key);
    return bytes;
  }

  /** Those that were not used of late, once round from where room was last made; then the others, the latest at the end. */
  *#leastUsed(): Iterable<VertexKey> {
    for (const key of this.#files.keys) if (!this.#used.has(key)) yield key;
    if (this.#stats().entryCount + this.#files.count > this.#used.size) {
      const begin = this.#cleared;
      yield* this.#unusedBetween(begin, undefined);
      yield* this.#unusedBetween(undefined, begin);
    }
    yield* this.#used;
  }

  *#unusedBetween(start: VertexKey | undefined, end: VertexKey | undefined): Iterable<VertexKey> {
    let next = start;
    for (;;) {
      const range = { ...(next && { start: next }), ...(end && { end }), limit: KEYS_AT_ONCE };
      const keys = [...(this.#table.getKeys(range) as Iterable<VertexKey>)].filter((key) => key !== next);
      for (const key of keys) {
        this.#cleared = key;
        if (!this.#used.has(key)) yield key;
      }
      next = keys.at(-1);
      if (next === undefined) return;
    }
  }

  /** What the vertices take, in LMDB by whole pages. */
  #storedBytes(): number {
    const { pageSize, treeBranchPageCount, treeLeafPageCount, overflowPages } = this.#stats();
    return pageSize * (treeBranchPageCount + treeLeafPageCount + overflowPages) + this.#files.totalBytes;
  }

  #stats(): TreeStats {
    return this.#table.getStats() as TreeStats;
  }

  #isSpareOnDisk(bytes: number): boolean {
    const spare = this.#lookAtDisk();
    if (bytes > spare.bytes) return false;
    spare.bytes -= bytes;
    return true;
  }

  /** The disk is looked at now and then; in between, what is written counts. */
  #lookAtDisk(): { bytes: number } {
    const nowMs = performance.now();
    if (this.#spareOnDisk === undefined || nowMs - this.#spareOnDisk.seenAtMs >= LOOK_AT_DISK_EVERY_MS) {
      const { freeBytes, totalBytes } = this.#disk();
      const spared = Math.min(MAX_SPARED_BYTES, totalBytes * SPARED_SHARE);
      this.#spareOnDisk = { bytes: freeBytes - spared, seenAtMs: nowMs };
    }
    return this.#spareOnDisk;
  }
}

/** A key is cut from a longer text, which it would keep in memory: more than twice its own size, for each vertex. */
const copyOf = (key: VertexKey): VertexKey => Buffer.from(key, "latin1").toString("latin1") as VertexKey;

/** What LMDB counts of one of its trees; the package has no type for it. */
interface TreeStats {
  readonly pageSize: number;
  readonly treeBranchPageCount: number;
  readonly treeLeafPageCount: number;
  readonly overflowPages: number;
  readonly entryCount: number;
}
