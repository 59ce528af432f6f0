/** Decodes one stored column into the batches of its block. */

import { getOrCreate } from "../../base/get-or-create.js";
import type { Batch, Column } from "../batches/batch.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS, LOAD_SLACK_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import type { ColumnCoding, EncodedColumn } from "./column-cache.js";

const CELL_BYTES = 8;

export class ColumnDecoder {
  readonly #batch: Batch;
  readonly #column: Column;
  readonly #coding: ColumnCoding;
  readonly #rows: number;
  /** Starts with the value of each code, or with the state of the kernel. The stored bytes follow. */
  readonly #region: Region;
  readonly #planes: Address;
  #nextRow = 0;

  /** The block has `rows` rows. `shift` is added to integers. */
  constructor(batch: Batch, column: Column, { coding, bytes }: EncodedColumn, rows: number, shift: bigint) {
    const { memory, call } = batch.kernels;
    const tableBytes = CELL_BYTES * (coding.kind === "dictionary" ? coding.count + 1 : 2) + LOAD_SLACK_BYTES;
    this.#batch = batch;
    this.#column = column;
    this.#coding = coding;
    this.#rows = rows;
    this.#region = memory.enlarge(undefined, tableBytes + bytes.length + LOAD_SLACK_BYTES);
    const table = this.#region.address;
    this.#planes = table + tableBytes;
    memory.write(bytes, this.#planes);
    if (coding.kind !== "dictionary") {
      memory.view.setBigInt64(table, BigInt(coding.base) + shift, true);
      memory.view.setBigInt64(table + CELL_BYTES, BigInt(coding.unit), true);
      return;
    }
    const values = this.#planes + coding.width * rows;
    memory.view.setBigInt64(table, 0n, true);
    if (column.type !== "string") call.copyMemory(table + CELL_BYTES, values, coding.valueBytes);
    else call.spansOfLengths(values + coding.valueBytes, coding.count, values, table + CELL_BYTES);
    if (column.isInterned === true)
      for (let code = 1; code <= coding.count; code += 1) this.#intern(table + code * CELL_BYTES);
  }

  /** Fills the column with `count` rows. They must follow those of the previous call. */
  load(from: number, count: number): void {
    const { call } = this.#batch.kernels;
    const { kind, width } = this.#coding;
    const kernel = kind === "dictionary" ? call.loadCodes : kind === "deltas" ? call.loadDeltas : call.loadIntegers;
    const decode = (row: number, rows: number): void =>
      kernel(this.#planes + row, this.#rows, width, this.#region.address, this.#column.vector, rows);
    if (kind === "deltas")
      for (let row = this.#nextRow; row < from; row += BATCH_ROWS) decode(row, Math.min(BATCH_ROWS, from - row));
    decode(from, count);
    this.#nextRow = from + count;
  }

  release(): void {
    this.#batch.kernels.memory.release(this.#region);
  }

  /** Points a span to a copy that outlasts the block, because groups are cached by the address of an interned string. */
  #intern(span: Address): void {
    const { memory } = this.#batch.kernels;
    const copies = this.#batch.shared("stored strings", () => new Map<string, Address>());
    const start = memory.view.getUint32(span, true);
    const text = memory.texts.toString("latin1", start, start + memory.view.getUint32(span + 4, true));
    const copy = getOrCreate(copies, text, () => this.#batch.storeBytes(Buffer.from(text, "latin1")));
    memory.view.setUint32(span, copy, true);
  }
}
