/**
 * Runs a map plan on the columns of a batch: filter, group and aggregate, each over all rows before the next. The
 * columns may come from log lines or from the rows of another query.
 */

import { assert } from "../../base/assert.js";
import { canonicalJson } from "../../base/canonical-json.js";
import { getOrCreate } from "../../base/get-or-create.js";
import type { Batch, Column } from "../batches/batch.js";
import type { ScanFailures, Step } from "../batches/step.js";
import { DroppedRows } from "../formats/steps/dropped-rows.js";
import { recordsPositions } from "../functions/aggregates/listed-aggregate.js";
import type { VectorAddress } from "../kernels/kernel-exports.js";
import type { PartialSchema, SideTable } from "../partial/partial-schema.js";
import type { PartialTable } from "../partial/partial-table.js";
import type { AccumulatorPlace } from "../partial/row-schema.js";
import type { AggregateCall, Expression, FieldExpression, MapPlan, PositionExpression } from "../plan.js";
import { addColumn } from "./calls/call-compiler.js";
import { conversionsIn, droppedConversionSteps, whereTrue } from "./dropped-conversions.js";
import { ExpressionCompiler, type FieldSource, fieldsOfMap } from "./expressions.js";
import { compileGroupLookup, type GroupLookup, groupable } from "./group-lookup.js";
import { LocationColumns } from "./location-columns.js";
import type { RowLimit } from "./row-limit.js";
import { compileSideTable, type SideTableSteps } from "./side-table-steps.js";
import { TopNFilter } from "./top-n-filter.js";

const POSITION: PositionExpression = { kind: "position", type: "i64" };
/** The time field. It is NULL if the format has none. */
export const TIME: FieldExpression = { kind: "field", type: "timestamp", name: "time" };

interface Update {
  readonly place: AccumulatorPlace;
  /** Null for `count(*)`. */
  readonly argument: VectorAddress | null;
}

const hasLocations = (schema: PartialSchema): boolean =>
  schema.sides.some(({ tableKind }) => recordsPositions(tableKind));

/** Whether a plan depends on the positions of its rows. */
export const readsPositions = ({ rows }: MapPlan, schema: PartialSchema): boolean =>
  rows !== undefined || hasLocations(schema);

/** State that a plan shares with other plans, or across its batches. */
interface PlanContext {
  readonly rowLimit?: RowLimit | undefined;
  /** Expressions whose columns are filled before the plan's steps run. */
  readonly common?: readonly { readonly expression: Expression; readonly column: Column }[];
  /** Shared with the other plans. Its owner begins each batch. */
  readonly dropped?: DroppedRows | undefined;
}

/** Returns the fields that a plan reads. */
export function fieldsRead(plan: MapPlan, schema: PartialSchema): ReadonlySet<string> {
  const names = new Set(fieldsOfMap(plan));
  const isOrderedByTime = schema.sides.some(
    ({ tableKind, order }) => recordsPositions(tableKind) && order === undefined,
  );
  if (isOrderedByTime) names.add(TIME.name);
  return names;
}

export class PlanSteps {
  readonly #batch: Batch;
  readonly #filterSteps: readonly Step[];
  readonly #filter: Column | undefined;
  /** Undefined if it is shared. */
  readonly #dropped: DroppedRows | undefined;
  /** These run before the top N are selected, so that they report the values of all rows that pass the filter. */
  readonly #conversionSteps: readonly Step[];
  /** Reported before the top N are selected too, because the rows that those drop depend on timing. */
  readonly #unlistedKeys: FieldSource["unlistedKeys"];
  readonly #firstRows: TopNFilter | undefined;
  readonly #valueSteps: readonly Step[];
  readonly #lookup: GroupLookup;
  readonly #updates: readonly Update[];
  /** `count(*)` and a sum, which one fused kernel updates. Undefined unless the plan has both. */
  readonly #total: { readonly argument: VectorAddress; readonly count: number; readonly sum: number } | undefined;
  readonly #sideSteps: readonly SideTableSteps[];
  readonly #locations = new Map<string, LocationColumns>();
  /** The position of each row, if the plan needs it. The caller must fill it. */
  readonly position: Column | undefined;

