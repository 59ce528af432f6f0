/**
 * Plans a SELECT that needs several stages, because it has window functions or DISTINCT over groups, or converts the text of an
 * aggregate. The first stage produces the rows or groups, one stage follows for each distinct window order, and the last produces the output.
 */

import { groupsOf } from "../../../base/group-by.js";
import { withParts } from "../../functions/rewrite-expression.js";
import {
  ascending,
  type Expression,
  type FieldExpression,
  type FinishPlan,
  innerName,
  type OutputColumn,
  type RowColumn,
  type WindowCall,
} from "../../plan.js";
import { nodeText } from "../node-text.js";
import type { BoundWindow } from "../scope.js";
import type { AggregateConversions } from "./aggregate-conversions.js";
import { RowKeys, rowPlans } from "./bind-rows.js";
import type { Halves } from "./relation.js";

/** The output of a SELECT, in terms of its rows or groups and its windows. */
export interface SelectOutput extends Omit<FinishPlan, "having" | "windows"> {
  /** QUALIFY, a HAVING that converts an aggregate, or null for all rows. */
  readonly filter: Expression | null;
  readonly distinct: boolean;
}

/** The first stage, given the columns that later stages need. */
type Base =
  | { readonly kind: "rows"; readonly filter: Expression | null }
  | {
      readonly kind: "groups";
      /** If set, the first stage computes everything except these conversions. */
      readonly conversions?: AggregateConversions;
      halves(columns: readonly OutputColumn[]): Halves;
    };

export interface SelectSteps {
  readonly first: Halves;
  readonly others: readonly (Halves & { readonly columns: readonly RowColumn[] })[];
}

/** A row's position in the first stage. It orders the result if there is no ORDER BY. */
const POSITION: FieldExpression = { kind: "field", type: "i64", name: innerName("place") };

const columnOf = ({ name, expression: { type } }: OutputColumn): RowColumn => ({ name, type });

export function selectSteps(base: Base, windows: readonly BoundWindow[], output: SelectOutput): SelectSteps {
  const required = new RequiredColumns(windows, base.kind === "groups" ? base.conversions : undefined);
  const parts = [
    ...output.columns.map(({ expression }) => expression),
    ...(output.filter === null ? [] : [output.filter]),
    ...output.orderBy.map(({ expression }) => expression),
    ...windows.flatMap(({ partition, order, operands }) => [
      ...partition,
      ...order.map(({ expression }) => expression),
      ...operands,
    ]),
  ];
  for (const part of parts) required.take(part);
  const steps: (Halves & { columns: readonly RowColumn[] })[] = [];
  let known: readonly RowColumn[] = [];
  const add = (halves: Halves): void => {
    steps.push({ columns: known, ...halves });
    const { columns, windows: step } = halves.finish;
    known = [...columns.map(columnOf), ...(step?.calls ?? []).map(({ name, type }) => ({ name, type }))];
  };
  if (base.kind === "groups") add(base.halves(required.columns));
  // Windows with the same partition and order are computed together.
  for (const together of groupsOf(windows, ({ partition, order }) => nodeText([partition, order]))) {
    const isFirst = steps.length === 0;
    const filter = isFirst && base.kind === "rows" ? base.filter : null;
    // The first stage reads the original names. Later stages read its output.
    const rename = isFirst ? (expression: Expression) => expression : required.take;
    const kept = isFirst ? required.columns : known.filter(isKept).map(fieldOf);
    add(windowHalves(filter, kept, together, rename));
  }
  add(outputHalves(output, required.take, known));
  const [first, ...others] = steps;
  if (first === undefined) throw new Error("Assertion failed: a SELECT has a step");
  return { first, others };
}

/** Temporary columns of one stage are named after the position column, plus a number. */
const isKept = ({ name }: RowColumn): boolean => !name.startsWith(`${POSITION.name} `);

const fieldOf = ({ name, type }: RowColumn): OutputColumn => ({ name, expression: { kind: "field", type, name } });

/** Collects what later stages need from the first: fields, or keys and aggregates. */
class RequiredColumns {
  readonly #names = new Map<string, OutputColumn>();
  readonly #windows: ReadonlySet<string>;
  readonly #conversions: AggregateConversions | undefined;

  constructor(windows: readonly BoundWindow[], conversions: AggregateConversions | undefined) {
    this.#conversions = conversions;
    this.#windows = new Set(windows.map(({ name }) => name));
  }

