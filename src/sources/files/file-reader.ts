/**
 * Reads a plain file with synchronous positioned reads. Each reader has its own descriptor, so threads never share one.
 */

import { closeSync, openSync } from "node:fs";
import type { ByteReader } from "../../engine/front/bytes.js";
import type { ByteWindow, Locator } from "../../ports/executor.js";
import { asInputError, InputError } from "../model/input-error.js";
import { type ReadAt, readerAt } from "./read-at.js";

const WHOLE: ByteWindow = { start: 0, end: Number.POSITIVE_INFINITY };

export class FileReader implements ByteReader {
  readonly #name: string;
  readonly #expectedBytes: number;
  readonly #descriptor: number;
  readonly #read: ReadAt;
  readonly #bytes: number;

  /**
   * `expectedBytes` is how far the caller will read, and `name` appears in errors. Throws an {@link InputError} if the
   * file cannot be opened. `read` throws one with the code `changed` if the file ends early.
   */
  constructor({ path, within = WHOLE }: Locator, expectedBytes: number, name = path) {
    this.#bytes = within.end - within.start;
    this.#name = name;
    this.#expectedBytes = expectedBytes;
    try {
      this.#descriptor = openSync(path, "r");
    } catch (error) {
      throw asInputError(error, name);
    }
    this.#read = readerAt(this.#descriptor, within.start, within.key);
  }

  read(target: Uint8Array, position: number): number {
    let count: number;
    try {
      count = this.#read(target.subarray(0, Math.max(0, this.#bytes - position)), position);
    } catch (error) {
      throw asInputError(error, this.#name);
    }
    if (count === 0 && target.length > 0 && position < this.#expectedBytes) {
      throw InputError.about(
        "changed",
        this.#name,
        `was truncated from ${this.#expectedBytes} to ${position} bytes while it was being read. Run the query again.`,
      );
    }
    return count;
  }

  close(): void {
    closeSync(this.#descriptor);
  }
}
