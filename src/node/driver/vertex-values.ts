/** The vertex values on this node: in memory, in files and in the store. */

import type { VertexKey } from "../../base/ids.js";
import type { Manifest } from "../../job/manifest.js";
import { NOTHING_SKIPPED, renumberSkipped, type SkippedRange } from "../../job/skipped.js";
import type { PartialOrigin, PullResponder } from "../../ports/exchange.js";
import type { PartialHandle } from "../../ports/executor.js";
import type { Store } from "../../ports/store.js";
import type { PartialDraft, PartialSource, ReceivingDraft, StoredPartial } from "../../ports/stored-partial.js";
import { PartialLoan } from "./partial-loan.js";

/** A loan represents a vertex whose merge is deferred until it is used. */
type Value = PartialHandle | PartialSource | PartialLoan;

/** Skipped ranges, with the manifest that their file indexes refer to. */
export interface SkippedOf {
  readonly manifest: Manifest;
  readonly ranges: readonly SkippedRange[];
}

const isStored = (value: Value): value is StoredPartial => "path" in value;

export class VertexValues {
  readonly #store: Store;
  readonly #isDurable: boolean;
  /** Values in files are pinned. The file of a received value has a key of its own. */
  readonly #values = new Map<VertexKey, Value>();
  /** The ranges missing from each incomplete value. */
  readonly #skipped = new Map<VertexKey, SkippedOf>();

  constructor(store: Store, isDurable: boolean) {
    this.#store = store;
    this.#isDurable = isDurable;
  }

  has(key: VertexKey): boolean {
    return this.#values.has(key) || (this.#isDurable && this.#store.hasVertex(key));
  }

  /** Returns the encoded partial, or undefined if it was lost or is not merged yet. The caller must then compute it. */
  bytesOf(key: VertexKey): Uint8Array | undefined {
    const value = this.#values.get(key);
    if (value instanceof PartialLoan) return undefined;
    if (value !== undefined && !isStored(value)) return value instanceof Uint8Array ? value : value.encoded();
    const bytes = this.#store.getVertex(value?.key ?? key);
    if (bytes === undefined) this.forget(key);
    return bytes;
  }

  /** Replies to a pull without loading a file. Returns false if the value was lost or is not merged yet. */
  send(key: VertexKey, responder: PullResponder, origin: PartialOrigin): boolean {
    if (this.isUnmerged(key)) return false;
    const loan = this.borrow([key]);
    const [partial] = loan.sources;
    if (partial instanceof Uint8Array) responder.partial(partial, origin);
    else if (partial !== undefined) responder.partial(partial, origin, () => this.#drop(key, partial));
    loan.release();
    return partial !== undefined;
  }

  #drop(key: VertexKey, file: StoredPartial): void {
    this.forget(key);
    this.#store.files?.drop(file.key);
  }

  /** Returns the handle of a value in memory, without encoding it. */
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
    if ((value === undefined || isStored(value)) && loan.addFile(key, value?.key)) return true;
    const bytes = this.bytesOf(key);
    if (bytes !== undefined) loan.sources.push(bytes);
    return bytes !== undefined;
  }

  /** Tests whether the vertex's merge was deferred. */
  isUnmerged(key: VertexKey): boolean {
    return this.#values.get(key) instanceof PartialLoan;
  }

  /** Returns a file that a thread may write the value to, or undefined if the value must be returned in memory. */
  draftFor(key: VertexKey): PartialDraft | undefined {
    return this.#isDurable ? this.#store.files?.draft(key) : undefined;
  }

  /** Returns a file that a peer's partial may be written to. */
  readonly newDraft = (): ReceivingDraft | undefined => (this.#isDurable ? this.#store.files?.receive() : undefined);

  /** Sets a value from a peer. If its draft cannot be committed, the key stays unset and the merge reports the loss. */
  receive(key: VertexKey, partial: PartialSource, skipped: SkippedOf): void {
    const value = partial instanceof Uint8Array ? partial : this.#store.files?.keep(partial);
    if (value !== undefined) this.set(key, value, skipped);
    else if (isStored(partial)) this.#store.files?.discard(partial);
  }

  set(key: VertexKey, value: Value, skipped?: SkippedOf): void {
    const isIncomplete = skipped !== undefined && skipped.ranges.length > 0;
    this.forget(key);
    this.#values.set(key, "encoded" in value ? this.#commit(value, isIncomplete) : value);
    if (isIncomplete) this.#skipped.set(key, skipped);
  }

  /** Commits a draft file. It is loaded into memory instead if the value is incomplete or the store is full. */
  #commit(handle: PartialHandle, isIncomplete: boolean): PartialHandle | PartialSource {
    const { written } = handle;
    if (written === undefined) return handle;
    const kept = isIncomplete ? undefined : this.#store.files?.keep(written);
    if (kept !== undefined) return kept;
    const partial = handle.encoded();
    this.discard(handle);
    return partial;
  }

  /** Deletes the draft file of a handle, if it has one. */
  discard({ written }: PartialHandle): void {
    if (written !== undefined) this.#store.files?.discard(written);
  }

  /** Caches a value in the store. An incomplete value is specific to its job and is never cached. */
  keep(key: VertexKey): void {
    const value = this.#values.get(key);
    if (!this.#isDurable || this.#skipped.has(key) || (value !== undefined && isStored(value))) return;
    const bytes = this.bytesOf(key);
    if (bytes !== undefined) this.#store.putVertex(key, bytes);
  }

  /** Groups several values under one key. If any is lost, the key stays unset and the merge reports the loss. */
  gather(key: VertexKey, of: readonly VertexKey[]): void {
    const loan = this.borrow(of);
    if (loan.lost.length === 0) this.set(key, loan);
    else loan.release();
  }

  /** Pins a value's file, or loads its bytes into memory. */
  lend(key: VertexKey): void {
    if (this.#values.has(key)) return;
    const value = this.#store.files?.hold(key) ?? this.#store.getVertex(key);
    if (value !== undefined) this.#values.set(key, value);
  }

  /** Drops files of a loan that are missing or corrupted. Returns the affected vertices. */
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
    if (value instanceof PartialLoan) value.release();
    else if (value !== undefined && isStored(value)) this.#store.files?.release(value.key);
  }

  isWhole(key: VertexKey): boolean {
    return !this.#skipped.has(key);
  }

  /** Returns the ranges missing from a value, with the file indexes of the given manifest. */
  skippedOf(key: VertexKey, manifest: Manifest): readonly SkippedRange[] {
    const skipped = this.#skipped.get(key);
    return skipped === undefined ? NOTHING_SKIPPED : renumberSkipped(skipped.ranges, skipped.manifest, manifest);
  }
}
