import type { GroupShare } from "./group-share.js";

/** Rows that lie somewhere else. */
export interface RowSource {
  readonly length: number;
  /** Fills `target` with the bytes from `offset` on. */
  copyTo(target: Uint8Array, offset: number): void;
  /** Of a partial: where the rows of a table that are of a share lie, with few others. Undefined where that is not known. */
  rowsOf?(table: number, share: GroupShare): { readonly start: number; readonly length: number } | undefined;
}
