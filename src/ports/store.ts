/**
 * A node's persistent state: job records, cached vertices and small metadata. Every value has a checksum, and a value
 * that fails verification is treated as absent. Nodes use LMDB, and local queries use a map in memory.
 *
 * Contract suite: test/support/store.ts.
 */

import type { JobId, VertexKey } from "../base/ids.js";
import type { VertexFiles } from "./stored-partial.js";

export interface Store {
  /** Large vertices stored as separate files, if supported. The methods below include them. */
  readonly files?: VertexFiles;
  /** Returns all records. Called once at startup. */
  loadRecords(): ReadonlyMap<JobId, Uint8Array>;
  /** Calls `done(true)` only once the record would survive a power loss. */
  putRecord(id: JobId, record: Uint8Array, done: (durable: boolean) => void): void;
  deleteRecord(id: JobId): void;
  /** Returns a cached vertex or a time summary. They share one key space. */
  getVertex(key: VertexKey): Uint8Array | undefined;
  hasVertex(key: VertexKey): boolean;
  /** Returns a small metadata value, such as the member list. */
  getState(name: string): Uint8Array | undefined;
  /** Writes are ordered, but a crash may lose the latest ones. Calls `done(true)` once the value is durable. */
  putState(name: string, value: Uint8Array, done?: (durable: boolean) => void): void;
  /** Best effort: a lost vertex is recomputed. */
  putVertex(key: VertexKey, partial: Uint8Array): void;
}
