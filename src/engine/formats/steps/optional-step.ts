/** Runs an optional operation of a field program, and keeps the text at which it fails as the example for a note. */

import type { Column } from "../../batches/batch.js";
import type { OperationSteps, Step } from "../../batches/step.js";
import { LINE_BYTES } from "../../kernels/layout.js";
import type { FieldContext } from "./field-context.js";

/** `outputs` are the values that a failure leaves NULL. */
export function optionalStep(context: FieldContext, take: OperationSteps["take"], outputs: readonly string[]): Step {
  const { batch } = context;
  const { call, memory } = batch.kernels;
  const before = batch.shared("lines before an operation", () => memory.allocate(batch.capacity * LINE_BYTES).address);
  let unread: Column | undefined;
  const countMalformed = context.dropped.watch(outputs, () =>
    unread === undefined ? [] : [{ tokens: unread, kinds: 0, cause: "layout" }],
  );
  return (rows, failures) => {
    // A failure overwrites the cursor of its line.
    call.copyMemory(before, batch.lines, rows * LINE_BYTES);
    const failed = take(rows);
    if (failed === 0) return;
    unread ??= batch.newColumn("string");
    call.takeUnreadText(before, batch.lines, unread.vector, rows);
    countMalformed(failed, failures);
  };
}
