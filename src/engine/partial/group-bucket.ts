/**
 * Hash buckets let several threads merge the same tables in parallel. The buckets are equal ranges of the group hash,
 * so each group is in exactly one.
 */

import { ALL_BUCKETS } from "../../job/hash-bucket.js";
import { PartialError } from "../errors/partial-error.js";
import { ROW } from "../kernels/layout.js";
import type { SortKey } from "../plan.js";

/** Bucket number `index` out of `of` buckets. */
export interface GroupBucket {
  readonly index: number;
  readonly of: number;
  /** If set, only these keys are hashed, so that groups that agree on them fall into the same bucket. */
  readonly partition?: readonly SortKey[];
}

export const ALL_GROUPS: GroupBucket = { index: 0, of: 1 };

/** Converts a hash prefix, which is how nodes identify a bucket. */
export const groupBucketOf = ({ bits, prefix } = ALL_BUCKETS): GroupBucket => ({ index: prefix, of: 2 ** bits });

const TWO_TO_32 = 2 ** 32;

/** `hashHigh` is the upper half of the group's hash. Must match the `probeRows` kernel. */
export const isInBucket = ({ index, of }: GroupBucket, hashHigh: number): boolean =>
  Math.floor((hashHigh * of) / TWO_TO_32) === index;

/** Yields the offset of each row of a table. Throws a {@link PartialError} if a row's accumulators are truncated. */
export function* rowOffsets(rows: DataView, accumulatorBytes: number): Iterable<number> {
  const fixedBytes = ROW.accumulators + accumulatorBytes;
  for (let row = 0; row < rows.byteLength; ) {
    if (row + fixedBytes > rows.byteLength) throw new PartialError("malformed", "A partial has a truncated row");
    yield row;
    row += fixedBytes + Math.ceil(rows.getUint32(row + ROW.keyLength, true) / 8) * 8;
  }
}
