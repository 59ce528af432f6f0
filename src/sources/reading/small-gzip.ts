/** Decompresses a small gzip file on the calling thread. Handing it to a decoder thread takes several times as long. */

import { gunzipSync } from "node:zlib";
import { copyInto } from "../../base/copy-into.js";
import type { ByteReader } from "../../engine/front/bytes.js";
import { releaseBuffer } from "../../runtime/release-buffer.js";
import { readRange } from "../files/read-at.js";

const MAX_STORED_BYTES = 1024 * 1024;
const MAX_TEXT_BYTES = 12 * 1024 * 1024;
const TRAILER_SIZE_BYTES = 4;
/** The start of a gzip member after a zero byte. */
export const PADDED_MEMBER = Buffer.from([0, 0x1f, 0x8b]);

/**
 * Returns undefined for anything but one small, intact member of text, and leaves the rest and their errors to the decoder.
 * `open` opens the stored bytes, of which there should be `size`, and may throw an InputError.
 */
export function openSmallGzip(size: number, open: () => ByteReader): ByteReader | undefined {
  if (size > MAX_STORED_BYTES) return undefined;
  const stored = open();
  let bytes: Buffer;
  try {
    bytes = readRange((target, position) => stored.read(target, position), 0, size + 1);
  } finally {
    stored.close();
  }
  const text = bytes.length === size ? textOfMember(bytes) : undefined;
  releaseBuffer(bytes);
  if (text === undefined) return undefined;
  const read: ByteReader["read"] = (target, position) => {
    const part = text.subarray(position, position + target.length);
    copyInto(target, part);
    return part.length;
  };
  return { read, close: () => releaseBuffer(text) };
}

/** Returns undefined unless `bytes` are one intact member with at most {@link MAX_TEXT_BYTES} of text. */
export function textOfMember(bytes: Buffer): Buffer | undefined {
  try {
    const textBytes = bytes.readUInt32LE(bytes.length - TRAILER_SIZE_BYTES);
    if (textBytes === 0 || textBytes > MAX_TEXT_BYTES || bytes.includes(PADDED_MEMBER)) return undefined;
    const text = gunzipSync(bytes, { chunkSize: Math.max(64, textBytes + 1), maxOutputLength: textBytes });
    return text.length === textBytes && text[0] !== 0 ? text : undefined;
  } catch {
    return undefined;
  }
}
