/**
 * Feeds a growing file to a decoder. At the end of the file the decoder is suspended, with its state intact, until
 * {@link GrowingBytes.resume} is called.
 */

import { readSync } from "node:fs";
import type { Parts } from "../decoding/parts.js";

/** Deflate expands at most 1032-fold, so one part decodes to about 32 MiB at most. */
const PART_BYTES = 32 * 1024;

export const PAUSED = Symbol("paused");

export class GrowingBytes {
  #descriptor = -1;
  #isWhole = false;
  #isEnded = false;
  #position = 0;
  #pause: () => void = () => undefined;
  #wake: () => void = () => undefined;

  /**
   * Continues reading the same file through `descriptor`. Resolves once the decoder has consumed all current bytes. If
   * `isWhole` is set, the decoder sees the end of its input instead.
   */
  resume(descriptor: number, isWhole: boolean): Promise<typeof PAUSED> {
    this.#descriptor = descriptor;
    this.#isWhole = isWhole;
    const paused = new Promise<typeof PAUSED>((resolve) => {
      this.#pause = () => resolve(PAUSED);
    });
    this.#wake();
    return paused;
  }

  /** Ends the input, which releases the decoder. */
  end(): void {
    this.#isEnded = true;
    this.#wake();
  }

  async *parts(): Parts {
    while (!this.#isEnded) {
      const part = Buffer.allocUnsafe(PART_BYTES);
      const count = readSync(this.#descriptor, part, 0, part.length, this.#position);
      this.#position += count;
      if (count > 0) yield part.subarray(0, count);
      else if (this.#isWhole) return;
      else await this.#waitForMore();
    }
  }

  #waitForMore(): Promise<void> {
    const resumed = new Promise<void>((resolve) => {
      this.#wake = resolve;
    });
    this.#pause();
    return resumed;
  }
}
