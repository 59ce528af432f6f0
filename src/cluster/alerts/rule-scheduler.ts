/**
 * Starts and cancels the evaluations of the rules that a node owns. A group of rules has at most one evaluation at a time. A
 * group that must wait is not queued, so it evaluates the tick that is the newest when its turn comes.
 */

import { groupBy } from "../../base/group-by.js";
import type { Protocol } from "../protocol.js";
import type { AlertContext, AlertEffect, NewestTick } from "./alert-events.js";
import type { LiveRule } from "./alert-table.js";
import { groupOf } from "./rule-groups.js";
import type { RuleProgress } from "./rule-progress.js";

/** Times are monotonic milliseconds. */
export interface Evaluating {
  readonly rules: readonly LiveRule[];
  readonly startedMs: number;
  /** Set once the newest tick is evaluated and its backfill has begun. */
  backfillingSinceMs?: number;
  /** The observations of that tick, until they are handed out. */
  newest?: NewestTick | undefined;
}

/** When a group's incomplete tick is evaluated again, in monotonic milliseconds. */
interface Retry {
  readonly atMs: number;
  readonly delayMs: number;
}

interface DueRule {
  readonly rule: LiveRule;
  readonly progress: RuleProgress;
  readonly tickMs: number;
}

type ProgressOf = (rule: LiveRule) => RuleProgress;

export class RuleScheduler {
  readonly #protocol: Protocol;
  readonly #emit: (effect: AlertEffect) => void;
  /** By group, like the retries. */
  readonly #evaluating = new Map<string, Evaluating>();
  readonly #retries = new Map<string, Retry>();
  /** Until when each group rests, if the cluster is strained. Rules go first, so they would otherwise leave searches nothing. */
  readonly #restsUntilMs = new Map<string, number>();
  /** The groups whose last evaluation was canceled. Their next one must not find its job. */
  readonly #canceled = new Set<string>();

  constructor(protocol: Protocol, emit: (effect: AlertEffect) => void) {
    this.#protocol = protocol;
    this.#emit = emit;
  }

  /** Starts the groups that are due, those that have waited longest first. */
  start(context: AlertContext, own: readonly LiveRule[], progressOf: ProgressOf): void {
    const { nowMs, wallMs } = context;
    const retries = this.#dueRetries(nowMs, own, progressOf);
    for (const [group, untilMs] of this.#restsUntilMs) if (untilMs <= nowMs) this.#restsUntilMs.delete(group);
    const due = own.flatMap((rule): DueRule[] => {
      const group = groupOf(rule);
      if (this.#evaluating.has(group) || (context.isStrained && this.#restsUntilMs.has(group))) return [];
      const progress = progressOf(rule);
      const tickMs = progress.dueTick(wallMs) ?? (retries.has(group) ? progress.retryTick(wallMs) : undefined);
      return tickMs === undefined ? [] : [{ rule, progress, tickMs }];
    });
    due.sort((left, right) => left.progress.nextMs - right.progress.nextMs);
    const running = [...this.#evaluating.values()].filter((each) => each.backfillingSinceMs === undefined);
    const groups = [...groupBy(due, ({ rule }) => groupOf(rule))];
    for (const [group, rules] of groups.slice(0, this.#protocol.alertEvaluations - running.length))
      this.#begin(context, group, rules);
    for (const group of this.#canceled) if (!groups.some(([other]) => other === group)) this.#canceled.delete(group);
  }

  /** Cancels the evaluations whose rules have all been changed or deleted. */
  cancelSuperseded(isCurrent: (rule: LiveRule) => boolean): void {
    for (const [group, { rules }] of this.#evaluating) {
      if (rules.some(isCurrent)) continue;
      this.#evaluating.delete(group);
      this.#canceled.add(group);
      this.#emit({ kind: "abandon", group });
    }
  }

  backfilling(nowMs: number, group: string, newest: NewestTick): void {
    const evaluating = this.#evaluating.get(group);
    if (evaluating === undefined) return;
    evaluating.backfillingSinceMs = nowMs;
    evaluating.newest = newest;
  }

  /** Returns the newest ticks that have waited too long for their backfill, each only once. */
  takeOverdue(nowMs: number): readonly (readonly [Evaluating, NewestTick])[] {
    return [...this.#evaluating.values()].flatMap((evaluating) => {
      const { newest, backfillingSinceMs = nowMs } = evaluating;
      if (newest === undefined || nowMs - backfillingSinceMs < this.#protocol.alertBackfillWaitMs) return [];
      evaluating.newest = undefined;
      return [[evaluating, newest] as const];
    });
  }

  /** Returns the group's evaluation, unless it was canceled. The delay of a retry counts from here. */
  end(nowMs: number, group: string): Evaluating | undefined {
    const [evaluating, retry] = [this.#evaluating.get(group), this.#retries.get(group)];
    this.#evaluating.delete(group);
    if (retry !== undefined) this.#retries.set(group, { ...retry, atMs: nowMs + retry.delayMs });
    const { alertRestFactor, alertMaxRestMs } = this.#protocol;
    if (evaluating !== undefined)
      this.#restsUntilMs.set(group, nowMs + Math.min(alertMaxRestMs, alertRestFactor * (nowMs - evaluating.startedMs)));
    return evaluating;
  }

  resetRetries(): void {
    this.#retries.clear();
  }

  /** Returns the groups whose incomplete ticks are due for another attempt. */
  #dueRetries(nowMs: number, own: readonly LiveRule[], progressOf: ProgressOf): ReadonlySet<string> {
    const isIncomplete = (rule: LiveRule): boolean => progressOf(rule).incompleteTickMs !== undefined;
    const incomplete = new Set<string>(own.filter(isIncomplete).map((rule) => groupOf(rule)));
    for (const group of this.#retries.keys()) if (!incomplete.has(group)) this.#retries.delete(group);
    const delayMs = this.#protocol.alertRetryMs;
    for (const group of incomplete)
      if (!this.#retries.has(group)) this.#retries.set(group, { atMs: nowMs + delayMs, delayMs });
    return new Set([...this.#retries].flatMap(([group, { atMs }]) => (atMs <= nowMs ? group : [])));
  }

  #begin({ nowMs, wallMs }: AlertContext, group: string, due: readonly DueRule[]): void {
    // The ticks differ only if a node with a faster clock has evaluated some of the rules.
    const tickMs = Math.min(...due.map((each) => each.tickMs));
    // Every node must derive the same query from a group.
    const batch = due
      .filter((each) => each.tickMs === tickMs)
      .sort((left, right) => (left.rule.name < right.rule.name ? -1 : 1));
    const rules = batch.map(({ rule }) => rule);
    const isRetry = batch.some(({ progress }) => progress.incompleteTickMs === tickMs);
    const wasCanceled = this.#canceled.delete(group);
    const retry = this.#retries.get(group);
    if (isRetry && retry !== undefined) this.#retries.set(group, { ...retry, delayMs: 2 * retry.delayMs });
    this.#evaluating.set(group, { rules, startedMs: nowMs });
    this.#emit({
      kind: "evaluate",
      group,
      tickMs,
      applier: rules[0]?.value.applier,
      rules: rules.map(({ value }) => value.rule),
      missedMs: batch.map(({ progress }) => progress.missedTicks(tickMs)),
      appliedMs: rules.map(({ value }) => value.appliedMs),
      lateChecks: batch.map(({ progress }) => progress.lateCheck(tickMs)),
      ...((isRetry || wasCanceled) && { retry: Math.round(wallMs) }),
    });
  }
}
