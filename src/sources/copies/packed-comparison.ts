/** Compares a plain file with what a packed one gives, byte for byte, while the packed one may still be written. */

import { readSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { createGunzip } from "node:zlib";
import type { EncodingStep } from "../../job/manifest.js";
import { decodedText } from "../decoding/decoded-text.js";
import { DecodingError } from "../decoding/decoding-error.js";
import type { Parts } from "../decoding/parts.js";
import { GrowingBytes, PAUSED } from "./growing-bytes.js";

/**
 * `same`: all that the packed file gave so far is the beginning of the plain one, and more may come. The other three are
 * final. `whole`: so is all that it has. `cut-off`: it ends in the middle. `different`: it gives something else.
 */
export type ComparisonState = "same" | "whole" | "cut-off" | "different";

/** Others who ask the thread are served this often. */
const REST_EVERY_BYTES = 8 * 1024 * 1024;

/** What is read again of a plain file that has changed since: one that only grew has it still. */
const PAGE_BYTES = 4 * 1024;

export class PackedComparison {
  readonly #bytes = new GrowingBytes();
  readonly #text: AsyncIterator<Uint8Array>;
  /** What was asked of the decoder and has not come yet. */
  #next: Promise<IteratorResult<Uint8Array>> | undefined;
  #state: ComparisonState = "same";
  readonly #mostBytes: number;
  #comparedBytes = 0;
  /** The last bytes that were compared. */
  #lastPage: Uint8Array = new Uint8Array();

  /** `mostBytes`: of text; a file that gives more is taken for `cut-off`. */
  constructor(step: EncodingStep, mostBytes = Number.POSITIVE_INFINITY) {
    this.#mostBytes = mostBytes;
    const text = step === "gzip" ? gunzip(this.#bytes.parts()) : decodedText(step, this.#bytes.parts(), DECODING);
    this.#text = text[Symbol.asyncIterator]();
  }

  get state(): ComparisonState {
    return this.#state;
  }

  /** Whether a plain file that has changed since still begins with what was compared. Throws an Error of the operating system. */
  isStillTrueOf(plain: number): boolean {
    if (this.#state === "different") return false;
    const page = Buffer.alloc(this.#lastPage.length);
    const count = readSync(plain, page, 0, page.length, this.#comparedBytes - page.length);
    return count === page.length && page.equals(this.#lastPage);
  }

  /**
   * Goes on to the end that the packed file has now; `isWhole`: it is taken for its last. Descriptors are of the same two
   * files each time. Throws an Error of the operating system.
   */
  async run(plain: number, packed: number, isWhole: boolean): Promise<ComparisonState> {
    if (this.#state !== "same") return this.#state;
    const paused = this.#bytes.goOn(packed, isWhole);
    let restAt = this.#comparedBytes + REST_EVERY_BYTES;
    while (this.#state === "same") {
      this.#next ??= this.#text.next();
      const next = await this.#outcomeOf(Promise.race([this.#next, paused]));
      if (next === PAUSED) break;
      this.#next = undefined;
      if (typeof next === "string") this.#state = next;
      else if (next.done === true) this.#state = "whole";
      else if (!this.#isNext(plain, next.value)) this.#state = "different";
      else if (this.#comparedBytes > this.#mostBytes) this.#state = "cut-off";
      if (this.#comparedBytes < restAt) continue;
      restAt = this.#comparedBytes + REST_EVERY_BYTES;
      await setImmediate();
    }
    if (this.#state !== "same") void this.#text.return?.().catch(() => undefined);
    return this.#state;
  }

  /** Gives up: nobody will ask further. */
  end(): void {
    this.#next?.catch(() => undefined);
    this.#bytes.end();
  }

  async #outcomeOf<Outcome>(next: Promise<Outcome>): Promise<Outcome | "cut-off" | "different"> {
    try {
      return await next;
    } catch (error) {
      // Of one that is damaged nobody knows what it gives: whoever reads it says so.
      if (error instanceof DecodingError) return error.fault === "cut-off" ? "cut-off" : "different";
      throw error;
    }
  }

  #isNext(plain: number, text: Uint8Array): boolean {
    const own = Buffer.allocUnsafe(text.length);
    for (let filled = 0; filled < own.length; ) {
      const count = readSync(plain, own, filled, own.length - filled, this.#comparedBytes + filled);
      if (count === 0) return false;
      filled += count;
    }
    if (!own.equals(text)) return false;
    this.#comparedBytes += own.length;
    if (own.length > 0) this.#lastPage = Uint8Array.from(own.subarray(-PAGE_BYTES));
    return true;
  }
}

const DECODING = { isBeingWritten: false };

/** Gives all that each part makes before it takes the next one, so that it stops where the bytes do. */
async function* gunzip(parts: Parts): Parts {
  const unpacking = createGunzip();
  const made: Uint8Array[] = [];
  let failure: Error | undefined;
  unpacking.on("data", (text: Uint8Array) => made.push(text));
  unpacking.on("error", (error) => {
    failure = error;
  });
  const closed = new Promise((resolve) => unpacking.once("close", resolve));
  try {
    for await (const part of parts) {
      await Promise.race([new Promise((resolve) => unpacking.write(part, resolve)), closed]);
      // What was made is told of in the same turn of the event loop, perhaps behind the part's end.
      await setImmediate();
      yield* made.splice(0);
      if (failure !== undefined) throw new DecodingError("gzip", failure);
    }
    unpacking.end();
    await closed;
    yield* made;
    if (failure !== undefined) throw new DecodingError("gzip", failure);
  } finally {
    unpacking.destroy();
  }
}
