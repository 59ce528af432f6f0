/**
 * Turns stray records into rows, for a plan with `withStrays`. See
 * stray-records.ts. Only a batch with unparsed lines is parsed again.
 */

import { lazy } from "../../base/lazy.js";
import type { Batch } from "../batches/batch.js";
import { noFailures, type Step } from "../batches/step.js";
import { formatByName } from "../formats/definitions/formats.js";
import { RULES } from "../formats/lines/record-shapes.js";
import type { Format } from "../formats/model/format.js";
import { RECORD_TEXT } from "../formats/model/pick.js";
import { parseSpec } from "../formats/model/spec-syntax.js";
import { FieldColumns } from "../formats/steps/field-columns.js";
import { BATCH_ROWS } from "../kernels/layout.js";
import type { MapPlan } from "../plan.js";
import type { Parser } from "./adaptive-rows.js";
import { clearUnparsedStep } from "./keep-unparsed.js";
import { SavedRows } from "./saved-rows.js";
import { mayHaveStrays, strayFieldsOf, strayRecordsStep } from "./stray-records.js";

/** Whether the format, inside any wrapper, is JSON with fixed keys. */
function isJsonAccessLog({ name }: Format): boolean {
  const { base } = parseSpec(name);
  return base.kind === "named" && formatByName(base.name).hasFixedKeys === true;
}

/** Whether detection would have mixed a format with that of such records, had the sample shown them. */
export const takesStrayRows = (format: Format, { withStrays, isAdaptive }: MapPlan): boolean =>
  withStrays === true &&
  mayHaveStrays(format) &&
  !(isAdaptive === true && isJsonAccessLog(format)) &&
  format.mixing !== "none" &&
  format.startShapes?.includes(RULES.only) !== true &&
  parseSpec(format.name).prefixes.every(({ kind }) => kind !== "custom");

/** Returns a step that replaces `parser.parse`. */
export function withStrayRows(batch: Batch, parser: Parser): Step {
  const { ignored, parse } = parser;
  const beforeParsing = new SavedRows(batch);
  const addStrays = lazy(() => addStraysStep(batch, parser, beforeParsing));
  return (rows, failures) => {
    const unparsedBefore = failures.unparsed;
    beforeParsing.save(rows);
    batch.kernels.memory.bytes.fill(0, ignored, ignored + rows);
    parse(rows, failures);
    if (failures.unparsed > unparsedBefore) addStrays()(rows, failures);
  };
}

function addStraysStep(batch: Batch, { format, fields, names, ignored }: Parser, beforeParsing: SavedRows): Step {
  const { call, memory } = batch.kernels;
  const { live } = batch;
  const texts = new FieldColumns(batch, format, new Set([RECORD_TEXT]));
  const readStrays = strayRecordsStep(batch, format, fields, strayFieldsOf(format, names), texts);
  const clearUnparsed = clearUnparsedStep(batch, fields.parsedColumns);
  const afterParsing = new SavedRows(batch);
  const [pending, parsed] = [memory.allocate(BATCH_ROWS).address, memory.allocate(BATCH_ROWS).address];
  const lineCounts = format.startShapes === undefined && format.joins === undefined ? 0 : batch.records;
  const strays = memory.allocate(BATCH_ROWS).address;
  return (rows, failures) => {
    afterParsing.save(rows);
    call.copyMemory(parsed, live, rows);
    call.copyMemory(pending, live, rows);
    call.invertLive(pending, ignored, rows);
    beforeParsing.restore(rows);
    texts.run(rows, noFailures());
    afterParsing.restore(rows);
    clearUnparsed(rows);
    readStrays(rows);
    call.copyMemory(strays, live, rows);
    afterParsing.restore(rows);
    failures.unparsed -= call.takePendingRows(strays, pending, parsed, lineCounts, rows);
    call.copyMemory(live, parsed, rows);
  };
}
