/** Registers an aggregate and returns a reference to it. Equal aggregates are computed once. */

import { planAggregate } from "../../functions/aggregate-catalog.js";
import type { AggregateCall, Expression, TextContent } from "../../plan.js";
import { nodeText } from "../node-text.js";
import { holdsList, holdsOf } from "../text-values.js";
import type { Binder } from "./binder.js";

/** An aggregate call without its filter. */
export interface AggregateTarget {
  /** Its name in the plan. */
  readonly name: string;
  /** Null for `count(*)`. */
  readonly argument: Expression | null;
  readonly parameters?: readonly number[];
  readonly order?: Expression | undefined;
}

/** Returns whether an aggregate's result is a list, or has several values. `first` and its relatives pass that on. */
function contentOfResult(name: string, argument: Expression | null): TextContent | undefined {
  if (name === "list" || name === "list_distinct") return "lists";
  const isPassed = argument !== null && (holdsList(argument) || holdsOf(argument) === "several");
  return isPassed && ["first", "last", "any_value"].includes(name) ? holdsOf(argument) : undefined;
}

/**
 * Caches canonical JSON, because each new aggregate is compared with all earlier ones and a query can have thousands.
 */
const canonicalTexts = new WeakMap<AggregateCall, string>();

export function aggregateReference(
  binder: Binder,
  { name, argument, parameters = [], order }: AggregateTarget,
  filter: Expression | null,
): Expression {
  const aggregate: AggregateCall = {
    function: name,
    argument,
    filter,
    ...(parameters.length === 0 ? {} : { parameters }),
    ...(order === undefined ? {} : { order }),
  };
  const text = nodeText(aggregate);
  const { aggregates } = binder.context;
  const known = aggregates.findIndex((entry) => canonicalTexts.get(entry) === text);
  if (known < 0) {
    aggregates.push(aggregate);
    canonicalTexts.set(aggregate, text);
  }
  const type = planAggregate(name).resultType(argument?.type ?? "i64");
  const holds = contentOfResult(name, argument);
  return { kind: "aggregate", type, index: known < 0 ? aggregates.length - 1 : known, ...(holds && { holds }) };
}

/** Returns the sort key of `first`, `last`, `any_value` or `list` without an ORDER BY, or undefined for other aggregates. */
export function defaultOrderOf({ context }: Binder, name: string): Expression | undefined {
  return ["first", "last", "any_value", "list"].includes(name) ? context.time : undefined;
}
