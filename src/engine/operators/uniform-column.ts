/** Evaluates a call once per batch if its inputs are the same in every row, such as `_file` or a field that the format lacks. */

import type { Batch, Column } from "../batches/batch.js";
import type { Step } from "../batches/step.js";
import { VECTOR } from "../kernels/layout.js";

/** The start of the selection, which selecting among one row can overwrite. */
const SAVED_BYTES = 128;

/** `steps` fill `computed`. Returns a constant column, and the step that sets it by running them on one row. */
export function uniformColumn(batch: Batch, computed: Column, steps: readonly Step[]): readonly [Column, Step] {
  const { live, selection, kernels } = batch;
  // A computed string may be in a buffer that the next batch overwrites.
  const column = { ...batch.constant(computed.type, null), isInterned: false };
  const valueBytes = computed.type === "bool" ? 1 : 8;
  const copy = (field: number, length: number): void => {
    const { view, bytes } = kernels.memory;
    const from = view.getUint32(computed.vector + field, true);
    bytes.copyWithin(view.getUint32(column.vector + field, true), from, from + length);
  };
  const saved = kernels.memory.allocate(SAVED_BYTES).address;
  const step: Step = (rows, failures) => {
    // Some steps skip the rows that are not live. The first row stands for all of them.
    const wasLive = kernels.memory.bytes[live] ?? 0;
    if (wasLive === 0) kernels.memory.bytes[live] = Number(batch.hasLiveRow(rows));
    // A memoized call selects its own rows, after the plan has selected those that passed its filter.
    kernels.call.copyMemory(saved, selection, SAVED_BYTES);
    for (const own of steps) own(1, failures);
    kernels.call.copyMemory(selection, saved, SAVED_BYTES);
    kernels.memory.bytes[live] = wasLive;
    copy(VECTOR.values, valueBytes);
    copy(VECTOR.nulls, 1);
  };
  return [column, step];
}