  /**
   * `tables` follow the schema, with the group table first. Throws a `PlanError` if the kernels cannot compute the
   * plan.
   */
  constructor(
    batch: Batch,
    tables: readonly PartialTable[],
    schema: PartialSchema,
    plan: MapPlan,
    fields: FieldSource,
    { rowLimit, common = [], dropped: shared }: PlanContext = {},
  ) {
    const [groups, ...sides] = tables;
    assert(groups !== undefined, "a partial has a group table");
    this.#batch = batch;
    const compiler = new ExpressionCompiler(batch, fields);
    for (const { expression, column } of common) compiler.define(expression, column);
    this.position = readsPositions(plan, schema) ? batch.newColumn(POSITION.type) : undefined;
    if (this.position !== undefined) compiler.define(POSITION, this.position);
    this.#filter = plan.filter === null ? undefined : compiler.compile(plan.filter);
    const dropped = shared ?? new DroppedRows(batch);
    this.#dropped = shared === undefined ? dropped : undefined;
    this.#filterSteps = [
      ...compiler.takeSteps(),
      ...droppedConversionSteps(compiler, dropped, conversionsIn(plan.filter)),
    ];
    this.#unlistedKeys = fields.unlistedKeys;
    this.#conversionSteps = conversionSteps(compiler, dropped, plan);
    this.#firstRows = TopNFilter.of(compiler, plan, rowLimit);
    const keys = plan.keys.map((key) => compiler.compile(key));
    this.#lookup = compileGroupLookup(compiler, groups.groups, keys, batch.selection);
    const updates = schema.results.flatMap((result): readonly Update[] =>
      result.kind === "listed"
        ? []
        : [{ place: result.place, argument: compileArgument(compiler, result.place, result.call) }],
    );
    const count = updates.find(({ place, argument }) => place.aggregate.name === "count" && argument === null);
    const sum = updates.find(({ place }) => place.aggregate.name === "sum");
    const hasBoth = count !== undefined && sum !== undefined && sum.argument !== null;
    this.#total = hasBoth ? { argument: sum.argument, count: count.place.offset, sum: sum.place.offset } : undefined;
    this.#updates = hasBoth ? updates.filter((update) => update !== count && update !== sum) : updates;
    this.#sideSteps = schema.sides.map((side, index) => {
      const sideTable = sides[index];
      assert(sideTable !== undefined, `side table ${index} exists`);
      return compileSideTable(compiler, side, { groups, sideTable }, keys, this.#locationsOf(compiler, side));
    });
    this.#valueSteps = compiler.takeSteps();
  }

  /** Returns the row locations, ordered by the aggregate's ORDER BY expression or else by time. */
  #locationsOf(compiler: ExpressionCompiler, { tableKind, order = TIME }: SideTable): LocationColumns | undefined {
    const { position } = this;
    if (!recordsPositions(tableKind) || position === undefined) return undefined;
    return getOrCreate(
      this.#locations,
      canonicalJson(order),
      () => new LocationColumns(this.#batch, groupable(compiler, compiler.compile(order)), position),
    );
  }

  /** Sets the file for subsequent batches. */
  setOrigin(fileName: string, nodeName: string | null): void {
    for (const locations of this.#locations.values()) locations.setOrigin(fileName, nodeName);
  }

  /** Aggregates the live rows among the first `rows`, and returns the number that passed the filter. */
  run(rows: number, failures: ScanFailures): number {
    const { kernels, live, selection, groups } = this.#batch;
    const { call } = kernels;
    this.#dropped?.begin();
    if (this.#filter !== undefined) {
      for (const step of this.#filterSteps) step(rows, failures);
      call.keepTrue(this.#filter.vector, live, rows);
    }
    const found = call.selectLive(live, rows, selection);
    if (found === 0) return 0;
    this.#unlistedKeys?.report(failures);
    for (const step of this.#conversionSteps) step(rows, failures);
    const count = this.#firstRows?.select(rows, failures) ?? found;
    if (count === 0) return found;
    for (const step of this.#valueSteps) step(rows, failures);
    this.#lookup(count);
    const total = this.#total;
    if (total !== undefined) call.countAndSum(groups, selection, count, total.argument, total.count, total.sum);
    for (const { place, argument } of this.#updates) {
      place.aggregate.update(call, { groups, selection, count }, argument, place.offset);
    }
    for (const steps of this.#sideSteps) steps.captureGroups(count);
    for (const steps of this.#sideSteps) steps.fill(count);
    return found;
  }
}

/** Compiles the keys and aggregate inputs that convert text, followed by the report of the values that they drop. */
function conversionSteps(
  compiler: ExpressionCompiler,
  dropped: DroppedRows,
  { keys, aggregates }: MapPlan,
): readonly Step[] {
  const conversions = [
    ...keys.flatMap((key) => conversionsIn(key)),
    ...aggregates.flatMap(({ argument, filter, order = null }) => [
      ...conversionsIn(filter),
      ...[argument, order].flatMap((input) => conversionsIn(input, filter === null ? [] : [whereTrue(filter)])),
    ]),
  ];
  for (const { call, guards } of conversions)
    for (const expression of [call, ...guards.map((guard) => guard.expression)]) compiler.compile(expression);
  return [...compiler.takeSteps(), ...droppedConversionSteps(compiler, dropped, conversions)];
}

/** Compiles an aggregate's input: converted for its kernels, and NULL wherever FILTER is not true. */
function compileArgument(
  compiler: ExpressionCompiler,
  place: AccumulatorPlace,
  call: AggregateCall,
): VectorAddress | null {
  if (call.argument === null && call.filter === null) return null;
  const { batch } = compiler;
  const input = call.argument === null ? batch.constant("i64", 1n) : compiler.compile(call.argument);
  const argument = place.aggregate.name === "count" && input.type !== "bool" ? input : groupable(compiler, input);
  if (call.filter === null) return argument.vector;
  const condition = compiler.compile(call.filter);
  return addColumn(compiler, "i64", (out, rows) =>
    batch.kernels.call.nullUnless(condition.vector, argument.vector, out, rows),
  ).vector;
}
