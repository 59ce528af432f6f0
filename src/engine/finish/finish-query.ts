/**
 * The finish phase of a query, which turns the merged groups into the result table. It runs once, at the root. Groups
 * are filtered, sorted and limited as handles into the group table. Values are built lazily, and only for the remaining
 * rows.
 */

import { assert } from "../../base/assert.js";
import {
  type ColumnBatch,
  inMemory,
  type LazyResultTable,
  type ResultColumn,
  type ResultTable,
  type RowSequence,
  type ScanCounters,
  type Value,
} from "../../job/result.js";
import { columnBatches, rowsOfBatches } from "../batches/column-batches.js";
import type { RowBatches } from "../batches/row-batches.js";
import { ConstantTable } from "../constant-table.js";
import { isCounting } from "../functions/aggregates/aggregates.js";
import type {
  GroupReader,
  GroupRow,
  GroupRowList,
  GroupRows,
  Partitioning,
  RankedRows,
  RankOrder,
} from "../partial/group-rows.js";
import type { OutputColumn, QueryPlan, ValueType } from "../plan.js";
import { exactReader, truthReader } from "./evaluate.js";
import { maxRankOf, withinRankLimit } from "./rank-limit.js";
import {
  firstKeyRank,
  fullSortKeys,
  isOrderObservable,
  partitioningOf,
  rankOrder,
  rowComparison,
} from "./row-order.js";
import { batchColumns } from "./stage-input.js";
import { TopRows } from "./top-rows.js";

/** The groups that the finish phase outputs. */
export interface OutputGroups {
  readonly groups: GroupRows;
  /** The groups in output order. Undefined means all groups, when their order is not observable. */
  readonly rows: GroupRowList | undefined;
}

/** Applies HAVING, ORDER BY, OFFSET, LIMIT and the output columns to `rows`. `counters` is passed through. */
export function finishQuery(plan: QueryPlan, rows: GroupRows, counters: ScanCounters): ResultTable {
  return inMemory(finishLazily(plan, rows, counters));
}

/** Like {@link finishQuery}, but the result rows are valid only as long as `rows` is. */
export function finishLazily(plan: QueryPlan, rows: GroupRows, counters: ScanCounters): LazyResultTable {
  return resultOfGroups(plan, outputGroups(plan, rows), counters);
}

/** Returns the groups that remain after HAVING, ORDER BY, OFFSET and LIMIT. */
export function outputGroups(plan: QueryPlan, rows: GroupRows): OutputGroups {
  const groups = plan.map.keys.length === 0 && rows.count === 0 ? emptyGroup(plan) : rows;
  const { having, offset } = plan.finish;
  const areAllShown = having === null && offset === 0 && rowsWanted(plan) >= groups.count;
  if (areAllShown && !isOrderObservable(plan)) return { groups, rows: undefined };
  const first = firstRows(plan, groups, partitioningOf(plan, maxRankOf(plan)));
  return { groups, rows: withinRankLimit(plan, groups, offset === 0 ? first : first.slice(offset)) };
}

/** These are cheap to read twice. */
const BATCHED_AGGREGATES: ReadonlySet<string> = new Set(["count", "sum", "avg"]);

export function resultOfGroups(
  plan: Pick<QueryPlan, "finish"> & Partial<Pick<QueryPlan, "map">>,
  { groups, rows }: OutputGroups,
  counters: ScanCounters,
): LazyResultTable {
  const shown = outputRows(plan, groups, rows?.length ?? groups.count, () => rows ?? allRows(groups));
  const open = () => groups.batches(rows, batchColumns(plan.finish, groups, [...plan.finish.columns.keys()]));
  const fitsBatch = (aggregate: number, type: ValueType): boolean =>
    BATCHED_AGGREGATES.has(plan.map?.aggregates[aggregate]?.function ?? "") &&
    (type === "f64" || rows?.some((row) => Math.abs(groups.aggregateNumber(row, aggregate)) >= 2 ** 62) === false);
  const batched = rows === undefined ? shown : withBatches(plan, shown, open, fitsBatch);
  return { columns: outputColumns(plan), rows: { ...batched, ...copier(plan, { groups, rows }) }, counters };
}

/** Fewer rows are not worth the buffers of a batch. */
const MIN_BATCHED_ROWS = 1024;

/**
 * Lets a long result be read by column, unless JavaScript computes one of its columns. `fitsBatch` tests whether all values of an
 * aggregate have 64 bits.
 */
export function withBatches(
  plan: Pick<QueryPlan, "finish">,
  rows: RowSequence,
  open: () => RowBatches | undefined,
  fitsBatch: (aggregate: number, type: ValueType) => boolean,
): RowSequence {
  const isStored = ({ expression }: OutputColumn): boolean =>
    expression.kind === "aggregate" ? fitsBatch(expression.index, expression.type) : expression.kind !== "call";
  if (rows.length < MIN_BATCHED_ROWS || !plan.finish.columns.every(isStored)) return rows;
  const batches = (): Iterable<ColumnBatch> => {
    const cursor = open();
    assert(cursor !== undefined, "the kernels can read the rows");
    return columnBatches(cursor, outputColumns(plan));
  };
  return { length: rows.length, batches, [Symbol.iterator]: () => rowsOfBatches(batches()) };
}

