/**
 * A node's persistent store. One LMDB file holds job records and node state, and is durable. A second file, with a
 * directory for large values, caches finished vertices. Every value has a checksum or, with a data key, is encrypted.
 */

import { chmodSync, readdirSync, rmSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import type { DiskSpace } from "../../../base/disk-space.js";
import type { JobId, VertexKey } from "../../../base/ids.js";
import { succeeds } from "../../../base/or-else.js";
import type { Store } from "../../../ports/store.js";
import type { VertexFiles as VertexFilesPort } from "../../../ports/stored-partial.js";
import { dataKey, type Key } from "../../../runtime/encryption.js";
import { syncToDisk } from "../../../runtime/replace-file.js";
import { convertFiles } from "../../data-dir/convert-files.js";
import { UnusableDataDirError } from "../../data-dir/data-dir-lock.js";
import type { DataKeys } from "../../data-dir/key-file.js";
import { ConfigError } from "../../settings/config.js";
import { diskUseAt } from "./disk.js";
import {
  clearDamaged,
  closeEnvironment,
  type Damaged,
  type Environment,
  ForeignStoreError,
  openEnvironment,
  readSealed,
  storedValue,
  UncheckedStoreError,
} from "./environment.js";
import { beginErasure, endErasure, hasUnfinishedErasure, recreateCache } from "./free-pages.js";
import {
  convertRecords,
  keyInUse,
  openRecordTables,
  RECORD_TABLE_NAMES,
  type RecordTables,
  removeCopy,
} from "./record-tables.js";
import { VertexCache, type VertexCacheOptions } from "./vertex-cache.js";
import { VertexFiles } from "./vertex-files.js";

const RECORDS_FILE = "store.lmdb";
const VERTICES_FILE = "vertices.lmdb";
const VERTICES_DIRECTORY = "vertices";

/** Free space required in addition to the value, because copy-on-write file systems allocate on overwrite. */
const SPARE_BYTES = 128 * 1024;

/** Allowance for the B-tree pages that one write modifies. */
const PATH_BYTES = 32 * 1024;

export interface OpenedStore {
  readonly store: LmdbStore;
  /** The damaged files that were moved aside. */
  readonly damaged: readonly Damaged[];
  /** Whether an existing store was encrypted, decrypted or given another key. */
  readonly wasConverted: boolean;
  /** The path of a damaged records file that was moved aside at this start, and that the data key may not protect. */
  readonly unconverted: string | undefined;
}

export interface StoreOptions extends Partial<VertexCacheOptions> {
  /** The key that the store may have instead of the process's data key. */
  readonly oldKey?: Key | undefined;
}

/**
 * Opens or creates the store, and converts the data directory to the process's data key if necessary. The caller must
 * hold the data directory lock. Throws a `ForeignStoreError`, an `UncheckedStoreError`, an
 * {@link UnusableDataDirError}, or a {@link ConfigError} for a wrong or missing key.
 */
export async function openLmdbStore(dataDir: string, options: StoreOptions = {}): Promise<OpenedStore> {
  const records = join(dataDir, RECORDS_FILE);
  const vertices = join(dataDir, VERTICES_FILE);
  try {
    const isStoreFile = (name: string): boolean => name.startsWith(RECORDS_FILE) || name.startsWith(VERTICES_DIRECTORY);
    for (const name of readdirSync(dataDir).filter(isStoreFile)) hideFromOthers(join(dataDir, name));
    const damaged = await Promise.all([
      clearDamaged(records, RECORD_TABLE_NAMES),
      clearDamaged(vertices, ["vertices"]),
    ]);
    const keys = { key: dataKey(), oldKey: options.oldKey };
    const movedAside = damaged[0]?.movedTo;
    const { durable, wasConverted } = await openRecords(dataDir, keys, movedAside);
    const cached = openEnvironment(vertices, true);
    const { disk = () => diskUseAt(dataDir) } = options;
    const files = new VertexFiles(join(dataDir, VERTICES_DIRECTORY));
    const store = new LmdbStore(dataDir, durable, cached, new VertexCache(cached, files, { ...options, disk }), disk);
    // If the disk is full, the next start tries again.
    if (hasUnfinishedErasure(dataDir)) await store.eraseDeleted().catch(() => undefined);
    return {
      store,
      damaged: damaged.filter((file) => file !== null),
      wasConverted,
      unconverted: keys.key && movedAside,
    };
  } catch (error) {
    if ([ForeignStoreError, UncheckedStoreError, ConfigError].some((known) => error instanceof known)) throw error;
    throw new UnusableDataDirError(dataDir, error);
  }
}

/** A conversion replaces the records file last, so after a crash, the next start repeats it. */
async function openRecords(
  dataDir: string,
  keys: DataKeys,
  movedAside: string | undefined,
): Promise<{ durable: Environment; wasConverted: boolean }> {
  const path = join(dataDir, RECORDS_FILE);
  removeCopy(path);
  const found = openEnvironment(path, false);
  const isNew = found.root.getKeysCount({ limit: 1 }) === 0;
  let durable: Environment | undefined;
  try {
    // A new store, as after --new-identity, does not show which key the kept logs have. Files under another key are skipped.
    if (isNew && keys.oldKey !== undefined) convertFiles(dataDir, keys, true);
    const change = { key: keys.key, oldKey: keyInUse(found, keys, dataDir) };
    if (change.oldKey === change.key) durable = found;
    else {
      // Damaged copies cannot be converted. The one from this start is kept, because it is the only copy of the records.
      const isObsolete = (name: string): boolean =>
        [VERTICES_FILE, VERTICES_DIRECTORY].includes(name) ||
        name.startsWith(`${VERTICES_FILE}.damaged`) ||
        (name.startsWith(`${RECORDS_FILE}.damaged`) && name !== basename(movedAside ?? ""));
      for (const name of readdirSync(dataDir).filter(isObsolete)) rmSync(join(dataDir, name), { recursive: true });
      convertFiles(dataDir, keys, change.oldKey !== undefined);
      durable = await convertRecords(found, path, change);
      syncToDisk(dataDir);
    }
  } finally {
    if (durable !== found) await closeEnvironment(found);
  }
  return { durable, wasConverted: durable !== found && !isNew };
}

/** The stores have log text and the URLs of alert receivers. Earlier releases let others read them, as the data directory may allow. */
function hideFromOthers(path: string): void {
  // Only the file's owner can change its mode, and some file systems have no modes.
  succeeds(() => chmodSync(path, statSync(path).mode & 0o700));
}

class LmdbStore implements Store {
  readonly #dataDir: string;
  #durable: Environment;
  #cached: Environment;
  readonly #key = dataKey();
  #tables: RecordTables;
  readonly #vertices: VertexCache;
  readonly #disk: () => DiskSpace;
  /** Bytes of uncommitted writes to the records file. */
  #pendingBytes = 0;
  /** Set while the records file is being replaced. Writes wait for it. Never rejects. */
  #erasing: Promise<unknown> | undefined;
  readonly #writes = new Set<Promise<unknown>>();

  constructor(
    dataDir: string,
    durable: Environment,
    cached: Environment,
    vertices: VertexCache,
    disk: () => DiskSpace,
  ) {
    this.#dataDir = dataDir;
    this.#durable = durable;
    this.#cached = cached;
    this.#tables = openRecordTables(durable, this.#key);
    this.#vertices = vertices;
    this.#disk = disk;
  }

  loadRecords(): ReadonlyMap<JobId, Uint8Array> {
    const records = new Map<JobId, Uint8Array>();
    for (const key of this.#tables.records.getKeys()) {
      const record = readSealed(this.#tables.records, key, this.#key);
      if (record !== undefined) records.set(key as JobId, record);
    }
    return records;
  }

  putRecord(id: JobId, record: Uint8Array, done: (durable: boolean) => void): void {
    this.#write(record.length, () => this.#tables.records.put(id, storedValue(id, record, this.#key))).then(done);
  }

  deleteRecord(id: JobId): void {
    // If this fails, the record is loaded and deleted again at the next start.
    void this.#write(0, () => this.#tables.records.remove(id));
  }

  getState(name: string): Uint8Array | undefined {
    return readSealed(this.#tables.states, name, this.#key);
  }

  putState(name: string, value: Uint8Array, done?: (durable: boolean) => void): void {
    // On a full disk, the state is not persisted and the node keeps running.
    void this.#write(value.length, () => this.#tables.states.put(name, storedValue(name, value, this.#key))).then(done);
  }

  /** Resolves with whether the write succeeded. */
  async #write(valueBytes: number, write: () => Promise<boolean>): Promise<boolean> {
    while (this.#erasing !== undefined) await this.#erasing;
    const writing = this.#commit(valueBytes, write);
    this.#writes.add(writing);
    return await writing.finally(() => this.#writes.delete(writing));
  }

  async #commit(valueBytes: number, write: () => Promise<boolean>): Promise<boolean> {
    const bytes = valueBytes + PATH_BYTES;
    this.#pendingBytes += bytes;
    try {
      if (this.#disk().freeBytes < valueBytes + SPARE_BYTES) return false;
      this.#durable.preallocator.extendFor(this.#pendingBytes);
      await write();
      return true;
    } catch {
      return false;
    } finally {
      this.#pendingBytes -= bytes;
    }
  }

  get cache(): Pick<VertexCache, "quotaBytes" | "reserve"> {
    return this.#vertices;
  }

  get files(): VertexFilesPort {
    return this.#vertices;
  }

  getVertex(key: VertexKey): Uint8Array | undefined {
    return this.#vertices.get(key);
  }

  hasVertex(key: VertexKey): boolean {
    return this.#vertices.has(key);
  }

  putVertex(key: VertexKey, partial: Uint8Array): void {
    this.#vertices.put(key, partial);
  }

  /** Deletes every cached vertex and time summary. Throws if the disk fails. */
  clearVertices(): void {
    this.#vertices.clear();
  }

  /** Clears the cache, and removes all deleted values from the files. Rejects if the disk fails; the next start then tries again. */
  async eraseDeleted(): Promise<void> {
    while (this.#erasing !== undefined) await this.#erasing;
    const erasing = this.#erase();
    this.#erasing = erasing
      .catch(() => undefined)
      .then(() => {
        this.#erasing = undefined;
      });
    await erasing;
  }

  async #erase(): Promise<void> {
    const [durable, cached] = [this.#durable, this.#cached];
    beginErasure(this.#dataDir);
    this.#vertices.clear();
    const empty = recreateCache(join(this.#dataDir, VERTICES_FILE));
    this.#vertices.moveTo(empty);
    this.#cached = empty;
    await Promise.all([closeEnvironment(cached), ...this.#writes]);
    this.#durable = await convertRecords(durable, join(this.#dataDir, RECORDS_FILE), {
      key: this.#key,
      oldKey: this.#key,
    });
    this.#tables = openRecordTables(this.#durable, this.#key);
    await closeEnvironment(durable);
    syncToDisk(this.#dataDir);
    endErasure(this.#dataDir);
  }

  /** Returns the disk usage and the size of the store. Throws on I/O errors. */
  diskUse(): DiskSpace & { readonly storeBytes: Record<"records" | "vertices", number> } {
    const storeBytes = { records: this.#durable.preallocator.fileBytes, vertices: this.#vertices.storedBytes };
    return { ...this.#disk(), storeBytes };
  }

  async close(): Promise<void> {
    while (this.#erasing !== undefined) await this.#erasing;
    await Promise.all([this.#durable, this.#cached].map(closeEnvironment));
  }
}
