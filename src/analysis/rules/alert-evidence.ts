/** Collects what a notification shows about the records that caused an alert. */

import { sqlString } from "../../base/sql-text.js";
import { HOUR_MS, MINUTE_MS } from "../../base/time-units.js";
import { fieldNamesOf, parseSearch } from "../../engine/front/search.js";
import { recordsOfRow, withClockAt } from "../../engine/front/sql.js";
import type { AlertRule } from "../../job/alert-rule.js";
import type { AlertEvent } from "../../job/alert-status.js";
import { MIN_MATCHES } from "../causes/rank-values.js";
import type { RunQuery } from "../run-query.js";
import { SIGNATURE } from "../series/identity.js";
import { THROWN_TEMPLATE_SQL } from "../series/thrown-key.js";
import type { Explanation, Finding } from "../series/why-model.js";
import { explainWhy } from "../why/explain-why.js";
import { floorTo, type RunRuleQuery, runSearches, zoneOf } from "./rule-query.js";
import { withoutSource } from "./rule-sql.js";

export interface Evidence {
  /** The newest matching records, oldest first. */
  readonly samples?: readonly string[];
  /** The number of matching records in the window. */
  readonly lines?: number;
  /** The nodes with matching records, the most affected first. */
  readonly nodes?: readonly string[];
  /** The first finding of `logmr why`. */
  readonly finding?: Pick<Finding, "field" | "value" | "share" | "baselineShare">;
}

const MAX_SAMPLES = 5;
const MAX_SAMPLE_CHARACTERS = 1000;
const MAX_NODES = 20;
/** The baseline for `why` is this many windows. */
const BASELINE_WINDOWS = 6;

/** Returns the period that a tick judged. */
export function windowOf({ condition, windowMs }: AlertRule, tickMs: number): { sinceMs: number; untilMs: number } {
  const untilMs = condition.kind === "anomaly" ? floorTo(tickMs, windowMs) : tickMs;
  return { sinceMs: untilMs - windowMs, untilMs };
}

/** The labels of a `new-pattern` alert, each with its SQL. */
const LABEL_SQL = { pattern: "_pattern", exception: SIGNATURE.sql, exception_message: THROWN_TEMPLATE_SQL };

const conditionOfLabels = (labels: AlertEvent["alert"]["labels"]): string =>
  labels.pattern === undefined
    ? "true"
    : Object.entries(LABEL_SQL)
        .flatMap(([name, sql]) => (labels[name] === undefined ? [] : `${sql} = ${sqlString(labels[name])}`))
        .join(" AND ");

/** Yields more of the evidence after each query, so that a caller can stop at a deadline. Throws what a query throws. */
export async function* collectEvidence(
  rule: AlertRule,
  { alert, tickMs }: AlertEvent,
  runRule: RunRuleQuery,
): AsyncGenerator<Evidence> {
  const { condition: test, sources: inputs } = rule;
  // These queries read other fields than the rule, so they can skip old blocks only if they need no counters of them.
  const run: RunQuery = ({ sinceMs, ...request }) =>
    runRule({ ...request, ...zoneOf(rule), inputs, ...(sinceMs !== undefined && { sinceMs, seek: { sinceMs } }) });
  const window = windowOf(rule, tickMs);
  const own =
    test.kind === "sql"
      ? recordsOfRow(withClockAt(withoutSource(test.sql), tickMs), alert.labels)
      : conditionOfLabels(alert.labels);
  if (own === undefined) return;
  const search = test.kind === "sql" ? "" : test.search;
  let condition = "";
  const newest = await runSearches(runRule, [search], ([predicate]) => {
    condition = `${predicate} AND ${own}`;
    const sql = `SELECT left(_raw, ${MAX_SAMPLE_CHARACTERS}) FROM records() WHERE ${condition} ORDER BY _time DESC, _offset DESC LIMIT ${MAX_SAMPLES}`;
    return { sql, inputs, ...zoneOf(rule), ...window, seek: { sinceMs: window.sinceMs } };
  });
  if (newest.table.rows.length === 0) return;
  yield { samples: newest.table.rows.map(([raw]) => `${raw}`).reverse() };
  const { rows } = (
    await run({
      sql: `SELECT _node, count(*) FROM records() WHERE ${condition} GROUP BY 1 ORDER BY 2 DESC, 1`,
      ...window,
    })
  ).table;
  const lines = rows.reduce((sum, [, count]) => sum + Number(count), 0);
  yield {
    lines,
    nodes: rows.flatMap(([node]) => (typeof node === "string" ? node : [])).slice(0, MAX_NODES),
  };
  if (test.kind === "threshold" && (alert.value ?? 0) < (test.below ?? 0)) return;
  // Fewer records cannot have a finding, so `why` would scan an hour of logs in vain.
  if (lines < MIN_MATCHES) return;
  const request = {
    condition,
    sinceMs: window.sinceMs - BASELINE_WINDOWS * rule.windowMs,
    untilMs: window.untilMs,
    skipFields: [...fieldNamesOf(parseSearch(search)), ...Object.keys(alert.labels)],
  };
  yield* firstFinding(
    await explainWhy(run, { ...request, window: { fromMs: window.sinceMs, untilMs: window.untilMs } }),
  );
  // The window also has the matches of older incidents. The one that just began made the rule fire.
  const { incidents } = await explainWhy(run, {
    ...request,
    sinceMs: Math.min(request.sinceMs, window.sinceMs - HOUR_MS),
  });
  const latest = incidents.find(
    ({ kind, onset }) => kind === "errors" && Date.parse(onset) >= window.sinceMs - rule.forMs - MINUTE_MS,
  );
  if (latest !== undefined && latest.scope.length > 0) yield* firstFinding(latest);
}

const firstFinding = ({ findings }: Explanation): readonly Evidence[] =>
  findings
    .slice(0, 1)
    .map(({ field, value, share, baselineShare }) => ({ finding: { field, value, share, baselineShare } }));
