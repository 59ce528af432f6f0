/**
 * Finishes a query whose groups are spread over the memories of several threads. Each thread gets one task:
 *
 * - `first`: merge one hash bucket of all groups and select its first rows. The first rows of a union are among the first rows
 *   of its members.
 * - `stage`: merge one hash bucket and feed it into the next stage, if that stage does not depend on row order. With window
 *   functions, a bucket holds whole partitions.
 * - `queries`: merge and answer some of the queries that shared the scan.
 *
 * A task reads other threads' rows as they were at the end of the scan. No two tasks use the same rows.
 */

import { assert } from "../../base/assert.js";
import { NO_COUNTERS } from "../../job/result.js";
import type { Accumulator, MergeAccumulator, PlanFamily } from "../accumulator.js";
import { firstRows, rowsWanted } from "../finish/finish-query.js";
import { dependsOnRowOrder } from "../finish/row-order.js";
import type { GroupBucket } from "../partial/group-bucket.js";
import { hasSideTables } from "../partial/partial-schema.js";
import type { PendingPartial } from "../partial/seal-partial.js";
import type { RowBlock } from "../pipeline/plan-groups.js";
import { ascending, hasJoin, type QueryPlan, type SortKey } from "../plan.js";
import { answerOf } from "./answer.js";
import { exchangeRows, newRowExchange, type RowExchange } from "./row-exchange.js";
import { type Answers, type ByPlanIndex, type GroupedAnswer, resultsOfSharedPlans } from "./shared-plans.js";
import { feedFirstStage, runFedStages, runStages, type StageWorkspaces } from "./stages.js";

/** A helper thread with this many groups is worth a parallel finish: one thread needs 10 ms to merge them. */
const MIN_PARALLEL_GROUPS = 65_536;
/** Fewer groups are worth it if their side tables are this large, and if there are enough of them to balance the buckets. */
const MIN_PARALLEL_BYTES = 4 * 1024 * 1024;
const MIN_BALANCED_GROUPS = 1024;
/** The size of a row's header and one key. */
const MIN_SIDE_ROW_BYTES = 24;
/** Maximum size of a table's slots per row, including the slots it gets when it grows. */
const MAX_SLOT_BYTES = 64;
/** A block of rows may be half empty, because it ends when the next row does not fit. */
const MAX_BLOCK_RATIO = 2;
/** A helper returns its results in a message. Longer results take more time to copy than to compute. */
const MAX_SENT_ROWS = 10_000;
/** Converting all rows of a table to values takes about this many times as long as merging the table. */
const ALL_ROWS_COST = 5;

export type FinishTask =
  | {
      readonly kind: "first" | "stage";
      readonly plan: QueryPlan;
      readonly share: GroupBucket;
      readonly exchange: RowExchange;
    }
  | { readonly kind: "queries"; readonly plans: ByPlanIndex<QueryPlan>; readonly others: readonly RowBlock[] };

/** `groups` is only meaningful as a sum over all tasks, which is the number of groups. */
export type FinishOutput<Stage = Accumulator> =
  | { readonly kind: "first"; readonly groups: number; readonly first: readonly RowBlock[] }
  | { readonly kind: "stage"; readonly groups: number; readonly stage: Stage }
  | { readonly kind: "queries"; readonly groups: 0; readonly answers: ByPlanIndex<GroupedAnswer> };

/** The groups in a helper thread's memory. */
export interface HelperGroups {
  readonly blocks: readonly RowBlock[];
  readonly groups: number;
}

/** Whether a helper's groups should stay in its memory until the query is finished. */
export const isWorthParallelFinish = ({ blocks, groups }: HelperGroups): boolean =>
  groups >= MIN_PARALLEL_GROUPS || (groups >= MIN_BALANCED_GROUPS && bytesOf(blocks) >= MIN_PARALLEL_BYTES);

/**
 * Returns one task for the calling thread and one for each helper, or undefined if one thread should finish alone. Any bucket must
 * fit in `memoryBytes`.
 */
