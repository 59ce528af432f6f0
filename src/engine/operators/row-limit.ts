/**
 * Bounds the table of a query that returns rows. With a LIMIT, only the top N rows in the plan's order are kept.
 * Without one, the total size is capped. The top N of a union is the top N of its parts' top N, so a partial does not
 * depend on when or how often rows were dropped.
 */

import type { Finding } from "../../job/findings.js";
import { PlanError } from "../errors/plan-error.js";
import type { Address, VectorAddress } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { KernelOrder } from "../partial/kernel-order.js";
import type { PartialSchema } from "../partial/partial-schema.js";
import type { PartialTable } from "../partial/partial-table.js";
import { TableRows } from "../partial/table-rows.js";
import type { RowSelection } from "../plan.js";

/** Minimum number of excess rows to collect before pruning again. */
const SLACK_ROWS = 8192;
/** Maximum result size. Rows are eventually converted to JavaScript values, which take several times as much memory. */
const MAX_ROWS_BYTES = 256 * 1024 * 1024;
const MIB = 1024 * 1024;

export class RowLimit {
  readonly #kernels: Kernels;
  readonly #schema: PartialSchema;
  readonly #rows: PartialTable;
  readonly #selection: RowSelection;
  /** Undefined if there is no limit. */
  readonly #order: KernelOrder | undefined;
  readonly #maxRows: number;
  readonly #maxBytes: number;
  /** 0 until the first pruning, which yields the bound by which later rows are dropped early. */
  #slackRows = 0;

  /** With `canSpill`, rows without a LIMIT may spill to disk, and their size is bounded elsewhere. */
  constructor(kernels: Kernels, schema: PartialSchema, rows: PartialTable, selection: RowSelection, canSpill: boolean) {
    this.#kernels = kernels;
    this.#schema = schema;
    this.#rows = rows;
    this.#selection = selection;
    this.#order = selection.limit === null ? undefined : KernelOrder.of(kernels, schema, selection.orderBy);
    rows.groups.order = this.#order?.address ?? 0;
    this.#maxRows = selection.limit === null ? Number.POSITIVE_INFINITY : 2 * selection.limit;
    this.#maxBytes = canSpill ? Number.POSITIVE_INFINITY : MAX_ROWS_BYTES;
  }

  /** Call this after adding rows. Throws a {@link PlanError} if they exceed the size limit. */
  keepBounded(): void {
    if (this.#rows.groups.rowCount > this.#maxRows + this.#slackRows) {
      this.apply();
      this.#slackRows = SLACK_ROWS;
    }
    if (this.#rows.groups.rowsBytes <= this.#maxBytes) return;
    throw new PlanError(
      "too-many-rows",
      `the result exceeds ${MAX_ROWS_BYTES / MIB} MiB; add LIMIT, or filter with WHERE`,
    );
  }

  /** Call this before building a partial from spilled rows. Throws a {@link PlanError} if that is not possible. */
  checkSpillable(): void {
    const { limit } = this.#selection;
    if (limit === null) return;
    throw new PlanError(
      "too-many-rows",
      `LIMIT and OFFSET require ${limit} rows, which do not fit in a thread's memory; lower them, or raise --memory`,
    );
  }

  /**
   * For a result that is the first rows in input order, drops the findings after its last row. Those depend on how far
   * the threads happened to read.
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

  /** Drops all rows beyond the limit. */
  apply(): void {
    const { limit } = this.#selection;
    const { groups } = this.#rows;
    if (limit === null || groups.rowCount <= limit) return;
    if (limit === 0) groups.reset();
    else this.#order?.keepFirst(groups, limit);
  }

  /** Index of the first sort key, by which rows can be dropped early. Undefined if there is no limit. */
  get firstKey(): number | undefined {
    const expression = this.#order === undefined ? undefined : this.#selection.orderBy[0]?.expression;
    return expression?.kind === "key" ? expression.index : undefined;
  }

  /** Clears `live` for rows whose first sort key, in `column`, rules them out of the result. */
  dropAfterBound(column: VectorAddress, live: Address, rows: number): void {
    this.#order?.dropAfterBound(this.#rows.groups, column, live, rows, this.#selection.limit ?? rows);
  }

  /** Resets the bound for the next vertex. */
  reset(): void {
    this.#slackRows = 0;
    this.#order?.reset();
  }
}