  get columns(): readonly OutputColumn[] {
    return [...this.#names.values()];
  }

  /** Rewrites an expression to read the output of the first stage. */
  readonly take = (expression: Expression): Expression => {
    if (expression.kind === "literal") return expression;
    if (expression.kind === "call" && (this.#conversions?.areIn(expression) ?? true))
      return { ...expression, arguments: expression.arguments.map(this.take) };
    if (expression.kind === "field" && this.#windows.has(expression.name)) return expression;
    const text = nodeText(expression);
    const known = this.#names.get(text) ?? { name: this.#newName(expression), expression };
    this.#names.set(text, known);
    const holds = expression.kind === "field" && expression.holds !== undefined ? { holds: expression.holds } : {};
    return { kind: "field", type: expression.type, name: known.name, ...holds };
  };

  #newName(expression: Expression): string {
    const name = expression.type === "string" ? this.#conversions?.nameOf(expression) : undefined;
    if (name === undefined) return innerName(`column ${this.#names.size}`);
    return this.columns.some((column) => column.name === name) ? `${name} ${this.#names.size + 1}` : name;
  }
}

/** Plans a stage that sorts the rows and computes the windows. The columns in `kept` pass through. */
function windowHalves(
  filter: Expression | null,
  kept: readonly OutputColumn[],
  windows: readonly BoundWindow[],
  rename: (expression: Expression) => Expression,
): Halves {
  const rowKeys = new RowKeys();
  const columns = kept.map(({ name, expression }) => ({ name, expression: rowKeys.take(expression) }));
  const hasPosition = kept.some(({ name }) => name === POSITION.name);
  const position = hasPosition ? rowKeys.take(POSITION) : rowKeys.position;
  if (!hasPosition) columns.push({ name: POSITION.name, expression: position });
  const columnIndex = (expression: Expression): number => {
    const taken = rowKeys.take(rename(expression));
    const known = columns.findIndex((column) => nodeText(column.expression) === nodeText(taken));
    if (known >= 0) return known;
    columns.push({ name: `${POSITION.name} ${columns.length}`, expression: taken });
    return columns.length - 1;
  };
  const [{ partition, order } = { partition: [], order: [] }] = windows;
  const sorted = [...partition.map(ascending), ...order].map((key) => ({
    ...key,
    expression: rowKeys.takeWhole(rename(key.expression)),
  }));
  const step: NonNullable<FinishPlan["windows"]> = {
    partition: partition.map(columnIndex),
    order: order.map(({ expression, descending, nullsFirst }) => ({
      column: columnIndex(expression),
      descending,
      nullsFirst,
    })),
    calls: windows.map(
      ({ name, type, function: called, operands, frame, takesRuns }): WindowCall => ({
        name,
        type,
        function: called,
        arguments: operands.map(columnIndex),
        frame,
        takesRuns,
      }),
    ),
  };
  const orderBy = [...sorted, ascending(position)];
  const { map, finish } = rowPlans(filter, rowKeys, { columns, having: null, orderBy, limit: null, offset: 0 });
  return { map, finish: { ...finish, windows: step } };
}

function outputHalves(
  output: SelectOutput,
  rename: (expression: Expression) => Expression,
  known: readonly RowColumn[],
): Halves {
  const { limit, offset } = output;
  const filter = output.filter === null ? null : rename(output.filter);
  const items = output.columns.map(({ name, expression }) => ({ name, expression: rename(expression) }));
  const sortKeys = output.orderBy.map((key) => ({ ...key, expression: rename(key.expression) }));
  const isConstant = items.every(({ expression }) => expression.kind === "literal");
  if (output.distinct && !isConstant) return distinctHalves(filter, items, { orderBy: sortKeys, limit, offset });
  const rowKeys = new RowKeys(true);
  const columns = items.map(({ name, expression }) => ({ name, expression: rowKeys.take(expression) }));
  const hasPosition = known.some(({ name }) => name === POSITION.name);
  const written = sortKeys.map((key) => ({ ...key, expression: rowKeys.takeWhole(key.expression) }));
  const orderBy = written.length > 0 || !hasPosition ? written : [ascending(rowKeys.takeWhole(POSITION))];
  const maxRows = output.distinct ? Math.min(1, limit ?? 1) : limit;
  return rowPlans(filter, rowKeys, { columns, having: null, orderBy, limit: maxRows, offset });
}

/** Plans DISTINCT as a grouping by all output columns. Sort keys must be among them. */
function distinctHalves(
  filter: Expression | null,
  items: readonly OutputColumn[],
  { orderBy, limit, offset }: Pick<SelectOutput, "orderBy" | "limit" | "offset">,
): Halves {
  const keys: Expression[] = [];
  const references = new Map<string, Expression>();
  for (const { expression } of items) {
    const text = nodeText(expression);
    if (expression.kind === "literal" || references.has(text)) continue;
    references.set(text, { kind: "key", type: expression.type, index: keys.length });
    keys.push(expression);
  }
  const rewrite = (expression: Expression): Expression =>
    withParts(expression, (part) => references.get(nodeText(part)));
  const columns = items.map(({ name, expression }) => ({ name, expression: rewrite(expression) }));
  const written = orderBy.map((key) => ({ ...key, expression: rewrite(key.expression) }));
  const implied = columns
    .filter(({ expression }) => expression.kind !== "literal")
    .map((column) => ascending(column.expression));
  return {
    map: { filter, keys, aggregates: [] },
    finish: { columns, having: null, orderBy: written.length > 0 ? written : implied, limit, offset },
  };
}
