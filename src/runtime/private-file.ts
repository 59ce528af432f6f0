/**
 * Writes and reads the files that hold log content. Without a key, a file is just its content. With a key, it is a salt
 * followed by encrypted blocks, each with its authentication tag, so that any range can be read and verified:
 *
 *     salt | 32 KiB, tag | 32 KiB, tag | … | 0 to 32 KiB - 1 bytes, tag
 *
 * The nonce of a block is its index and its length, so blocks cannot be reordered. Only the last block is short, so
 * truncation is detected. Files are append-only, so a nonce always belongs to the same content.
 */

import { randomBytes, randomUUID } from "node:crypto";
import { fstatSync, openSync, readFileSync, readSync, rmSync, writeSync } from "node:fs";
import { basename, join } from "node:path";
import { assert } from "../base/assert.js";
import {
  dataKey,
  decryptBlock,
  decryptValue,
  deriveKey,
  encryptBlock,
  encryptValue,
  type Key,
  NONCE_BYTES,
  randomKey,
  SALT_BYTES,
  TAG_BYTES,
} from "./encryption.js";
import { replaceFile } from "./replace-file.js";

/** Smaller blocks cost more calls into OpenSSL, and larger ones waste more work on short reads. */
const BLOCK_BYTES = 32 * 1024;
const STORED_BLOCK_BYTES = BLOCK_BYTES + TAG_BYTES;
/** How long a reader retries a block that another thread may be writing, and at which interval. */
const MAX_APPEND_MS = 2_000;
const RETRY_MS = 2;
const OWNER_ONLY = 0o600;

export type ContentReader = (target: Uint8Array, position: number) => number;

export const TEMPORARY_PREFIX = "logmr-temporary-";

/** A part of an encrypted file was modified, is missing, or was written with another key. */
export class DecryptionError extends Error {
  constructor(block: number) {
    super(`the encrypted data at byte ${offsetOf(block)} is damaged or missing`);
    this.name = "DecryptionError";
  }
}

const offsetOf = (block: number): number => SALT_BYTES + block * STORED_BLOCK_BYTES;

function nonceOf(block: number, contentBytes: number): Buffer {
  const nonce = Buffer.allocUnsafe(NONCE_BYTES).fill(0);
  nonce.writeUIntBE(block, 0, 6);
  nonce.writeUInt32BE(contentBytes, 8);
  return nonce;
}

/** Returns the key that binds a file to `name`, or undefined if this process has no data key. */
export function fileKey(name: string): Key | undefined {
  const key = dataKey();
  return key && deriveKey(key, `file ${name}`).toString("hex");
}

/** Writes an empty file from start to end. The caller owns the descriptor. */
export class FileAppender {
  readonly #descriptor: number;
  readonly #key: Buffer | undefined;
  /** The content of the last block, which every append writes again. */
  #last: Uint8Array = new Uint8Array();
  #length = 0;
  #hasFailed = false;

