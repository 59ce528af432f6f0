/**
 * Masks a file while it is read. The file is divided into blocks at fixed offsets, and each is masked together with the lines around it.
 * The result therefore does not depend on where reads and ranges start.
 */

import type { ScanMask } from "../../job/masks.js";
import type { ByteReader } from "../byte-reader.js";
import { columnLayoutOf } from "./column-layout.js";
import { contextOf, KEY_LEAD_BYTES, MAX_LEAD_BYTES, USUAL_LEAD_BYTES } from "./mask-context.js";
import { formatAfter, formatAt, maskedView } from "./mask-lines.js";

/** A block and its copies fit in the CPU's cache. */
const BLOCK_BYTES = 256 * 1024;

/** The latest bytes of a file. While blocks are masked in order, each byte is read once, as a stream requires. */
class RawWindow {
  readonly #reader: ByteReader;
  #size: number;
  #buffer = Buffer.alloc(0);
  /** The file offsets of the buffer's content. */
  #start = 0;
  #end = 0;
  /** The bytes before this offset may be dropped. */
  neededFrom = 0;

  constructor(reader: ByteReader, size: number) {
    this.#reader = reader;
    this.#size = size;
  }

  /** Returns fewer bytes only at the end of the file. They are valid until the next call. */
  range(start: number, end: number): Buffer {
    const wanted = Math.min(end, this.#size);
    if (start >= wanted) return this.#buffer.subarray(0, 0);
    if (start < this.#start || start > this.#end + BLOCK_BYTES) [this.#start, this.#end] = [start, start];
    if (wanted - this.#start > this.#buffer.length)
      this.#makeRoom(Math.max(this.#start, Math.min(start, this.neededFrom, this.#end)), wanted);
    while (this.#end < Math.min(wanted, this.#size)) {
      const count = this.#reader.read(this.#buffer.subarray(this.#end - this.#start, wanted - this.#start), this.#end);
      if (count === 0) this.#size = this.#end;
      this.#end += count;
    }
    return this.#buffer.subarray(start - this.#start, Math.min(wanted, this.#end) - this.#start);
  }

  #makeRoom(start: number, end: number): void {
    const old = this.#buffer;
    if (end - start > old.length) this.#buffer = Buffer.allocUnsafe(Math.min(2 * (end - start), this.#size));
    old.copy(this.#buffer, 0, start - this.#start, this.#end - this.#start);
    this.#start = start;
  }
}

/** It has neither stored columns nor columnar access, which would bypass the mask. */
class MaskedReader implements ByteReader {
  readonly mask: ScanMask;
  readonly format: string | undefined;
  readonly size: number;
  readonly #raw: RawWindow;
  /** The format at the end of the previous block. The format of a stream does not list its changes. */
  #streamFormat: string | undefined;
  /** The most context that a block has needed. A file can read more of it again, but a stream cannot. */
  #leadBytes = USUAL_LEAD_BYTES;
  /** The last block that a read did not use up. */
  #held: { readonly start: number; readonly bytes: Buffer } = { start: -1, bytes: Buffer.alloc(0) };

  constructor(reader: ByteReader, mask: ScanMask, format: string | undefined, size: number) {
    this.#raw = new RawWindow(reader, size);
    this.mask = mask;
    this.format = format;
    this.size = size;
  }

  readonly read = (target: Uint8Array, position: number): number => {
    const start = position - (position % BLOCK_BYTES);
    const isHeld = this.#held.start === start;
    const block = isHeld ? this.#held.bytes : this.#maskBlock(start);
    const part = block.subarray(position - start, position - start + target.length);
    if (!isHeld && part.length < block.length) this.#hold(start, block);
    return part.length === 0 ? 0 : Buffer.from(target.buffer, target.byteOffset, part.length).fill(part).length;
  };

  /** The owner of the underlying reader closes it. */
  readonly close = (): void => undefined;

  /** `fill` copies from shared memory much faster than `Buffer.from` does. */
  #hold(start: number, block: Buffer): void {
    const { bytes } = this.#held;
    this.#held = {
      start,
      bytes: (bytes.length === block.length ? bytes : Buffer.allocUnsafe(block.length)).fill(block),
    };
  }

  #maskBlock(start: number): Buffer {
    const raw = this.#raw;
    const isStream = !Number.isFinite(this.size);
    const read = (from: number, to: number): Buffer => {
      this.#leadBytes = Math.max(this.#leadBytes, start - from);
      return raw.range(from, to);
    };
    const end = start + BLOCK_BYTES;
    raw.neededFrom = Math.max(0, start - (isStream ? MAX_LEAD_BYTES : this.#leadBytes));
    // A block is read together with its usual context.
    read(Math.max(0, start - USUAL_LEAD_BYTES), end + KEY_LEAD_BYTES);
    const layout = this.format === undefined ? undefined : columnLayoutOf(formatAt(this.format, start), this.mask);
    const context = contextOf(read, { start, end }, layout?.isCsv === true);
    const text = read(context.start, context.end);
    const format = this.#streamFormat ?? (this.format && formatAt(this.format, start));
    if (isStream && format !== undefined)
      this.#streamFormat = formatAfter(text.subarray(0, end - context.start), format);
    return maskedView(text, this.mask, format).subarray(start - context.start, end - context.start);
  }
}

/** Consecutive ranges of a file share a block. */
const wrappers = new WeakMap<ByteReader, MaskedReader>();

interface MaskedFile {
  readonly mask?: ScanMask | undefined;
  readonly format?: string;
  readonly scanSize: number;
}

/** Returns `reader` itself if the range has no mask. `scanSize` is infinite for a stream. */
export function maskedReader(reader: ByteReader, { mask, format, scanSize }: MaskedFile): ByteReader {
  if (mask === undefined) return reader;
  const known = wrappers.get(reader);
  if (known?.mask === mask && known.format === format && known.size === scanSize) return known;
  const wrapper = new MaskedReader(reader, mask, format, scanSize);
  if (Number.isFinite(scanSize)) wrappers.set(reader, wrapper);
  return wrapper;
}
