/**
 * Spill space in an unlinked temporary file, which the kernel frees however the process ends. Threads read each other's
 * files through their descriptors, which are shared across the process.
 */

import { randomUUID } from "node:crypto";
import { closeSync, ftruncateSync, openSync, readdirSync, rmSync, unlinkSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import { formatByteSize } from "../base/byte-size.js";
import { SpillError, type SpillHandle, type SpillSpace } from "../engine/front/bytes.js";
import { cachedReaders, FileAppender, fileKey, TEMPORARY_PREFIX } from "./private-file.js";

const PREFIX = "logmr-spill-";
/** All spill files have this name for encryption, because threads exchange only descriptors. */
const KEY_NAME = "spill";
const OWNER_ONLY = 0o600;

export class SpillFile implements SpillSpace {
  readonly #directory: string;
  readonly #remedy: string;
  /** Created on first use, because looking up the key loads a module that most queries do not need. */
  #readerOf: ReturnType<typeof cachedReaders> | undefined;
  #descriptor: number | undefined;
  #appender: FileAppender | undefined;

  /** The file is created on first use. `remedy` explains in error messages how to choose another directory. */
  constructor(directory: string, remedy: string) {
    this.#directory = directory;
    this.#remedy = remedy;
  }

  get handle(): SpillHandle {
    return this.#descriptor ?? -1;
  }

  /** Number of bytes written. */
  get length(): number {
    return this.#appender?.length ?? 0;
  }

  append(bytes: Uint8Array): number {
    const position = this.length;
    try {
      this.#appender ??= new FileAppender(this.#open(), fileKey(KEY_NAME));
      this.#appender.append(bytes);
    } catch (error) {
      this.close();
      throw this.#failure(error, position);
    }
    return position;
  }

  read(handle: SpillHandle, target: Uint8Array, position: number): void {
    try {
      this.#readerOf ??= cachedReaders(fileKey(KEY_NAME));
      const readAt = this.#readerOf(handle);
      for (let read = 0; read < target.length; ) {
        const count = readAt(target.subarray(read), position + read);
        if (count === 0) throw new Error(`it is truncated at byte ${position + read}`);
        read += count;
      }
    } catch (error) {
      throw this.#failure(error, position);
    }
  }

  clear(): void {
    if (this.#descriptor !== undefined && this.#appender !== undefined) ftruncateSync(this.#descriptor, 0);
    this.#appender = undefined;
  }

  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
    this.#appender = undefined;
  }

  #open(): number {
    if (this.#descriptor !== undefined) return this.#descriptor;
    const path = join(this.#directory, `${PREFIX}${randomUUID()}`);
    const descriptor = openSync(path, "wx+", OWNER_ONLY);
    this.#descriptor = descriptor;
    unlinkSync(path);
    return descriptor;
  }

  #failure(error: unknown, position: number): SpillError {
    const { code, errno, message } = error as NodeJS.ErrnoException;
    // Node has no `code` for an exceeded quota.
    const isFull = code === "ENOSPC" || code === "EFBIG" || errno === -constants.errno.EDQUOT;
    const what = isFull ? `ran out of space after ${formatByteSize(position)}` : `cannot be used (${message})`;
    return new SpillError(
      isFull ? "disk-full" : "io",
      `Groups that exceed the memory budget spill to a temporary file in ${this.#directory}, which ${what}: ${this.#remedy}, or raise --memory`,
      { cause: error },
    );
  }
}

/** Removes files left by a process that was killed between creating and unlinking them. */
export function removeStaleSpills(directory: string): void {
  for (const name of readdirSync(directory)) {
    if (name.startsWith(PREFIX) || name.startsWith(TEMPORARY_PREFIX)) rmSync(join(directory, name), { force: true });
  }
}
