/** Merges the sorted partials of a plan with one table, without holding all of their groups. */

import type { GroupBucket } from "../partial/group-bucket.js";
import type { GroupRow, GroupRows } from "../partial/group-rows.js";
import { PackedWriter } from "../partial/packed-writer.js";
import type { PartialHead } from "../partial/partial-format.js";
import type { PartialTable } from "../partial/partial-table.js";
import type { TableInput } from "../partial/row-window.js";
import type { PlanGroups } from "./plan-groups.js";

/** Returns the groups to keep. Those that it keeps of a union must be among those that it keeps of the parts. */
export type ChooseGroups = (rows: GroupRows) => readonly GroupRow[];

/** The groups are chosen whenever they have reached this size. */
const BATCH_BYTES = 4 * 1024 * 1024;

/** Returns the only table of a plan whose groups are independent of each other. */
export function streamedTableOf({ plan, tables }: PlanGroups): PartialTable | undefined {
  const isPlain = plan.keys.length > 0 && plan.rows === undefined && plan.also === undefined;
  return isPlain && tables.length === 1 ? tables[0] : undefined;
}

/** Leaves the chosen groups of a bucket in the empty `grouping`. Returns false if the merge gave up, or too many are chosen. */
export function mergeChosen(
  grouping: PlanGroups,
  table: PartialTable,
  inputs: readonly TableInput[],
  share: GroupBucket,
  choose: ChooseGroups,
): boolean {
  const prune = (): boolean => {
    const chosen = choose(grouping.rows());
    if (table.sealer.bytesOf(chosen) > BATCH_BYTES / 2) return false;
    const blocks = grouping.copyRows(chosen);
    grouping.empty();
    // Unlike `grouping.merge`, this never spills.
    for (const { rows } of blocks) table.merger.mergeTrusted(rows);
    return true;
  };
  const isMerged = table.mergeSorted(inputs, share, (start, end, count) => {
    table.groups.appendUnindexed(start, end, count);
    return table.groups.arenaBytes < BATCH_BYTES || prune();
  });
  return isMerged && prune();
}

/** Returns all groups of a bucket as a packed partial, or undefined if the merge gave up or its rows exceed `maxBytes`. */
export function mergePacked(
  head: PartialHead,
  table: PartialTable,
  inputs: readonly TableInput[],
  share: GroupBucket,
  maxBytes: number,
): Uint8Array | undefined {
  const writer = new PackedWriter(table.kernels);
  let rowCount = 0;
  try {
    const isMerged = table.mergeSorted(inputs, share, (start, end, count) => {
      writer.append(table, start, end);
      rowCount += count;
      return writer.bytes <= maxBytes;
    });
    return isMerged ? writer.finish(head, [{ schema: table.schema, rowCount, rowsBytes: writer.bytes }]) : undefined;
  } finally {
    writer.release();
  }
}
