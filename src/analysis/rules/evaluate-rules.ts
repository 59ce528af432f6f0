/** Evaluates alert rules. A live evaluation and a backtest run the same queries, over one tick or many. */

import { groupBy } from "../../base/group-by.js";
import { messageOf } from "../../base/message-of.js";
import type { AlertRule } from "../../job/alert-rule.js";
import type { Observation } from "../../job/alert-status.js";
import type { LogGap } from "../../job/gaps.js";
import { type Absences, allowingMissing, namingAbsent } from "./allow-missing.js";
import { type CountRule, observeCounts, scanKeyOf } from "./observe-counts.js";
import { observePatterns } from "./observe-patterns.js";
import { mayShareScan, observeSql } from "./observe-sql.js";
import { evaluationFormatOf } from "./rule-format.js";
import { inFormat, type Observer, type RunRuleQuery, reasonOf, type TickSpan } from "./rule-query.js";
import { sharingScans } from "./shared-scans.js";
import { collectingGaps, withGaps } from "./window-gaps.js";

export type { RunRuleQuery } from "./rule-query.js";

/** Returns one observation per rule, in order. It never rejects: a rule whose query fails is unknown. */
export async function evaluateRules(
  rules: readonly AlertRule[],
  tickMs: number,
  run: RunRuleQuery,
): Promise<readonly Observation[]> {
  const shared = sharingScans(run);
  const observe = async (some: readonly AlertRule[], runQuery: RunRuleQuery): Promise<readonly Observation[]> => {
    const observers = await observeRules(some, () => ({ firstMs: tickMs, lastMs: tickMs }), runQuery);
    return observers.map((observer) => observationAt(observer, tickMs));
  };
  if (rules.some(({ condition }) => condition.kind !== "sql")) return await observe(rules, run);
  return (await Promise.all(rules.map((rule) => observe([rule], mayShareScan(rule) ? shared : run)))).flat();
}

export const observationAt = (observer: Observer | Error, tickMs: number): Observation =>
  observer instanceof Error ? { tickMs, value: null, breaches: [], unknown: reasonOf(observer) } : observer(tickMs);

/** Returns an observer or an error for each rule, in order. Rules that count matches in the same sources share a scan. */
export async function observeRules(
  rules: readonly AlertRule[],
  spanOf: (rule: AlertRule) => TickSpan,
  run: RunRuleQuery,
): Promise<readonly (Observer | Error)[]> {
  const observers = new Map<AlertRule, Observer | Error | undefined>();
  const failure = (error: unknown): Error => new Error(messageOf(error), { cause: error });
  const gapsByRule = new Map<AlertRule, readonly LogGap[]>();
  const absentByRule = new Map<AlertRule, Absences>();
  const runFor = (some: readonly AlertRule[]): RunRuleQuery => {
    const format = some[0] && evaluationFormatOf(some[0]);
    const gaps: LogGap[] = [];
    for (const rule of some) gapsByRule.set(rule, gaps);
    const absent: Absences = new Map();
    for (const rule of some) absentByRule.set(rule, absent);
    return collectingGaps(allowingMissing(inFormat(run, format), some[0]?.allowMissing, absent), gaps);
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
    JSON.stringify([scanKeyOf(rule), rule.allowMissing, rule.format]),
  );
  for (const group of groups.values()) {
    const spans = group.map(spanOf);
    const firstMs = Math.min(...spans.map((span) => span.firstMs));
    const lastMs = Math.max(...spans.map((span) => span.lastMs));
    const isRecent = spans.some((span) => span.isRecent);
    const found = await observeCounts(group, { firstMs, lastMs, isRecent }, runFor(group)).catch((error) =>
      group.map(() => failure(error)),
    );
    for (const [index, rule] of group.entries()) observers.set(rule, found[index]);
  }
  return rules.map((rule) => {
    const observer = observers.get(rule) ?? new Error("the rule needs a newer version of logmr");
    return observer instanceof Error
      ? observer
      : namingAbsent(
          notingShortWindow(rule, withGaps(rule, observer, gapsByRule.get(rule) ?? [])),
          absentByRule.get(rule),
        );
  });
}

function notingShortWindow({ windowMs, everyMs }: AlertRule, observer: Observer): Observer {
  if (windowMs >= everyMs) return observer;
  return (tickMs) => ({
    note: '"window" is shorter than "every", so the records between windows are never read',
    ...observer(tickMs),
  });
}

const isCountRule = (rule: AlertRule): rule is CountRule => ["threshold", "anomaly"].includes(rule.condition.kind);
