/**
 * Logs that begin with zeros. If logrotate cuts a log with `copytruncate`, a program that was started with `>` goes on writing
 * at its old place: what is before it is a hole, which reads as zeros, and may be gigabytes.
 */

import { fstatSync, readSync } from "node:fs";
import { SAMPLE_BYTES } from "../file-heads.js";
import type { FileVersion } from "../files/file-version.js";
import { fileLocator } from "../open-reader.js";
import type { InputFile } from "./input-file.js";

const BLOCK_BYTES = 1024 * 1024;
/** Of `stat`. */
const DISK_BLOCK_BYTES = 512;

/** Of which file systems give a file as many as it has bytes for. */
const PAGE_BYTES = 4096;

/** Offset of the first other byte from `start` on; the size of a file that has none. */
function endOfZeros(descriptor: number, size: number, start = 0): number {
  const zeros = Buffer.alloc(BLOCK_BYTES);
  const block = Buffer.allocUnsafe(BLOCK_BYTES);
  for (let position = start; position < size; ) {
    const count = readSync(descriptor, block, 0, BLOCK_BYTES, position);
    if (count === 0) return size;
    if (!block.subarray(0, count).equals(zeros.subarray(0, count))) {
      return position + block.findIndex((byte) => byte !== 0);
    }
    position += count;
  }
  return size;
}

/** The same without reading the hole, if all that the file takes on disk is behind it. */
function endOfHole(descriptor: number, size: number): number {
  const diskBytes = fstatSync(descriptor).blocks * DISK_BLOCK_BYTES;
  const start = Math.ceil(size / PAGE_BYTES) * PAGE_BYTES - diskBytes;
  const end = start > 0 ? endOfZeros(descriptor, size, start) : 0;
  return end > 0 && end < start + PAGE_BYTES ? end : endOfZeros(descriptor, size);
}

/** The text behind the zeros that an open file begins with, as an input. */
export function inputBehindZeros(path: string, descriptor: number, version: FileVersion): InputFile {
  const start = endOfHole(descriptor, version.size);
  const size = version.size - start;
  const sample = new Uint8Array(Math.min(SAMPLE_BYTES, size));
  return {
    path,
    size,
    mtimeMs: version.mtimeMs,
    version,
    locator: fileLocator(path, { start, end: version.size }),
    sample: sample.subarray(0, readSync(descriptor, sample, 0, sample.length, start)),
    isSampleWhole: size <= SAMPLE_BYTES,
  };
}
