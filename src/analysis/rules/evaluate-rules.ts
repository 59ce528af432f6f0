/** Evaluates alert rules. A live evaluation and a backtest run the same queries, over one tick or many. */

import { groupBy } from "../../base/group-by.js";
import { messageOf } from "../../base/message-of.js";
import type { AlertRule } from "../../job/alert-rule.js";
import type { Observation } from "../../job/alert-status.js";
import type { LogGap } from "../../job/gaps.js";
import { type Absences, allowingMissing, namingAbsent } from "./allow-missing.js";
import { type CountRule, observeCounts, scanKeyOf } from "./observe-counts.js";
import { observePatterns } from "./observe-patterns.js";
import { MAX_QUERIES, mayShareScan, observeSql } from "./observe-sql.js";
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

/**
 * Returns each rule's observations from its tick in `firstTicksMs` up to, but not including, `untilMs`. A query that
 * fails makes its ticks unknown, and ends the rule's backfill.
 */
export async function backfillRules(
  rules: readonly AlertRule[],
  firstTicksMs: readonly number[],
  untilMs: number,
  run: RunRuleQuery,
): Promise<readonly (readonly Observation[])[]> {
  const results = new Map(rules.map((rule): [AlertRule, Observation[]] => [rule, []]));
  const nextMs = new Map(rules.map((rule, index) => [rule, firstTicksMs[index] ?? untilMs]));
  // A longer span would skip ticks of the SQL that needs one query per tick.
  const spanOf = (rule: AlertRule): TickSpan => {
    const firstMs = nextMs.get(rule) ?? untilMs;
    return { firstMs, lastMs: Math.min(untilMs, firstMs + MAX_QUERIES * rule.everyMs) - rule.everyMs };
  };
  for (;;) {
    const remaining = rules.filter((rule) => spanOf(rule).firstMs < untilMs);
    if (remaining.length === 0) return [...results.values()];
    const observers = await observeRules(remaining, spanOf, run);
    for (const [index, rule] of remaining.entries()) {
      const observer = observers[index] ?? new Error("the rule was not evaluated");
      const { firstMs, lastMs } = spanOf(rule);
      for (let tickMs = firstMs; tickMs <= lastMs; tickMs += rule.everyMs) {
        results.get(rule)?.push(observationAt(observer, tickMs));
      }
      nextMs.set(rule, observer instanceof Error ? untilMs : lastMs + rule.everyMs);
    }
  }
}

const observationAt = (observer: Observer | Error, tickMs: number): Observation =>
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
    const gaps: LogGap[] = [];
    for (const rule of some) gapsByRule.set(rule, gaps);
    const absent: Absences = new Map();
    for (const rule of some) absentByRule.set(rule, absent);
    return collectingGaps(allowingMissing(inFormat(run, some[0]?.format), some[0]?.allowMissing, absent), gaps);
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
    const found = await observeCounts(group, { firstMs, lastMs }, runFor(group)).catch((error) =>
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
