/**
 * Finds the groups of a SQL rule that have disappeared from its window, so that their count is 0 instead of absent. A
 * group is expected if it has had a record since the start of the previous day, so the query stays the same for a day.
 */

import { DAY_MS, msOf } from "../../base/time-units.js";
import { type WindowedSql, withLimit } from "../../engine/front/sql.js";
import type { AlertRule } from "../../job/alert-rule.js";
import type { Value } from "../../job/result.js";
import { bucketSql, floorTo, type RuleResult, type RunRuleQuery, type TickSpan } from "./rule-query.js";

/** Of groups and days. */
export const MAX_KNOWN_GROUPS = 30_000;

/** How long a group that is firing is remembered after its last record. */
export const SILENT_GROUP_MS = 7 * DAY_MS;

export interface KnownGroups {
  readonly result: RuleResult;
  /** Returns a row of the query for each group and day before a tick's window. */
  readonly before: (tickMs: number) => readonly (readonly Value[])[];
}

export async function knownGroups(
  rule: AlertRule,
  { keyedBy }: WindowedSql,
  { firstMs, inputs }: Pick<TickSpan, "firstMs"> & { readonly inputs: readonly string[] },
  run: RunRuleQuery,
): Promise<KnownGroups> {
  const { windowMs } = rule;
  const baselineMs = (tickMs: number): number => floorTo(tickMs - windowMs, DAY_MS) - DAY_MS;
  const sql = withLimit(keyedBy(bucketSql(rule, DAY_MS), "min(_time)"), MAX_KNOWN_GROUPS);
  const result = await run({ sql, inputs, sinceMs: baselineMs(firstMs) });
  const sightings = result.table.rows.map((row) => ({ row, timeMs: msOf(row.at(-1)) }));
  return {
    result,
    before: (tickMs) =>
      sightings
        .filter(({ timeMs }) => timeMs >= baselineMs(tickMs) && timeMs < tickMs - windowMs)
        .map(({ row }) => row),
  };
}
