/** Tests single lines with the kernels that split records and find crashes. See record-shapes.ts for `shapes`. */

import { type Scratch, withText } from "../../batches/scratch.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { recordRule, storeShapes } from "./record-rule.js";
import { RECORD_START_BYTES, SHAPE_CHARACTERS } from "./record-shapes.js";

/** In the order of their codes in assembly/crashes/line-kinds.ts, which explains them. The first code is 1. */
const LINE_KINDS = [
  ...["structured", "header", "text", "blank", "trace", "link", "trailer", "exception", "opener", "raised"],
  ...["at", "python", "numbered", "goroutine", "fatal", "source"],
] as const;

export type LineKind = (typeof LINE_KINDS)[number];

const NEWLINE = 0x0a;
const NO_SHAPES: readonly string[] = [];

const ruleOf = (scratch: Scratch, shapes: readonly string[]): Address =>
  scratch.cached(shapes, "rule", () =>
    scratch.row.shared(`rule ${shapes.join("\n")}`, () => recordRule(scratch.kernels, shapes, 0).shapes),
  );

const storedShapes = (scratch: Scratch, shapes: readonly string[]): Address =>
  scratch.cached(shapes, "only", () => storeShapes(scratch.row, shapes));

const startOf = (line: Uint8Array): Uint8Array => line.subarray(0, RECORD_START_BYTES);

/** Tests whether a line starts a record, either in the format with these shapes or in another one. */
export const startsRecord = (line: Uint8Array, shapes: readonly string[]): boolean =>
  withText(startOf(line), 0, (scratch, start, end) =>
    scratch.call.isRecordStart(start, end, ruleOf(scratch, shapes)),
  ) !== 0;

/** Tests exactly these shapes, and ignores any rules among them. */
export const hasShape = (line: Uint8Array, shapes: readonly string[]): boolean =>
  withText(line.subarray(0, SHAPE_CHARACTERS), 0, (scratch, start, end) =>
    scratch.call.hasStartShape(start, end, storedShapes(scratch, shapes)),
  ) !== 0;

/** Returns a function that selects the lines which pass {@link hasShape}. It is faster than testing each line. */
export function shapeFilter(lines: readonly Uint8Array[]): (shapes: readonly string[]) => readonly Uint8Array[] {
  const stride = SHAPE_CHARACTERS + 1;
  const heads = new Uint8Array(lines.length * stride).fill(NEWLINE);
  for (const [index, line] of lines.entries()) heads.set(line.subarray(0, SHAPE_CHARACTERS), index * stride);
  return (shapes) =>
    withText(heads, 0, (scratch, first) => {
      const stored = storedShapes(scratch, shapes);
      return lines.filter(({ length }, index) => {
        const start = first + index * stride;
        return scratch.call.hasStartShape(start, start + Math.min(length, SHAPE_CHARACTERS), stored) !== 0;
      });
    });
}

/** Whether a line is the first of a stack trace or, in Python, also the last. */
export const isException = (line: Uint8Array): boolean =>
  withText(startOf(line), 0, ({ call }, start, end) => call.isException(start, end)) !== 0;

/** Whether a line is empty, is indented, or belongs to a stack trace. */
export const isTrace = (line: Uint8Array): boolean =>
  withText(startOf(line), 0, (scratch, start, end) =>
    scratch.call.mayBeInTrace(start, end, ruleOf(scratch, NO_SHAPES)),
  ) !== 0;

/** Returns the role that a line can have in a crash. `shapes` are the format's own starts of records. */
export const kindOf = (line: Uint8Array, shapes: readonly string[]): LineKind =>
  withText(
    startOf(line),
    0,
    (scratch, start, end) => LINE_KINDS[scratch.call.kindOf(start, end, ruleOf(scratch, shapes)) - 1],
  ) ?? "text";

/** Whether such a line proves a stack trace. */
export const isFrame = (kind: LineKind): boolean => LINE_KINDS.indexOf(kind) >= LINE_KINDS.indexOf("at");

/** Whether a runtime prints such a line when a program dies. */
export const isDeath = (kind: LineKind): boolean => kind === "opener" || kind === "raised" || kind === "fatal";

/** Whether a Latin-1 text has a capitalized word or two lowercase words. */
export const hasProse = (text: string): boolean =>
  withText(text, 0, ({ call }, start, end) => call.hasProse(start, end)) !== 0;
