/**
 * Reads the messages of syslog and plain text that are records of another format, such as `{"level":"error","msg":"no cart"}`.
 * Such a record supplies the level and the message of its row, and in plain text the time. A format is compiled for its first message.
 */

import { definedOnly } from "../../base/defined-only.js";
import { lazy } from "../../base/lazy.js";
import type { Batch } from "../batches/batch.js";
import { canonicalValue, RECORD_TIME } from "../formats/canonical/canonical-fields.js";
import { storeShapes } from "../formats/lines/record-rule.js";
import type { Format, MessageFormat } from "../formats/model/format.js";
import { EXCEPT_TIME } from "../formats/model/supplied-columns.js";
import type { FieldColumns } from "../formats/steps/field-columns.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS, LINE_BYTES } from "../kernels/layout.js";
import { otherFormatReader } from "./other-format-reader.js";
import { SavedRows } from "./saved-rows.js";

/** The outcomes of `keepOutcomes` in assembly/dropped-values.ts. */
const HAS_VALUE = 3;
const IS_NULL = 4;

const LEVEL = canonicalValue("_level");

const TIMES = ["time", "_time", RECORD_TIME];

/** Returns those of a plan's fields that a message can supply. */
function suppliedOf({ messageFormats, fields }: Format, names: ReadonlySet<string>): readonly string[] {
  const hasHeaderTime = fields.some(({ name }) => name === "facility");
  const isSupplied = (name: string): boolean => EXCEPT_TIME.test(name) || (!hasHeaderTime && TIMES.includes(name));
  return messageFormats === undefined ? [] : [...names].filter(isSupplied);
}

/** Plain text without a time or a level has no column for its message. */
const textFieldOf = ({ fields }: Format): string =>
  fields.some(({ name }) => name === "message") ? "message" : "_raw";

/** Returns the fields that {@link messageDetailsStep} needs besides the plan's `names`. */
export const messageFieldsOf = (format: Format, names: ReadonlySet<string>): readonly string[] =>
  suppliedOf(format, names).length > 0 ? [textFieldOf(format)] : [];

/** `rowSet` has one byte per row, which is 1 if the row has parsed and still needs its details. */
export type DetailsStep = (rowSet: Address, rows: number) => void;

/** Returns a step that runs after `main`, or undefined if the plan reads nothing that a message can supply. */
export function messageDetailsStep(
  batch: Batch,
  format: Format,
  main: FieldColumns,
  names: ReadonlySet<string>,
): DetailsStep | undefined {
  const supplied = suppliedOf(format, names);
  const [message, formats] = [main.find(textFieldOf(format)), format.messageFormats?.()];
  if (message === undefined || formats === undefined || supplied.length === 0) return undefined;
  const { call, memory } = batch.kernels;
  const { lines, records, live } = batch;
  const [pending = 0, chosen = 0, taken = 0] = [0, 1, 2].map(() => memory.allocate(BATCH_ROWS).address);
  const messages = memory.allocate(BATCH_ROWS * LINE_BYTES).address;
  const anyShape = storeShapes(batch, [...new Set(formats.flatMap(({ shapes }) => shapes))]);
  const readers = lazy(() =>
    formats.map((one) => ({
      shapes: storeShapes(batch, one.shapes),
      read: lazy(() =>
        readerOf(
          batch,
          { ...one, format: { ...one.format, ...definedOnly({ zone: format.zone }) } },
          main,
          supplied,
          chosen,
        ),
      ),
    })),
  );
  const list = batch.newList();
  const parsed = new SavedRows(batch);
  return (rowSet, rows) => {
    memory.bytes.fill(0, messages, messages + rows * LINE_BYTES);
    call.enterStrings(messages, rows, message.vector);
    call.copyMemory(chosen, rowSet, rows);
    call.keepOutcomes(message.vector, HAS_VALUE, chosen, rows);
    if (call.chooseShaped(messages, anyShape, list, call.selectLive(chosen, rows, list), rowSet, pending, rows) === 0)
      return;
    parsed.save(rows);
    const listed = call.selectLive(pending, rows, list);
    for (const { shapes, read } of readers()) {
      if (call.chooseShaped(messages, shapes, list, listed, pending, chosen, rows) === 0) continue;
      call.copyMemory(lines, messages, rows * LINE_BYTES);
      call.keepPendingLines(lines, records, chosen, rows);
      read()(rows);
      call.takePendingRows(live, pending, taken, 0, rows);
    }
    parsed.restore(rows);
  };
}

/** Returns a step that copies the values of the `chosen` rows that are records of a format, and leaves those rows live. */
function readerOf(
  batch: Batch,
  { format, evidence, onlyFillsLevel }: MessageFormat,
  main: FieldColumns,
  supplied: readonly string[],
  chosen: Address,
): (rows: number) => void {
  const level = onlyFillsLevel === true ? main.find(LEVEL) : undefined;
  const sources = new Map(
    (onlyFillsLevel === true ? [LEVEL] : supplied).map((name) => [name, [TIMES.includes(name) ? RECORD_TIME : name]]),
  );
  const reader = otherFormatReader(batch, main, { format, evidence, chosen, sources });
  return (rows) => {
    reader.parse(rows);
    if (level !== undefined) batch.kernels.call.keepOutcomes(level.vector, IS_NULL, batch.live, rows);
    reader.copy(rows);
  };
}
