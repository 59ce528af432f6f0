/**
 * Read access to the groups of a merged table without creating a JavaScript object per group. Finishing (HAVING, ORDER
 * BY, LIMIT) compares numbers first, and builds values only for the rows that it returns.
 */

import type { Value } from "../../job/result.js";
import type { SortedBatches } from "../batches/row-batches.js";
import type { SortKey, ValueType } from "../plan.js";

/** A row handle: opaque, valid until the table changes. */
export type GroupRow = number;

export type GroupRowList = readonly GroupRow[] | Uint32Array;

/** Maps doubles to ranks. Lower ranks sort first, and a NaN rank is inconclusive. */
export interface RankOrder {
  readonly sign: 1 | -1;
  /** The rank of NULL and of NaN. */
  readonly missing: number;
}

/** Groups in iteration order, each with a double to sort by (NaN for NULL). */
export interface RankedRows {
  readonly count: number;
  /**
   * Returns the groups in [from, end) whose double times `sign` is at most `worst`. `missing` replaces that product for
   * a missing value. The result is valid until the next call.
   */
  rowsWithinBound(from: number, end: number, order: RankOrder, worst: number): Iterable<GroupRow>;
}

/** Reads groups by their handles. */
export interface GroupReader {
  isKeyNull(row: GroupRow, key: number): boolean;
  keyValue(row: GroupRow, key: number): Value;
  /** Returns a numeric, timestamp or bool key as a double (rounded beyond 2^53), or NaN for NULL. */
  keyNumber(row: GroupRow, key: number): number;
  /** Compares two groups bytewise by a string key. NULL sorts last. */
  compareTexts(left: GroupRow, right: GroupRow, key: number): number;
  aggregateValue(row: GroupRow, aggregate: number): Value;
  /** Returns the final value as a double (rounded beyond 2^53), or NaN for NULL. */
  aggregateNumber(row: GroupRow, aggregate: number): number;
}

export interface GroupRows extends GroupReader {
  readonly count: number;
  /** Yields all rows in the partial format, whatever the hash bucket. The views are valid until the table changes. */
  blocks(): Iterable<Uint8Array>;
  /** Returns the 64-bit hash of a group's key. */
  hashOf(row: GroupRow): bigint;
  /** Visits every group once, in unspecified order. */
  forEachRow(visit: (row: GroupRow) => void): void;
  /**
   * Returns the final values of all groups as doubles, in blocks that are each valid until the next. Returns undefined
   * if the aggregate does not support this.
   */
  rankByAggregate(aggregate: number): Iterable<RankedRows> | undefined;
  /** Returns the first `wanted` groups in sort order, or undefined if the kernels do not support the sort keys. */
  firstInOrder(sortKeys: readonly SortKey[], wanted: number, partitioning?: Partitioning): GroupRowList | undefined;
  /** Filters sorted rows to the first of each partition. Returns undefined if the kernels do not support the keys. */
  leadingRows(rows: GroupRowList, limit: PartitionLimit): GroupRowList | undefined;
  /** Returns columns of `rows` in batches, or of all groups in unspecified order. Undefined if there is no table. */
  batches(rows: GroupRowList | undefined, columns: BatchColumns): SortedBatches | undefined;
}

/** The work that a sort can save if only window functions observe its order. */
export interface Partitioning {
  /** The number of leading sort keys that only need to keep equal rows together. */
  readonly keys: number;
  /** A row may be omitted if this many rows of its partition precede it by the next sort key alone. */
  readonly limit: number | undefined;
}

export interface PartitionLimit {
  readonly partition: readonly SortKey[];
  /** If set, the rows that tie with the last one in these keys are kept too. */
  readonly peers: readonly SortKey[] | undefined;
  readonly limit: number;
}

/** Identifies a key, or an aggregate that has an accumulator, by index. */
export interface GroupColumn {
  readonly kind: "key" | "aggregate";
  readonly index: number;
}

/** A column that is read in batches: by the kernels if they can read `stored`, and otherwise row by row. */
export interface BatchColumn {
  readonly type: ValueType;
  readonly stored: GroupColumn | undefined;
  readonly isConstant: boolean;
  read(row: GroupRow): Value;
}

/** Indexed by position in the row. Unused columns are undefined. */
export type BatchColumns = readonly (BatchColumn | undefined)[];