export function planParallelFinish(
  plan: QueryPlan,
  accumulator: MergeAccumulator,
  helpers: readonly HelperGroups[],
  memoryBytes: number,
): readonly FinishTask[] | undefined {
  if (helpers.length === 0 || hasJoin(plan) || accumulator.spilledRuns() !== undefined) return undefined;
  const blocks = [[...accumulator.rowBlocks()], ...helpers.map((helper) => helper.blocks)];
  const groups = helpers.reduce((sum, helper) => sum + helper.groups, accumulator.groupCount);
  const sideBlocks = plan.also === undefined ? blocks.flat().filter(({ table }) => table > 0) : [];
  const rows = groups + bytesOf(sideBlocks) / MIN_SIDE_ROW_BYTES;
  if (bytesOf(blocks.flat()) * MAX_BLOCK_RATIO + rows * MAX_SLOT_BYTES > memoryBytes) return undefined;
  if (plan.also !== undefined) return queryTasks(plan.also, accumulator.families, blocks);
  const kind = isStageParallel(plan) ? "stage" : "first";
  const hasFewRows = plan.map.rows === undefined && rowsWanted(plan) * blocks.length <= MIN_PARALLEL_GROUPS;
  if (kind === "first" && !hasFewRows) return undefined;
  const exchange = newRowExchange(blocks);
  return blocks.map((_, index) => ({ kind, plan, share: { index, of: blocks.length }, exchange }));
}

/** Afterward, the accumulator can only be reset or passed to {@link combineFinish}. */
export function runFinishTask(
  task: FinishTask,
  accumulator: Accumulator,
  workspaces: () => StageWorkspaces,
): FinishOutput {
  if (task.kind === "queries") {
    for (const block of task.others) accumulator.absorbRows(block);
    return { kind: "queries", groups: 0, answers: resultsOfSharedPlans(task.plans, accumulator, workspaces) };
  }
  const { kind, plan, exchange } = task;
  const partition = kind === "stage" ? partitionOf(plan) : undefined;
  const share = partition === undefined ? task.share : { ...task.share, partition };
  const merged = exchangeRows(accumulator, exchange, share);
  assert(accumulator.spilledRuns() === undefined, "a bucket fits in memory");
  // Each merged row is also counted by the thread that it came from.
  const groups = accumulator.groupCount - merged;
  if (kind === "first") return { kind, groups, first: accumulator.copyRows(firstRows(plan, accumulator.rows(share))) };
  const found = { rows: () => accumulator.rows(share), spilledGroups: () => undefined, counters: NO_COUNTERS };
  return { kind, groups, stage: feedFirstStage(plan, answerOf(plan, found), workspaces) };
}

/**
 * Combines the outputs in the calling thread, whose accumulator has the counters of all threads. A helper's `stage` output is a
 * function that merges its groups into the given accumulator.
 */
export function combineFinish(
  plan: QueryPlan,
  accumulator: Accumulator,
  own: FinishOutput,
  helpers: readonly FinishOutput<(target: MergeAccumulator) => void>[],
  workspaces: () => StageWorkspaces,
): Answers {
  const outputs = [own, ...helpers];
  const groups = outputs.reduce((sum, output) => sum + output.groups, 0);
  const { counters, coverageBytes } = accumulator;
  if (own.kind === "stage") {
    for (const output of helpers) if (output.kind === "stage") output.stage(own.stage);
    own.stage.addCounters(counters);
    return runFedStages(plan.steps ?? [], own.stage, groups, workspaces);
  }
  if (own.kind === "first") {
    accumulator.reset();
    accumulator.addCounters(counters, coverageBytes);
    const blocks = outputs.flatMap((output) => (output.kind === "first" ? output.first : []));
    for (const block of blocks) accumulator.absorbRows(block);
    return runStages(plan, { table: answerOf(plan, accumulator).table, groups }, workspaces);
  }
  const also = outputs
    .flatMap((output) => (output.kind === "queries" ? [...output.answers] : []))
    .sort(([left], [right]) => left - right)
    .map(([, answer]) => ({ ...answer, table: { ...answer.table, counters } }));
  return { ...runStages(plan, answerOf(plan, accumulator), workspaces), also };
}

