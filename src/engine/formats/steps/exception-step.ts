/** Compiles the search for the root cause of each record's stack trace. One pass fills all the columns that a plan reads. */

import type { Batch } from "../../batches/batch.js";
import type { Step } from "../../batches/step.js";
import { MAX_VALUE_BYTES } from "../../traces/exception-values.js";
import { LIBRARY_LISTS } from "../../traces/library-code.js";
import type { Derivation } from "../model/format.js";
import type { FieldContext } from "./field-context.js";

/** Keep in sync with `SLACK_BYTES` in assembly/traces/root-cause.ts. */
const SLACK_BYTES = 64;

/** An empty span ends each list. */
const storeLibraryLists = (batch: Batch): number =>
  batch.storeWords(LIBRARY_LISTS.map((list) => batch.storeSpans([...list, ""].map((word) => Buffer.from(word)))));

export function exceptionStep(
  context: FieldContext,
  { from, type, message, signature, isJoined, spansRows }: Extract<Derivation, { kind: "exception" }>,
): Step {
  const { batch } = context;
  const { call } = batch.kernels;
  const own = context.columnOf(from).vector;
  const crashes = spansRows === true ? batch.allocateSpans() : 0;
  const text = crashes === 0 ? own : batch.newColumnOver("string", crashes).vector;
  const texts = [text, batch.records, isJoined ? batch.joinedTexts : 0] as const;
  const [types = 0, messages = 0, signatures = 0] = [type, message, signature].map((name) =>
    context.outOf(name, "string"),
  );
  const libraries = batch.shared("library lists", () => storeLibraryLists(batch));
  const list = batch.shared("possible traces", () => batch.newList());
  const [decoded, values] = [context.newBuffer(), context.newBuffer()];
  return (rows) => {
    if (crashes !== 0) call.preferCrashTexts(batch.joinedTexts, own, crashes, rows);
    const listed = call.listPossibleTraces(...texts, list, rows);
    const [count, longest] = [Number(listed & 0xffffffffn), Number(listed >> 32n)];
    const workspace = decoded.take(3 * (longest + SLACK_BYTES));
    const target = values.take(3 * (count + 1) * MAX_VALUE_BYTES);
    call.findExceptions(...texts, list, count, libraries, workspace, target, types, messages, signatures, rows);
  };
}
