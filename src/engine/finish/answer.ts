/** From an accumulator that holds a whole job to its answer, whether its groups are in memory or were spilled. */

import { assert } from "../../base/assert.js";
import type { AnswerTable } from "../../job/result.js";
import type { FoundGroups } from "../accumulator.js";
import type { GroupReader, GroupRow } from "../partial/group-rows.js";
import type { SpilledGroups } from "../partial/plan-groups.js";
import type { QueryPlan } from "../plan.js";
import { answerOfShown, firstRows, outputColumns, outputRows, rowsWanted, shownGroups } from "./finish-query.js";
import { withinPlaces } from "./first-places.js";
import { mergeSorted } from "./merge-sorted.js";
import { fullSortKeys, rowComparison } from "./row-order.js";
import type { ShownGroups } from "./windows-in-order.js";

export interface Answer {
  readonly table: AnswerTable;
  /** Groups there are, before HAVING and LIMIT. */
  readonly groups: number;
  /** Those of the table's rows, where they are in memory. */
  readonly shown?: ShownGroups;
}

/** The rows of the answer are good until the accumulator changes. Throws a SpillError. */
export function answerOf(plan: QueryPlan, accumulator: FoundGroups): Answer {
  const spilled = accumulator.spilledGroups();
  if (spilled !== undefined) return answerSpilled(plan, spilled, accumulator);
  const rows = accumulator.rows();
  const shown = shownGroups(plan, rows);
  return { table: answerOfShown(plan, shown, accumulator.counters), groups: rows.count, shown };
}

/**
 * An external sort: the groups come range after range of their hash; of each the first rows are put away in order, and
 * merged when they are asked for.
 */
function answerSpilled(plan: QueryPlan, { ranges, sorted }: SpilledGroups, { counters }: FoundGroups): Answer {
  const { limit, offset } = plan.finish;
  // Windows see what a limit leaves over, which is known when all ranges are merged.
  const isLimited = limit !== null || offset > 0;
  let groups = 0;
  let kept = 0;
  for (const rows of ranges()) {
    const found = firstRows(plan, rows);
    const first = isLimited ? found : withinPlaces(plan, rows, found);
    sorted.add(rows, first);
    groups += rows.count;
    kept += first.length;
  }
  const readers = sorted.open();
  const reader: GroupReader = sorted.reader();
  const compare = rowComparison(fullSortKeys(plan), reader);
  const length = Math.max(0, Math.min(kept, rowsWanted(plan)) - offset);
  const rows = outputRows(
    plan,
    reader,
    length,
    oneAtATime(() => mergeSorted(readers, compare, offset, length)),
  );
  return { table: { columns: outputColumns(plan), rows, counters }, groups };
}

/** The readers of the runs are shared: who goes on with rows that another has begun to go through would miss some. */
function oneAtATime(begin: () => Iterable<GroupRow>): () => Iterable<GroupRow> {
  let turns = 0;
  return function* () {
    turns += 1;
    const turn = turns;
    const check = (): void => assert(turn === turns, "the rows of a spilled answer are gone through one at a time");
    for (const row of begin()) {
      yield row;
      check();
    }
  };
}
