/** Finds the root cause of one record outside a scan, as a batch of one row. */

import { lazy } from "../../base/lazy.js";
import { Batch } from "../batches/batch.js";
import { ScratchBuffer } from "../batches/scratch-buffer.js";
import type { VectorAddress } from "../kernels/kernel-exports.js";
import { Kernels } from "../kernels/kernels.js";
import { VECTOR } from "../kernels/layout.js";
import { exceptionFinder } from "./exception-finder.js";

/** The values of `_exception`, `_exception_message` and `_exception_signature`. */
export interface RootCause {
  /** As the log spells it, such as `KeyError`. A crash without a type has the runtime's word, such as `panic`. */
  readonly type: string;
  /** The first line of the message, or an empty string. */
  readonly message: string;
  /** The type with the top frame of the application, such as `KeyError in product (shop.py)`, or with the masked message. */
  readonly signature: string;
}

const reader = lazy(() => {
  const batch = new Batch(Kernels.instantiate());
  const { memory } = batch.kernels;
  const newVector = (): VectorAddress => batch.newColumn("string").vector;
  const [span, input] = [batch.allocateSpans(), new ScratchBuffer(batch)];
  const [types, messages, signatures] = [newVector(), newVector(), newVector()];
  const texts = batch.newColumnOver("string", span).vector;
  const find = exceptionFinder(batch, { texts, joined: 0, types, messages, signatures });
  const wordAt = (address: number): number => memory.view.getUint32(address, true);
  const textOf = (vector: VectorAddress): string => {
    const value = wordAt(vector + VECTOR.values);
    return memory.texts.toString("utf8", wordAt(value), wordAt(value) + wordAt(value + 4));
  };
  return (record: Uint8Array): RootCause | undefined => {
    const address = input.take(record.length);
    memory.write(record, address);
    memory.view.setUint32(span, address, true);
    memory.view.setUint32(span + 4, record.length, true);
    find(1);
    if (memory.bytes[wordAt(types + VECTOR.nulls)] === 1) return undefined;
    return { type: textOf(types), message: textOf(messages), signature: textOf(signatures) };
  };
});

/** `record` is a whole record in any format. Returns undefined if it has no stack trace. Of several traces, the first counts. */
export const rootCauseOf = (record: string | Uint8Array): RootCause | undefined =>
  reader()(typeof record === "string" ? Buffer.from(record) : record);
