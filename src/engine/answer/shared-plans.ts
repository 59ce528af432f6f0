/**
 * Computes the results of queries that share another query's scan.
 *
 * Only aggregate queries share a scan, because others stop early or keep rows by position. A vertex has one partial for
 * all of them: one vertex per query would cost a dozen pulls, messages and files per span.
 */

import { assert } from "../../base/assert.js";
import { inMemory, type ResultTable } from "../../job/result.js";
import type { SealAccumulator } from "../accumulator.js";
import type { QueryPlan } from "../plan.js";
import { type Answer, answerOf } from "./answer.js";
import { type QueryWorkspaces, runQuery } from "./run-query.js";
import { runStages, type StageWorkspaces } from "./stages.js";

export interface GroupedAnswer {
  readonly table: ResultTable;
  /** Number of groups before HAVING and LIMIT. */
  readonly groups: number;
}

/** Plans or their results, keyed by index in the scanned plan's `also` list. */
export type ByPlanIndex<Value> = ReadonlyMap<number, Value>;

/** The accumulator must hold all groups of these plans. Throws a SpillError, or any error from the plans' functions. */
export function resultsOfSharedPlans(
  plans: ByPlanIndex<QueryPlan>,
  accumulator: SealAccumulator,
  workspaces: () => StageWorkspaces,
): ByPlanIndex<GroupedAnswer> {
  const found = accumulator.foundBy([...plans.keys()]);
  return new Map(
    [...plans].map(([place, plan], index) => {
      const ofPlan = found[index];
      assert(ofPlan !== undefined, "a scan has groups for every query in its plan");
      const { table, groups } = runStages(plan, answerOf(plan, ofPlan), workspaces);
      return [place, { table: inMemory(table), groups }];
    }),
  );
}

/** The result of a query, plus the results of its `also` queries, in order. */
export interface Answers extends Answer {
  readonly also?: readonly GroupedAnswer[];
}

/**
 * Like {@link resultsOfSharedPlans}, for a plan and all plans that share its scan. The main result's rows are valid until the
 * accumulator changes.
 */
export function allResults(plan: QueryPlan, accumulator: SealAccumulator, workspaces: () => QueryWorkspaces): Answers {
  const also = [...resultsOfSharedPlans(new Map(plan.also?.entries()), accumulator, workspaces).values()];
  return { ...runQuery(plan, accumulator, workspaces), also };
}
