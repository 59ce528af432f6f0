/** Turns the batches of a `map` request into row objects, with the same values as the library's `query()`. */

import { isAscii } from "node:buffer";
import { POSITION_FILE_BYTES, type ValueType } from "../../plan.js";
import { isoTimestamp } from "../../time/calendar.js";
import { type BatchHeader, CELL_BYTES } from "../code-protocol.js";

type ReadCell = (row: number) => unknown;

export class RowCursor {
  readonly #bytes: Buffer;
  readonly #view: DataView;
  #at = 0;
  #header: BatchHeader = { file: "", rows: 0, columns: [], combinerBytes: Number.POSITIVE_INFINITY };
  #position: ReadCell = () => 0;
  #columns: readonly { readonly name: string; readonly read: ReadCell }[] = [];
  #template: Readonly<Record<string, unknown>> = {};
  #row = -1;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  get combinerBytes(): number {
    return this.#header.combinerBytes;
  }

  get isDone(): boolean {
    return this.#row + 1 >= this.#header.rows && this.#at === this.#bytes.length;
  }

  /** Moves to the next row, or returns false if there is none. */
  advance(): boolean {
    if (this.isDone) return false;
    this.#row += 1;
    if (this.#row >= this.#header.rows) this.#readBatch();
    return true;
  }

  row(): Record<string, unknown> {
    const row = { ...this.#template };
    for (const { name, read } of this.#columns) row[name] = read(this.#row);
    return row;
  }

  /** Describes the current record for an error message. */
  place(): string {
    const offset = BigInt(String(this.#position(this.#row))) % BigInt(POSITION_FILE_BYTES);
    return `record at offset ${offset} of ${this.#header.file}`;
  }

  #readBatch(): void {
    const start = this.#at + 4;
    this.#at = start + this.#view.getUint32(this.#at, true);
    this.#header = JSON.parse(this.#bytes.toString("utf8", start, this.#at));
    this.#position = this.#readColumn("i64");
    this.#columns = this.#header.columns.map(({ name, type }) => ({ name, read: this.#readColumn(type) }));
    this.#template = Object.fromEntries(this.#columns.map(({ name }) => [name, null]));
    this.#row = 0;
  }

  #readColumn(type: ValueType): ReadCell {
    const [bytes, cells] = [this.#bytes, this.#at];
    const nulls = cells + this.#header.rows * CELL_BYTES;
    this.#at = nulls + this.#header.rows;
    const read = type === "string" ? this.#readStrings(cells) : fixedReader(this.#view, cells, type);
    return (row) => (bytes[nulls + row] === 1 ? null : read(row));
  }

  #readStrings(cells: number): ReadCell {
    const { rows } = this.#header;
    const starts = new Uint32Array(rows + 1);
    let end = 0;
    for (let row = 0; row < rows; row += 1) {
      end += this.#view.getUint32(cells + row * CELL_BYTES + 4, true);
      starts[row + 1] = end;
    }
    const bytes = this.#bytes.subarray(this.#at, this.#at + end);
    this.#at += end;
    if (!isAscii(bytes)) return (row) => bytes.toString("utf8", starts[row], starts[row + 1]);
    // Slicing one string is several times faster than decoding each value.
    const text = bytes.toString("latin1");
    return (row) => text.slice(starts[row], starts[row + 1]);
  }
}

function fixedReader(view: DataView, cells: number, type: ValueType): ReadCell {
  if (type === "bool") return (row) => view.getUint8(cells + row * CELL_BYTES) !== 0;
  if (type === "f64") return (row) => view.getFloat64(cells + row * CELL_BYTES, true);
  if (type === "timestamp") {
    // Adjacent records often have the same time.
    let [micros, text] = [0n, isoTimestamp(0n)];
    return (row) => {
      const next = view.getBigInt64(cells + row * CELL_BYTES, true);
      if (next !== micros) [micros, text] = [next, isoTimestamp(next)];
      return text;
    };
  }
  return (row) => {
    const at = cells + row * CELL_BYTES;
    const number = view.getInt32(at + 4, true) * 2 ** 32 + view.getUint32(at, true);
    return Number.isSafeInteger(number) ? number : view.getBigInt64(at, true);
  };
}
