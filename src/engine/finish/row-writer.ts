/**
 * Writes the rows of a result as text. The kernels format whole batches of columns. `RowLayout.line` formats a row with a value
 * that they do not handle, such as invalid UTF-8, and the rows of a result that has no batches.
 */

import type { ColumnBatch, LazyResultTable, RowSequence, Value } from "../../job/result.js";
import { valuesOfBatch } from "../batches/column-batches.js";
import { TEXT_COLUMN } from "../kernels/kernel-constants.js";
import type { Address } from "../kernels/kernel-exports.js";
import { Kernels } from "../kernels/kernels.js";
import { OUTPUT_TYPE, TEXT_STYLE, TEXT_TARGET } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import { layoutOf, type RowFormat, type RowLayout } from "./row-layout.js";

/** A block of the output. A Buffer has whole lines of UTF-8, and is valid until the next block. */
export type TextBlock = string | Buffer;

/** Approximate size of a block. */
const BLOCK_BYTES = 64 * 1024;
const TARGET_BYTES = 4 * 1024 * 1024;

export const formatRows = (table: Pick<LazyResultTable, "columns" | "rows">, format: RowFormat): Iterable<TextBlock> =>
  writeRows(table.rows, layoutOf(format, table.columns));

export function* writeRows(rows: RowSequence, layout: RowLayout): Iterable<TextBlock> {
  const { header = "", separator = "", footer = "", empty = header } = layout;
  if (rows.length === 0) return yield empty;
  let block = "";
  if (rows.batches !== undefined) yield* new RowWriter(Kernels.instantiate(), layout).write(rows.batches(), true);
  else {
    let isFirst = true;
    for (const row of rows) {
      block += isFirst ? header + layout.line(row).slice(separator.length) : layout.line(row);
      isFirst = false;
      if (block.length < BLOCK_BYTES) continue;
      yield block;
      block = "";
    }
  }
  yield block + footer;
}

/** For a table, returns the width of the widest value in each column, among the rows that are not passed to `layout.line`. */
export function measureRows(rows: RowSequence, layout: RowLayout): readonly number[] {
  if (rows.batches === undefined) {
    for (const row of rows) layout.line(row);
    return [];
  }
  const writer = new RowWriter(Kernels.instantiate(), layout);
  for (const _block of writer.write(rows.batches(), false));
  return writer.widest;
}

export class RowWriter {
  readonly #kernels: Kernels;
  readonly #layout: RowLayout;
  /** The `TextTarget` of assembly/write-rows.ts, and its columns. */
  readonly #target: Address;
  readonly #columns: readonly Address[];
  readonly #output: Address;
  #batch: Region | undefined;

  constructor(kernels: Kernels, layout: RowLayout) {
    const { memory } = kernels;
    const { style, labels, widths } = layout;
    this.#kernels = kernels;
    this.#layout = layout;
    this.#target = memory.allocate(TEXT_TARGET.sizeBytes).address;
    this.#output = memory.allocate(TARGET_BYTES).address;
    const columns = memory.allocate(labels.length * TEXT_COLUMN.sizeBytes).address;
    this.#columns = labels.map((text, index) => {
      const column = columns + index * TEXT_COLUMN.sizeBytes;
      const label = memory.allocate(Buffer.byteLength(text) + 1).address;
      this.#set(column + TEXT_COLUMN.label, label);
      this.#set(column + TEXT_COLUMN.labelLength, memory.texts.write(text, label, Buffer.byteLength(text)));
      this.#set(column + TEXT_COLUMN.width, widths?.[index] ?? 0);
      this.#set(column + TEXT_COLUMN.widest, 0);
      return column;
    });
    this.#set(this.#target + TEXT_TARGET.style, TEXT_STYLE[style]);
    this.#set(this.#target + TEXT_TARGET.columns, columns);
    this.#set(this.#target + TEXT_TARGET.columnCount, labels.length - 1);
    this.#set(this.#target + TEXT_TARGET.end, this.#output + TARGET_BYTES);
  }

  get widest(): readonly number[] {
    return this.#columns.map((column) => this.#get(column + TEXT_COLUMN.widest));
  }

  /** Yields the text of the rows, with the header if they are the first. Each block is valid until the next. */
  *write(batches: Iterable<ColumnBatch>, areFirst: boolean): Iterable<Buffer> {
    const { header = "", separator = "" } = this.#layout;
    let omittedBytes = areFirst ? separator.length : 0;
    if (areFirst) yield Buffer.from(header);
    for (const batch of batches) {
      for (const block of this.#blocksOf(batch)) {
        if (block.length === 0) continue;
        yield block.subarray(omittedBytes);
        omittedBytes = 0;
      }
    }
  }

  *#blocksOf(batch: ColumnBatch): Iterable<Buffer> {
    const { call, memory } = this.#kernels;
    const top = this.#target + TEXT_TARGET.top;
    let values: readonly (readonly Value[])[] | undefined;
    this.#load(batch);
    this.#set(top, this.#output);
    for (let row = 0; row < batch.length; row += 1) {
      row = call.writeRows(this.#target, row, batch.length);
      if (row === batch.length) break;
      values ??= valuesOfBatch(batch);
      const line = this.#layout.line(values.map((column) => column[row] ?? null));
      const [end, lineBytes] = [this.#get(top), Buffer.byteLength(line)];
      if (end + lineBytes < this.#output + TARGET_BYTES / 2) {
        this.#set(top, end + memory.texts.write(line, end, lineBytes));
      } else {
        yield memory.texts.subarray(this.#output, end);
        yield Buffer.from(line);
        this.#set(top, this.#output);
      }
    }
    yield memory.texts.subarray(this.#output, this.#get(top));
  }

  #load({ columns, texts, length }: ColumnBatch): void {
    const { memory } = this.#kernels;
    this.#batch = memory.enlarge(this.#batch, texts.length + columns.length * length * (8 + 1));
    let end = this.#batch.address;
    const store = (field: Address, bytes: Uint8Array): void => {
      memory.write(bytes, end);
      this.#set(field, end);
      end += bytes.length;
    };
    store(this.#target + TEXT_TARGET.texts, texts);
    for (const [index, { type, values, nulls }] of columns.entries()) {
      const column = this.#columns[index] ?? 0;
      this.#set(column + TEXT_COLUMN.type, OUTPUT_TYPE[type]);
      store(column + TEXT_COLUMN.values, new Uint8Array(values));
      store(column + TEXT_COLUMN.nulls, nulls);
    }
  }

  #get(field: Address): number {
    return this.#kernels.memory.view.getUint32(field, true);
  }

  #set(field: Address, value: number): void {
    this.#kernels.memory.view.setUint32(field, value, true);
  }
}
