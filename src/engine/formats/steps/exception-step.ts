/** Compiles the search for the root cause of each record's stack trace. One pass fills all the columns that a plan reads. */

import type { Step } from "../../batches/step.js";
import { exceptionFinder } from "../../traces/exception-finder.js";
import type { Derived, FieldContext } from "./field-context.js";

export function exceptionStep(
  context: FieldContext,
  { from, type, message, signature, isJoined, spansRows }: Derived<"exception">,
): Step {
  const { batch } = context;
  const { call } = batch.kernels;
  const own = context.columnOf(from).vector;
  const crashes = spansRows === true ? batch.allocateSpans() : 0;
  const texts = crashes === 0 ? own : batch.newColumnOver("string", crashes).vector;
  const joined = isJoined ? batch.joinedTexts : 0;
  const [types = 0, messages = 0, signatures = 0] = [type, message, signature].map((name) =>
    context.outOf(name, "string"),
  );
  const find = exceptionFinder(batch, { texts, joined, types, messages, signatures });
  return (rows) => {
    if (crashes !== 0) call.preferCrashTexts(batch.joinedTexts, own, crashes, rows);
    find(rows);
  };
}
