/**
 * Plans a SELECT without aggregation. Each row is its own group. Its keys are its input position, its sort keys, and
 * whatever the kernels can compute of its output. The rest is computed in the finish phase.
 */

import { isComputedInKernels } from "../../functions/catalog.js";
import {
  ascending,
  type CallExpression,
  type Expression,
  type FinishPlan,
  isPerLog,
  type MapPlan,
  type PositionExpression,
  type SortKey,
} from "../../plan.js";
import { nodeText } from "../node-text.js";
import { packKeys } from "./pack-keys.js";

export const POSITION: PositionExpression = { kind: "position", type: "i64" };

/** Collects the keys of a row query. The first is the position. */
export class RowKeys {
  readonly keys: Expression[] = [POSITION];
  readonly #indexes = new Map([[nodeText(POSITION), 0]]);

  readonly #convertsInScan: boolean;

  /** With `convertsInScan`, strings are converted during the scan, which counts those that do not convert. */
  constructor(convertsInScan = false) {
    this.#convertsInScan = convertsInScan;
  }

  get position(): Expression {
    return this.#reference(POSITION);
  }

  /** Rewrites an expression for the finish phase, turning the parts that kernels compute into key references. */
  take(expression: Expression): Expression {
    if (expression.kind === "literal") return expression;
    if (expression.kind !== "call" || isComputedInKernels(expression) || isPerLog(expression))
      return this.#reference(expression);
    if (this.#convertsInScan && convertsText(expression)) return this.#reference(expression);
    return { ...expression, arguments: expression.arguments.map((argument) => this.take(argument)) };
  }

  /** Turns a whole sort expression into a key, because many rows are compared for each one that is returned. */
  takeWhole(expression: Expression): Expression {
    return expression.kind === "literal" ? expression : this.#reference(expression);
  }

  #reference(expression: Expression): Expression {
    const text = nodeText(expression);
    const index = this.#indexes.get(text) ?? this.keys.push(expression) - 1;
    this.#indexes.set(text, index);
    return { kind: "key", type: expression.type, index };
  }
}

/**
 * Returns both phases of a row query, with the same total order. `finish.orderBy` is the written order, over the keys.
 */
export function rowPlans(
  filter: Expression | null,
  rowKeys: RowKeys,
  finish: FinishPlan,
): { readonly map: MapPlan; readonly finish: FinishPlan } {
  const written = finish.orderBy.length > 0 ? finish.orderBy : [ascending(rowKeys.position)];
  const sorted = new Set([rowKeys.position, ...written.map(({ expression }) => expression)].map(indexOfKey));
  const packed = packKeys(rowKeys.keys, (index) => sorted.has(index));
  const output = finish.columns.map(({ expression }) => expression);
  // Kernels cannot order packed or late-computed columns. Ties are broken by the other columns, then by position.
  const whole = output.filter((column) => column.kind === "key" && packed.isWhole(column.index));
  const total = withoutRedundantKeys(
    [...written, ...whole.map(ascending), ascending(rowKeys.position)],
    written.length,
  );
  const sortKeys = total.map((key) => ({ ...key, expression: packed.rewrite(key.expression) }));
  const limit = finish.limit === null ? null : finish.limit + finish.offset;
  const columns = finish.columns.map((column) => ({ ...column, expression: packed.rewrite(column.expression) }));
  return {
    map: { filter, keys: packed.keys, aggregates: [], rows: { limit, orderBy: sortKeys } },
    finish: { ...finish, columns, orderBy: sortKeys },
  };
}

const convertsText = ({ function: name, arguments: [value] }: CallExpression): boolean =>
  value?.type === "string" && ["cast", "quantity", "written_time", "time_of_day"].includes(name);

const indexOfKey = (expression: Expression): number => (expression.kind === "key" ? expression.index : -1);

/**
 * Drops the sort keys that cannot decide anything: constants, duplicates, and those after the position. The first
 * `writtenCount` may follow it, because the elements of a list share the position of their row.
 */
function withoutRedundantKeys(sortKeys: readonly SortKey[], writtenCount: number): readonly SortKey[] {
  const distinct = new Map<string, SortKey>();
  for (const [index, key] of sortKeys.entries()) {
    const text = nodeText(key.expression);
    if (key.expression.kind === "literal" || distinct.has(text)) continue;
    distinct.set(text, key);
    if (key.expression.kind === "key" && key.expression.index === 0 && index >= writtenCount - 1) break;
  }
  return [...distinct.values()];
}
