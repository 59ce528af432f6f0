/**
 * Fuses an aggregation with a preceding stage that only projects and filters. For example, `SELECT avg(pause) FROM
 * (SELECT time - lag(time) OVER … AS pause …)` does not materialize the pauses.
 */

import { listedAggregate } from "../../functions/aggregates/aggregates.js";
import { recordsPositions } from "../../functions/aggregates/listed-aggregate.js";
import { withMapExpressions, withParts } from "../../functions/rewrite-expression.js";
import type { AggregateCall, Expression, MapPlan, RowStage } from "../../plan.js";
import { asFilter, connected, TRUE } from "../canonical.js";
import { MAX_EXPRESSION_NODES, sizeOf } from "../expansion-budget.js";

/** Rewrites `second` to read the input of `first`. Returns undefined if the intermediate rows are needed. */
export function fuseStages(first: RowStage, second: RowStage): RowStage | undefined {
  const { rows } = first.map;
  const { finish } = first;
  const returnsAllRows =
    rows !== undefined && rows.limit === null && finish.offset === 0 && finish.windows === undefined;
  if (!returnsAllRows || second.map.rows !== undefined || second.map.aggregates.some(dependsOnOrder)) return undefined;
  if ((first.map.unnests ?? second.map.unnests) !== undefined) return undefined;
  const definitions = new Map(
    second.columns.map(({ name }, index) => [name, definitionOf(finish.columns[index]?.expression, first.map)]),
  );
  let copiedNodes = 0;
  const inline = (part: Expression): Expression | undefined => {
    if (part.kind !== "field") return undefined;
    const definition = definitions.get(part.name);
    if (definition === undefined) throw new NeedsRows();
    copiedNodes += sizeOf(definition);
    if (copiedNodes > MAX_EXPRESSION_NODES) throw new NeedsRows();
    return definition;
  };
  try {
    const map = withMapExpressions(second.map, (expression) => withParts(expression, inline));
    const filter = asFilter(connected("and", [first.map.filter ?? TRUE, map.filter ?? TRUE]));
    return { ...first, map: { filter, keys: map.keys, aggregates: map.aggregates }, finish: second.finish };
  } catch (error) {
    if (error instanceof NeedsRows) return undefined;
    throw error;
  }
}

class NeedsRows extends Error {}

/** Returns whether an aggregate depends on row order. */
const dependsOnOrder = ({ function: name, argument }: AggregateCall): boolean => {
  const sideRows = listedAggregate(name, argument?.type ?? "i64")?.tableKind;
  return sideRows !== undefined && recordsPositions(sideRows);
};

/** Returns the expression that defines a column, or undefined if it is computed only in the finish phase. */
function definitionOf(expression: Expression | undefined, { keys }: MapPlan): Expression | undefined {
  if (expression?.kind === "literal") return expression;
  const key = expression?.kind === "key" ? keys[expression.index] : undefined;
  return key?.kind === "position" ? undefined : key;
}
