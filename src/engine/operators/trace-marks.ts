/** Marks the records of a batch that have a stack trace, by the rules for crashes. */

import type { Batch, Column } from "../batches/batch.js";
import { recordRule } from "../formats/lines/record-rule.js";
import { RECORD_REACH_BYTES } from "../formats/lines/record-shapes.js";
import type { Format } from "../formats/model/format.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS } from "../kernels/layout.js";

export class TraceMarks {
  /** One byte per row, which is 0 or 1. */
  readonly #marks: Address;
  readonly #batch: Batch;
  readonly #column: Column;
  readonly #shapes: Address;
  readonly #joinedTexts: Address;

  constructor(batch: Batch, { startShapes, joins }: Format) {
    this.#batch = batch;
    this.#marks = batch.kernels.memory.allocate(BATCH_ROWS).address;
    this.#column = batch.newColumnOver("bool", this.#marks);
    this.#shapes = recordRule(batch.kernels, joins?.startShapes ?? startShapes ?? [], RECORD_REACH_BYTES).shapes;
    this.#joinedTexts = joins === undefined ? 0 : batch.joinedTexts;
  }

  /** The rows must not have been parsed. Returns the marks as a column. */
  mark(rows: number): Column {
    const { kernels, lines, records } = this.#batch;
    kernels.call.markTraces(lines, records, this.#joinedTexts, rows, this.#shapes, this.#marks);
    return this.#column;
  }

  /** Like {@link mark}, but returns the numbers of the rows. */
  rowsIn(rows: number): readonly number[] {
    this.mark(rows);
    const marks = this.#batch.kernels.memory.texts.subarray(this.#marks, this.#marks + rows);
    const found: number[] = [];
    for (let row = marks.indexOf(1); row >= 0; row = marks.indexOf(1, row + 1)) found.push(row);
    return found;
  }
}
