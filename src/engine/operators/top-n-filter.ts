/**
 * The first rows in an order: once as many are kept as are wanted, a row whose first sort key comes behind all of them is
 * dropped before its other values are computed.
 */

import type { Expression, MapPlan } from "../plan.js";
import type { Column } from "./batch.js";
import type { ExpressionCompiler } from "./expressions.js";
import { groupable } from "./group-lookup.js";
import type { RowLimit } from "./row-limit.js";
import type { ScanFailures, Step } from "./step.js";

export class TopNFilter {
  readonly #compiler: ExpressionCompiler;
  readonly #limit: RowLimit;
  readonly #column: Column;
  readonly #steps: readonly Step[];

  private constructor(compiler: ExpressionCompiler, limit: RowLimit, plan: MapPlan, sortKey: Expression) {
    this.#compiler = compiler;
    this.#limit = limit;
    // Values that do not convert are counted in all rows.
    if (plan.keys.some(isConverted)) for (const key of plan.keys) compiler.compile(key);
    this.#column = groupable(compiler, compiler.compile(sortKey));
    this.#steps = compiler.takeSteps();
  }

  /** Undefined for a plan whose rows are all wanted. */
  static of(compiler: ExpressionCompiler, plan: MapPlan, limit: RowLimit | undefined): TopNFilter | undefined {
    const sortKey = limit?.firstKey === undefined ? undefined : plan.keys[limit.firstKey];
    return limit === undefined || sortKey === undefined ? undefined : new TopNFilter(compiler, limit, plan, sortKey);
  }

  /** Selects the live rows of the batch that can be among the first; returns how many. */
  select(rows: number, failures: ScanFailures): number {
    const { kernels, live, selection } = this.#compiler.batch;
    for (const step of this.#steps) step(rows, failures);
    this.#limit.dropAfterBound(this.#column.vector, live, rows);
    return kernels.call.selectLive(live, rows, selection);
  }
}

const isConverted = (expression: Expression): boolean =>
  expression.kind === "call" &&
  (expression.function === "cast" || expression.function === "quantity" || expression.arguments.some(isConverted));
