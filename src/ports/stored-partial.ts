/** Large partials in files, which threads write and read by themselves: no copy passes the event loop. */

import type { VertexKey } from "../base/ids.js";
import type { RowMarks } from "../engine/partial/row-marks.js";
import type { LeadingOrder, PartialSize } from "../job/hash-part.js";
import type { ScanCounters } from "../job/result.js";

/** A sealed partial in a file. */
export interface StoredPartial {
  readonly key: VertexKey;
  readonly path: string;
  /** Of the partial; the file has a checksum too. */
  readonly bytes: number;
  /** Of each table; absent where nobody knows them any more. */
  readonly marks?: readonly RowMarks[];
}

/** Where a thread may write a partial. What it writes is no vertex before {@link VertexFiles.keep} says so. */
export interface PartialDraft {
  readonly key: VertexKey;
  readonly path: string;
  /** A larger partial has no room. */
  readonly mostBytes: number;
  /** Of which its leaders are told; absent for none. */
  readonly leading?: LeadingOrder;
}

/** A draft that a thread has written. */
export interface WrittenPartial extends StoredPartial {
  readonly scanned: Pick<ScanCounters, "lines" | "unparsed">;
  readonly size: PartialSize;
}

/** What partials are read from: memory, or a file. */
export type PartialSource = Uint8Array | StoredPartial;

const PARTIALS_LOST = "partials-lost";

/** Inputs of a task are in files that are gone or damaged. */
export class PartialsLostError extends Error {
  readonly code = PARTIALS_LOST;
  readonly keys: readonly VertexKey[];

  constructor(keys: readonly VertexKey[]) {
    super(`the store has lost ${keys.length} of the vertices that were to be merged, such as ${keys[0]}`);
    this.name = "PartialsLostError";
    this.keys = keys;
  }
}

/** The keys of a {@link PartialsLostError}, which loses its class between threads; undefined for any other error. */
export const lostKeysOf = (error: Error): readonly VertexKey[] | undefined =>
  "code" in error && error.code === PARTIALS_LOST ? (error as PartialsLostError).keys : undefined;

/** The vertices of a store that are in files of their own. */
export interface VertexFiles {
  /** For the next value of a vertex. */
  draft(key: VertexKey): PartialDraft;
  /** Makes a draft the vertex's value, held as by {@link hold}. Undefined if there is no room: the draft is left alone. */
  keep(draft: StoredPartial): StoredPartial | undefined;
  /** Removes a draft. */
  discard(draft: StoredPartial): void;
  /** The file of a vertex, if it has one. It stays until it is released as often as it was held. */
  hold(key: VertexKey): StoredPartial | undefined;
  release(key: VertexKey): void;
  /** Removes a vertex whose file turned out to be gone or damaged. */
  drop(key: VertexKey): void;
}
