/** Computes the result from an accumulator that holds a whole job, whether its groups are in memory or spilled. */

import { assert } from "../../base/assert.js";
import type { LazyResultTable, Value } from "../../job/result.js";
import type { FoundGroups } from "../accumulator.js";
import { rowsOfBatches } from "../batches/column-batches.js";
import type { SortedBatches } from "../batches/row-batches.js";
import {
  firstRows,
  outputColumns,
  outputGroups,
  outputRows,
  resultOfGroups,
  rowsWanted,
  withBatches,
} from "../finish/finish-query.js";
import { mergeSorted } from "../finish/merge-sorted.js";
import { withinRankLimit } from "../finish/rank-limit.js";
import { fullSortKeys, rowComparison } from "../finish/row-order.js";
import { batchColumns, withOnly } from "../finish/stage-input.js";
import type { GroupReader } from "../partial/group-rows.js";
import type { SpilledGroups } from "../pipeline/plan-groups.js";
import type { QueryPlan } from "../plan.js";

export interface Answer {
  readonly table: LazyResultTable;
  /** Number of groups before HAVING and LIMIT. */
  readonly groups: number;
  /** Reads the given columns of the table in batches, or returns undefined if only its rows are available. */
  readonly batches?: (columns: readonly number[]) => SortedBatches | undefined;
  /** Returns the rows with NULL in all but the given columns, if that saves work. */
  readonly rowsWith?: (columns: readonly number[]) => Iterable<readonly Value[]>;
}

/** The result rows are valid until the accumulator changes. Throws a SpillError. */
export function answerOf(plan: QueryPlan, accumulator: FoundGroups): Answer {
  const spilled = accumulator.spilledGroups();
  if (spilled !== undefined) {
    return (plan.map.code === undefined ? answerSpilled : answerUnsorted)(plan, spilled, accumulator);
  }
  const rows = accumulator.rows();
  const shown = outputGroups(plan, rows);
  return {
    table: resultOfGroups(plan, shown, accumulator.counters),
    groups: rows.count,
    batches: (columns) => shown.groups.batches(shown.rows, batchColumns(plan.finish, shown.groups, columns)),
    rowsWith: (columns) => resultOfGroups({ finish: withOnly(plan.finish, columns) }, shown, accumulator.counters).rows,
  };
}

/** Streams all groups, one hash range at a time. A plan with user code needs no more, because its next stage sorts them. */
function answerUnsorted(plan: QueryPlan, { count, ranges }: SpilledGroups, { counters }: FoundGroups): Answer {
  const length = count();
  function* rows(): Iterator<readonly Value[]> {
    for (const range of ranges()) yield* resultOfGroups(plan, { groups: range, rows: undefined }, counters).rows;
  }
  return {
    table: { columns: outputColumns(plan), rows: { length, [Symbol.iterator]: rows }, counters },
    groups: length,
  };
}

/**
 * An external sort. The groups are loaded one hash range at a time, and the top rows of each range are spilled as a
 * sorted run. The runs are merged lazily as the result is read.
 */
function answerSpilled(plan: QueryPlan, { ranges, sorted }: SpilledGroups, { counters }: FoundGroups): Answer {
  const { limit, offset } = plan.finish;
  // Windows apply to the rows that remain after LIMIT and OFFSET, which are known only after all ranges are merged.
  const isLimited = limit !== null || offset > 0;
  let groups = 0;
  let kept = 0;
  for (const rows of ranges()) {
    const found = firstRows(plan, rows);
    const first = isLimited ? found : withinRankLimit(plan, rows, found);
    sorted.add(rows, first);
    groups += rows.count;
    kept += first.length;
  }
  const readers = sorted.open();
  const reader: GroupReader = sorted.reader();
  const compare = rowComparison(fullSortKeys(plan), reader);
  const length = Math.max(0, Math.min(kept, rowsWanted(plan)) - offset);
  const inTurn = oneAtATime();
  const merged = outputRows(plan, reader, length, () => inTurn(mergeSorted(readers, compare, offset, length)));
  const batches = (columns: readonly number[]) =>
    sorted.batches(readers, fullSortKeys(plan), { offset, length }, batchColumns(plan.finish, reader, columns));
  const open = () => batches([...plan.finish.columns.keys()]);
  const { batches: all } = sorted.hasBatches(fullSortKeys(plan))
    ? withBatches(plan, merged, open, () => false)
    : merged;
  const batched = all && (() => inTurn(all()));
  const rows = batched ? { length, batches: batched, [Symbol.iterator]: () => rowsOfBatches(batched()) } : merged;
  return { table: { columns: outputColumns(plan), rows, counters }, groups, batches };
}

/**
 * Rejects interleaved iteration. The run readers are shared, so an iterator that resumed after another had started
 * would miss rows.
 */
function oneAtATime(): <Item>(items: Iterable<Item>) => Iterable<Item> {
  let turns = 0;
  return function* (items) {
    turns += 1;
    const turn = turns;
    for (const item of items) {
      yield item;
      assert(turn === turns, "a spilled result has one reader at a time");
    }
  };
}