/** Returns `RowSequence.copy` if the kernels can read all output columns. */
function copier({ finish }: Pick<QueryPlan, "finish">, { groups, rows }: OutputGroups): Pick<RowSequence, "copy"> {
  const keys = finish.columns.flatMap(({ expression }) => (expression.kind === "key" ? [expression] : []));
  if (rows === undefined || keys.length < finish.columns.length) return {};
  const open = (column: number) => groups.batches(rows, batchColumns(finish, groups, [column]).slice(column));
  const types = keys.map(({ type }) => type);
  return { copy: (maxBytes) => ConstantTable.copy(rows.length, types, open, maxBytes) };
}

export const outputColumns = (plan: Pick<QueryPlan, "finish">): readonly ResultColumn[] =>
  plan.finish.columns.map(({ name, expression: { type } }) => ({ name, type: type === "interval" ? "i64" : type }));

/** Returns the output rows for the `length` groups that `handles` yields. */
export function outputRows(
  plan: Pick<QueryPlan, "finish">,
  groups: GroupReader,
  length: number,
  handles: () => Iterable<GroupRow>,
): RowSequence {
  const readers = plan.finish.columns.map(({ expression }) => exactReader(expression, groups));
  return {
    length,
    *[Symbol.iterator]() {
      for (const row of handles()) yield readers.map((read) => read(row));
    },
  };
}

/** Returns OFFSET plus LIMIT, which is the number of leading groups that determine the result. */
export const rowsWanted = ({ finish }: QueryPlan): number =>
  finish.limit === null ? Number.POSITIVE_INFINITY : finish.offset + finish.limit;

export function allRows(groups: GroupRows, holds?: (row: GroupRow) => boolean): GroupRow[] {
  const all: GroupRow[] = [];
  groups.forEachRow((row) => {
    if (holds === undefined || holds(row)) all.push(row);
  });
  return all;
}

/** Returns the groups that pass HAVING, up to OFFSET plus LIMIT. They are sorted if the order matters. */
export function firstRows(plan: QueryPlan, groups: GroupRows, partitioning?: Partitioning): GroupRowList {
  const { having, limit, offset } = plan.finish;
  if (limit === null && offset === 0 && !isOrderObservable(plan)) {
    return allRows(groups, having === null ? undefined : truthReader(having, groups));
  }
  const sortKeys = fullSortKeys(plan);
  const order = { rank: firstKeyRank(sortKeys[0], groups), compare: rowComparison(sortKeys, groups) };
  const holds = having === null ? undefined : truthReader(having, groups);
  const wanted = rowsWanted(plan);
  const ordered =
    having === null && wanted > FEW_ROWS ? groups.firstInOrder(sortKeys, wanted, partitioning) : undefined;
  if (ordered !== undefined) return ordered;
  if (wanted < groups.count) {
    const top = new TopRows(order, wanted);
    const offer = (row: GroupRow): void => {
      if (holds === undefined || holds(row)) top.offer(row);
    };
    const [key] = sortKeys;
    // The ranks of an aggregate may be computed in bulk.
    const parts = key?.expression.kind === "aggregate" ? groups.rankByAggregate(key.expression.index) : undefined;
    if (key === undefined || parts === undefined) groups.forEachRow(offer);
    else offerRanked(parts, rankOrder(key), top, offer);
    return top.sorted();
  }
  return allRows(groups, holds).sort(order.compare);
}

/** Starts with small steps, because the bound is loosest at the beginning. */
function offerRanked(
  parts: Iterable<RankedRows>,
  order: RankOrder,
  top: TopRows,
  offer: (row: GroupRow) => void,
): void {
  let step = FIRST_STEP_ROWS;
  for (const ranked of parts) {
    for (let from = 0; from < ranked.count; from += step, step *= 2) {
      const end = Math.min(ranked.count, from + step);
      for (const row of ranked.rowsWithinBound(from, end, order, top.worstRank)) offer(row);
    }
  }
}

const FIRST_STEP_ROWS = 64;
/** Up to this many rows, a heap finds the top groups faster than ranking all groups in the kernels. */
const FEW_ROWS = 256;

/** Without GROUP BY, there is one group even if no row matched. Its counts are 0 and its other aggregates are NULL. */
function emptyGroup(plan: QueryPlan): GroupRows {
  const { aggregates } = plan.map;
  const isCount = (aggregate: number): boolean => isCounting(aggregates[aggregate]?.function ?? "");
  return {
    count: 1,
    blocks: () => [],
    hashOf: () => 0n,
    forEachRow: (visit) => visit(0),
    isKeyNull: () => true,
    compareTexts: () => 0,
    keyValue: (): Value => null,
    keyNumber: () => Number.NaN,
    aggregateValue: (_, aggregate) => (isCount(aggregate) ? 0n : null),
    rankByAggregate: () => undefined,
    firstInOrder: () => undefined,
    leadingRows: () => undefined,
    batches: () => undefined,
    aggregateNumber: (_, aggregate) => (isCount(aggregate) ? 0 : Number.NaN),
  };
}
