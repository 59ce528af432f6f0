/** A stream of bytes. Each part belongs to the consumer that receives it. */

import type { ByteWindow } from "../../ports/executor.js";
import { contentReader } from "../../runtime/private-file.js";
import type { ReadAt } from "../files/read-at.js";

export type Parts = AsyncIterable<Uint8Array>;

/** A file of `size` bytes that can be read in any order. */
export interface SeekableBytes {
  readonly read: ReadAt;
  readonly size: number;
}

/** zlib's message for truncated data. The other decoders use it too. */
export const UNEXPECTED_END = "unexpected end of file";

/** Valid data that logmr cannot decode. The message names the unsupported feature. */
export class UnsupportedDataError extends Error {}

/** Valid data that needs more memory than the query may use. The message completes a sentence that starts with the file name. */
export class MemoryLimitError extends Error {}

/** Encrypted data without a usable key. The message completes a sentence, and says what to do. */
export class MissingKeyError extends Error {}

export const PART_BYTES = 256 * 1024;

/** The bytes of an open file. */
export const partsOf = (descriptor: number): Parts => partsFrom(contentReader(descriptor, undefined));

/** The bytes between two offsets, or to the end, wherever they are stored. With `reused`, each part overwrites the last. */
export async function* partsFrom(
  read: ReadAt,
  { start = 0, end = Number.POSITIVE_INFINITY }: Partial<ByteWindow> = {},
  reused?: Buffer,
): Parts {
  for (let position = start; position < end; ) {
    const part = reused?.subarray(0, end - position) ?? Buffer.allocUnsafe(Math.min(PART_BYTES, end - position));
    const count = read(part, position);
    if (count === 0) return;
    position += count;
    yield part.subarray(0, count);
  }
}

/** Returns up to `maxBytes` from the start of a stream, and whether that is all of it. Closes the stream. */
export async function readPrefix(
  parts: Parts,
  maxBytes: number,
): Promise<{ readonly bytes: Uint8Array; readonly isWhole: boolean }> {
  const taken: Uint8Array[] = [];
  let length = 0;
  let isWhole = true;
  for await (const part of parts) {
    taken.push(part);
    length += part.length;
    isWhole = length < maxBytes;
    if (!isWhole) break;
  }
  return { bytes: Buffer.concat(taken).subarray(0, maxBytes), isWhole };
}
