/** Positioned reads, independent of where the bytes are stored. */

import type { Key } from "../../runtime/encryption.js";
import { contentReader } from "../../runtime/private-file.js";

/** Reads into `target` from an offset. Returns the number of bytes read, which is 0 at the end. */
export type ReadAt = (target: Uint8Array, position: number) => number;

/** Most lines end within this distance, so it is searched first. */
const NEAR_BYTES = 1024;
const BLOCK_BYTES = 64 * 1024;
const NEWLINE = 0x0a;

/** Reads an open file. Positions are relative to `start`. `key` is that of an encrypted temporary file. */
export function readerAt(descriptor: number, start = 0, key?: Key): ReadAt {
  const read = contentReader(descriptor, key);
  return (target, position) => read(target, start + position);
}

/** Returns fewer than `length` bytes only if the file ends first. */
export const readRange = (read: ReadAt, position: number, length: number): Buffer =>
  readInto(read, position, Buffer.allocUnsafeSlow(length));

/** Like {@link readRange}, but returns the start of `bytes`. */
export function readInto(read: ReadAt, position: number, bytes: Buffer): Buffer {
  const { length } = bytes;
  let filled = 0;
  for (let count = -1; count !== 0 && filled < length; filled += count)
    count = read(bytes.subarray(filled), position + filled);
  return bytes.subarray(0, filled);
}

/** Returns the offset after the last newline in the first `size` bytes, or 0 if there is none. */
export function endOfLastLine(read: ReadAt, size: number): number {
  for (let end = size, length = NEAR_BYTES; end > 0; end -= length, length = BLOCK_BYTES) {
    const start = Math.max(0, end - length);
    const newline = readRange(read, start, end - start).lastIndexOf(NEWLINE);
    if (newline >= 0) return start + newline + 1;
  }
  return 0;
}

export const readerOfBytes =
  (bytes: Uint8Array): ReadAt =>
  (target, position) => {
    const part = bytes.subarray(position, position + target.length);
    target.set(part);
    return part.length;
  };
