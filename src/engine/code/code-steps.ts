/** The counterpart of `PlanSteps` for a plan with user code: it filters a batch and computes the columns for `map`. */

import type { Batch, Column } from "../batches/batch.js";
import type { ScanFailures, Step } from "../batches/step.js";
import { ExpressionCompiler, type FieldSource } from "../operators/expressions.js";
import type { MapPlan } from "../plan.js";
import type { CodeOperator } from "./code-operator.js";

export class CodeSteps {
  /** The position of each row. The caller must fill it. */
  readonly position: Column;
  readonly #batch: Batch;
  readonly #operator: CodeOperator;
  readonly #filter: Column | undefined;
  readonly #filterSteps: readonly Step[];
  readonly #columns: readonly Column[];
  readonly #columnSteps: readonly Step[];
  #file = "";

  /** Throws a `PlanError` if the kernels cannot compute the plan. */
  constructor(batch: Batch, { filter, code }: MapPlan, fields: FieldSource, operator: CodeOperator) {
    const compiler = new ExpressionCompiler(batch, fields);
    this.position = batch.newColumn("i64");
    this.#batch = batch;
    this.#operator = operator;
    this.#filter = filter === null ? undefined : compiler.compile(filter);
    this.#filterSteps = compiler.takeSteps();
    this.#columns = [this.position, ...(code?.columns ?? []).map(({ expression }) => compiler.compile(expression))];
    this.#columnSteps = compiler.takeSteps();
  }

  /** Sets the file for subsequent batches. */
  setOrigin(fileName: string, nodeName: string | null): void {
    this.#file = nodeName === null ? fileName : `${fileName} on ${nodeName}`;
  }

  /** Queues the live rows among the first `rows` that pass the filter, and returns their number. */
  run(rows: number, failures: ScanFailures): number {
    const { kernels, live, selection } = this.#batch;
    for (const step of this.#filterSteps) step(rows, failures);
    if (this.#filter !== undefined) kernels.call.keepTrue(this.#filter.vector, live, rows);
    const count = kernels.call.selectLive(live, rows, selection);
    if (count === 0) return 0;
    for (const step of this.#columnSteps) step(rows, failures);
    this.#operator.addRows(this.#file, count, this.#columns);
    return count;
  }
}