/**
 * The `first` task for a bucket that was merged from sealed partials, as on a node. Keeps only the groups that can be in the
 * result, or all groups if they spilled.
 */
export function sealFirstRows(plan: QueryPlan, accumulator: Accumulator): Pick<PendingPartial, "bytes" | "toBytes"> {
  const keepsAll = plan.finish.having === null && rowsWanted(plan) >= accumulator.groupCount;
  if (keepsAll || accumulator.spilledRuns() !== undefined) return accumulator.beginSeal();
  const partial = accumulator.sealRows(firstRows(plan, accumulator.rows()));
  return { bytes: partial.length, toBytes: () => partial };
}

/** Whether the plan's first stage can be fed one bucket at a time. */
export function isStageParallel(plan: QueryPlan): boolean {
  const { limit, offset, windows } = plan.finish;
  const [next] = plan.steps ?? [];
  if (next === undefined || next.before !== undefined || dependsOnRowOrder(next) || limit !== null || offset > 0)
    return false;
  if (windows === undefined) return plan.map.rows === undefined;
  // Side-table rows can be divided only by the hash of their whole group key.
  return partitionOf(plan) !== undefined && !hasSideTables(plan.map);
}

/** Returns the PARTITION BY keys of the plan's windows, or undefined if there are none or some are not group keys. */
function partitionOf({ finish: { columns, windows } }: QueryPlan): readonly SortKey[] | undefined {
  const expressions = windows?.partition.map((index) => columns[index]?.expression) ?? [];
  const keys = expressions.flatMap((expression) => (expression?.kind === "key" ? [ascending(expression)] : []));
  return keys.length === 0 || keys.length < expressions.length ? undefined : keys;
}

/** Queries with long results stay in the calling thread. The other families go to the least loaded thread, largest first. */
function queryTasks(
  plans: readonly QueryPlan[],
  families: readonly PlanFamily[],
  blocks: readonly (readonly RowBlock[])[],
): readonly FinishTask[] {
  const isLong = plans.map((plan) => plan.steps !== undefined || rowsWanted(plan) > MAX_SENT_ROWS);
  const all = blocks.flat();
  const weighted = families.map((family) => {
    const bytes = bytesOf(all.filter(({ table }) => family.tables.includes(table)));
    const stays = family.plans.some((plan) => isLong[plan]);
    return { family, stays, cost: bytes * family.plans.length * (stays ? ALL_ROWS_COST : 1) };
  });
  weighted.sort((left, right) => Number(right.stays) - Number(left.stays) || right.cost - left.cost);
  const loads = blocks.map(() => 0);
  const [threadOfPlan, threadOfTable] = [new Map<number, number>(), new Map<number, number>()];
  for (const { family, stays, cost } of weighted) {
    const thread = stays ? 0 : loads.indexOf(Math.min(...loads));
    loads[thread] = (loads[thread] ?? 0) + cost;
    for (const plan of family.plans) threadOfPlan.set(plan, thread);
    for (const table of family.tables) threadOfTable.set(table, thread);
  }
  return blocks.map((_, thread) => ({
    kind: "queries",
    plans: new Map([...plans.entries()].filter(([index]) => threadOfPlan.get(index) === thread)),
    others: othersOf(blocks, thread).filter(({ table }) => (threadOfTable.get(table) ?? 0) === thread),
  }));
}

const othersOf = (blocks: readonly (readonly RowBlock[])[], thread: number): readonly RowBlock[] =>
  blocks.filter((_, owner) => owner !== thread).flat();

const bytesOf = (blocks: readonly RowBlock[]): number => blocks.reduce((sum, { rows }) => sum + rows.length, 0);
