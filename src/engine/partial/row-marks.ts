/**
 * Marks in a table of a sealed partial: where the groups of certain hashes begin, or their details, and the checksum of all bytes in
 * front of them. Who needs a part of the groups reads no others, and still knows that its bytes are right.
 */

import type { GroupShare } from "./group-share.js";

/** Groups are marked by the first bits of their hashes. The kernels order details by as many: see assembly/side-rows.ts. */
const MARK_BITS = 6;
export const MARKED_PARTS = 2 ** MARK_BITS;

/** One mark in front of each part, and one behind the last. */
export interface RowMarks {
  /** Bytes of the partial up to the mark. */
  readonly offsets: Float64Array;
  /** CRC-32 of these bytes. */
  readonly sums: Uint32Array;
}

export class RowMarker implements RowMarks {
  readonly offsets = new Float64Array(MARKED_PARTS + 1);
  readonly sums = new Uint32Array(MARKED_PARTS + 1);
  #next = 0;

  /** Sets every mark up to and including `last` that is not set yet. */
  markUpTo(last: number, offset: number, sum: number): void {
    for (; this.#next <= last; this.#next += 1) {
      this.offsets[this.#next] = offset;
      this.sums[this.#next] = sum;
    }
  }
}

/** The marks around all groups of a share. */
export const marksAround = ({ index, of }: GroupShare): { readonly first: number; readonly last: number } => ({
  first: Math.floor((index * MARKED_PARTS) / of),
  last: Math.ceil(((index + 1) * MARKED_PARTS) / of),
});
