/** The answers of queries that share the scan of another one. */

import { assert } from "../../base/assert.js";
import { inMemory, type ResultTable } from "../../job/result.js";
import type { SealAccumulator } from "../accumulator.js";
import type { QueryPlan } from "../plan.js";
import { type Answer, answerOf } from "./answer.js";
import { answerSteps, type StepRooms } from "./answer-steps.js";

export interface GroupedAnswer {
  readonly table: ResultTable;
  /** Groups there are, before HAVING and LIMIT. */
  readonly groups: number;
}

/** Plans or their answers, by their places in the `also` of the plan that was scanned. */
export type ByPlace<Value> = ReadonlyMap<number, Value>;

/** The accumulator has all groups of these plans. Throws what their functions throw, and a SpillError. */
export function answerAlso(
  plans: ByPlace<QueryPlan>,
  accumulator: SealAccumulator,
  rooms: () => StepRooms,
): ByPlace<GroupedAnswer> {
  const found = accumulator.foundBy([...plans.keys()]);
  return new Map(
    [...plans].map(([place, plan], index) => {
      const ofPlan = found[index];
      assert(ofPlan !== undefined, "a scan groups for the queries of its plan");
      const { table, groups } = answerSteps(plan, answerOf(plan, ofPlan), rooms);
      return [place, { table: inMemory(table), groups }];
    }),
  );
}

/** The answer of a query, and those of its `also` in their order. */
export interface Answers extends Answer {
  readonly also?: readonly GroupedAnswer[];
}

/** As {@link answerAlso}, of a plan and all that share its scan. The rows of its own answer are good until the accumulator changes. */
export function answerAll(plan: QueryPlan, accumulator: SealAccumulator, rooms: () => StepRooms): Answers {
  const also = [...answerAlso(new Map(plan.also?.entries()), accumulator, rooms).values()];
  return { ...answerSteps(plan, answerOf(plan, accumulator), rooms), also };
}
