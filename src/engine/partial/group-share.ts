/**
 * Shares of all groups, for threads that merge the same tables side by side: equal ranges of the groups' hashes, so that no
 * group is in two of them.
 */

import { ALL_PARTS } from "../../job/hash-part.js";
import { ROW } from "../kernels/layout.js";
import type { SortKey } from "../plan.js";
import { PartialError } from "./partial-error.js";

/** The range numbered `index` of `of` ranges. */
export interface GroupShare {
  readonly index: number;
  readonly of: number;
  /** Keys of the groups whose hash counts instead, so that groups with the same ones are in the same share. */
  readonly partition?: readonly SortKey[];
}

export const ALL_GROUPS: GroupShare = { index: 0, of: 1 };

/** What other nodes name by the first bits of hashes. */
export const shareOfPart = ({ bits, prefix } = ALL_PARTS): GroupShare => ({ index: prefix, of: 2 ** bits });

const TWO_TO_32 = 2 ** 32;

/** `hashHigh` is the upper half of the group's hash. `probeRows` of the kernels says the same. */
export const isOfShare = ({ index, of }: GroupShare, hashHigh: number): boolean =>
  Math.floor((hashHigh * of) / TWO_TO_32) === index;

/** Where in the rows of a table each of them begins. Throws a {@link PartialError} for a row without all its accumulators. */
export function* rowPlaces(rows: DataView, accumulatorBytes: number): Iterable<number> {
  const fixedBytes = ROW.accumulators + accumulatorBytes;
  for (let row = 0; row < rows.byteLength; ) {
    if (row + fixedBytes > rows.byteLength) throw new PartialError("malformed", "A row of a partial ends too early");
    yield row;
    row += fixedBytes + Math.ceil(rows.getUint32(row + ROW.keyLength, true) / 8) * 8;
  }
}
