/**
 * The bytes of a file that somebody still writes, for a decoder that goes on where it stopped: at the end of the file it
 * waits for {@link GrowingBytes.goOn}, and keeps what it knows.
 */

import { readSync } from "node:fs";
import type { Parts } from "../decoding/parts.js";

/** Deflate makes at most 1032 bytes of one: 32 MiB of this, which a decoder may hold at once. */
const PART_BYTES = 32 * 1024;

export const PAUSED = Symbol("paused");

export class GrowingBytes {
  #descriptor = -1;
  #isWhole = false;
  #isEnded = false;
  #position = 0;
  #pause: () => void = () => undefined;
  #resume: () => void = () => undefined;

  /**
   * Lets the reader go on with an open file, the same one as before. Resolves when the reader has taken all bytes that are
   * there now and waits for more. If the file `isWhole`, the reader is told of its end instead.
   */
  goOn(descriptor: number, isWhole: boolean): Promise<typeof PAUSED> {
    this.#descriptor = descriptor;
    this.#isWhole = isWhole;
    const paused = new Promise<typeof PAUSED>((resolve) => {
      this.#pause = () => resolve(PAUSED);
    });
    this.#resume();
    return paused;
  }

  /** Nobody goes on with it: its reader ends, and what it holds is free. */
  end(): void {
    this.#isEnded = true;
    this.#resume();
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
      this.#resume = resolve;
    });
    this.#pause();
    return resumed;
  }
}
