/** Compiles the operations for fields that are quoted in only some lines to kernel calls. */

import { asciiCodes, type FieldContext, type Operation, type Take, wordOf } from "./field-context.js";

/** The step returns the number of lines that failed. */
export function optionalQuotesStep(
  context: FieldContext,
  operation: Operation<"value" | "bare-request">,
  optional: number,
): Take {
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
