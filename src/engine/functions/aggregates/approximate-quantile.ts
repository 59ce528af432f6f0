/**
 * `approx_quantile(x, q)` counts values in bins given by the high bits of the double, 64 per power of two. A bin's
 * midpoint is within 0.8% of every value in it, the same guarantee that DDSketch gets from logarithms. Integers below
 * 128 each have their own bin and are exact.
 */

import type { Value } from "../../../job/result.js";
import { BIN_SHIFT } from "../../kernels/kernel-constants.js";
import { doubleOfOrdered } from "../../kernels/layout.js";
import type { ValueType } from "../../plan.js";
import { COUNT } from "./count.js";
import { indexOfRank, rankOfQuantile, totalCount } from "./frequencies.js";
import { invalidSideRow } from "./invalid-side-row.js";
import { type ListedAggregate, sideTableKind } from "./listed-aggregate.js";

const MAX_I64 = 2n ** 63n - 1n;
const MIN_I64 = -(2n ** 63n);

/** Returns the representative of a bin: its midpoint, as an integer for integer arguments. */
export function middleOfBin(bin: bigint, type: ValueType): Value {
  const first = doubleOfOrdered(bin << BigInt(BIN_SHIFT));
  const last = doubleOfOrdered(((bin + 1n) << BigInt(BIN_SHIFT)) - 1n);
  if (type === "i64") {
    if (!Number.isFinite(first) || !Number.isFinite(last)) throw invalidSideRow("bin", bin);
    return middleInteger(first, last);
  }
  // The two bins next to zero include it, and a relative error is meaningless there.
  if (bin === 0n || bin === -1n) return 0;
  if (Number.isFinite(first) && Number.isFinite(last)) return first / 2 + last / 2;
  // An infinity is the bound of its bin that is closer to zero.
  return last === Number.NEGATIVE_INFINITY ? last : first;
}

function middleInteger(first: number, last: number): bigint {
  const lowest = BigInt(Math.ceil(first));
  const highest = BigInt(Math.floor(last));
  const middle = (lowest + highest) / 2n;
  if (middle > MAX_I64) return MAX_I64;
  return middle < MIN_I64 ? MIN_I64 : middle;
}

export const APPROX_QUANTILE: ListedAggregate = {
  name: "approx_quantile",
  argumentTypes: ["i64", "f64"],
  tableKind: sideTableKind("bins", COUNT),
  value(rows, type, [q = 0.5]) {
    if (rows.count === 0) return null;
    const bin = rows.key(indexOfRank(rows, rankOfQuantile(totalCount(rows), q)));
    return typeof bin === "bigint" ? middleOfBin(bin, type) : null;
  },
};
