/**
 * The format of stored values: a little-endian CRC-32 of the content and the key, followed by the content. LMDB detects
 * almost no corruption by itself. Including the key detects a value that is returned for the wrong key.
 */

import { crc32 } from "node:zlib";

export const CHECKSUM_BYTES = 4;

export const sealedBytes = (content: Uint8Array): number => CHECKSUM_BYTES + content.length;

/** `value` is the output buffer and must have the size returned by {@link sealedBytes}. */
export function sealValue(
  key: string,
  content: Uint8Array,
  value: Buffer = Buffer.allocUnsafe(sealedBytes(content)),
): Buffer {
  value.writeUInt32LE(crc32(key, crc32(content)), 0);
  value.set(content, CHECKSUM_BYTES);
  return value;
}

/** Returns a view of the content, or undefined if the checksum does not match. */
export function openValue(key: string, value: Uint8Array): Uint8Array | undefined {
  if (value.length < CHECKSUM_BYTES) return undefined;
  const content = value.subarray(CHECKSUM_BYTES);
  const expected = new DataView(value.buffer, value.byteOffset).getUint32(0, true);
  return crc32(key, crc32(content)) === expected ? content : undefined;
}
