/**
 * A hash join emits rows in an order that depends on threads and memory. A query that can observe their order gets them in the
 * order of the left side, and then of the right side, as it does from a lookup.
 */

import { dependsOnRowOrder } from "../../finish/row-order.js";
import { TIME } from "../../operators/plan-steps.js";
import { ascending, type Expression, type FieldExpression, type RowStage, type SortKey } from "../../plan.js";
import { RowKeys, rowPlans } from "../selects/bind-rows.js";
import { MAX_KEYS } from "../selects/pack-keys.js";
import { type Halves, withMapFields } from "../selects/relation.js";

/**
 * Returns the stages that run a query over the joined rows. `rowOrder` are the sort keys that define the order. If the query
 * unnests lists, the ordinals of the elements follow them.
 */
export function inJoinOrder(query: Halves, rowOrder: readonly Expression[]): readonly [Halves, ...RowStage[]] {
  const { map, finish } = query;
  const { unnests, ...flat } = map;
  if (!dependsOnRowOrder({ columns: [], map, finish })) return [query];
  const order = [...rowOrder, ...(unnests ?? []).map(({ ordinal }) => ordinal)];
  const isPosition = ({ expression }: Pick<SortKey, "expression">): boolean =>
    expression.kind === "key" && map.keys[expression.index]?.kind === "position";
  // A row query that only sorts by its position can sort by these keys instead, and keeps the benefit of its LIMIT.
  if (map.rows !== undefined && !finish.columns.some(isPosition) && map.keys.length + order.length <= MAX_KEYS) {
    // Even without an order, the ordinals keep equal elements of one row apart.
    if (unnests === undefined && !map.rows.orderBy.some(isPosition)) return [query];
    const keys = [...map.keys];
    const added = order.map((key) => {
      const index = unnests !== undefined && keys.includes(key) ? keys.indexOf(key) : keys.push(key) - 1;
      return ascending({ kind: "key", type: key.type, index });
    });
    const orderBy = map.rows.orderBy.flatMap((key) => (isPosition(key) ? added : key));
    return [{ map: { ...map, keys, rows: { ...map.rows, orderBy } }, finish: { ...finish, orderBy } }];
  }
  const unfiltered = { ...flat, filter: null };
  const fields = new Map<string, FieldExpression>(map.rows === undefined ? [[TIME.name, TIME]] : []);
  withMapFields(unfiltered, (field) => {
    fields.set(field.name, field);
    return field;
  });
  const rowKeys = new RowKeys();
  const columns = [...fields].map(([name, field]) => ({ name, expression: rowKeys.take(field) }));
  const orderBy = order.map((key) => ascending(rowKeys.takeWhole(key)));
  const sorted = rowPlans(map.filter, rowKeys, { columns, having: null, orderBy, limit: null, offset: 0 });
  return [
    { ...sorted, map: { ...sorted.map, ...(unnests && { unnests }) } },
    { columns: [...fields].map(([name, { type }]) => ({ name, type })), map: unfiltered, finish },
  ];
}
