/**
 * Makes rows of crashes and of other programs' records, for a format with `strays`. See formats/definitions/adaptive-formats.ts.
 * Only a batch with unparsed lines is parsed again, and nothing is compiled before the first one.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import { lazy } from "../../base/lazy.js";
import { CONTRADICTIONS } from "../../job/contradictions.js";
import type { Batch } from "../batches/batch.js";
import type { Step } from "../batches/step.js";
import { canonicalValue, RECORD_TIME } from "../formats/canonical/canonical-fields.js";
import { recordOperationOf } from "../formats/canonical/sampled-keys.js";
import { embeddingFormat } from "../formats/definitions/embedded-keys.js";
import { COMMON_COLUMNS } from "../formats/definitions/mixed-formats.js";
import { storeShapes } from "../formats/lines/record-rule.js";
import type { Format, StrayFormat } from "../formats/model/format.js";
import type { EmbeddedColumn } from "../formats/model/format-spec.js";
import type { FieldColumns } from "../formats/steps/field-columns.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS, LINE_BYTES } from "../kernels/layout.js";
import { crashLevelStep } from "./crash-levels.js";
import { CrashTimes } from "./crash-times.js";
import { clearUnparsedStep } from "./keep-unparsed.js";
import type { TakeRows } from "./mixed-format-step.js";
import { type OtherFormatReader, otherFormatReader } from "./other-format-reader.js";
import { SavedRows } from "./saved-rows.js";
import { TraceMarks } from "./trace-marks.js";

export interface Parser {
  readonly format: Format;
  readonly fields: FieldColumns;
  /** The fields that the plan reads. */
  readonly names: ReadonlySet<string>;
  /** The marks of ignored lines, which `parse` sets. */
  readonly ignored: Address;
  readonly parse: Step;
}

/** What {@link adaptiveParser} needs besides the fields. */
export interface AdaptiveHooks {
  /** Returns the step that parses the formats of the sample. It calls `takeKnown` before it tries the plain ones. */
  parseWith(takeKnown: TakeRows | undefined): Step;
  /** Called for a batch with stray records, while `live` marks those. */
  onStrays(rows: number): void;
}

/** Returns the step that parses a batch, and the part of it that gives crashes a time, if the plan needs that. */
export function adaptiveParser(
  batch: Batch,
  parser: Omit<Parser, "parse">,
  { parseWith, onStrays }: AdaptiveHooks,
): { readonly parse: Step; readonly crashTimes?: CrashTimes } {
  const { format, fields, ignored } = parser;
  const unparsed = lazy(() => new SavedRows(batch));
  const crashTimes = CrashTimes.of(batch, format, fields, unparsed);
  const fillLevels = crashLevelStep(batch, format, fields, unparsed);
  const takeOf = (isTried: (stray: StrayFormat) => boolean): TakeRows => {
    const take = lazy(() =>
      takeStraysStep(batch, parser, format.strays?.().filter(isTried) ?? [], unparsed(), crashTimes),
    );
    return (...given) => take()(...given);
  };
  const triesKnown = format.strays !== undefined && format.others?.firstPlain !== undefined;
  const parseSampled = parseWith(triesKnown ? takeOf(({ isKnown }) => isKnown === true) : undefined);
  if ((format.strays ?? crashTimes ?? fillLevels) === undefined) return { parse: parseSampled };
  const takeRest = takeOf(({ isKnown }) => !triesKnown || isKnown !== true);
  const addRows = lazy(() => addRowsStep(batch, parser, takeRest, onStrays));
  const parse: Step = (rows, failures) => {
    const unparsedBefore = failures.unparsed;
    unparsed().save(rows);
    batch.kernels.memory.bytes.fill(0, ignored, ignored + rows);
    parseSampled(rows, failures);
    if (failures.unparsed > unparsedBefore && format.strays !== undefined) addRows()(rows, failures);
    crashTimes?.fill(rows);
    fillLevels?.(rows);
  };
  return { parse, ...(crashTimes && { crashTimes }) };
}

