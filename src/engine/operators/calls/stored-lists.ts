/** Stores the constants of an IN list as the `ValueList` structure in assembly/lists.ts. */

import type { Batch } from "../../batches/batch.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { orderedOfDouble } from "../../kernels/layout.js";
import type { literalValue } from "../literals.js";

/** Up to this length, a linear scan is as fast as hashing. */
const SHORT_LIST = 8;
/** A low load factor, so that most lookups end at the first slot. */
const SLOTS_PER_ENTRY = 4;

/** Doubles are stored as order-preserving integers, like group keys. */
export function storeList(batch: Batch, values: readonly ReturnType<typeof literalValue>[]): Address {
  const texts = values.filter((value) => value instanceof Uint8Array);
  const integers = values.flatMap((value) =>
    typeof value === "bigint" ? [value] : typeof value === "number" ? [orderedOfDouble(value)] : [],
  );
  const count = texts.length + integers.length;
  const entries = texts.length > 0 ? batch.storeSpans(texts) : batch.storeIntegers(integers);
  const slotCount = count <= SHORT_LIST ? 0 : 2 ** Math.ceil(Math.log2(count * SLOTS_PER_ENTRY));
  const slots = batch.storeWords(new Array<number>(slotCount).fill(0));
  const list = batch.storeWords([entries, count, slots, slotCount, values.includes(null) ? 1 : 0]);
  if (slotCount > 0) batch.kernels.call.indexList(list, texts.length > 0 ? 1 : 0);
  return list;
}
