/**
 * Binds ASOF JOIN as an ordinary join. A window adds to each right row the time of the next row with the same keys. A left row
 * matches if it meets the inequality for the row's own time, and not for that next time.
 */

import { QueryError } from "../../errors/query-error.js";
import { type Expression, type FieldExpression, innerName } from "../../plan.js";
import { call, connected, negated } from "../canonical.js";
import { isLiteral, literalOf } from "../literals.js";
import type { SyntaxJoin } from "../parsing/syntax.js";
import { type BoundWindow, definitionOf, type FieldName } from "../scope.js";
import type { StatementContext } from "../selects/bind-select.js";
import { queryRelation, type Relation } from "../selects/relation.js";
import { selectSteps } from "../selects/select-steps.js";
import { passedContentOf } from "../text-values.js";
import { hashJoinRelation } from "./hash-join-relation.js";
import { bindCondition, rightField, sideOf, withRightColumns } from "./join-condition.js";

const INEQUALITIES: ReadonlySet<string> = new Set(["lt", "le", "gt", "ge"]);

/** `read` are the columns of `right` that the statement may use. Throws a QueryError. */
export function asOfRelation(
  statement: StatementContext,
  join: SyntaxJoin,
  { left, right }: Readonly<Record<"left" | "right", Relation>>,
  read: readonly FieldName[],
): Relation {
  const condition = bindCondition(statement, join, left, right);
  const { keys, others } = condition;
  // The columns of an empty log are NULL, so nothing matches.
  if (others.some(isLiteral)) return hashJoinRelation(join, { left, right }, condition);
  const [inequality] = others;
  const sides = inequality?.kind === "call" ? inequality.arguments.map(sideOf) : [];
  const rightIndex = sides.indexOf("right");
  const time = inequality?.kind === "call" ? inequality.arguments[rightIndex] : undefined;
  if (
    inequality?.kind !== "call" ||
    !INEQUALITIES.has(inequality.function) ||
    time === undefined ||
    !sides.includes("left") ||
    others.length > 1
  ) {
    const problem =
      "ASOF JOIN needs one inequality between its sides, such as a.time >= b.time, and otherwise only equalities";
    throw new QueryError(
      "not-supported",
      statement.sql,
      join.start,
      `${problem}; move other conditions to WHERE or a subquery`,
    );
  }
  const ownTime = withRightColumns(time, right);
  const looksAhead = inequality.function.startsWith("g") === (rightIndex === 0);
  const window: BoundWindow = {
    name: innerName(`next time ${join.start}`),
    type: time.type,
    function: "lead",
    operands: [ownTime],
    takesRuns: true,
    partition: keys.map((key) => withRightColumns(key.right, right)),
    order: [{ expression: ownTime, descending: looksAhead, nullsFirst: false }],
    frame: { unit: "range", start: { kind: "unbounded-preceding" }, end: { kind: "current-row" } },
  };
  const next = rightField(right.columns.length, time.type);
  const isSuperseded = { ...inequality, arguments: inequality.arguments.with(rightIndex, next) };
  const isClosest = connected("or", [call("is_null", "bool", next), negated(isSuperseded)]);
  const extended = withWindow(right, read, window);
  return hashJoinRelation(join, { left, right: extended }, { keys, others: [inequality, isClosest] });
}

/** Adds the value of a window as a hidden last column. The columns that are not `read` become NULL. */
function withWindow(rows: Relation, read: readonly FieldName[], window: BoundWindow): Relation {
  const value: FieldExpression = { kind: "field", type: window.type, name: window.name };
  const columns = [...read.map(definitionOf), value].map((expression, index) => ({
    name: innerName(`${window.name} column ${index}`),
    expression,
  }));
  const output = { columns, filter: null, distinct: false, orderBy: [], limit: null, offset: 0 };
  const { first, others } = selectSteps({ kind: "rows", filter: rows.filter }, [window], output);
  const start = rows.plan(first);
  const plan = { ...start, steps: [...(start.steps ?? []), ...others] };
  const stored = columns.map(({ name, expression }): FieldName => {
    const holds = passedContentOf(expression);
    return { name, type: expression.type, ...(holds && { holds }) };
  });
  const reader = (index: number, { type }: Pick<FieldName, "type">): Expression => {
    const column = stored[index];
    return column === undefined ? literalOf(type, null) : definitionOf(column);
  };
  return {
    ...queryRelation({ plan, columns: stored }, []),
    columns: [
      ...rows.columns.map((column) => ({ ...column, definition: reader(read.indexOf(column), column) })),
      { name: window.name, type: window.type, isHidden: true, definition: reader(read.length, window) },
    ],
  };
}
