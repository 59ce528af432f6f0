/**
 * Encodes the results of a plan and of the queries that share its scan, one at a time, because each needs the thread's
 * memory.
 */

import { assert } from "../base/assert.js";
import { decodeResult, encodeWithin } from "../cluster/job/result-codec.js";
import {
  answerOf,
  type FoundGroups,
  type QueryWorkspaces,
  runQuery,
  runStages,
  type SealAccumulator,
} from "../engine/front/execution.js";
import type { QueryPlan } from "../engine/plan.js";
import type { LazyResultTable } from "../job/result.js";

/**
 * Returns undefined if the results together exceed the size limit. Throws a SpillError, or any error from the plans'
 * functions.
 */
export function encodeResults(
  plan: QueryPlan,
  accumulator: SealAccumulator,
  workspaces: () => QueryWorkspaces,
  maxBytes: number,
): Uint8Array | undefined {
  if (plan.also === undefined) return encodeWithin(runQuery(plan, accumulator, workspaces).table, maxBytes);
  const answer = (one: QueryPlan, found: FoundGroups): LazyResultTable => {
    const { table, groups } = runStages(one, answerOf(one, found), workspaces);
    return { ...table, groups };
  };
  const also: LazyResultTable[] = [];
  const found = accumulator.foundBy([...plan.also.keys()]);
  let leftBytes = maxBytes;
  for (const [index, other] of plan.also.entries()) {
    const groups = found[index];
    assert(groups !== undefined, "a scan has groups for every query in its plan");
    const encoded = encodeWithin(answer(other, groups), leftBytes);
    if (encoded === undefined) return undefined;
    leftBytes -= encoded.length;
    also.push(decodeResult(encoded));
  }
  return encodeWithin({ ...answer(plan, accumulator), also }, maxBytes);
}
