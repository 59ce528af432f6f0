import { copyInto } from "../../base/copy-into.js";
import type { GroupBucket } from "./group-bucket.js";

/** Rows stored outside the kernels' memory. */
export interface RowSource {
  readonly length: number;
  /** Fills `target` with the bytes starting at `offset`. */
  copyTo(target: Uint8Array, offset: number): void;
  /**
   * For a partial, returns a byte range that contains a table's rows in a hash bucket and few others, or undefined if
   * unknown.
   */
  rowsOf?(table: number, share: GroupBucket): { readonly start: number; readonly length: number } | undefined;
}

export const sourceOf = (rows: Uint8Array): RowSource => ({
  length: rows.length,
  copyTo: (target, offset) => copyInto(target, rows.subarray(offset, offset + target.length)),
});

export const rangeOf = (
  source: RowSource,
  { start, length }: { readonly start: number; readonly length: number },
): RowSource => ({
  length,
  copyTo: (target, offset) => source.copyTo(target, start + offset),
});
