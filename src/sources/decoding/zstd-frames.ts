/** Finds where the frames of a zstd stream end, from their headers alone (RFC 8878, section 3.1). */

import { UNEXPECTED_END } from "./parts.js";

const FRAME_MAGIC = 0xfd2fb528;
/** Without its lowest four bits. */
const SKIPPABLE_MAGIC = 0x184d2a5;
const RLE_BLOCK = 1;

/** The header fields that are read, and their sizes in bytes. */
const FIELD_BYTES = { magic: 4, skippableSize: 4, descriptor: 1, block: 3 } as const;

export class FrameEnds {
  #field: keyof typeof FIELD_BYTES = "magic";
  /** The bytes of the field that have been seen, and their little-endian value. */
  #seen = 0;
  #value = 0;
  /** Bytes to pass before the field starts. */
  #skip = 0;
  #hasChecksum = false;

  /** Returns the positions in the stream's next part at which a frame ends. Throws if the stream is not zstd. */
  in(part: Uint8Array): number[] {
    const ends: number[] = [];
    for (let at = 0; at < part.length; ) {
      if (this.#skip > 0) {
        const bytes = Math.min(this.#skip, part.length - at);
        this.#skip -= bytes;
        at += bytes;
      } else {
        this.#value += (part[at++] ?? 0) * 256 ** this.#seen++;
        if (this.#seen === FIELD_BYTES[this.#field]) this.#advance();
      }
      if (this.#isBetweenFrames) ends.push(at);
    }
    return ends;
  }

  /** Throws if the stream ended inside a frame. */
  finish(): void {
    if (!this.#isBetweenFrames) throw new Error(UNEXPECTED_END);
  }

  get #isBetweenFrames(): boolean {
    return this.#field === "magic" && this.#seen === 0 && this.#skip === 0;
  }

  #advance(): void {
    const value = this.#value;
    this.#seen = 0;
    this.#value = 0;
    if (this.#field === "magic") {
      if (value !== FRAME_MAGIC && value >>> 4 !== SKIPPABLE_MAGIC) throw new Error("not a zstd frame");
      this.#field = value === FRAME_MAGIC ? "descriptor" : "skippableSize";
    } else if (this.#field === "skippableSize") {
      this.#skip = value;
      this.#field = "magic";
    } else if (this.#field === "descriptor") {
      this.#skip = headerBytesAfter(value);
      this.#hasChecksum = (value & 4) !== 0;
      this.#field = "block";
    } else {
      const isLast = (value & 1) !== 0;
      this.#skip = (((value >> 1) & 3) === RLE_BLOCK ? 1 : value >> 3) + (isLast && this.#hasChecksum ? 4 : 0);
      if (isLast) this.#field = "magic";
    }
  }
}

/** The size of the window descriptor, the dictionary ID and the content size together. */
function headerBytesAfter(descriptor: number): number {
  const isSingleSegment = (descriptor & 0x20) !== 0;
  const sizeBytes = descriptor >> 6 === 0 ? Number(isSingleSegment) : 2 ** (descriptor >> 6);
  return Number(!isSingleSegment) + ((2 ** (descriptor & 3)) >> 1) + sizeBytes;
}
