/** Compiles a format's cleanup to kernel calls. See formats/model/cleanup.ts. */

import type { Batch, Column } from "../../batches/batch.js";
import { ScratchBuffer } from "../../batches/scratch-buffer.js";
import type { Step } from "../../batches/step.js";
import { TRIMS } from "../../kernels/kernel-constants.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { cleanupMode, cleanupPasses, MAX_CLEANUP_GROWTH } from "../lines/clean-text.js";
import { hasCrashRule } from "../lines/record-shapes.js";
import { type Cleanup, isPairCleanup } from "../model/cleanup.js";
import type { Format } from "../model/format.js";

const modeOf = (format: Format, cleanup: readonly Cleanup[]): number =>
  cleanupMode(cleanup) | (cleanup.includes("ansi") && hasCrashRule(format) ? TRIMS : 0);

/** Replaces the lines of a batch with cleaned copies. `records` is 0 unless their continuation lines follow them. */
export function cleanLinesStep(batch: Batch, format: Format, cleanup: readonly Cleanup[], records: Address): Step {
  const passes = cleanupPasses(cleanup);
  if (passes.length > 1) {
    const steps = passes.map((some) => cleanLinesStep(batch, format, some, records));
    return (rows, failures) => {
      for (const step of steps) step(rows, failures);
    };
  }
  const { call } = batch.kernels;
  const buffer = new ScratchBuffer(batch);
  const mode = modeOf(format, cleanup);
  return (rows) => {
    const target = buffer.take(MAX_CLEANUP_GROWTH * call.lineBytes(batch.lines, records, rows));
    call.cleanLines(batch.lines, records, rows, mode, target);
  };
}

/** Returns a step that removes color codes from the rows of a batch in place, if an adaptive format needs that. */
export function uncolorStep(batch: Batch, format: Format): ((rows: number) => void) | undefined {
  const { startShapes, joins, traceJoin, cleanup, required } = format;
  if ((!hasCrashRule(format) && traceJoin === undefined) || cleanup?.includes("ansi") === true) return undefined;
  const { kernels, lines, records, joinedTexts, joinedRaws } = batch;
  // The journal removes them from its messages only.
  if (joins?.entries !== undefined) return undefined;
  if (joins !== undefined)
    return (rows) => kernels.call.uncolorWrappedRecords(lines, records, joinedTexts, joinedRaws, rows);
  const areObjects = Number(required[0]?.kind === "json");
  return (rows) => kernels.call.uncolorRecords(lines, startShapes === undefined ? 0 : records, rows, areObjects);
}

/** Returns a column with the cleaned text of `spans`, and the step that fills it. */
export function cleanColumn(
  batch: Batch,
  format: Format,
  cleanup: readonly Cleanup[],
  spans: Address,
): readonly [Column, Step] {
  const { call } = batch.kernels;
  const buffer = new ScratchBuffer(batch);
  const mode = modeOf(
    format,
    cleanup.filter((name) => !isPairCleanup(name)),
  );
  const { vector } = batch.newColumnOver("string", spans);
  const out = batch.allocateSpans();
  const step: Step = (rows) => {
    const target = buffer.take(MAX_CLEANUP_GROWTH * Number(call.stringBytes(vector, rows)));
    call.cleanSpans(spans, rows, mode, target, out);
  };
  return [batch.newColumnOver("string", out), step];
}
