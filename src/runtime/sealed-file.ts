/**
 * Reads the files of large cached vertices. Each holds a sealed value (`base/sealed-value.ts`). In an encrypted file
 * the checksum is zero, because every block is authenticated and bound to the vertex's key.
 */

import { closeSync, fstatSync, openSync } from "node:fs";
import { crc32 } from "node:zlib";
import { CHECKSUM_BYTES, openValue } from "../base/sealed-value.js";
import { dataKey } from "./encryption.js";
import { contentBytesOf, contentReader, fileKey } from "./private-file.js";

const VERIFIED_BYTES = 256 * 1024;

/** Returns the size of the partial in a file of `fileBytes`. It is negative if the file is too short. */
export const sealedFileBytes = (fileBytes: number): number => contentBytesOf(fileBytes, dataKey()) - CHECKSUM_BYTES;

/** Returns the partial, or undefined if the file is missing or damaged. */
export const readSealedFile = (name: string, path: string): Uint8Array | undefined =>
  withFile(path, (file) => {
    const key = fileKey(name);
    const read = contentReader(file, key);
    // The extra byte makes the reader reach the end, where it detects truncation.
    const value = Buffer.allocUnsafeSlow(contentBytesOf(fstatSync(file).size, key) + 1);
    let length = 0;
    for (let count = -1; count !== 0; length += count) count = read(value.subarray(length), length);
    return key === undefined ? openValue(name, value.subarray(0, length)) : value.subarray(CHECKSUM_BYTES, length);
  });

/** Verifies a file block by block, because the file may be larger than the node's memory. */
export const isSealedFile = (name: string, path: string): boolean =>
  withFile(path, (file) => {
    const key = fileKey(name);
    const read = contentReader(file, key);
    const block = Buffer.allocUnsafe(VERIFIED_BYTES);
    read(block.subarray(0, CHECKSUM_BYTES), 0);
    const expected = block.readUInt32LE();
    let sum = 0;
    for (let position = CHECKSUM_BYTES, count = -1; count !== 0; position += count) {
      count = read(block, position);
      if (key === undefined && count > 0) sum = crc32(block.subarray(0, count), sum);
    }
    return key !== undefined || crc32(name, sum) === expected;
  }) ?? false;

/** Returns undefined if the file cannot be read or decrypted. */
function withFile<Result>(path: string, use: (file: number) => Result): Result | undefined {
  let file: number | undefined;
  try {
    file = openSync(path, "r");
    return use(file);
  } catch {
    return undefined;
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
