/** Evaluates the ticks that rules have missed, with few queries and for a limited time. */

import type { Observation } from "../../job/alert-status.js";
import { evaluateRules, observationAt, observeRules } from "./evaluate-rules.js";
import { MAX_QUERIES } from "./observe-sql.js";
import type { EvaluatedRule, RunRuleQuery, TickSpan } from "./rule-query.js";

interface Backfill {
  readonly rule: EvaluatedRule;
  /** The ticks that remain, oldest first. */
  ticksMs: readonly number[];
  readonly observations: Observation[];
}

/** Advances some backfills. */
type Step = () => Promise<void>;

const isSql = ({ rule }: Backfill): boolean => rule.condition.kind === "sql";
const isOpen = ({ ticksMs }: Backfill): boolean => ticksMs.length > 0;

/**
 * Returns each rule's observations at its ticks in `missedMs`. It omits the ticks that remain when `hasTime` returns false, but
 * evaluates at least one. A query that fails makes its ticks unknown, and ends the rule's backfill.
 */
export async function backfillRules(
  rules: readonly EvaluatedRule[],
  missedMs: readonly (readonly number[])[],
  run: RunRuleQuery,
  hasTime: () => boolean,
): Promise<readonly (readonly Observation[])[]> {
  const all = rules.map((rule, index): Backfill => ({ rule, ticksMs: missedMs[index] ?? [], observations: [] }));
  for (const step of stepsOf(all, run, hasTime)) {
    await step();
    if (!hasTime()) break;
  }
  return all.map(({ observations }) => observations);
}

/** SQL rules can share the scan of a tick, or each scan many ticks. They do what takes fewer scans. */
function* stepsOf(all: readonly Backfill[], run: RunRuleQuery, hasTime: () => boolean): Generator<Step> {
  const [sql, others] = [all.filter(isSql).filter(isOpen), all.filter((each) => !isSql(each))];
  const ticksMs = [...new Set(sql.flatMap((each) => each.ticksMs))].sort((left, right) => left - right);
  if (ticksMs.length <= sql.length) for (const tickMs of ticksMs) yield () => observeTick(sql, tickMs, run);
  // The rules that were left out the last time come first.
  sql.sort((left, right) => (left.ticksMs[0] ?? 0) - (right.ticksMs[0] ?? 0));
  for (const together of [others, ...sql.map((each) => [each])])
    while (together.some(isOpen)) yield () => observeSpans(together.filter(isOpen), run, hasTime);
}

async function observeTick(backfills: readonly Backfill[], tickMs: number, run: RunRuleQuery): Promise<void> {
  const due = backfills.filter(({ ticksMs }) => ticksMs[0] === tickMs);
  const rules = due.map(({ rule }) => rule);
  const observations = await evaluateRules(rules, tickMs, run);
  for (const [index, backfill] of due.entries()) {
    const observation = observations[index];
    if (observation !== undefined) backfill.observations.push(observation);
    backfill.ticksMs = observation?.unknown === undefined ? backfill.ticksMs.slice(1) : [];
  }
}

async function observeSpans(backfills: readonly Backfill[], run: RunRuleQuery, hasTime: () => boolean): Promise<void> {
  const parts = backfills.map((backfill) => ({ backfill, ...nextSpan(backfill, hasTime) }));
  const spans = new Map(parts.map(({ backfill, span }) => [backfill.rule, span]));
  const observers = await observeRules([...spans.keys()], (rule) => spans.get(rule) as TickSpan, run);
  for (const [index, { backfill, span, ticksMs }] of parts.entries()) {
    const observer = observers[index] ?? new Error("the rule was not evaluated");
    for (const tickMs of ticksMs) backfill.observations.push(observationAt(observer, tickMs));
    backfill.ticksMs = observer instanceof Error ? [] : backfill.ticksMs.filter((tickMs) => tickMs > span.lastMs);
  }
}

/** The span removes the ticks that it skips from `ticksMs`. */
function nextSpan(
  { rule, ticksMs: remaining }: Backfill,
  hasTime: () => boolean,
): { readonly span: TickSpan; readonly ticksMs: ReadonlySet<number> } {
  const [firstMs = 0] = remaining;
  // A longer span would skip ticks of the SQL that needs one query per tick.
  const ticksMs = new Set(remaining.filter((tickMs) => tickMs < firstMs + MAX_QUERIES * rule.everyMs));
  const skips = (tickMs: number): boolean => {
    if (tickMs !== firstMs && !hasTime()) ticksMs.delete(tickMs);
    return !ticksMs.has(tickMs);
  };
  const isRecent = ticksMs.size === remaining.length;
  return { span: { firstMs, lastMs: Math.max(...ticksMs), isRecent, skips }, ticksMs };
}
