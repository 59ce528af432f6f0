/**
 * Fuses an aggregation with a preceding stage that only projects and filters. For example, `SELECT avg(pause) FROM
 * (SELECT time - lag(time) OVER … AS pause …)` does not materialize the pauses.
 */

import { listedAggregate } from "../../functions/aggregates/aggregates.js";
import { recordsPositions } from "../../functions/aggregates/listed-aggregate.js";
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
  const rewrite = (expression: Expression): Expression => {
    if (expression.kind === "field") {
      const definition = definitions.get(expression.name);
      if (definition === undefined) throw new NeedsRows();
      copiedNodes += sizeOf(definition);
      if (copiedNodes > MAX_EXPRESSION_NODES) throw new NeedsRows();
      return definition;
    }
    return expression.kind === "call" ? { ...expression, arguments: expression.arguments.map(rewrite) } : expression;
  };
  try {
    return { ...first, map: mapOf(first.map, second.map, rewrite), finish: second.finish };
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

function mapOf(first: MapPlan, second: MapPlan, rewrite: (expression: Expression) => Expression): MapPlan {
  const orNull = (expression: Expression | null): Expression | null => expression && rewrite(expression);
  const conditions = [first.filter ?? TRUE, orNull(second.filter) ?? TRUE];
  return {
    filter: asFilter(connected("and", conditions)),
    keys: second.keys.map(rewrite),
    aggregates: second.aggregates.map((call) => ({
      ...call,
      argument: orNull(call.argument),
      filter: orNull(call.filter),
    })),
  };
}
