/** CRC-32 as in gzip (RFC 1952, section 8), for code that runs in every query. */

import { crc32 } from "node:zlib";

/** The first bytes are summed in JavaScript, because node:zlib and the streams that it needs take 5 ms to load. */
const MAX_JS_BYTES = 32 * 1024;
let summedBytes = 0;

const REVERSED_POLYNOMIAL = 0xedb88320;
let table: Int32Array | undefined;

/** Returns the checksum as an unsigned integer. */
export function crc32Of(bytes: Uint8Array): number {
  summedBytes += bytes.length;
  if (summedBytes > MAX_JS_BYTES) return crc32(bytes);
  table ??= new Int32Array(256).map((_, byte) => {
    let sum = byte;
    for (let bit = 0; bit < 8; bit += 1) sum = (sum >>> 1) ^ (sum & 1 ? REVERSED_POLYNOMIAL : 0);
    return sum;
  });
  let sum = -1;
  for (let at = 0; at < bytes.length; at += 1) sum = (table[(sum ^ (bytes[at] ?? 0)) & 0xff] ?? 0) ^ (sum >>> 8);
  return ~sum >>> 0;
}
