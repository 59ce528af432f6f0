/**
 * The answers of queries that shared a scan, from groups that lie in the memories of several threads. Each thread takes some of the
 * queries: it merges their tables from all others, and answers them. No table is written by one thread while another reads it.
 */

import { assert } from "../base/assert.js";
import { answerAlso, type ByPlace, type GroupedAnswer } from "../engine/finish/answer-also.js";
import type { StepRooms } from "../engine/finish/answer-steps.js";
import { rowsWanted } from "../engine/finish/finish-query.js";
import type { RowBlock } from "../engine/partial/plan-groups.js";
import type { QueryPlan } from "../engine/plan.js";
import type { PlanFamily, VertexAccumulator } from "../engine/vertex-accumulator.js";
import { askHelper, type GroupsApart } from "./answer-together.js";

/** A helper sends its answers as a message: longer ones take more time to copy than to make. */
const MAX_SENT_ROWS = 10_000;
/** To make values of all rows of a table takes about so many times as long as to merge it. */
const ALL_ROWS_COST = 5;

/**
 * The answers of `plans`, the `also` of the scan, in their order. The accumulator, of the calling thread, has the counters of all;
 * afterwards it has all groups of its own plan too. Throws what the plans throw, and a `ThreadDied`, after which no table is of use.
 */
export async function answerApart(
  plans: readonly QueryPlan[],
  accumulator: VertexAccumulator,
  apart: readonly GroupsApart[],
  rooms: () => StepRooms,
): Promise<readonly GroupedAnswer[]> {
  const blocks = [[...accumulator.rowBlocks()], ...apart.map((theirs) => theirs.blocks)];
  const { ofPlan, ofTable } = chooseThreads(plans, accumulator.families, blocks);
  const partOf = (thread: number): { readonly plans: ByPlace<QueryPlan>; readonly others: readonly RowBlock[] } => ({
    plans: new Map([...plans.entries()].filter(([place]) => ofPlan.get(place) === thread)),
    others: blocks
      .flatMap((theirs, owner) => (owner === thread ? [] : theirs))
      .filter(({ table }) => (ofTable.get(table) ?? 0) === thread),
  });
  const asked = apart.map(async ({ helper }, index) => {
    const reply = await askHelper(helper, { kind: "answer-also", task: 0, ...partOf(1 + index) });
    assert(reply.kind === "also", "a helper answers its queries");
    return reply.answers;
  });
  const answerHere = async (): Promise<ByPlace<GroupedAnswer>> => {
    const own = partOf(0);
    for (const block of own.others) accumulator.absorbRows(block);
    return answerAlso(own.plans, accumulator, rooms);
  };
  const answers = (await Promise.all([answerHere(), ...asked])).flatMap((some) => [...some]);
  const { counters } = accumulator;
  answers.sort(([one], [other]) => one - other);
  return answers.map(([, { table, groups }]) => ({ table: { ...table, counters }, groups }));
}

/** Numbers of threads, of which the calling one has 0. */
interface ChosenThreads {
  readonly ofPlan: ByPlace<number>;
  readonly ofTable: ReadonlyMap<number, number>;
}

/** Long answers stay with the calling thread. Of the other families the largest goes first, to the thread with least to do. */
function chooseThreads(
  plans: readonly QueryPlan[],
  families: readonly PlanFamily[],
  blocks: readonly (readonly RowBlock[])[],
): ChosenThreads {
  const isLong = plans.map((plan) => plan.steps !== undefined || rowsWanted(plan) > MAX_SENT_ROWS);
  const all = blocks.flat();
  const tasks = families.map((family) => {
    const bytes = all.reduce((sum, { table, rows }) => sum + (family.tables.includes(table) ? rows.length : 0), 0);
    const stays = family.plans.some((plan) => isLong[plan]);
    return { family, stays, cost: bytes * family.plans.length * (stays ? ALL_ROWS_COST : 1) };
  });
  tasks.sort((one, other) => Number(other.stays) - Number(one.stays) || other.cost - one.cost);
  const loads = blocks.map(() => 0);
  const [ofPlan, ofTable] = [new Map<number, number>(), new Map<number, number>()];
  for (const { family, stays, cost } of tasks) {
    const thread = stays ? 0 : loads.indexOf(Math.min(...loads));
    loads[thread] = (loads[thread] ?? 0) + cost;
    for (const plan of family.plans) ofPlan.set(plan, thread);
    for (const table of family.tables) ofTable.set(table, thread);
  }
  return { ofPlan, ofTable };
}
