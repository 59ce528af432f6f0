/**
 * Large partials in files. Worker threads read and write them directly, so the data never passes through the event
 * loop.
 */

import type { VertexKey } from "../base/ids.js";
import type { RowMarks } from "../engine/front/partials.js";
import type { PartialSize, TopKOrder } from "../job/hash-bucket.js";
import type { ScanCounters } from "../job/result.js";

/** A sealed partial in a file. */
export interface StoredPartial {
  readonly key: VertexKey;
  readonly path: string;
  /** Size of the partial, excluding the file's checksum. */
  readonly bytes: number;
  /** Row marks of each table, if they are still known. */
  readonly marks?: readonly RowMarks[];
  /** Set if the partial came from a peer, so that its rows must be validated before they are merged. */
  readonly isReceived?: true;
}

/** A file to which a thread may write a partial. It becomes a vertex only through {@link VertexFiles.keep}. */
export interface PartialDraft {
  readonly key: VertexKey;
  readonly path: string;
  /** Maximum size of the partial. */
  readonly maxBytes: number;
  /** If set, also compute the top-k candidates for this ordering. */
  readonly leading?: TopKOrder;
}

/** A file to which a peer's partial may be written as it arrives. */
export interface ReceivingDraft extends Pick<PartialDraft, "key" | "path"> {
  /** Reserves disk space for more bytes. Returns false if there is none, in which case they must not be written. */
  reserve(bytes: number): boolean;
}

/** A draft that a thread has written. */
export interface WrittenPartial extends StoredPartial {
  readonly scanned: Pick<ScanCounters, "lines" | "unparsed">;
  readonly size: PartialSize;
}

/** A partial, in memory or in a file. */
export type PartialSource = Uint8Array | StoredPartial;

export const lengthOf = (partial: PartialSource): number =>
  partial instanceof Uint8Array ? partial.length : partial.bytes;

const PARTIALS_LOST = "partials-lost";

/** Input files of a task are missing or corrupted. */
export class PartialsLostError extends Error {
  readonly code = PARTIALS_LOST;
  readonly keys: readonly VertexKey[];

  constructor(keys: readonly VertexKey[]) {
    super(`the store has lost ${keys.length} of the vertices to merge, such as ${keys[0]}`);
    this.name = "PartialsLostError";
    this.keys = keys;
  }
}

/**
 * Returns the keys of a {@link PartialsLostError}, or undefined for other errors. It tests the code, because errors
 * lose their class between threads.
 */
export const lostKeysOf = (error: Error): readonly VertexKey[] | undefined =>
  "code" in error && error.code === PARTIALS_LOST ? (error as PartialsLostError).keys : undefined;

/** The vertices that a store keeps in separate files. */
export interface VertexFiles {
  /** Reserves a draft for a vertex's next value. */
  draft(key: VertexKey): PartialDraft;
  /**
   * Reserves a draft, with a key of its own, for a partial from a peer. It is limited by disk space and not by
   * the cache size, and is deleted by its last `release`.
   */
  receive(): ReceivingDraft;
  /**
   * Commits a draft and pins it like {@link hold}. Returns undefined, leaving the draft in place, if the store is full.
   */
  keep(draft: StoredPartial): StoredPartial | undefined;
  /** Deletes a draft. */
  discard(draft: StoredPartial): void;
  /** Pins and returns a vertex's file, if it has one. Each call needs a matching `release`. */
  hold(key: VertexKey): StoredPartial | undefined;
  release(key: VertexKey): void;
  /** Removes a vertex whose file is missing or corrupted. */
  drop(key: VertexKey): void;
}
