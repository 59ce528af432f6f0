/** Connects the alert driver to the queries of rules and to their receivers. */

import { setMaxListeners } from "node:events";
import { backfillRules } from "../../analysis/rules/backfill-rules.js";
import { evaluateRules, type RunRuleQuery } from "../../analysis/rules/evaluate-rules.js";
import type { Applier } from "../../cluster/alerts/entries.js";
import type { Observed } from "../../cluster/alerts/rule-progress.js";
import type { Clock } from "../../ports/clock.js";
import type { RuleWorker } from "./alert-driver.js";
import type { EvaluationJobs, Occasion } from "./evaluation-jobs.js";
import type { Notifier } from "./notify/notifier.js";

/** A backfill starts queries for this part of its rules' interval, and continues after the next tick. */
const BACKFILL_SHARE = 1 / 2;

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
  return {
    evaluate: ({ rules, applier, tickMs, missedMs, retry }, events) => {
      const sources = new Set<string>();
      const abandoned = new AbortController();
      const { signal } = abandoned;
      // Each waiting or running query of the group listens.
      setMaxListeners(0, signal);
      const everyMs = rules[0]?.everyMs ?? 0;
      const run = runner({ applier, tickMs, everyMs, retry, signal }, sources);
      const observe = async (): Promise<readonly Observed[]> => {
        const observations = await evaluateRules(rules, tickMs, run);
        signal.throwIfAborted();
        const wanted = observations.map(({ unknown }, index) => (unknown === undefined ? (missedMs[index] ?? []) : []));
        if (wanted.some(({ length }) => length > 0)) events.onBackfilling({ observations, sources: [...sources] });
        const endMs = clock.nowMs() + everyMs * BACKFILL_SHARE;
        const earlier = await backfillRules(rules, wanted, run, () => clock.nowMs() < endMs);
        return observations.map((latest, index) => ({ latest, earlier: earlier[index] ?? [] }));
      };
      // A rule is replicated, so an exception that ended this process would end the next owner too.
      void observe()
        .catch((error: unknown) =>
          rules.map(() => ({ latest: { tickMs, value: null, breaches: [], unknown: String(error) }, earlier: [] })),
        )
        .then((observed) => signal.aborted || events.onDone(observed, [...sources]));
      return () => abandoned.abort();
    },
    notify: ({ applied: { rule, applier }, event, receiver }, onAttempt) => {
      const withdrawn = new AbortController();
      const run = runner({ applier, tickMs: event.tickMs, everyMs: rule.everyMs, isEvidence: true });
      let error = "the notification could not be sent";
      const onError = (message: string, willRetry: boolean): void => {
        error = message;
        if (willRetry) onAttempt({ outcome: "pending", error });
      };
      void notifier
        .send(rule, event, receiver, run, { signal: withdrawn.signal, onError })
        .catch(() => false)
        .then((isSent) => onAttempt(isSent ? { outcome: "sent" } : { outcome: "failed", error }));
      return () => withdrawn.abort();
    },
    refresh: ({ applied: { rule, applier }, events, receiver }) => {
      const run = runner({ applier, tickMs: events[0]?.tickMs ?? 0, everyMs: rule.everyMs, isEvidence: true });
      // A stopped rule never resolves its alerts, so they are left to expire.
      const open = revocationOf(applier) === undefined ? events : events.filter(({ state }) => state !== "firing");
      notifier.refresh(rule, open, receiver, run);
    },
  };
}
