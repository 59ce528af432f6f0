/**
 * Reads the canonical columns of lines that do not parse, but have a timestamp and a level. They come from a
 * program that the sample of the file did not show, as gunicorn writes to Flask's log only when a worker starts or fails.
 */

import { lazy } from "../../base/lazy.js";
import type { Batch } from "../batches/batch.js";
import { noFailures } from "../batches/step.js";
import { canonicalValue } from "../formats/canonical/canonical-fields.js";
import { CANONICAL, supplyOf } from "../formats/definitions/mixed-formats.js";
import { timedStrayFormat } from "../formats/definitions/stray-formats.js";
import type { Format } from "../formats/model/format.js";
import { RECORD_TEXT } from "../formats/model/pick.js";
import { FieldColumns } from "../formats/steps/field-columns.js";
import { BATCH_ROWS, LINE_BYTES } from "../kernels/layout.js";
import { SavedRows } from "./saved-rows.js";

const LEVEL = canonicalValue("_level");
/** Of the outcomes of `keepOutcomes` in assembly/dropped-values.ts, those other than NULL. */
const HAS_VALUE = 3;

const strayFormat = ({ zone }: Format): Format => ({ ...timedStrayFormat(), ...(zone && { zone }) });

/** Whether a format is that of an application log, in which the records of other programs are rows, but does not read them itself. */
export function mayHaveStrays(format: Format): boolean {
  const isTable = format.elements !== undefined || format.required.some(({ kind }) => kind === "csv");
  return format.strays === undefined && format.isPlain !== true && !isTable && supplyOf(format) !== "records";
}

/** The columns of a log that stray records supply besides the canonical ones, each with its source. */
const OWN_COLUMNS: ReadonlyMap<string, string> = new Map([
  ["time", "time"],
  ["message", canonicalValue("_message")],
  ["level", "level"],
  ["severity", "level"],
]);

/** Returns those of a plan's fields that stray records can supply. */
export function strayFieldsOf(format: Format, names: ReadonlySet<string>): readonly string[] {
  if (!mayHaveStrays(format)) return [];
  const isOwn = (name: string): boolean =>
    format.fields.some((field) => field.name === name && field.isHidden !== true);
  return [...names].filter((name) => OWN_COLUMNS.has(name) || (CANONICAL.test(name) && !isOwn(name)));
}

/**
 * Returns a step for a batch in which some rows are not live, and have been set to NULL. It overwrites `live` and the lines.
 * `texts` must extract {@link RECORD_TEXT}.
 */
export function strayRecordsStep(
  batch: Batch,
  format: Format,
  main: FieldColumns,
  names: readonly string[],
  texts: FieldColumns = main,
): (rows: number) => void {
  const { lines, records, live, kernels } = batch;
  const { call, memory } = kernels;
  const text = texts.find(RECORD_TEXT);
  const compile = (vector: number): ((rows: number) => void) => {
    const sourceOf = (name: string): string => OWN_COLUMNS.get(name) ?? name;
    const stray = new FieldColumns(batch, strayFormat(format), new Set([...names.map(sourceOf), LEVEL]));
    const level = stray.column(LEVEL, "string");
    const copies = names.flatMap((name) => {
      const [from, to] = [stray.find(sourceOf(name)), main.find(name)];
      return from === undefined || from.type !== to?.type || to.isConstant === true ? [] : { from, to };
    });
    const [pending = 0, noneIgnored = 0] = [0, 1].map(() => batch.storeBytes(new Uint8Array(BATCH_ROWS)));
    return (rows) => {
      call.copyMemory(pending, live, rows);
      call.invertLive(pending, noneIgnored, rows);
      memory.bytes.fill(0, lines, lines + rows * LINE_BYTES);
      call.enterStrings(lines, rows, vector);
      call.keepPendingLines(lines, records, pending, rows);
      stray.run(rows, noFailures());
      call.keepOutcomes(level.vector, HAS_VALUE, live, rows);
      for (const { from, to } of copies) call.copyLiveValues(from.vector, live, to.vector, rows);
    };
  };
  // Most logs have no line that needs it.
  let step: ((rows: number) => void) | undefined;
  return (rows) => {
    if (text === undefined) return;
    step ??= compile(text.vector);
    step(rows);
  };
}

/**
 * Returns a function that runs `parse` on a batch, and reports whether it has a stray record. It leaves the batch as `parse` does,
 * whichever fields that extracts.
 */
export function strayDetector(batch: Batch, format: Format): (rows: number, parse: () => void) => boolean {
  const { memory } = batch.kernels;
  const [beforeParsing, afterParsing] = [new SavedRows(batch), new SavedRows(batch)];
  const probe = lazy(() => {
    const texts = new FieldColumns(batch, format, new Set([RECORD_TEXT]));
    return { texts, findStrays: strayRecordsStep(batch, format, texts, []) };
  });
  const applies = mayHaveStrays(format);
  return (rows, parse) => {
    if (applies) beforeParsing.save(rows);
    parse();
    if (!applies || !memory.bytes.subarray(batch.live, batch.live + rows).includes(0)) return false;
    afterParsing.save(rows);
    beforeParsing.restore(rows);
    probe().texts.run(rows, noFailures());
    afterParsing.restore(rows);
    probe().findStrays(rows);
    const hasStrays = batch.hasLiveRow(rows);
    afterParsing.restore(rows);
    return hasStrays;
  };
}
