/** Compiles `_pattern` to a kernel call. */

import type { Batch, Column } from "../../batches/batch.js";
import { ScratchBuffer } from "../../batches/scratch-buffer.js";
import type { Step } from "../../batches/step.js";
import { MAX_PATTERN_BYTES } from "../../kernels/kernel-constants.js";

/** `request` has the method and the status, if the format has them. */
export function maskStep(batch: Batch, message: Column, out: Column, request: readonly Column[] = []): Step {
  const [method = batch.constant("string", null), status = batch.constant("i64", null)] = request;
  const buffer = new ScratchBuffer(batch);
  return (rows) => {
    const target = buffer.take((rows + 2) * MAX_PATTERN_BYTES);
    batch.kernels.call.maskPatterns(message.vector, method.vector, status.vector, target, out.vector, rows);
  };
}
