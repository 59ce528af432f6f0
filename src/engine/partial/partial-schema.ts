/**
 * The tables in a plan's partials: the group table, plus a side table for each kind of value that its aggregates list.
 * The schema depends only on the map plan.
 */

import { canonicalJson } from "../../base/canonical-json.js";
import { PlanError } from "../errors/plan-error.js";
import type { Aggregate } from "../functions/aggregates/aggregate.js";
import { argumentTypesOf, fixedAggregate, listedAggregate } from "../functions/aggregates/aggregates.js";
import type { ListedAggregate, SideTableKind } from "../functions/aggregates/listed-aggregate.js";
import { SIDE_VALUE } from "../kernels/layout.js";
import type { AggregateCall, Expression, MapPlan, ValueType } from "../plan.js";
import { type AccumulatorPlace, type RowSchema, rowSchema } from "./row-schema.js";

/** A table of values that one or more aggregates list. */
export interface SideTable {
  readonly tableKind: SideTableKind;
  readonly argument: Expression;
  readonly filter: Expression | null;
  /** The expression that orders the values, if it is not the time. */
  readonly order: Expression | undefined;
  /** The last key is the listed value. */
  readonly schema: RowSchema;
}

/** Where the value of an aggregate comes from. */
export type ResultPlace =
  | { readonly kind: "accumulator"; readonly call: AggregateCall; readonly place: AccumulatorPlace }
  | {
      readonly kind: "listed";
      readonly aggregate: ListedAggregate;
      /** Index of the aggregate's side table. */
      readonly side: number;
      readonly type: ValueType;
      readonly parameters: readonly number[];
    };

export interface PartialSchema {
  readonly groups: RowSchema;
  readonly sides: readonly SideTable[];
  /** The group table comes first. */
  readonly tables: readonly RowSchema[];
  /** One for each aggregate of the plan. */
  readonly results: readonly ResultPlace[];
}

/** Throws a {@link PlanError} if partials do not support the plan's aggregates, argument types or number of keys. */
export function partialSchemaOf(plan: MapPlan): PartialSchema {
  const keyTypes = plan.keys.map(({ type }) => type);
  const bound = plan.aggregates.map(bindAggregate);
  const groups = rowSchema(
    keyTypes,
    bound.flatMap((entry) => (entry.kind === "fixed" ? [entry] : [])),
  );
  const sides = new Map<string, SideTable>();
  let accumulator = 0;
  const results = bound.map((entry): ResultPlace => {
    if (entry.kind === "fixed") {
      const place = groups.accumulators[accumulator];
      accumulator += 1;
      if (place === undefined) throw new Error("Assertion failed: every fixed aggregate has a place");
      return { kind: "accumulator", call: entry.call, place };
    }
    const { aggregate, argument, call } = entry;
    const name = canonicalJson([aggregate.tableKind.name, argument, call.filter, call.order ?? null]);
    if (!sides.has(name)) sides.set(name, sideTable(keyTypes, aggregate.tableKind, argument, call));
    const side = [...sides.keys()].indexOf(name);
    return { kind: "listed", aggregate, side, type: argument.type, parameters: call.parameters ?? [] };
  });
  const tables = [groups, ...[...sides.values()].map(({ schema }) => schema)];
  return { groups, sides: [...sides.values()], tables, results };
}

/** Returns the aggregates that read a side table. */
export const usersOfSide = ({ results }: PartialSchema, side: number) =>
  results.flatMap((result) => (result.kind === "listed" && result.side === side ? [result] : []));

/** Whether the aggregates that use a side table need only its row count per group. */
export const isOnlyCounted = (schema: PartialSchema, side: number): boolean =>
  usersOfSide(schema, side).every(({ aggregate }) => aggregate.sideValue === SIDE_VALUE.rowCount);

/** Returns the 0-based ranks that the aggregates of a side table read, in a group of `total` values. */
export type RanksOf = (total: number) => readonly number[];

/** Returns undefined unless all aggregates of the side table are exact quantiles. */
export function ranksOfSide(schema: PartialSchema, side: number): RanksOf | undefined {
  const users = usersOfSide(schema, side);
  if (users.some(({ aggregate }) => aggregate.ranks === undefined)) return undefined;
  return (total) => users.flatMap(({ aggregate, parameters }) => aggregate.ranks?.(total, parameters) ?? []);
}

type BoundAggregate =
  | {
      readonly kind: "fixed";
      readonly call: AggregateCall;
      readonly aggregate: Aggregate;
      readonly argumentType: ValueType;
    }
  | {
      readonly kind: "listed";
      readonly call: AggregateCall;
      readonly aggregate: ListedAggregate;
      readonly argument: Expression;
    };

function bindAggregate(call: AggregateCall): BoundAggregate {
  const { argument } = call;
  const argumentType = argument?.type ?? "i64";
  const fixed = fixedAggregate(call.function, argumentType);
  if (fixed !== undefined) return { kind: "fixed", call, aggregate: fixed, argumentType };
  const listed = listedAggregate(call.function, argumentType);
  if (listed !== undefined && argument !== null) return { kind: "listed", call, aggregate: listed, argument };
  const types = argumentTypesOf(call.function);
  if (types.length === 0) {
    throw new PlanError("unsupported-function", `The aggregate ${call.function} is not supported`);
  }
  throw new PlanError(
    "unsupported-type",
    `${call.function} does not support ${argumentType}; it takes ${types.join(", ")}`,
  );
}

function sideTable(
  keyTypes: readonly ValueType[],
  tableKind: SideTableKind,
  argument: Expression,
  { filter, order }: AggregateCall,
): SideTable {
  const { accumulator } = tableKind;
  const accumulators = accumulator === null ? [] : [{ aggregate: accumulator, argumentType: "i64" as const }];
  const schema = rowSchema([...keyTypes, tableKind.keyType(argument.type)], accumulators);
  return { tableKind, argument, filter, order, schema };
}

export const hasSideTables = (plan: MapPlan): boolean => partialSchemaOf(plan).sides.length > 0;
