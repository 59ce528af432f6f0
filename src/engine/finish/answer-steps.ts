/** The steps of a plan behind the first: each is a query over the rows that the one before gave, and over its windows. */

import { assert } from "../../base/assert.js";
import type { Value } from "../../job/result.js";
import type { Accumulator } from "../accumulator.js";
import type { RowBatches } from "../operators/row-batches.js";
import type { FinishPlan, MapPlan, QueryPlan, RowStep } from "../plan.js";
import { type Answer, answerOf } from "./answer.js";
import { withWindows } from "./window-rows.js";
import { windowsInOrder } from "./windows-in-order.js";

/** Accumulators of the steps. One is good until the next but one is begun: a step reads the rows of the one before. */
export interface StepRooms {
  /** For what is in memory beside them. */
  readonly memoryBytes: number;
  begin(map: MapPlan): Accumulator;
}

/** What a step gives to the next one. */
interface StepAnswer extends Answer {
  /** Its rows with their windows, where the kernels compute them. */
  readonly batches?: RowBatches;
}

/** Goes on from what the first step gave to the answer of the plan. Throws what its functions throw, and a SpillError. */
export const answerSteps = ({ finish, steps = [] }: QueryPlan, first: Answer, rooms: () => StepRooms): Answer =>
  answerBehind(steps, windowed(finish, steps, first, rooms), rooms);

/** Takes what the first part of a plan gave into the groups of its first step. */
export function feedFirstStep({ finish, steps = [] }: QueryPlan, first: Answer, rooms: () => StepRooms): Accumulator {
  const [next] = steps;
  assert(next !== undefined, "the plan has a step");
  return feedStep(next, windowed(finish, steps, first, rooms), rooms);
}

/** Goes on from the groups of the first of some steps. `groups`: how many there were in front of all steps. */
export function answerFed(
  steps: readonly RowStep[],
  accumulator: Accumulator,
  groups: number,
  rooms: () => StepRooms,
): Answer {
  const [step, ...behind] = steps;
  assert(step !== undefined, "the groups are those of a step");
  const { map, finish } = step;
  const found = answerOf({ map, finish, steps: behind, from: null }, accumulator);
  return answerBehind(behind, windowed(finish, behind, { ...found, groups }, rooms), rooms);
}

function answerBehind(steps: readonly RowStep[], answer: StepAnswer, rooms: () => StepRooms): Answer {
  const [next] = steps;
  return next === undefined ? answer : answerFed(steps, feedStep(next, answer, rooms), answer.groups, rooms);
}

function windowed(finish: FinishPlan, steps: readonly RowStep[], answer: Answer, rooms: () => StepRooms): StepAnswer {
  const batches = answer.shown && windowsInOrder(finish, steps[0], answer.shown);
  if (batches !== undefined) return { ...answer, batches };
  const { windows } = finish;
  if (windows === undefined) return answer;
  const { table } = answer;
  return { ...answer, table: { ...table, rows: withWindows(windows, table.rows, rooms().memoryBytes) } };
}

function feedStep(
  { columns, before = [], map }: RowStep,
  { table, batches }: StepAnswer,
  rooms: () => StepRooms,
): Accumulator {
  const accumulator = rooms().begin(map);
  accumulator.feed(columns, batches ?? (before.length === 0 ? table.rows : inTurn(before, table.rows)));
  accumulator.addCounters(table.counters);
  return accumulator;
}

function* inTurn(...parts: readonly Iterable<readonly Value[]>[]): Iterable<readonly Value[]> {
  for (const rows of parts) yield* rows;
}
