/** Reads the rows of one table of a partial into the kernels' memory, a block of whole rows at a time. */

import { PartialError } from "../errors/partial-error.js";
import type { AddressRange, GroupTable } from "../kernels/group-table.js";
import type { Kernels } from "../kernels/kernels.js";
import { LOAD_SLACK_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import type { RowSchema } from "./row-schema.js";
import type { RowSource } from "./row-source.js";

/** Rows that are not packed must be valid. Packed rows are validated as they are read. */
export interface TableInput {
  readonly rows: RowSource;
  /** Set if the rows are packed: the number that the partial declares. */
  readonly packedRows?: number | undefined;
}

/** The table whose layout the rows have. */
export interface TableLayout {
  readonly kernels: Kernels;
  readonly groups: GroupTable;
  readonly schema: RowSchema;
}

/** Where `unpackRows` reports its progress, before the packed bytes. */
const PROGRESS_BYTES = 8;

export class RowWindow {
  readonly #table: TableLayout;
  readonly #input: TableInput;
  #offset = 0;
  #unpackedRows = 0;

  constructor(table: TableLayout, input: TableInput) {
    this.#table = table;
    this.#input = input;
  }

  get isAtEnd(): boolean {
    return this.#offset === this.#input.rows.length;
  }

  /**
   * Reads the next rows into `target`. The range is empty at the end, or if the next row needs a larger target. Throws a
   * {@link PartialError} for an invalid row.
   */
  read(target: Pick<Region, "address" | "sizeBytes">): AddressRange {
    const { kernels, groups } = this.#table;
    const { rows, packedRows } = this.#input;
    const [start, capacity] = [target.address, target.sizeBytes - LOAD_SLACK_BYTES];
    const leftBytes = rows.length - this.#offset;
    let end: number;
    if (packedRows === undefined) {
      const length = this.#copy(start, capacity);
      end = kernels.call.endOfWholeRows(groups.address, start, start + length) >>> 0;
      this.#offset += end - start;
    } else {
      end = this.#unpack(start, capacity);
    }
    // The rest would fit even if it were a single row.
    const maxBytes = packedRows === undefined ? leftBytes : 2 * (groups.rowBytes(leftBytes) + LOAD_SLACK_BYTES);
    if (end === start && leftBytes > 0 && maxBytes <= capacity) throw wrongRow(this.#offset);
    if (this.isAtEnd && packedRows !== undefined && packedRows !== this.#unpackedRows)
      throw wrongRowCount(this.#unpackedRows, packedRows);
    return { start, end };
  }

  /** Packed rows usually have less than half their size, so few bytes are read twice. */
  #unpack(start: number, capacity: number): number {
    const { kernels, groups, schema } = this.#table;
    const { memory, call } = kernels;
    const packed = memory.allocate(PROGRESS_BYTES + capacity / 2 + LOAD_SLACK_BYTES);
    const from = packed.address + PROGRESS_BYTES;
    try {
      const length = this.#copy(from, capacity / 2);
      const keys = [schema.fixedKeys, schema.stringKeys] as const;
      const end = call.unpackRows(
        groups.address,
        from,
        from + length,
        start,
        start + capacity,
        ...keys,
        packed.address,
      );
      this.#offset += memory.view.getUint32(packed.address, true) - from;
      this.#unpackedRows += memory.view.getUint32(packed.address + 4, true);
      return end >>> 0;
    } finally {
      memory.release(packed);
    }
  }

  #copy(address: number, maxBytes: number): number {
    const { rows } = this.#input;
    const length = Math.min(maxBytes, rows.length - this.#offset);
    if (length > 0) rows.copyTo(this.#table.kernels.memory.bytes.subarray(address, address + length), this.#offset);
    return length;
  }
}

export const wrongRow = (offset: number): PartialError =>
  new PartialError("malformed", `A partial has an invalid row at offset ${offset}; run the query again`);

export const wrongRowCount = (found: number, declared: number): PartialError =>
  new PartialError("malformed", `A partial has ${found} rows, but declares ${declared}; run the query again`);
