/**
 * Binds `x IN (SELECT …)` as a hash join, if the subquery has too many values for a list in memory. The rows of the enclosing
 * SELECT are left-joined with the distinct values, so each row gains a hidden column that is NULL unless its value was found.
 */

import { innerName } from "../../plan.js";
import type { SyntaxExpression, SyntaxJoin, SyntaxNode, SyntaxSource } from "../parsing/syntax.js";
import type { StatementContext } from "../selects/bind-select.js";
import { type BoundQuery, filtered, queryRelation, type Relation } from "../selects/relation.js";
import { hashJoinRelation } from "./hash-join-relation.js";
import { bindCondition, type JoinCondition, rightField, sideOf, withRightColumns } from "./join-condition.js";

/** The name of the hidden column. */
export const foundValueName = ({ query }: SyntaxNode<"in-query">): string => innerName(`list ${query.id}`);

/**
 * `left` is the relation of `source`, and `list` is the subquery of `node`. Returns undefined if a join would compare the
 * values differently. Throws a QueryError if the operand is not a function of the row.
 */
export function semiJoinRelation(
  statement: StatementContext,
  source: SyntaxSource,
  left: Relation,
  node: SyntaxNode<"in-query">,
  list: BoundQuery,
): Relation | undefined {
  const { start, end, query } = node;
  const name = foundValueName(node);
  const value: SyntaxExpression = { kind: "name", qualifier: null, name, start, end };
  const on: SyntaxExpression = { kind: "binary", operator: "=", left: node.operand, right: value, start, end };
  const right = { kind: "query", query, columnNames: null, qualifiers: [], start } as const;
  const join: SyntaxJoin = { kind: "join", left: source, right, keeps: "left", on, using: [], qualifiers: [], start };
  const values = queryRelation(list, [name]);
  const [key] = bindCondition(statement, join, left, values).keys;
  if (key === undefined || (key.right.type === "timestamp" && statement.zone !== undefined)) return undefined;
  return joinedWithKeys(join, left, values, { keys: [key], others: [] }, [name]);
}

/**
 * Joins with the distinct keys of the right side, so that a left row has at most one match. Each condition other than the keys
 * must read one side only. The keys become hidden columns with `names`.
 */
export function joinedWithKeys(
  join: SyntaxJoin,
  left: Relation,
  right: Relation,
  { keys, others }: JoinCondition,
  names: readonly string[] = [],
): Relation {
  const own = others.filter((condition) => sideOf(condition) === "right");
  const { filter } = filtered(
    right,
    own.map((condition) => withRightColumns(condition, right)),
  );
  const columns = keys.map(({ right: { type } }, index) => ({
    name: names[index] ?? innerName(`key ${index}`),
    type,
    isHidden: true,
  }));
  // The values are made distinct after their conversion, because "1" and "01" would otherwise both match a row.
  const plan = right.plan({
    map: { filter, keys: keys.map((key) => withRightColumns(key.right, right)), aggregates: [] },
    finish: {
      columns: columns.map(({ name, type }, index) => ({ name, expression: { kind: "key", type, index } })),
      having: null,
      orderBy: [],
      limit: null,
      offset: 0,
    },
  });
  return hashJoinRelation(
    join,
    { left, right: queryRelation({ plan, columns }, []) },
    {
      keys: keys.map((key, index) => ({ left: key.left, right: rightField(index, key.right.type) })),
      others: others.filter((condition) => !own.includes(condition)),
    },
  );
}
