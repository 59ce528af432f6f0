/**
 * Finds the text in a file. NUL bytes precede it after `copytruncate`, and follow it if the writer preallocates space. A write
 * through a memory map changes neither size nor mtime, so the padding is read again each time.
 */

import type { ByteRange } from "../../job/tree.js";
import type { SizeAndTime } from "../files/file-version.js";
import { endOfHole } from "../files/leading-hole.js";
import { type ReadAt, readRange } from "../files/read-at.js";
import { compressionOf } from "../reading/known-bytes.js";

const ZEROS = Buffer.alloc(64 * 1024);
const PAGE_BYTES = 4096;

export class TextBounds {
  readonly #read: ReadAt;
  /** Fixed once the file has text. */
  #start: number | undefined;
  #end = 0;
  #seen: SizeAndTime | undefined;

  constructor(read: ReadAt) {
    this.#read = read;
  }

  /** Returns the offsets of the text in the file. `diskBytes` is the space that the file takes. */
  find({ size, mtimeMs }: SizeAndTime, diskBytes = size): ByteRange {
    const isResized = size !== this.#seen?.size;
    const isModified = isResized || mtimeMs !== this.#seen?.mtimeMs;
    this.#seen = { size, mtimeMs };
    if (this.#start === undefined) {
      const start = !this.#isNul(0) ? 0 : isModified ? endOfHole(this.#read, size, diskBytes) : size;
      if (start === size) return { start: 0, end: 0 };
      this.#start = start;
    }
    if (this.#end < size || isModified) this.#end = this.#findEnd(size, isResized, isModified);
    return { start: this.#start, end: Math.max(this.#start, this.#end) };
  }

  #findEnd(size: number, isResized: boolean, isModified: boolean): number {
    if (size === 0 || !this.#isNul(size - 1) || !this.#startsWithText()) return size;
    if (!isResized && this.#end > 0 && !this.#isNul(this.#end - 1)) {
      let end = this.#end;
      for (let count = this.#textIn(end, PAGE_BYTES); count > 0; count = this.#textIn(end, ZEROS.length)) end += count;
      if (end > this.#end || !isModified) return Math.min(end, size);
    }
    for (let end = size; end > 0; end -= ZEROS.length) {
      const start = Math.max(0, end - ZEROS.length);
      const count = this.#textIn(start, end - start);
      if (count > 0) return start + count;
    }
    return 0;
  }

  /** Returns the length of a block without its trailing NUL bytes. */
  #textIn(start: number, length: number): number {
    const block = readRange(this.#read, start, length);
    let end = block.length;
    for (let step = ZEROS.length; step >= 1; step /= 2)
      if (step <= end && ZEROS.compare(block, end - step, end, 0, step) === 0) end -= step;
    return end;
  }

  /** In other files, trailing NUL bytes are data. */
  #startsWithText(): boolean {
    const start = this.#start ?? 0;
    const head = readRange(this.#read, start, this.#textIn(start, PAGE_BYTES));
    return compressionOf(head) === undefined && !head.subarray(0, head.indexOf("\n") + 1 || head.length).includes(0);
  }

  #isNul(offset: number): boolean {
    return readRange(this.#read, offset, 1)[0] === 0;
  }
}
