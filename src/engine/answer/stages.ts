/** Runs the later stages of a plan. Each stage is a query over the previous stage's rows and window values. */

import { assert } from "../../base/assert.js";
import type { Value } from "../../job/result.js";
import type { Accumulator } from "../accumulator.js";
import { finalRows } from "../code/reduce-lines.js";
import { resultOfGroups } from "../finish/finish-query.js";
import { withWindows } from "../finish/window-rows.js";
import { columnsRead, windowsInOrder } from "../finish/windows-in-order.js";
import type { FedRows } from "../operators/row-feeder.js";
import type { FinishPlan, MapPlan, OutputColumn, QueryPlan, RowStage } from "../plan.js";
import { type Answer, answerOf } from "./answer.js";

/**
 * Provides accumulators for the stages. The two most recent are valid, because each stage reads the rows of the
 * previous one.
 */
export interface StageWorkspaces {
  /** Budget for data held outside the accumulators. */
  readonly memoryBytes: number;
  begin(map: MapPlan): Accumulator;
}

/** The output that a stage passes to the next. */
interface StageResult extends Answer {
  /** Replaces the table's rows: with their window values if the kernels compute them, or with the output of user code. */
  readonly fed?: FedRows;
}

/**
 * Runs the later stages on `first` and returns the final result. Throws a SpillError, or any error from the plan's
 * functions.
 */
export const runStages = (
  { map, finish, steps = [] }: QueryPlan,
  first: Answer,
  workspaces: () => StageWorkspaces,
): Answer => {
  if (map.code === undefined) return runRemainingStages(steps, windowed(finish, steps, first, workspaces), workspaces);
  const finalized = finalRows(map.code, first.table.rows, workspaces().memoryBytes / 4);
  return runRemainingStages(steps, { ...first, fed: finalized }, workspaces);
};

/** Feeds the plan's initial result into the accumulator of the first stage in `steps`. */
export function feedFirstStage(
  { finish, steps = [] }: QueryPlan,
  first: Answer,
  workspaces: () => StageWorkspaces,
): Accumulator {
  const [next] = steps;
  assert(next !== undefined, "the plan has a stage");
  return feedStep(next, windowed(finish, steps, first, workspaces), workspaces);
}

/**
 * Continues from the accumulator of the first stage in `steps`. `groups` is the number of groups that the scan
 * produced.
 */
export function runFedStages(
  steps: readonly RowStage[],
  accumulator: Accumulator,
  groups: number,
  workspaces: () => StageWorkspaces,
): Answer {
  const [step, ...after] = steps;
  assert(step !== undefined, "the groups belong to a stage");
  const { map, finish } = step;
  const found = answerOf({ map, finish, steps: after, from: null }, accumulator);
  return runRemainingStages(after, windowed(finish, after, { ...found, groups }, workspaces), workspaces);
}

function runRemainingStages(
  steps: readonly RowStage[],
  answer: StageResult,
  workspaces: () => StageWorkspaces,
): Answer {
  const [next] = steps;
  return next === undefined
    ? answer
    : runFedStages(steps, feedStep(next, answer, workspaces), answer.groups, workspaces);
}

function windowed(
  finish: FinishPlan,
  steps: readonly RowStage[],
  answer: Answer,
  workspaces: () => StageWorkspaces,
): StageResult {
  const [next] = steps;
  const { shown, table } = answer;
  const batches = shown && windowsInOrder(finish, next, shown);
  if (batches !== undefined) return { ...answer, fed: batches };
  const { windows } = finish;
  if (windows === undefined) {
    if (shown === undefined || next === undefined) return answer;
    return { ...answer, table: resultOfGroups({ finish: onlyRead(finish, next) }, shown, table.counters) };
  }
  return { ...answer, table: { ...table, rows: withWindows(windows, table.rows, workspaces().memoryBytes) } };
}

/** Replaces the columns that the next stage does not read with NULL, so that they never become JavaScript values. */
function onlyRead(finish: FinishPlan, next: RowStage): FinishPlan {
  const isRead = columnsRead(next);
  const columns = finish.columns.map(({ name, expression }, index): OutputColumn => {
    return {
      name,
      expression: isRead[index] === true ? expression : { kind: "literal", type: expression.type, value: null },
    };
  });
  return { ...finish, columns };
}

function feedStep(
  { columns, before = [], map }: RowStage,
  { table, fed }: StageResult,
  workspaces: () => StageWorkspaces,
): Accumulator {
  const accumulator = workspaces().begin(map);
  accumulator.feed(columns, fed ?? (before.length === 0 ? table.rows : inTurn(before, table.rows)));
  accumulator.addCounters(table.counters);
  return accumulator;
}

function* inTurn(...parts: readonly Iterable<readonly Value[]>[]): Iterable<readonly Value[]> {
  for (const rows of parts) yield* rows;
}
