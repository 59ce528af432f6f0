/**
 * Formats a table's rows as text, in insertion order. The kernels do the formatting. A row with a value that they do
 * not handle, such as invalid UTF-8, falls back to the regular result formatter.
 */

import type { ResultColumn } from "../../job/result.js";
import type { Kernels } from "../kernels/kernels.js";
import { OUTPUT_TYPE, ROW_ORDER, TEXT_TARGET } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import { KeyReader } from "../partial/key-reader.js";
import type { PartialTable } from "../partial/partial-table.js";
import type { FinishPlan, QueryPlan } from "../plan.js";
import { outputColumns } from "./finish-query.js";
import { csvHeader, csvLine, jsonLabels, jsonObject } from "./row-lines.js";

/** The formats in which rows can be streamed during a scan. */
export type RowFormat = "csv" | "ndjson";

const TARGET_BYTES = 1024 * 1024;

/** Whether the result is all rows in input order, so that they can be streamed. */
export function areRowsWritable({ map, finish, steps, also, part }: QueryPlan): boolean {
  const [first] = map.rows?.orderBy ?? [];
  const isInOrder = first?.expression.kind === "key" && map.keys[first.expression.index]?.kind === "position";
  const isWhole =
    finish.having === null && finish.limit === null && finish.offset === 0 && finish.windows === undefined;
  const areKeys = finish.columns.every(({ expression }) => expression.kind === "key");
  const isAlone = steps === undefined && also === undefined && part === undefined;
  // One range of the input can have more elements than fit in memory.
  return map.unnests === undefined && isAlone && isInOrder && first.descending === false && isWhole && areKeys;
}

export class RowWriter {
  readonly #kernels: Kernels;
  readonly #table: PartialTable;
  readonly #format: RowFormat;
  readonly #columns: readonly ResultColumn[];
  readonly #keys: readonly number[];
  readonly #order: number;
  readonly #places: number;
  readonly #target: number;
  #text: Region;

  /** The plan must satisfy {@link areRowsWritable}. */
  constructor(kernels: Kernels, table: PartialTable, finish: FinishPlan, format: RowFormat) {
    this.#kernels = kernels;
    this.#table = table;
    this.#format = format;
    this.#columns = outputColumns({ finish });
    this.#keys = finish.columns.map(({ expression }) => (expression.kind === "key" ? expression.index : 0));
    const { memory } = kernels;
    this.#order = memory.allocate(ROW_ORDER.sizeBytes).address;
    this.#target = memory.allocate(TEXT_TARGET.sizeBytes).address;
    this.#text = memory.allocate(TARGET_BYTES);
    this.#places = this.#describeColumns();
    memory.view.setUint32(this.#order + ROW_ORDER.fixedKeys, table.schema.fixedKeys, true);
    memory.view.setUint32(this.#order + ROW_ORDER.stringKeys, table.schema.stringKeys, true);
  }

  /** The header line, if the format has one. */
  get header(): string {
    return this.#format === "csv" ? csvHeader(this.#columns) : "";
  }

  get heldRows(): number {
    return this.#table.groups.rowCount;
  }

  get heldBytes(): number {
    return this.#table.groups.rowsBytes;
  }

  /** Drops the rows after they have been written. */
  drop(): void {
    this.#table.groups.reset();
  }

  /** Yields the text of all rows in blocks. Each block is valid until the next. */
  *texts(): Iterable<Uint8Array> {
    const { groups } = this.#table;
    for (const { start, end } of groups.blocks()) {
      for (let row = start; row < end; ) {
        row = this.#write(row, end);
        yield this.#written();
        if (row === end) break;
        const neededBytes = this.#kernels.memory.view.getUint32(this.#target + TEXT_TARGET.neededBytes, true);
        if (neededBytes > this.#text.sizeBytes) {
          this.#text = this.#kernels.memory.enlarge(this.#text, neededBytes);
        } else if (neededBytes === 0) {
          yield Buffer.from(this.#lineOf(row));
          row += groups.bytesOfRow(row);
        }
      }
    }
  }

  #write(from: number, end: number): number {
    const { call, memory } = this.#kernels;
    const { address, sizeBytes } = this.#text;
    memory.view.setUint32(this.#target + TEXT_TARGET.start, address, true);
    memory.view.setUint32(this.#target + TEXT_TARGET.top, address, true);
    memory.view.setUint32(this.#target + TEXT_TARGET.end, address + sizeBytes, true);
    const isJson = this.#format === "ndjson" ? 1 : 0;
    const table = this.#table.groups.address;
    const count = this.#columns.length;
    return call.writeRows(table, this.#order, this.#places, count, isJson, from, end, this.#target) >>> 0;
  }

  #written(): Uint8Array {
    const { bytes, view } = this.#kernels.memory;
    return bytes.subarray(this.#text.address, view.getUint32(this.#target + TEXT_TARGET.top, true));
  }

  #lineOf(row: number): string {
    const reader = new KeyReader(this.#kernels, this.#table.schema);
    const values = this.#keys.map((key) => reader.value(row, key));
    if (this.#format === "csv") return csvLine(this.#columns, values);
    return `${jsonObject(this.#columns, jsonLabels(this.#columns), values)}\n`;
  }

  /** Stores {kind, place, key, type, label, label length} for each column, and returns the address. */
  #describeColumns(): number {
    const { memory } = this.#kernels;
    const labels =
      this.#format === "csv" ? this.#columns.map((_, index) => (index === 0 ? "" : ",")) : jsonLabels(this.#columns);
    const words = this.#columns.flatMap(({ type }, index) => {
      const key = this.#keys[index] ?? 0;
      const label = Buffer.from(labels[index] ?? "");
      const { address } = memory.allocate(label.length + 1);
      memory.bytes.set(label, address);
      return [0, this.#table.schema.keys[key]?.index ?? 0, key, OUTPUT_TYPE[type], address, label.length];
    });
    const { address } = memory.allocate(words.length * 4);
    for (const [index, word] of words.entries()) memory.view.setUint32(address + index * 4, word, true);
    return address;
  }
}
