/** Binds ON and USING, and divides them into join keys and other conditions. */

import { QueryError } from "../../errors/query-error.js";
import { fieldsOf } from "../../operators/dictionaries/string-uses.js";
import { type ClosestMatch, type Expression, type FieldExpression, innerName, withFields } from "../../plan.js";
import { flattened, isBool } from "../canonical.js";
import { type Operand, unify } from "../coerce.js";
import { ExpressionBinder } from "../expressions/bind-expression.js";
import { comparableLists } from "../expressions/bind-lists.js";
import type { SyntaxExpression, SyntaxJoin, SyntaxNode } from "../parsing/syntax.js";
import { definitionOf, type FieldName, FieldNames, plainContext, type StatementContext, scopeOf } from "../scope.js";
import type { Relation } from "../selects/relation.js";
import { asIntegerKey, contentOf, hasNumbers, holdsOf } from "../text-values.js";
import { tablesOf, unshadowed } from "./join-columns.js";

export type JoinSide = "left" | "right";

/** Columns of the right side appear as placeholders; see {@link rightIndexOf}. */
export interface JoinCondition {
  /** Values that must be equal, those of USING first. Both have the same type. */
  readonly keys: readonly Readonly<Record<JoinSide, Expression>>[];
  readonly others: readonly Expression[];
  /** Set for ASOF JOIN. The last of `keys` are then the sides of its inequality. */
  readonly closest?: ClosestMatch;
}

const ON = scopeOf("ON");
const RIGHT_MARK = innerName("right ");

/** Returns the placeholder for a column of the right side. */
export const rightField = (index: number, type: Expression["type"]): FieldExpression => ({
  kind: "field",
  type,
  name: RIGHT_MARK + index,
});

/** Returns the index of the right side's column that a field stands for, or undefined for a field of the left side. */
export const rightIndexOf = ({ name }: { readonly name: string }): number | undefined =>
  name.startsWith(RIGHT_MARK) ? Number(name.slice(RIGHT_MARK.length)) : undefined;

/** Returns the only side that an expression reads, or undefined if it reads both or neither. */
export function sideOf(expression: Expression): JoinSide | undefined {
  const sides = new Set(
    fieldsOf(expression).map((field): JoinSide => (rightIndexOf(field) === undefined ? "left" : "right")),
  );
  return sides.size === 1 ? [...sides][0] : undefined;
}

/** Rewrites a part of ON that reads one side, so that this side can compute it. */
export const withRightColumns = (expression: Expression, { columns }: Relation): Expression =>
  withFields(expression, (field) => {
    const column = columns[rightIndexOf(field) ?? -1];
    return column === undefined ? field : definitionOf(column);
  });

/** Throws a QueryError. */
export function bindCondition(
  statement: StatementContext,
  join: SyntaxJoin,
  left: Relation,
  right: Pick<Relation, "columns" | "areColumnsOpen">,
): JoinCondition {
  const placeholders = right.columns.map((column, index): FieldName => {
    const { type, holds } = column;
    return { ...column, definition: { ...rightField(index, type), ...(holds && { holds }) } };
  });
  const tables = tablesOf(join, left, placeholders);
  const binderOf = (fields: FieldNames): ExpressionBinder =>
    new ExpressionBinder(plainContext(statement, fields, tables.keys()));
  const areOpen = left.areColumnsOpen || right.areColumnsOpen;
  const inner = new FieldNames(placeholders);
  const visible =
    join.isCorrelated === true
      ? [
          ...left.columns.filter(({ name }) => inner.get(name) === undefined),
          ...placeholders.map((column) => ({ ...column, isShared: true })),
        ]
      : [...left.columns, ...unshadowed(left, placeholders)];
  const binder = binderOf(new FieldNames(visible, areOpen, tables));
  const sides = [new FieldNames(left.columns, left.areColumnsOpen), new FieldNames(placeholders, right.areColumnsOpen)];
  const { start } = join;
  const equal = join.using.map((name): readonly Operand[] =>
    sides.map((fields) => binderOf(fields).operand({ kind: "name", qualifier: null, name, start, end: start }, ON)),
  );
  const others: Expression[] = [];
  for (const node of conjuncts(join.on)) {
    const isEquality = node.kind === "binary" && node.operator === "=";
    const operands = isEquality ? [binder.operand(node.left, ON), binder.operand(node.right, ON)] : [];
    const order = sidesOf(operands);
    if (order === "left,right") equal.push(operands);
    else if (order === "right,left") equal.push(operands.toReversed());
    else others.push(...flattened("and", binder.predicate(node, ON)));
  }
  for (const node of join.equalities ?? []) equal.push(...keyOperands(binder, node));
  const keys = equal.flatMap((operands) => {
    const [leftKey, rightKey] = comparableLists(binder, unify(statement.sql, withIntegerKeys(operands)), {
      start,
      end: start,
    });
    return leftKey === undefined || rightKey === undefined ? [] : { left: leftKey, right: rightKey };
  });
  return { keys, others: others.filter((condition) => !isBool(condition, true)) };
}

const sidesOf = (operands: readonly Operand[]): string =>
  operands.map(({ expression }) => (holdsOf(expression) === "several" ? "any" : sideOf(expression))).join();

/** Returns the left and right operand of an equality in WHERE, or nothing unless it compares the two sides. */
function keyOperands(binder: ExpressionBinder, { left, right }: SyntaxNode<"binary">): readonly (readonly Operand[])[] {
  try {
    const operands = [binder.operand(left, ON), binder.operand(right, ON)];
    return [operands, operands.toReversed()].filter((pair) => sidesOf(pair) === "left,right");
  } catch (error) {
    // It reads a later table or an alias. WHERE reports any real mistake.
    if (error instanceof QueryError) return [];
    throw error;
  }
}

/** Numeric strings would otherwise be compared with integers as doubles, which confuses long IDs. */
function withIntegerKeys(operands: readonly Operand[]): readonly Operand[] {
  if (!operands.some(({ expression }) => expression.type === "i64")) return operands;
  return operands.map((operand) =>
    hasNumbers(contentOf(operand.expression)) ? { ...operand, expression: asIntegerKey(operand.expression) } : operand,
  );
}

export const conjuncts = (node: SyntaxExpression | null): readonly SyntaxExpression[] =>
  node === null ? [] : node.kind === "and" ? node.operands.flatMap(conjuncts) : [node];
