/**
 * Finds the end of the NUL bytes at the start of a log. After `copytruncate`, a program that was started with `>` keeps
 * writing at its old offset. The hole before that offset reads as NUL bytes, and may span gigabytes.
 */

import type { Stats } from "node:fs";
import type { ReadAt } from "./read-at.js";

const BLOCK_BYTES = 1024 * 1024;
/** The unit of `Stats.blocks`. */
const DISK_BLOCK_BYTES = 512;
/** The unit in which file systems usually allocate space. */
const PAGE_BYTES = 4096;

export const diskBytesOf = ({ blocks }: Pick<Stats, "blocks">): number => blocks * DISK_BLOCK_BYTES;

/** Returns the offset of the first byte that is not NUL, or `size` if there is none. */
export function endOfHole(read: ReadAt, size: number, diskBytes = size): number {
  // The allocated size predicts where the text starts, which avoids reading the hole. The page before that offset is
  // checked too, because a file system that compresses allocates less than the text.
  const predicted = Math.ceil(size / PAGE_BYTES) * PAGE_BYTES - diskBytes;
  const end = endOfZeros(read, size, Math.max(0, predicted - PAGE_BYTES));
  const isConfirmed = predicted <= PAGE_BYTES || (end >= Math.min(predicted, size) && end < predicted + PAGE_BYTES);
  return isConfirmed ? end : endOfZeros(read, size, 0);
}

function endOfZeros(read: ReadAt, size: number, start: number): number {
  const zeros = Buffer.alloc(BLOCK_BYTES);
  const block = Buffer.allocUnsafe(BLOCK_BYTES);
  for (let position = start; position < size; ) {
    const count = read(block.subarray(0, size - position), position);
    if (count === 0) return size;
    if (!block.subarray(0, count).equals(zeros.subarray(0, count))) {
      return position + block.findIndex((byte) => byte !== 0);
    }
    position += count;
  }
  return size;
}
