/** Connects the alert driver to the queries of rules and to their receivers. */

import { backfillRules, evaluateRules, type RunRuleQuery } from "../../analysis/rules/evaluate-rules.js";
import type { Applier } from "../../cluster/alerts/entries.js";
import type { Observed } from "../../cluster/alerts/rule-progress.js";
import type { RuleWorker } from "./alert-driver.js";
import type { EvaluationJobs, Occasion } from "./evaluation-jobs.js";
import type { Notifier } from "./notify/notifier.js";

/** `revocationOf` returns why a user's rules may no longer read logs, or undefined if they may. */
export function ruleWorker(
  jobs: Pick<EvaluationJobs, "run">,
  notifier: Pick<Notifier, "send" | "refresh">,
  revocationOf: (applier: Applier | undefined) => string | undefined,
): RuleWorker {
  /** Adds the reach of the queries to `sources`. */
  const runner = (occasion: Occasion, sources = new Set<string>()): RunRuleQuery => {
    return async (query) => {
      const revocation = revocationOf(occasion.applier);
      if (revocation !== undefined) throw new Error(revocation);
      const result = await jobs.run(query, occasion);
      for (const source of result.status.reach ?? result.status.sources) sources.add(source);
      return result;
    };
  };
  return {
    evaluate: ({ rules, applier, tickMs, backfillFromMs, retry }, done) => {
      const sources = new Set<string>();
      const run = runner({ applier, tickMs, everyMs: rules[0]?.everyMs ?? 0, retry }, sources);
      const observe = async (): Promise<readonly Observed[]> => {
        const observations = await evaluateRules(rules, tickMs, run);
        const firstTicksMs = observations.map(({ unknown }, index) =>
          unknown === undefined ? (backfillFromMs[index] ?? tickMs) : tickMs,
        );
        const earlier = await backfillRules(rules, firstTicksMs, tickMs, run);
        return observations.map((latest, index) => ({ latest, earlier: earlier[index] ?? [] }));
      };
      // A rule is replicated, so an exception that ended this process would end the next owner too.
      void observe()
        .catch((error: unknown) =>
          rules.map(() => ({ latest: { tickMs, value: null, breaches: [], unknown: String(error) }, earlier: [] })),
        )
        .then((observed) => done(observed, [...sources]));
    },
    notify: ({ applied: { rule, applier }, event, receiver }, onAttempt) => {
      const withdrawn = new AbortController();
      const run = runner({ applier, tickMs: event.tickMs, everyMs: rule.everyMs });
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
      const run = runner({ applier, tickMs: events[0]?.tickMs ?? 0, everyMs: rule.everyMs });
      // A stopped rule never resolves its alerts, so they are left to expire.
      const open = revocationOf(applier) === undefined ? events : events.filter(({ state }) => state !== "firing");
      notifier.refresh(rule, open, receiver, run);
    },
  };
}
