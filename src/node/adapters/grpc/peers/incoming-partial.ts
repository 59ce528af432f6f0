/**
 * Collects the chunks of a pulled partial: in memory while it is small, and then in a file of the store.
 *
 * Limiting the bytes in memory instead could deadlock, because a merge needs all its children at once. The file never
 * becomes a cached vertex: cached files are trusted, and only a merge validates a peer's rows.
 */

import { crc32 } from "node:zlib";
import { succeeds } from "../../../../base/or-else.js";
import type { PartialSource, ReceivingDraft } from "../../../../ports/stored-partial.js";
import { dataKey } from "../../../../runtime/encryption.js";
import { paceCollector } from "../../../../runtime/pace-collector.js";
import { releasePayload } from "../../../../runtime/release-buffer.js";
import { MIN_FILE_BYTES, SealedFileWriter } from "../../../../runtime/sealed-file.js";
import { MAX_RECORD_BYTES } from "../../../../wire/frames.js";

/**
 * - `too-large`: the partial has no file and exceeds {@link MAX_RECORD_BYTES}.
 * - `no-space`: the file could not be written, so the bytes so far are lost.
 */
export type ReceiveProblem = "too-large" | "no-space";

export class IncomingPartial {
  lengthBytes = 0;
  /** CRC-32 of the bytes so far. Undefined if a file is verified by the thread that merges it. */
  #checksum: number | undefined;
  /** Unset once it has been called. */
  #newDraft: (() => ReceivingDraft | undefined) | undefined;
  /** The chunks that are not in the file. */
  readonly #chunks: Uint8Array[] = [];
  #file: { readonly draft: ReceivingDraft; readonly writer: SealedFileWriter } | undefined;

  /** A slice is only ever merged, which verifies its file. An encrypted file has no checksum to verify. */
  constructor(newDraft: (() => ReceivingDraft | undefined) | undefined, isSlice: boolean) {
    this.#checksum = isSlice && dataKey() === undefined ? undefined : 0;
    this.#newDraft = newDraft;
  }

  /** Takes ownership of the chunk. */
  push(chunk: Uint8Array): ReceiveProblem | undefined {
    paceCollector(chunk.length);
    this.lengthBytes += chunk.length;
    if (this.#checksum !== undefined) this.#checksum = crc32(chunk, this.#checksum);
    this.#chunks.push(chunk);
    if (this.#file?.draft.reserve(chunk.length) === false) return "no-space";
    if (this.lengthBytes >= MIN_FILE_BYTES) this.#beginFile();
    if (this.#file === undefined) return this.lengthBytes > MAX_RECORD_BYTES ? "too-large" : undefined;
    try {
      for (const unwritten of this.#chunks.splice(0)) {
        this.#file.writer.write(unwritten);
        releasePayload(unwritten);
      }
      return undefined;
    } catch {
      return "no-space";
    }
  }

  #beginFile(): void {
    const draft = this.#newDraft?.();
    this.#newDraft = undefined;
    if (draft === undefined || !draft.reserve(this.lengthBytes)) return;
    this.#file = { draft, writer: new SealedFileWriter(draft.key, draft.path) };
  }

  /** Tests whether the bytes match the sender's checksum, unless that is left to the merge. */
  matches(checksum: number): boolean {
    if (this.#checksum !== undefined) return this.#checksum === checksum;
    const sumOf = (sum: number, chunk: Uint8Array): number => (chunk.length === 0 ? sum : crc32(chunk, sum));
    return this.#file !== undefined || this.#chunks.reduce(sumOf, 0) === checksum;
  }

  /** Returns the partial, given the sender's checksum. Its file, if it has one, then belongs to the caller. */
  finish(checksum: number): PartialSource | "no-space" {
    if (this.#file === undefined) {
      const [only] = this.#chunks;
      return only !== undefined && this.#chunks.length === 1 ? only : Buffer.concat(this.#chunks);
    }
    const { draft, writer } = this.#file;
    if (!succeeds(() => writer.finish(checksum))) return "no-space";
    this.#file = undefined;
    return { key: draft.key, path: draft.path, bytes: this.lengthBytes };
  }

  /** Deletes an unfinished file. */
  discard(): void {
    this.#file?.writer.discard();
    this.#file = undefined;
  }
}
