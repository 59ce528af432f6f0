/** Operations for texts that are in quotes in some lines only, as calls of their kernels. */

import type { FieldOperation } from "../formats/format.js";
import { asciiCodes, type FieldContext, wordOf } from "./field-context.js";

/** Returns for how many lines the operation failed. */
export function optionalQuotesStep(
  context: FieldContext,
  operation: Extract<FieldOperation, { kind: "value" | "bare-request" }>,
  optional: number,
): (rows: number) => number {
  const { lines, kernels } = context.batch;
  const { call } = kernels;
  const out = context.outOf(operation.field, "string");
  const mayEnd = operation.mayEnd === true ? 1 : 0;
  if (operation.kind === "value") {
    const [delimiter = 0] = asciiCodes(operation.delimiter);
    return (rows) => call.takeValue(lines, rows, delimiter, mayEnd, optional, out);
  }
  const { length } = operation.delimiter;
  const word = wordOf(operation.delimiter);
  return (rows) => call.takeBareRequest(lines, rows, word, length, mayEnd, optional, out);
}
