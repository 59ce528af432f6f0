/** Uses the kernels to select the rows of a table that are in a hash bucket of whole partitions. */

import type { GroupTable } from "../kernels/group-table.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import type { GroupBucket } from "./group-bucket.js";
import type { GroupRow } from "./group-rows.js";
import { type RankRows, storeOrder } from "./kernel-order.js";
import type { RowSchema } from "./row-schema.js";

export class PartitionBucket {
  readonly #kernels: Kernels;
  readonly #table: Address;
  readonly #partition: Address;
  readonly #share: GroupBucket;

  private constructor(kernels: Kernels, table: Address, partition: Address, share: GroupBucket) {
    this.#kernels = kernels;
    this.#table = table;
    this.#partition = partition;
    this.#share = share;
  }

  /** Returns undefined if the bucket is defined by group hash rather than by partition. */
  static of(kernels: Kernels, groups: RowSchema, table: GroupTable, share: GroupBucket): PartitionBucket | undefined {
    const partition = share.partition && storeOrder(kernels, { groups, results: [] }, share.partition);
    return partition === undefined ? undefined : new PartitionBucket(kernels, table.address, partition, share);
  }

  holds(row: GroupRow): boolean {
    const { index, of } = this.#share;
    return this.#kernels.call.isInHashBucket(this.#partition, this.#table, row, index, of) !== 0;
  }

  /** Filters `count` rows prepared by the `probeRows` kernel down to this bucket. Returns the number that remain. */
  keepProbed(probe: Address, sources: Address, count: number): number {
    const { index, of } = this.#share;
    return this.#kernels.call.keepProbed(this.#partition, this.#table, probe, sources, count, index, of);
  }

  /** Writes sort entries for the rows of this bucket, ranked by the hash of their partition. */
  readonly rankByHash: RankRows = (from, end, entries) => {
    const { index, of } = this.#share;
    return this.#kernels.call.rankByPartition(this.#partition, this.#table, from, end, entries, index, of) >>> 0;
  };

  /** Filters the entries of a {@link KernelOrder} down to this bucket. Returns the new end address. */
  keepRanked(from: Address, end: Address): Address {
    const { index, of } = this.#share;
    return this.#kernels.call.keepRanked(this.#partition, this.#table, from, end, index, of) >>> 0;
  }
}