  /** Throws a system error. */
  constructor(descriptor: number, key: Key | undefined) {
    this.#descriptor = descriptor;
    if (key === undefined) return;
    const salt = randomBytes(SALT_BYTES);
    this.#key = deriveKey(key, "blocks", salt);
    writeAt(descriptor, salt, 0);
    this.append(this.#last);
  }

  /** The size of the content so far. */
  get length(): number {
    return this.#length;
  }

  /** Other threads may read earlier content meanwhile. Throws a system error, after which the file is unusable. */
  append(bytes: Uint8Array): void {
    assert(!this.#hasFailed, "a failed append is not repeated, because it would reuse a nonce");
    this.#hasFailed = true;
    if (this.#key === undefined) writeAt(this.#descriptor, bytes, this.#length);
    else this.#encrypt(this.#key, bytes);
    this.#length += bytes.length;
    this.#hasFailed = false;
  }

  #encrypt(key: Buffer, bytes: Uint8Array): void {
    let end = BLOCK_BYTES - this.#last.length;
    let content: Uint8Array = Buffer.concat([this.#last, bytes.subarray(0, end)]);
    for (let block = Math.floor(this.#length / BLOCK_BYTES); ; block += 1) {
      const [ciphertext, tag] = encryptBlock(key, nonceOf(block, content.length), content);
      const stored = scratch(content.length + TAG_BYTES);
      stored.set(ciphertext);
      stored.set(tag, content.length);
      writeAt(this.#descriptor, stored, offsetOf(block));
      if (content.length < BLOCK_BYTES) break;
      content = bytes.subarray(end, end + BLOCK_BYTES);
      end += BLOCK_BYTES;
    }
    this.#last = Buffer.from(content);
  }
}

let scratchBlock: Buffer | undefined;

/** Returns a buffer for one stored block, which is valid until the next call. */
function scratch(bytes: number): Buffer {
  scratchBlock ??= Buffer.allocUnsafeSlow(STORED_BLOCK_BYTES);
  return scratchBlock.subarray(0, bytes);
}

/** Writes all of `bytes`. Throws a system error. */
export function writeAt(descriptor: number, bytes: Uint8Array, position: number): void {
  for (let done = 0; done < bytes.length; ) {
    done += writeSync(descriptor, bytes, done, bytes.length - done, position + done);
  }
}

/**
 * Returns a function that reads the content of a file into `target`, and returns the number of bytes, which is 0 at the
 * end. It throws a system error or a {@link DecryptionError}.
 */
export function contentReader(descriptor: number, key: Key | undefined): ContentReader {
  if (key === undefined) return (target, position) => readSync(descriptor, target, 0, target.length, position);
  const blocks = new EncryptedBlocks(descriptor, key);
  return (target, position) => {
    let count = 0;
    while (count < target.length) {
      const content = blocks.read(Math.floor((position + count) / BLOCK_BYTES));
      const start = (position + count) % BLOCK_BYTES;
      const part = content.subarray(start, start + target.length - count);
      target.set(part, count);
      count += part.length;
      if (content.length < BLOCK_BYTES) break;
    }
    return count;
  };
}

class EncryptedBlocks {
  readonly #descriptor: number;
  readonly #fileKey: Key;
  #key: Buffer | undefined;
  /** The most recent full block, in which the next sequential read starts. */
  #cached: { readonly block: number; readonly content: Buffer } | undefined;

  constructor(descriptor: number, key: Key) {
    this.#descriptor = descriptor;
    this.#fileKey = key;
  }

  /** Returns the content of a block, which is empty after the end of the file. */
  read(block: number): Buffer {
    if (this.#cached?.block === block) return this.#cached.content;
    let content = this.#decrypt(block);
    // A read is not atomic, so it can see half of another thread's append.
    for (let waitedMs = 0; content === undefined; waitedMs += RETRY_MS) {
      const idleMs = Date.now() - fstatSync(this.#descriptor).mtimeMs;
      if (Math.max(waitedMs, idleMs) > MAX_APPEND_MS) throw new DecryptionError(block);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS);
      content = this.#decrypt(block);
    }
    if (content.length === BLOCK_BYTES) this.#cached = { block, content };
    return content;
  }

  #decrypt(block: number): Buffer | undefined {
    this.#key ??= deriveKey(this.#fileKey, "blocks", this.#stored(0, SALT_BYTES));
    const stored = this.#stored(offsetOf(block), STORED_BLOCK_BYTES);
    if (stored.length >= TAG_BYTES) return decryptBlock(this.#key, nonceOf(block, stored.length - TAG_BYTES), stored);
    // The block is after the end, provided that the file ends with an intact short block.
    const last = Math.floor(contentBytesOf(fstatSync(this.#descriptor).size, this.#fileKey) / BLOCK_BYTES);
    return last < block && (this.#decrypt(last)?.length ?? BLOCK_BYTES) < BLOCK_BYTES ? Buffer.alloc(0) : undefined;
  }

  #stored(position: number, bytes: number): Buffer {
    return scratch(readSync(this.#descriptor, scratch(bytes), 0, bytes, position));
  }
}

/** Returns the size of the content of a file with `fileBytes`. Only reading to the end verifies it. */
export function contentBytesOf(fileBytes: number, key: Key | undefined): number {
  if (key === undefined) return fileBytes;
  const blocks = Math.floor((fileBytes - SALT_BYTES) / STORED_BLOCK_BYTES) + 1;
  return Math.max(0, fileBytes - SALT_BYTES - blocks * TAG_BYTES);
}

/** An open file that does not outlive the process. Closing the descriptor frees its space. */
export interface TemporaryFile {
  readonly descriptor: number;
  /** The path by which other threads open the file. */
  readonly realPath: string;
  /** Exists only in memory. Undefined if the file is not encrypted. */
  readonly key: Key | undefined;
}

/** Returns a new key for a temporary file, or undefined if this process has no data key. */
export const temporaryKey = (): Key | undefined => dataKey() && randomKey();

/** On Linux the file is unlinked at once, so nothing is left behind however the process ends. Throws a system error. */
export function openTemporaryFile(directory: string, key: Key | undefined = temporaryKey()): TemporaryFile {
  const path = join(directory, `${TEMPORARY_PREFIX}${randomUUID()}`);
  const descriptor = openSync(path, "wx+", OWNER_ONLY);
  if (process.platform === "linux") {
    rmSync(path);
    return { descriptor, realPath: `/proc/self/fd/${descriptor}`, key };
  }
  process.once("exit", () => rmSync(path, { force: true }));
  return { descriptor, realPath: path, key };
}

/** Replaces a small text file atomically, and encrypts it if this process has a data key. Throws a system error. */
export const writePrivateText = (path: string, text: string): void =>
  replaceFile(path, encryptValue(dataKey(), basename(path), Buffer.from(text)), OWNER_ONLY);

/** Reads a file from {@link writePrivateText}. Throws a system error or a {@link DecryptionError}. */
export function readPrivateText(path: string): string {
  const content = decryptValue(dataKey(), basename(path), readFileSync(path));
  if (content === undefined) throw new DecryptionError(0);
  return content.toString();
}
