/** Runs the query of a SQL rule together with one that counts its records by time, which reveals late records. */

import { DAY_MS } from "../../base/time-units.js";
import { PREFER_CANONICAL } from "../../engine/front/formats.js";
import type { WindowedSql } from "../../engine/front/sql.js";
import type { AlertRule } from "../../job/alert-rule.js";
import type { Observation } from "../../job/alert-status.js";
import type { ResultTable } from "../../job/result.js";
import { intervalCounts, intervalOf, rangeCounter } from "./bucket-counts.js";
import { bucketSql, gcd, isQueryError, type RuleRequest, type RuleResult, type RunRuleQuery } from "./rule-query.js";

export interface CountedQuery {
  readonly rule: AlertRule;
  /** The rule's query for one tick, which is its `untilMs`. */
  readonly request: RuleRequest & { readonly untilMs: number };
  /** Set if the query is a single aggregation. */
  readonly windowed: WindowedSql | undefined;
  /** See `TickSpan.countsFromMs`. */
  readonly countsFromMs: number;
}

/** The counts never have a record that the result lacks, so such a record raises a later count. They are absent if their query fails. */
export async function runCounted(
  { rule, request, windowed, countsFromMs }: CountedQuery,
  run: RunRuleQuery,
): Promise<{ readonly result: RuleResult } & Pick<Observation, "counts">> {
  const { untilMs } = request;
  const sinceMs = countsFromMs - intervalOf(rule);
  const bucket = bucketSql(rule, gcd(gcd(rule.everyMs, DAY_MS), intervalOf(rule)));
  const sql =
    windowed?.countedBy(bucket) ?? `SELECT ${bucket}, count(*) FROM records() GROUP BY 1 ORDER BY 1${PREFER_CANONICAL}`;
  const countsOf = (table: ResultTable | undefined): Pick<Observation, "counts"> =>
    table === undefined ? {} : { counts: intervalCounts(rule, rangeCounter(table.rows, 1), countsFromMs, untilMs) };
  // The rule's own query reports its mistakes.
  const orNothing = (error: unknown): undefined => {
    if (!isQueryError(error)) throw error;
  };
  if (windowed !== undefined && sinceMs >= (request.sinceMs ?? sinceMs)) {
    const result = (await run({ ...request, also: [sql] }).catch(orNothing)) ?? (await run(request));
    return { result, ...countsOf(result.also[0]?.table) };
  }
  const inputs = windowed === undefined ? rule.sources : request.inputs;
  const counted = await run({ sql, inputs, sinceMs, untilMs }).catch(orNothing);
  return { result: await run(request), ...countsOf(counted?.status.state === "COMPLETED" ? counted.table : undefined) };
}
