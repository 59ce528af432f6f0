/**
 * Finds the conversions of text that an aggregate has selected, as in `max(v)::int`. The finish phase does not report the values
 * that it drops, so such a query gets a second stage, whose scan does.
 */

import { fieldsOf } from "../../operators/dictionaries/string-uses.js";
import { conversionsIn } from "../../operators/dropped-conversions.js";
import { type AggregateCall, type Expression, isInnerName } from "../../plan.js";

/** The aggregates whose result is one of their values. */
const SELECTING: ReadonlySet<string> = new Set(["min", "max", "first", "last", "any_value", "mode"]);

export class AggregateConversions {
  readonly #aggregates: readonly AggregateCall[];

  /** Takes the aggregates of the map plan. The methods take expressions of its finish phase. */
  constructor(aggregates: readonly AggregateCall[]) {
    this.#aggregates = aggregates;
  }

  areIn(expression: Expression): boolean {
    return conversionsIn(this.#withFields(expression)).length > 0;
  }

  /** Returns the name under which a note reports an expression, such as `max(v)`, or undefined if it reads no selected text. */
  nameOf(expression: Expression): string | undefined {
    return fieldsOf(this.#withFields(expression))[0]?.name;
  }

  /** Replaces each aggregate that selects text with a field of its name. */
  #withFields(expression: Expression): Expression {
    if (expression.kind === "call")
      return { ...expression, arguments: expression.arguments.map((argument) => this.#withFields(argument)) };
    if (expression.kind !== "aggregate" || expression.type !== "string") return expression;
    const aggregate = this.#aggregates[expression.index];
    if (aggregate === undefined || aggregate.argument === null || !SELECTING.has(aggregate.function)) return expression;
    const column = fieldsOf(aggregate.argument).find(({ name }) => !isInnerName(name));
    return { kind: "field", type: "string", name: `${aggregate.function}(${column?.name ?? "…"})` };
  }
}
