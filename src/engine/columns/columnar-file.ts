/** A file of typed columns, such as Parquet. Its meaning is that of its rows as JSON lines, which a scan avoids printing if it can. */

import type { Address } from "../kernels/kernel-exports.js";

export { CELL_KINDS, MAX_CELL_SECONDS } from "../kernels/kernel-constants.js";

export interface TypedColumn {
  readonly name: string;
  /** Undefined if its values exist only as JSON. */
  readonly type: "i64" | "f64" | "bool" | "timestamp" | "string" | undefined;
  /** A timestamp counts units of 10^-digits seconds. */
  readonly digits: number;
}

/** What reliable statistics say about the values other than NULL and NaN. The bounds of strings are ASCII, and may be truncated. */
export interface ColumnBounds {
  readonly min?: bigint | number | string;
  readonly max?: bigint | number | string;
  readonly mayHaveNulls: boolean;
}

/** Eight bytes and a NULL flag per row, in kernel memory. */
export interface Cells {
  readonly cells: Address;
  readonly nulls: Address;
  /** Whether the cells are values of the column's type, which their JSON converts back to. */
  readonly isTyped: boolean;
}

/** Valid until the next batch is read. */
export interface CellBatch {
  readonly rows: number;
  readonly columns: readonly Cells[];
  /** The size of the rows as JSON lines. */
  readonly textBytes: number;
  /** Returns those lines, in kernel memory. */
  print(): Uint8Array;
}

export interface RowGroupCells {
  readonly rows: number;
  boundsOf(column: number): ColumnBounds;
  /** Throws if the file is damaged or cannot be read. */
  batches(maxRows: number): Iterable<CellBatch>;
}

export interface ColumnarFile {
  /** Only those that the scan needs. */
  readonly columns: readonly TypedColumn[];
  readonly groups: readonly RowGroupCells[];
}

/** One of `count` equal runs of a file's row groups. If the file cannot be divided, the first part is all of it. */
export interface FilePart {
  readonly index: number;
  readonly count: number;
}
