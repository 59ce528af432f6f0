/** The step of `FROM records()` that turns the records that did not parse into rows. */

import type { Batch, Column } from "../batches/batch.js";
import type { Step } from "../batches/step.js";
import { BATCH_ROWS, VECTOR } from "../kernels/layout.js";

/** Returns a step that sets `columns` to NULL in the rows that are not live, where their values are unspecified. */
export function clearUnparsedStep(batch: Batch, columns: readonly Column[]): (rows: number) => void {
  const { call, memory } = batch.kernels;
  const wordOf = ({ vector }: Column, field: number): number => memory.view.getUint32(vector + field, true);
  const nullable = columns.filter((column) => wordOf(column, VECTOR.nullStride) !== 0);
  const failed = batch.newColumn("bool");
  const flags = wordOf(failed, VECTOR.nulls);
  const noneIgnored = batch.storeBytes(new Uint8Array(BATCH_ROWS));
  return (rows) => {
    call.copyMemory(flags, batch.live, rows);
    call.invertLive(flags, noneIgnored, rows);
    for (const { vector } of nullable) call.joinNulls(vector, failed.vector, vector, rows);
  };
}

/** Run it after the tokenizer. `onUnparsed` may give the new rows some values. It is called while `live` marks the other rows. */
export function keepUnparsedStep(batch: Batch, columns: readonly Column[], onUnparsed: (rows: number) => void): Step {
  const { memory } = batch.kernels;
  const clear = clearUnparsedStep(batch, columns);
  return (rows, failures) => {
    failures.unparsed = 0;
    if (!memory.bytes.subarray(batch.live, batch.live + rows).includes(0)) return;
    clear(rows);
    onUnparsed(rows);
    memory.bytes.fill(1, batch.live, batch.live + rows);
  };
}
