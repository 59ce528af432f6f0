/**
 * Keeps the table of a row query bounded: of the rows that came in, only the first ones in the plan's order are kept, and
 * without a LIMIT no more than a stated size. The first rows of a union are the first of the firsts of its parts, so that
 * it does not show in a partial when and how often rows were dropped.
 */

import type { Finding } from "../../job/findings.js";
import type { Address, VectorAddress } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { KernelOrder } from "../partial/kernel-order.js";
import type { PartialSchema } from "../partial/partial-schema.js";
import type { PartialTable } from "../partial/partial-table.js";
import { TableRows } from "../partial/table-rows.js";
import { type RowSelection, sortKeysOf } from "../plan.js";
import { PlanError } from "./plan-error.js";

/** Rows beyond the limit that are gathered before the last ones are dropped, at least. */
const SLACK_ROWS = 8192;
/** Rows are shown as JavaScript values in the end, which take several times as much. */
const MAX_ROWS_BYTES = 256 * 1024 * 1024;
const MIB = 1024 * 1024;

export class RowLimit {
  readonly #kernels: Kernels;
  readonly #schema: PartialSchema;
  readonly #rows: PartialTable;
  readonly #selection: RowSelection;
  /** Undefined where all rows are wanted. */
  readonly #order: KernelOrder | undefined;
  readonly #mostRows: number;
  readonly #mostBytes: number;

  /** `canSpill`: rows without a LIMIT may go out of memory, so that their size is bounded elsewhere. */
  constructor(kernels: Kernels, schema: PartialSchema, rows: PartialTable, selection: RowSelection, canSpill: boolean) {
    this.#kernels = kernels;
    this.#schema = schema;
    this.#rows = rows;
    this.#selection = selection;
    this.#order = selection.limit === null ? undefined : KernelOrder.of(kernels, schema, sortKeysOf(selection));
    rows.groups.order = this.#order?.address ?? 0;
    this.#mostRows = selection.limit === null ? Number.POSITIVE_INFINITY : 2 * selection.limit + SLACK_ROWS;
    this.#mostBytes = canSpill ? Number.POSITIVE_INFINITY : MAX_ROWS_BYTES;
  }

  /** To be called whenever rows came in. Throws a {@link PlanError} where the rows are too many to keep. */
  keepBounded(): void {
    if (this.#rows.groups.rowCount > this.#mostRows) this.apply();
    if (this.#rows.groups.rowsBytes <= this.#mostBytes) return;
    throw new PlanError(
      "too-many-rows",
      `the rows of the answer take more than ${MAX_ROWS_BYTES / MIB} MiB; add LIMIT, or narrow them with WHERE`,
    );
  }

  /** To be called before spilled rows of this size become a partial. Throws a {@link PlanError} where they cannot. */
  checkSpilledSize(sizeBytes: number): void {
    const { limit } = this.#selection;
    if (limit === null && sizeBytes <= MAX_ROWS_BYTES) return;
    throw new PlanError(
      "too-many-rows",
      limit === null
        ? `the rows of the answer take more than ${MAX_ROWS_BYTES / MIB} MiB; add LIMIT, or narrow them with WHERE`
        : `LIMIT and OFFSET keep ${limit} rows, which do not fit the memory of a thread; lower them, or raise --memory`,
    );
  }

  /**
   * The findings up to the last row of an answer that is the first rows of the input: whether there are others depends on how
   * far the threads have read.
   */
  findingsWithinLimit(findings: readonly Finding[]): readonly Finding[] {
    const { limit, orderBy } = this.#selection;
    const position = orderBy[0]?.expression;
    if (position?.kind !== "key" || limit === null || this.#rows.groups.rowCount < limit) return findings;
    this.apply();
    const rows = new TableRows(this.#kernels, this.#schema, this.#rows, []);
    let last = -1;
    rows.forEachRow((row) => {
      last = Math.max(last, rows.keyNumber(row, position.index));
    });
    return findings.filter((finding) => finding.position <= last);
  }

  /** Drops every row beyond the limit. */
  apply(): void {
    const { limit } = this.#selection;
    const { groups } = this.#rows;
    if (limit === null || groups.rowCount <= limit) return;
    if (limit === 0) groups.reset();
    else this.#order?.keepFirst(groups, limit);
  }

  /** The key by which rows can be dropped before their other keys are known; undefined where there is no limit. */
  get firstKey(): number | undefined {
    const expression = this.#order === undefined ? undefined : sortKeysOf(this.#selection)[0]?.expression;
    return expression?.kind === "key" ? expression.index : undefined;
  }

  /** Takes those rows of a batch for dead whose first sort key, in `column`, comes behind all that are kept. */
  dropAfterBound(column: VectorAddress, live: Address, rows: number): void {
    this.#order?.dropAfterBound(this.#rows.groups, column, live, rows);
  }

  /** For the rows of another vertex. */
  reset(): void {
    this.#order?.reset();
  }
}
