/**
 * A simulated disk with production checksums. Writes are pending until their fsync, and a crash keeps a random subset
 * of them, some torn. The disk can be full, broken or slow, lose data and flip bits. Only synced writes are confirmed,
 * unless `lies` is set.
 */

import type { JobId, VertexKey } from "../../src/base/ids.js";
import { openValue, sealValue } from "../../src/base/sealed-value.js";
import type { Store } from "../../src/ports/store.js";
import type { RandomStream } from "../support/random-stream.js";
import type { SimulatedProcess } from "./simulated-process.js";
import type { SimulatedTime } from "./simulated-time.js";

const DEFAULT_FSYNC_MS = 3;
const recordKey = (id: string): string => `record/${id}`;
const vertexKey = (key: string): string => `vertex/${key}`;
const stateKey = (name: string): string => `state/${name}`;

interface Write {
  readonly key: string;
  /** Undefined means a deletion. */
  readonly sealed: Uint8Array | undefined;
}

export interface DiskOptions {
  /** The longest sync; 0 for a fast disk. */
  readonly fsyncMs: number;
  /** Fraction of the writes interrupted by a crash that are torn. */
  readonly tornWrites: number;
  /** Confirms before the sync. */
  readonly lies?: boolean;
  /** Drops all writes of node state. */
  readonly forgetsState?: boolean;
  /** Returns values even if their checksum is wrong. */
  readonly isTrusting?: boolean;
}

export class SimulatedDisk {
  readonly #time: SimulatedTime;
  readonly #random: RandomStream;
  readonly #options: DiskOptions;
  /** What is certain to survive a crash. */
  readonly #synced = new Map<string, Uint8Array>();
  /** What the running process reads. */
  #visible = new Map<string, Uint8Array>();
  #pending: Write[] = [];
  /** No space is left. */
  isFull = false;
  /** Every access is an I/O error. */
  isBroken = false;
  tornWrites = 0;
  slowSyncs = 0;
  readonly #refused = new Map<JobId, Uint8Array>();
  /** Caches the content of sealed values, because the invariant checks reread all disks constantly. */
  readonly #opened = new WeakMap<Uint8Array, Uint8Array | undefined>();
  /** Called for every record that is written but not yet synced. */
  onRecordPending: () => void = () => undefined;

  constructor(time: SimulatedTime, random: RandomStream, options: DiskOptions) {
    this.#time = time;
    this.#random = random;
    this.#options = options;
  }

  /** The job's last record that the disk rejected, or undefined if there was none or it has been stored since. */
  refusedRecordOf(id: JobId): Uint8Array | undefined {
    return this.#refused.get(id);
  }

