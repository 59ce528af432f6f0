/** Collects what a notification shows about the records that caused an alert. */

import { definedOnly } from "../../base/defined-only.js";
import { sqlString, sqlTime } from "../../base/sql-text.js";
import { MINUTE_MS } from "../../base/time-units.js";
import { fieldNamesOf, parseSearch } from "../../engine/front/search.js";
import { recordsOfRow, withClockAt } from "../../engine/front/sql.js";
import type { AlertRule } from "../../job/alert-rule.js";
import type { AlertEvent, Breach } from "../../job/alert-status.js";
import { seekTo } from "../../job/request.js";
import { MIN_MATCHES } from "../causes/rank-values.js";
import { type IncidentOptions, MIN_SLOW_MS } from "../incidents/find-incidents.js";
import { withoutLostColumns } from "../lost-columns.js";
import type { AnalysisRequest, RunQuery } from "../run-query.js";
import { findRises } from "../series/find-onset.js";
import { SIGNATURE } from "../series/identity.js";
import { THROWN_TEMPLATE_SQL } from "../series/thrown-key.js";
import type { Timeline } from "../series/timeline.js";
import type { ChainStep, Explanation, Finding, Incident } from "../series/why-model.js";
import { explainWhy, listIncidents } from "../why/explain-why.js";
import { countedSearch, floorTo, type RuleResult, type RunRuleQuery, runSearches, zoneOf } from "./rule-query.js";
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
  /** The chain of the incident that made the rule fire, from its likely origin. */
  readonly origin?: readonly ChainStep[];
}

const MAX_SAMPLES = 5;
const MAX_SAMPLE_CHARACTERS = 1000;
const MAX_NODES = 20;
/** The baseline for `why` is this many windows. */
const BASELINE_WINDOWS = 6;
/** An incident is sought from this long before the window, and in what has been logged this long after the tick. */
const [BASELINE_MS, LATER_MS] = [30 * MINUTE_MS, 5000];

/** Returns the period that a tick judged. */
export function windowOf({ condition, windowMs }: AlertRule, tickMs: number): { sinceMs: number; untilMs: number } {
  const untilMs = condition.kind === "anomaly" ? floorTo(tickMs, windowMs) : tickMs;
  return { sinceMs: untilMs - windowMs, untilMs };
}

/** The labels of a `new-pattern` alert, each with its SQL. */
const LABEL_SQL = { pattern: "_pattern", exception: SIGNATURE.sql, exception_message: THROWN_TEMPLATE_SQL };

const conditionOfLabels = (labels: Breach["labels"]): string =>
  labels.pattern === undefined
    ? "true"
    : Object.entries(LABEL_SQL)
        .flatMap(([name, sql]) => (labels[name] === undefined ? [] : `${sql} = ${sqlString(labels[name])}`))
        .join(" AND ");

type Firing = Pick<AlertEvent, "tickMs"> & { readonly alert: Breach };

/** Returns the search of an alert's records, and further SQL for them. That is undefined if a rule's SQL does not show them. */
const recordsOf = ({ condition }: AlertRule, { alert, tickMs }: Firing): readonly [string, string | undefined] =>
  condition.kind === "sql"
    ? ["", recordsOfRow(withClockAt(withoutSource(condition.sql), tickMs), alert.labels)]
    : [countedSearch(condition), conditionOfLabels(alert.labels)];

export const isAbsence = ({ condition }: AlertRule, { value }: Breach): boolean =>
  condition.kind === "threshold" && (value ?? 0) < (condition.below ?? 0);

/** These queries read other fields than the rule, so they can skip old blocks only if they need no counters of them. */
const analysisRunner =
  (rule: AlertRule, run: RunRuleQuery) =>
  ({ newestBytes, selectedFiles: _, needsNoRows: __, ...request }: AnalysisRequest): Promise<RuleResult> =>
    run({
      ...request,
      ...zoneOf(rule),
      inputs: rule.sources,
      ...definedOnly({ seek: newestBytes === undefined ? seekTo(request.sinceMs, undefined) : { newestBytes } }),
    });

