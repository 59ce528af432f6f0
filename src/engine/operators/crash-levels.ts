/** Gives a level to a record that has a stack trace with an exception, but no level. Most runtimes print none when a program dies. */

import { lazy } from "../../base/lazy.js";
import { EXCEPTION_COLUMNS } from "../../job/exception-columns.js";
import type { Batch } from "../batches/batch.js";
import { noFailures } from "../batches/step.js";
import { canonicalValue } from "../formats/canonical/canonical-fields.js";
import { storeShapes } from "../formats/lines/record-rule.js";
import { hasCrashRule, literal } from "../formats/lines/record-shapes.js";
import type { Format } from "../formats/model/format.js";
import { FieldColumns } from "../formats/steps/field-columns.js";
import { levelSpan } from "../formats/steps/level-cache.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS, VECTOR } from "../kernels/layout.js";
import { HAS_VALUE, IS_NULL } from "./other-format-reader.js";
import { SavedRows } from "./saved-rows.js";
import { TraceMarks } from "./trace-marks.js";

/** These crashes name the level `fatal`, but not as their first word. Any other is an `error`. */
const FATAL_SHAPES = [literal("PHP Fatal error")];

/**
 * Returns a step for a batch that has been parsed, or undefined if the plan reads no level that a crash can lack. `unparsed` must
 * have the rows of each batch.
 */
export function crashLevelStep(
  batch: Batch,
  format: Format,
  fields: FieldColumns,
  unparsed: () => SavedRows,
): ((rows: number) => void) | undefined {
  const level = fields.find(canonicalValue("_level"));
  if (level === undefined || level.isConstant === true || !hasCrashRule(format)) return undefined;
  const { call, memory } = batch.kernels;
  const nulls = memory.view.getUint32(level.vector + VECTOR.nulls, true);
  const buffers = lazy(() => ({
    parsed: new SavedRows(batch),
    traces: new TraceMarks(batch, format),
    chosen: memory.allocate(BATCH_ROWS).address,
  }));
  const exceptions = lazy(() => ({
    columns: new FieldColumns(batch, format, new Set([EXCEPTION_COLUMNS.type])),
    error: batch.constant("i64", levelSpan(batch, "error")),
    fatal: batch.constant("i64", levelSpan(batch, "fatal")),
    list: batch.newList(),
    fatals: memory.allocate(BATCH_ROWS).address,
  }));
  const firstLines = (): Address => (format.joins === undefined ? unparsed().lines : batch.joinedTexts);
  return (rows) => {
    if (call.countNulls(nulls, rows) === 0) return;
    const { parsed, traces, chosen } = buffers();
    call.copyMemory(chosen, batch.live, rows);
    call.keepOutcomes(level.vector, IS_NULL, chosen, rows);
    parsed.save(rows);
    unparsed().restore(rows);
    call.keepTrue(traces.mark(rows).vector, chosen, rows);
    if (memory.texts.subarray(chosen, chosen + rows).includes(1)) {
      const { columns, error, fatal, list, fatals } = exceptions();
      call.keepPendingLines(batch.lines, batch.records, chosen, rows);
      columns.run(rows, noFailures());
      call.keepOutcomes(columns.column(EXCEPTION_COLUMNS.type, "string").vector, HAS_VALUE, chosen, rows);
      call.copyLiveValues(error.vector, chosen, level.vector, rows);
      const [shapes, listed] = [storeShapes(batch, FATAL_SHAPES), call.selectLive(chosen, rows, list)];
      if (call.chooseShaped(firstLines(), shapes, list, listed, chosen, fatals, rows) > 0)
        call.copyLiveValues(fatal.vector, fatals, level.vector, rows);
    }
    parsed.restore(rows);
  };
}
