/** Evaluates alert rules. A live evaluation and a backtest run the same queries, over one tick or many. */

import { definedOnly } from "../../base/defined-only.js";
import { type Group, groupBy } from "../../base/group-by.js";
import { messageOf } from "../../base/message-of.js";
import { MINUTE_MS } from "../../base/time-units.js";
import type { AlertRule } from "../../job/alert-rule.js";
import type { Observation } from "../../job/alert-status.js";
import type { LogGap } from "../../job/gaps.js";
import { ticksFrom } from "../../job/late-records.js";
import { type Absences, allowingMissing, namingAbsent } from "./allow-missing.js";
import { type CountRule, observeCounts, scanKeyOf } from "./observe-counts.js";
import { observePatterns } from "./observe-patterns.js";
import { mayShareScan, observeSql } from "./observe-sql.js";
import { evaluationFormatOf } from "./rule-format.js";
import {
  type EvaluatedRule,
  inFormat,
  type Observer,
  type RuleRequest,
  type RunRuleQuery,
  reasonOf,
  type TickSpan,
  zoneOf,
} from "./rule-query.js";
import { sharingScans } from "./shared-scans.js";
import { collectingGaps, withGaps } from "./window-gaps.js";

export type { RunRuleQuery } from "./rule-query.js";

/**
 * Returns one observation per rule, in order. It never rejects: a rule whose query fails is unknown. `countsFromMs` has each rule's
 * `TickSpan.countsFromMs`.
 */
export async function evaluateRules(
  rules: readonly EvaluatedRule[],
  tickMs: number,
  run: RunRuleQuery,
  countsFromMs: readonly number[] = [],
): Promise<readonly Observation[]> {
  const shared = sharingScans(run);
  const observe = async (some: readonly AlertRule[], runQuery: RunRuleQuery): Promise<readonly Observation[]> => {
    const observers = await observeRules(
      some,
      (rule) => ({ firstMs: tickMs, lastMs: tickMs, countsFromMs: countsFromMs[rules.indexOf(rule)] }),
      runQuery,
    );
    return observers.map((observer) => observationAt(observer, tickMs));
  };
  if (rules.some(({ condition }) => condition.kind !== "sql")) return await observe(rules, run);
  return (await Promise.all(rules.map((rule) => observe([rule], mayShareScan(rule) ? shared : run)))).flat();
}

export const observationAt = (observer: Observer | Error, tickMs: number): Observation =>
  observer instanceof Error ? { tickMs, value: null, breaches: [], unknown: reasonOf(observer) } : observer(tickMs);

/** Returns an observer or an error for each rule, in order. Rules that count matches in the same sources share a scan. */
export async function observeRules(
  rules: readonly EvaluatedRule[],
  spanOf: (rule: AlertRule) => TickSpan,
  run: RunRuleQuery,
): Promise<readonly (Observer | Error)[]> {
  const observers = new Map<AlertRule, Observer | Error | undefined>();
  const failure = (error: unknown): Error => new Error(messageOf(error), { cause: error });
  const lacking = new Map<AlertRule, { readonly gaps: readonly LogGap[]; readonly absent: Absences }>();
  const runFor = (some: Group<EvaluatedRule>): RunRuleQuery => {
    const [first] = some;
    const own = inFormat(forRule(run, first, spanOf(first)), evaluationFormatOf(first));
    const [gaps, absent]: [LogGap[], Absences] = [[], new Map()];
    for (const rule of some) lacking.set(rule, { gaps, absent });
    return collectingGaps(allowingMissing(own, first.allowMissing, absent), gaps);
  };
  for (const rule of rules) {
    const { condition } = rule;
    if (condition.kind === "sql")
      observers.set(rule, await observeSql(rule, condition, spanOf(rule), runFor([rule])).catch(failure));
    if (condition.kind === "new-pattern") {
      observers.set(rule, await observePatterns(rule, condition, spanOf(rule), runFor([rule])).catch(failure));
    }
  }
  const groups = groupBy(rules.filter(isCountRule), (rule) =>
    JSON.stringify([scanKeyOf(rule), rule.allowMissing, rule.format, arrivalsOf(rule, spanOf(rule))]),
  );
  for (const group of groups.values()) {
    const spans = group.map(spanOf);
    const firstMs = Math.min(...spans.map((span) => span.firstMs));
    const lastMs = Math.max(...spans.map((span) => span.lastMs));
    const isRecent = spans.some((span) => span.isRecent);
    const counted = spans.flatMap(({ countsFromMs }) => countsFromMs ?? []);
    const countsFromMs = counted.length === 0 ? undefined : Math.min(...counted);
    const found = await observeCounts(group, { firstMs, lastMs, isRecent, countsFromMs }, runFor(group)).catch(
      (error) => group.map(() => failure(error)),
    );
    for (const [index, rule] of group.entries()) observers.set(rule, found[index]);
  }
  return rules.map((rule) => {
    const observer = observers.get(rule) ?? new Error("the rule needs a newer version of logmr");
    if (observer instanceof Error) return observer;
    const { gaps = [], absent } = lacking.get(rule) ?? {};
    const counted = withValuesAsCounts(rule, observer, spanOf(rule));
    return namingAbsent(notingShortWindow(rule, withGaps(rule, counted, gaps)), absent);
  });
}

/** Rules that were applied before all of their windows share a scan, because they count the same undated records. */
function arrivalsOf(
  { appliedMs, everyMs, windowMs, condition }: EvaluatedRule,
  { firstMs }: TickSpan,
): RuleRequest["arrivals"] {
  if (appliedMs === undefined) return undefined;
  // What an undated log already has is not new.
  if (condition.kind === "new-pattern")
    return { sinceMs: appliedMs, baselineMs: appliedMs - windowMs - 2 * everyMs - MINUTE_MS };
  const readsWindow = condition.kind === "threshold" || (condition.kind === "sql" && condition.ignoresWindow !== true);
  return { sinceMs: readsWindow && appliedMs < firstMs - windowMs ? 0 : appliedMs };
}

/** Returns a function like `run`, with the rule's zone and arrivals. */
function forRule(run: RunRuleQuery, rule: EvaluatedRule, span: TickSpan): RunRuleQuery {
  const own = { ...zoneOf(rule), ...definedOnly({ arrivals: arrivalsOf(rule, span) }) };
  return Object.assign((request: RuleRequest) => run({ ...request, ...own }), { scope: run.scope });
}

/** The queries of these rules read their history anyway, and a late record that matters raises the value of an earlier tick. */
function withValuesAsCounts(
  { condition, everyMs }: AlertRule,
  observer: Observer,
  { countsFromMs }: TickSpan,
): Observer {
  if (countsFromMs === undefined || (condition.kind !== "anomaly" && condition.kind !== "new-pattern")) return observer;
  return (tickMs) => {
    const counts = ticksFrom(countsFromMs, tickMs, everyMs).map((earlierMs) => observer(earlierMs).value ?? 0);
    return { ...observer(tickMs), counts };
  };
}

function notingShortWindow({ windowMs, everyMs }: AlertRule, observer: Observer): Observer {
  if (windowMs >= everyMs) return observer;
  return (tickMs) => ({
    note: '"window" is shorter than "every", so the records between windows are never read',
    ...observer(tickMs),
  });
}

const isCountRule = (rule: EvaluatedRule): rule is CountRule & EvaluatedRule =>
  ["threshold", "anomaly"].includes(rule.condition.kind);
