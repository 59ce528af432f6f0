/**
 * Binds `x IN (SELECT …)` as a hash join, if the subquery has too many values for a list in memory. The rows of the enclosing
 * SELECT are left-joined with the distinct values, so each row gains a hidden column that is NULL unless its value was found.
 */

import { type CallExpression, type Expression, innerName } from "../../plan.js";
import { connected } from "../canonical.js";
import type { SyntaxJoin, SyntaxNode, SyntaxSource } from "../parsing/syntax.js";
import { binaryNode, leftJoinNode, tableNode } from "../parsing/syntax.js";
import type { StatementContext } from "../scope.js";
import { type BoundQuery, filtered, queryRelation, type Relation } from "../selects/relation.js";
import { nameNode } from "../tree/rewrite.js";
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
  const { start, query } = node;
  const name = foundValueName(node);
  const on = binaryNode(node.operand, "=", nameNode(name, node), node);
  const join = leftJoinNode(source, tableNode(query, start), on, start);
  const values = queryRelation(list, [name]);
  const [key] = bindCondition(statement, join, left, values).keys;
  if (key === undefined || (key.right.type === "timestamp" && statement.zone !== undefined)) return undefined;
  return joinedWithKeys(join, left, values, { keys: [key], others: [] }, [name]);
}

/** The values of a right side that decide whether any of them satisfies a comparison, in which they are the first operand. */
const EXTREMES: Readonly<Record<string, readonly ("min" | "max")[]>> = {
  lt: ["min"],
  le: ["min"],
  gt: ["max"],
  ge: ["max"],
  ne: ["min", "max"],
};

/** A comparison of the two sides. `place` is the index of the right side's operand. */
interface Inequality {
  readonly comparison: CallExpression;
  readonly place: number;
  readonly operand: Expression;
  readonly extremes: readonly ("min" | "max")[];
}

/** Returns the only condition that reads both sides, if it is an inequality, such as `b.time > a.time`. */
export function onlyInequality({ others }: JoinCondition): Inequality | undefined {
  const [comparison, another] = others.filter((condition) => sideOf(condition) === undefined);
  if (comparison?.kind !== "call" || another !== undefined) return undefined;
  const sides = comparison.arguments.map(sideOf);
  const place = sides.indexOf("right");
  const [operand, extremes] = [comparison.arguments[place], EXTREMES[comparison.function]];
  if (extremes === undefined || operand === undefined || operand.type === "bool" || !sides.includes("left"))
    return undefined;
  const mirrored = extremes.map((extreme) => (extreme === "min" ? "max" : "min"));
  return { comparison, place, operand, extremes: place === 0 ? extremes : mirrored };
}

/**
 * Joins with the distinct keys of the right side, so that a left row has at most one match. Each condition other than the keys
 * must read one side only, or be the {@link onlyInequality}. The keys become hidden columns with `names`.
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
  const inequality = onlyInequality({ keys, others });
  const argument = inequality && withRightColumns(inequality.operand, right);
  const aggregates = argument ? inequality.extremes.map((name) => ({ function: name, argument, filter: null })) : [];
  const output = [
    ...keys.map(({ right: { type } }, index): Expression => ({ kind: "key", type, index })),
    ...aggregates.map(({ argument: { type } }, index): Expression => ({ kind: "aggregate", type, index })),
  ].map((expression, index) => ({ name: names[index] ?? innerName(`key ${index}`), expression }));
  // The values are made distinct after their conversion, because "1" and "01" would otherwise both match a row.
  const plan = right.plan({
    map: { filter, keys: keys.map((key) => withRightColumns(key.right, right)), aggregates },
    finish: { columns: output, having: null, orderBy: [], limit: null, offset: 0 },
  });
  const columns = output.map(({ name, expression: { type } }) => ({ name, type, isHidden: true }));
  return hashJoinRelation(
    join,
    { left, right: queryRelation({ plan, columns }, []) },
    {
      keys: keys.map((key, index) => ({ left: key.left, right: rightField(index, key.right.type) })),
      others: others
        .filter((condition) => !own.includes(condition))
        .map((condition) => (condition === inequality?.comparison ? withExtremes(inequality, keys.length) : condition)),
    },
  );
}

/** Compares with the right side's columns from `first` on, which hold the extremes. */
function withExtremes({ comparison, place, operand, extremes }: Inequality, first: number): Expression {
  const columns = extremes.map((_, index) => rightField(first + index, operand.type));
  return connected(
    "or",
    columns.map((column) => ({ ...comparison, arguments: comparison.arguments.with(place, column) })),
  );
}
