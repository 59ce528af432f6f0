/**
 * Standard input as a byte reader: read once, front to back, with a first block that was looked at before the scan. Where a
 * scan may have to begin anew, what is read is copied to a temporary file.
 */

import { randomUUID } from "node:crypto";
import { closeSync, openSync, readSync, unlinkSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { assert } from "../base/assert.js";
import type { ByteReader } from "../engine/byte-reader.js";
import { hasCarriageReturns, replaceCarriageReturns } from "./decoding/carriage-returns.js";
import { DecodingError, inputErrorOf, serializeError } from "./decoding/decoding-error.js";
import { jsonFormOf } from "./decoding/json-form.js";
import { JsonLines } from "./decoding/json-lines.js";
import { readPastLeadingNuls } from "./decoding/leading-nuls.js";
import { UNEXPECTED_END } from "./decoding/parts.js";
import { asInputError } from "./input-error.js";

/** The path that stands for standard input. */
export const STDIN = "-";
const DESCRIPTOR = 0;
const RETRY_MS = 2;
const OWNER_ONLY = 0o600;
const BLOCK_BYTES = 256 * 1024;

class StdinReader implements ByteReader {
  #ahead: Uint8Array;
  #position = 0;
  /** Has the bytes behind {@link sample} that were read so far; undefined where nobody wants them again. */
  #copy: StdinCopy | undefined;
  /** Whether lines end with these alone. */
  readonly #hasCarriageReturns: boolean;
  /** Makes lines of JSON documents, if that is what comes. */
  #json: JsonLines | undefined;
  /** Lines that were made and not taken yet. */
  #lines: Uint8Array = new Uint8Array(0);

  /** Reads up to `sampleBytes` ahead: {@link sample}. */
  constructor(sampleBytes: number) {
    const block = new Uint8Array(sampleBytes);
    let filled = 0;
    while (filled < sampleBytes) {
      const count = filled === 0 ? readPastLeadingNuls(readBlocking, block) : readBlocking(block.subarray(filled));
      if (count === 0) break;
      filled += count;
    }
    const ahead = block.subarray(0, filled);
    this.#hasCarriageReturns = hasCarriageReturns(ahead);
    this.#ahead = this.#hasCarriageReturns ? replaceCarriageReturns(ahead) : ahead;
  }

  /** The first bytes of the stream. They are read again by the scan. */
  get sample(): Uint8Array {
    return this.#ahead;
  }

  /** Copies what is read from now on; to be called before anything behind the sample was read. */
  keepCopy(): void {
    this.#copy ??= new StdinCopy();
  }

  /** Goes back to the first byte; false if there is no copy, or no room for it. */
  rewind(): boolean {
    if (this.#copy?.isWhole !== true) return false;
    this.#position = 0;
    return true;
  }

  /** Before anything is read: JSON documents are read as JSON lines from now on. */
  readJsonDocuments(): void {
    const place = jsonFormOf(this.#ahead, false);
    if (place === undefined || this.#json !== undefined) return;
    this.#json = new JsonLines(place);
    this.#ahead = this.#json.take(this.#ahead);
  }

  read(target: Uint8Array, position: number): number {
    assert(position === this.#position, "standard input is read in order");
    if (target.length === 0) return 0;
    const count = this.#take(target, position);
    this.#position += count;
    return count;
  }

  #take(target: Uint8Array, position: number): number {
    const ahead = this.#ahead.subarray(position, position + target.length);
    target.set(ahead);
    if (ahead.length > 0) return ahead.length;
    const copied = this.#copy?.read(target, position - this.#ahead.length) ?? 0;
    if (copied > 0) return copied;
    const count = this.#readOn(target);
    this.#copy?.append(target.subarray(0, count));
    return count;
  }

  #readOn(target: Uint8Array): number {
    if (this.#json === undefined) return this.#readText(target);
    const block = new Uint8Array(BLOCK_BYTES);
    while (this.#lines.length === 0) {
      const count = this.#readText(block);
      if (count > 0) this.#lines = this.#json.take(block.subarray(0, count));
      else if (this.#json.isComplete) return 0;
      else throw inputErrorOf(STDIN, serializeError(new DecodingError("json", new Error(UNEXPECTED_END))));
    }
    const part = this.#lines.subarray(0, target.length);
    target.set(part);
    this.#lines = this.#lines.subarray(part.length);
    return part.length;
  }

  #readText(target: Uint8Array): number {
    const count = readBlocking(target);
    if (this.#hasCarriageReturns) replaceCarriageReturns(target.subarray(0, count));
    return count;
  }

  close(): void {}
}

/** Bytes in a file that has no name any more: whatever ends the process, the system takes it back. */
class StdinCopy {
  #descriptor: number | undefined;
  #length = 0;
  /** Whether it has everything that was read. A disk may be full: the query goes on without the copy. */
  isWhole = true;

  append(bytes: Uint8Array): void {
    if (!this.isWhole || bytes.length === 0) return;
    try {
      this.#descriptor ??= openNameless();
      for (let written = 0; written < bytes.length; ) {
        written += writeSync(this.#descriptor, bytes, written, bytes.length - written, this.#length + written);
      }
      this.#length += bytes.length;
    } catch {
      this.isWhole = false;
      if (this.#descriptor !== undefined) closeSync(this.#descriptor);
      this.#descriptor = undefined;
      this.#length = 0;
    }
  }

  /** Reads what was copied; 0 where that ends. */
  read(target: Uint8Array, position: number): number {
    const left = Math.min(target.length, this.#length - position);
    return this.#descriptor === undefined || left <= 0 ? 0 : readSync(this.#descriptor, target, 0, left, position);
  }
}

function openNameless(): number {
  const path = join(tmpdir(), `logmr-stdin-${randomUUID()}`);
  const descriptor = openSync(path, "wx+", OWNER_ONLY);
  unlinkSync(path);
  return descriptor;
}

let opened: StdinReader | undefined;

/** The one reader of this process's standard input; the first call decides how far it looks ahead. */
export function openStdin(sampleBytes: number): StdinReader {
  opened ??= new StdinReader(sampleBytes);
  return opened;
}

/** Waits where the descriptor is non-blocking, as pipes of some shells are. */
function readBlocking(target: Uint8Array): number {
  while (true) {
    try {
      return readSync(DESCRIPTOR, target, 0, target.length, null);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "EOF") return 0;
      if (code !== "EAGAIN") throw asInputError(error, "-");
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS);
    }
  }
}
