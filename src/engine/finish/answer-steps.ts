/** Runs the later stages of a plan. Each stage is a query over the previous stage's rows and window values. */

import { assert } from "../../base/assert.js";
import type { Value } from "../../job/result.js";
import type { Accumulator } from "../accumulator.js";
import type { RowBatches } from "../operators/row-batches.js";
import type { FinishPlan, MapPlan, QueryPlan, RowStep } from "../plan.js";
import { type Answer, answerOf } from "./answer.js";
import { withWindows } from "./window-rows.js";
import { windowsInOrder } from "./windows-in-order.js";

/**
 * Provides accumulators for the stages. The two most recent are valid, because each stage reads the rows of the
 * previous one.
 */
export interface StepRooms {
  /** Budget for data held outside the accumulators. */
  readonly memoryBytes: number;
  begin(map: MapPlan): Accumulator;
}

/** The output that a stage passes to the next. */
interface StepAnswer extends Answer {
  /** The rows with their window values, if the kernels compute them. */
  readonly batches?: RowBatches;
}

/**
 * Runs the later stages on `first` and returns the final result. Throws a SpillError, or any error from the plan's
 * functions.
 */
export const answerSteps = ({ finish, steps = [] }: QueryPlan, first: Answer, rooms: () => StepRooms): Answer =>
  answerBehind(steps, windowed(finish, steps, first, rooms), rooms);

/** Feeds the plan's initial result into the accumulator of the first stage in `steps`. */
export function feedFirstStep({ finish, steps = [] }: QueryPlan, first: Answer, rooms: () => StepRooms): Accumulator {
  const [next] = steps;
  assert(next !== undefined, "the plan has a step");
  return feedStep(next, windowed(finish, steps, first, rooms), rooms);
}

/**
 * Continues from the accumulator of the first stage in `steps`. `groups` is the number of groups that the scan
 * produced.
 */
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
