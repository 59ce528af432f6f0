/**
 * The exact `sum` of integers, in 128 bits. The high half is shifted left by one, and its lowest bit records that there
 * was a value. That leaves space for 2^63 values of 63 bits.
 */

import { RANK_KIND } from "../../kernels/layout.js";
import type { Aggregate } from "./aggregate.js";
import { updateWith } from "./aggregate.js";
import { signedNumber, unsignedNumber } from "./numbers.js";

const HIGH = 8;
const TWO_TO_64 = 2 ** 64;

export const SUM: Aggregate = {
  name: "sum",
  accumulatorBytes: 16,
  argumentTypes: ["i64", "interval"],
  update: updateWith("sumValues"),
  mergeKernel: (kernels) => kernels.mergeSums,
  value(memory, at) {
    // Most sums fit in the low half, and every bigint operation allocates.
    if (signedNumber(memory, at + HIGH) === 1) return memory.getBigUint64(at, true);
    const high = memory.getBigInt64(at + HIGH, true);
    return (high & 1n) === 0n ? null : ((high >> 1n) << 64n) + memory.getBigUint64(at, true);
  },
  rankKind: () => RANK_KIND.sum,
  number(memory, at) {
    if ((memory.getUint32(at + HIGH, true) & 1) === 0) return Number.NaN;
    const high = (signedNumber(memory, at + HIGH) - 1) / 2;
    const isSmallNegative = high === -1 && memory.getInt32(at + 4, true) < 0;
    // The halves are -2^64 and nearly 2^64. Adding them as doubles would round the result away.
    return isSmallNegative ? signedNumber(memory, at) : high * TWO_TO_64 + unsignedNumber(memory, at);
  },
};
