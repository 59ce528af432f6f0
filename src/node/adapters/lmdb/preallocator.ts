/**
 * Preallocates space in an LMDB file so that commits never hit a full disk, even if another process fills it
 * concurrently. A failed write can corrupt memory in lmdb 3.5.6, where `mdb_page_flush` overflows its error buffer.
 */

import { closeSync, fstatSync, openSync, writeSync } from "node:fs";
import type { RootDatabase } from "lmdb";

/** A commit's overhead: B-tree pages and the free list. */
export const COMMIT_OVERHEAD_BYTES = 1024 ** 2;

export class Preallocator {
  readonly #root: RootDatabase<Uint8Array, string>;
  /** Opened in append mode, so that zeros never overwrite data that LMDB has just written. */
  readonly #file: number;
  #fileBytes: number;

  constructor(root: RootDatabase<Uint8Array, string>, path: string) {
    this.#root = root;
    this.#file = openSync(path, "a");
    this.#fileBytes = fstatSync(this.#file).size;
  }

  /**
   * Extends the file for a commit of `bytes` bytes, which must include pending writes. Throws if the file cannot grow;
   * the caller must not write in that case.
   */
  extendFor(bytes: number): void {
    const neededBytes = this.pageBytes + bytes + COMMIT_OVERHEAD_BYTES;
    while (this.#fileBytes < neededBytes) {
      const zeros = ZEROS.subarray(0, neededBytes - this.#fileBytes);
      this.#fileBytes += writeSync(this.#file, zeros);
    }
  }

  /** The size of all pages that LMDB has written, including those that are free again. It never decreases. */
  get pageBytes(): number {
    const { lastPageNumber, pageSize } = this.#root.getStats() as EnvironmentStats;
    return (lastPageNumber + 1) * pageSize;
  }

  /** The current size of the file, which LMDB may also extend. */
  get fileBytes(): number {
    return fstatSync(this.#file).size;
  }

  close(): void {
    closeSync(this.#file);
  }
}

const ZEROS = Buffer.alloc(1024 ** 2);

/** The result of `getStats` on an environment, for which the package has no type. */
interface EnvironmentStats {
  readonly lastPageNumber: number;
  readonly pageSize: number;
}
