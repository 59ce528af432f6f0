/**
 * Passes rows to the next stage through the kernels, along with the window functions that they support: ranking
 * functions, values at a fixed offset, and simple aggregates over frames that start with the partition.
 * `window-rows.ts` computes all other windows, and all windows over spilled rows.
 */

import type { RowBatches } from "../batches/row-batches.js";
import { fieldsOfMap } from "../operators/expressions.js";
import { TIME } from "../operators/plan-steps.js";
import type { FrameColumn, GroupColumn, GroupRow, GroupRows, OrderedColumn } from "../partial/group-rows.js";
import { clampDistance } from "../partial/rows-in-order.js";
import {
  ascending,
  type Expression,
  type FinishPlan,
  type RowStage,
  type SortKey,
  type ValueType,
  type WindowCall,
  type WindowStep,
} from "../plan.js";

const PLACES: ReadonlyMap<string, OrderedColumn> = new Map([
  ["row_number", { kind: "number" }],
  ["rank", { kind: "rank" }],
  ["dense_rank", { kind: "group" }],
]);

/** The direction in which each function looks. */
const SIDES: ReadonlyMap<string, number> = new Map([
  ["lag", -1],
  ["lead", 1],
]);

/** The groups that the finish phase outputs. */
export interface OutputGroups {
  readonly groups: GroupRows;
  /** The groups in output order. Undefined means all groups, when their order is not observable. */
  readonly rows: readonly GroupRow[] | undefined;
}

/** Returns whether a stage reads each of its input columns. */
export function columnsRead({ columns, map }: RowStage): readonly boolean[] {
  const read = new Set([...fieldsOfMap(map), TIME.name]);
  return columns.map(({ name }) => read.has(name));
}

/**
 * Returns the rows and their window values as batches for the next stage, or undefined if the kernels cannot compute
 * them.
 */
export function windowsInOrder(
  { columns, windows }: FinishPlan,
  next: RowStage | undefined,
  { groups, rows }: OutputGroups,
): RowBatches | undefined {
  if (next === undefined || next.before !== undefined) return undefined;
  const expressions = columns.map(({ expression }) => expression);
  const isRead = columnsRead(next);
  /**
   * Blanks out the columns that the next stage does not read. Returns undefined if a column that it reads is
   * unavailable.
   */
  const onlyRead = <Column>(known: readonly (Column | undefined)[]): readonly (Column | undefined)[] | undefined => {
    if (isRead.some((isWanted, place) => isWanted && known[place] === undefined)) return undefined;
    return known.map((column, place) => (isRead[place] === true ? column : undefined));
  };
  if (rows === undefined) {
    const known = onlyRead(expressions.map(groupColumn));
    return known && groups.unordered(known);
  }
  const known = onlyRead([
    ...expressions.map((expression) => valueColumn(expression, 0)),
    ...(windows?.calls ?? []).map((call) => columnOf(call, expressions)),
  ]);
  const sortKeys = windows === undefined ? { partition: [], order: [] } : sortKeysOf(windows, expressions);
  return known && groups.inOrder(rows, { ...sortKeys, columns: known });
}

const groupColumn = (expression: Expression | undefined): GroupColumn | undefined =>
  expression?.kind === "key" || expression?.kind === "aggregate"
    ? { kind: expression.kind, index: expression.index }
    : undefined;

function valueColumn(expression: Expression | undefined, distance: number): OrderedColumn | undefined {
  const column = groupColumn(expression);
  return column && { ...column, distance };
}

/** The aggregates that the kernels compute over a frame, with their argument types. */
const FRAME_TYPES: Readonly<Record<FrameColumn["operator"], readonly ValueType[]>> = {
  count: ["i64", "f64", "timestamp", "interval", "string", "bool"],
  sum: ["i64"],
  min: ["i64", "f64", "timestamp", "interval"],
  max: ["i64", "f64", "timestamp", "interval"],
};

const isFrameOperator = (name: string): name is FrameColumn["operator"] => name in FRAME_TYPES;

function frameColumn(
  { function: operator, frame }: WindowCall,
  value: Expression | undefined,
): FrameColumn | undefined {
  if (!isFrameOperator(operator) || value === undefined || !FRAME_TYPES[operator].includes(value.type))
    return undefined;
  const isWhole = frame.end.kind === "unbounded-following";
  if (frame.start.kind !== "unbounded-preceding" || !(isWhole || frame.end.kind === "current-row")) return undefined;
  const countsRows = operator === "count" && value.kind === "literal" && value.value !== null;
  if (value.kind !== "key" && !countsRows) return undefined;
  const end = isWhole ? "partition" : frame.unit === "rows" ? "row" : "peers";
  return { kind: "frame", operator, end, key: value.kind === "key" ? value.index : undefined };
}

/** Returns undefined if the kernels cannot compute a call. `expressions` are the output columns of its stage. */
export function columnOf(call: WindowCall, expressions: readonly Expression[]): OrderedColumn | undefined {
  const [value, distance, otherwise] = call.arguments.map((place) => expressions[place]);
  const side = SIDES.get(call.function);
  if (side === undefined) return PLACES.get(call.function) ?? frameColumn(call, value);
  if (otherwise !== undefined) return undefined;
  if (distance === undefined) return valueColumn(value, side);
  if (distance.kind !== "literal" || distance.value === null) return undefined;
  return valueColumn(value, clampDistance(side * Number(distance.value)));
}

function sortKeysOf(
  { partition, order }: WindowStep,
  expressions: readonly Expression[],
): { readonly partition: readonly SortKey[]; readonly order: readonly SortKey[] } {
  const keysAt = (places: readonly number[]): readonly SortKey[] =>
    places.flatMap((place) => {
      const expression = expressions[place];
      const isConstant = expression === undefined || expression.kind === "literal";
      return isConstant ? [] : [ascending(expression)];
    });
  return { partition: keysAt(partition), order: keysAt(order.map(({ column }) => column)) };
}
