/**
 * A program that logs through a memory map overwrites NUL bytes at the end of its file. That changes neither the size nor, while
 * the page is dirty, the times, so the place of the next line must be read.
 */

import { crc32 } from "node:zlib";
import type { FileDescription } from "../../ports/source-catalog.js";
import { CHECKED_BYTES } from "../files/fingerprint.js";
import { readerAt, readRange } from "../files/read-at.js";

const MAX_LINE_BYTES = 1024 * 1024;

export interface PaddedEnd {
  /** The end of the last complete line. */
  readonly offset: number;
  /** The checksum of the text that follows. It is absent if a line has been completed since the description. */
  readonly crc32: number | undefined;
}

/** Returns the page at an offset, and the following ones up to the first NUL byte, because a line can be longer than a page. */
function textAt(descriptor: number, offset: number): Buffer {
  for (let length = CHECKED_BYTES; ; length *= 4) {
    const text = readRange(readerAt(descriptor), offset, length);
    if (text.length < length || text.includes(0) || length >= MAX_LINE_BYTES) return text;
  }
}

/** Returns undefined unless the described file is plain text that ends with a NUL byte. */
export function paddedEndOf(descriptor: number, file: FileDescription): PaddedEnd | undefined {
  const { encoding, size, sealedSize, holeSize = 0 } = file;
  // A file without any text is one hole.
  const offset = holeSize === size ? 0 : holeSize + sealedSize;
  if (encoding !== undefined || offset >= size) return undefined;
  const text = textAt(descriptor, offset);
  if (text.subarray(0, size - offset).includes("\n")) return { offset, crc32: undefined };
  return textAt(descriptor, size - 1)[0] === 0 ? { offset, crc32: crc32(text) } : undefined;
}

/** Whether nothing has been written after the last complete line. */
export function isUnwritten(descriptor: number, { offset, crc32: known }: PaddedEnd): boolean {
  return crc32(textAt(descriptor, offset)) === known;
}
