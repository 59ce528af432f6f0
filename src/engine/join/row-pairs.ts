/** Reads pairs of joined rows as column batches. */

import { assert } from "../../base/assert.js";
import { BatchTexts, fittingRows } from "../batches/batch-texts.js";
import type { ReadColumn, RowBatches } from "../batches/row-batches.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { BATCH_ROWS, OUTPUT_TYPE } from "../kernels/layout.js";
import type { JoinInput } from "./join-input.js";

/** An input, and a list of addresses of its rows. Address 0 stands for a row of NULLs. */
export interface PairSide {
  readonly input: JoinInput;
  readonly list: Address;
}

/** A column of the joined rows: a key of one side's rows. */
export interface PairColumn extends PairSide {
  readonly key: number;
}

export class RowPairs implements RowBatches {
  readonly #kernels: Kernels;
  readonly #columns: readonly PairColumn[];
  readonly #counts: Iterator<number>;
  readonly #values: Address;
  readonly #nulls: Address;
  readonly #texts: BatchTexts;
  /** The current batch is [from, from + count) of the `listed` pairs. */
  #from = 0;
  #count = 0;
  #listed = 0;

  /** Each step of `counts` fills the lists, and yields the number of pairs in them. */
  constructor(kernels: Kernels, columns: readonly PairColumn[], counts: Iterator<number>) {
    this.#kernels = kernels;
    this.#texts = new BatchTexts(kernels.memory);
    this.#columns = columns;
    this.#counts = counts;
    this.#values = kernels.memory.allocate(BATCH_ROWS * 8).address;
    this.#nulls = kernels.memory.allocate(BATCH_ROWS).address;
  }

  advance(indexes: readonly number[], maxTextBytes: number): { readonly rows: number; readonly textBytes: number } {
    this.#from += this.#count;
    this.#count = 0;
    while (this.#from === this.#listed) {
      const next = this.#counts.next();
      if (next.done === true) return { rows: 0, textBytes: 0 };
      this.#from = 0;
      this.#listed = next.value;
    }
    const batch = fittingRows(this.#listed - this.#from, maxTextBytes, (rows) => this.#textBytesOf(indexes, rows));
    this.#count = batch.rows;
    this.#texts.begin(batch.textBytes);
    return batch;
  }

  column(index: number, textsAt: Address): ReadColumn {
    const { call, memory } = this.#kernels;
    const { input, rows, key, place } = this.#columnAt(index);
    const [values, nulls, count] = [this.#values, this.#nulls, this.#count];
    const type = OUTPUT_TYPE[place.type];
    const table = input.rows.address;
    this.#texts.append(textsAt, (target, base) =>
      call.readKeys(input.keys, table, rows, count, type, place.index, key, values, nulls, target, base),
    );
    return {
      values: memory.bytes.subarray(values, values + count * (place.type === "bool" ? 1 : 8)),
      nulls: memory.bytes.subarray(nulls, nulls + count),
    };
  }

  get texts(): Uint8Array {
    return this.#texts.bytes;
  }

  #textBytesOf(indexes: readonly number[], count: number): number {
    const { keyStringBytes } = this.#kernels.call;
    return indexes.reduce((sum, index) => {
      const { input, rows, key, place } = this.#columnAt(index);
      if (place.type !== "string") return sum;
      return sum + keyStringBytes(input.keys, input.rows.address, rows, count, place.index, key);
    }, 0);
  }

  #columnAt(index: number) {
    const column = this.#columns[index];
    const place = column?.input.schema.groups.keys[column.key];
    assert(column !== undefined && place !== undefined, `the joined rows have a column ${index}`);
    return { ...column, place, rows: column.list + this.#from * 4 };
  }
}
