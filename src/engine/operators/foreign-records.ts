/**
 * Tries an ordered list of formats on some rows of a batch. The first format that accepts a row supplies its values.
 * foreign-formats.ts builds the lists. A format is compiled for the first row that can be one of its records.
 */

import { lazy } from "../../base/lazy.js";
import type { Batch, Column } from "../batches/batch.js";
import type { ScanFailures } from "../batches/step.js";
import { storeShapes } from "../formats/lines/record-rule.js";
import type { Format } from "../formats/model/format.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS, LINE_BYTES } from "../kernels/layout.js";
import { HAS_VALUE, type OtherFormatReader } from "./other-format-reader.js";
import type { SavedRows } from "./saved-rows.js";
import { TraceMarks } from "./trace-marks.js";

export interface ForeignFormat {
  /** Whether it parses the list's `text` instead of the record. */
  readonly readsText?: boolean;
  /** It is tried only on a text with one of these starts. */
  readonly shapes?: readonly string[] | undefined;
  /** It is tried only on a record with a stack trace. */
  readonly needsTrace?: boolean;
  /** Set if the format string names it. */
  readonly isSampled?: boolean;
  /** `chosen` has one byte per row, which is 1 for the rows to read. Their lines are in the batch. */
  readerFor(chosen: Uint8Array): OtherFormatReader;
}

export interface ForeignList {
  readonly formats: readonly ForeignFormat[];
  /** A column of the main format, such as the message of a syslog line. */
  readonly text?: Column | undefined;
}

const rowMarks = ({ kernels }: Batch): Address => kernels.memory.allocate(BATCH_ROWS).address;

export class ForeignRecords {
  /** One byte per row, which is 1 if the last call of {@link take} has found a format for it that no sample had. */
  readonly unsampled: Address;
  readonly #batch: Batch;
  readonly #format: Format;
  readonly #list: ForeignList;
  readonly #unparsed: SavedRows;
  readonly #chosen: Address;
  readonly #isChosen: Column;
  readonly #sampled: Address;
  /** The spans of the list's `text`. */
  readonly #texts: Address;
  /** The pending rows that have the shape of any format. */
  readonly #shaped: Address;
  #anyShape: Address | undefined;
  readonly #traces: () => TraceMarks;

  /** `unparsed` has the rows of each batch as they were before the main `format` parsed them. */
  constructor(batch: Batch, format: Format, list: ForeignList, unparsed: SavedRows) {
    this.#batch = batch;
    this.#format = format;
    this.#list = list;
    this.#unparsed = unparsed;
    this.unsampled = rowMarks(batch);
    this.#sampled = rowMarks(batch);
    this.#chosen = rowMarks(batch);
    this.#isChosen = batch.newColumnOver("bool", this.#chosen);
    this.#texts = list.text === undefined ? 0 : batch.allocateSpans();
    this.#shaped = batch.newList();
    this.#traces = lazy(() => new TraceMarks(batch, format));
  }

  /**
   * Clears the marks in `pending` of the rows that a format accepts, and returns their number of lines. It overwrites the lines, the
   * records and `live` of the batch.
   */
  take(pending: Address, rows: number, failures: ScanFailures): number {
    const { kernels, records, live } = this.#batch;
    const { call, memory } = kernels;
    const { formats, text } = this.#list;
    const lineCounts = (this.#format.startShapes ?? this.#format.joins) === undefined ? 0 : records;
    memory.bytes.fill(0, this.unsampled, this.unsampled + rows);
    if (text !== undefined) {
      memory.bytes.fill(0, this.#texts, this.#texts + rows * LINE_BYTES);
      call.enterStrings(this.#texts, rows, text.vector);
      // The span of a NULL is unspecified.
      call.copyMemory(this.#chosen, pending, rows);
      call.keepOutcomes(text.vector, HAS_VALUE, this.#chosen, rows);
      call.keepPendingLines(this.#texts, records, this.#chosen, rows);
    }
    let lines = 0;
    let shaped: number | undefined;
    for (const format of formats) {
      if (format.shapes === undefined) call.copyMemory(this.#chosen, pending, rows);
      else {
        shaped ??= this.#listShaped(format, pending, rows);
        if (shaped === 0 || !this.#choose(format, storeShapes(this.#batch, format.shapes), shaped, pending, rows))
          continue;
      }
      const reader = this.#parse(format, rows, failures);
      if (reader === undefined) continue;
      const taken = format.isSampled === true ? this.#sampled : this.unsampled;
      lines += call.takePendingRows(live, pending, taken, lineCounts, rows);
      reader.copy(rows);
      if (!memory.texts.subarray(pending, pending + rows).includes(1)) break;
    }
    return lines;
  }

  /** Most rows have none of the shapes, so one test of all shapes saves dozens. Returns the length of the list. */
  #listShaped(format: ForeignFormat, pending: Address, rows: number): number {
    const { call } = this.#batch.kernels;
    this.#anyShape ??= storeShapes(this.#batch, [...new Set(this.#list.formats.flatMap(({ shapes = [] }) => shapes))]);
    const listed = call.selectLive(pending, rows, this.#shaped);
    return this.#choose(format, this.#anyShape, listed, pending, rows)
      ? call.selectLive(this.#chosen, rows, this.#shaped)
      : 0;
  }

  /** Chooses the listed rows that are pending and have one of the shapes. Returns whether there are any. */
  #choose({ readsText }: ForeignFormat, shapes: Address, listed: number, pending: Address, rows: number): boolean {
    const { kernels, joinedTexts } = this.#batch;
    const firstLines = this.#format.joins === undefined ? this.#unparsed.lines : joinedTexts;
    const texts = readsText === true ? this.#texts : firstLines;
    return kernels.call.chooseShaped(texts, shapes, this.#shaped, listed, pending, this.#chosen, rows) > 0;
  }

  /** Leaves those of the chosen rows live that the format accepts. Returns undefined if there is no row to try. */
  #parse(format: ForeignFormat, rows: number, failures: ScanFailures): OtherFormatReader | undefined {
    const { kernels, lines, records } = this.#batch;
    const { call, memory } = kernels;
    this.#unparsed.restore(rows);
    if (format.readsText === true) call.copyMemory(lines, this.#texts, rows * LINE_BYTES);
    if (format.needsTrace === true) call.keepTrue(this.#traces().mark(rows).vector, this.#chosen, rows);
    const chosen = memory.texts.subarray(this.#chosen, this.#chosen + rows);
    if (!chosen.includes(1)) return undefined;
    const reader = format.readerFor(chosen);
    call.keepPendingLines(lines, records, this.#chosen, rows);
    reader.parse(rows, failures, this.#isChosen);
    return reader;
  }
}
