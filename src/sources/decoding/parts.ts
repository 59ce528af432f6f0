/** Bytes of a file or of its text, in order; each part belongs to whoever gets it. */

import { readSync } from "node:fs";
import type { ByteWindow } from "../../ports/executor.js";

export type Parts = AsyncIterable<Uint8Array>;

/** What zlib says of data that is cut off; other decoders say the same. */
export const UNEXPECTED_END = "unexpected end of file";

/** Sound data that cannot be decoded here; the message names what it needs. */
export class UnsupportedDataError extends Error {}

/** Valid data that needs more memory than the query may use. The message completes a sentence that starts with the file name. */
export class MemoryLimitError extends Error {}

const PART_BYTES = 256 * 1024;

/** The bytes of an open file between two offsets, or to its end. */
export async function* partsOf(
  descriptor: number,
  { start = 0, end = Number.POSITIVE_INFINITY }: Partial<ByteWindow> = {},
): AsyncGenerator<Uint8Array> {
  for (let position = start; position < end; ) {
    const part = Buffer.allocUnsafe(Math.min(PART_BYTES, end - position));
    const count = readSync(descriptor, part, 0, part.length, position);
    if (count === 0) return;
    position += count;
    yield part.subarray(0, count);
  }
}

/** The first bytes, up to so many, and whether they are all. Ends whoever makes them. */
export async function beginningOf(
  parts: Parts,
  mostBytes: number,
): Promise<{ readonly bytes: Uint8Array; readonly isWhole: boolean }> {
  const taken: Uint8Array[] = [];
  let length = 0;
  let isWhole = true;
  for await (const part of parts) {
    taken.push(part);
    length += part.length;
    isWhole = length < mostBytes;
    if (!isWhole) break;
  }
  return { bytes: Buffer.concat(taken).subarray(0, mostBytes), isWhole };
}
