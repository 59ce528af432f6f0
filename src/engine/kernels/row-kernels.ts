/** Kernels for window functions; see assembly/window-rows.ts and assembly/partitions.ts. Part of `KernelExports`. */

import type { Address } from "./kernel-types.js";

export interface RowKernels {
  isInHashBucket(partition: Address, table: Address, row: Address, bucket: number, bucketCount: number): number;
  keepProbed(
    partition: Address,
    table: Address,
    probe: Address,
    sources: Address,
    count: number,
    bucket: number,
    bucketCount: number,
  ): number;
  keepRanked(
    partition: Address,
    table: Address,
    from: Address,
    end: Address,
    bucket: number,
    bucketCount: number,
  ): Address;
  numberRows(
    partition: Address,
    order: Address,
    table: Address,
    rows: Address,
    from: number,
    count: number,
    numbers: Address,
    ranks: Address,
    groups: Address,
  ): void;
  rowsAtOffset(
    partition: Address,
    table: Address,
    rows: Address,
    from: number,
    count: number,
    total: number,
    distance: number,
    numbers: Address,
    out: Address,
  ): void;
  keyStringBytes(order: Address, table: Address, rows: Address, count: number, keyIndex: number, bit: number): number;
  readKeys(
    order: Address,
    table: Address,
    rows: Address,
    count: number,
    type: number,
    keyIndex: number,
    bit: number,
    values: Address,
    nulls: Address,
    texts: Address,
    base: Address,
  ): Address;
  readAccumulators(rows: Address, count: number, kind: number, offset: number, values: Address, nulls: Address): number;
}
