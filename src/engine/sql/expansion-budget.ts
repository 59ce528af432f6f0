/**
 * Limits how far a query expands during binding. Aliases, columns of subqueries and constructs such as BETWEEN and `nullif`
 * repeat their operands, so nesting them can double the size of the plan at every level.
 */

import { QueryError } from "../errors/query-error.js";
import type { Expression } from "../plan.js";
import { MAX_NESTING } from "./parsing/token-cursor.js";

/** Limit on one expression, in nodes. A query of the maximum length has about half as many before any expansion. */
export const MAX_EXPRESSION_NODES = 65_536;
/** Limit on the sum over all subexpressions of a statement, which is proportional to the time that binding takes. */
const MAX_TOTAL_NODES = 1_000_000;
/** Limit on the recursion of the binder, through expressions, aliases, subqueries and CTEs. It protects the stack. */
const MAX_DEPTH = 600;
/** A string counts as one node per KiB. The cap admits the lookup tables of JOIN and IN, which are string constants. */
const CHARACTERS_PER_NODE = 1024;
const MAX_STRING_NODES = 4096;

const sizes = new WeakMap<Expression, number>();

/** Returns the number of nodes in an expression, counting a shared operand each time it is used. */
export function sizeOf(expression: Expression): number {
  if (expression.kind === "literal" && typeof expression.value === "string") {
    return 1 + Math.min(MAX_STRING_NODES, Math.floor(expression.value.length / CHARACTERS_PER_NODE));
  }
  if (expression.kind !== "call") return 1;
  const size = sizes.get(expression) ?? expression.arguments.reduce((sum, operand) => sum + sizeOf(operand), 1);
  sizes.set(expression, size);
  return size;
}

/** Its methods throw a {@link QueryError} that points at `position` when a limit is exceeded. */
export class ExpansionBudget {
  readonly #sql: string;
  #totalNodes = 0;
  #depth = 0;
  #deepest = 0;

  constructor(sql: string) {
    this.#sql = sql;
  }

  /** Runs `bind` one level deeper. */
  nested<Result>(position: number, bind: () => Result): Result {
    if (this.#depth >= MAX_DEPTH) throw this.#exceeded(position, "nested too deeply");
    this.#depth += 1;
    this.#deepest = Math.max(this.#deepest, this.#depth);
    try {
      return bind();
    } catch (error) {
      // The stack can run out before the limit is reached. Only the outermost level is sure to have room to build an error.
      const isOverflow = error instanceof RangeError && this.#deepest > MAX_NESTING;
      throw isOverflow && this.#depth === 1 ? this.#exceeded(position, "nested too deeply") : error;
    } finally {
      this.#depth -= 1;
    }
  }

  /** Counts an expression that was just bound, and returns it. */
  spend(position: number, expression: Expression): Expression {
    const size = sizeOf(expression);
    this.#totalNodes += size;
    if (size > MAX_EXPRESSION_NODES || this.#totalNodes > MAX_TOTAL_NODES) throw this.#exceeded(position, "too large");
    return expression;
  }

  #exceeded(position: number, how: string): QueryError {
    const problem = `the query is ${how} once its aliases, CTEs and repeated operands are expanded; simplify it`;
    return new QueryError("too-deep", this.#sql, position, problem);
  }
}
