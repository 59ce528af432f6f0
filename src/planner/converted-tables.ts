/** Finds out whether values that did not convert may come from a joined file, and so need a note even next to an access log. */

import { type Expression, hasJoin, type MapPlan, type QueryPlan } from "../engine/plan.js";

/** Whether a plan converts strings of a joined table. After a hash join, any conversion of a string counts. */
export function convertsJoinedText(plan: QueryPlan): boolean {
  const isJoined = (expression: Expression): boolean =>
    expression.kind === "call" && (expression.function === "lookup_value" || expression.arguments.some(isJoined));
  const converts = (expression: Expression | null): boolean =>
    expression?.kind === "call" &&
    (expression.arguments.some(converts) ||
      (["cast", "quantity", "written_time"].includes(expression.function) &&
        expression.arguments.some((value) => value.type === "string" && (hasJoin(plan) || isJoined(value)))));
  const expressionsOf = ({ filter, keys, aggregates }: MapPlan): readonly (Expression | null)[] => [
    filter,
    ...keys,
    ...aggregates.flatMap((aggregate) => [aggregate.argument, aggregate.filter]),
  ];
  const stagesOf = (query: QueryPlan): readonly MapPlan[] => [
    query.map,
    ...(query.steps ?? []).flatMap(({ map, join }) => [map, ...(join === undefined ? [] : stagesOf(join.right))]),
  ];
  return stagesOf(plan).flatMap(expressionsOf).some(converts);
}
