/**
 * Plans a job with user code as an ordinary grouping. The group key is the emitted key, and a side table holds the values
 * that have not been reduced yet. The kernels merge, spill and divide such partials without running any user code.
 */

import { QueryError } from "../errors/query-error.js";
import { CODE_VALUES } from "../functions/aggregates/code-values.js";
import {
  ascending,
  type Expression,
  innerName,
  type MapPlan,
  type OutputColumn,
  type QueryPlan,
  type RowColumn,
  type RowStage,
  type UserCode,
} from "../plan.js";

const textField = (name: string) => ({ kind: "field", type: "string", name: innerName(name) }) as const;
const textKey = (index: number): Expression => ({ kind: "key", type: "string", index });

const [ORDER, KEY, VALUE] = [textField("order"), textField("key"), textField("value")];
const NO_CLAUSES = { having: null, orderBy: [], limit: null, offset: 0 } as const;

/** The columns of the pairs that user code outputs. */
export const PAIR_COLUMNS: readonly RowColumn[] = [KEY, VALUE];

/** Groups pairs by key. */
export const PAIRS_BY_KEY: MapPlan = {
  filter: null,
  keys: [KEY],
  aggregates: [{ function: CODE_VALUES.name, argument: VALUE, filter: null }],
};

/** Counts equal pairs. Its table has the layout of the side table of {@link PAIRS_BY_KEY}. */
export const PAIR_COUNTS: MapPlan = {
  filter: null,
  keys: [KEY, VALUE],
  aggregates: [{ function: "count", argument: null, filter: null }],
};

/** Sorts the final pairs by key. */
const SORT_STAGE: RowStage = {
  columns: [ORDER, KEY, VALUE].map(({ name, type }) => ({ name, type })),
  map: { filter: null, keys: [ORDER, KEY, VALUE], aggregates: [] },
  finish: {
    ...NO_CLAUSES,
    columns: [
      { name: "key", expression: textKey(1) },
      { name: "value", expression: textKey(2) },
    ],
    orderBy: [ascending(textKey(0))],
  },
};

/** Returns a plan that passes the rows of the query `sql` to user code. Throws a QueryError unless `plan` only selects rows. */
export function withUserCode(sql: string, plan: QueryPlan, code: UserCode): QueryPlan {
  if (plan.part !== undefined) return plan;
  const { keys, rows, ...scan } = plan.map;
  const [order] = rows?.orderBy ?? [];
  const isInInputOrder = order?.expression.kind === "key" && keys[order.expression.index]?.kind === "position";
  if (!isInInputOrder || rows?.limit !== null || plan.finish.offset > 0 || plan.steps !== undefined) {
    const problem = "a job's rows query may only select and filter rows";
    const advice = "remove aggregates, DISTINCT, window functions, UNION, ORDER BY and LIMIT";
    throw new QueryError("not-supported", sql, 0, `${problem}; ${advice}`);
  }
  const overFields = (expression: Expression): Expression => {
    if (expression.kind === "key") return keys[expression.index] ?? expression;
    return expression.kind === "call" ? { ...expression, arguments: expression.arguments.map(overFields) } : expression;
  };
  const columns = plan.finish.columns.map(({ name, expression }) => ({ name, expression: overFields(expression) }));
  // The default query repeats `_raw` for a format in which `*` includes it.
  const distinct = columns.filter(
    ({ name, expression }) => !(name === "_raw_1" && expression.kind === "field" && expression.name === "_raw"),
  );
  const values: OutputColumn = { name: VALUE.name, expression: { kind: "aggregate", type: "string", index: 0 } };
  return {
    from: plan.from,
    map: {
      ...scan,
      keys: PAIRS_BY_KEY.keys,
      aggregates: PAIRS_BY_KEY.aggregates,
      code: { ...code, columns: distinct },
    },
    finish: { ...NO_CLAUSES, columns: [{ name: KEY.name, expression: textKey(0) }, values] },
    steps: [SORT_STAGE],
  };
}
