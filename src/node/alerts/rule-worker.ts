/** Connects the alert driver to the queries of rules and to their receivers. */

import { setMaxListeners } from "node:events";
import { backfillRules } from "../../analysis/rules/backfill-rules.js";
import { evaluateRules, type RunRuleQuery } from "../../analysis/rules/evaluate-rules.js";
import type { AppliedRule, Applier } from "../../cluster/alerts/entries.js";
import type { Observed } from "../../cluster/alerts/rule-progress.js";
import type { Observation } from "../../job/alert-status.js";
import { lateTicksOf } from "../../job/late-records.js";
import type { Clock } from "../../ports/clock.js";
import type { EffectOf, RuleWorker } from "./alert-driver.js";
import type { EvaluationJobs, Occasion } from "./evaluation-jobs.js";
import type { Notifier } from "./notify/notifier.js";

/** A backfill starts queries for this part of its rules' interval, and continues after the next tick. */
const BACKFILL_SHARE = 1 / 2;
/** The alerts of the newest tick wait for a correction, which therefore starts queries for at most this long. */
const MAX_CORRECTION_MS = 5000;

/** `revocationOf` returns why a user's rules may no longer read logs, or undefined if they may. */
export function ruleWorker(
  jobs: Pick<EvaluationJobs, "run">,
  notifier: Pick<Notifier, "send" | "refresh">,
  revocationOf: (applier: Applier | undefined) => string | undefined,
  clock: Pick<Clock, "nowMs">,
): RuleWorker {
  /** Adds the reach of the queries to `sources`. */
  const runner = (occasion: Occasion, sources = new Set<string>()): RunRuleQuery => {
    return async (query, signal = occasion.signal) => {
      const revocation = revocationOf(occasion.applier);
      if (revocation !== undefined) throw new Error(revocation);
      const result = await jobs.run(query, { ...occasion, signal });
      for (const source of result.status.reach ?? result.status.sources) sources.add(source);
      return result;
    };
  };
  const evidenceRunner = ({ rule, applier, appliedMs }: AppliedRule, tickMs: number): RunRuleQuery => {
    const run = runner({ applier, tickMs, everyMs: rule.everyMs, isEvidence: true });
    return (query, signal) => run({ ...query, arrivals: { sinceMs: appliedMs } }, signal);
  };
  return {
    evaluate: (task, events) => {
      const { applier, tickMs, retry } = task;
      const sources = new Set<string>();
      const abandoned = new AbortController();
      const { signal } = abandoned;
      // Each waiting or running query of the group listens.
      setMaxListeners(0, signal);
      const everyMs = task.rules[0]?.everyMs ?? 0;
      const run = runner({ applier, tickMs, everyMs, retry, signal }, sources);
      // A rule is replicated, so an exception that ended this process would end the next owner too.
      void observe(task, run, {
        clock,
        signal,
        onBackfilling: (observations) => events.onBackfilling({ observations, sources: [...sources] }),
      })
        .catch((error: unknown) =>
          task.rules.map(() => ({
            latest: { tickMs, value: null, breaches: [], unknown: String(error) },
            earlier: [],
          })),
        )
        .then((observed) => signal.aborted || events.onDone(observed, [...sources]));
      return () => abandoned.abort();
    },
    notify: ({ applied, event, receiver }, onAttempt) => {
      const withdrawn = new AbortController();
      const run = evidenceRunner(applied, event.tickMs);
      let error = "the notification could not be sent";
      const onError = (message: string, willRetry: boolean): void => {
        error = message;
        if (willRetry) onAttempt({ outcome: "pending", error });
      };
      void notifier
        .send(applied.rule, event, receiver, run, { signal: withdrawn.signal, onError })
        .catch(() => false)
        .then((isSent) => onAttempt(isSent ? { outcome: "sent" } : { outcome: "failed", error }));
      return () => withdrawn.abort();
    },
    refresh: ({ applied, events, receiver }) => {
      const { rule, applier } = applied;
      const run = evidenceRunner(applied, events[0]?.tickMs ?? 0);
      // A stopped rule never resolves its alerts, so they are left to expire.
      const open = revocationOf(applier) === undefined ? events : events.filter(({ state }) => state !== "firing");
      notifier.refresh(rule, open, receiver, run);
    },
  };
}

interface Observing {
  readonly clock: Pick<Clock, "nowMs">;
  readonly signal: AbortSignal;
  /** Called with the observations of the newest tick, if earlier ticks follow. */
  readonly onBackfilling: (observations: readonly Observation[]) => void;
}

/** Evaluates the newest tick, and then the ticks that were missed or have late records. */
async function observe(
  { tickMs, missedMs, appliedMs, lateChecks, ...task }: EffectOf<"evaluate">,
  run: RunRuleQuery,
  { clock, signal, onBackfilling }: Observing,
): Promise<readonly Observed[]> {
  const rules = task.rules.map((rule, index) => ({ ...rule, appliedMs: appliedMs[index] }));
  const observations = await evaluateRules(
    rules,
    tickMs,
    run,
    lateChecks.map(({ firstMs }) => firstMs),
  );
  signal.throwIfAborted();
  const missed = observations.map(({ unknown }, index) => (unknown === undefined ? (missedMs[index] ?? []) : []));
  const late = observations.map((latest, index) => {
    const [rule, check] = [rules[index], lateChecks[index]];
    return rule && check && latest.unknown === undefined
      ? lateTicksOf(rule, check, latest, check.startMs).neededMs
      : [];
  });
  if ([...missed, ...late].some(({ length }) => length > 0)) onBackfilling(observations);
  const budgetMs = (rules[0]?.everyMs ?? 0) * BACKFILL_SHARE;
  const within = (ticks: typeof missed, maxMs: number): ReturnType<typeof backfillRules> => {
    const endMs = clock.nowMs() + maxMs;
    return backfillRules(rules, ticks, run, () => clock.nowMs() < endMs);
  };
  const earlier = await within(missed, budgetMs);
  const corrected = await within(late, Math.min(budgetMs, MAX_CORRECTION_MS));
  return observations.map((latest, index) => ({
    latest,
    earlier: earlier[index] ?? [],
    corrected: corrected[index] ?? [],
  }));
}
