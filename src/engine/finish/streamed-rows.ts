/** The rows that a scan has found, for a query whose rows can be written before it ends. */

import { assert } from "../../base/assert.js";
import { columnBatches } from "../batches/column-batches.js";
import type { Kernels } from "../kernels/kernels.js";
import type { GroupRows } from "../partial/group-rows.js";
import type { PartialTable } from "../partial/partial-table.js";
import type { FinishPlan, QueryPlan } from "../plan.js";
import { outputColumns } from "./finish-query.js";
import { layoutOf, type RowFormat, type RowLayout } from "./row-layout.js";
import { RowWriter } from "./row-writer.js";
import { batchColumns } from "./stage-input.js";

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

export class StreamedRows {
  readonly layout: RowLayout;
  readonly #table: PartialTable;
  readonly #rows: () => GroupRows;
  readonly #finish: FinishPlan;
  readonly #writer: RowWriter;

  /** The plan must satisfy {@link areRowsWritable}. `rows` returns the current rows of `table`. */
  constructor(kernels: Kernels, table: PartialTable, rows: () => GroupRows, finish: FinishPlan, format: RowFormat) {
    this.layout = layoutOf(format, outputColumns({ finish }));
    this.#table = table;
    this.#rows = rows;
    this.#finish = finish;
    this.#writer = new RowWriter(kernels, this.layout);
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

  /** Yields the text of the rows in insertion order, with the header if they are the first. Each block is valid until the next. */
  texts(areFirst: boolean): Iterable<Buffer> {
    const [rows, finish] = [this.#rows(), this.#finish];
    const cursor = rows.batches(undefined, batchColumns(finish, rows, [...finish.columns.keys()]));
    assert(cursor !== undefined, "the kernels can read keys");
    return this.#writer.write(columnBatches(cursor, outputColumns({ finish })), areFirst);
  }
}
