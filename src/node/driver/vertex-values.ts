/** The values of vertices that are here: in memory, in files that threads read, and in the store. */

import type { VertexKey } from "../../base/ids.js";
import type { Manifest } from "../../job/manifest.js";
import { NOTHING_SKIPPED, renumberSkipped, type SkippedRange } from "../../job/skipped.js";
import type { PartialHandle } from "../../ports/executor.js";
import type { Store } from "../../ports/store.js";
import type { PartialDraft, PartialSource, StoredPartial } from "../../ports/stored-partial.js";
import { PartialLoan } from "./partial-loan.js";

/** A loan: what the vertex is made of, to be merged by whoever needs it. */
type Value = PartialHandle | PartialSource | PartialLoan;

/** Ranges of files of a manifest. */
export interface SkippedOf {
  readonly manifest: Manifest;
  readonly ranges: readonly SkippedRange[];
}

const isStored = (value: Value): value is StoredPartial => "path" in value;

export class VertexValues {
  readonly #store: Store;
  readonly #isDurable: boolean;
  /** Files among them are held. */
  readonly #values = new Map<VertexKey, Value>();
  /** What of the values lacks bytes of its vertex. */
  readonly #skipped = new Map<VertexKey, SkippedOf>();

  constructor(store: Store, isDurable: boolean) {
    this.#store = store;
    this.#isDurable = isDurable;
  }

  has(key: VertexKey): boolean {
    return this.#values.has(key) || (this.#isDurable && this.#store.hasVertex(key));
  }

  /** The encoded partial. Undefined when the store lost it meanwhile, and for one that was never merged: it is computed then. */
  bytesOf(key: VertexKey): Uint8Array | undefined {
    const value = this.#values.get(key);
    if (value instanceof PartialLoan) return undefined;
    if (value !== undefined && !isStored(value)) return value instanceof Uint8Array ? value : value.encoded();
    const bytes = this.#store.getVertex(key);
    if (bytes === undefined) this.forget(key);
    return bytes;
  }

  /** Of a value in memory, without encoding it. */
  handleOf(key: VertexKey): PartialHandle | undefined {
    const value = this.#values.get(key);
    return value !== undefined && "encoded" in value ? value : undefined;
  }

  borrow(keys: readonly VertexKey[]): PartialLoan {
    const loan = new PartialLoan(this.#store.files);
    for (const key of keys) {
      if (this.#lendTo(loan, key)) continue;
      loan.lost.push(key);
      this.forget(key);
    }
    return loan;
  }

  #lendTo(loan: PartialLoan, key: VertexKey): boolean {
    const value = this.#values.get(key);
    if (value instanceof PartialLoan) {
      return value.sources.every((source) => {
        if (!(source instanceof Uint8Array)) return loan.addFile(key, source.key);
        loan.sources.push(source);
        return true;
      });
    }
    if ((value === undefined || isStored(value)) && loan.addFile(key)) return true;
    const bytes = this.bytesOf(key);
    if (bytes !== undefined) loan.sources.push(bytes);
    return bytes !== undefined;
  }

  /** Whether the vertex was never merged. */
  isUnmerged(key: VertexKey): boolean {
    return this.#values.get(key) instanceof PartialLoan;
  }

  /** Where a thread may write the value of a vertex; undefined where it is to hand it over. */
  draftFor(key: VertexKey): PartialDraft | undefined {
    return this.#isDurable ? this.#store.files?.draft(key) : undefined;
  }

  set(key: VertexKey, value: PartialHandle | Uint8Array | PartialLoan, skipped?: SkippedOf): void {
    const lacks = skipped !== undefined && skipped.ranges.length > 0;
    this.forget(key);
    this.#values.set(key, "encoded" in value ? this.#placed(value, lacks) : value);
    if (lacks) this.#skipped.set(key, skipped);
  }

  /** A draft becomes the vertex, or comes to memory: there is no room for it, or it is no vertex. */
  #placed(handle: PartialHandle, lacks: boolean): PartialHandle | PartialSource {
    const { written } = handle;
    if (written === undefined) return handle;
    const kept = lacks ? undefined : this.#store.files?.keep(written);
    if (kept !== undefined) return kept;
    const partial = handle.encoded();
    this.discard(handle);
    return partial;
  }

  /** Nobody wants what a thread may have written. */
  discard({ written }: PartialHandle): void {
    if (written !== undefined) this.#store.files?.discard(written);
  }

  /** Puts it into the store, unless it lacks something: that is this job's, and must not be taken for the vertex. */
  keep(key: VertexKey): void {
    const value = this.#values.get(key);
    if (!this.#isDurable || this.#skipped.has(key) || (value !== undefined && isStored(value))) return;
    const bytes = this.bytesOf(key);
    if (bytes !== undefined) this.#store.putVertex(key, bytes);
  }

  /** Has several values under one key, as long as they are needed. Of lost ones there is none, and a merge says so. */
  gather(key: VertexKey, of: readonly VertexKey[]): void {
    const loan = this.borrow(of);
    if (loan.lost.length === 0) this.set(key, loan);
    else loan.giveBack();
  }

  /** Has a value stay from now on: its file, or its bytes in memory. */
  lend(key: VertexKey): void {
    if (this.#values.has(key)) return;
    const value = this.#store.files?.hold(key) ?? this.#store.getVertex(key);
    if (value !== undefined) this.#values.set(key, value);
  }

  /** Files of a loan turned out to be gone or damaged. Returns the vertices that are lost with them. */
  lose(loan: PartialLoan, files: readonly VertexKey[]): readonly VertexKey[] {
    const vertices = loan.verticesOf(files);
    for (const vertex of vertices) this.forget(vertex);
    for (const file of files) this.#store.files?.drop(file);
    return vertices;
  }

  forget(key: VertexKey): void {
    this.#release(key);
    this.#values.delete(key);
    this.#skipped.delete(key);
  }

  #release(key: VertexKey): void {
    const value = this.#values.get(key);
    if (value instanceof PartialLoan) value.giveBack();
    else if (value !== undefined && isStored(value)) this.#store.files?.release(key);
  }

  isWhole(key: VertexKey): boolean {
    return !this.#skipped.has(key);
  }

  /** What the value lacks of its vertex, by the files of this manifest. */
  skippedOf(key: VertexKey, manifest: Manifest): readonly SkippedRange[] {
    const skipped = this.#skipped.get(key);
    return skipped === undefined ? NOTHING_SKIPPED : renumberSkipped(skipped.ranges, skipped.manifest, manifest);
  }
}
