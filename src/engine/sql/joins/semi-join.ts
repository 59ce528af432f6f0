/**
 * Binds `x IN (SELECT …)` as a hash join, if the subquery has too many values for a list in memory. The rows of the enclosing
 * SELECT are left-joined with the distinct values, so each row gains a hidden column that is NULL unless its value was found.
 */

import { innerName, withFields } from "../../plan.js";
import type { SyntaxExpression, SyntaxJoin, SyntaxNode, SyntaxSource } from "../parsing/syntax.js";
import type { StatementContext } from "../selects/bind-select.js";
import { type BoundQuery, definitionOf, queryRelation, type Relation } from "../selects/relation.js";
import { hashJoinRelation } from "./hash-join-relation.js";
import { bindCondition, rightField } from "./join-condition.js";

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
  const [column] = values.columns;
  const [key] = bindCondition(statement, join, left, values).keys;
  if (column === undefined || key === undefined) return undefined;
  const { type } = key.right;
  if (type === "timestamp" && statement.zone !== undefined) return undefined;
  // The values are made distinct after their conversion, because "1" and "01" would otherwise both match a row.
  const plan = values.plan({
    map: { filter: values.filter, keys: [withFields(key.right, () => definitionOf(column))], aggregates: [] },
    finish: {
      columns: [{ name, expression: { kind: "key", type, index: 0 } }],
      having: null,
      orderBy: [],
      limit: null,
      offset: 0,
    },
  });
  const distinct = queryRelation({ plan, columns: [{ name, type, isHidden: true }] }, []);
  const keys = [{ left: key.left, right: rightField(0, type) }];
  return hashJoinRelation(join, { left, right: distinct }, { keys, others: [] });
}
