/**
 * Reads standard input sequentially, starting with the sample that was read before the scan. If a query may need a
 * second pass, the input is also copied to a temporary file.
 */

import { randomUUID } from "node:crypto";
import { closeSync, openSync, readSync, unlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { assert } from "../../base/assert.js";
import type { ByteReader } from "../../engine/front/bytes.js";
import { writeAt } from "../../runtime/private-file.js";
import { hasCarriageReturns, replaceCarriageReturns } from "../decoding/carriage-returns.js";
import { DecodingError, inputErrorOf, serializeError } from "../decoding/decoding-error.js";
import { type JsonConverter, jsonConverter } from "../decoding/json-converter.js";
import { jsonFormOf } from "../decoding/json-form.js";
import { readPastLeadingNuls } from "../decoding/leading-nuls.js";
import { type Parts, partsFrom } from "../decoding/parts.js";
import { type ReadAt, readInto } from "../files/read-at.js";
import { asInputError, InputError } from "../model/input-error.js";
import { isEncoded } from "./known-bytes.js";
import { takePeeked } from "./stdin-peek.js";

/** The path that stands for standard input. */
export const STDIN = "-";
const DESCRIPTOR = 0;
/** A fast writer refills a pipe within microseconds, so the delay between polls starts low and doubles. */
const MIN_RETRY_MS = 0.02;
const MAX_RETRY_MS = 2;
const OWNER_ONLY = 0o600;
const BLOCK_BYTES = 256 * 1024;

class StdinReader implements ByteReader {
  #sample: Uint8Array;
  #position = 0;
  /** Holds the bytes read after {@link sample}. Undefined unless a second pass is possible. */
  #copy: StdinCopy | undefined;
  /** Whether lines end with a bare carriage return. */
  readonly #hasCarriageReturns: boolean;
  /** Set if the input consists of JSON documents. Yields them as JSON lines. */
  #json: Iterator<Uint8Array, void> | undefined;
  /** Converted lines that have not been read yet. */
  #lines: Uint8Array = new Uint8Array(0);

  /** Reads up to `sampleBytes` into {@link sample}. */
  constructor(sampleBytes: number) {
    const read: ReadAt = (target, at) => (at === 0 ? readPastLeadingNuls(readBlocking, target) : readBlocking(target));
    const sample = readInto(read, 0, Buffer.alloc(sampleBytes));
    this.#hasCarriageReturns = !isEncoded(sample) && hasCarriageReturns(sample);
    this.#sample = this.#hasCarriageReturns ? replaceCarriageReturns(sample) : sample;
  }

  /** The first bytes of the stream. The scan reads them again. */
  get sample(): Uint8Array {
    return this.#sample;
  }

  /** Enables {@link rewind} for an input of up to `maxBytes`. Call it before anything after the sample is read. */
  keepCopy(maxBytes = Number.POSITIVE_INFINITY): void {
    this.#copy ??= new StdinCopy();
    this.#copy.maxBytes = Math.max(this.#copy.maxBytes, maxBytes);
  }

  /** Yields the text that has been read so far, or nothing if there is no complete copy. */
  async *replay(): Parts {
    const copy = this.#copy;
    if (copy?.isWhole !== true) return;
    yield this.#sample;
    yield* partsFrom((target, position) => copy.read(target, position));
  }

  /** Returns to the first byte. Returns false if there is no complete copy. */
  rewind(): boolean {
    if (this.#copy?.isWhole !== true) return false;
    this.#position = 0;
    return true;
  }

  /** Converts the input to JSON lines if it consists of JSON documents. Call it before the first read. */
  readJsonDocuments(sampleBytes: number): void {
    const form = this.#json === undefined ? jsonFormOf(this.#sample, this.#sample.length < sampleBytes) : undefined;
    if (form === undefined) return;
    this.#json = this.#convert(jsonConverter(form), this.#sample);
    this.#sample = readInto((target) => this.#readNew(target), 0, Buffer.alloc(sampleBytes));
  }

  *#convert(converter: JsonConverter, head: Uint8Array): Generator<Uint8Array, void> {
    const block = new Uint8Array(BLOCK_BYTES);
    try {
      for (let part = head; part.length > 0; part = block.subarray(0, this.#readText(block)))
        yield* converter.take(part);
      yield* converter.end(false);
    } catch (error) {
      throw error instanceof InputError ? error : inputErrorOf(STDIN, serializeError(new DecodingError("json", error)));
    }
  }

  read(target: Uint8Array, position: number): number {
    assert(position === this.#position, "standard input is read in order");
    if (target.length === 0) return 0;
    const count = this.#take(target, position);
    this.#position += count;
    return count;
  }

  #take(target: Uint8Array, position: number): number {
    const sample = this.#sample.subarray(position, position + target.length);
    target.set(sample);
    if (sample.length > 0) return sample.length;
    const copied = this.#copy?.read(target, position - this.#sample.length) ?? 0;
    if (copied > 0) return copied;
    const count = this.#readNew(target);
    this.#copy?.append(target.subarray(0, count));
    return count;
  }

  #readNew(target: Uint8Array): number {
    if (this.#json === undefined) return this.#readText(target);
    while (this.#lines.length === 0) {
      const { done, value } = this.#json.next();
      if (done === true) break;
      this.#lines = value;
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

/** An unlinked temporary file, which the operating system reclaims however the process ends. */
class StdinCopy {
  #descriptor: number | undefined;
  #length = 0;
  /** False beyond `maxBytes`, and after a write failed. If the disk is full, the query continues without the copy. */
  isWhole = true;
  maxBytes = 0;

  append(bytes: Uint8Array): void {
    if (!this.isWhole || bytes.length === 0) return;
    try {
      this.#descriptor ??= openUnlinked();
      writeAt(this.#descriptor, bytes, this.#length);
      this.#length += bytes.length;
    } catch {
      this.#discard();
    }
    if (this.#length > this.maxBytes) this.#discard();
  }

  #discard(): void {
    this.isWhole = false;
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
    this.#length = 0;
  }

  /** Returns 0 at the end of the copy. */
  read(target: Uint8Array, position: number): number {
    const left = Math.min(target.length, this.#length - position);
    return this.#descriptor === undefined || left <= 0 ? 0 : readSync(this.#descriptor, target, 0, left, position);
  }
}

function openUnlinked(): number {
  const path = join(tmpdir(), `logmr-stdin-${randomUUID()}`);
  const descriptor = openSync(path, "wx+", OWNER_ONLY);
  unlinkSync(path);
  return descriptor;
}

let opened: StdinReader | undefined;

/** Returns the process's only reader of standard input. The first call sets the size of the sample. */
export function openStdin(sampleBytes: number): StdinReader {
  opened ??= new StdinReader(sampleBytes);
  return opened;
}

/** Returns undefined unless a query has read standard input. See `StdinReader.replay`. */
export const replayedStdin = (): Parts | undefined => opened?.replay();

/** Polls if the descriptor is non-blocking, as the pipes of some shells are. */
function readBlocking(target: Uint8Array): number {
  const peeked = target.length === 0 ? undefined : takePeeked();
  if (peeked !== undefined) {
    target.set(peeked);
    return peeked.length;
  }
  for (let delayMs = MIN_RETRY_MS; ; delayMs = Math.min(2 * delayMs, MAX_RETRY_MS)) {
    try {
      return readSync(DESCRIPTOR, target, 0, target.length, null);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "EOF") return 0;
      if (code !== "EAGAIN") throw asInputError(error, "-");
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs);
    }
  }
}
