/**
 * Stores large vertices in files written by the scan threads. A file is named after its key and contains a sealed
 * value. Leftover drafts are removed at startup. `VertexCache` decides what to evict.
 */

import { mkdirSync, readdirSync, renameSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import type { VertexKey } from "../../../base/ids.js";
import type { RowMarks } from "../../../engine/front/partials.js";
import type { StoredPartial } from "../../../ports/stored-partial.js";
import { removeFile } from "../../../runtime/replace-file.js";
import { isSealedFile, readSealedFile, sealedFileBytes } from "../../../runtime/sealed-file.js";

const DRAFT = ".draft";

/** A received file keeps the name of a draft, so it does not survive a restart. */
export const isReceived = (key: VertexKey): boolean => key.endsWith(DRAFT);

/** Received files are temporary, so they neither count toward the cache size nor evict vertices. */
const cachedBytes = (key: VertexKey, bytes = 0): number => (isReceived(key) ? 0 : bytes);

export class VertexFiles {
  readonly #directory: string;
  /** The size of each partial. */
  readonly #bytes = new Map<VertexKey, number>();
  /** Row marks, available only for files written by this process. */
  readonly #marks = new Map<VertexKey, readonly RowMarks[]>();
  /** Files from an earlier run, which may have lost power. Each is verified before its first use. */
  readonly #unverified = new Set<VertexKey>();
  /** Reference counts of the files in use. */
  readonly #holds = new Map<VertexKey, number>();
  totalBytes = 0;
  heldBytes = 0;
  #nextDraft = 0;

  /** Creates the directory if necessary. Throws on I/O errors. */
  constructor(directory: string) {
    this.#directory = directory;
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    for (const name of readdirSync(directory)) {
      const bytes = sealedFileBytes(statSync(join(directory, name)).size);
      if (name.endsWith(DRAFT) || bytes < 0) rmSync(join(directory, name), { force: true });
      else this.#add(name as VertexKey, bytes);
    }
    for (const key of this.#bytes.keys()) this.#unverified.add(key);
  }

  get count(): number {
    return this.#bytes.size;
  }

  get keys(): Iterable<VertexKey> {
    return this.#bytes.keys();
  }

  has(key: VertexKey): boolean {
    if (this.#unverified.delete(key) && !isSealedFile(key, this.#pathOf(key))) this.remove(key);
    return this.#bytes.has(key);
  }

  isHeld(key: VertexKey): boolean {
    return this.#holds.has(key);
  }

  /** Returns a unique path, because an abandoned thread may still be writing an earlier draft. */
  draftPath(key: VertexKey): string {
    return this.#pathOf(this.draftKey(key));
  }

  /** Returns a unique key whose file is deleted by its last {@link release}. */
  draftKey(prefix: string): VertexKey {
    this.#nextDraft += 1;
    return `${prefix}.${this.#nextDraft}${DRAFT}` as VertexKey;
  }

  /** Throws on I/O errors. */
  put({ key, path, bytes, marks }: StoredPartial): void {
    renameSync(path, this.#pathOf(key));
    this.#forget(key);
    this.#add(key, bytes);
    if (marks !== undefined) this.#marks.set(key, marks);
  }

  hold(key: VertexKey): StoredPartial | undefined {
    const bytes = this.has(key) ? this.#bytes.get(key) : undefined;
    if (bytes === undefined) return undefined;
    const holds = this.#holds.get(key) ?? 0;
    if (holds === 0) this.heldBytes += cachedBytes(key, bytes);
    this.#holds.set(key, holds + 1);
    const marks = this.#marks.get(key);
    const file = { key, path: this.#pathOf(key), bytes };
    return isReceived(key) ? { ...file, isReceived: true } : { ...file, ...(marks === undefined ? {} : { marks }) };
  }

  release(key: VertexKey): void {
    const holds = this.#holds.get(key) ?? 0;
    if (holds > 1) this.#holds.set(key, holds - 1);
    else if (this.#holds.delete(key)) this.heldBytes -= cachedBytes(key, this.#bytes.get(key));
    if (holds === 1 && isReceived(key)) this.remove(key);
  }

  /** Returns undefined, and removes the entry, if the file is missing or damaged. */
  read(key: VertexKey): Uint8Array | undefined {
    if (!this.#bytes.has(key)) return undefined;
    this.#unverified.delete(key);
    const partial = readSealedFile(key, this.#pathOf(key));
    if (partial === undefined) this.remove(key);
    return partial;
  }

  /** Returns the number of bytes freed. */
  remove(key: VertexKey): number {
    const bytes = this.#forget(key);
    if (bytes > 0) removeFile(this.#pathOf(key));
    return bytes;
  }

  #add(key: VertexKey, bytes: number): void {
    this.#bytes.set(key, bytes);
    this.totalBytes += cachedBytes(key, bytes);
    if (this.#holds.has(key)) this.heldBytes += cachedBytes(key, bytes);
  }

  #forget(key: VertexKey): number {
    const bytes = this.#bytes.get(key) ?? 0;
    this.#unverified.delete(key);
    this.#bytes.delete(key);
    this.#marks.delete(key);
    this.totalBytes -= cachedBytes(key, bytes);
    if (this.#holds.has(key)) this.heldBytes -= cachedBytes(key, bytes);
    return bytes;
  }

  #pathOf(key: VertexKey): string {
    return join(this.#directory, key);
  }
}
