/** Verifies the data of a gzip member against its trailer, incrementally. */

import { crc32 } from "node:zlib";

export interface MemberCheck {
  readonly crc32: number;
  /** The length modulo 2^32, or undefined if the file ends before it. */
  readonly bytes: number | undefined;
}

/** Uses zlib's message. */
export const truncationError = (): Error => new Error("unexpected end of file");

export class TextCheck {
  #crc = 0;
  #bytes = 0;

  add(part: Uint8Array): void {
    this.#crc = crc32(part, this.#crc);
    this.#bytes += part.length;
  }

  /** Verifies the member and resets for the next one. Throws zlib's message on a mismatch. */
  finish(check: MemberCheck): void {
    if (this.#crc !== check.crc32) throw new Error("incorrect data check");
    if (check.bytes === undefined) throw truncationError();
    if (this.#bytes % 2 ** 32 !== check.bytes) throw new Error("incorrect length check");
    this.#crc = 0;
    this.#bytes = 0;
  }
}
