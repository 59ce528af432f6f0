/**
 * The answer of very many groups that lie in the memories of several threads: each of these merges a share of all groups into its
 * own table, and finds the first of them, or takes them into those of the next step. One alone would take as many times as long as
 * there are threads.
 */

import { assert } from "../base/assert.js";
import { type Answer, answerOf } from "../engine/finish/answer.js";
import { answerFed, answerSteps, type StepRooms } from "../engine/finish/answer-steps.js";
import { rowsWanted } from "../engine/finish/finish-query.js";
import { firstOfShare } from "../engine/finish/first-of-share.js";
import { isStepShared, stepOfShare } from "../engine/finish/step-of-share.js";
import type { GroupShare } from "../engine/partial/group-share.js";
import type { SpilledRuns } from "../engine/partial/partial-spill.js";
import type { RowBlock } from "../engine/partial/plan-groups.js";
import type { QueryPlan } from "../engine/plan.js";
import type { VertexAccumulator } from "../engine/vertex-accumulator.js";
import type { HelperThread } from "./helper-thread.js";
import { receiveError, type ThreadReply, type ThreadRequest } from "./protocol.js";

/** So many groups of one helper are worth another question to all: they take one thread 10 ms. */
export const MIN_GROUPS_APART = 65_536;
/** What the slots of a table take for each row at most, those that it is about to get among them. */
const MAX_SLOT_BYTES = 64;
/** Blocks of rows take up to twice their bytes: one ends where the next row is too large for it. */
const MAX_BLOCK_RATIO = 2;

/** The groups of a helper that waits to be asked for more. */
export interface GroupsApart {
  readonly helper: HelperThread;
  readonly blocks: readonly RowBlock[];
  readonly groups: number;
}

/**
 * Whether it pays: few of the groups are shown, or the next step takes them, or they are of several queries (answer-apart.ts). Any
 * share of them must fit a thread's memory.
 */
export function isAnsweredTogether(
  plan: QueryPlan,
  accumulator: VertexAccumulator,
  apart: readonly GroupsApart[],
  memoryBytes: number,
): boolean {
  if (apart.length === 0 || accumulator.spilledRuns() !== undefined) return false;
  const blocks = [...accumulator.rowBlocks(), ...apart.flatMap(({ blocks: theirs }) => theirs)];
  const rowsBytes = blocks.reduce((sum, { rows }) => sum + rows.length, 0);
  const groups = apart.reduce((sum, { groups: theirs }) => sum + theirs, accumulator.groupCount);
  if (rowsBytes * MAX_BLOCK_RATIO + groups * MAX_SLOT_BYTES > memoryBytes) return false;
  if (plan.also !== undefined || isStepShared(plan)) return true;
  return accumulator.hasShares && rowsWanted(plan) * (1 + apart.length) <= MIN_GROUPS_APART;
}

/** Where the calling thread takes the steps of a plan, and what it does with groups of other threads that did not fit there. */
export interface StepCrew {
  readonly rooms: () => StepRooms;
  readonly absorbSpilled: (accumulator: VertexAccumulator, spilled: SpilledRuns) => void;
}

/**
 * The accumulator, of the calling thread, has its own groups and the counters of all; its groups are of no use after that. Throws
 * a {@link ThreadDied}, after which no table is of any use.
 */
export async function answerTogether(
  plan: QueryPlan,
  accumulator: VertexAccumulator,
  apart: readonly GroupsApart[],
  crew: StepCrew,
): Promise<Answer> {
  const tables = [[...accumulator.rowBlocks()], ...apart.map(({ blocks }) => blocks)];
  const partOf = (index: number): Part => ({
    share: { index, of: tables.length },
    others: tables.filter((_, table) => table !== index).flat(),
  });
  // This thread begins its share once all others were asked.
  const asked = Promise.all(
    apart.map(({ helper }, index) => askHelper(helper, { kind: "merge-share", task: 0, plan, ...partOf(1 + index) })),
  );
  const answer = isStepShared(plan) ? answerStep : answerFirst;
  return await answer(plan, accumulator, partOf(0), asked, crew);
}

/** What of all groups is of a share: those of the thread's own table, and of the `others`. */
interface Part {
  readonly share: GroupShare;
  readonly others: readonly RowBlock[];
}

/** Of the first groups of each share. */
async function answerFirst(
  plan: QueryPlan,
  accumulator: VertexAccumulator,
  { share, others }: Part,
  asked: Promise<readonly ThreadReply[]>,
  { rooms }: StepCrew,
): Promise<Answer> {
  const shareHere = async () => ({ kind: "share" as const, ...firstOfShare(plan, accumulator, others, share) });
  const [own, theirs] = await Promise.all([shareHere(), asked]);
  const { counters, coverageBytes } = accumulator;
  accumulator.reset();
  accumulator.addCounters(counters, coverageBytes);
  for (const reply of [own, ...theirs]) {
    assert(reply.kind === "share", "a helper answers with the first rows of its share");
    accumulator.absorbRows(reply.first);
  }
  const { table } = answerOf(plan, accumulator);
  return answerSteps(plan, { table, groups: countGroups([own, ...theirs]) }, rooms);
}

/** Of the groups that the first step makes of each share. */
async function answerStep(
  plan: QueryPlan,
  accumulator: VertexAccumulator,
  { share, others }: Part,
  asked: Promise<readonly ThreadReply[]>,
  { rooms, absorbSpilled }: StepCrew,
): Promise<Answer> {
  const shareHere = async () => stepOfShare(plan, accumulator, others, share, rooms);
  const [own, theirs] = await Promise.all([shareHere(), asked]);
  for (const reply of theirs) {
    assert(reply.kind === "step", "a helper answers with the groups of the step");
    for (const block of reply.blocks) own.step.absorbRows(block);
    if (reply.spilled !== undefined) absorbSpilled(own.step, reply.spilled);
  }
  own.step.addCounters(accumulator.counters);
  return answerFed(plan.steps ?? [], own.step, countGroups([own, ...theirs]), rooms);
}

const countGroups = (shares: readonly (ThreadReply | { readonly groups: number })[]): number =>
  shares.reduce((sum, share) => sum + ("groups" in share ? share.groups : 0), 0);

/** The last request to a helper that has scanned. Throws its failure, and a {@link ThreadDied}. */
export async function askHelper(helper: HelperThread, request: ThreadRequest): Promise<ThreadReply> {
  // It makes no steps that are counted: merging what fits the memory takes seconds at most.
  const reply = await helper.run(request, () => 0);
  if (reply instanceof Error) throw reply;
  if (reply.kind === "failed") throw receiveError(reply.error);
  return reply;
}
