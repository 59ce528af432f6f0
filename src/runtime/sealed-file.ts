/**
 * Reads and writes the files of large partials. Each holds a sealed value (`base/sealed-value.ts`). In an encrypted file
 * the checksum is zero, because every block is authenticated and bound to the file's name.
 */

import { closeSync, fstatSync, openSync } from "node:fs";
import { crc32 } from "node:zlib";
import { CHECKSUM_BYTES } from "../base/sealed-value.js";
import { dataKey, type Key } from "./encryption.js";
import { type ContentReader, contentBytesOf, contentReader, FileAppender, fileKey, writeAt } from "./private-file.js";
import { removeFile } from "./replace-file.js";

/** Smaller partials are kept in memory. */
export const MIN_FILE_BYTES = 256 * 1024;

const VERIFIED_BYTES = 256 * 1024;
const OWNER_ONLY = 0o600;

/** Returns the size of the partial in a file of `fileBytes`. It is negative if the file is too short. */
export const sealedFileBytes = (fileBytes: number): number => contentBytesOf(fileBytes, dataKey()) - CHECKSUM_BYTES;

/** Writes a new file from start to end. The methods throw system errors, after which the caller must call {@link discard}. */
export class SealedFileWriter {
  readonly #name: string;
  readonly #path: string;
  readonly #key: Key | undefined;
  #open: { readonly file: number; appender?: FileAppender } | undefined;

  constructor(name: string, path: string) {
    this.#name = name;
    this.#path = path;
    this.#key = fileKey(name);
  }

  write(bytes: Uint8Array): void {
    this.#opened().appender.write(bytes);
  }

  /** Closes the file. `sum` is the CRC-32 of all bytes written. */
  finish(sum: number): void {
    const { file, appender } = this.#opened();
    appender.flush();
    const checksum = Buffer.alloc(CHECKSUM_BYTES);
    checksum.writeUInt32LE(crc32(this.#name, sum));
    if (this.#key === undefined) writeAt(file, checksum, 0);
    this.#close();
  }

  /** Deletes the file. */
  discard(): void {
    removeFile(this.#path);
    this.#close();
  }

  #opened(): { readonly file: number; readonly appender: FileAppender } {
    this.#open ??= { file: openSync(this.#path, "wx", OWNER_ONLY) };
    const { file } = this.#open;
    if (this.#open.appender === undefined) {
      this.#open.appender = new FileAppender(file, this.#key);
      this.#open.appender.write(Buffer.alloc(CHECKSUM_BYTES));
    }
    return { file, appender: this.#open.appender };
  }

  #close(): void {
    const file = this.#open?.file;
    this.#open = undefined;
    if (file !== undefined) closeSync(file);
  }
}

/** Reads a file from start to end, and verifies it along the way. It stays readable if the file is deleted. */
export class SealedFileReader {
  /** Size of the partial. */
  readonly length: number;
  readonly #name: string;
  readonly #file: number;
  readonly #isEncrypted: boolean;
  readonly #readAt: ContentReader;
  #offset = 0;
  #sum = 0;

  /** Returns undefined if the file is missing or too short. */
  static open(name: string, path: string): SealedFileReader | undefined {
    let file: number | undefined;
    try {
      file = openSync(path, "r");
      const length = sealedFileBytes(fstatSync(file).size);
      if (length >= 0) return new SealedFileReader(name, file, length);
    } catch {
      // The cause does not matter, because a lost partial is computed again.
    }
    if (file !== undefined) closeSync(file);
    return undefined;
  }

  private constructor(name: string, file: number, length: number) {
    const key = fileKey(name);
    this.length = length;
    this.#name = name;
    this.#file = file;
    this.#isEncrypted = key !== undefined;
    this.#readAt = contentReader(file, key);
  }

  /** The CRC-32 of the bytes that have been read, unless the file is encrypted. */
  get checksum(): number | undefined {
    return this.#isEncrypted ? undefined : this.#sum;
  }

  get isAtEnd(): boolean {
    return this.#offset === this.length;
  }

  /**
   * Returns the next bytes, at the start of `buffer`, or undefined if the file is damaged. Earlier bytes are known to be
   * intact only once the last ones have been returned.
   */
  read(buffer: Buffer): Buffer | undefined {
    const bytes = buffer.subarray(0, this.length - this.#offset);
    try {
      this.#fill(bytes, CHECKSUM_BYTES + this.#offset);
      this.#offset += bytes.length;
      if (!this.#isEncrypted && bytes.length > 0) this.#sum = crc32(bytes, this.#sum);
      return !this.isAtEnd || this.#isIntact() ? bytes : undefined;
    } catch {
      return undefined;
    }
  }

  close(): void {
    closeSync(this.#file);
  }

  #fill(target: Buffer, position: number): void {
    for (let done = 0; done < target.length; ) {
      const count = this.#readAt(target.subarray(done), position + done);
      if (count === 0) throw new Error("the file is truncated");
      done += count;
    }
  }

  #isIntact(): boolean {
    const checksum = Buffer.alloc(CHECKSUM_BYTES);
    // Reading past the end of an encrypted file detects truncation.
    if (this.#isEncrypted) return this.#readAt(checksum, CHECKSUM_BYTES + this.length) === 0;
    this.#fill(checksum, 0);
    return checksum.readUInt32LE() === crc32(this.#name, this.#sum);
  }
}

/** Returns the partial, or undefined if the file is missing or damaged. */
export const readSealedFile = (name: string, path: string): Uint8Array | undefined =>
  withReader(name, path, (reader) => reader.read(Buffer.allocUnsafeSlow(reader.length)));

/** Verifies a file block by block, because the file may be larger than the node's memory. */
export const isSealedFile = (name: string, path: string): boolean =>
  withReader(name, path, (reader) => {
    const block = Buffer.allocUnsafe(VERIFIED_BYTES);
    while (reader.read(block) !== undefined) if (reader.isAtEnd) return true;
    return false;
  }) ?? false;

function withReader<Result>(name: string, path: string, use: (reader: SealedFileReader) => Result): Result | undefined {
  const reader = SealedFileReader.open(name, path);
  try {
    return reader && use(reader);
  } finally {
    reader?.close();
  }
}
