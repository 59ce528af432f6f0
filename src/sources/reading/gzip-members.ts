/**
 * Decompresses a gzip file (RFC 1952) into blocks. This module parses the header and trailer of each member, the kernel
 * inflates the data, and the consumer verifies the checksums. Errors and their messages match zlib's.
 */

import { crc32 } from "node:zlib";
import type { InflatedBlock, Inflater } from "../../engine/front/bytes.js";
import { type MemberCheck, truncationError } from "./text-check.js";

export interface BlockSink {
  /** Waits until there is space for the next block. */
  waitForSpace(): void;
  /** Receives a block. `check` is present if the block ends a member. */
  take(block: InflatedBlock, check?: MemberCheck): void;
}

const MAGIC = 0x8b1f;
const DEFLATE = 8;
const FLAG_HEADER_CRC = 2;
const FLAG_EXTRA = 4;
const FLAG_NAME = 8;
const FLAG_COMMENT = 16;
const RESERVED_FLAGS = 0xe0;
/** Modification time, extra flags and operating system. */
const UNUSED_BYTES = 6;
/** The trailer of a member: the CRC-32 and the length of its data. */
const CHECK_BYTES = 8;
const CRC_BYTES = 4;

export class GzipMembers {
  readonly #inflater: Inflater;
  readonly #read: (target: Uint8Array) => number;
  readonly #sink: BlockSink;
  /** The running CRC-32 of the header, for members that carry a header checksum. */
  #headerCrc = 0;

  /** `read` fills a buffer with the next bytes of the file, and returns 0 at its end. */
  constructor(inflater: Inflater, read: (target: Uint8Array) => number, sink: BlockSink) {
    this.#inflater = inflater;
    this.#read = read;
    this.#sink = sink;
  }

  /** Inflates all members, ignoring zero padding after each. Throws zlib's message for corrupt data. */
  run(): void {
    do {
      this.#header();
      this.#member();
    } while (this.#skipPadding());
  }

  #header(): void {
    this.#headerCrc = 0;
    if (this.#word() !== MAGIC) throw new Error("incorrect header check");
    const methodAndFlags = this.#word();
    if ((methodAndFlags & 0xff) !== DEFLATE) throw new Error("unknown compression method");
    const flags = methodAndFlags >> 8;
    if ((flags & RESERVED_FLAGS) !== 0) throw new Error("unknown header flags set");
    this.#skip(UNUSED_BYTES);
    if ((flags & FLAG_EXTRA) !== 0) this.#skip(this.#word());
    if ((flags & FLAG_NAME) !== 0) this.#skipText();
    if ((flags & FLAG_COMMENT) !== 0) this.#skipText();
    if ((flags & FLAG_HEADER_CRC) === 0) return;
    const expected = this.#headerCrc & 0xffff;
    if (this.#word() !== expected) throw new Error("header crc mismatch");
  }

  #member(): void {
    const inflater = this.#inflater;
    inflater.begin();
    let isEnded = false;
    while (!isEnded) {
      this.#sink.waitForSpace();
      inflater.beginBlock();
      let stop = inflater.run();
      while (stop === "input") {
        this.#fill();
        stop = inflater.run();
      }
      isEnded = stop === "end";
      this.#sink.take(inflater.block, isEnded ? this.#check() : undefined);
    }
  }

  /** As in zlib, the checksum is verified even if the file ends before the length. */
  #check(): MemberCheck {
    const isWhole = this.#isAvailable(CHECK_BYTES);
    if (!isWhole && !this.#isAvailable(CRC_BYTES)) throw truncationError();
    const { buffer, byteOffset, length } = this.#inflater.input;
    const view = new DataView(buffer, byteOffset, length);
    const check = { crc32: view.getUint32(0, true), bytes: isWhole ? view.getUint32(CRC_BYTES, true) : undefined };
    this.#inflater.skip(isWhole ? CHECK_BYTES : length);
    return check;
  }

  /** Returns whether this many more bytes are available. */
  #isAvailable(bytes: number): boolean {
    while (this.#inflater.input.length < bytes) if (this.#inflater.fill(this.#read) === 0) return false;
    return true;
  }

  /** Reads a little-endian 16-bit value. As in zlib, truncation is reported before an invalid first byte. */
  #word(): number {
    const low = this.#byte();
    return low + this.#byte() * 256;
  }

  #byte(): number {
    return this.#next(1)[0] ?? 0;
  }

  #skip(bytes: number): void {
    for (let left = bytes; left > 0; ) left -= this.#next(left).length;
  }

  #skipText(): void {
    let isEnded = false;
    while (!isEnded) {
      const end = this.#input().indexOf(0);
      isEnded = end >= 0;
      this.#next(isEnded ? end + 1 : this.#input().length);
    }
  }

  /** Consumes between 1 and `maxBytes` bytes of a header. */
  #next(maxBytes: number): Uint8Array {
    const bytes = this.#input().subarray(0, maxBytes);
    this.#headerCrc = crc32(bytes, this.#headerCrc);
    this.#inflater.skip(bytes.length);
    return bytes;
  }

  /** Returns the unconsumed input: at least one byte. */
  #input(): Uint8Array {
    if (this.#inflater.input.length === 0) this.#fill();
    return this.#inflater.input;
  }

  /** Returns whether a member should follow. As in zlib, other data after padding is ignored. */
  #skipPadding(): boolean {
    if (this.#isAvailable(1) && this.#inflater.input[0] !== 0) return true;
    while (this.#isAvailable(1)) {
      const { input } = this.#inflater;
      const next = input.findIndex((byte) => byte !== 0);
      this.#inflater.skip(next < 0 ? input.length : next);
      if (next >= 0) return input[next] === (MAGIC & 0xff);
    }
    return false;
  }

  #fill(): void {
    if (this.#inflater.fill(this.#read) === 0) throw truncationError();
  }
}
