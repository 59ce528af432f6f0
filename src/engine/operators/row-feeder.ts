/**
 * Loads the result rows of another query into batch columns, so that a later stage can read them in place of log lines.
 */

import { fitsI64 } from "../../base/fits-i64.js";
import type { Value } from "../../job/result.js";
import type { Batch, Column } from "../batches/batch.js";
import type { RowBatches } from "../batches/row-batches.js";
import { noFailures, type ScanFailures } from "../batches/step.js";
import { overflowError } from "../errors/scalar-error.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS, BATCH_TEXT_BYTES, VECTOR } from "../kernels/layout.js";
import type { PartialSchema } from "../partial/partial-schema.js";
import type { PartialTable } from "../partial/partial-table.js";
import type { MapPlan, RowColumn, ValueType } from "../plan.js";
import type { FieldSource } from "./expressions.js";
import { fieldsRead, PlanSteps } from "./plan-steps.js";
import { type MapSteps, unnestSteps } from "./unnest-steps.js";

/** Maximum UTF-8 size of one UTF-16 code unit. */
const MAX_CHARACTER_BYTES = 3;

export type FedRows = Iterable<readonly Value[]> | RowBatches;

/** An input column, its buffers, and its index in a row. */
interface FedColumn {
  readonly column: Column;
  readonly index: number;
  readonly name: string;
  readonly values: Address;
  readonly nulls: Address;
}

export class RowFeeder implements FieldSource {
  readonly #batch: Batch;
  readonly #steps: MapSteps;
  readonly #columns = new Map<string, Column>();
  readonly #fed: readonly FedColumn[];
  /** Buffer for the strings of a batch. */
  #texts: { readonly address: Address; readonly sizeBytes: number };
  #textEnd = 0;

  /** `columns` describes the input rows, in order. Throws a `PlanError` if the kernels cannot compute the plan. */
  constructor(
    batch: Batch,
    tables: readonly PartialTable[],
    schema: PartialSchema,
    plan: MapPlan,
    columns: readonly RowColumn[],
    keepBounded: () => void = () => undefined,
  ) {
    this.#batch = batch;
    const names = fieldsRead(plan, schema);
    const fed: FedColumn[] = [];
    for (const [index, { name, type }] of columns.entries()) {
      if (!names.has(name) || this.#columns.has(name)) continue;
      const column = batch.newColumn(type);
      this.#columns.set(name, column);
      fed.push(this.#locate(column, index, name));
    }
    this.#fed = fed;
    this.#steps = unnestSteps(
      batch,
      plan,
      this,
      (rest, source) => new PlanSteps(batch, tables, schema, rest, source),
      keepBounded,
    );
    this.#texts = batch.kernels.memory.allocate(BATCH_TEXT_BYTES);
  }

  column(name: string, type: ValueType): Column {
    const column = this.#columns.get(name);
    if (column?.type === type) return column;
    const missing = this.#batch.constant(type, null);
    if (column === undefined) this.#columns.set(name, missing);
    return missing;
  }

  /**
   * Processes all rows, calling `onBatch` after each batch. Returns the values that failed to convert. Throws a
   * ScalarError for an integer that exceeds 64 bits.
   */
  feed(rows: Iterable<readonly Value[]>, onBatch: () => void): ScanFailures {
    const { live, kernels } = this.#batch;
    const failures = noFailures();
    let count = 0;
    let before = 0n;
    const flush = (): void => {
      if (count === 0) return;
      kernels.memory.bytes.fill(1, live, live + count);
      this.#numberRows(count, before);
      this.#steps.run(count, failures);
      onBatch();
      before += BigInt(count);
      count = 0;
      this.#textEnd = 0;
    };
    for (const row of rows) {
      const textBytes = this.#textBytes(row);
      if (count === BATCH_ROWS || this.#textEnd + textBytes > this.#texts.sizeBytes) flush();
      this.#ensureCapacity(textBytes);
      for (const fed of this.#fed) this.#write(fed, count, row[fed.index] ?? null);
      count += 1;
    }
    flush();
    return failures;
  }

  /** Like {@link feed}, for columnar input. */
  feedBatches(batches: RowBatches, onBatch: () => void): ScanFailures {
    const { live, kernels } = this.#batch;
    const indexes = this.#fed.map(({ index }) => index);
    const failures = noFailures();
    let before = 0n;
    while (true) {
      const { rows, textBytes } = batches.advance(indexes, this.#texts.sizeBytes);
      if (rows === 0) return failures;
      this.#ensureCapacity(textBytes);
      for (const { index, values, nulls, name } of this.#fed) {
        const column = batches.column(index, this.#texts.address);
        if (column.tooWide !== undefined) throw overflowError(column.tooWide, name);
        kernels.memory.write(column.values, values);
        kernels.memory.write(column.nulls, nulls);
      }
      kernels.memory.write(batches.texts, this.#texts.address);
      kernels.memory.bytes.fill(1, live, live + rows);
      this.#numberRows(rows, before);
      this.#steps.run(rows, failures);
      onBatch();
      before += BigInt(rows);
    }
  }

  #ensureCapacity(textBytes: number): void {
    if (textBytes <= this.#texts.sizeBytes) return;
    this.#texts = this.#batch.kernels.memory.allocate(2 ** Math.ceil(Math.log2(textBytes)));
  }

  #locate(column: Column, index: number, name: string): FedColumn {
    const { view } = this.#batch.kernels.memory;
    const values = view.getUint32(column.vector + VECTOR.values, true);
    return { column, index, name, values, nulls: view.getUint32(column.vector + VECTOR.nulls, true) };
  }

  #textBytes(row: readonly Value[]): number {
    let characters = 0;
    for (const { index } of this.#fed) {
      const value = row[index];
      if (typeof value === "string") characters += value.length;
    }
    return characters * MAX_CHARACTER_BYTES;
  }

  #write({ column, values, nulls, name }: FedColumn, row: number, value: Value): void {
    const { bytes, view, texts } = this.#batch.kernels.memory;
    bytes[nulls + row] = value === null ? 1 : 0;
    const at = values + row * (column.type === "bool" ? 1 : 8);
    if (typeof value === "string") {
      const address = this.#texts.address + this.#textEnd;
      const length = texts.write(value, address, "utf8");
      this.#textEnd += length;
      view.setUint32(at, address, true);
      view.setUint32(at + 4, length, true);
    } else if (column.type === "bool") {
      bytes[at] = value === true ? 1 : 0;
    } else if (column.type === "f64") {
      view.setFloat64(at, Number(value ?? 0), true);
    } else {
      const integer = BigInt(value ?? 0);
      if (!fitsI64(integer)) throw overflowError(integer, name);
      view.setBigInt64(at, integer, true);
    }
  }

  /** Assigns sequential positions, which preserve the input order. */
  #numberRows(count: number, before: bigint): void {
    const { position } = this.#steps;
    if (position !== undefined) this.#batch.kernels.call.positionRows(before, position.vector, count);
  }
}
