/**
 * Makes rows of crashes and of other programs' records, for a format with `strays`. See formats/definitions/adaptive-formats.ts.
 * Only a batch with unparsed lines is parsed again, and nothing is compiled before the first one.
 */

import { lazy } from "../../base/lazy.js";
import type { Batch } from "../batches/batch.js";
import { canonicalValue } from "../formats/canonical/canonical-fields.js";
import { embeddingFormat } from "../formats/definitions/embedded-keys.js";
import { COMMON_COLUMNS } from "../formats/definitions/mixed-formats.js";
import { RULES } from "../formats/lines/record-shapes.js";
import type { Format, StrayFormat } from "../formats/model/format.js";
import type { EmbeddedColumn } from "../formats/model/format-spec.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS } from "../kernels/layout.js";
import { crashLevelStep } from "./crash-levels.js";
import { CrashTimes } from "./crash-times.js";
import { FieldColumns } from "./field-columns.js";
import { clearUnparsedStep } from "./keep-unparsed.js";
import { recordRule } from "./record-rule.js";
import { SavedRows } from "./saved-rows.js";
import { noFailures, type Step } from "./step.js";
import { TraceMarks } from "./trace-marks.js";

/** Of the outcomes of `keepOutcomes` in assembly/dropped-values.ts, those other than NULL. */
const HAS_VALUE = 3;

export interface Parser {
  readonly format: Format;
  readonly fields: FieldColumns;
  /** The fields that the plan reads. */
  readonly names: ReadonlySet<string>;
  /** The marks of ignored lines, which `parse` sets. */
  readonly ignored: Address;
  readonly parse: Step;
}

/** Returns a step that replaces `parser.parse`, and the part of it that gives crashes a time, if the plan needs that. */
export function adaptiveParser(
  batch: Batch,
  parser: Parser,
): { readonly parse: Step; readonly crashTimes?: CrashTimes } {
  const { format, fields, ignored } = parser;
  const unparsed = lazy(() => new SavedRows(batch));
  const crashTimes = CrashTimes.of(batch, format, fields, unparsed);
  const fillLevels = crashLevelStep(batch, format, fields, unparsed);
  if ((format.strays ?? crashTimes ?? fillLevels) === undefined) return parser;
  const addRows = lazy(() => addRowsStep(batch, parser, unparsed()));
  const parse: Step = (rows, failures) => {
    const unparsedBefore = failures.unparsed;
    unparsed().save(rows);
    batch.kernels.memory.bytes.fill(0, ignored, ignored + rows);
    parser.parse(rows, failures);
    if (failures.unparsed > unparsedBefore && format.strays !== undefined) addRows()(rows, failures);
    crashTimes?.fill(rows);
    fillLevels?.(rows);
  };
  return { parse, ...(crashTimes && { crashTimes }) };
}

function addRowsStep(batch: Batch, parser: Parser, unparsed: SavedRows): Step {
  const { format, fields, ignored } = parser;
  const { call, memory } = batch.kernels;
  const { lines, records, live } = batch;
  const [pending = 0, parsed = 0, chosen = 0] = [0, 1, 2].map(() => memory.allocate(BATCH_ROWS).address);
  const isChosen = batch.newColumnOver("bool", chosen);
  const clearUnparsed = clearUnparsedStep(batch, fields.parsedColumns);
  const afterParsing = new SavedRows(batch);
  const traces = new TraceMarks(batch, format);
  const readers = (format.strays?.() ?? []).map((stray) => ({
    stray,
    reader: lazy(() => readerOf(batch, parser, stray)),
  }));
  const list = batch.newList();
  const firstLines = format.joins === undefined ? unparsed.lines : batch.joinedTexts;
  const shapesOf = (shapes: readonly string[]): Address =>
    batch.shared(`only ${shapes.join("\n")}`, () => recordRule(batch.kernels, [...shapes, RULES.only], 0).shapes);
  const hasAny = (rowSet: Address, rows: number): boolean => memory.texts.subarray(rowSet, rowSet + rows).includes(1);
  return (rows, failures) => {
    afterParsing.save(rows);
    call.copyMemory(parsed, live, rows);
    call.copyMemory(pending, live, rows);
    call.invertLive(pending, ignored, rows);
    clearUnparsed(rows);
    const listed = call.selectLive(pending, rows, list);
    for (const { stray, reader } of readers) {
      const { shapes, evidence } = stray;
      if (shapes === undefined) call.copyMemory(chosen, pending, rows);
      else if (call.chooseShaped(firstLines, shapesOf(shapes), list, listed, pending, chosen, rows) === 0) continue;
      unparsed.restore(rows);
      if (evidence === "trace") call.keepTrue(traces.mark(rows).vector, chosen, rows);
      if (!hasAny(chosen, rows)) continue;
      call.keepPendingLines(lines, records, chosen, rows);
      reader().parse(rows);
      call.keepTrue(isChosen.vector, live, rows);
      failures.unparsed -= call.takePendingRows(live, pending, parsed, records, rows);
      reader().copy(rows);
    }
    afterParsing.restore(rows);
    call.copyMemory(live, parsed, rows);
  };
}

interface StrayReader {
  /** Leaves the rows live that parse and have the evidence. */
  parse(rows: number): void;
  /** Copies the values of the live rows to the main format's columns. */
  copy(rows: number): void;
}

function readerOf(batch: Batch, { format, fields, names }: Parser, stray: StrayFormat): StrayReader {
  const { call } = batch.kernels;
  const { cleanup, zone } = format;
  // Any other column comes from the stray format's own field of that name, or from a field inside the text.
  const embedded = [...names].flatMap((name): EmbeddedColumn | [] => {
    const type = COMMON_COLUMNS.test(name) || name.startsWith("_") ? undefined : fields.find(name)?.type;
    return type === "string" || type === "i64" || type === "f64" ? { name, type } : [];
  });
  const supplied = [...[...names].filter((name) => COMMON_COLUMNS.test(name)), ...embedded.map(({ name }) => name)];
  const evidence = stray.evidence === "trace" ? [] : stray.evidence.map(canonicalValue);
  const own = { ...embeddingFormat(stray.format, embedded), ...(cleanup && { cleanup }), ...(zone && { zone }) };
  const sourceOf = (name: string): string =>
    name === "message" && stray.omitsHeader ? canonicalValue("_message") : name;
  const columns = new FieldColumns(batch, own, new Set([...supplied.map(sourceOf), ...evidence]));
  const copies = supplied.flatMap((name) => {
    const [from, to] = [columns.find(sourceOf(name)), fields.find(name)];
    return from === undefined || from.type !== to?.type || to.isConstant === true || to.type === "bool"
      ? []
      : { from, to };
  });
  const required = evidence.map((name) => columns.find(name) ?? batch.constant("string", null));
  return {
    parse(rows) {
      columns.run(rows, noFailures());
      for (const { vector } of required) call.keepOutcomes(vector, HAS_VALUE, batch.live, rows);
    },
    copy(rows) {
      for (const { from, to } of copies) call.copyLiveValues(from.vector, batch.live, to.vector, rows);
    },
  };
}
