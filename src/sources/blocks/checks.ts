/** Compares a range of a file with the checksum of its block. Only that reveals an edit in place which an append has followed. */

import { crc32 } from "node:zlib";
import type { ByteRange } from "../../job/tree.js";
import { type ReadAt, readInto } from "../files/read-at.js";

const STEP_BYTES = 64 * 1024;

/** When a file was known to have the text of a block. */
export interface Check {
  /** Unix time. */
  readonly atMs: number;
  /** The size and time of the file then. While they stay the same, nothing needs to be checked. */
  readonly size: number;
  readonly mtimeMs: number;
}

export interface CheckedRange extends ByteRange {
  readonly crc32: number;
  /** Undefined until the first check. */
  check: Check | undefined;
  /** The Unix time of the last search that needed it. */
  usedAtMs: number;
}

/** Allocating a buffer costs more than filling it. */
const scratch = Buffer.allocUnsafeSlow(STEP_BYTES);

/** Whether the file may have been edited since a check that is older than `maxAgeMs`. */
export function isDue({ check }: CheckedRange, now: Check, maxAgeMs: number): boolean {
  if (check === undefined) return true;
  return (check.size !== now.size || check.mtimeMs !== now.mtimeMs) && Math.abs(now.atMs - check.atMs) > maxAgeMs;
}

/** Returns whether the file has the text of the range, and records the check if it does. */
export function recheck(range: CheckedRange, read: ReadAt, now: Check): boolean {
  let checksum = 0;
  for (let at = range.start; at < range.end; at += STEP_BYTES)
    checksum = crc32(readInto(read, at, scratch.subarray(0, Math.min(STEP_BYTES, range.end - at))), checksum);
  if (checksum === range.crc32) range.check = now;
  return checksum === range.crc32;
}
