/**
 * Top-N pushdown for ORDER BY … LIMIT. Once enough rows are kept, a row whose first sort key comes after all of them is
 * dropped before its other columns are computed.
 */

import type { Column } from "../batches/batch.js";
import type { ScanFailures, Step } from "../batches/step.js";
import type { Expression, MapPlan } from "../plan.js";
import type { ExpressionCompiler } from "./expressions.js";
import { groupable } from "./group-lookup.js";
import type { RowLimit } from "./row-limit.js";

export class TopNFilter {
  readonly #compiler: ExpressionCompiler;
  readonly #limit: RowLimit;
  readonly #column: Column;
  readonly #steps: readonly Step[];

  private constructor(compiler: ExpressionCompiler, limit: RowLimit, plan: MapPlan, sortKey: Expression) {
    this.#compiler = compiler;
    this.#limit = limit;
    // Conversion failures must be counted in all rows, so evaluate those keys before dropping any.
    if (plan.keys.some(isConverted)) for (const key of plan.keys) compiler.compile(key);
    this.#column = groupable(compiler, compiler.compile(sortKey));
    this.#steps = compiler.takeSteps();
  }

  /** Returns undefined if the plan has no limit. */
  static of(compiler: ExpressionCompiler, plan: MapPlan, limit: RowLimit | undefined): TopNFilter | undefined {
    const sortKey = limit?.firstKey === undefined ? undefined : plan.keys[limit.firstKey];
    return limit === undefined || sortKey === undefined ? undefined : new TopNFilter(compiler, limit, plan, sortKey);
  }

  /** Selects the live rows that can still be in the top N, and returns their count. */
  select(rows: number, failures: ScanFailures): number {
    const { kernels, live, selection } = this.#compiler.batch;
    for (const step of this.#steps) step(rows, failures);
    this.#limit.dropAfterBound(this.#column.vector, live, rows);
    return kernels.call.selectLive(live, rows, selection);
  }
}

const isConverted = (expression: Expression): boolean =>
  expression.kind === "call" &&
  (["cast", "quantity", "written_time"].includes(expression.function) || expression.arguments.some(isConverted));
