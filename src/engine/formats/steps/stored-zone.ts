/** Stores a time zone's offsets in kernel memory. See assembly/time-zones.ts. */

import type { Batch } from "../../batches/batch.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { offsetsOf } from "../../time/time-zone.js";

export interface StoredZone {
  readonly address: Address;
  /** Number of offsets. */
  readonly count: number;
}

/** `rules` is `TimeZone.rules`. */
export function storeZone(batch: Batch, rules: string): StoredZone {
  const { starts, offsets } = offsetsOf(rules);
  const address = batch.storeIntegers(starts.flatMap((start, at) => [start, offsets[at] ?? 0n]));
  return { address, count: starts.length };
}
