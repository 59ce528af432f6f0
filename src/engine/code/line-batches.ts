/** Reads the tab-separated lines that user code outputs as batches of string columns, without creating any string. */

import type { ReadColumn, RowBatches } from "../batches/row-batches.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS } from "../kernels/layout.js";

const [TAB, NEWLINE] = [9, 10];
const NO_NULLS = new Uint8Array(BATCH_ROWS);

export class LineBatches implements RowBatches {
  readonly #blocks: Iterator<Uint8Array>;
  readonly #fields: number;
  /** The offset of each field in `texts`, followed by the end of the last line. */
  readonly #starts: Uint32Array;
  readonly #spans = new Uint32Array(2 * BATCH_ROWS);
  #rest: Uint8Array = new Uint8Array();
  #rows = 0;
  texts: Uint8Array = new Uint8Array();

  /** Each block has whole lines, and each line has `fields` fields. */
  constructor(blocks: Iterable<Uint8Array>, fields: number) {
    this.#blocks = blocks[Symbol.iterator]();
    this.#fields = fields;
    this.#starts = new Uint32Array(fields * BATCH_ROWS + 1);
  }

  advance(): { readonly rows: number; readonly textBytes: number } {
    if (this.#rest.length === 0) this.#rest = this.#blocks.next().value ?? this.#rest;
    const [rest, starts] = [this.#rest, this.#starts];
    let [count, end] = [0, 0];
    while (end < rest.length && count < starts.length - 1) {
      const byte = rest[end++];
      if (byte === TAB || byte === NEWLINE) starts[++count] = end;
    }
    this.#rows = count / this.#fields;
    this.texts = rest.subarray(0, end);
    this.#rest = rest.subarray(end);
    return { rows: this.#rows, textBytes: end };
  }

  column(index: number, textsAt: Address): ReadColumn {
    for (let row = 0, field = index; row < this.#rows; row += 1, field += this.#fields) {
      const start = this.#starts[field] ?? 0;
      this.#spans[2 * row] = textsAt + start;
      this.#spans[2 * row + 1] = (this.#starts[field + 1] ?? 0) - start - 1;
    }
    return { values: new Uint8Array(this.#spans.buffer), nulls: NO_NULLS };
  }
}
