/** Positioned reads, independent of where the bytes are stored. */

import type { Key } from "../../runtime/encryption.js";
import { contentReader } from "../../runtime/private-file.js";

/** Reads into `target` from an offset. Returns the number of bytes read, which is 0 at the end. */
export type ReadAt = (target: Uint8Array, position: number) => number;

const BLOCK_BYTES = 64 * 1024;
const NEWLINE = 0x0a;

/** Reads an open file. Positions are relative to `start`. `key` is that of an encrypted temporary file. */
export function readerAt(descriptor: number, start = 0, key?: Key): ReadAt {
  const read = contentReader(descriptor, key);
  return (target, position) => read(target, start + position);
}

/** Returns fewer than `length` bytes only if the file ends first. */
export function readRange(read: ReadAt, position: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafeSlow(length);
  let filled = 0;
  for (let count = -1; count !== 0 && filled < length; filled += count)
    count = read(bytes.subarray(filled), position + filled);
  return bytes.subarray(0, filled);
}

/** Returns the offset after the last newline in the first `size` bytes, or 0 if there is none. */
export function endOfLastLine(read: ReadAt, size: number): number {
  for (let end = size; end > 0; end -= BLOCK_BYTES) {
    const start = Math.max(0, end - BLOCK_BYTES);
    const newline = readRange(read, start, end - start).lastIndexOf(NEWLINE);
    if (newline >= 0) return start + newline + 1;
  }
  return 0;
}