/** Calls `onFound` after each step, so that a caller can stop at a deadline. Throws what a query throws. */
export async function collectEvidence(
  rule: AlertRule,
  event: Firing,
  runRule: RunRuleQuery,
  onFound: (evidence: Evidence) => void,
): Promise<void> {
  const [run, window, [search, own]] = [
    analysisRunner(rule, runRule),
    windowOf(rule, event.tickMs),
    recordsOf(rule, event),
  ];
  if (own === undefined) return;
  let condition = "";
  const newest = await runSearches(runRule, [search], ([predicate]) => {
    condition = `${predicate} AND ${own}`;
    const sql = `SELECT left(_raw, ${MAX_SAMPLE_CHARACTERS}) FROM records() WHERE ${condition} ORDER BY _time DESC, _offset DESC LIMIT ${MAX_SAMPLES}`;
    return { sql, inputs: rule.sources, ...zoneOf(rule), ...window, seek: { sinceMs: window.sinceMs } };
  });
  if (newest.table.rows.length === 0) return;
  onFound({ samples: newest.table.rows.map(([raw]) => `${raw}`).reverse() });
  const sql = `SELECT _node, count(*) FROM records() WHERE ${condition} GROUP BY 1 ORDER BY 2 DESC, 1`;
  const { rows } = (await run({ sql, ...window })).table;
  const lines = rows.reduce((sum, [, count]) => sum + Number(count), 0);
  onFound({ lines, nodes: rows.flatMap(([node]) => (typeof node === "string" ? node : [])).slice(0, MAX_NODES) });
  // Fewer records cannot have a finding, so `why` would scan an hour of logs in vain.
  if (lines < MIN_MATCHES || isAbsence(rule, event.alert)) return;
  // The origin matters most, so the comparison must not compete with it for the time until the deadline.
  const incident = await incidentOfAlert(rule, event, runRule);
  onFound(definedOnly({ origin: originOf(incident) }));
  // The window also has the matches of older incidents. The one that just began made the rule fire.
  const hasOwnFinding = incident !== undefined && incident.scope.length > 0 && incident.findings.length > 0;
  const request = {
    condition,
    sinceMs: window.sinceMs - BASELINE_WINDOWS * rule.windowMs,
    untilMs: window.untilMs,
    skipFields: [...fieldNamesOf(parseSearch(search)), ...Object.keys(event.alert.labels)],
    window: { fromMs: window.sinceMs, untilMs: window.untilMs },
  };
  const explanation = hasOwnFinding ? incident : await withoutLostColumns(run, (own) => explainWhy(own, request));
  onFound(firstFinding(explanation));
}

function firstFinding({ findings: [first] }: Explanation): Evidence {
  if (first === undefined) return {};
  const { field, value, share, baselineShare } = first;
  return { finding: { field, value, share, baselineShare } };
}

/** A person who is paged acts on the origin, so weak evidence does not suffice. */
export const originOf = (incident: Incident | undefined): Evidence["origin"] =>
  incident?.evidence && incident.evidence !== "weak" ? incident.chain : undefined;

/**
 * If the errors of all logs first rose since `sinceMs`, their chain is all that a notification needs. Single values and durations,
 * which take half of the time, are examined only if an incident may be hidden in the total or in an older one.
 */
function optionsFor(timeline: Timeline, sinceMs: number): IncidentOptions {
  const [rise, ...others] = findRises(timeline).filter(({ untilMs }) => untilMs > sinceMs);
  const isPlain = rise !== undefined && others.length === 0 && rise.fromMs + timeline.stepMs > sinceMs;
  const effort = isPlain
    ? ({ examinesValues: "never", minSlowMs: Number.POSITIVE_INFINITY } as const)
    : ({ examinesValues: "always", minSlowMs: MIN_SLOW_MS } as const);
  return { noun: "errors", search: null, ...effort };
}

/** Returns the incident in a rule's sources with which the records of an alert rose. Unavailable logs could have its origin. */
export async function incidentOfAlert(
  rule: AlertRule,
  event: Firing,
  runRule: RunRuleQuery,
): Promise<Incident | undefined> {
  const [search, own] = recordsOf(rule, event);
  if (own === undefined || isAbsence(rule, event.alert)) return undefined;
  const [fromMs, untilMs] = [windowOf(rule, event.tickMs).sinceMs, event.tickMs + LATER_MS];
  const range = { sinceMs: fromMs - rule.forMs - BASELINE_MS, untilMs };
  let isComplete = true;
  const run: RunQuery = async (request) => {
    const result = await analysisRunner(rule, runRule)(request);
    isComplete &&= result.status.state === "COMPLETED";
    return result;
  };
  const listed = await withoutLostColumns(run, (own) =>
    listIncidents(own, range, (timeline) => optionsFor(timeline, fromMs - rule.forMs)),
  );
  const current = (listed?.found ?? [])
    .map(({ incident }) => incident)
    .filter(({ kind, end }) => kind !== "silent" && (end === null || Date.parse(end) > fromMs));
  if (current.length === 0 || !isComplete) return undefined;
  const { table } = await runSearches(runRule, [search], ([predicate]) => {
    const counts = current.flatMap(({ condition, onset }) => {
      const [onsetMs, ofAlert] = [Date.parse(onset), `${predicate} AND ${own}`];
      const [after, before] = [
        `_time >= ${sqlTime(onsetMs)}`,
        `_time < ${sqlTime(onsetMs)} AND _time >= ${sqlTime(2 * onsetMs - untilMs)}`,
      ];
      const tests = [
        [ofAlert, condition, after],
        [ofAlert, condition, before],
        [ofAlert, after],
        [condition, after],
      ];
      return tests.map((parts) => `count_if((${parts.join(") AND (")}))`);
    });
    return {
      sql: `SELECT ${counts.join(", ")} FROM records()`,
      inputs: rule.sources,
      ...zoneOf(rule),
      ...range,
      seek: { sinceMs: range.sinceMs },
    };
  });
  const related = current.flatMap((incident, index) => {
    const [shared = 0, earlier = 0, ...totals] = (table.rows[0] ?? []).slice(4 * index, 4 * index + 4).map(Number);
    return shared > 2 * earlier && 2 * shared >= Math.min(...totals) ? { incident, shared } : [];
  });
  return related.sort((left, right) => right.shared - left.shared)[0]?.incident;
}
