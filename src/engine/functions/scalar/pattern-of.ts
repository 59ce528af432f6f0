/** Computes the `_pattern` of a single message with kernels/assembly/mask-patterns.ts. */

import { withText } from "../../batches/scratch.js";
import { MAX_PATTERN_BYTES } from "../../kernels/kernel-constants.js";
import type { ScalarFunction } from "../scalar-function.js";
import { inKernels, stringFunction } from "./define-function.js";

/** The kernel cuts a pattern after it has written it. */
const TARGET_BYTES = 3 * MAX_PATTERN_BYTES;

/** Masks a message. Both strings are Latin-1, with one character per byte of UTF-8. */
export const maskMessage = (message: string): string =>
  withText(message, TARGET_BYTES, ({ call, memory }, start, end) =>
    memory.texts.toString("latin1", end + 1, call.maskMessage(start, end, end + 1) >>> 0),
  );

/** Computes the `_pattern` of a line that does not parse. Queries cannot call it. */
export const PATTERN_OF: ScalarFunction = inKernels(
  stringFunction("pattern_of", "string", (text) =>
    Buffer.from(maskMessage(Buffer.from(text).toString("latin1")), "latin1").toString(),
  ),
);
