/** A part of a file in kernel memory, which moves forward. */

import type { ByteReader } from "../byte-reader.js";
import { inputEnded } from "../formats/steps/scan-error.js";
import type { Address } from "../kernels/kernel-exports.js";
import { LOAD_SLACK_BYTES } from "../kernels/layout.js";
import type { LinearMemory, Region } from "../kernels/linear-memory.js";
import { readInto } from "./read-fully.js";

/** See `LineReader`, which reads to the same alignment. */
const READ_ALIGNMENT = 64;
const MIN_REGION_BYTES = 1024 * 1024;

export class TextWindow {
  address: Address = 0;
  length = 0;
  /** The file offset of `address`. */
  origin = 0;
  isLast = false;
  readonly #memory: LinearMemory;
  #region: Region | undefined;
  #text: string | undefined;

  constructor(memory: LinearMemory) {
    this.#memory = memory;
  }

  /** All bytes as Latin-1. They are copied on first use. */
  get text(): string {
    this.#text ??= this.slice(0, this.length);
    return this.#text;
  }

  slice(start: number, end: number): string {
    return this.#memory.texts.toString("latin1", this.address + start, this.address + end);
  }

  /** Empties the window, and moves it to a file offset. */
  seek(origin: number): void {
    [this.origin, this.length] = [origin, 0];
  }

  /** Drops the first `dropped` bytes, and appends up to `length` more. Throws a ScanError if the input ends before `scanSize`. */
  advance(reader: ByteReader, scanSize: number, dropped: number, length: number): void {
    const position = this.origin + this.length;
    const [kept, wanted] = [this.length - dropped, Math.min(length, scanSize - position)];
    const sizeBytes = Math.max(MIN_REGION_BYTES, kept + wanted + 2 * READ_ALIGNMENT + LOAD_SLACK_BYTES);
    const old = this.#region;
    const region = old !== undefined && old.sizeBytes >= sizeBytes ? old : this.#memory.enlarge(undefined, sizeBytes);
    const target = Math.ceil((region.address + kept) / READ_ALIGNMENT) * READ_ALIGNMENT + (position % READ_ALIGNMENT);
    this.#memory.bytes.copyWithin(target - kept, this.address + dropped, this.address + this.length);
    if (old !== undefined && old !== region) this.#memory.release(old);
    [this.#region, this.#text] = [region, undefined];
    const filled = readInto(this.#memory.bytes.subarray(target, target + wanted), reader, position);
    if (filled < wanted && Number.isFinite(scanSize)) throw inputEnded(position + filled, scanSize);
    this.isLast = filled < length;
    [this.address, this.length, this.origin] = [target - kept, kept + filled, this.origin + dropped];
  }
}
