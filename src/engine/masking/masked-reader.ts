/**
 * Masks a file while it is read. The file is divided into blocks at fixed offsets, and each is masked together with the lines around it.
 * The result therefore does not depend on where reads and ranges start.
 */

import type { ScanMask } from "../../job/masks.js";
import type { ByteReader } from "../byte-reader.js";
import { maskedView } from "./masker.js";

/** A block and its copies fit in the CPU's cache. */
const BLOCK_BYTES = 256 * 1024;
/** The context before a block. Only a private key needs the larger one. */
const LEAD_BYTES = 8 * 1024;
export const MAX_LEAD_BYTES = 64 * 1024;
/** The context after a block. */
export const TRAIL_BYTES = 1024;
/** The context is extended to whole lines, by at most this much. */
const MAX_LINE_BYTES = 1024 * 1024;
const STEP_BYTES = 4096;
const NEWLINE = 0x0a;

/** Returns how much of the end of `before` the text after it depends on, apart from the rest of a line. */
export const leadBytesOf = (before: Buffer): number =>
  Math.min(before.length, before.includes("PRIVATE KEY", -MAX_LEAD_BYTES) ? MAX_LEAD_BYTES : LEAD_BYTES);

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
    if (start < this.#start || start > this.#end) [this.#start, this.#end] = [start, start];
    if (wanted - this.#start > this.#buffer.length)
      this.#makeRoom(Math.max(this.#start, Math.min(start, this.neededFrom)), wanted);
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
  readonly size: number;
  readonly #raw: RawWindow;
  /** The last block that a read did not use up. */
  #held = { start: -1, bytes: Buffer.alloc(0) };

  constructor(reader: ByteReader, mask: ScanMask, size: number) {
    this.#raw = new RawWindow(reader, size);
    this.mask = mask;
    this.size = size;
  }

  readonly read = (target: Uint8Array, position: number): number => {
    const start = position - (position % BLOCK_BYTES);
    const isHeld = this.#held.start === start;
    const block = isHeld ? this.#held.bytes : this.#maskBlock(start);
    const part = block.subarray(position - start, position - start + target.length);
    if (!isHeld && part.length < block.length) this.#held = { start, bytes: Buffer.from(block) };
    return part.length === 0 ? 0 : Buffer.from(target.buffer, target.byteOffset, part.length).fill(part).length;
  };

  /** The owner of the underlying reader closes it. */
  readonly close = (): void => undefined;

  #maskBlock(start: number): Buffer {
    const raw = this.#raw;
    const farthest = Math.max(0, start - MAX_LEAD_BYTES);
    raw.neededFrom = Math.max(0, this.#lineStart(farthest) - STEP_BYTES);
    const first = this.#lineStart(start - leadBytesOf(raw.range(farthest, start)));
    const trailEnd = start + BLOCK_BYTES + TRAIL_BYTES;
    for (let extra = STEP_BYTES; ; extra *= 4) {
      const text = raw.range(first, trailEnd + extra);
      const lineEnd = text.indexOf(NEWLINE, trailEnd - first) + 1;
      if (lineEnd === 0 && first + text.length === trailEnd + extra && extra < MAX_LINE_BYTES) continue;
      const masked = maskedView(text.subarray(0, lineEnd || text.length), this.mask);
      return masked.subarray(start - first, start - first + BLOCK_BYTES);
    }
  }

  #lineStart(offset: number): number {
    const limit = Math.max(0, offset - MAX_LINE_BYTES);
    for (let end = offset; end > limit; end -= STEP_BYTES) {
      const start = Math.max(limit, end - STEP_BYTES);
      const newline = this.#raw.range(start, end).lastIndexOf(NEWLINE);
      if (newline >= 0) return start + newline + 1;
    }
    return limit;
  }
}

/** Consecutive ranges of a file share a block. */
const wrappers = new WeakMap<ByteReader, MaskedReader>();

/** Returns `reader` itself if the range has no mask. `scanSize` is infinite for a stream. */
export function maskedReader(
  reader: ByteReader,
  { mask, scanSize }: { readonly mask?: ScanMask | undefined; readonly scanSize: number },
): ByteReader {
  if (mask === undefined) return reader;
  const known = wrappers.get(reader);
  if (known?.mask === mask && known.size === scanSize) return known;
  const wrapper = new MaskedReader(reader, mask, scanSize);
  if (Number.isFinite(scanSize)) wrappers.set(reader, wrapper);
  return wrapper;
}
