/** Compares a plain file byte for byte with the content of a compressed file, which may still be growing. */

import { setImmediate } from "node:timers/promises";
import { createGunzip } from "node:zlib";
import type { Encoding } from "../../job/manifest.js";
import { decodedText } from "../decoding/decoded-text.js";
import { DecodingError } from "../decoding/decoding-error.js";
import type { Parts } from "../decoding/parts.js";
import { readerAt, readInto, readRange } from "../files/read-at.js";
import { GrowingBytes, PAUSED } from "./growing-bytes.js";

/**
 * `same`: the content so far is a prefix of the plain file, and more may follow. The other states are final:
 * - `whole`: the complete content is a prefix of the plain file.
 * - `cut-off`: the compressed file is truncated.
 * - `different`: the content differs.
 */
export type ComparisonState = "same" | "whole" | "cut-off" | "different";

/** The comparison yields to the event loop after this many bytes. */
const YIELD_EVERY_BYTES = 8 * 1024 * 1024;

/** Number of bytes that are compared again after the plain file changes. An append leaves them intact. */
const PAGE_BYTES = 4 * 1024;

export class CompressedComparison {
  readonly #bytes = new GrowingBytes();
  readonly #text: AsyncIterator<Uint8Array>;
  /** The pending read from the decoder. */
  #next: Promise<IteratorResult<Uint8Array>> | undefined;
  #state: ComparisonState = "same";
  readonly #maxBytes: number;
  #comparedBytes = 0;
  /** The last bytes that were compared. */
  #lastPage: Uint8Array = new Uint8Array();

  /** A file that decompresses to more than `maxBytes` is reported as `cut-off`. */
  constructor(encoding: Encoding, maxBytes = Number.POSITIVE_INFINITY) {
    this.#maxBytes = maxBytes;
    const text =
      encoding === "gzip" ? gunzip(this.#bytes.parts()) : decodedText(encoding, this.#bytes.parts(), DECODING);
    this.#text = text[Symbol.asyncIterator]();
  }

  get state(): ComparisonState {
    return this.#state;
  }

  get comparedBytes(): number {
    return this.#comparedBytes;
  }

  /** Whether the comparison still holds for a plain file that has changed. Throws a system error. */
  isStillValidFor(plain: number): boolean {
    if (this.#state === "different") return false;
    const { length } = this.#lastPage;
    return readRange(readerAt(plain), this.#comparedBytes - length, length).equals(this.#lastPage);
  }

  /**
   * Continues to the current end of the compressed file, which is final if `isWhole` is set. The descriptors must refer
   * to the same two files on every call. Throws a system error.
   */
  async run(plain: number, compressed: number, isWhole: boolean): Promise<ComparisonState> {
    if (this.#state !== "same") return this.#state;
    const paused = this.#bytes.resume(compressed, isWhole);
    let yieldAt = this.#comparedBytes + YIELD_EVERY_BYTES;
    while (this.#state === "same") {
      this.#next ??= this.#text.next();
      const next = await this.#outcomeOf(Promise.race([this.#next, paused]));
      if (next === PAUSED) break;
      this.#next = undefined;
      if (typeof next === "string") this.#state = next;
      else if (next.done === true) this.#state = "whole";
      else if (!this.#matchesNext(plain, next.value)) this.#state = "different";
      else if (this.#comparedBytes > this.#maxBytes) this.#state = "cut-off";
      if (this.#comparedBytes < yieldAt) continue;
      yieldAt = this.#comparedBytes + YIELD_EVERY_BYTES;
      await setImmediate();
    }
    if (this.#state !== "same") void this.#text.return?.().catch(() => undefined);
    return this.#state;
  }

  /** Abandons the comparison. */
  end(): void {
    this.#next?.catch(() => undefined);
    this.#bytes.end();
  }

  async #outcomeOf<Outcome>(next: Promise<Outcome>): Promise<Outcome | "cut-off" | "different"> {
    try {
      return await next;
    } catch (error) {
      // A corrupt file counts as different, so that its scan reports the error.
      if (error instanceof DecodingError) return error.fault === "cut-off" ? "cut-off" : "different";
      throw error;
    }
  }

  #matchesNext(plain: number, text: Uint8Array): boolean {
    const expected = readInto(readerAt(plain), this.#comparedBytes, Buffer.allocUnsafe(text.length));
    if (!expected.equals(text)) return false;
    this.#comparedBytes += expected.length;
    if (expected.length > 0) this.#lastPage = Uint8Array.from(expected.subarray(-PAGE_BYTES));
    return true;
  }
}

const DECODING = { isBeingWritten: false };

/** Yields all output of one part before it reads the next, so that the output keeps up with a paused input. */
async function* gunzip(parts: Parts): Parts {
  const stream = createGunzip();
  const output: Uint8Array[] = [];
  let failure: Error | undefined;
  stream.on("data", (text: Uint8Array) => output.push(text));
  stream.on("error", (error) => {
    failure = error;
  });
  const closed = new Promise((resolve) => stream.once("close", resolve));
  try {
    for await (const part of parts) {
      await Promise.race([new Promise((resolve) => stream.write(part, resolve)), closed]);
      // `data` events can follow the write callback within the same turn of the event loop.
      await setImmediate();
      yield* output.splice(0);
      if (failure !== undefined) throw new DecodingError("gzip", failure);
    }
    stream.end();
    await closed;
    yield* output;
    if (failure !== undefined) throw new DecodingError("gzip", failure);
  } finally {
    stream.destroy();
  }
}