function addRowsStep(
  batch: Batch,
  { fields, ignored }: Omit<Parser, "parse">,
  take: TakeRows,
  onStrays: AdaptiveHooks["onStrays"],
): Step {
  const { call, memory } = batch.kernels;
  const { live } = batch;
  const [pending = 0, taken = 0] = [0, 1].map(() => memory.allocate(BATCH_ROWS).address);
  const clearUnparsed = clearUnparsedStep(batch, fields.parsedColumns);
  const afterParsing = new SavedRows(batch);
  return (rows, failures) => {
    const unparsedBefore = failures.unparsed;
    afterParsing.save(rows);
    call.copyMemory(pending, live, rows);
    call.invertLive(pending, ignored, rows);
    clearUnparsed(rows);
    memory.bytes.fill(0, taken, taken + rows);
    take(pending, taken, rows, failures);
    afterParsing.restore(rows);
    if (failures.unparsed === unparsedBefore) return;
    call.copyMemory(live, taken, rows);
    onStrays(rows);
    call.copyMemory(live, pending, rows);
    call.invertLive(live, ignored, rows);
  };
}

function takeStraysStep(
  batch: Batch,
  parser: Omit<Parser, "parse">,
  strays: readonly StrayFormat[],
  unparsed: SavedRows,
  crashTimes: CrashTimes | undefined,
): TakeRows {
  const { format } = parser;
  const { call, memory } = batch.kernels;
  const { lines, records, live } = batch;
  const chosen = memory.allocate(BATCH_ROWS).address;
  const traces = lazy(() => new TraceMarks(batch, format));
  const readers = strays.map((stray) => ({ stray, byMonth: new Map<string | undefined, OtherFormatReader>() }));
  const list = batch.newList();
  const firstLines = format.joins === undefined ? unparsed.lines : batch.joinedTexts;
  return (pending, parsed, rows, failures) => {
    const listed = call.selectLive(pending, rows, list);
    for (const { stray, byMonth } of readers) {
      const { shapes, evidence, upTo } = stray;
      if (shapes === undefined) call.copyMemory(chosen, pending, rows);
      else if (call.chooseShaped(firstLines, storeShapes(batch, shapes), list, listed, pending, chosen, rows) === 0)
        continue;
      unparsed.restore(rows);
      if (evidence === "trace") call.keepTrue(traces().mark(rows).vector, chosen, rows);
      const marks = memory.texts.subarray(chosen, chosen + rows);
      if (!marks.includes(1)) continue;
      const monthAt = (row: number): string | undefined =>
        crashTimes?.monthAfter(memory.view.getUint32(lines + row * LINE_BYTES, true));
      const month = upTo && (monthAt(marks.indexOf(1)) ?? monthAt(marks.lastIndexOf(1)));
      const reader = getOrCreate(byMonth, month, () =>
        readerOf(batch, parser, upTo && month ? { ...stray, format: upTo(month) } : stray, chosen),
      );
      call.keepPendingLines(lines, records, chosen, rows);
      reader.parse(rows);
      const timeless = upTo && crashTimes && !month ? memory.texts.subarray(live, live + rows).indexOf(1) : -1;
      if (timeless >= 0) failures.mismatches.push({ ...CONTRADICTIONS.time, row: timeless });
      failures.unparsed -= call.takePendingRows(live, pending, parsed, records, rows);
      reader.copy(rows);
    }
  };
}

function readerOf(batch: Batch, parser: Omit<Parser, "parse">, stray: StrayFormat, chosen: Address): OtherFormatReader {
  const { format, fields, names } = parser;
  const { cleanup, zone } = format;
  // Any other column comes from the stray format's own field of that name, or from a field inside the text.
  const embedded = [...names].flatMap((name): EmbeddedColumn | [] => {
    const isKey = name === "level" && recordOperationOf(stray.format) !== undefined;
    const isCommon = (COMMON_COLUMNS.test(name) && !isKey) || name.startsWith("_");
    const type = isCommon ? undefined : fields.find(name)?.type;
    return type === "string" || type === "i64" || type === "f64" ? { name, type } : [];
  });
  const supplied = [...[...names].filter((name) => COMMON_COLUMNS.test(name)), ...embedded.map(({ name }) => name)];
  const sourcesOf = (name: string): readonly string[] => {
    if (name === "time") return [name, RECORD_TIME];
    return name === "message" && stray.omitsHeader ? [canonicalValue("_message")] : [name];
  };
  return otherFormatReader(batch, fields, {
    format: { ...embeddingFormat(stray.format, embedded), ...(cleanup && { cleanup }), ...(zone && { zone }) },
    evidence: stray.evidence === "trace" ? [] : stray.evidence,
    chosen,
    sources: new Map(supplied.map((name) => [name, sourcesOf(name)])),
  });
}
