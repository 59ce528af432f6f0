/** Binds ASOF JOIN as a join that matches each left row with only the closest right row that meets an inequality. */

import { QueryError } from "../../errors/query-error.js";
import { SWAPPED } from "../canonical.js";
import { isLiteral } from "../literals.js";
import type { SyntaxJoin } from "../parsing/syntax.js";
import type { StatementContext } from "../scope.js";
import type { Relation } from "../selects/relation.js";
import { hashJoinRelation } from "./hash-join-relation.js";
import { bindCondition, sideOf } from "./join-condition.js";

/** Throws a QueryError. */
export function asOfRelation(
  statement: StatementContext,
  join: SyntaxJoin,
  { left, right }: Readonly<Record<"left" | "right", Relation>>,
): Relation {
  const condition = bindCondition(statement, join, left, right);
  const { keys, others } = condition;
  // The columns of an empty log are NULL, so nothing matches.
  if (others.some(isLiteral)) return hashJoinRelation(join, { left, right }, condition);
  const [inequality] = others;
  const sides = inequality?.kind === "call" ? inequality.arguments.map(sideOf) : [];
  const rightIndex = sides.indexOf("right");
  const operands = inequality?.kind === "call" ? inequality.arguments : [];
  const [leftTime, rightTime] = [operands[sides.indexOf("left")], operands[rightIndex]];
  if (
    inequality?.kind !== "call" ||
    !SWAPPED.has(inequality.function) ||
    leftTime === undefined ||
    rightTime === undefined ||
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
  const closest = {
    looksAhead: inequality.function.startsWith("g") === (rightIndex === 0),
    isStrict: inequality.function.endsWith("t"),
  };
  const withTime = [...keys, { left: leftTime, right: rightTime }];
  return hashJoinRelation(join, { left, right }, { keys: withTime, others: [], closest });
}