  /** Simulates a crash. Some unsynced writes survive, intact or torn. */
  crash(): void {
    for (const write of this.#pending.splice(0)) if (this.#random.chance(0.5)) this.#apply(this.#maybeTorn(write));
    this.#visible = new Map(this.#synced);
  }

  /** A new, empty disk. */
  wipe(): void {
    this.#pending = [];
    this.#synced.clear();
    this.crash();
  }

  /** Flips bits in one value. Returns its key, or undefined if the disk is empty. */
  flipBits(random: RandomStream): string | undefined {
    const keys = [...this.#synced.keys()];
    if (keys.length === 0) return undefined;
    const key = random.pick(keys);
    const damaged = Uint8Array.from(this.#synced.get(key) ?? []);
    const at = random.integer(0, damaged.length - 1);
    damaged[at] = (damaged[at] ?? 0) ^ (1 << random.integer(0, 7));
    this.#synced.set(key, damaged);
    if (this.#visible.has(key)) this.#visible.set(key, damaged);
    return key;
  }

  /** The job's record as a crash would leave it. */
  recordOf(id: JobId): Uint8Array | undefined {
    return this.#read(this.#synced, recordKey(id));
  }

  /** The value that a process would find under this name after a crash. */
  stateOf(name: string): Uint8Array | undefined {
    return this.#read(this.#synced, stateKey(name));
  }

  open(process: SimulatedProcess): Store {
    const visible = this.#visible;
    const verified = new Set<string>();
    const get = (key: string): Uint8Array | undefined => (this.isBroken ? undefined : this.#read(visible, key));
    const put = (key: string, sealed: Uint8Array | undefined, done: (durable: boolean) => void): void => {
      if (!this.isFull && !this.isBroken) {
        if (sealed === undefined) visible.delete(key);
        else visible.set(key, sealed);
      }
      this.#write(process, { key, sealed }, done);
    };
    const getVertex = (key: VertexKey): Uint8Array | undefined => {
      const partial = get(vertexKey(key));
      if (partial === undefined) verified.delete(key);
      else verified.add(key);
      return partial;
    };
    const nothing = (): void => undefined;
    return {
      loadRecords: () => {
        const ids = [...visible.keys()].filter((key) => key.startsWith(recordKey("")));
        return new Map(
          ids.flatMap((key) => {
            const record = this.#read(visible, key);
            return record === undefined ? [] : [[key.slice(recordKey("").length) as JobId, record]];
          }),
        );
      },
      putRecord: (id, record, done) => {
        if (this.isFull || this.isBroken) this.#refused.set(id, record);
        const refused = this.#refused.get(id);
        put(recordKey(id), sealValue(recordKey(id), record), (durable) => {
          // A sync may be slow, and does not cover writes that were rejected after it started.
          if (durable && this.#refused.get(id) === refused) this.#refused.delete(id);
          done(durable);
        });
        this.onRecordPending();
      },
      deleteRecord: (id) => put(recordKey(id), undefined, nothing),
      getState: (name) => get(stateKey(name)),
      putState: (name, value, done = nothing) => {
        if (this.#options.forgetsState !== true) put(stateKey(name), sealValue(stateKey(name), value), done);
      },
      getVertex,
      hasVertex: (key) => verified.has(key) || getVertex(key) !== undefined,
      putVertex: (key: VertexKey, partial) => put(vertexKey(key), sealValue(vertexKey(key), partial), nothing),
    };
  }

  #read(values: ReadonlyMap<string, Uint8Array>, key: string): Uint8Array | undefined {
    const sealed = values.get(key);
    if (sealed === undefined) return undefined;
    if (this.#options.isTrusting === true) return sealed.subarray(4);
    if (!this.#opened.has(sealed)) this.#opened.set(sealed, openValue(key, sealed));
    return this.#opened.get(sealed);
  }

  #write(process: SimulatedProcess, write: Write, done: (durable: boolean) => void): void {
    const canWrite = !this.isFull && !this.isBroken;
    if (canWrite) this.#pending.push(write);
    const lies = this.#options.lies === true;
    if (lies) done(true);
    const sync = process.guard(() => {
      // A sync covers all earlier writes.
      const at = this.#pending.indexOf(write);
      for (const earlier of this.#pending.splice(0, at + 1)) this.#apply(earlier);
      if (!lies) done(canWrite);
    });
    if (this.#options.fsyncMs > DEFAULT_FSYNC_MS) this.slowSyncs += 1;
    this.#time.schedule(this.#random.between(0.1, Math.max(DEFAULT_FSYNC_MS, this.#options.fsyncMs)), sync);
  }

  #apply({ key, sealed }: Write): void {
    if (sealed === undefined) this.#synced.delete(key);
    else this.#synced.set(key, sealed);
  }

  /** LMDB is copy-on-write, so a torn write keeps the old value. A torn new value exists but is corrupt. */
  #maybeTorn(write: Write): Write {
    const { key, sealed } = write;
    if (sealed === undefined || !this.#random.chance(this.#options.tornWrites)) return write;
    this.tornWrites += 1;
    return { key, sealed: this.#synced.get(key) ?? sealed.slice(0, this.#random.integer(0, sealed.length - 1)) };
  }
}
